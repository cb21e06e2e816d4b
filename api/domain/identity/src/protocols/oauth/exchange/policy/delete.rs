//! Deletes an exchange policy.

use raft_store_core::{Read, Table, Tx, TxDecision};

use super::create::to_audit_json;
use super::record::{ExchangePolicies, ExchangePolicyId};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::{TxResult, fail};

/// The exchange policy does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such exchange policy")]
pub struct ExchangePolicyNotFoundError;

impl ClassifiedError for ExchangePolicyNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-policy")
    }
}

/// Deletes an exchange policy. Tokens that were exchanged under it stay valid.
///
/// # Errors
/// Inner error: the policy does not exist.
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: ExchangePolicyId,
    caller: &Caller,
) -> TxResult<(), ExchangePolicyNotFoundError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let key = (realm.clone(), id);
    let old = if tx.level() < ExchangePolicies::SINCE { None } else { tx.get::<ExchangePolicies>(&key)? };
    let Some(old) = old else { return fail(ExchangePolicyNotFoundError) };
    tx.delete::<ExchangePolicies>(&key)?;
    write_access.record_event(tx, "exchange_policy.delete", &id.to_string(), to_audit_json(&old.row.to_fields()?))?;
    Ok(TxDecision::Commit(Ok(())))
}
