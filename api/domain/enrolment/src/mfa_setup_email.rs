//! The confirmation email that a user must open before adding their first second factor, where MFA is required of them.

use raft_store_core::{Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::authentication::required_action;
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realms;
use woad_identity::{Caller, TxResult};

use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, send, try_acquire_email_quota};

/// An error from sending the confirmation link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FactorLinkError {
    /// No pending sign-in is waiting for the link.
    #[error("no pending sign-in is waiting for an email")]
    NoPendingSignIn,
    /// Too many emails were sent to this address.
    #[error("too many emails were requested: try again in an hour")]
    RateLimited,
    /// No email can be sent at the moment, or not to this address.
    #[error("no email can be sent at the moment")]
    EmailUnavailable,
}

/// Emails the confirmation link for the pending sign-in with this token.
///
/// # Errors
/// Inner error: see [`FactorLinkError`]; nothing is written in that case.
pub fn send_link(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<(), FactorLinkError> {
    let reject = |error| Ok(TxDecision::NoWrite(Err(error)));
    let sign_in = match required_action::validate(tx, &realm.key, token)? {
        Ok(sign_in) if required_action::needs_email_confirmation(tx, realm, &sign_in)? => sign_in,
        _ => return reject(FactorLinkError::NoPendingSignIn),
    };
    let Some(recipient) = EmailRecipient::from_user(&sign_in.user.row) else {
        return reject(FactorLinkError::EmailUnavailable);
    };
    if !try_acquire_email_quota(tx, &realm.key, &recipient.email, caller.ip())? {
        return reject(FactorLinkError::RateLimited);
    }
    let secret = required_action::create_email_secret(tx, realm, token, &recipient.email)?;
    let email_request = EmailRequest {
        kind: EmailKind::FactorConfirm,
        recipient: &recipient,
        values: json!({
            "user": sign_in.user.row.user_name,
            "link": email::absolute_url(&realm.row, &format!("/login/factor/mail/{secret}")),
            "password_link": email::absolute_url(&realm.row, "/forgotten"),
        }),
        topic: &format!("first-factor/{}", sign_in.user.key.1),
        valid_until: Some(tx.now().plus_ms(required_action::STEP_TIMEOUT_MS)),
    };
    match send(tx, realm, &email_request, random)? {
        Ok(_) => Ok(TxDecision::Commit(Ok(()))),
        Err(_) => reject(FactorLinkError::EmailUnavailable),
    }
}
