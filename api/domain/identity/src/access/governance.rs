//! Permissions for approval by a second administrator, and for access reviews.

use raft_store_core::{Abort, Read};

use super::caller::Caller;
use super::right::Right;
use super::several::which;
use crate::ids::{GroupId, RealmId, UserId};
use crate::role::Holder;

/// Whether the caller may grant a role that needs approval without a second administrator. Only operators may.
///
/// # Errors
/// As [`which`].
pub fn can_skip_approval(read: &impl Read, realm: &RealmId, caller: &Caller) -> Result<bool, Abort> {
    Ok(which(read, realm, caller, &[Right::Operate])? == [true])
}

/// Whether an administrator may approve a proposal: they are a user who neither proposed the role nor receives it. A client
/// cannot approve, because it could belong to either.
///
/// # Errors
/// As [`which`].
pub fn can_approve(
    read: &impl Read,
    realm: &RealmId,
    caller: &Caller,
    proposer: Option<UserId>,
    holder: Holder,
) -> Result<bool, Abort> {
    let is_independent = caller.person().is_some_and(|user| Some(user) != proposer && Holder::Person(user) != holder);
    Ok(is_independent || can_skip_approval(read, realm, caller)?)
}

/// Whether a reviewer may confirm this holder's access. Reviewers cannot confirm their own.
#[must_use]
pub fn can_confirm_access(caller: &Caller, holder: Holder) -> bool {
    caller.person().map(Holder::Person) != Some(holder)
}

impl Right {
    /// Returns the permission needed to read an access review of a group or, with `None`, of roles.
    #[must_use]
    pub fn for_reading_review(group: Option<GroupId>) -> Self {
        group.map_or(Self::ReadRealm, Self::ReadGroup)
    }

    /// Returns the permission needed to answer an access review of a group or, with `None`, of roles.
    #[must_use]
    pub fn for_answering_review(group: Option<GroupId>) -> Self {
        group.map_or(Self::Administer, Self::ManageGroup)
    }
}
