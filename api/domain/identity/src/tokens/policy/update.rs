//! Replaces a scope policy.

use raft_store_core::{Revision, Tx, TxDecision};
use serde_json::json;

use super::create::{CreatePolicyError, check, described, write};
use super::fields::PolicyFields;
use super::record::{PolicyId, ScopePolicy};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;
use crate::{Decided, refuse};

/// The reason a scope policy is not replaced.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UpdatePolicyError {
    /// The policy does not exist.
    #[error("no such scope policy")]
    NotFound,
    /// The policy has changed since the revision that the caller specified.
    #[error("the scope policy has changed since it was read")]
    Changed,
    /// The new fields are rejected.
    #[error(transparent)]
    Refused(#[from] CreatePolicyError),
}

impl Refusal for UpdatePolicyError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-policy"),
            Self::Changed => (Class::Changed, "changed"),
            Self::Refused(error) => error.kind(),
        }
    }
}

/// Replaces a policy. With `if_revision`, it is replaced only if it still has that revision.
///
/// # Errors
/// Inner: see [`UpdatePolicyError`]; nothing is written then.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: PolicyId,
    fields: &PolicyFields,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> Decided<ScopePolicy, UpdatePolicyError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let mut others = super::list(tx, realm)?;
    let Some(place) = others.iter().position(|policy| policy.key.1 == id) else {
        return refuse(UpdatePolicyError::NotFound);
    };
    let old = others.swap_remove(place);
    if if_revision.is_some_and(|seen| seen != old.revision) {
        return refuse(UpdatePolicyError::Changed);
    }
    let fields = match check(tx, realm, fields, &others)? {
        Ok(fields) => fields,
        Err(error) => return refuse(error.into()),
    };
    let old_fields = old.row.fields()?;
    if old_fields == fields {
        return Ok(TxDecision::NoWrite(Ok(old.row)));
    }
    let row = write(tx, realm, id, &fields, old.row.created_ms)?;
    let changes = json!({"from": described(&old_fields), "to": described(&fields)});
    allowed.record(tx, "scope_policy.update", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(row)))
}
