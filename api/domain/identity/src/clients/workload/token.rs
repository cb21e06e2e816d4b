//! Verifies a token that a workload presents in `client_assertion`.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde::Deserialize;
use serde_json::Value;

use super::record::{self, WorkloadIssuer};
use crate::RecordKey as _;
use crate::clients::client::jws::{Jws, NumericDate};
use crate::clients::client::{
    self, Clients, FetchedKeys, KeySet, LEEWAY_SECONDS, MAX_ASSERTION_BYTES, workload_binding,
};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm;
use crate::tokens::token::OneOrMany;

/// The reason why a workload's token does not authenticate a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant's message describes it")]
pub enum WorkloadTokenError {
    #[error("the client has no workload issuer with the token's iss")]
    WrongIssuer,
    #[error("no key of the workload issuer matches")]
    WrongKey,
    #[error("the token does not match entry {0} of the client's workload claims")]
    ClaimMismatch(u8),
    #[error("client_assertion: a workload's token needs aud and exp, and times as numbers")]
    InvalidClaims,
    #[error("client_assertion: aud must include this server's issuer")]
    WrongAudience,
    #[error("client_assertion has expired")]
    Expired,
    #[error("client_assertion: nbf or iat is in the future")]
    NotYetValid,
    #[error("client_assertion: the token's lifetime exceeds the workload issuer's maximum of {0} seconds")]
    LifetimeTooLong(u32),
}

impl WorkloadTokenError {
    /// Whether the token has proved to come from the client's own workload, which may then learn the reason.
    #[must_use]
    pub const fn is_from_bound_workload(self) -> bool {
        !matches!(self, Self::WrongIssuer | Self::WrongKey | Self::ClaimMismatch(_))
    }
}

/// The location of the keys that verify a client's workload tokens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IssuerKeySource {
    /// The keys are in the issuer's record.
    Stored,
    /// The keys are found through the discovery document of this issuer URL.
    Discovery(String),
}

#[derive(Deserialize)]
struct ValidityClaims {
    aud: OneOrMany,
    exp: NumericDate,
    iat: Option<NumericDate>,
    nbf: Option<NumericDate>,
}

/// A parsed token of another issuer, not verified yet.
#[derive(Clone, PartialEq, Eq)]
pub struct WorkloadToken {
    jws: Jws,
    claims: Value,
}

impl WorkloadToken {
    /// Parses a JWT that a platform has issued about a workload. Returns `None` for anything else, including a client's
    /// own assertion, whose issuer is also its subject.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let text = Some(text).filter(|text| text.len() <= MAX_ASSERTION_BYTES)?;
        let (jws, claims) = Jws::parse(text, &["", "jwt"]).ok()?;
        let token = Self { jws, claims: serde_json::from_slice(&claims).ok()? };
        (token.issuer().starts_with("https://") && token.claims.get("sub") != token.claims.get("iss")).then_some(token)
    }

    fn issuer(&self) -> &str {
        self.claims.get("iss").and_then(Value::as_str).unwrap_or_default()
    }

    /// Whether the token is signed by one of these keys.
    #[must_use]
    pub fn is_signed_by(&self, keys: &KeySet) -> bool {
        self.jws.is_signed_by(keys)
    }

    /// Loads the client's workload issuer, if the token claims to come from it.
    fn load_issuer(
        &self,
        read: &dyn Read,
        client: &StoredRecord<Clients>,
    ) -> Result<Option<WorkloadIssuer>, AbortError> {
        Ok(record::get(read, client.realm_id(), &client.row.workload_issuer)?.filter(|row| row.issuer == self.issuer()))
    }

    /// Returns where the keys for this token are, or `None` if the client does not trust its issuer.
    ///
    /// # Errors
    /// When storage fails.
    pub fn find_key_source(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        client: &ClientId,
    ) -> Result<Option<IssuerKeySource>, AbortError> {
        let issuer = client::get(read, realm, client)?.map_or(Ok(None), |client| self.load_issuer(read, &client))?;
        Ok(issuer.map(|row| {
            if row.jwks.is_empty() { IssuerKeySource::Discovery(row.issuer) } else { IssuerKeySource::Stored }
        }))
    }

    /// Verifies that the token is valid and comes from the client's workload.
    pub(in crate::clients) fn verify(
        &self,
        read: &dyn Read,
        client: &StoredRecord<Clients>,
        fetched: Option<&FetchedKeys>,
    ) -> Result<Result<(), WorkloadTokenError>, AbortError> {
        let (Some(issuer), Some(realm)) = (self.load_issuer(read, client)?, realm::get(read, client.realm_id())?)
        else {
            return Ok(Err(WorkloadTokenError::WrongIssuer));
        };
        let is_signed = if issuer.jwks.is_empty() {
            fetched.is_some_and(|fetched| fetched.uri == issuer.issuer && self.is_signed_by(&fetched.keys))
        } else {
            KeySet::parse(&issuer.jwks).is_ok_and(|keys| self.is_signed_by(&keys))
        };
        if !is_signed {
            return Ok(Err(WorkloadTokenError::WrongKey));
        }
        let mut entries = client.row.workload_claims.iter().zip(1..);
        if let Some((_, number)) = entries.find(|(entry, _)| !workload_binding::is_satisfied(entry, &self.claims)) {
            return Ok(Err(WorkloadTokenError::ClaimMismatch(number)));
        }
        let validate = |own_issuer: &str| self.validate(own_issuer, issuer.max_lifetime_seconds, read.now().seconds());
        let is_audience = |own_issuer: &str| validate(own_issuer) != Err(WorkloadTokenError::WrongAudience);
        Ok(validate(realm.row.select_issuer(read.now(), is_audience)))
    }

    fn validate(&self, own_issuer: &str, max_lifetime: u32, now: u64) -> Result<(), WorkloadTokenError> {
        let ValidityClaims { aud, exp, iat, nbf } =
            ValidityClaims::deserialize(&self.claims).map_err(|_| WorkloadTokenError::InvalidClaims)?;
        if !aud.values().iter().any(|audience| audience.trim_end_matches('/') == own_issuer.trim_end_matches('/')) {
            return Err(WorkloadTokenError::WrongAudience);
        }
        if now >= exp.0.saturating_add(LEEWAY_SECONDS) {
            return Err(WorkloadTokenError::Expired);
        }
        if [iat, nbf].into_iter().flatten().any(|start| start.0 > now + LEEWAY_SECONDS) {
            return Err(WorkloadTokenError::NotYetValid);
        }
        if exp.0.saturating_sub(iat.map_or(now, |iat| iat.0)) > u64::from(max_lifetime) + LEEWAY_SECONDS {
            return Err(WorkloadTokenError::LifetimeTooLong(max_lifetime));
        }
        Ok(())
    }
}
