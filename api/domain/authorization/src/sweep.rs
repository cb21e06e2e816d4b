//! Removes obsolete records: assignments of deleted roles, policy files that no stored version uses, and provisioned
//! users and groups of deleted subscriptions.
//!
//! There can be 10⁵ of them, too many for the transaction that makes them obsolete.

use raft_store_core::{
    AbortError, ClusterLevel, EvaluatedTx, Key as _, Read as _, StoredRecord, Table, Tx, TxDecision,
};
use woad_identity::RealmId;
use woad_identity::clients::cedar_policies::{KEPT_VERSIONS, PolicyFiles, PolicySets, PolicyVersions};
use woad_identity::events::subscription::{ProvisionedGroups, ProvisionedUsers, SubscriptionsOfRealm};
use woad_identity::users::app_role::{CatalogueCache, RoleAssignments};

use woad_identity::events::subscription::provisioning_key;

/// The position of a sweep through a realm's records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SweepCursor {
    table: u8,
    after: Option<Vec<u8>>,
}

/// Examines the next `limit` records and removes the obsolete ones. Returns the last key, unless the table is finished.
fn sweep_page<T: Table>(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    after: Option<&[u8]>,
    limit: usize,
    is_live: impl Fn(&Tx<'_>, &StoredRecord<T>) -> Result<bool, AbortError>,
) -> Result<Option<Vec<u8>>, AbortError> {
    let after = after.map(T::Key::from_bytes).transpose()?;
    let records = EvaluatedTx::new(tx).before().scan::<T>(realm, after.as_ref(), limit)?;
    for record in &records {
        if !is_live(tx, record)? {
            tx.delete::<T>(&record.key)?;
        }
    }
    Ok(records.last().filter(|_| records.len() == limit).map(|last| last.key.to_bytes()))
}

fn is_referenced(
    tx: &Tx<'_>,
    StoredRecord { key: (realm, client, name, written), .. }: &StoredRecord<PolicyFiles>,
) -> Result<bool, AbortError> {
    let Some(set) = tx.get::<PolicySets>(&(realm.clone(), client.clone()))? else { return Ok(false) };
    for version in (1..=set.row.version).rev().take_while(|version| version + KEPT_VERSIONS > set.row.version) {
        let stored_version = tx.get::<PolicyVersions>(&(realm.clone(), client.clone(), version))?;
        if stored_version.is_some_and(|stored_version| stored_version.row.files.get(name) == Some(written)) {
            return Ok(true);
        }
    }
    Ok(false)
}

impl SweepCursor {
    /// Runs the next step. Returns `None` when the sweep is finished.
    pub fn step(&self, tx: &mut Tx<'_>, realm: &RealmId) -> Result<TxDecision<Option<Self>>, AbortError> {
        let after = self.after.as_deref();
        let last = match self.table {
            _ if tx.level() < ClusterLevel::RELEASE_0_3 => return Ok(TxDecision::NoWrite(None)),
            0 => sweep_page::<RoleAssignments>(tx, realm, after, 100, |tx, assignment| {
                Ok(CatalogueCache::new(tx, realm)
                    .find_live_role(&assignment.key.2, assignment.row.created_revision)?
                    .is_some())
            })?,
            1 => sweep_page::<PolicyFiles>(tx, realm, after, 10, is_referenced)?,
            2 => {
                let ledgers: Vec<String> =
                    tx.all::<SubscriptionsOfRealm>(realm)?.iter().map(provisioning_key).collect();
                sweep_page::<ProvisionedUsers>(tx, realm, after, 200, |_, sent| Ok(ledgers.contains(&sent.key.1)))?
            }
            3 if tx.level() >= ProvisionedGroups::SINCE => {
                let ledgers: Vec<String> =
                    tx.all::<SubscriptionsOfRealm>(realm)?.iter().map(provisioning_key).collect();
                sweep_page::<ProvisionedGroups>(tx, realm, after, 200, |_, sent| Ok(ledgers.contains(&sent.key.1)))?
            }
            _ => return Ok(TxDecision::NoWrite(None)),
        };
        let next = Some(Self { table: self.table + u8::from(last.is_none()), after: last });
        Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
    }
}
