//! Ending everything that a person has got so far.

use raft_store_core::{Abort, Tx};

use super::record::UserNotBefore;
use crate::backchannel;
use crate::ids::{RealmId, UserId};

/// Ends a person's sessions, links, codes and tokens, at every replica once this is committed. The clients that they signed in to
/// are told.
pub(crate) fn end_access(tx: &mut Tx<'_>, person: &(RealmId, UserId)) -> Result<(), Abort> {
    tx.touch::<UserNotBefore>(person);
    backchannel::end(tx, person, |_| true)
}
