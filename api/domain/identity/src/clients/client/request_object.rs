//! Authorization requests that their client has signed (RFC 9101).

use raft_store_core::Timestamp;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Map, Value};

use super::assertion::{LEEWAY_SECONDS, MAX_LIFE_SECONDS};
use super::authenticate::{FetchedKeys, keys};
use super::jws::{Jws, JwsFault, NumericDate, given};
use super::key_set::KeySet;
use super::kinds::AuthMethod;
use super::record::Client;
use crate::token::OneOrMany;

/// Bytes of a request object.
const MAX_BYTES: usize = 16 * 1024;
/// What `typ` may say.
const TYPES: [&str; 3] = ["", "jwt", "oauth-authz-req+jwt"];

/// Why a request object counts for nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestObjectFault {
    /// It is too long.
    #[error("request is larger than 16 KiB")]
    TooLarge,
    /// It has not three parts, as an encrypted one has not.
    #[error("request is not a signed JWT")]
    Malformed,
    /// It is not signed, or with a secret.
    #[error("request must be signed with a key of the client, by an algorithm that the discovery document lists")]
    Algorithm,
    /// A claim is missing, or of the wrong type.
    #[error("request needs iss, aud and exp, and times as numbers")]
    Claims,
    /// It names another client than the one that sends it.
    #[error("request: iss and client_id must be the client's id")]
    OtherClient,
    /// It is for somebody else.
    #[error("request: aud must be this server's issuer")]
    Audience,
    /// It has ended, has not begun, or ends too late.
    #[error("request has expired, is not valid yet, or ends more than an hour ahead")]
    Time,
    /// None of the client's keys has signed it.
    #[error("request is not signed with a key of the client")]
    Signature,
}

#[derive(Clone, Deserialize)]
struct Claims {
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

/// A request object that can be read. It proves nothing yet.
#[derive(Clone)]
pub struct RequestObject {
    jws: Jws,
    claims: Claims,
}

impl RequestObject {
    /// Reads the one that a client is said to have sent.
    pub(crate) fn parse(text: &str, client_id: &str) -> Result<Self, RequestObjectFault> {
        if text.len() > MAX_BYTES {
            return Err(RequestObjectFault::TooLarge);
        }
        let (jws, claims) = Jws::parse(text, &TYPES).map_err(|fault| match fault {
            JwsFault::Malformed => RequestObjectFault::Malformed,
            JwsFault::Algorithm => RequestObjectFault::Algorithm,
        })?;
        if jws.alg().method() != AuthMethod::PrivateKeyJwt {
            return Err(RequestObjectFault::Algorithm);
        }
        let mut claims: Claims = serde_json::from_slice(&claims).map_err(|_| RequestObjectFault::Claims)?;
        let named = claims.parameters.entry("client_id").or_insert_with(|| client_id.into());
        if *named != client_id || claims.iss != client_id {
            return Err(RequestObjectFault::OtherClient);
        }
        Ok(Self { jws, claims })
    }

    /// The client that it names.
    #[must_use]
    pub fn client_id(&self) -> &str {
        &self.claims.iss
    }

    /// Whether one of these keys has signed it.
    #[must_use]
    pub fn is_signed_by(&self, keys: &KeySet) -> bool {
        self.jws.is_signed_by(keys)
    }

    /// The request's parameters as a form would have them, if the client has signed them for this issuer and this time.
    pub(crate) fn parameters(
        &self,
        client: &Client,
        fetched: Option<&FetchedKeys>,
        issuer: &str,
        now: Timestamp,
    ) -> Result<Vec<(String, String)>, RequestObjectFault> {
        let Claims { aud, exp, nbf, parameters, .. } = &self.claims;
        if !aud.values().iter().any(|one| one.trim_end_matches('/') == issuer.trim_end_matches('/')) {
            return Err(RequestObjectFault::Audience);
        }
        let (earliest, latest) = (now.seconds().saturating_sub(LEEWAY_SECONDS), now.seconds() + LEEWAY_SECONDS);
        if exp.0 <= earliest || exp.0 > latest + MAX_LIFE_SECONDS || nbf.is_some_and(|nbf| nbf.0 > latest) {
            return Err(RequestObjectFault::Time);
        }
        if !keys(client, fetched).is_some_and(|keys| self.is_signed_by(&keys)) {
            return Err(RequestObjectFault::Signature);
        }
        Ok(parameters.iter().flat_map(|(name, value)| texts(value).map(|text| (name.clone(), text))).collect())
    }
}

/// A list stands for a repeated parameter, and a number or an object, as of `max_age` and `claims`, for its JSON.
fn texts(value: &Value) -> impl Iterator<Item = String> {
    let all = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    all.iter().filter(|one| !one.is_null()).map(|one| one.as_str().map_or_else(|| one.to_string(), str::to_owned))
}
