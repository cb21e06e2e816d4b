//! Lifecycle actions for unused clients. The emails go to their owners and contacts.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx};
use serde_json::json;
use woad_identity::access::{self, Permission, ReadAccess};
use woad_identity::clients::client::{self, Clients};
use woad_identity::lifecycle::expiry::{self, ExpiryStage, ExpiryState, ExpiryStates, LifecycleSubject};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked;
use woad_identity::{Caller, ClientId, RecordKey as _};

use super::{LifecycleAction, LifecycleActionError, load_state, stage_email};
use crate::dates::format_last_full_day;
use crate::email::{EmailKind, EmailRecipient, MAX_RECIPIENTS};
use crate::message_id::derive_randomness;

/// Returns a client's owners and contacts, without duplicate addresses.
fn list_recipients(
    read_access: ReadAccess<'_, Tx<'_>>,
    client: &StoredRecord<Clients>,
) -> Result<Vec<EmailRecipient>, AbortError> {
    let mut recipients = Vec::new();
    for owner in read_access.owners(client.client_id())? {
        recipients.extend(read_access.user(owner)?.and_then(|owner| EmailRecipient::from_user(&owner.row)));
    }
    recipients.extend(
        client
            .row
            .contacts
            .iter()
            .map(|address| EmailRecipient { email: address.clone(), ..EmailRecipient::default() }),
    );
    let mut seen_addresses = BTreeSet::new();
    recipients.retain(|recipient| seen_addresses.insert(recipient.email.to_lowercase()));
    recipients.truncate(MAX_RECIPIENTS);
    Ok(recipients)
}

/// Applies an action if it is still due. Inner error: see [`LifecycleActionError`]. After an inner error or a result of
/// `false`, the transaction must not be committed.
pub(super) fn apply(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: &ClientId,
    action: LifecycleAction,
    random: [u8; 10],
    caller: &Caller,
) -> Result<Result<bool, LifecycleActionError>, AbortError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let Some(client) = write_access.read_access(&*tx).client(id)? else { return Ok(Ok(false)) };
    let state = load_state::for_client(tx, realm, &client, caller)?;
    if state.next_action() != Some(action) {
        return Ok(Ok(false));
    }
    let now = tx.now().0;
    let subject = LifecycleSubject::Client(id.clone());
    let removal = Some(state.days.removal_ms()).filter(|ms| *ms != 0).map(|ms| now + ms);
    let name = if client.row.client_name.is_empty() { id.as_str() } else { &client.row.client_name };
    let (mut stage, cause, mut until_ms, content) = match action {
        LifecycleAction::Warn(cause) => {
            let until = now + state.days.grace_ms(cause);
            let values = json!({ "client": name, "id": id.as_str(), "days": state.days.unused, "until": format_last_full_day(until) });
            (ExpiryStage::PendingSuspension, cause, until, Some((EmailKind::ClientUnused, values)))
        }
        LifecycleAction::Suspend(cause) | LifecycleAction::AnnounceRemoval(cause) => {
            let stage = if removal.is_some() { ExpiryStage::PendingRemoval } else { ExpiryStage::Suspended };
            let values = json!({ "client": name, "id": id.as_str(), "kept": removal.map(format_last_full_day) });
            (stage, cause, removal.unwrap_or(0), Some((EmailKind::ClientExpired, values)))
        }
        LifecycleAction::KeepSuspended(cause) => (ExpiryStage::Suspended, cause, 0, None),
        LifecycleAction::Remove(_) => return Ok(Ok(client::delete(tx, &realm.key, id, caller)?.into_inner().is_ok())),
        LifecycleAction::Postpone => return Ok(Ok(expiry::postpone(tx, &realm.key, &subject)?.is_some())),
        // Clients have no end time.
        LifecycleAction::Announce | LifecycleAction::Cancel => return Ok(Ok(expiry::delete(tx, &realm.key, subject)?)),
    };
    let mut message = None;
    if let Some((kind, values)) = content {
        for (position, recipient) in list_recipients(write_access.read_access(&*tx), &client)?.iter().enumerate() {
            let topic = format!("end {id} {}", recipient.email.to_lowercase());
            match stage_email::send(
                tx,
                realm,
                kind,
                values.clone(),
                Some(recipient),
                &topic,
                derive_randomness(random, position),
            )? {
                Ok(id) => message = message.or(id),
                // The days until removal start with a later action, which queues the emails.
                Err(_) if action.is_destructive() => {
                    stage = ExpiryStage::Suspended;
                    until_ms = 0;
                }
                Err(error) => return Ok(Err(error.into())),
            }
        }
    }
    if matches!(action, LifecycleAction::Suspend(_))
        && client::set_active(tx, &realm.key, id, false, caller)?.into_inner().is_err()
    {
        return Ok(Ok(false));
    }
    let expiry = ExpiryState::new(stage, cause, now).with_notice(until_ms, message);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ExpiryStates>((realm.key.clone(), subject), expiry)?;
    let changes = json!({ "kind": "client", "stage": stage.name(), "cause": cause.name(), "until_ms": until_ms });
    unchecked::record_event(tx, &write_access, "ending.stage", id.as_str(), changes)?;
    Ok(Ok(true))
}
