//! Tracks when a client was last used, and expires unused registered clients.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored, Timestamp, Tx, TxDecision, View};
use serde_json::json;

use super::record::{Registration, Registrations, RegistrationsByEnd, are_there};
use super::{DAY_MS, IDLE_MS, owner};
use crate::access::{Allowed, Caller};
use crate::client::{self, Client};
use crate::ids::{ClientId, RealmId};
use crate::realm::Realms;

/// Number of clients that one transaction deletes. Each takes at most 36 of the 1024 mutations allowed, including all
/// its owners.
const STEP: usize = 10;

/// Whether a use of the client should be recorded. That happens once a day, so that issuing tokens normally needs no
/// write.
#[must_use]
pub const fn use_is_due(client: &Client, now: Timestamp) -> bool {
    now.0 >= client.last_used_ms.saturating_add(DAY_MS)
}

/// Records that a client was issued a token, if that [is due](use_is_due). Returns whether anything was written.
///
/// # Errors
/// When storage fails.
pub fn note_use(tx: &mut Tx<'_>, realm: &Stored<Realms>, id: &ClientId) -> Result<bool, Abort> {
    let Some(Stored { mut row, .. }) = client::get(tx, &realm.key, id)? else { return Ok(false) };
    let now = tx.now();
    if !use_is_due(&row, now) {
        return Ok(false);
    }
    row.last_used_ms = now.0;
    client::put(tx, &realm.key, id, &row)?;
    let at = (realm.key.clone(), id.clone());
    if let Some(Stored { row: registration, .. }) = tx.get::<Registrations>(&at)? {
        let ends_ms = if registration.registered_by.is_empty() { now.plus_ms(kept_ms(&row, realm)).0 } else { 0 };
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Registrations>(at, Registration { ends_ms, ..registration })?;
    }
    Ok(true)
}

/// Returns how long a self-registered client is kept after a use: until the expiry of the last refresh token that it
/// could get before its use is next recorded.
fn kept_ms(client: &Client, realm: &Stored<Realms>) -> u64 {
    let refresh = match client.refresh_token_validity_seconds {
        0 => realm.row.refresh_token_seconds,
        seconds => seconds,
    };
    (u64::from(refresh) * 1000).max(IDLE_MS) + DAY_MS
}

/// Lists the next batch of clients that have expired from disuse, for [`expire`].
///
/// # Errors
/// When storage fails.
pub fn due(view: &View<'_>) -> Result<Vec<(RealmId, ClientId)>, Abort> {
    if !are_there(view) {
        return Ok(Vec::new());
    }
    let next = view.page_index::<RegistrationsByEnd>(&(), None, STEP)?;
    let now = view.now().0;
    Ok(next.into_iter().take_while(|stored| stored.row.ends_ms <= now).map(|stored| stored.key).collect())
}

/// Deletes those of these clients that are still unused, and returns their number.
///
/// # Errors
/// When storage fails.
pub fn expire(tx: &mut Tx<'_>, clients: &[(RealmId, ClientId)], by: &Caller) -> Result<TxDecision<usize>, Abort> {
    let mut gone: BTreeMap<&RealmId, Vec<&str>> = BTreeMap::new();
    for at in clients {
        let ends = tx.get::<Registrations>(at)?.map_or(0, |stored| stored.row.ends_ms);
        if ends != 0 && ends <= tx.now().0 {
            client::drop_client(tx, &at.0, &at.1, by)?;
            gone.entry(&at.0).or_default().push(at.1.as_str());
        }
    }
    let count = gone.values().map(Vec::len).sum();
    if count == 0 {
        return Ok(TxDecision::NoWrite(0));
    }
    for (realm, clients) in gone {
        let object = realm.as_str();
        Allowed::proven(realm, by).record(tx, "client.expire", object, json!({"clients": clients}))?;
    }
    Ok(TxDecision::Commit(count))
}

/// Removes the owners and the registration record of a client that is being deleted.
pub(in crate::clients::client) fn forget(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId) -> Result<(), Abort> {
    owner::disown(tx, realm, id)?;
    tx.delete::<Registrations>(&(realm.clone(), id.clone()))?;
    Ok(())
}
