//! JSON Web Signatures (RFC 7515) created by clients: assertions, request objects and proofs of possession.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde::de::{Error as _, IgnoredAny};
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

use super::field_enums::AssertionAlg;
use super::key_set::{self, KeySet};
use super::public_key::PublicKey;

/// An error from parsing a JWS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum JwsError {
    /// The JWS does not have three parts, or its header is invalid or belongs to another type of token.
    Malformed,
    /// The header specifies an unsupported algorithm, such as `none`.
    UnsupportedAlgorithm,
}

#[derive(Deserialize)]
struct JwsHeader {
    alg: String,
    #[serde(default)]
    kid: Option<String>,
    #[serde(default)]
    typ: Option<String>,
    #[serde(default)]
    jwk: Option<Box<Map<String, Value>>>,
    /// Critical extensions, which change how the token is interpreted. A token that has any is rejected.
    #[serde(default)]
    crit: Option<IgnoredAny>,
}

/// A parsed JWS whose signature has not been verified yet.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Jws {
    /// The encoded header and claims, exactly as they were signed.
    signing_input: String,
    signature: Vec<u8>,
    alg: AssertionAlg,
    kid: Option<String>,
    jwk: Option<Box<Map<String, Value>>>,
}

impl Jws {
    /// Parses a JWS whose `typ` is in `types`, where the empty string stands for a missing `typ`. Also returns its
    /// claims as JSON.
    pub(crate) fn parse(text: &str, types: &[&str]) -> Result<(Self, Vec<u8>), JwsError> {
        let malformed = JwsError::Malformed;
        let (signing_input, signature) = text.rsplit_once('.').ok_or(malformed)?;
        let (header, claims) = signing_input.split_once('.').ok_or(malformed)?;
        let decode = |part: &str| BASE64_URL_SAFE_NO_PAD.decode(part).map_err(|_| malformed);
        let header: JwsHeader = serde_json::from_slice(&decode(header)?).map_err(|_| malformed)?;
        let kind = header.typ.as_deref().unwrap_or_default();
        if header.crit.is_some() || !types.iter().any(|candidate| candidate.eq_ignore_ascii_case(kind)) {
            return Err(malformed);
        }
        let alg = AssertionAlg::from_name(&header.alg).ok_or(JwsError::UnsupportedAlgorithm)?;
        let claims = decode(claims)?;
        let signature = decode(signature)?;
        Ok((Self { signing_input: signing_input.to_owned(), signature, alg, kid: header.kid, jwk: header.jwk }, claims))
    }

    pub(crate) const fn alg(&self) -> AssertionAlg {
        self.alg
    }

    /// Whether the JWS is signed by one of these keys. A key embedded in its header is ignored.
    pub(crate) fn is_signed_by(&self, keys: &KeySet) -> bool {
        let signing_input = self.signing_input.as_bytes();
        keys.candidates(self.alg, self.kid.as_deref()).any(|key| key.verify(self.alg, signing_input, &self.signature))
    }

    /// Whether the JWS is signed with this secret.
    pub(super) fn is_signed_with(&self, secret: &[u8]) -> bool {
        use aws_lc_rs::hmac::{HMAC_SHA256, HMAC_SHA384, HMAC_SHA512, Key, verify};
        let algorithm = match self.alg {
            AssertionAlg::Hs256 => HMAC_SHA256,
            AssertionAlg::Hs384 => HMAC_SHA384,
            AssertionAlg::Hs512 => HMAC_SHA512,
            _ => return false,
        };
        verify(&Key::new(algorithm, secret), self.signing_input.as_bytes(), &self.signature).is_ok()
    }

    /// Returns the thumbprint (RFC 7638) of the public key in the header, if that key signed the JWS.
    pub(crate) fn embedded_key_thumbprint(&self) -> Option<String> {
        let jwk = self.jwk.as_ref().filter(|jwk| !key_set::is_private(jwk))?;
        let key = PublicKey::from_jwk(jwk).ok()?;
        key.verify(self.alg, self.signing_input.as_bytes(), &self.signature).then(|| thumbprint(&key))
    }
}

/// Returns the claims of another issuer's JWT, as JSON, if it is signed by one of these keys with one of these
/// algorithms. Its `typ` must be in `types`, where the empty string stands for a missing `typ`. The claims themselves
/// are not validated.
#[must_use]
pub fn verify_jwt_signature(text: &str, types: &[&str], algorithms: &[AssertionAlg], keys: &KeySet) -> Option<Vec<u8>> {
    let (jws, claims) = Jws::parse(text, types).ok()?;
    (algorithms.contains(&jws.alg) && jws.is_signed_by(keys)).then_some(claims)
}

fn thumbprint(key: &PublicKey) -> String {
    let mut members = key.to_jwk();
    members.sort_all_objects();
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, members.to_string().as_bytes()))
}

/// Whole seconds since the Unix epoch. Clients may also send fractions (RFC 7519 §2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NumericDate(pub(crate) u64);

impl<'de> Deserialize<'de> for NumericDate {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the range is checked first")]
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let number = serde_json::Number::deserialize(deserializer)?;
        let whole_seconds = number.as_u64().or_else(|| {
            let seconds = number.as_f64().filter(|seconds| (0.0..1e15).contains(seconds))?;
            Some(seconds as u64)
        });
        whole_seconds.map(Self).ok_or_else(|| D::Error::custom("not a valid NumericDate"))
    }
}

/// Deserializes a time that may be missing but must not be null.
pub(super) fn given<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<NumericDate>, D::Error> {
    NumericDate::deserialize(deserializer).map(Some)
}
