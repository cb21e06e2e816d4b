//! Request objects: authorization requests signed by their client (RFC 9101).

use raft_store_core::{AbortError, Timestamp, Tx};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Map, Value};

use super::assertion::{LEEWAY_SECONDS, MAX_LIFETIME_SECONDS};
use super::authenticate::resolve_keys;
use super::field_enums::AuthMethod;
use super::jws::{Jws, JwsError, NumericDate, given};
use super::key_set::{FetchedKeys, KeySet};
use super::record::Client;
use super::used_assertion;
use crate::ids::RealmId;
use crate::tokens::token::OneOrMany;

/// Maximum size of a request object.
const MAX_BYTES: usize = 16 * 1024;
/// Accepted `typ` values.
const ACCEPTED_TYPES: [&str; 3] = ["", "jwt", "oauth-authz-req+jwt"];

/// An error from parsing or verifying a request object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestObjectError {
    /// The request object is too large.
    #[error("request is larger than 16 KiB")]
    TooLarge,
    /// The request object does not have three parts, for example because it is encrypted.
    #[error("request is not a signed JWT")]
    Malformed,
    /// The request object is unsigned, or signed with a secret.
    #[error("request must be signed with a key of the client, using an algorithm that the discovery document lists")]
    UnsupportedAlgorithm,
    /// The algorithm is not allowed for a FAPI client.
    #[error("request: for FAPI 2.0, the algorithm must be PS256, ES256 or EdDSA")]
    FapiAlgorithm,
    /// A claim is missing or has the wrong type.
    #[error("request needs iss, aud and exp, and times as numbers")]
    InvalidClaims,
    /// The request object names a client other than its sender.
    #[error("request: iss and client_id must be the client's id")]
    WrongClient,
    /// The audience does not include this server.
    #[error("request: aud must be this server's issuer")]
    WrongAudience,
    /// The request object has expired, is not valid yet, or expires too late.
    #[error("request has expired, is not valid yet, or expires more than an hour ahead")]
    InvalidTime,
    /// The request object breaks the rules for automatic registration (OpenID Federation §12.1.1.1).
    #[error("request: for automatic registration, it needs jti and exactly one aud, and must not have sub")]
    InvalidFederationClaims,
    /// The request object of an automatically registered client was used before.
    #[error("request was already used")]
    Replayed,
    /// None of the client's keys signed the request object.
    #[error("request is not signed with a key of the client")]
    InvalidSignature,
}

#[derive(Clone, Deserialize)]
struct RequestClaims {
    iss: String,
    aud: OneOrMany,
    exp: NumericDate,
    #[serde(default, deserialize_with = "given")]
    nbf: Option<NumericDate>,
    #[serde(default, rename = "iat")]
    _iat: IgnoredAny,
    #[serde(flatten)]
    parameters: Map<String, Value>,
}

/// A parsed request object that has not been verified yet.
#[derive(Clone)]
pub struct RequestObject {
    jws: Jws,
    claims: RequestClaims,
}

impl RequestObject {
    /// Parses a request object that is claimed to come from `client_id`.
    pub(crate) fn parse(text: &str, client_id: &str) -> Result<Self, RequestObjectError> {
        if text.len() > MAX_BYTES {
            return Err(RequestObjectError::TooLarge);
        }
        let (jws, claims) = Jws::parse(text, &ACCEPTED_TYPES).map_err(|error| match error {
            JwsError::Malformed => RequestObjectError::Malformed,
            JwsError::UnsupportedAlgorithm => RequestObjectError::UnsupportedAlgorithm,
        })?;
        if jws.alg().method() != AuthMethod::PrivateKeyJwt {
            return Err(RequestObjectError::UnsupportedAlgorithm);
        }
        let mut claims: RequestClaims =
            serde_json::from_slice(&claims).map_err(|_| RequestObjectError::InvalidClaims)?;
        let claimed_id = claims.parameters.entry("client_id").or_insert_with(|| client_id.into());
        if *claimed_id != client_id || claims.iss != client_id {
            return Err(RequestObjectError::WrongClient);
        }
        Ok(Self { jws, claims })
    }

    /// The ID of the client that issued the request object.
    #[must_use]
    pub fn client_id(&self) -> &str {
        &self.claims.iss
    }

    /// Whether the request object is signed by one of these keys.
    #[must_use]
    pub fn is_signed_by(&self, keys: &KeySet) -> bool {
        self.jws.is_signed_by(keys)
    }

    fn jti(&self) -> &str {
        self.claims.parameters.get("jti").and_then(Value::as_str).unwrap_or_default()
    }

    /// Records the use of a verified request object. Returns `false` if it was used before.
    pub(crate) fn mark_used(&self, tx: &mut Tx<'_>, realm: &RealmId) -> Result<bool, AbortError> {
        let expires_at = Timestamp((self.claims.exp.0 + LEEWAY_SECONDS) * 1000);
        used_assertion::mark_used(tx, realm, &format!("request {}", self.client_id()), self.jti(), expires_at)
    }

    /// Whether this issuer is among the object's audiences.
    pub(crate) fn is_addressed_to(&self, issuer: &str) -> bool {
        self.claims.aud.values().iter().any(|audience| audience.trim_end_matches('/') == issuer.trim_end_matches('/'))
    }

    /// Verifies the audience, the validity period and the client's signature, and returns the request's parameters as
    /// form fields.
    pub(crate) fn verify(
        &self,
        client: &Client,
        fetched: Option<&FetchedKeys>,
        issuer: &str,
        now: Timestamp,
    ) -> Result<Vec<(String, String)>, RequestObjectError> {
        let RequestClaims { aud, exp, nbf, parameters, .. } = &self.claims;
        if !self.is_addressed_to(issuer) {
            return Err(RequestObjectError::WrongAudience);
        }
        if client.is_registered_automatically()
            && (self.jti().is_empty() || aud.values().len() != 1 || parameters.contains_key("sub"))
        {
            return Err(RequestObjectError::InvalidFederationClaims);
        }
        let earliest = now.seconds().saturating_sub(LEEWAY_SECONDS);
        let latest = now.seconds() + LEEWAY_SECONDS;
        if exp.0 <= earliest || exp.0 > latest + MAX_LIFETIME_SECONDS || nbf.is_some_and(|nbf| nbf.0 > latest) {
            return Err(RequestObjectError::InvalidTime);
        }
        if !client.may_sign_with(self.jws.alg()) {
            return Err(RequestObjectError::FapiAlgorithm);
        }
        if !resolve_keys(client, fetched).is_some_and(|keys| self.is_signed_by(&keys)) {
            return Err(RequestObjectError::InvalidSignature);
        }
        Ok(parameters
            .iter()
            .flat_map(|(name, value)| to_parameter_values(value).map(|text| (name.clone(), text)))
            .collect())
    }
}

/// Converts a claim to form values. An array becomes a repeated parameter; a number or an object, as for `max_age` and
/// `claims`, becomes its JSON text.
fn to_parameter_values(value: &Value) -> impl Iterator<Item = String> {
    let items = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    items
        .iter()
        .filter(|element| !element.is_null())
        .map(|element| element.as_str().map_or_else(|| element.to_string(), str::to_owned))
}
