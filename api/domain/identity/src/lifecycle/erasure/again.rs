//! After a restore: erases again who was erased after its point.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Chain, Read, Stored, Table as _, Tx, View};
use serde_json::Value;

use super::begin::begun;
use super::mark::{Mark, Marks};
use super::record::{ErasedPeople, ErasedPerson};
use crate::access::Caller;
use crate::event;
use crate::ids::{RealmId, UserId};
use crate::user::{self, UserNotBefore, Users};

/// People whom one look reads.
const PEOPLE_READ: usize = 1_000;

/// Somebody who was erased after the point of a restore.
#[derive(Clone, Debug)]
pub struct ErasedAgain {
    /// The record from the last state.
    erased: Stored<ErasedPeople>,
    /// The person, if the state at the point knows them.
    person: Option<UserId>,
}

/// Those whom the last state knows to be erased, and the state at the point does not. Both have the same secret, by which the
/// people at the point are recognised.
///
/// # Errors
/// When storage fails.
pub fn erased_since(past: &View<'_>, last: &View<'_>, realm: &RealmId) -> Result<Vec<ErasedAgain>, Abort> {
    if last.level() < ErasedPeople::SINCE {
        return Ok(Vec::new());
    }
    let mut new = BTreeMap::<Mark, ErasedAgain>::new();
    for erased in last.scan::<ErasedPeople>(realm, None, usize::MAX)? {
        if past.get::<ErasedPeople>(&erased.key)?.is_none()
            && let Ok(mark) = erased.row.id_mark.as_slice().try_into()
        {
            new.insert(mark, ErasedAgain { erased, person: None });
        }
    }
    if new.is_empty() {
        return Ok(Vec::new());
    }
    let (marks, mut after) = (Marks::of(last, realm)?, None);
    let mut note = |id: UserId| -> Result<(), Abort> {
        let Some(again) = new.get_mut(&marks.id(id)) else { return Ok(()) };
        // Who was allowed to return, and did so with the id of before, stays.
        if user::get(last, realm, id)?.is_none() {
            again.person = Some(id);
        }
        Ok(())
    };
    loop {
        let people = past.scan::<Users>(realm, after.as_ref(), PEOPLE_READ)?;
        people.iter().try_for_each(|person| note(person.key.1))?;
        match people.last().filter(|_| people.len() == PEOPLE_READ) {
            Some(last) => after = Some(last.key.clone()),
            None => break,
        }
    }
    // Of people who were deleted before the point the audit log still tells, and a marker.
    past.markers::<UserNotBefore>(realm, usize::MAX)?.into_iter().try_for_each(|(_, id)| note(id))?;
    Ok(new.into_values().collect())
}

/// Erases one of them from the restored state, as a transaction of the new life. The job does the rest once the cluster runs.
///
/// # Errors
/// When storage fails.
pub fn erase_again(tx: &mut Tx<'_>, again: &ErasedAgain) -> Result<(), Abort> {
    let ((realm, called), known) = (&again.erased.key, &again.erased.row);
    let person = again.person.map(|id| user::get(tx, realm, id)).transpose()?.flatten();
    // A state from before the last upgrade can't remember whom it has erased: there it is a deletion.
    if tx.level() >= ErasedPeople::SINCE {
        let traces = match again.person {
            Some(id) => {
                begun(tx, realm, id, &person.as_ref().map(|person| person.row.clone()).unwrap_or_default())?.traces
            }
            None => None,
        };
        let done_ms = if traces.is_some() { 0 } else { known.done_ms.max(known.erased_ms) };
        let row = ErasedPerson { traces, done_ms, removed: Vec::new(), ..known.clone() };
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<ErasedPeople>(again.erased.key.clone(), row)?;
    }
    if let Some(person) = person {
        user::bury(tx, &person)?;
        let chain = Chain::Realm(realm.to_string());
        event::record(tx, &chain, "user.erase", &called.to_string(), Value::Null, &Caller::system())?;
    }
    Ok(())
}
