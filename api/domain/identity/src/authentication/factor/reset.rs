//! Removes all second factors of a user who has lost them.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;

use super::record::{Factors, get, put};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::signin::{Account, Counter, Kind};
use crate::{Decided, refuse, session};

/// The user has no second factor to reset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the user has no second factor")]
pub struct NoFactor;

impl Refusal for NoFactor {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-second-factor")
    }
}

/// Removes a user's app, passkeys and recovery codes, and terminates their sessions, since one may be open on the lost
/// device. The user's password and the tokens of their jobs stay valid.
///
/// # Errors
/// Inner error: [`NoFactor`].
pub fn reset(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, caller: &Caller) -> Decided<(), NoFactor> {
    let allowed = access::may(tx, realm, caller, Right::ResetFactors(user))?;
    if get(tx, realm, user)?.is_empty() {
        return refuse(NoFactor);
    }
    put(tx, realm, user, Factors::default())?;
    Counter::load(tx, realm, Kind::Codes, Some(&Account::Person(user)), &[])?.clear(tx)?;
    session::end_others(tx, realm, user, None)?;
    allowed.record(tx, "user.remove_factor", &user.to_string(), json!({ "kind": "all" }))?;
    Ok(TxDecision::Commit(Ok(())))
}
