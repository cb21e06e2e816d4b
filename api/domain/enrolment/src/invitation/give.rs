//! Adds an invited member to the invitation's groups.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read, Stored, Tx};
use woad_identity::invitation::Invitations;
use woad_identity::user::Provenance;
use woad_identity::{Caller, UserId, domain, group};

/// Adds a member to the groups of an invitation and deletes the invitation. Groups that have since been deleted are
/// skipped.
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

/// Returns the full names of the groups that a member would join through an invitation, including parent groups.
pub(super) fn groups_to_join(
    read: &impl Read,
    invitation: &Stored<Invitations>,
    member: UserId,
) -> Result<Vec<String>, Abort> {
    let (realm, mut names) = (&invitation.key.0, BTreeSet::new());
    let memberships = domain::group::memberships_of(read, realm, member)?;
    for id in invitation.row.groups()? {
        for group in domain::group::chain(read, realm, id)?.unwrap_or_default() {
            if !memberships.iter().any(|membership| membership.key.2 == group.key.1) {
                names.extend(domain::group::full_name(read, realm, group.key.1)?);
            }
        }
    }
    Ok(names.into_iter().collect())
}
