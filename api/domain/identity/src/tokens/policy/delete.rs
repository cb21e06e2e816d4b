//! Deletes a scope policy.

use raft_store_core::{Abort, Read, Revision, Tx, TxDecision};

use super::create::described;
use super::record::{PolicyId, RealmPolicies, ScopePolicies};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::{Decided, refuse};

/// The reason a scope policy is not deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeletePolicyError {
    /// The policy does not exist.
    #[error("no such scope policy")]
    NotFound,
    /// The policy has changed since the caller read it.
    #[error("the scope policy has changed since it was read")]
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

/// Deletes a policy. With `if_revision`, it is deleted only if it still has that revision. In a realm without policies,
/// users get no scope except `openid`.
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

/// Deletes at most `limit` policies that apply only to a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, Abort> {
    let mut found = tx.all::<RealmPolicies>(realm)?;
    found.retain(|policy| policy.row.account == user.0);
    for policy in found.iter().take(limit) {
        tx.delete::<ScopePolicies>(&policy.key)?;
    }
    Ok(found.len().min(limit))
}
