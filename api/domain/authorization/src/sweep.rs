//! Removes obsolete records: assignments of deleted roles, policy files that no stored version uses, and provisioned
//! users and groups of deleted subscriptions.
//!
//! There can be 10⁵ of them, too many for the transaction that makes them obsolete.

use std::fmt::Debug;

use raft_store_core::limits::MAX_MUTATIONS;
use raft_store_core::{
    AbortError, ClusterLevel, Key, Read, RecordSet as _, Revision, StoredRecord, Table, Tx, TxDecision,
};
use woad_identity::RealmId;
use woad_identity::clients::cedar_policies::{
    KEPT_VERSIONS, PolicyFiles, PolicySets, PolicySetsOfRealm, PolicyVersions,
};
use woad_identity::events::subscription::{
    ProvisionedGroups, ProvisionedUsers, SubscriptionsOfRealm, provisioning_key,
};
use woad_identity::users::app_role::{CatalogueCache, CataloguesOfRealm, RoleAssignments};

/// A step removes no further record once its transaction has this many mutations.
const MUTATIONS_PER_STEP: usize = MAX_MUTATIONS / 2;
/// The position of the provisioned users among the tables, after the assignments and the policy files.
const FIRST_LEDGER_TABLE: u8 = 2;

/// The position of a sweep through a realm's records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SweepCursor {
    table: u8,
    after: Option<Vec<u8>>,
}

/// The revisions at which a realm's roles and policy sets last changed. Only such a change makes an assignment or a
/// policy file obsolete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DefinitionEpochs([Option<Revision>; 2]);

/// Deletes the record with an encoded key from one table.
type DeleteFn = fn(&mut Tx<'_>, &[u8]) -> Result<(), AbortError>;

/// The result of examining one page of records.
#[derive(Debug, Default)]
pub struct SweepPage {
    /// The encoded keys of the obsolete records.
    obsolete: Vec<(DeleteFn, Vec<u8>)>,
    /// The position after this page; `None` when the sweep is finished.
    pub next: Option<SweepCursor>,
}

impl SweepPage {
    /// Returns whether [`SweepCursor::step`] has records to remove from this page.
    #[must_use]
    pub fn has_obsolete_records(&self) -> bool {
        !self.obsolete.is_empty()
    }
}

fn delete_record<T: Table>(tx: &mut Tx<'_>, key: &[u8]) -> Result<(), AbortError> {
    tx.delete::<T>(&T::Key::from_bytes(key)?).map(drop)
}

fn is_referenced(
    read: &dyn Read,
    StoredRecord { key: (realm, client, name, written), .. }: &StoredRecord<PolicyFiles>,
) -> Result<bool, AbortError> {
    let Some(set) = read.get::<PolicySets>(&(realm.clone(), client.clone()))? else { return Ok(false) };
    for version in (1..=set.row.version).rev().take_while(|version| version + KEPT_VERSIONS > set.row.version) {
        let stored_version = read.get::<PolicyVersions>(&(realm.clone(), client.clone(), version))?;
        if stored_version.is_some_and(|stored_version| stored_version.row.files.get(name) == Some(written)) {
            return Ok(true);
        }
    }
    Ok(false)
}

impl SweepCursor {
    /// Returns the start of a sweep, and the epochs to pass as `swept` once that sweep has finished. Assignments and
    /// policy files are skipped if the epochs are unchanged.
    pub fn start(
        read: &dyn Read,
        realm: &RealmId,
        swept: Option<DefinitionEpochs>,
    ) -> Result<(Self, Option<DefinitionEpochs>), AbortError> {
        if read.level() < CataloguesOfRealm::SINCE {
            return Ok((Self::default(), None));
        }
        let epochs = [read.epoch::<CataloguesOfRealm>(realm)?, read.epoch::<PolicySetsOfRealm>(realm)?];
        let current = Some(DefinitionEpochs(epochs));
        Ok((Self { table: if current == swept { FIRST_LEDGER_TABLE } else { 0 }, after: None }, current))
    }

    /// Examines the next page without changing anything.
    pub fn examine(&self, read: &dyn Read, realm: &RealmId) -> Result<SweepPage, AbortError> {
        match self.table {
            _ if read.level() < ClusterLevel::RELEASE_0_3 => Ok(SweepPage::default()),
            0 => {
                let mut catalogues = CatalogueCache::new(read, realm);
                self.examine_table::<RoleAssignments>(read, realm, 100, |assignment| {
                    Ok(catalogues.find_live_role(&assignment.key.2, assignment.row.created_revision)?.is_some())
                })
            }
            1 => self.examine_table::<PolicyFiles>(read, realm, 10, |file| is_referenced(read, file)),
            FIRST_LEDGER_TABLE => self.examine_ledgers::<ProvisionedUsers, _>(read, realm),
            3 if read.level() >= ProvisionedGroups::SINCE => self.examine_ledgers::<ProvisionedGroups, _>(read, realm),
            _ => Ok(SweepPage::default()),
        }
    }

    /// Removes the obsolete records of the next page. Returns `None` when the sweep is finished.
    pub fn step(&self, tx: &mut Tx<'_>, realm: &RealmId) -> Result<TxDecision<Option<Self>>, AbortError> {
        let SweepPage { obsolete, next } = self.examine(tx, realm)?;
        for (delete, key) in obsolete {
            if tx.mutation_count() >= MUTATIONS_PER_STEP {
                return Ok(TxDecision::Commit(Some(self.clone())));
            }
            delete(tx, &key)?;
        }
        Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
    }

    fn examine_table<T: Table>(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        limit: usize,
        mut is_live: impl FnMut(&StoredRecord<T>) -> Result<bool, AbortError>,
    ) -> Result<SweepPage, AbortError> {
        let after = self.after.as_deref().map(T::Key::from_bytes).transpose()?;
        let records = read.unguarded().scan::<T>(realm, after.as_ref(), limit)?;
        let delete: DeleteFn = delete_record::<T>;
        let mut obsolete = Vec::new();
        for record in &records {
            if !is_live(record)? {
                obsolete.push((delete, record.key.to_bytes()));
            }
        }
        let last = records.last().filter(|_| records.len() == limit).map(|last| last.key.to_bytes());
        Ok(SweepPage { obsolete, next: Some(Self { table: self.table + u8::from(last.is_none()), after: last }) })
    }

    /// Examines provisioned users or groups. Those of an existing subscription are all live, so their rest is skipped.
    fn examine_ledgers<T: Table<Key = (RealmId, String, Id)>, Id: Key + Debug>(
        &self,
        read: &dyn Read,
        realm: &RealmId,
    ) -> Result<SweepPage, AbortError> {
        let ledgers: Vec<String> = read.all::<SubscriptionsOfRealm>(realm)?.iter().map(provisioning_key).collect();
        let mut page = self.examine_table::<T>(read, realm, 200, |sent| Ok(ledgers.contains(&sent.key.1)))?;
        if let Some(Self { after: Some(last), .. }) = &mut page.next {
            let (_, ledger, _) = <(RealmId, String, Id)>::from_bytes(last)?;
            if ledgers.contains(&ledger) {
                *last = (realm.clone(), ledger, [u8::MAX; 16]).to_bytes();
            }
        }
        Ok(page)
    }
}

#[cfg(test)]
mod tests {
    use woad_identity::events::subscription::Subscriptions;
    use woad_identity::users::admin_role::RoleHolder;
    use woad_identity::{ClientId, UserId};

    use super::*;
    use crate::role;
    use crate::testing::{BEN, Fixture, MIRA, role_name, root, vo};

    /// Runs a sweep as the job does, and returns the number of pairs read.
    fn run_sweep(fixture: &Fixture, swept: &mut Option<DefinitionEpochs>) -> u64 {
        let store = &fixture.memory_store;
        let before = store.pairs_read();
        let (first, epochs) = store.with_view(|view| SweepCursor::start(view, &vo(), *swept)).unwrap();
        let mut next = Some(first);
        while let Some(cursor) = next {
            next = store.run(|tx| cursor.step(tx, &vo())).unwrap();
        }
        *swept = epochs;
        store.pairs_read() - before
    }

    #[test]
    fn assignments_are_read_again_only_after_a_role_or_policy_set_has_changed() {
        let fixture = Fixture::new();
        let store = &fixture.memory_store;
        let mut swept = None;
        fixture.define_role("wiki/reader", &[]);
        fixture.grant_role("wiki/reader", RoleHolder::User(MIRA));
        let first_cost = run_sweep(&fixture, &mut swept);
        let idle_cost = run_sweep(&fixture, &mut swept);
        assert!(idle_cost < first_cost);
        fixture.grant_role("wiki/reader", RoleHolder::User(BEN));
        assert_eq!(run_sweep(&fixture, &mut swept), idle_cost);

        let key = (vo(), ClientId::parse("wiki").unwrap());
        let row = <PolicySets as Table>::Row::default();
        store.run(|tx| tx.put::<PolicySets>(key.clone(), row.clone()).map(TxDecision::Commit)).unwrap().unwrap();
        assert!(run_sweep(&fixture, &mut swept) > first_cost);

        fixture.run(|tx| role::delete(tx, &vo(), &role_name("wiki/reader"), &root())).unwrap();
        run_sweep(&fixture, &mut swept);
        assert_eq!(store.with_view(|view| view.count(RoleAssignments::ID)).unwrap(), 0);
    }

    #[test]
    fn ledger_of_a_deleted_subscription_is_removed_and_that_of_an_existing_one_is_skipped() {
        let measure = |live_count: u128| {
            let fixture = Fixture::new();
            let store = &fixture.memory_store;
            let key = (vo(), "live".to_owned());
            let row = <Subscriptions as Table>::Row::default();
            store.run(|tx| tx.put::<Subscriptions>(key.clone(), row.clone()).map(TxDecision::Commit)).unwrap().unwrap();
            let live = provisioning_key(&store.with_view(|view| view.get::<Subscriptions>(&key)).unwrap().unwrap());
            for (ledger, count) in [(live, live_count), ("removed".to_owned(), 250)] {
                for number in 0..count {
                    let key = (vo(), ledger.clone(), UserId(number.to_be_bytes()));
                    let put = store.run(|tx| {
                        tx.put::<ProvisionedUsers>(key.clone(), <ProvisionedUsers as Table>::Row::default())
                            .map(TxDecision::Commit)
                    });
                    put.unwrap().unwrap();
                }
            }
            let before = store.pairs_read();
            let mut next = Some(SweepCursor::default());
            while let Some(cursor) = next {
                next = store.run(|tx| cursor.step(tx, &vo())).unwrap();
            }
            let cost = store.pairs_read() - before;
            assert_eq!(store.with_view(|view| view.count(ProvisionedUsers::ID)).unwrap() as u128, live_count);
            cost
        };
        assert_eq!(measure(210), measure(630));
    }
}
