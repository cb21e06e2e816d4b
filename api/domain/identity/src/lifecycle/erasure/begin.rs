//! Starts an erasure with one write. A job then removes the user's traces.

use raft_store_core::{Abort, Read, Tx, TxDecision};
use serde_json::Value;

use super::mark::Marks;
use super::notice;
use super::record::{ErasedPeople, ErasedPerson, Traces};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, UserId};
use crate::user::{self, DeleteUserError, User, UserNotBefore};
use crate::{Decided, refuse, registration};

/// Erases a user, or the remaining traces of a deleted user. From the commit on they are absent everywhere, as after a
/// deletion. The job removes the rest, and the audit log then refers to them as `called`, a fresh random id.
///
/// # Errors
/// Inner: see [`DeleteUserError`]; nothing is written then.
pub fn erase(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    called: UserId,
    caller: &Caller,
) -> Decided<UserId, DeleteUserError> {
    access::may(tx, realm, caller, Right::Administer)?;
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(id))?;
    let found = user::get(tx, realm, id)?;
    // A deleted user leaves a marker.
    if found.is_none() && tx.marker::<UserNotBefore>(&(realm.clone(), id))?.is_none() {
        return refuse(DeleteUserError::NotFound);
    }
    if let Some(person) = &found
        && user::administrators::is_last(tx, realm, person)?
    {
        return refuse(DeleteUserError::LastAdministrator);
    }
    let row = found.as_ref().map(|person| person.row.clone()).unwrap_or_default();
    let erased = begun(tx, realm, id, &row)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<ErasedPeople>((realm.clone(), called), erased)?;
    if let Some(person) = &found {
        user::bury(tx, person)?;
    }
    notice::store(tx, realm, id, called)?;
    allowed.record(tx, "user.erase", &called.to_string(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(called)))
}

/// Builds the initial record of an erasure.
pub(super) fn begun(tx: &Tx<'_>, realm: &RealmId, id: UserId, row: &User) -> Result<ErasedPerson, Abort> {
    let addresses: Vec<String> = row.emails.iter().map(|email| email.value.clone()).collect();
    let mut shared = Vec::new();
    for address in &addresses {
        if user::by_email(tx, realm, address)?.iter().any(|other| other.key.1 != id) {
            shared.push(address.clone());
        }
    }
    let mut applications = registration::of_account(tx, realm, id)?;
    for address in addresses.iter().filter(|address| !shared.contains(address)) {
        applications.extend(registration::with_address(tx, realm, address)?);
    }
    let marks = Marks::of(tx, realm)?;
    Ok(ErasedPerson {
        marks: marks.of_person(row, &shared).into_iter().map(Vec::from).collect(),
        id_mark: marks.id(id).to_vec(),
        erased_ms: tx.now().0,
        traces: Some(Traces {
            id: id.0.to_vec(),
            user_name: row.user_name.clone(),
            addresses,
            shared,
            places: Vec::new(),
            applications: applications.iter().map(|one| one.key.1.0.to_vec()).collect(),
        }),
        ..ErasedPerson::default()
    })
}
