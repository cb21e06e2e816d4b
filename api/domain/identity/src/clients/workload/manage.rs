//! Saves, lists and deletes a realm's workload issuers.

use raft_store_core::{AbortError, Read, StoredRecord, Table, Tx, TxDecision};
use serde_json::{Value, json};

use super::record::{self, WorkloadIssuer, WorkloadIssuers, WorkloadIssuersOfRealm};
use crate::access::{self, Caller, Permission};
use crate::clients::client::workload_binding::ClientsWithWorkloadIssuer;
use crate::clients::client::{KeySet, KeySetError, key_set, uris};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::realms::realm::{Realm, Realms};
use crate::{RecordKey as _, TxResult, fail};

/// Maximum number of workload issuers in a realm.
pub const MAX_WORKLOAD_ISSUERS: usize = 100;

const MAX_JWKS_BYTES: usize = 16 * 1024;
const DEFAULT_MAX_LIFETIME_SECONDS: u32 = 3600;
const LIFETIME_RANGE: std::ops::RangeInclusive<u32> = 60..=7 * 86_400;

/// Maximum number of clients that an error message lists.
const MAX_LISTED: usize = 20;

/// The reason why a workload issuer is not saved or deleted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant's message describes it")]
pub enum WorkloadIssuerError {
    #[error("a workload issuer's name must be 1 to 63 lower-case letters, digits or hyphens")]
    InvalidName,
    #[error("issuer: must be an https URL without a query or fragment, exactly as in the tokens' iss claim")]
    InvalidIssuer,
    #[error("issuer: must not be this realm's own issuer; use token exchange for its tokens")]
    OwnIssuer,
    #[error("jwks: {0}")]
    InvalidKeys(#[from] KeySetError),
    #[error("jwks: must be at most {MAX_JWKS_BYTES} bytes")]
    KeysTooLarge,
    #[error("the maximum token lifetime must be between 1 minute and 7 days")]
    InvalidLifetime,
    #[error("the realm has {MAX_WORKLOAD_ISSUERS} workload issuers, which is the limit")]
    TooMany,
    #[error("no such workload issuer")]
    NotFound,
    #[error("clients authenticate with this workload issuer; change or delete them first: {0}")]
    InUse(String),
    #[error("workload issuers are available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for WorkloadIssuerError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidName
            | Self::InvalidIssuer
            | Self::OwnIssuer
            | Self::InvalidKeys(_)
            | Self::KeysTooLarge
            | Self::InvalidLifetime => (ErrorClass::Invalid, "invalid-workload-issuer"),
            Self::TooMany => (ErrorClass::Unprocessable, "too-many-workload-issuers"),
            Self::NotFound => (ErrorClass::NotFound, "no-such-workload-issuer"),
            Self::InUse(_) => (ErrorClass::Conflict, "in-use"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Validates an issuer's fields, and converts them to their stored form.
fn normalise(fields: &WorkloadIssuer, realm: &Realm) -> Result<WorkloadIssuer, WorkloadIssuerError> {
    let issuer = fields.issuer.trim();
    if !uris::is_fetchable(issuer) || issuer.contains(['?', '#']) {
        return Err(WorkloadIssuerError::InvalidIssuer);
    }
    // Only a token's signature is checked, so a revoked token would work.
    if realm.is_own_issuer(issuer) {
        return Err(WorkloadIssuerError::OwnIssuer);
    }
    if fields.jwks.len() > MAX_JWKS_BYTES {
        return Err(WorkloadIssuerError::KeysTooLarge);
    }
    let jwks = key_set::normalise(&fields.jwks);
    if !jwks.is_empty() && jwks != record::NO_KEYS {
        key_set::pem_error(&jwks).map_or_else(|| KeySet::parse(&jwks), Err)?;
    }
    let max_lifetime_seconds = match fields.max_lifetime_seconds {
        0 => DEFAULT_MAX_LIFETIME_SECONDS,
        seconds if LIFETIME_RANGE.contains(&seconds) => seconds,
        _ => return Err(WorkloadIssuerError::InvalidLifetime),
    };
    Ok(WorkloadIssuer { issuer: issuer.to_owned(), jwks, max_lifetime_seconds, created_revision: 0 })
}

/// Creates or replaces a workload issuer. A maximum lifetime of zero means one hour. Only administrators may, because
/// the holder of the issuer's keys can act as each of its clients.
///
/// # Errors
/// Inner error: see [`WorkloadIssuerError`]; nothing is written then.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    name: &str,
    fields: &WorkloadIssuer,
    caller: &Caller,
) -> TxResult<WorkloadIssuer, WorkloadIssuerError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    if tx.level() < WorkloadIssuers::SINCE {
        return fail(WorkloadIssuerError::UpgradeNotFinalised);
    }
    if !record::is_valid_name(name) {
        return fail(WorkloadIssuerError::InvalidName);
    }
    let mut row = match normalise(fields, &realm.row) {
        Ok(row) => row,
        Err(error) => return fail(error),
    };
    let existing = record::get(tx, &realm.key, name)?;
    row.created_revision =
        existing.as_ref().map_or(realm.row.to_token_revision(tx.revision()), |old| old.created_revision);
    match existing {
        Some(old) if old == row => return Ok(TxDecision::NoWrite(Ok(row))),
        None if tx.count_bound::<WorkloadIssuersOfRealm>(&realm.key)? >= MAX_WORKLOAD_ISSUERS => {
            return fail(WorkloadIssuerError::TooMany);
        }
        _ => {}
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<WorkloadIssuers>((realm.key.clone(), name.to_owned()), row.clone())?;
    let changes = json!({"issuer": row.issuer, "jwks": row.jwks, "max_lifetime_seconds": row.max_lifetime_seconds});
    write_access.record_event(tx, "workload_issuer.save", name, changes)?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Deletes a workload issuer that no client uses, so that a later issuer of the same name inherits no clients.
///
/// # Errors
/// Inner error: the issuer does not exist, or is in use.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, name: &str, caller: &Caller) -> TxResult<(), WorkloadIssuerError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if record::get(tx, realm, name)?.is_none() {
        return fail(WorkloadIssuerError::NotFound);
    }
    let key = (realm.clone(), name.to_owned());
    let clients = tx.all::<ClientsWithWorkloadIssuer>(&key)?;
    if !clients.is_empty() {
        let ids: Vec<&str> = clients.iter().take(MAX_LISTED).map(|client| client.client_id().as_str()).collect();
        return fail(WorkloadIssuerError::InUse(ids.join(", ")));
    }
    tx.delete::<WorkloadIssuers>(&key)?;
    write_access.record_event(tx, "workload_issuer.delete", name, Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Lists a realm's workload issuers, each with its name.
///
/// # Errors
/// When the caller may not read clients, or storage fails.
pub fn list(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Vec<(String, WorkloadIssuer)>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadClients)?;
    if read.level() < WorkloadIssuers::SINCE {
        return Ok(Vec::new());
    }
    let issuers = read.all::<WorkloadIssuersOfRealm>(realm)?.into_iter();
    Ok(issuers.map(|StoredRecord { key: (_, name), row, .. }| (name, row)).collect())
}
