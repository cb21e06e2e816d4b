//! Entity statements (§3): what an entity says of itself, its configuration, or of one below it.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;
use url::Url;
use woad_identity::client::{AssertionAlg, KeySet, LEEWAY_SECONDS, signed_claims};
use woad_identity::federation::{CONFIGURATION_PATH, is_entity_id, unverified};

use super::Members;

/// Their `typ`.
pub const STATEMENT_TYPE: &str = "entity-statement+jwt";

/// Names of hosts, or with a dot in front of all hosts in a domain.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Naming {
    pub(super) permitted: Option<Vec<String>>,
    pub(super) excluded: Vec<String>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Constraints {
    pub(super) max_path_length: Option<usize>,
    #[serde(rename = "naming_constraints")]
    pub(super) naming: Naming,
    pub(super) allowed_entity_types: Option<Vec<String>>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Claims {
    pub(super) iss: String,
    pub(super) sub: String,
    aud: Value,
    pub(super) iat: Option<f64>,
    pub(super) exp: Option<f64>,
    jwks: Value,
    authority_hints: Vec<String>,
    crit: Vec<String>,
    pub(super) metadata: BTreeMap<String, Members>,
    /// By type of entity and parameter, the operators.
    pub(super) metadata_policy: BTreeMap<String, BTreeMap<String, Members>>,
    pub(super) metadata_policy_crit: Vec<String>,
    pub(super) constraints: Constraints,
    pub(super) trust_marks: Vec<Members>,
    pub(super) trust_mark_issuers: BTreeMap<String, Vec<String>>,
    pub(super) trust_mark_owners: BTreeMap<String, Members>,
}

/// One that is well-formed, and counts at this time. Who has signed it is not known yet.
#[derive(Clone, Debug)]
pub struct Statement {
    text: String,
    pub(super) claims: Claims,
    /// Those of its subject.
    pub(super) keys: KeySet,
    pub(super) ends: u64,
}

/// Where an entity has its configuration.
#[must_use]
pub fn configuration_url(id: &str) -> String {
    format!("{}{CONFIGURATION_PATH}", id.trim_end_matches('/'))
}

/// Whether one of these keys has signed a JWT of this type.
pub(super) fn has_signed(keys: &KeySet, jwt: &str, typ: &str) -> bool {
    signed_claims(jwt, &[typ], AssertionAlg::ALL, keys).is_some()
}

/// When something with these times ends, if it counts now.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the casts saturate")]
pub(super) fn end_if_current(issued: Option<f64>, ends: Option<f64>, now: u64) -> Option<u64> {
    let ends = ends.map_or(u64::MAX, |ends| ends as u64);
    (issued? as u64 <= now + LEEWAY_SECONDS && now < ends).then_some(ends)
}

impl Statement {
    /// Reads one.
    ///
    /// # Errors
    /// What is wrong with it.
    pub fn parse(text: &str, now: u64) -> Result<Self, String> {
        let claims =
            unverified::<Claims>(text.trim()).filter(|claims| is_entity_id(&claims.iss) && is_entity_id(&claims.sub));
        let claims = claims.ok_or("it is no entity statement whose iss and sub are https URLs")?;
        let fault = |why| format!("the statement of {} about {} {why}", claims.iss, claims.sub);
        let ends = claims.exp.and_then(|_| end_if_current(claims.iat, claims.exp, now));
        let ends = ends.ok_or_else(|| fault("has ended, has not begun, or lacks iat or exp"))?;
        let keys = KeySet::parse(&claims.jwks.to_string()).map_err(|_| fault("has no public key in jwks"))?;
        if !claims.crit.is_empty() {
            return Err(fault("has critical claims that are not known here"));
        }
        Ok(Self { text: text.trim().to_owned(), claims, keys, ends })
    }

    /// Reads what an entity says of itself, and has signed by a key that it names. That proves nothing of who it is.
    ///
    /// # Errors
    /// What is wrong with it.
    pub fn configuration(text: &str, now: u64) -> Result<Self, String> {
        let read = Self::parse(text, now)?;
        if read.claims.iss != read.claims.sub {
            return Err(format!("the statement of {} is not about itself", read.claims.iss));
        }
        read.check_signed_by(&read.keys).map(|()| read)
    }

    pub(super) fn check_signed_by(&self, keys: &KeySet) -> Result<(), String> {
        if has_signed(keys, &self.text, STATEMENT_TYPE) {
            return Ok(());
        }
        let Claims { iss, sub, .. } = &self.claims;
        Err(format!("the statement of {iss} about {sub} is no {STATEMENT_TYPE} signed by a key that is vouched for"))
    }

    /// Who says it.
    #[must_use]
    pub fn issuer(&self) -> &str {
        &self.claims.iss
    }

    /// Whom it is about.
    #[must_use]
    pub fn subject(&self) -> &str {
        &self.claims.sub
    }

    /// The superiors that it names.
    pub fn superiors(&self) -> impl Iterator<Item = &str> {
        self.claims.authority_hints.iter().map(String::as_str).filter(|id| is_entity_id(id))
    }

    /// Whether it is a request to this entity alone, made in the last hour.
    #[must_use]
    pub fn is_request_to(&self, id: &str, now: u64) -> bool {
        let audience = self.claims.aud.as_array().map_or(std::slice::from_ref(&self.claims.aud), Vec::as_slice);
        audience == [id]
            && end_if_current(self.claims.iat, self.claims.iat.map(|issued| issued + 3600.0), now).is_some()
    }

    /// Where its subject tells of an entity below it.
    #[must_use]
    pub fn url_about(&self, subordinate: &str) -> Option<String> {
        let endpoint = self.claims.metadata.get("federation_entity")?.get("federation_fetch_endpoint")?.as_str()?;
        Url::parse_with_params(endpoint, [("sub", subordinate)]).ok().map(String::from)
    }
}
