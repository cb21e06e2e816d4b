//! Checks that a backup can be the source of a realm's restore.

use raft_store_core::{AbortError, Read as _, Revision, View};

use crate::ids::RealmId;
use crate::realms::realm::{self, Realms};
use crate::restore::{incarnation_of, is_revision_retained};

/// The reason why a realm cannot be restored from a state.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RealmSourceError {
    /// The state has no such realm.
    #[error("the backup has no realm {0} at the restore point; its realms are: {1}")]
    NotFound(RealmId, String),
    /// The realm's data is incomplete in the state.
    #[error("realm {0} was being purged or restored at the restore point; choose another point with --until")]
    Incomplete(RealmId),
    /// The realm may have changed after the state.
    #[error(
        "realm {0} is still in service in the last saved state, so a move would lose its later changes. In the source \
         cluster, run `woadctl realm delete {0}` and then `woadctl backup create`"
    )]
    InService(RealmId),
    /// The running cluster is removing or replacing the realm's data.
    #[error("realm {0} is being purged or restored in this cluster; `woadctl realm list` shows when that has finished")]
    Busy(RealmId),
    /// The realm of the running cluster has another history.
    #[error(
        "this cluster's realm {0} does not descend from the one at the restore point: it is another realm with the same \
         ID, it was moved here later, or the cluster was restored to an earlier point. To replace it, delete and purge \
         it first"
    )]
    OtherHistory(RealmId),
}

type CheckResult = Result<Result<(), RealmSourceError>, AbortError>;

/// Checks that a realm is complete at the restore point.
///
/// # Errors
/// Inner error: see [`RealmSourceError`]. Outer error: when storage fails.
pub fn check_restorable(point: &View<'_>, id: &RealmId) -> CheckResult {
    Ok(match point.get::<Realms>(id)? {
        Some(stored) if stored.row.is_incomplete() => Err(RealmSourceError::Incomplete(id.clone())),
        Some(_) => Ok(()),
        None => {
            let others: Vec<String> =
                realm::list_recoverable(point)?.iter().map(|other| other.key.to_string()).collect();
            let others = if others.is_empty() { "none".to_owned() } else { others.join(", ") };
            Err(RealmSourceError::NotFound(id.clone(), others))
        }
    })
}

/// Checks that a realm is deleted in the last known state, so that nothing in it has changed since.
///
/// # Errors
/// Inner error: see [`RealmSourceError`]. Outer error: when storage fails.
pub fn check_movable(last: &View<'_>, id: &RealmId) -> CheckResult {
    let is_deleted = last.get::<Realms>(id)?.is_some_and(|stored| stored.row.deletion.is_some());
    Ok(if is_deleted { Ok(()) } else { Err(RealmSourceError::InService(id.clone())) })
}

/// Checks that the realm of the running cluster descends from the one at the restore point. Only then does the running
/// cluster know every revocation since that point.
///
/// # Errors
/// Inner error: see [`RealmSourceError`]. Outer error: when storage fails.
pub fn check_replaceable(point: &View<'_>, running: &View<'_>, id: &RealmId) -> CheckResult {
    let current = running.get::<Realms>(id)?.filter(|current| !current.row.is_incomplete());
    let (Some(earlier), Some(current)) = (point.get::<Realms>(id)?, current) else {
        return Ok(Err(RealmSourceError::Busy(id.clone())));
    };
    let head = point.audit_head(id.as_str())?;
    let base = running.audit_base(id.as_str())?.head;
    let has_same_events = base == head
        || base.count > head.count
        || running.audit_events(id.as_str(), head.count, 1)?.first().is_some_and(|event| event.head == head.digest);
    let is_descendant = current.row.is_same_realm(&earlier.row)
        && has_same_events
        && point.revision() <= running.revision()
        && is_revision_retained(running, point.revision())?;
    Ok(if is_descendant { Ok(()) } else { Err(RealmSourceError::OtherHistory(id.clone())) })
}

/// Returns the incarnation in which the steps of a realm's restore run on the private copy. It differs for successive
/// restores of the realm, because it is part of the keys of the reverted restrictions.
///
/// # Errors
/// When storage fails.
pub fn next_incarnation(last: &View<'_>, id: &RealmId) -> Result<u64, AbortError> {
    /// The first transaction of an incarnation writes a record for each one that it skips.
    const MAX_SKIPPED: u64 = 256;
    let current = incarnation_of(last.revision());
    Ok(incarnation_of(Revision(realm::token_revision(last, id)?)).min(current + MAX_SKIPPED) + 1)
}
