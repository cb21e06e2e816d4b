//! The secret in the confirmation link, which encodes the user and the new address.

use std::time::Duration;

use raft_store_core::{AbortError, DAY, Read, Revision};
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::lifecycle::email_cursor;
use woad_identity::realms::realm::RealmNotBefore;
use woad_identity::restore::incarnation_of;
use woad_identity::users::user::UserNotBefore;
use woad_identity::{RealmId, UserId};

use super::cursor_name;

/// The lifetime of the link.
pub const LINK_LIFETIME: Duration = DAY;

/// A requested change of email address that has not been confirmed yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingEmailChange {
    /// The user who requested the change.
    pub user_id: UserId,
    /// The new address, as the user typed it.
    pub new_email: String,
}

impl PendingEmailChange {
    /// Signs the change and returns it as a link secret. `revision` is the revision at which it was requested.
    pub(super) fn sign(&self, read: &dyn Read, realm: &RealmId, revision: Revision) -> Result<String, AbortError> {
        let payload = [&self.user_id.0[..], &revision.0.to_be_bytes(), self.new_email.as_bytes()].concat();
        continuation::sign(read, realm, ContinuationKind::EmailChange, &payload)
    }

    fn from_payload(payload: &[u8]) -> Option<(Self, Revision)> {
        let (user_id, rest) = payload.split_first_chunk::<16>()?;
        let (revision, address) = rest.split_first_chunk::<8>()?;
        let address = std::str::from_utf8(address).ok()?.to_owned();
        Some((Self { user_id: UserId(*user_id), new_email: address }, Revision(u64::from_be_bytes(*revision))))
    }
}

/// Returns the change that an emailed link confirms, or `None` if the link was not issued by Woad, has expired, was
/// used, or has been superseded. The link is revoked with the user's sessions when their password changes or they are
/// signed out everywhere. This function changes nothing, because programs such as spam filters open links before users
/// do.
///
/// # Errors
/// When storage fails.
pub fn validate_link(read: &dyn Read, realm: &RealmId, secret: &str) -> Result<Option<PendingEmailChange>, AbortError> {
    let Some(verified) = continuation::verify(read, realm, ContinuationKind::EmailChange, secret, LINK_LIFETIME)?
    else {
        return Ok(None);
    };
    let Some((change, revision)) = PendingEmailChange::from_payload(&verified.payload) else { return Ok(None) };
    let newest = email_cursor::get(read, realm, &cursor_name(change.user_id))?.map(|cursor| cursor.position);
    let not_before =
        read.marker::<UserNotBefore>(&(realm.clone(), change.user_id))?.max(read.marker::<RealmNotBefore>(realm)?);
    let is_valid = newest == Some(revision.0)
        && not_before.is_none_or(|not_before| revision >= not_before)
        && woad_identity::unchecked::restored_at(read, realm)?.is_none_or(|restored| verified.issued_ms >= restored.0)
        && incarnation_of(revision) == incarnation_of(read.revision());
    Ok(is_valid.then_some(change))
}
