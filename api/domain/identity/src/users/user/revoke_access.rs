//! Revokes everything that has been issued to a user so far.

use raft_store_core::{AbortError, Tx};

use super::record::UserNotBefore;
use crate::authentication::backchannel_logout;
use crate::ids::{RealmId, UserId};

/// Revokes a user's sessions, links, codes and tokens, on every replica once this commits. The clients that the user
/// signed in to are notified.
pub(crate) fn revoke_access(tx: &mut Tx<'_>, user_key: &(RealmId, UserId)) -> Result<(), AbortError> {
    tx.touch::<UserNotBefore>(user_key);
    backchannel_logout::mark_terminated(tx, user_key, |_| true)
}
