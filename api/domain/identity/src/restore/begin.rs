//! The first transaction of a restored cluster.

use raft_store_core::{AbortError, AuditChain, Read, Revision, Timestamp, Tx};
use serde_json::json;

use super::incarnation_tag::{IncarnationTag, tag_incarnation};
use super::pre_restore::{PastIncarnation, PastIncarnations, incarnation_of};
use crate::access::Caller;
use crate::events::event;
use crate::ids::RealmId;

/// The details of a restore, for the audit log.
#[derive(Clone, Debug)]
pub struct RestoreInfo {
    /// The incarnation that begins. It must be higher than every incarnation whose tokens may still be in use,
    /// including any that began after the restore point.
    pub incarnation: u64,
    /// The tag of the new incarnation's access tokens.
    pub tag: IncarnationTag,
    /// The revision of the state that was restored.
    pub restored_revision: Revision,
    /// The time of the restore point.
    pub restore_point_time: Timestamp,
    /// The name of the backup.
    pub backup: String,
    /// Whether browser sessions stay valid. Otherwise users must sign in again.
    pub keeps_sessions: bool,
    /// The authors whose later changes were not reapplied.
    pub excluded_authors: Vec<String>,
    /// The operator who runs the restore.
    pub operator: Caller,
}

/// Revokes everything issued after the restore point, and records the restore in the cluster's audit chain.
///
/// The cluster level must be at least [`ClusterLevel::BACKUPS`](raft_store_core::ClusterLevel::BACKUPS).
///
/// # Errors
/// When storage fails, or when the new incarnation is not higher than that of the restore point, or is more than about
/// 500 higher.
pub fn begin_incarnation(tx: &mut Tx<'_>, info: &RestoreInfo) -> Result<(), AbortError> {
    let previous = incarnation_of(info.restored_revision);
    if info.incarnation <= previous {
        return Err(AbortError::corrupt("a restored cluster must begin a new incarnation"));
    }
    let row = PastIncarnation {
        last_revision: info.restored_revision.0,
        keep_sessions: info.keeps_sessions,
        restored_ms: tx.now().0,
        point_ms: info.restore_point_time.0,
        backup: info.backup.clone(),
        next_revision: tx.revision().0 + 1,
    };
    // Incarnations that began after the restore point are lost entirely.
    for lost in previous + 1..info.incarnation {
        put_past_incarnation(tx, lost, PastIncarnation { last_revision: 0, keep_sessions: false, ..row.clone() })?;
    }
    put_past_incarnation(tx, previous, row)?;
    tag_incarnation(tx, info.incarnation, &info.tag)?;
    let changes = json!({
        "life": info.incarnation,
        "revision": info.restored_revision.0,
        "point_ms": info.restore_point_time.0,
        "sessions_go_on": info.keeps_sessions,
        "left_out": info.excluded_authors,
    });
    event::record(tx, &AuditChain::Cluster, "cluster.restore", &info.backup, changes, &info.operator)
}

/// Records the restore in a realm's audit chain, from which its administrators and event subscriptions learn of it.
pub(super) fn record_in_realm(tx: &mut Tx<'_>, realm: &RealmId, info: &RestoreInfo) -> Result<(), AbortError> {
    let changes = json!({ "backup": info.backup, "point_ms": info.restore_point_time.0 });
    event::record(tx, &AuditChain::Realm(realm.to_string()), "realm.restore", realm.as_str(), changes, &info.operator)
}

fn put_past_incarnation(tx: &mut Tx<'_>, incarnation: u64, row: PastIncarnation) -> Result<(), AbortError> {
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<PastIncarnations>(incarnation, row)?;
    Ok(())
}
