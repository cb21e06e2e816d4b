//! Adds an invited member to the invitation's groups.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, StoredRecord, Tx};
use woad_identity::lifecycle::invitation::Invitations;
use woad_identity::users::group;
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, RecordKey as _, UserId, unchecked};

/// Adds a member to the groups of an invitation and deletes the invitation. Groups that have since been deleted are
/// skipped.
pub(super) fn fulfil(
    tx: &mut Tx<'_>,
    invitation: &StoredRecord<Invitations>,
    user_id: UserId,
    caller: &Caller,
) -> Result<(), AbortError> {
    // The callers have checked the permissions of the inviter or approver.
    let actor = unchecked::elevated_caller(caller);
    for id in invitation.row.groups()? {
        let _ = group::add_member(tx, invitation.realm_id(), user_id, id, None, Provenance::Administrator, &actor)?;
    }
    tx.delete::<Invitations>(&invitation.key)?;
    Ok(())
}

/// Returns the full names of the groups that a member would join through an invitation, including parent groups.
pub(super) fn groups_to_join(
    read: &dyn Read,
    invitation: &StoredRecord<Invitations>,
    member: UserId,
) -> Result<Vec<String>, AbortError> {
    let realm = invitation.realm_id();
    let mut names = BTreeSet::new();
    let memberships = unchecked::group::list_memberships(read, realm, member)?;
    for id in invitation.row.groups()? {
        for group in unchecked::group::load_ancestry(read, realm, id)?.unwrap_or_default() {
            if !memberships.iter().any(|membership| membership.group_id() == group.id()) {
                names.extend(unchecked::group::full_name(read, realm, group.id())?);
            }
        }
    }
    Ok(names.into_iter().collect())
}
