//! Asks one user to sign the AUP again.

use raft_store_core::{Stored, Tx, TxDecision};
use woad_identity::outbox::Priority;
use woad_identity::realm::Realms;
use woad_identity::rules::{self, SignError};
use woad_identity::user::Users;
use woad_identity::{Caller, Decided, UserId};

use super::{Notice, mail};

/// Requires a user to [sign again](rules::ask_again) and notifies them by email. If no email can be queued, they find
/// out at their next sign-in. `random` is used for the email's ID.
///
/// # Errors
/// Inner: see [`SignError`]; nothing is written in that case.
pub fn ask(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    person: UserId,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<Stored<Users>, SignError> {
    let asked = rules::ask_again(tx, &realm.key, person, caller)?;
    if let TxDecision::Commit(Ok(person)) = &asked
        && !person.row.service_account
    {
        let _goes_on_without = mail(tx, realm, person, Notice::Sign { by_ms: None }, Priority::Urgent, random)?;
    }
    Ok(asked)
}
