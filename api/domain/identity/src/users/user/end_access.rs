//! Revokes everything that has been issued to a user so far.

use raft_store_core::{Abort, Tx};

use super::record::UserNotBefore;
use crate::backchannel;
use crate::ids::{RealmId, UserId};

/// Revokes a user's sessions, links, codes and tokens, on every replica once this commits. The clients that the user
/// signed in to are notified.
pub(crate) fn end_access(tx: &mut Tx<'_>, person: &(RealmId, UserId)) -> Result<(), Abort> {
    tx.touch::<UserNotBefore>(person);
    backchannel::end(tx, person, |_| true)
}
