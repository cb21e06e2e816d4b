//! Realms that are deleted at the restore point or in the last state. They are restored as deleted, and can be
//! recovered for a fresh period.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, AuditChain, StoredRecord, View};

use super::restriction::{ExtractScope, Restriction};
use super::table_lifecycle::RestoreStep;
use crate::access::Caller;
use crate::events::audit::AuditEventBody;
use crate::ids::RealmId;
use crate::realms::realm::{self, Realms};
use crate::tokens::token;

/// The heading for realms whose later changes are unknown. It is stored in place of a table name.
const PURGED_HEADING: &str = "purged realms";

/// A realm that a restore brings back as deleted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeletedRealm {
    /// The realm's ID.
    pub id: RealmId,
    /// Whether it was purged after the restore point, or is being replaced in either state, so that its later changes
    /// are unknown.
    pub was_purged: bool,
}

impl DeletedRealm {
    /// Returns the entry that warns the operator of a purged realm's unknown revocations.
    pub(super) fn to_restriction(&self) -> Option<Restriction> {
        self.was_purged.then(|| Restriction {
            realm: self.id.to_string(),
            table: PURGED_HEADING,
            user: None,
            extract_scope: ExtractScope::Nothing,
            change: "its revocations, erasures and key changes after the restore point are unknown; all its tokens \
                     are revoked"
                .to_owned(),
        })
    }

    /// Returns the transaction that deletes the realm in the restored cluster.
    pub(super) fn to_step<'a>(&'a self, operator: &'a Caller) -> RestoreStep<'a> {
        Box::new(move |tx| {
            if self.was_purged {
                token::revoke_all(tx, &self.id, &Caller::system()).map(drop)?;
            }
            realm::delete_with_fresh_period(tx, &self.id, operator)
        })
    }
}

/// Returns a realm's record in the last state, unless its data is incomplete there or another realm has taken its ID.
pub(super) fn find_in_last_state(
    last: &View<'_>,
    restored: &StoredRecord<Realms>,
) -> Result<Option<StoredRecord<Realms>>, AbortError> {
    Ok(realm::get_recoverable(last, &restored.key)?.filter(|later| later.row.is_same_realm(&restored.row)))
}

/// Lists the realms at the restore point, deleted or not, whose data is complete in both states. Only for these may a
/// restore consult the last state.
pub(super) fn list_intact(restore_point: &View<'_>, last: &View<'_>) -> Result<Vec<StoredRecord<Realms>>, AbortError> {
    let mut intact = Vec::new();
    for restored in realm::list_recoverable(restore_point)? {
        if find_in_last_state(last, &restored)?.is_some() {
            intact.push(restored);
        }
    }
    Ok(intact)
}

/// Returns the IDs under which a purge or a realm's restore has removed records from either state, so that the two
/// cannot be compared.
pub(super) fn list_purged(restore_point: &View<'_>, last: &View<'_>) -> Result<BTreeSet<RealmId>, AbortError> {
    let incomplete = realm::list_out_of_service(last)?.into_iter().filter(|later| later.row.is_incomplete());
    let mut purged: BTreeSet<RealmId> = incomplete.map(|later| later.key).collect();
    for restored in restore_point.all::<realm::AllRealms>(&())? {
        if restored.row.is_incomplete() || find_in_last_state(last, &restored)?.is_none() {
            purged.insert(restored.key);
        }
    }
    Ok(purged)
}

/// Returns whether a realm was recovered, restored or moved back after the restore point, or the cluster's chain no
/// longer shows it.
fn may_have_been_recovered(restore_point: &View<'_>, last: &View<'_>, id: &RealmId) -> Result<bool, AbortError> {
    let (events, is_pruned) = super::audit_chains::load_events(restore_point, last, &AuditChain::Cluster)?;
    let is_recovery = |body: AuditEventBody<'_>| {
        matches!(&*body.event_name, "realm.recover" | "realm.restore" | "realm.move") && body.object == id.as_str()
    };
    Ok(is_pruned || events.iter().any(|event| serde_json::from_slice(&event.body).map_or(true, is_recovery)))
}

/// Lists the realms that the restore brings back as deleted. A purge that had begun at the restore point continues.
pub(super) fn list_deleted(restore_point: &View<'_>, last: &View<'_>) -> Result<Vec<DeletedRealm>, AbortError> {
    let mut deleted = Vec::new();
    for restored in realm::list_recoverable(restore_point)? {
        let later = find_in_last_state(last, &restored)?;
        // Nothing changes in a realm while it is deleted.
        let was_purged = later.is_none()
            && (restored.row.deletion.is_none() || may_have_been_recovered(restore_point, last, &restored.key)?);
        if restored.row.deletion.is_some() || later.is_none_or(|later| later.row.deletion.is_some()) {
            deleted.push(DeletedRealm { id: restored.key, was_purged });
        }
    }
    // The restore of a single realm continues too, and deletes the realm when it has finished.
    let replaced = realm::list_out_of_service(restore_point)?.into_iter();
    let replaced = replaced.filter(|restored| restored.row.restore_stage() == realm::RestoreStage::Replacing);
    deleted.extend(replaced.map(|restored| DeletedRealm { id: restored.key, was_purged: true }));
    Ok(deleted)
}
