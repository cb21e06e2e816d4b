//! Determines the recipients of emails to approvers.

use raft_store_core::Stored;
use woad_identity::realm::Realms;
use woad_identity::user::Users;

use crate::letter::To;

/// Returns the recipients for these approvers. If all of them are administrators and the realm has a shared mailbox for
/// requests, the email goes there instead.
#[must_use]
pub fn receivers(realm: &Stored<Realms>, people: &[Stored<Users>]) -> Vec<To> {
    let office = &realm.row.requests_mail;
    if !office.is_empty() && people.iter().all(|person| person.row.administrator) {
        return vec![To { address: office.clone(), ..To::default() }];
    }
    people.iter().filter_map(|person| To::person(&person.row)).collect()
}
