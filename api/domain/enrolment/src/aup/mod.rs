//! Emails about the realm's [acceptable use policy](woad_identity::lifecycle::aup) (AUP): that it must be signed, or that a
//! signature expires soon or has expired. Realms without an email language send none.

mod notice;
mod remind;
mod signature_request;

#[cfg(test)]
mod tests;

pub use notice::AupNotice;
pub use remind::{AupReminderBatch, is_run_due, next_batch, send_reminders};
pub use signature_request::request_signature;

use raft_store_core::{AbortError, StoredRecord, Tx};
use serde_json::json;
use woad_identity::RecordKey as _;
use woad_identity::events::outbox::{OutboxError, Priority};
use woad_identity::realms::realm::Realms;
use woad_identity::users::user::Users;

use crate::dates::format_last_full_day;
use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, is_email_enabled};

/// The path of the page on which users read and sign the AUP.
pub const PAGE_PATH: &str = "/rules";

/// Queues an email to a user. It replaces one that is still queued, because only the newest is accurate.
fn send_notice(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: &StoredRecord<Users>,
    notice: AupNotice,
    priority: Priority,
    random: [u8; 10],
) -> Result<Result<(), OutboxError>, AbortError> {
    let Some(recipient) = EmailRecipient::from_user(&user.row).filter(|_| is_email_enabled(&realm.row)) else {
        return Ok(Ok(()));
    };
    let link = email::absolute_url(&realm.row, PAGE_PATH);
    let (kind, values) = match notice {
        AupNotice::SignatureRequired { deadline_ms: by_ms } => {
            (EmailKind::AupSignatureRequired, json!({ "by": by_ms.map(format_last_full_day), "link": link }))
        }
        AupNotice::SignatureExpiry { expires_at_ms: at_ms } => {
            (EmailKind::AupSignatureExpiring, json!({ "ends": at_ms.map(format_last_full_day), "link": link }))
        }
    };
    let topic = format!("rules {}", user.id());
    let email_request = EmailRequest { kind, recipient: &recipient, values, topic: &topic, valid_until: None };
    Ok(email::send_with_priority(tx, realm, &email_request, priority, random)?.map(drop))
}
