//! From sessions that were ended to messages in the outbox.

use raft_store_core::{Abort, Read as _, Table as _, Tx, TxDecision, View};

use super::record::{LogoutsDue, SessionClients, get, put};
use crate::client;
use crate::ids::{ClientId, RealmId, UserId};
use crate::outbox::{self, Content, Logout, NewMessage, OutboxError};

/// Messages that one transaction writes.
const AT_ONCE: u8 = 16;
/// For how long a client that does not answer is tried, in ms. Its messages must not fill the outbox for days.
const TRIED_MS: u64 = 8 * 3_600_000;

/// At most `limit` people of whose sign-out a client is yet to be told.
///
/// # Errors
/// When storage fails.
pub fn due(view: &View<'_>, limit: usize) -> Result<Vec<(RealmId, UserId)>, Abort> {
    if view.level() < SessionClients::SINCE {
        return Ok(Vec::new());
    }
    Ok(view.page_index::<LogoutsDue>(&(), None, limit)?.into_iter().map(|stored| stored.key).collect())
}

/// Writes the next messages about one of them. `random` is fresh. `false`: the outbox is full, and they have to wait.
///
/// # Errors
/// When storage fails.
pub fn tell(tx: &mut Tx<'_>, at: &(RealmId, UserId), mut random: [u8; 10]) -> Result<TxDecision<bool>, Abort> {
    let mut all = get(tx, at)?;
    for number in 0..AT_ONCE {
        let Some(one) = all.iter().position(|one| one.ended).map(|place| all.remove(place)) else { break };
        let id = ClientId::parse(&one.client).map_err(|_| Abort::corrupt("client of a session"))?;
        let url = client::get(tx, &at.0, &id)?.map(|client| client.row.backchannel_logout_uri).unwrap_or_default();
        let content = Content::Logout(Logout {
            url,
            client: one.client,
            user: at.1.to_string(),
            sid: one.sid,
            name_id: one.name_id,
        });
        let valid_until = Some(tx.now().plus_ms(TRIED_MS));
        let new = NewMessage { about: "logout", content: &content, topic: "", valid_until };
        let [.., last] = &mut random;
        *last = number;
        // A client that is gone, or no longer wants to be told, has no address; nothing is written for it.
        if outbox::put(tx, Some(&at.0), &new, random)?.into_inner() == Err(OutboxError::Full) {
            return Ok(TxDecision::NoWrite(false));
        }
    }
    put(tx, at, all)?;
    Ok(TxDecision::Commit(true))
}
