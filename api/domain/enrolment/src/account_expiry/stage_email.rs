//! The emails that start lifecycle stages.

use raft_store_core::{AbortError, StoredRecord, Tx};
use serde_json::Value;
use woad_identity::events::outbox::OutboxError;
use woad_identity::ids::MessageId;
use woad_identity::realms::realm::Realms;

use crate::email::{self, EmailKind, EmailRecipient, EmailRequest};

/// Queues one email. An inner error means that no email can be queued now, so the stage must not start. `None` means
/// that there is no reachable recipient.
pub(super) fn send(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    kind: EmailKind,
    values: Value,
    recipient: Option<&EmailRecipient>,
    topic: &str,
    random: [u8; 10],
) -> Result<Result<Option<MessageId>, OutboxError>, AbortError> {
    let Some(recipient) = recipient else { return Ok(Ok(None)) };
    let email_request = EmailRequest { kind, recipient, values, topic, valid_until: None };
    Ok(match email::send(tx, realm, &email_request, random)? {
        Ok(id) => Ok(Some(id)),
        Err(error @ (OutboxError::Full | OutboxError::UpgradeNotFinalised)) => Err(error),
        Err(_) => Ok(None),
    })
}
