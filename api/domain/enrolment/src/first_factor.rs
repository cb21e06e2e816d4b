//! The confirmation email that a user must open before adding their first second factor, where MFA is required of them.

use raft_store_core::{Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::opaque::TokenHash;
use woad_identity::realm::Realms;
use woad_identity::{Caller, Decided, pending};

use crate::letter::{self, Letter, Mailing, To, may_cause_mail, send};

/// An error from sending the confirmation link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotMailed {
    /// No pending sign-in is waiting for the link.
    #[error("no pending sign-in is waiting for an email")]
    NoPending,
    /// Too many emails were sent to this address.
    #[error("too many emails were requested: try again in an hour")]
    TooMany,
    /// No email can be sent at the moment, or not to this address.
    #[error("no email can be sent at the moment")]
    TryLater,
}

/// Emails the confirmation link for the pending sign-in with this token.
///
/// # Errors
/// Inner: see [`NotMailed`]; nothing is written in that case.
pub fn mail(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<(), NotMailed> {
    let refuse = |error| Ok(TxDecision::NoWrite(Err(error)));
    let waiting = match pending::look(tx, &realm.key, token)? {
        Ok(waiting) if pending::waits_for_mail(tx, realm, &waiting)? => waiting,
        _ => return refuse(NotMailed::NoPending),
    };
    let Some(to) = To::person(&waiting.user.row) else { return refuse(NotMailed::TryLater) };
    if !may_cause_mail(tx, &realm.key, &to.address, caller.address())? {
        return refuse(NotMailed::TooMany);
    }
    let secret = pending::mail_secret(tx, realm, token, &to.address)?;
    let mailing = Mailing {
        letter: Letter::FactorConfirm,
        to: &to,
        values: json!({
            "user": waiting.user.row.user_name,
            "link": letter::address(&realm.row, &format!("/login/factor/mail/{secret}")),
            "password_link": letter::address(&realm.row, "/forgotten"),
        }),
        topic: &format!("first-factor/{}", waiting.user.key.1),
        valid_until: Some(tx.now().plus_ms(pending::STEP_MS)),
    };
    match send(tx, realm, &mailing, random)? {
        Ok(_) => Ok(TxDecision::Commit(Ok(()))),
        Err(_) => refuse(NotMailed::TryLater),
    }
}
