//! Readmission of an erased user.

use raft_store_core::{Read as _, Tx, TxDecision};
use serde_json::Value;

use super::mark::Marks;
use super::record::{ErasedOfRealm, ErasedPeople, ErasedPerson, ErasedWithMark};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::{Decided, refuse};

/// An error from readmitting an erased user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadmitError {
    /// No erased user had this user name or email address.
    #[error("no erased user had this user name or email address, so it is not blocked")]
    NobodyErased,
    /// The user's data is still being removed. Anything created for them now would be removed too.
    #[error("the user's data is still being removed; try again in a moment")]
    BeingRemoved,
}

impl Refusal for ReadmitError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NobodyErased => (Class::NotFound, "nobody-erased"),
            Self::BeingRemoved => (Class::Conflict, "being-removed"),
        }
    }
}

/// Releases the identifiers of an erased user who wants to return. An account with their user name, email addresses,
/// certificates and id can then be created again, by any means. `login` is their user name or one of their email
/// addresses. Returns their pseudonyms in the audit log.
///
/// # Errors
/// Inner: see [`ReadmitError`]; nothing is written then.
pub fn readmit(tx: &mut Tx<'_>, realm: &RealmId, login: &str, caller: &Caller) -> Decided<Vec<UserId>, ReadmitError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if tx.level() < raft_store_core::Level::PEOPLE || tx.epoch::<ErasedOfRealm>(realm)?.is_none() {
        return refuse(ReadmitError::NobodyErased);
    }
    let mark = Marks::of(tx, realm)?.login(login);
    let found = tx.all::<ErasedWithMark>(&(realm.clone(), mark))?;
    if found.iter().any(|erased| erased.row.traces.is_some()) {
        return refuse(ReadmitError::BeingRemoved);
    }
    let mut readmitted = Vec::new();
    for erased in found {
        let called = erased.key.1;
        let row = ErasedPerson { marks: Vec::new(), readmitted_ms: tx.now().0, ..erased.row };
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<ErasedPeople>(erased.key, row)?;
        allowed.record(tx, "user.readmit", &called.to_string(), Value::Null)?;
        readmitted.push(called);
    }
    if readmitted.is_empty() { refuse(ReadmitError::NobodyErased) } else { Ok(TxDecision::Commit(Ok(readmitted))) }
}
