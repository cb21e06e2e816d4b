//! Replaces a scope policy.

use raft_store_core::{Revision, Tx, TxDecision};
use serde_json::json;

use super::create::{CreatePolicyError, to_audit_json, validate, write_policy};
use super::fields::PolicyFields;
use super::record::{PolicyId, ScopePolicy};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::{RecordKey as _, TxResult, fail};

/// The reason a scope policy is not replaced.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UpdatePolicyError {
    /// The policy does not exist.
    #[error("no such scope policy")]
    NotFound,
    /// The policy has changed since the revision that the caller specified.
    #[error("the scope policy has changed since it was read")]
    RevisionMismatch,
    /// The new fields are rejected.
    #[error(transparent)]
    Invalid(#[from] CreatePolicyError),
}

impl ClassifiedError for UpdatePolicyError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-policy"),
            Self::RevisionMismatch => (ErrorClass::Stale, "changed"),
            Self::Invalid(error) => error.kind(),
        }
    }
}

/// Replaces a policy. With `if_revision`, it is replaced only if it still has that revision.
///
/// # Errors
/// Inner error: see [`UpdatePolicyError`]; nothing is written then.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: PolicyId,
    fields: &PolicyFields,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> TxResult<ScopePolicy, UpdatePolicyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let mut others = super::list(tx, realm)?;
    let Some(index) = others.iter().position(|policy| policy.id() == id) else {
        return fail(UpdatePolicyError::NotFound);
    };
    let old = others.swap_remove(index);
    if if_revision.is_some_and(|expected| expected != old.revision) {
        return fail(UpdatePolicyError::RevisionMismatch);
    }
    let fields = match validate(tx, realm, fields, &others)? {
        Ok(fields) => fields,
        Err(error) => return fail(error.into()),
    };
    let old_fields = old.row.to_fields()?;
    if old_fields == fields {
        return Ok(TxDecision::NoWrite(Ok(old.row)));
    }
    let row = write_policy(tx, realm, id, &fields, old.row.created_ms)?;
    let changes = json!({"from": to_audit_json(&old_fields), "to": to_audit_json(&fields)});
    write_access.record_event(tx, "scope_policy.update", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(row)))
}
