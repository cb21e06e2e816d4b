//! The stored list of reverted restrictions, which `woadctl cluster doctor` reports until an operator acknowledges it.

use raft_store_core::{Abort, Chain, Evaluated, Level, Stored, Table, TableId, Tx, TxDecision, View};
use serde_json::json;

use super::Restriction;
use crate::access::Caller;
use crate::ids::{RealmId, UserId};
use crate::restore::latest::put_steps;
use crate::restore::lifecycle::RestoreStep;
use crate::{event, tables, user};

/// The number of records that one acknowledgement removes.
const STEP: usize = 400;

/// A change that narrowed access, and that a restore has reverted.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RevertedRestriction {
    /// The name of the table that was changed.
    #[prost(string, tag = "1")]
    pub table: String,
    /// The id of the user whose access was narrowed; empty if the change is not about one user.
    #[prost(bytes = "vec", tag = "2")]
    pub user: Vec<u8>,
    /// The change, as one line.
    #[prost(string, tag = "3")]
    pub change: String,
}

impl RevertedRestriction {
    /// Returns the user whose access was narrowed.
    #[must_use]
    pub fn user(&self) -> Option<UserId> {
        self.user.as_slice().try_into().ok().map(UserId)
    }
}

/// The realm's id (empty for the cluster), the incarnation that the restore began, and a serial number.
pub type RevertedKey = (String, u64, u64);

/// Reverted restrictions that no operator has acknowledged yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RevertedRestrictions;

impl Table for RevertedRestrictions {
    type Key = RevertedKey;
    type Row = RevertedRestriction;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REVERTED_RESTRICTIONS;
    const NAME: &'static str = "reverted restrictions";
    const SINCE: Level = Level::RELEASE_0_4;
}

/// Returns the steps that store the list for the restore that begins incarnation `life`.
pub(in crate::realms::restore) fn store_steps(life: u64, reverted: &[Restriction]) -> Vec<RestoreStep<'static>> {
    let record = |(number, one): (u64, &Restriction)| {
        let user = one.user.as_ref().map(|(id, _)| id.0.to_vec()).unwrap_or_default();
        let row = RevertedRestriction { table: one.table.to_owned(), user, change: one.change.clone() };
        ((one.realm.clone(), life, number), row)
    };
    put_steps::<RevertedRestrictions>(&(0..).zip(reverted).map(record).collect::<Vec<_>>())
}

/// Counts the reverted restrictions, up to `most`.
///
/// # Errors
/// When storage fails.
pub fn count_reverted(view: &View<'_>, most: usize) -> Result<usize, Abort> {
    Ok(view.scan::<RevertedRestrictions>(&(), None, most)?.len())
}

/// A reverted restriction with the current name of its user.
pub type NamedRestriction = (Stored<RevertedRestrictions>, Option<String>);

/// Lists at most `limit` reverted restrictions, starting after the key `after`.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn list_reverted(
    view: &View<'_>,
    after: Option<&RevertedKey>,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<NamedRestriction>, Abort> {
    caller.may_operate()?;
    let named = |stored: Stored<RevertedRestrictions>| {
        let user = RealmId::parse(&stored.key.0).ok().zip(stored.row.user());
        let user = user.map(|(realm, id)| user::get(view, &realm, id)).transpose()?.flatten();
        Ok((stored, user.map(|user| user.row.user_name)))
    };
    view.scan::<RevertedRestrictions>(&(), after, limit)?.into_iter().map(named).collect()
}

/// Removes the first few hundred entries of the list and returns their number, which is zero when the list is empty.
/// Does not change any access.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn acknowledge_reverted(tx: &mut Tx<'_>, caller: &Caller) -> Result<TxDecision<usize>, Abort> {
    caller.may_operate()?;
    let page = Evaluated::of(tx).before().scan::<RevertedRestrictions>(&(), None, STEP)?;
    if page.is_empty() {
        return Ok(TxDecision::NoWrite(0));
    }
    for entry in &page {
        tx.delete::<RevertedRestrictions>(&entry.key)?;
    }
    event::record(tx, &Chain::Cluster, "restore.acknowledge", "", json!({ "count": page.len() }), caller)?;
    Ok(TxDecision::Commit(page.len()))
}
