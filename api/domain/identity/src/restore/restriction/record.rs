//! The stored list of reverted restrictions, which `woadctl cluster doctor` reports until an operator acknowledges it.

use raft_store_core::{
    AbortError, AuditChain, ClusterLevel, EvaluatedTx, StoredRecord, Table, TableId, Tx, TxDecision, View,
};
use serde_json::json;

use super::Restriction;
use crate::access::Caller;
use crate::events::event;
use crate::ids::{RealmId, UserId};
use crate::restore::keep_latest::put_steps;
use crate::restore::table_lifecycle::RestoreStep;
use crate::tables;
use crate::users::user;

/// The number of records that one acknowledgement removes.
const BATCH_SIZE: usize = 400;

/// A change that restricted access, and that a restore has reverted.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RevertedRestriction {
    /// The name of the table that was changed.
    #[prost(string, tag = "1")]
    pub table: String,
    /// The ID of the user whose access was restricted; empty if the change is not about one user.
    #[prost(bytes = "vec", tag = "2")]
    pub user: Vec<u8>,
    /// The change, as one line.
    #[prost(string, tag = "3")]
    pub change: String,
}

impl RevertedRestriction {
    /// Returns the user whose access was restricted.
    #[must_use]
    pub fn user(&self) -> Option<UserId> {
        self.user.as_slice().try_into().ok().map(UserId)
    }
}

/// The realm's ID (empty for the cluster), the incarnation that the restore began, and a serial number.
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
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// Returns the steps that store the list for the restore that begins incarnation `incarnation`.
pub(in crate::restore) fn store_steps(incarnation: u64, reverted: &[Restriction]) -> Vec<RestoreStep<'static>> {
    let to_record = |(number, restriction): (u64, &Restriction)| {
        let user = restriction.user.as_ref().map_or_default(|(id, _)| id.0.to_vec());
        let row = RevertedRestriction { table: restriction.table.to_owned(), user, change: restriction.change.clone() };
        ((restriction.realm.clone(), incarnation, number), row)
    };
    put_steps::<RevertedRestrictions>(&(0..).zip(reverted).map(to_record).collect::<Vec<_>>())
}

/// Counts the reverted restrictions, up to `limit`.
///
/// # Errors
/// When storage fails.
pub fn count_reverted(view: &View<'_>, limit: usize) -> Result<usize, AbortError> {
    Ok(view.scan::<RevertedRestrictions>(&(), None, limit)?.len())
}

/// A reverted restriction with the current name of its user.
pub type NamedRestriction = (StoredRecord<RevertedRestrictions>, Option<String>);

/// Lists at most `limit` reverted restrictions, starting after the key `after`.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn list_reverted(
    view: &View<'_>,
    after: Option<&RevertedKey>,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<NamedRestriction>, AbortError> {
    caller.require_operator()?;
    let with_user_name = |stored: StoredRecord<RevertedRestrictions>| {
        let user = RealmId::parse(&stored.key.0).ok().zip(stored.row.user());
        let user = user.map(|(realm, id)| user::get(view, &realm, id)).transpose()?.flatten();
        Ok((stored, user.map(|user| user.row.user_name)))
    };
    view.scan::<RevertedRestrictions>(&(), after, limit)?.into_iter().map(with_user_name).collect()
}

/// Removes the first few hundred entries of the list and returns their number, which is zero when the list is empty.
/// Does not change any access.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn acknowledge_reverted(tx: &mut Tx<'_>, caller: &Caller) -> Result<TxDecision<usize>, AbortError> {
    caller.require_operator()?;
    let page = EvaluatedTx::new(tx).before().scan::<RevertedRestrictions>(&(), None, BATCH_SIZE)?;
    if page.is_empty() {
        return Ok(TxDecision::NoWrite(0));
    }
    for entry in &page {
        tx.delete::<RevertedRestrictions>(&entry.key)?;
    }
    event::record(tx, &AuditChain::Cluster, "restore.acknowledge", "", json!({ "count": page.len() }), caller)?;
    Ok(TxDecision::Commit(page.len()))
}
