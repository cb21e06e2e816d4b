//! JWT assertions for client authentication (RFC 7521 §4.2, RFC 7523 §3, OpenID Connect Core §9).

use raft_store_core::Timestamp;
use serde::Deserialize;

use super::field_enums::AssertionAlg;
use super::jws::{Jws, JwsError, NumericDate, given};
use super::key_set::KeySet;
use super::record::Client;
use crate::ids::ClientId;
use crate::realms::realm::Realm;
use crate::tokens::endpoints::{PAR_PATH, TOKEN_PATH, is_endpoint};
use crate::tokens::token::OneOrMany;

/// The only supported `client_assertion_type`.
pub const ASSERTION_TYPE: &str = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
/// Maximum size of an assertion in bytes, the same as for an access token.
pub const MAX_ASSERTION_BYTES: usize = 8 * 1024;
/// Maximum time until an assertion expires, in seconds. Its ID is remembered for that long.
pub const MAX_LIFETIME_SECONDS: u64 = 3600;
/// Allowed clock skew between a client and the cluster, in seconds.
pub const LEEWAY_SECONDS: u64 = 60;
const MAX_JTI_BYTES: usize = 1024;
/// Accepted `typ` values. Other kinds of token cannot authenticate a client.
const ACCEPTED_TYPES: [&str; 3] = ["", "jwt", "client-authentication+jwt"];

/// An error in the assertion itself. It reveals nothing about the named client, so it is safe to return to the sender.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AssertionError {
    /// `client_assertion_type` has an unsupported value.
    #[error("client_assertion_type must be {ASSERTION_TYPE}")]
    WrongType,
    /// The assertion is longer than [`MAX_ASSERTION_BYTES`].
    #[error("client_assertion is larger than 8 KiB")]
    TooLarge,
    /// The assertion does not have three parts, or its header is invalid.
    #[error("client_assertion is not a signed JWT")]
    Malformed,
    /// The header specifies an unsupported algorithm, such as `none`.
    #[error("client_assertion is signed with an algorithm that is not supported")]
    UnsupportedAlgorithm,
    /// A claim is missing or has the wrong type.
    #[error("client_assertion needs iss, sub, aud, exp and jti, and times as numbers")]
    InvalidClaims,
    /// `iss` and `sub` are not both the client's ID.
    #[error("client_assertion: iss and sub must both be the client's id")]
    InvalidSubject,
    /// `aud` is empty or includes a party other than this server.
    #[error("client_assertion: aud must be this server's issuer or its token endpoint, and nothing else")]
    WrongAudience,
    /// A FAPI client's assertion has another audience than the issuer.
    #[error("client_assertion: for FAPI 2.0, aud must be exactly this server's issuer, as a string")]
    FapiAudience,
    /// A FAPI client's assertion uses an algorithm that the profile does not allow.
    #[error("client_assertion: for FAPI 2.0, the algorithm must be PS256, ES256 or EdDSA")]
    FapiAlgorithm,
    /// The assertion has expired.
    #[error("client_assertion has expired")]
    Expired,
    /// The assertion expires more than [`MAX_LIFETIME_SECONDS`] from now.
    #[error("client_assertion: exp is more than an hour ahead")]
    LifetimeTooLong,
    /// The assertion is not valid yet.
    #[error("client_assertion: nbf or iat is in the future")]
    NotYetValid,
    /// The assertion may have been used before a restore, which lost the record of its use.
    #[error("client_assertion may be from before this server was restored; create a new one")]
    BeforeRestore,
    /// The assertion has already been used.
    #[error("client_assertion was used before; create a new one for each request")]
    Replayed,
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
struct AssertionClaims {
    iss: String,
    sub: String,
    aud: OneOrMany,
    exp: NumericDate,
    jti: String,
    #[serde(default, deserialize_with = "given")]
    iat: Option<NumericDate>,
    #[serde(default, deserialize_with = "given")]
    nbf: Option<NumericDate>,
}

/// A parsed client assertion that has not been verified yet.
#[derive(Clone, PartialEq, Eq)]
pub struct Assertion {
    jws: Jws,
    claims: AssertionClaims,
}

impl std::fmt::Debug for Assertion {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Assertion").field("alg", &self.alg()).finish_non_exhaustive()
    }
}

impl Assertion {
    /// Parses an assertion.
    ///
    /// # Errors
    /// See [`AssertionError`].
    pub fn parse(text: &str) -> Result<Self, AssertionError> {
        if text.len() > MAX_ASSERTION_BYTES {
            return Err(AssertionError::TooLarge);
        }
        let (jws, claims) = Jws::parse(text, &ACCEPTED_TYPES).map_err(|error| match error {
            JwsError::Malformed => AssertionError::Malformed,
            JwsError::UnsupportedAlgorithm => AssertionError::UnsupportedAlgorithm,
        })?;
        let claims: AssertionClaims = serde_json::from_slice(&claims).map_err(|_| AssertionError::InvalidClaims)?;
        if claims.jti.is_empty() || claims.jti.len() > MAX_JTI_BYTES {
            return Err(AssertionError::InvalidClaims);
        }
        if claims.iss != claims.sub || ClientId::parse(&claims.sub).is_err() {
            return Err(AssertionError::InvalidSubject);
        }
        Ok(Self { jws, claims })
    }

    /// The ID of the client that is the assertion's subject.
    #[must_use]
    pub fn client_id(&self) -> &str {
        &self.claims.sub
    }

    /// The signature algorithm.
    #[must_use]
    pub const fn alg(&self) -> AssertionAlg {
        self.jws.alg()
    }

    pub(super) fn jti(&self) -> &str {
        &self.claims.jti
    }

    /// The time from which the assertion is no longer accepted, including the leeway.
    pub(super) const fn expires_at(&self) -> Timestamp {
        Timestamp(self.claims.exp.0.saturating_add(LEEWAY_SECONDS).saturating_mul(1000))
    }

    /// The earliest time at which the assertion could have been used.
    pub(super) fn earliest_use(&self) -> Timestamp {
        let issued_at =
            self.claims.iat.map_or_else(|| self.claims.exp.0.saturating_sub(MAX_LIFETIME_SECONDS), |iat| iat.0);
        Timestamp(issued_at.saturating_mul(1000))
    }

    /// Returns the accepted issuer of the realm that the assertion is addressed to, or else the current one.
    #[must_use]
    pub fn select_issuer<'a>(&self, realm: &'a Realm, now: Timestamp) -> &'a str {
        realm.select_issuer(now, |issuer| self.validate(issuer, now) != Err(AssertionError::WrongAudience))
    }

    /// Validates the audience and the validity period.
    ///
    /// # Errors
    /// See [`AssertionError`].
    pub fn validate(&self, issuer: &str, now: Timestamp) -> Result<(), AssertionError> {
        let trim_slash = |url: &str| url.strip_suffix('/').unwrap_or(url).to_owned();
        let is_this_server = |url: &str| {
            url == trim_slash(issuer) || [TOKEN_PATH, PAR_PATH].iter().any(|path| is_endpoint(issuer, url, path))
        };
        let audience = self.claims.aud.values();
        if audience.is_empty() || !audience.iter().all(|member| is_this_server(&trim_slash(member))) {
            return Err(AssertionError::WrongAudience);
        }
        if now >= self.expires_at() {
            return Err(AssertionError::Expired);
        }
        if self.claims.exp.0 > now.seconds() + MAX_LIFETIME_SECONDS + LEEWAY_SECONDS {
            return Err(AssertionError::LifetimeTooLong);
        }
        let not_before = [self.claims.iat, self.claims.nbf].into_iter().flatten().map(|date| date.0).max();
        if not_before.is_some_and(|not_before| not_before > now.seconds() + LEEWAY_SECONDS) {
            return Err(AssertionError::NotYetValid);
        }
        Ok(())
    }

    /// Applies the stricter rules of FAPI 2.0, if the client follows that profile.
    pub(super) fn validate_profile(&self, client: &Client, issuer: &str) -> Result<(), AssertionError> {
        if client.fapi2 && !matches!(&self.claims.aud, OneOrMany::One(audience) if audience == issuer) {
            return Err(AssertionError::FapiAudience);
        }
        if client.may_sign_with(self.alg()) { Ok(()) } else { Err(AssertionError::FapiAlgorithm) }
    }

    /// Whether the assertion is signed by one of these keys.
    #[must_use]
    pub fn is_signed_by(&self, keys: &KeySet) -> bool {
        self.jws.is_signed_by(keys)
    }

    /// Whether the assertion is signed with this secret.
    pub(super) fn is_signed_with(&self, secret: &[u8]) -> bool {
        self.jws.is_signed_with(secret)
    }
}
