//! Deletes a scope policy.

use raft_store_core::{AbortError, Revision, Tx, TxDecision};

use super::create::to_audit_json;
use super::record::{PolicyId, RealmPolicies, ScopePolicies};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::{TxResult, fail};

/// The reason a scope policy is not deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeletePolicyError {
    /// The policy does not exist.
    #[error("no such scope policy")]
    NotFound,
    /// The policy has changed since the caller read it.
    #[error("the scope policy has changed since it was read")]
    RevisionMismatch,
}

impl ClassifiedError for DeletePolicyError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-policy"),
            Self::RevisionMismatch => (ErrorClass::Stale, "changed"),
        }
    }
}

/// Deletes a policy. With `if_revision`, it is deleted only if it still has that revision. In a realm without policies,
/// users get no scope except `openid`.
///
/// # Errors
/// Inner error: see [`DeletePolicyError`].
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: PolicyId,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> TxResult<(), DeletePolicyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(old) = super::get(tx, realm, id)? else { return fail(DeletePolicyError::NotFound) };
    if if_revision.is_some_and(|expected| expected != old.revision) {
        return fail(DeletePolicyError::RevisionMismatch);
    }
    tx.delete::<ScopePolicies>(&(realm.clone(), id))?;
    write_access.record_event(tx, "scope_policy.delete", &id.to_string(), to_audit_json(&old.row.to_fields()?))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Deletes at most `limit` policies that apply only to a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    let mut policies = tx.all::<RealmPolicies>(realm)?;
    policies.retain(|policy| policy.row.account == user.0);
    for policy in policies.iter().take(limit) {
        tx.delete::<ScopePolicies>(&policy.key)?;
    }
    Ok(policies.len().min(limit))
}
