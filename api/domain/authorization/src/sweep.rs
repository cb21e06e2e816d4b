//! Removes obsolete records: assignments of deleted roles, policy files that no stored version uses, and provisioned
//! users of deleted subscriptions.
//!
//! There can be 10⁵ of them, too many for the transaction that makes them obsolete.

use raft_store_core::{Abort, Evaluated, Key as _, Level, Read as _, Stored, Table, Tx, TxDecision};
use woad_identity::RealmId;
use woad_identity::app_role::{Assignments, Catalogues};
use woad_identity::policy_set::{KEPT_VERSIONS, PolicyFiles, PolicySets, PolicyVersions};
use woad_identity::receiver::{ReceiversOfRealm, SentPeople};

use woad_identity::receiver::ledger;

/// The position of a sweep through a realm's records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sweep {
    table: u8,
    after: Option<Vec<u8>>,
}

/// Examines the next `limit` records and removes the obsolete ones. Returns the last key, unless the table is finished.
fn page<T: Table>(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    (after, limit): (Option<&[u8]>, usize),
    counts: impl Fn(&Tx<'_>, &Stored<T>) -> Result<bool, Abort>,
) -> Result<Option<Vec<u8>>, Abort> {
    let after = after.map(T::Key::from_bytes).transpose()?;
    let records = Evaluated::of(tx).before().scan::<T>(realm, after.as_ref(), limit)?;
    for record in &records {
        if !counts(tx, record)? {
            tx.delete::<T>(&record.key)?;
        }
    }
    Ok(records.last().filter(|_| records.len() == limit).map(|last| last.key.to_bytes()))
}

fn is_named(
    tx: &Tx<'_>,
    Stored { key: (realm, client, name, written), .. }: &Stored<PolicyFiles>,
) -> Result<bool, Abort> {
    let Some(set) = tx.get::<PolicySets>(&(realm.clone(), client.clone()))? else { return Ok(false) };
    for version in (1..=set.row.version).rev().take_while(|version| version + KEPT_VERSIONS > set.row.version) {
        let kept = tx.get::<PolicyVersions>(&(realm.clone(), client.clone(), version))?;
        if kept.is_some_and(|kept| kept.row.files.get(name) == Some(written)) {
            return Ok(true);
        }
    }
    Ok(false)
}

impl Sweep {
    /// Runs the next step. Returns `None` when the sweep is finished.
    pub fn step(&self, tx: &mut Tx<'_>, realm: &RealmId) -> Result<TxDecision<Option<Self>>, Abort> {
        let after = self.after.as_deref();
        let last = match self.table {
            _ if tx.level() < Level::PEOPLE => return Ok(TxDecision::NoWrite(None)),
            0 => page::<Assignments>(tx, realm, (after, 100), |tx, given| {
                Ok(Catalogues::new(tx, realm).live(&given.key.2, given.row.born)?.is_some())
            })?,
            1 => page::<PolicyFiles>(tx, realm, (after, 10), is_named)?,
            2 => {
                let ledgers: Vec<String> = tx.all::<ReceiversOfRealm>(realm)?.iter().map(ledger).collect();
                page::<SentPeople>(tx, realm, (after, 200), |_, sent| Ok(ledgers.contains(&sent.key.1)))?
            }
            _ => return Ok(TxDecision::NoWrite(None)),
        };
        let next = Some(Self { table: self.table + u8::from(last.is_none()), after: last });
        Ok(if tx.has_written() { TxDecision::Commit(next) } else { TxDecision::NoWrite(next) })
    }
}
