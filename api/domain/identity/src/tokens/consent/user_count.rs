//! Counts the users of a client.

use raft_store_core::{AbortError, View};

use super::record::ConsentsByClient;
use crate::ids::{ClientId, RealmId};

/// Maximum number of users that are counted. Beyond it, knowing that there are many is enough.
pub const MAX_COUNTED_USERS: usize = 1_000;

/// The number of users whose data a client can access, by consent or by token exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientUserCount {
    /// Exactly this number.
    Exact(usize),
    /// More than [`MAX_COUNTED_USERS`].
    OverLimit,
    /// Not yet known after an upgrade.
    Unknown,
}

/// Counts the users whose consent is remembered. Users who are prompted every time are not included.
pub(crate) fn count(view: &View<'_>, realm: &RealmId, client: &ClientId) -> Result<ClientUserCount, AbortError> {
    match view.page_index::<ConsentsByClient>(&(realm.clone(), client.clone()), None, MAX_COUNTED_USERS + 1) {
        Err(not_ready) if not_ready.needs_level().is_some() || not_ready.is_backfilling() => {
            Ok(ClientUserCount::Unknown)
        }
        Err(abort) => Err(abort),
        Ok(consents) if consents.len() > MAX_COUNTED_USERS => Ok(ClientUserCount::OverLimit),
        Ok(consents) => {
            // Older records belong to a deleted client with the same ID.
            let created_ms =
                crate::clients::client::get(view, realm, client)?.map_or(0, |stored| stored.row.created_ms);
            let current = consents.iter().filter(|consent| {
                consent.row.approvals.iter().any(|entry| entry.given_ms >= created_ms)
                    || consent.row.exchange.as_ref().is_some_and(|exchange| exchange.since_ms >= created_ms)
            });
            Ok(ClientUserCount::Exact(current.count()))
        }
    }
}
