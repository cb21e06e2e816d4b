//! Tracks when a client was last used, and expires unused registered clients.

use std::collections::BTreeMap;

use raft_store_core::limits::MAX_MUTATIONS;
use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord, Timestamp, Tx, TxDecision};
use serde_json::json;

use super::record::{ClientRegistration, Registrations};
use super::{IDLE_LIFETIME_MS, owner};
use crate::access::{Caller, WriteAccess};
use crate::clients::client::{self, Client};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::Realms;
use crate::references::ReferenceTarget;
use crate::references::find::list_referrers;

/// A transaction deletes no further client once it has this many mutations. A client takes about 40, including all its
/// owners, and more if other records refer to it.
const MUTATIONS_PER_STEP: usize = MAX_MUTATIONS / 2;

/// Whether a use of the client should be recorded. That happens once a day, so that issuing tokens normally needs no
/// write.
#[must_use]
pub const fn should_record_use(client: &Client, now: Timestamp) -> bool {
    now.0 >= client.last_used_ms.saturating_add(DAY_MS)
}

/// Records that a client was issued a token, if that [is due](should_record_use). Returns whether anything was written.
///
/// # Errors
/// When storage fails.
pub fn record_use(tx: &mut Tx<'_>, realm: &StoredRecord<Realms>, id: &ClientId) -> Result<bool, AbortError> {
    let Some(StoredRecord { mut row, .. }) = client::get(tx, &realm.key, id)? else { return Ok(false) };
    let now = tx.now();
    if !should_record_use(&row, now) {
        return Ok(false);
    }
    row.last_used_ms = now.0;
    client::put(tx, &realm.key, id, &row)?;
    let key = (realm.key.clone(), id.clone());
    if let Some(StoredRecord { row: registration, .. }) = tx.get::<Registrations>(&key)? {
        let expires_ms =
            if registration.registered_by.is_empty() { now.plus_ms(retention_ms(&row, realm)).0 } else { 0 };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Registrations>(key, ClientRegistration { expires_at_ms: expires_ms, ..registration })?;
    }
    Ok(true)
}

/// Returns how long a self-registered client is kept after a use: until the expiry of the last refresh token that it
/// could get before its use is next recorded.
fn retention_ms(client: &Client, realm: &StoredRecord<Realms>) -> u64 {
    let refresh = match client.refresh_token_validity_seconds {
        0 => realm.row.refresh_token_seconds,
        seconds => seconds,
    };
    (u64::from(refresh) * 1000).max(IDLE_LIFETIME_MS) + DAY_MS
}

/// Whether an administrator has configured something that the client would lose by registering again. Such a client
/// does not expire.
///
/// # Errors
/// When storage fails.
pub fn has_administrator_decision(read: &dyn Read, realm: &RealmId, id: &ClientId) -> Result<bool, AbortError> {
    let Some(StoredRecord { row, .. }) = client::get(read, realm, id)? else { return Ok(false) };
    if row.document.is_none() {
        return Ok(row.restrict_access || row.has_extensions() || row.logo_hash.is_some());
    }
    Ok(row.overrides_document() || !list_referrers(read, realm, &ReferenceTarget::Client(id.to_string()))?.is_empty())
}

/// Deletes those of these clients that are still unused and not restricted, as far as they fit in one
/// transaction, and returns their number.
///
/// # Errors
/// When storage fails.
pub fn expire(
    tx: &mut Tx<'_>,
    clients: &[(RealmId, ClientId)],
    caller: &Caller,
) -> Result<TxDecision<usize>, AbortError> {
    let mut deleted: BTreeMap<&RealmId, Vec<&str>> = BTreeMap::new();
    for key in clients {
        if tx.mutation_count() >= MUTATIONS_PER_STEP {
            break;
        }
        let now = tx.now().0;
        let expired = tx.get::<Registrations>(key)?.filter(|stored| (1..=now).contains(&stored.row.expires_at_ms));
        let Some(StoredRecord { row: registration, .. }) = expired else { continue };
        if has_administrator_decision(tx, &key.0, &key.1)? {
            // Deleting the client would undo an administrator's decision: a federation member or a client with a
            // metadata document registers again with the same ID.
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<Registrations>(key.clone(), ClientRegistration { expires_at_ms: 0, ..registration })?;
        } else {
            client::delete_unchecked(tx, &key.0, &key.1, caller)?;
            deleted.entry(&key.0).or_default().push(key.1.as_str());
        }
    }
    let count = deleted.values().map(Vec::len).sum();
    if !tx.has_written() {
        return Ok(TxDecision::NoWrite(0));
    }
    for (realm, clients) in deleted {
        let object = realm.as_str();
        WriteAccess::from_verified_secret(realm, caller).record_event(
            tx,
            "client.expire",
            object,
            json!({"clients": clients}),
        )?;
    }
    Ok(TxDecision::Commit(count))
}

/// Removes the owners and the registration record of a client that is being deleted.
pub(in crate::clients::client) fn delete_registration(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
) -> Result<(), AbortError> {
    owner::remove_all(tx, realm, id)?;
    tx.delete::<Registrations>(&(realm.clone(), id.clone()))?;
    Ok(())
}
