//! The first transaction of a restored cluster.

use raft_store_core::{Abort, Chain, Read, Revision, Timestamp, Tx};
use serde_json::json;

use super::incarnation_tag::{IncarnationTag, tag_incarnation};
use super::past_life::{PastLife, PastLives, life_of};
use crate::access::Caller;
use crate::event;
use crate::ids::RealmId;

/// The details of a restore, for the audit log.
#[derive(Clone, Debug)]
pub struct Restored {
    /// The incarnation that begins. It must be higher than every incarnation whose tokens may still be in use,
    /// including any that began after the restore point.
    pub life: u64,
    /// The tag of the new incarnation's access tokens.
    pub tag: IncarnationTag,
    /// The revision of the state that was restored.
    pub point: Revision,
    /// The time of that state.
    pub point_time: Timestamp,
    /// The name of the backup.
    pub backup: String,
    /// Whether browser sessions stay valid. Otherwise users must sign in again.
    pub sessions_go_on: bool,
    /// The authors whose later changes were not reapplied.
    pub left_out: Vec<String>,
    /// The operator who runs the restore.
    pub by: Caller,
}

/// Revokes everything issued after the restore point, and records the restore in the cluster's audit chain.
///
/// The cluster level must be at least [`Level::BACKUPS`](raft_store_core::Level::BACKUPS).
///
/// # Errors
/// When storage fails, or when the new incarnation is not higher than that of the restore point, or is more than about
/// 500 higher.
pub fn begin_life(tx: &mut Tx<'_>, restored: &Restored) -> Result<(), Abort> {
    let past = life_of(restored.point);
    if restored.life <= past {
        return Err(Abort::corrupt("a restored cluster must begin a new incarnation"));
    }
    let row = PastLife {
        last_revision: restored.point.0,
        sessions_go_on: restored.sessions_go_on,
        restored_ms: tx.now().0,
        point_ms: restored.point_time.0,
        backup: restored.backup.clone(),
        next_revision: tx.revision().0 + 1,
    };
    // Incarnations that began after the restore point are lost entirely.
    for lost in past + 1..restored.life {
        put(tx, lost, PastLife { last_revision: 0, sessions_go_on: false, ..row.clone() })?;
    }
    put(tx, past, row)?;
    tag_incarnation(tx, restored.life, &restored.tag)?;
    let changes = json!({
        "life": restored.life,
        "revision": restored.point.0,
        "point_ms": restored.point_time.0,
        "sessions_go_on": restored.sessions_go_on,
        "left_out": restored.left_out,
    });
    event::record(tx, &Chain::Cluster, "cluster.restore", &restored.backup, changes, &restored.by)
}

/// Records the restore in a realm's audit chain, from which its administrators and event subscriptions learn of it.
pub(super) fn record_in_realm(tx: &mut Tx<'_>, realm: &RealmId, restored: &Restored) -> Result<(), Abort> {
    let changes = json!({ "backup": restored.backup, "point_ms": restored.point_time.0 });
    event::record(tx, &Chain::Realm(realm.to_string()), "realm.restore", realm.as_str(), changes, &restored.by)
}

fn put(tx: &mut Tx<'_>, life: u64, row: PastLife) -> Result<(), Abort> {
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<PastLives>(life, row)?;
    Ok(())
}
