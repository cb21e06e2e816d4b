//! Removing a policy.

use raft_store_core::{Abort, Read, Revision, Tx, TxDecision};

use super::create::described;
use super::record::{PolicyId, RealmPolicies, ScopePolicies};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::{Decided, refuse};

/// Why a policy was not deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeletePolicyError {
    /// There is no such policy.
    #[error("no such scope policy")]
    NotFound,
    /// The policy was changed since the caller read it.
    #[error("the scope policy changed meanwhile")]
    Changed,
}

impl Refusal for DeletePolicyError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-policy"),
            Self::Changed => (Class::Changed, "changed"),
        }
    }
}

/// Deletes a policy; with `if_revision`, only if it still has that revision. In a realm without policies, users get no
/// scope but `openid`.
///
/// # Errors
/// Inner: see [`DeletePolicyError`].
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: PolicyId,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> Decided<(), DeletePolicyError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let Some(old) = super::get(tx, realm, id)? else { return refuse(DeletePolicyError::NotFound) };
    if if_revision.is_some_and(|seen| seen != old.revision) {
        return refuse(DeletePolicyError::Changed);
    }
    tx.delete::<ScopePolicies>(&(realm.clone(), id))?;
    allowed.record(tx, "scope_policy.delete", &id.to_string(), described(&old.row.fields()?))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes at most `limit` policies that concern a person who is being deleted, and nobody else; answers how many.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, Abort> {
    let mut found = tx.all::<RealmPolicies>(realm)?;
    found.retain(|policy| policy.row.account == user.0);
    for policy in found.iter().take(limit) {
        tx.delete::<ScopePolicies>(&policy.key)?;
    }
    Ok(found.len().min(limit))
}
