//! Who may invite, and decide who uses an invitation.

use raft_store_core::{Abort, Read, Tx};
use woad_identity::access::Caller;
use woad_identity::invitation::Invitation;
use woad_identity::{GroupId, RealmId, UserId, domain, group};

pub(super) use crate::registration::may_let_in;

fn is_allowed<T>(check: Result<T, Abort>) -> Result<bool, Abort> {
    match check {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

/// Whether a caller may let others into these groups.
pub(super) fn lets_in(read: &impl Read, realm: &RealmId, groups: &[GroupId], caller: &Caller) -> Result<bool, Abort> {
    is_allowed(may_let_in(read, realm, groups, caller))
}

/// Whether the inviter could still issue the invitation and, for an existing `member`, add them to its groups.
pub(super) fn is_authorized(
    tx: &Tx<'_>,
    realm: &RealmId,
    invitation: &Invitation,
    member: Option<UserId>,
) -> Result<bool, Abort> {
    let Some(inviter) = invitation.inviter()? else { return Ok(true) };
    let (inviter, groups) = (domain::inviter(realm, inviter), invitation.groups()?);
    Ok(lets_in(tx, realm, &groups, &inviter)?
        && is_allowed(member.map_or(Ok(()), |member| group::may_add_member(tx, realm, member, &groups, &inviter)))?)
}
