//! Entity statements (OpenID Federation §3): an entity's configuration, which describes itself, and its statements
//! about subordinates.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;
use url::Url;
use woad_identity::clients::client::{AssertionAlg, KeySet, LEEWAY_SECONDS, verify_jwt_signature};
use woad_identity::protocols::openid_federation::{CONFIGURATION_PATH, decode_unverified, is_entity_id};

use super::JsonObject;

/// The `typ` header of an entity statement.
pub const STATEMENT_TYPE: &str = "entity-statement+jwt";

/// Permitted and excluded host names. A leading dot matches all hosts in a domain.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct NamingConstraints {
    pub(super) permitted: Option<Vec<String>>,
    pub(super) excluded: Vec<String>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Constraints {
    pub(super) max_path_length: Option<usize>,
    #[serde(rename = "naming_constraints")]
    pub(super) naming: NamingConstraints,
    pub(super) allowed_entity_types: Option<Vec<String>>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct StatementClaims {
    pub(super) iss: String,
    pub(super) sub: String,
    aud: Value,
    pub(super) iat: Option<f64>,
    pub(super) exp: Option<f64>,
    jwks: Value,
    authority_hints: Vec<String>,
    crit: Vec<String>,
    pub(super) metadata: BTreeMap<String, JsonObject>,
    /// The policy operators, keyed by entity type and parameter.
    pub(super) metadata_policy: BTreeMap<String, BTreeMap<String, JsonObject>>,
    pub(super) metadata_policy_crit: Vec<String>,
    pub(super) constraints: Constraints,
    pub(super) trust_marks: Vec<JsonObject>,
    pub(super) trust_mark_issuers: BTreeMap<String, Vec<String>>,
    pub(super) trust_mark_owners: BTreeMap<String, JsonObject>,
}

/// An entity statement that is well-formed and currently valid. Its signature has not been verified yet.
#[derive(Clone, Debug)]
pub struct EntityStatement {
    jwt: String,
    pub(super) claims: StatementClaims,
    /// The subject's public keys.
    pub(super) keys: KeySet,
    pub(super) expires_at: u64,
}

/// Returns the URL of an entity's configuration.
#[must_use]
pub fn configuration_url(id: &str) -> String {
    format!("{}{CONFIGURATION_PATH}", id.trim_end_matches('/'))
}

/// Returns whether a JWT has this `typ` and is signed by one of these keys.
pub(super) fn is_signed_by(keys: &KeySet, jwt: &str, typ: &str) -> bool {
    verify_jwt_signature(jwt, &[typ], AssertionAlg::ALL, keys).is_some()
}

/// Returns the expiry time if a JWT with these `iat` and `exp` values is currently valid.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the casts saturate")]
pub(super) fn expiry_if_current(issued_at: Option<f64>, expires_at: Option<f64>, now_secs: u64) -> Option<u64> {
    let expires_at = expires_at.map_or(u64::MAX, |expires_at| expires_at as u64);
    (issued_at? as u64 <= now_secs + LEEWAY_SECONDS && now_secs < expires_at).then_some(expires_at)
}

impl EntityStatement {
    /// Parses an entity statement without verifying its signature.
    ///
    /// # Errors
    /// A description of why the statement is invalid.
    pub fn parse(jwt: &str, now_secs: u64) -> Result<Self, String> {
        let claims = decode_unverified::<StatementClaims>(jwt.trim())
            .filter(|claims| is_entity_id(&claims.iss) && is_entity_id(&claims.sub));
        let claims = claims.ok_or("the document is not an entity statement whose iss and sub are https URLs")?;
        let describe_error = |reason| format!("the statement of {} about {} {reason}", claims.iss, claims.sub);
        let expires_at = claims.exp.and_then(|_| expiry_if_current(claims.iat, claims.exp, now_secs));
        let expires_at =
            expires_at.ok_or_else(|| describe_error("has expired, is not valid yet, or lacks iat or exp"))?;
        let keys = KeySet::parse(&claims.jwks.to_string()).map_err(|_| describe_error("has no public key in jwks"))?;
        if !claims.crit.is_empty() {
            return Err(describe_error("has unsupported critical claims"));
        }
        Ok(Self { jwt: jwt.trim().to_owned(), claims, keys, expires_at })
    }

    /// Parses an entity configuration and verifies that it is signed by one of its own keys. This does not authenticate
    /// the entity.
    ///
    /// # Errors
    /// A description of why the configuration is invalid.
    pub fn parse_configuration(jwt: &str, now_secs: u64) -> Result<Self, String> {
        let statement = Self::parse(jwt, now_secs)?;
        if statement.claims.iss != statement.claims.sub {
            return Err(format!("the statement of {} is not about itself", statement.claims.iss));
        }
        statement.verify_signature(&statement.keys).map(|()| statement)
    }

    pub(super) fn verify_signature(&self, keys: &KeySet) -> Result<(), String> {
        if is_signed_by(keys, &self.jwt, STATEMENT_TYPE) {
            return Ok(());
        }
        let StatementClaims { iss, sub, .. } = &self.claims;
        Err(format!("the statement of {iss} about {sub} is not an {STATEMENT_TYPE} signed by a trusted key"))
    }

    /// Returns the issuer's entity ID.
    #[must_use]
    pub fn issuer(&self) -> &str {
        &self.claims.iss
    }

    /// Returns the subject's entity ID.
    #[must_use]
    pub fn subject(&self) -> &str {
        &self.claims.sub
    }

    /// Returns the entity IDs of the superiors in `authority_hints`.
    pub fn authority_hints(&self) -> impl Iterator<Item = &str> {
        self.claims.authority_hints.iter().map(String::as_str).filter(|id| is_entity_id(id))
    }

    /// Returns whether this statement is addressed only to the entity `id` and was issued within the last hour.
    #[must_use]
    pub fn is_recent_request_for(&self, id: &str, now_secs: u64) -> bool {
        let audience = self.claims.aud.as_array().map_or(std::slice::from_ref(&self.claims.aud), Vec::as_slice);
        audience == [id]
            && expiry_if_current(self.claims.iat, self.claims.iat.map(|issued_at| issued_at + 3600.0), now_secs)
                .is_some()
    }

    /// Returns the URL at which the subject publishes its statement about a subordinate.
    #[must_use]
    pub fn fetch_url(&self, subordinate: &str) -> Option<String> {
        let endpoint = self.claims.metadata.get("federation_entity")?.get("federation_fetch_endpoint")?.as_str()?;
        Url::parse_with_params(endpoint, [("sub", subordinate)]).ok().map(String::from)
    }
}
