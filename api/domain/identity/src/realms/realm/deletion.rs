//! Deletes and recovers realms. A deleted realm keeps its record, so that its ID, host names and issuer stay reserved,
//! but [`get`](super::get), [`list`](super::list) and [`find_by_host`](super::find_by_host) hide it.

use raft_store_core::{AbortError, AuditChain, ClusterLevel, DAY_SECS, Read, StoredRecord, Tx, TxDecision};
use serde_json::{Value, json};

use super::record::{Realm, RealmByHost, RealmDeletion, Realms};
use crate::access::Caller;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::events::event;
use crate::ids::RealmId;
use crate::{TxResult, fail};

/// How long a deleted realm can be recovered, unless the operator specifies another period.
pub const DEFAULT_KEEP_SECONDS: u64 = 30 * DAY_SECS;
/// The longest period for which a deleted realm can be kept.
pub const MAX_KEEP_SECONDS: u64 = 365 * DAY_SECS;

impl Realm {
    /// Returns whether the realm's purge has begun, so that any of its records may be missing.
    #[must_use]
    pub fn is_purging(&self) -> bool {
        self.deletion.is_some_and(|deletion| deletion.is_purging)
    }
}

/// An error from deleting, recovering or purging a realm, or from using a deleted one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RealmDeletionError {
    /// The realm does not exist.
    #[error("no such realm")]
    NotFound,
    /// The realm is deleted, and can be recovered.
    #[error("the realm is deleted; to recover it, run `woadctl realm recover {0}`")]
    Deleted(RealmId),
    /// The realm's purge has begun.
    #[error("the realm is deleted, and cannot be recovered because its purge has begun")]
    Purging(RealmId),
    /// The realm is being restored.
    #[error("the realm is being restored; `woadctl realm list` shows the progress")]
    Restoring,
    /// The operation applies only to a deleted realm.
    #[error("the realm is not deleted")]
    NotDeleted,
    /// The period is zero or too long.
    #[error("a deleted realm must be kept for between 1 second and 365 days")]
    InvalidPeriod,
    /// Nodes of the previous release would continue to serve the realm.
    #[error("a realm can be deleted once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for RealmDeletionError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-realm"),
            Self::Deleted(_) | Self::Purging(_) => (ErrorClass::Conflict, "realm-deleted"),
            Self::Restoring => (ErrorClass::Conflict, "realm-restoring"),
            Self::NotDeleted => (ErrorClass::Conflict, "realm-not-deleted"),
            Self::InvalidPeriod => (ErrorClass::Invalid, "invalid-realm"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

fn to_error(stored: &StoredRecord<Realms>) -> Option<RealmDeletionError> {
    if stored.row.is_restoring() {
        return Some(RealmDeletionError::Restoring);
    }
    let error = if stored.row.is_purging() { RealmDeletionError::Purging } else { RealmDeletionError::Deleted };
    stored.row.deletion.map(|_| error(stored.key.clone()))
}

/// Returns the error for using a realm if it is deleted or being restored, and `None` if it is in service or does not exist.
///
/// # Errors
/// When storage fails.
pub fn find_deletion_error(read: &dyn Read, id: &RealmId) -> Result<Option<RealmDeletionError>, AbortError> {
    Ok(read.get::<Realms>(id)?.as_ref().and_then(to_error))
}

/// Returns whether a realm is deleted or being restored, for a check of credentials that has no other reason to read the
/// realm.
pub(crate) fn is_out_of_service(read: &dyn Read, id: &RealmId) -> Result<bool, AbortError> {
    Ok(find_deletion_error(read, id)?.is_some())
}

/// Returns a deleted realm that holds one of these host names.
pub(super) fn find_deleted_by_host(read: &dyn Read, hosts: &[String]) -> Result<Option<RealmId>, AbortError> {
    for host in hosts {
        if let Some(holder) = read.find::<RealmByHost>(host)?.filter(|holder| holder.row.deletion.is_some()) {
            return Ok(Some(holder.key));
        }
    }
    Ok(None)
}

/// Deletes a realm: it stops serving immediately, and is purged after `keep_seconds` unless it is recovered.
///
/// # Errors
/// Returns [`RealmDeletionError`] as the inner error, in which case nothing is written.
pub fn delete(
    tx: &mut Tx<'_>,
    id: &RealmId,
    keep_seconds: u64,
    caller: &Caller,
) -> TxResult<StoredRecord<Realms>, RealmDeletionError> {
    caller.require_operator()?;
    let Some(stored) = tx.get::<Realms>(id)? else { return fail(RealmDeletionError::NotFound) };
    if let Some(error) = to_error(&stored) {
        return fail(error);
    }
    if tx.level() < ClusterLevel::RELEASE_0_4 {
        return fail(RealmDeletionError::UpgradeNotFinalised);
    }
    if !(1..=MAX_KEEP_SECONDS).contains(&keep_seconds) {
        return fail(RealmDeletionError::InvalidPeriod);
    }
    let now = tx.now();
    let deletion = RealmDeletion { deleted_ms: now.0, purge_ms: now.plus_ms(keep_seconds * 1000).0, is_purging: false };
    Ok(TxDecision::Commit(Ok(write_deletion(tx, stored, deletion, caller)?)))
}

/// Deletes a realm after a restore or a recovery of the cluster, or postpones its purge if it is deleted already, so
/// that it can be recovered for at least the default period. Does nothing if its purge has begun.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn delete_with_fresh_period(tx: &mut Tx<'_>, id: &RealmId, caller: &Caller) -> Result<(), AbortError> {
    caller.require_operator()?;
    let Some(stored) = super::get_recoverable(tx, id)? else { return Ok(()) };
    let now = tx.now();
    let old = stored.row.deletion.unwrap_or(RealmDeletion { deleted_ms: now.0, ..RealmDeletion::default() });
    let purge_ms = old.purge_ms.max(now.plus_ms(DEFAULT_KEEP_SECONDS * 1000).0);
    write_deletion(tx, stored, RealmDeletion { purge_ms, ..old }, caller).map(drop)
}

/// Puts a deleted realm back into service, with all its data. Tokens and sessions that have not expired work again.
///
/// # Errors
/// Returns [`RealmDeletionError`] as the inner error, in which case nothing is written.
pub fn recover(tx: &mut Tx<'_>, id: &RealmId, caller: &Caller) -> TxResult<StoredRecord<Realms>, RealmDeletionError> {
    caller.require_operator()?;
    let Some(stored) = tx.get::<Realms>(id)? else { return fail(RealmDeletionError::NotFound) };
    match stored.row.deletion {
        _ if stored.row.is_restoring() => fail(RealmDeletionError::Restoring),
        None => fail(RealmDeletionError::NotDeleted),
        Some(deletion) if deletion.is_purging => fail(RealmDeletionError::Purging(stored.key)),
        Some(_) => {
            record_in_both_chains(tx, id, "realm.recover", Value::Null, caller)?;
            Ok(TxDecision::Commit(Ok(put_deletion(tx, stored, None)?)))
        }
    }
}

fn write_deletion(
    tx: &mut Tx<'_>,
    stored: StoredRecord<Realms>,
    deletion: RealmDeletion,
    caller: &Caller,
) -> Result<StoredRecord<Realms>, AbortError> {
    let changes = json!({
        "issuer": stored.row.issuer,
        "created_ms": stored.row.created_ms,
        "deleted_ms": deletion.deleted_ms,
        "purge_ms": deletion.purge_ms,
    });
    record_in_both_chains(tx, &stored.key, "realm.delete", changes, caller)?;
    put_deletion(tx, stored, Some(deletion))
}

pub(super) fn put_deletion(
    tx: &mut Tx<'_>,
    stored: StoredRecord<Realms>,
    deletion: Option<RealmDeletion>,
) -> Result<StoredRecord<Realms>, AbortError> {
    let row = Realm { deletion, ..stored.row };
    tx.put::<Realms>(stored.key.clone(), row.clone())?.map_err(|_| AbortError::corrupt("realm index"))?;
    Ok(StoredRecord::uncommitted(stored.key, row))
}

/// Records an event for the realm's administrators, and in the cluster's chain, which outlives the realm.
fn record_in_both_chains(
    tx: &mut Tx<'_>,
    id: &RealmId,
    event_name: &str,
    changes: Value,
    caller: &Caller,
) -> Result<(), AbortError> {
    event::record(tx, &AuditChain::Realm(id.to_string()), event_name, id.as_str(), changes.clone(), caller)?;
    event::record(tx, &AuditChain::Cluster, event_name, id.as_str(), changes, caller)
}
