//! Revokes everything that has been issued to a user so far.

use raft_store_core::{AbortError, Read, Revision, Tx};

use super::record::UserNotBefore;
use crate::authentication::backchannel_logout;
use crate::ids::{RealmId, UserId};
use crate::realms::realm::RealmNotBefore;

/// Revokes a user's sessions, links, codes and tokens, on every replica once this commits. The clients that the user
/// signed in to are notified.
pub(crate) fn revoke_access(tx: &mut Tx<'_>, user_key: &(RealmId, UserId)) -> Result<(), AbortError> {
    tx.touch::<UserNotBefore>(user_key);
    backchannel_logout::mark_terminated(tx, user_key, |_| true)
}

/// Whether the access of a user, or of their whole realm, was revoked after something was created at this revision.
///
/// # Errors
/// When storage fails.
pub fn is_revoked_since(read: &dyn Read, user_key: &(RealmId, UserId), created: Revision) -> Result<bool, AbortError> {
    Ok(read.marker::<UserNotBefore>(user_key)?.max(read.marker::<RealmNotBefore>(&user_key.0)?) > Some(created))
}
