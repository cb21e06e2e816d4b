//! Where mails to those who decide go.

use raft_store_core::Stored;
use woad_identity::realm::Realms;
use woad_identity::user::Users;

use crate::letter::To;

/// Where mails to them go. If it is the administrators' affair alone, the realm may have an office for it.
#[must_use]
pub fn receivers(realm: &Stored<Realms>, people: &[Stored<Users>]) -> Vec<To> {
    let office = &realm.row.requests_mail;
    if !office.is_empty() && people.iter().all(|person| person.row.administrator) {
        return vec![To { address: office.clone(), ..To::default() }];
    }
    people.iter().filter_map(|person| To::person(&person.row)).collect()
}
