//! The test email that administrators send to themselves.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::Value;
use woad_identity::access::{self, Permission};
use woad_identity::lifecycle::{email_cursor, email_rate_limit};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::user;
use woad_identity::{Caller, RealmId, TxResult, fail};

use super::kind::EmailKind;
use super::send::{EmailRecipient, EmailRequest, send};

/// The cursor that records the test, because the outbox forgets an email after a week.
const CURSOR_NAME: &str = "test email";

/// The reason why a test email was not queued.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TestEmailError {
    /// The caller has no email address.
    #[error("your account has no email address")]
    MissingAddress,
    /// The rate limit or the outbox rejected the email.
    #[error("no more emails can be sent to this address now")]
    Unavailable,
}

/// Queues a test email to the caller, and returns the address. `random` is used for the email's ID.
///
/// # Errors
/// Inner error: see [`TestEmailError`]; nothing is written then. Outer error: the caller is not an administrator.
pub fn send_test_email(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<String, TestEmailError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let Some(id) = caller.user_id() else { return fail(TestEmailError::MissingAddress) };
    let Some(recipient) = user::get(tx, &realm.key, id)?.and_then(|user| EmailRecipient::from_user(&user.row)) else {
        return fail(TestEmailError::MissingAddress);
    };
    let request = EmailRequest {
        kind: EmailKind::Test,
        recipient: &recipient,
        values: Value::Null,
        topic: "",
        valid_until: None,
    };
    if !email_rate_limit::try_acquire(tx, &realm.key, &recipient.email, caller.ip())?
        || send(tx, realm, &request, random)?.is_err()
    {
        return fail(TestEmailError::Unavailable);
    }
    email_cursor::set(tx, &realm.key, CURSOR_NAME, 0, None)?;
    Ok(TxDecision::Commit(Ok(recipient.email)))
}

/// Returns whether an administrator of the realm has ever sent a test email.
///
/// # Errors
/// When storage fails.
pub fn has_sent_test_email(read: &dyn Read, realm: &RealmId) -> Result<bool, AbortError> {
    Ok(email_cursor::get(read, realm, CURSOR_NAME)?.is_some())
}
