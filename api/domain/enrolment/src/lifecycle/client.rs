//! Lifecycle actions for unused clients. The emails go to their owners and contacts.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read as _, Stored, Tx};
use serde_json::json;
use woad_identity::access::{self, Right, Seen};
use woad_identity::client::{self, Clients};
use woad_identity::domain;
use woad_identity::ending::{self, Ending, Endings, Stage, Whose};
use woad_identity::realm::Realms;
use woad_identity::{Caller, ClientId};

use super::{NotTaken, Step, case, mail};
use crate::day::last_whole_day;
use crate::letter::{Letter, To};
use crate::several::nth;

/// Returns a client's owners and contacts, without duplicate addresses.
fn readers(seen: Seen<'_, Tx<'_>>, client: &Stored<Clients>) -> Result<Vec<To>, Abort> {
    let mut all = Vec::new();
    for owner in seen.owners(&client.key.1)? {
        all.extend(seen.user(owner)?.and_then(|owner| To::person(&owner.row)));
    }
    all.extend(client.row.contacts.iter().map(|address| To { address: address.clone(), ..To::default() }));
    let mut known = BTreeSet::new();
    all.retain(|to| known.insert(to.address.to_lowercase()));
    Ok(all)
}

/// Applies an action if it is still due. Inner: see [`NotTaken`]. After an inner error or a result of `false`, the
/// transaction must not be committed.
pub(super) fn take(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: &ClientId,
    step: Step,
    random: [u8; 10],
    caller: &Caller,
) -> Result<Result<bool, NotTaken>, Abort> {
    let allowed = access::may(tx, &realm.key, caller, Right::Administer)?;
    let Some(client) = allowed.see(&*tx).client(id)? else { return Ok(Ok(false)) };
    let case = case::of_client(tx, realm, &client, caller)?;
    if case.next() != Some(step) {
        return Ok(Ok(false));
    }
    let (now, whose) = (tx.now().0, Whose::Client(id.clone()));
    let removal = Some(case.days.removal_ms()).filter(|ms| *ms != 0).map(|ms| now + ms);
    let name = if client.row.client_name.is_empty() { id.as_str() } else { &client.row.client_name };
    let (mut stage, cause, mut until_ms, letter) = match step {
        Step::Warn(cause) => {
            let until = now + case.days.grace_ms(cause);
            let values =
                json!({ "client": name, "id": id.as_str(), "days": case.days.unused, "until": last_whole_day(until) });
            (Stage::PendingSuspension, cause, until, Some((Letter::ClientUnused, values)))
        }
        Step::Suspend(cause) | Step::AnnounceRemoval(cause) => {
            let stage = if removal.is_some() { Stage::PendingRemoval } else { Stage::Suspended };
            let values = json!({ "client": name, "id": id.as_str(), "kept": removal.map(last_whole_day) });
            (stage, cause, removal.unwrap_or(0), Some((Letter::ClientEnded, values)))
        }
        Step::Keep(cause) => (Stage::Suspended, cause, 0, None),
        Step::Remove(_) => return Ok(Ok(client::delete(tx, &realm.key, id, caller)?.into_inner().is_ok())),
        Step::PutOff => return Ok(Ok(ending::put_off(tx, &realm.key, &whose)?.is_some())),
        // Clients have no end time.
        Step::Announce | Step::Forget => return Ok(Ok(ending::forget(tx, &realm.key, whose)?)),
    };
    let mut message = None;
    if let Some(letter) = letter {
        for (place, to) in readers(allowed.see(&*tx), &client)?.iter().enumerate() {
            let topic = format!("end {id} {}", to.address.to_lowercase());
            match mail::send(tx, realm, letter.clone(), Some(to), &topic, nth(random, place))? {
                Ok(id) => message = message.or(id),
                // The days until removal start with a later action, which queues the emails.
                Err(_) if step.ends() => (stage, until_ms) = (Stage::Suspended, 0),
                Err(full) => return Ok(Err(full.into())),
            }
        }
    }
    if matches!(step, Step::Suspend(_)) && client::set_active(tx, &realm.key, id, false, caller)?.into_inner().is_err()
    {
        return Ok(Ok(false));
    }
    let ending = Ending::new(stage, cause, now).told(until_ms, message);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Endings>((realm.key.clone(), whose), ending)?;
    let changes = json!({ "kind": "client", "stage": stage.name(), "cause": cause.name(), "until_ms": until_ms });
    domain::record(tx, &allowed, "ending.stage", id.as_str(), changes)?;
    Ok(Ok(true))
}
