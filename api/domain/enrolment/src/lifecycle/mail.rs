//! The mails with which stages begin.

use raft_store_core::{Abort, Stored, Tx};
use serde_json::Value;
use woad_identity::ids::MessageId;
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;

use crate::letter::{self, Letter, Mailing, To};

/// Writes one. Inner: no mail can be written now, so that the stage must not begin. `None`: there is nobody whom it could reach.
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
