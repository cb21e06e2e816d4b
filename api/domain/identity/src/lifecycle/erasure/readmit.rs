//! Letting somebody return who was erased.

use raft_store_core::{Read as _, Tx, TxDecision};
use serde_json::Value;

use super::mark::Marks;
use super::record::{ErasedOfRealm, ErasedPeople, ErasedPerson, ErasedWithMark};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::{Decided, refuse};

/// Why nobody may return.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadmitError {
    /// Nobody with this user name or address was erased.
    #[error("nobody was erased who had this user name or this address: it is as free as any other")]
    NobodyErased,
    /// Their data is still being removed. What they got now would go as well.
    #[error("their data is still being removed; try again in a moment")]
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

/// Gives back the user name of somebody who was erased, to the one who returns. From then on an account with their name, addresses,
/// certificates and id can be made again, by whatever way. `login` is their user name or one of their addresses; answers what the
/// audit log calls them.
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
