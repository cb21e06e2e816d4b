//! The emails that start lifecycle stages.

use raft_store_core::{Abort, Stored, Tx};
use serde_json::Value;
use woad_identity::ids::MessageId;
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;

use crate::letter::{self, Letter, Mailing, To};

/// Queues one email. An inner error means that no email can be queued now, so the stage must not start. `None` means
/// that there is no reachable recipient.
pub(super) fn send(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (letter, values): (Letter, Value),
    to: Option<&To>,
    topic: &str,
    random: [u8; 10],
) -> Result<Result<Option<MessageId>, OutboxError>, Abort> {
    let Some(to) = to else { return Ok(Ok(None)) };
    let mailing = Mailing { letter, to, values, topic, valid_until: None };
    Ok(match letter::send(tx, realm, &mailing, random)? {
        Ok(id) => Ok(Some(id)),
        Err(not_now @ (OutboxError::Full | OutboxError::NotYet)) => Err(not_now),
        Err(_) => Ok(None),
    })
}
