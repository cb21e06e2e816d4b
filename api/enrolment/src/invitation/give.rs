//! What an invited member gets.

use raft_store_core::{Abort, Stored, Tx};
use woad_identity::invitation::Invitations;
use woad_identity::user::Provenance;
use woad_identity::{Caller, UserId, domain, group};

/// Puts a member into the groups of an invitation, which is used up by that. A group that is gone since is left out.
pub(super) fn fulfil(
    tx: &mut Tx<'_>,
    invitation: &Stored<Invitations>,
    person: UserId,
    caller: &Caller,
) -> Result<(), Abort> {
    // The callers have checked the permissions of the inviter or approver.
    let by = domain::entrusted(caller);
    for id in invitation.row.groups()? {
        let _ = group::add_member(tx, &invitation.key.0, person, id, None, Provenance::Administrator, &by)?;
    }
    tx.delete::<Invitations>(&invitation.key)?;
    Ok(())
}
