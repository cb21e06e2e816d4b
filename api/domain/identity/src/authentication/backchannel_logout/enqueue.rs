//! Turns terminated sessions into logout messages in the outbox.

use raft_store_core::{AbortError, Read as _, Table as _, Tx, TxDecision, View};

use super::record::{LogoutsDue, SessionClients, get, put};
use crate::clients::client;
use crate::events::outbox::{self, LogoutContent, MessageContent, NewMessage, Priority};
use crate::ids::{ClientId, RealmId, UserId};

/// The number of messages that one transaction writes.
const BATCH_SIZE: u8 = 16;
/// How long delivery to an unresponsive client is retried, in ms. Its messages must not fill the outbox for days.
const RETRY_PERIOD_MS: u64 = 8 * 3_600_000;

/// Lists at most `limit` users of a realm, ordered by ID, with a logout that a client has not yet been notified of.
///
/// # Errors
/// When storage fails.
pub fn list_due(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<UserId>,
    limit: usize,
) -> Result<Vec<(RealmId, UserId)>, AbortError> {
    if view.level() < SessionClients::SINCE {
        return Ok(Vec::new());
    }
    let after = after.map(|user| (realm.clone(), user));
    let page = view.page_index::<LogoutsDue>(realm, after.as_ref().map(|key| (realm, key)), limit)?;
    Ok(page.into_iter().map(|stored| stored.key).collect())
}

/// Writes the next logout messages for one such user. `random` must be fresh. A backlog in the outbox does not delay
/// them.
///
/// # Errors
/// When storage fails.
pub fn enqueue_notifications(
    tx: &mut Tx<'_>,
    key: &(RealmId, UserId),
    mut random: [u8; 10],
) -> Result<TxDecision<()>, AbortError> {
    let mut entries = get(tx, key)?;
    for number in 0..BATCH_SIZE {
        let Some(entry) = entries.iter().position(|entry| entry.terminated).map(|position| entries.remove(position))
        else {
            break;
        };
        let id = ClientId::parse(&entry.client).map_err(|_| AbortError::corrupt("client of a session"))?;
        let url = client::get(tx, &key.0, &id)?.map_or_default(|client| client.row.backchannel_logout_uri);
        let content = MessageContent::Logout(LogoutContent {
            url,
            sid: entry.client_sid().to_owned(),
            client: entry.client,
            user: key.1.to_string(),
            name_id: entry.name_id,
        });
        let valid_until = Some(tx.now().plus_ms(RETRY_PERIOD_MS));
        let new =
            NewMessage { purpose: "logout", content: &content, priority: Priority::Revocation, topic: "", valid_until };
        let [.., last] = &mut random;
        *last = number;
        // A client that was deleted, or no longer wants notifications, has no logout URI; nothing is written for it.
        let _ignored_enqueue_error = outbox::enqueue(tx, Some(&key.0), &new, random)?.into_inner();
    }
    put(tx, key, entries)?;
    Ok(TxDecision::Commit(()))
}
