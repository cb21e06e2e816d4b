//! Replaces an exchange policy.

use raft_store_core::{Revision, Tx, TxDecision};
use serde_json::json;

use super::create::{CreateExchangePolicyError, to_audit_json, validate};
use super::fields::ExchangePolicyFields;
use super::record::{ExchangePolicies, ExchangePolicyId};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::{RecordKey as _, TxResult, fail};

/// The reason an exchange policy is not replaced.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UpdateExchangePolicyError {
    /// The policy does not exist.
    #[error("no such exchange policy")]
    NotFound,
    /// The policy has changed since the revision that the caller specified.
    #[error("the exchange policy has changed since it was read")]
    RevisionMismatch,
    /// The new fields are rejected.
    #[error(transparent)]
    Invalid(#[from] CreateExchangePolicyError),
}

impl ClassifiedError for UpdateExchangePolicyError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-policy"),
            Self::RevisionMismatch => (ErrorClass::Stale, "changed"),
            Self::Invalid(error) => error.kind(),
        }
    }
}

/// Replaces an exchange policy in one transaction, so that no exchange is decided without it. With `if_revision`, the
/// policy is replaced only if it still has that revision. Tokens from earlier exchanges stay valid.
///
/// # Errors
/// Inner error: see [`UpdateExchangePolicyError`]; nothing is written then.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: ExchangePolicyId,
    fields: &ExchangePolicyFields,
    if_revision: Option<Revision>,
    caller: &Caller,
) -> TxResult<(), UpdateExchangePolicyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let mut others = super::list(tx, realm)?;
    let Some(index) = others.iter().position(|policy| policy.id() == id) else {
        return fail(UpdateExchangePolicyError::NotFound);
    };
    let old = others.remove(index);
    if if_revision.is_some_and(|expected| expected != old.revision) {
        return fail(UpdateExchangePolicyError::RevisionMismatch);
    }
    let fields = match validate(tx, realm, fields, &others)? {
        Ok(fields) => fields,
        Err(error) => return fail(error.into()),
    };
    let old_fields = old.row.to_fields()?;
    if old_fields == fields {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ExchangePolicies>(old.key, fields.to_row(old.row.created_ms))?;
    let changes = json!({"from": to_audit_json(&old_fields), "to": to_audit_json(&fields)});
    write_access.record_event(tx, "exchange_policy.update", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
