//! Verifies a token's signature and format. [`crate::tokens::token::check_active`] checks whether it is still active.

use std::sync::Arc;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use jsonwebtoken::dangerous::insecure_decode_claims;
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, DecodingKey, Validation, decode, decode_header};
use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Deserializer};

use super::generate::KeyError;
use super::id_token_signer::ClientSigner;
use super::low_s;
use super::record::SigningAlg;
use super::signer::AT_JWT;
use super::verified_tokens::{TokenFingerprint, VerifiedTokenCache};
use crate::clients::client::IdTokenAlg;
use crate::ids::Kid;

/// Maximum size of an access token in bytes, so that it fits in a request's headers.
pub const MAX_TOKEN_BYTES: usize = 8 * 1024;

/// The reason a token fails verification, for logging. Protocol callers learn only that it is inactive or invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TokenVerificationError {
    /// The token is longer than any that is issued.
    #[error("token too large")]
    TooLarge,
    /// The token does not have three parts, is not JSON, or has a missing or mistyped claim.
    #[error("token malformed")]
    Malformed,
    /// The header requests an unsupported feature.
    #[error("token header not supported")]
    Header,
    /// The realm has no verification key with this ID.
    #[error("token signed with an unknown key")]
    UnknownKey,
    /// The header's algorithm does not match the key's.
    #[error("token algorithm does not match the key")]
    Algorithm,
    /// The signature does not verify.
    #[error("invalid token signature")]
    Signature,
    /// The token has another issuer.
    #[error("token from another issuer")]
    Issuer,
    /// The `jti` is not in this issuer's format.
    #[error("token id is not in this issuer's format")]
    Jti,
}

/// A public key, parsed once, with the only algorithm it is used with.
pub struct Verifier {
    alg: Algorithm,
    key: DecodingKey,
    public_jwk: Box<str>,
    verified_tokens: Arc<VerifiedTokenCache>,
}

impl std::fmt::Debug for Verifier {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Verifier").field("alg", &self.alg).finish_non_exhaustive()
    }
}

impl Verifier {
    /// Parses a stored public JWK. Tokens with a valid signature are cached in `verified_tokens`.
    ///
    /// # Errors
    /// When it is not a key for this algorithm.
    pub(super) fn parse(
        alg: SigningAlg,
        public_jwk: &str,
        verified_tokens: Arc<VerifiedTokenCache>,
    ) -> Result<Self, KeyError> {
        let jwk: Jwk = serde_json::from_str(public_jwk).map_err(|_| KeyError)?;
        let key = DecodingKey::from_jwk(&jwk).map_err(|_| KeyError)?;
        let alg = match alg {
            SigningAlg::Es256 => Algorithm::ES256,
            SigningAlg::Rs256 => Algorithm::RS256,
            SigningAlg::EdDsa => Algorithm::EdDSA,
        };
        if key.family() != alg.family() {
            return Err(KeyError);
        }
        Ok(Self { alg, key, public_jwk: public_jwk.into(), verified_tokens })
    }

    /// Returns a verifier for the same RSA key with another algorithm, or `None` if the key or the algorithm is not
    /// RSA.
    pub(super) fn with_alg(&self, alg: IdTokenAlg) -> Option<Self> {
        let alg = match alg {
            IdTokenAlg::Rs384 => Algorithm::RS384,
            IdTokenAlg::Rs512 => Algorithm::RS512,
            IdTokenAlg::Ps256 => Algorithm::PS256,
            IdTokenAlg::Ps384 => Algorithm::PS384,
            IdTokenAlg::Ps512 => Algorithm::PS512,
            _ => return None,
        };
        let is_same_family = self.key.family() == alg.family();
        // The algorithm is part of the cache's key: a signature that is valid under RS256 says nothing about another
        // one.
        let public_jwk = format!("{alg:?} {}", self.public_jwk).into();
        is_same_family.then(|| Self {
            alg,
            key: self.key.clone(),
            public_jwk,
            verified_tokens: Arc::clone(&self.verified_tokens),
        })
    }

    /// Verifies that this key signed the token for this issuer, and returns its claims. Times are not checked. Of the
    /// two equivalent ECDSA signatures, only the one that [`super::Signer`] produces is accepted. The signature of a
    /// recently verified token is not checked again.
    ///
    /// # Errors
    /// See [`TokenVerificationError`].
    pub fn verify<C: DeserializeOwned>(&self, token: &str, issuer: &str) -> Result<C, TokenVerificationError> {
        let fingerprint = TokenFingerprint::new(&self.public_jwk, issuer, token);
        if self.verified_tokens.contains(&fingerprint) {
            return insecure_decode_claims(token).map_err(|_| TokenVerificationError::Malformed);
        }
        let claims = verify_signature(token, &self.key, self.alg, issuer)?;
        if self.alg == Algorithm::ES256 && !low_s::is_low(&decode_signature(token)?) {
            return Err(TokenVerificationError::Signature);
        }
        self.verified_tokens.insert(fingerprint);
        Ok(claims)
    }
}

/// Verifies that this key signed the token with this algorithm for this issuer, and returns its claims.
fn verify_signature<C: DeserializeOwned>(
    token: &str,
    key: &DecodingKey,
    alg: Algorithm,
    issuer: &str,
) -> Result<C, TokenVerificationError> {
    use jsonwebtoken::errors::ErrorKind;
    let mut validation = Validation::new(alg);
    validation.algorithms = vec![alg];
    // Times are checked against cluster time, not this machine's clock: see `crate::tokens::token::check_active`.
    validation.validate_exp = false;
    validation.validate_nbf = false;
    validation.validate_aud = false;
    validation.required_spec_claims = ["iss", "sub", "exp"].map(str::to_owned).into();
    validation.set_issuer(&[issuer]);
    let data = decode(token, key, &validation).map_err(|error| match error.kind() {
        ErrorKind::InvalidAlgorithm => TokenVerificationError::Algorithm,
        ErrorKind::InvalidSignature => TokenVerificationError::Signature,
        ErrorKind::InvalidIssuer => TokenVerificationError::Issuer,
        _ => TokenVerificationError::Malformed,
    })?;
    Ok(data.claims)
}

/// Verifies an ID token that is signed with its client's secret, and returns its claims. `client` finds the secret of
/// the client that the still unverified claims specify.
///
/// # Errors
/// Inner error: see [`TokenVerificationError`]. Outer error: the errors of `client`.
pub(crate) fn verify_with_client_secret<C: DeserializeOwned, E>(
    token: &str,
    issuer: &str,
    client: impl FnOnce(&C) -> Result<Option<ClientSigner>, E>,
) -> Result<Result<C, TokenVerificationError>, E> {
    let Ok(unverified) = insecure_decode_claims::<C>(token) else { return Ok(Err(TokenVerificationError::Malformed)) };
    let Some((alg, secrets)) = client(&unverified)? else { return Ok(Err(TokenVerificationError::UnknownKey)) };
    let alg = match alg {
        IdTokenAlg::Hs256 => Algorithm::HS256,
        IdTokenAlg::Hs384 => Algorithm::HS384,
        IdTokenAlg::Hs512 => Algorithm::HS512,
        _ => return Ok(Err(TokenVerificationError::Algorithm)),
    };
    let results = secrets.iter().map(|secret| {
        let key = DecodingKey::from_secret(secret).map_err(|_| TokenVerificationError::UnknownKey)?;
        verify_signature(token, &key, alg, issuer)
    });
    Ok(results.reduce(Result::or).unwrap_or(Err(TokenVerificationError::UnknownKey)))
}

/// Returns the key ID in a token's header, after the checks that need no key. A token of more than `max_len` bytes is
/// rejected without being parsed.
///
/// # Errors
/// See [`TokenVerificationError`].
pub(crate) fn parse_kid(token: &str, max_len: usize) -> Result<Kid, TokenVerificationError> {
    if token.len() > max_len {
        return Err(TokenVerificationError::TooLarge);
    }
    let header = decode_header(token).map_err(|_| TokenVerificationError::Malformed)?;
    let encoded = token.split('.').next().unwrap_or_default();
    let decoded = BASE64_URL_SAFE_NO_PAD.decode(encoded).map_err(|_| TokenVerificationError::Malformed)?;
    let strict: StrictHeader = serde_json::from_slice(&decoded).map_err(|_| TokenVerificationError::Header)?;
    if strict.typ.is_some_and(|typ| typ != AT_JWT) {
        return Err(TokenVerificationError::Header);
    }
    let kid = header.kid.ok_or(TokenVerificationError::UnknownKey)?;
    Kid::parse(&kid).map_err(|_| TokenVerificationError::UnknownKey)
}

/// The only header members that Woad issues and accepts. Any other (`jku`, `jwk`, `crit`, `b64`) asks for the token to
/// be read differently from how it was signed.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StrictHeader {
    #[serde(rename = "kid")]
    _kid: Option<IgnoredAny>,
    #[serde(rename = "alg")]
    _alg: IgnoredAny,
    #[serde(default, deserialize_with = "deserialize_non_null")]
    typ: Option<String>,
}

/// Rejects `null`, which never appears in a header that Woad issues.
fn deserialize_non_null<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    String::deserialize(from).map(Some)
}

fn decode_signature(token: &str) -> Result<Vec<u8>, TokenVerificationError> {
    let encoded = token.rsplit('.').next().unwrap_or_default();
    BASE64_URL_SAFE_NO_PAD.decode(encoded).map_err(|_| TokenVerificationError::Malformed)
}
