//! The clients that a user has signed in to, or that have access to their account.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use raft_store_core::{AbortError, StoredRecord, View};
use woad_identity::UserId;
use woad_identity::access::ReadAccess;
use woad_identity::clients::client::Clients;
use woad_identity::tokens::consent::ClientAccess;

pub(crate) struct UsedClient {
    pub(crate) client: StoredRecord<Clients>,
    /// The day of the last sign-in, in ms of cluster time, if it is known.
    pub(super) used_ms: Option<u64>,
    /// The access that the client keeps, if any.
    pub(super) access: Option<ClientAccess>,
}

pub(crate) struct UsedClients {
    /// The most recently used first.
    pub(crate) clients: Vec<UsedClient>,
    /// Whether more clients have access than are listed.
    pub(super) has_more: bool,
}

pub(crate) fn list_used(reader: ReadAccess<'_, View<'_>>, user: UserId) -> Result<UsedClients, AbortError> {
    let granted = reader.client_access(user)?;
    let mut by_id = BTreeMap::new();
    for (client, time) in reader.used_clients(user)? {
        by_id.insert(client.key.1.clone(), UsedClient { client, used_ms: Some(time.0), access: None });
    }
    for access in granted.clients {
        let client = access.client.clone();
        by_id.entry(client.key.1.clone()).or_insert(UsedClient { client, used_ms: None, access: None }).access =
            Some(access);
    }
    // A client that is missing from an incomplete list may still have access, and must not appear to have none.
    let mut clients: Vec<_> = by_id.into_values().filter(|entry| entry.access.is_some() || !granted.has_more).collect();
    clients.sort_by_key(|entry| Reverse(entry.used_ms.max(entry.access.as_ref().map(|access| access.granted_ms))));
    Ok(UsedClients { clients, has_more: granted.has_more })
}
