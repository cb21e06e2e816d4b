//! Asks one user to sign the AUP again.

use raft_store_core::{StoredRecord, Tx, TxDecision};
use woad_identity::events::outbox::Priority;
use woad_identity::lifecycle::aup::{self, SignAupError};
use woad_identity::realms::realm::Realms;
use woad_identity::users::user::Users;
use woad_identity::{Caller, TxResult, UserId};

use super::{AupNotice, send_notice};

/// Requires a user to [sign again](aup::require_new_signature) and notifies them by email. If no email can be queued,
/// they find out at their next sign-in. `random` is used for the email's ID.
///
/// # Errors
/// Inner error: see [`SignAupError`]; nothing is written in that case.
pub fn request_signature(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: UserId,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, SignAupError> {
    let result = aup::require_new_signature(tx, &realm.key, user, caller)?;
    if let TxDecision::Commit(Ok(user)) = &result
        && !user.row.service_account
    {
        let _ignored_email_error =
            send_notice(tx, realm, user, AupNotice::SignatureRequired { deadline_ms: None }, Priority::Urgent, random)?;
    }
    Ok(result)
}
