//! Removes all second factors of a user who has lost them.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;

use super::record::{UserFactors, get, put};
use crate::access::{self, Caller, Permission};
use crate::authentication::session;
use crate::authentication::signin::{AttemptTarget, CounterKind, ThrottleCounter};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::{TxResult, fail};

/// The user has no second factor to reset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the user has no second factor")]
pub struct NoFactorError;

impl ClassifiedError for NoFactorError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-second-factor")
    }
}

/// Removes a user's app, passkeys and recovery codes, and terminates their sessions, since one may be open on the lost
/// device. The user's password and the tokens of their jobs stay valid.
///
/// # Errors
/// Inner error: [`NoFactorError`].
pub fn reset(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, caller: &Caller) -> TxResult<(), NoFactorError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ResetFactors(user))?;
    access::deny_skipped_factor(tx, realm, caller, user)?;
    if get(tx, realm, user)?.is_empty() {
        return fail(NoFactorError);
    }
    put(tx, realm, user, UserFactors::default())?;
    ThrottleCounter::load(tx, realm, CounterKind::FactorCodes, Some(&AttemptTarget::User(user)), &[])?.clear(tx)?;
    session::terminate_others(tx, realm, user, None)?;
    write_access.record_event(tx, "user.remove_factor", &user.to_string(), json!({ "kind": "all" }))?;
    Ok(TxDecision::Commit(Ok(())))
}
