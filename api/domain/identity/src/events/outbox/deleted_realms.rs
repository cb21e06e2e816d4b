//! The messages of deleted realms. They are neither sent nor counted, and wait until they expire, or the realm is
//! recovered or purged.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use raft_store_core::{AbortError, Read};

use super::record::StoredMessage;
use crate::ids::RealmId;
use crate::realms::realm;

/// Whether the realm in a message's key has been deleted. The cluster's own messages have no realm.
///
/// # Errors
/// When storage fails.
pub fn is_realm_deleted(read: &dyn Read, name: &str) -> Result<bool, AbortError> {
    let Ok(id) = RealmId::parse(name) else { return Ok(false) };
    Ok(realm::get(read, &id)?.is_none())
}

/// Returns the messages without those of deleted realms.
pub(super) fn without_deleted_realms(
    read: &dyn Read,
    messages: Vec<StoredMessage>,
) -> Result<Vec<StoredMessage>, AbortError> {
    let mut known = BTreeMap::new();
    let mut kept = Vec::new();
    for message in messages {
        let is_deleted = match known.entry(message.key.0.clone()) {
            Entry::Occupied(entry) => *entry.get(),
            Entry::Vacant(entry) => *entry.insert(is_realm_deleted(read, &message.key.0)?),
        };
        if !is_deleted {
            kept.push(message);
        }
    }
    Ok(kept)
}
