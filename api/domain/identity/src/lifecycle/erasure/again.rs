//! After a restore, repeats the erasures that happened after the restore point.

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

/// Number of users read per batch.
const PEOPLE_READ: usize = 1_000;

/// An erasure that happened after the restore point, and must be repeated.
#[derive(Clone, Debug)]
pub struct ErasedAgain {
    /// The erasure's record in the latest state.
    erased: Stored<ErasedPeople>,
    /// The user's id, if they are known at the restore point.
    person: Option<UserId>,
}

/// Lists the users who are erased in the latest state but not at the restore point. Both states have the same secret,
/// by which the users at the restore point are recognised.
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
        // A user who was readmitted, and returned with their previous id, is kept.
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
    // Users who were deleted before the restore point still appear in the audit log, and have a marker.
    past.markers::<UserNotBefore>(realm, usize::MAX)?.into_iter().try_for_each(|(_, id)| note(id))?;
    Ok(new.into_values().collect())
}

/// Erases one of these users from the restored state, in a transaction of the new incarnation. The job does the rest
/// once the cluster is running.
///
/// # Errors
/// When storage fails.
pub fn erase_again(tx: &mut Tx<'_>, again: &ErasedAgain) -> Result<(), Abort> {
    let ((realm, called), known) = (&again.erased.key, &again.erased.row);
    let person = again.person.map(|id| user::get(tx, realm, id)).transpose()?.flatten();
    // A state from before the last upgrade cannot record erasures, so the user is only deleted there.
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
