//! Deletes an exchange policy.

use raft_store_core::{Read, Table, Tx, TxDecision};

use super::create::described;
use super::record::{ExchangePolicies, ExchangePolicyId};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;
use crate::{Decided, refuse};

/// The exchange policy does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such exchange policy")]
pub struct NoSuchExchangePolicy;

impl Refusal for NoSuchExchangePolicy {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-policy")
    }
}

/// Deletes an exchange policy. Tokens that were exchanged under it stay valid.
///
/// # Errors
/// Inner: the policy does not exist.
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: ExchangePolicyId,
    caller: &Caller,
) -> Decided<(), NoSuchExchangePolicy> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let key = (realm.clone(), id);
    let old = if tx.level() < ExchangePolicies::SINCE { None } else { tx.get::<ExchangePolicies>(&key)? };
    let Some(old) = old else { return refuse(NoSuchExchangePolicy) };
    tx.delete::<ExchangePolicies>(&key)?;
    allowed.record(tx, "exchange_policy.delete", &id.to_string(), described(&old.row.fields()?))?;
    Ok(TxDecision::Commit(Ok(())))
}
