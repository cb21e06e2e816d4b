//! Asks the administrators for approval before many users or clients are suspended or removed.

use std::time::Duration;

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::Caller;
use woad_identity::access::{self, Right};
use woad_identity::domain::user::active_administrators;
use woad_identity::last_use::{self, Moment};
use woad_identity::realm::Realms;

use super::{Tally, mail};
use crate::letter::{Letter, To};
use crate::several::nth;

/// The interval between emails while no decision has been made. A metric reports the state in between.
const AGAIN: Duration = Duration::from_secs(7 * 86_400);

/// Emails the administrators that a run awaits their approval, unless they received such an email within the last week.
/// `people` and `clients` are the run's counts. If no email can be queued, `woadctl lifecycle show` still reports the
/// run.
///
/// # Errors
/// When storage fails, or the caller may not change the realm.
pub fn ask(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    people: Tally,
    clients: Tally,
    random: [u8; 10],
    caller: &Caller,
) -> Result<TxDecision<()>, Abort> {
    access::may(tx, &realm.key, caller, Right::Administer)?;
    let again = u64::try_from(AGAIN.as_millis()).unwrap_or(u64::MAX);
    if last_use::at(tx, &realm.key, Moment::Asked)?.is_some_and(|last| tx.now() < last.plus_ms(again)) {
        return Ok(TxDecision::NoWrite(()));
    }
    last_use::note(tx, &realm.key, Moment::Asked)?;
    let office = Some(&realm.row.requests_mail).filter(|address| !address.is_empty());
    let readers = match office {
        Some(address) => vec![To { address: address.clone(), ..To::default() }],
        None => active_administrators(tx, &realm.key)?.iter().filter_map(|one| To::person(&one.row)).collect(),
    };
    let values = json!({ "people": people.waiting(), "all": people.all, "clients": clients.waiting(), "realm": realm.key.as_str() });
    for (place, to) in readers.iter().enumerate() {
        let letter = (Letter::EndsWaiting, values.clone());
        let topic = format!("ends waiting {}", to.address.to_lowercase());
        let _goes_on_without = mail::send(tx, realm, letter, Some(to), &topic, nth(random, place))?;
    }
    Ok(TxDecision::Commit(()))
}

/// Records that no run awaits the administrators' approval any more.
///
/// # Errors
/// When storage fails, or the caller may not change the realm.
pub fn settle(tx: &mut Tx<'_>, realm: &Stored<Realms>, caller: &Caller) -> Result<TxDecision<()>, Abort> {
    access::may(tx, &realm.key, caller, Right::Administer)?;
    let waited = last_use::forget(tx, &realm.key, Moment::Asked)?;
    Ok(if waited { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}
