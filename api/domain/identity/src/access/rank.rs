//! Rank checks, which prevent indirect privilege escalation through another user's password, a client, or a group that
//! has a role.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Denied, Read};

use super::caller::Caller;
use super::privileges::{client_privileges, privileges};
use super::right::Right;
use super::standing::Standing;
use super::{Allowed, may};
use crate::app_role::{self, RoleName};
use crate::client::{self, Client};
use crate::group;
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::role::{self, Role};
use crate::user;

/// Maximum number of groups that [`may_rename_group`] checks. Each takes up to three of a transaction's 1024 guards.
const MAX_RENAMED_GROUPS: usize = 200;

/// A holder of privileges that a change could pass to its author, or to a user of the author's choice.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Whose<'a> {
    /// A user. A caller who sets their password, email address, link, certificate or key can impersonate them.
    Person(UserId),
    /// The members of these groups. Adding a user to a group that has a role, or moving or deleting that group, grants
    /// and revokes roles, which is reserved for administrators.
    Groups(&'a [GroupId]),
    /// A client. A caller who sets its secret, keys or redirect URIs can impersonate it.
    Client(&'a Client),
}

/// Checks that a caller has at least the privileges of the given holder. [`may`](super::may) already performs this
/// check for permissions over a user.
///
/// # Errors
/// [`Denied::Outranked`] when the caller has fewer privileges.
pub(crate) fn at_least(read: &impl Read, realm: &RealmId, caller: &Caller, whose: Whose<'_>) -> Result<(), Abort> {
    if Standing::of(read, realm, caller)?.is_at_least(read, realm, whose)? {
        return Ok(());
    }
    Err(Abort::denied(Denied::Outranked))
}

/// Checks that a caller has at least the privileges of a group and of all its descendants, whose full names change with
/// its name. Only an administrator may rename a subtree that is too large to check.
pub(crate) fn may_rename_group(read: &impl Read, realm: &RealmId, caller: &Caller, id: GroupId) -> Result<(), Abort> {
    if Standing::of(read, realm, caller)?.covers(read, realm, &[Role::Administrator])? {
        return Ok(());
    }
    let (mut subtree, mut unvisited) = (Vec::new(), vec![id]);
    while let Some(group) = unvisited.pop() {
        if subtree.len() > MAX_RENAMED_GROUPS {
            return Err(Abort::denied(Denied::Outranked));
        }
        subtree.push(group);
        unvisited.extend(group::subgroups(read, realm, Some(group))?.into_iter().map(|below| below.key.1));
    }
    at_least(read, realm, caller, Whose::Groups(&subtree))
}

/// Checks that a caller may manage a client: they need the permission to manage clients and at least this client's
/// privileges. A client that does not exist has no privileges.
///
/// # Errors
/// As [`may`](super::may).
pub(crate) fn may_manage<'a>(
    read: &impl Read,
    realm: &'a RealmId,
    caller: &'a Caller,
    id: &ClientId,
) -> Result<Allowed<'a>, Abort> {
    let allowed = may(read, realm, caller, Right::ManageClients)?;
    if let Some(client) = client::get(read, realm, id)? {
        at_least(read, realm, caller, Whose::Client(&client.row))?;
    }
    Ok(allowed)
}

/// Whether a caller may manage a client, so that a page offers only permitted actions. Functions that make a change
/// call `may_manage` instead.
///
/// # Errors
/// When the caller's credential is no longer valid, or storage fails.
pub fn manages_client(read: &impl Read, realm: &RealmId, caller: &Caller, id: &ClientId) -> Result<bool, Abort> {
    match may_manage(read, realm, caller, id) {
        Ok(_) => Ok(true),
        Err(abort) if matches!(abort.denial(), Some(Denied::Needs(_) | Denied::Outranked)) => Ok(false),
        Err(abort) => Err(abort),
    }
}

impl Standing {
    /// Whether the caller has at least the holder's privileges. See [`at_least`].
    pub(super) fn is_at_least(&self, read: &impl Read, realm: &RealmId, whose: Whose<'_>) -> Result<bool, Abort> {
        if self.is_plainly_administrator() {
            return Ok(true);
        }
        if let Whose::Groups(groups) = whose
            && !self.may_give(read, realm, &app_role::held::of_groups(read, realm, groups)?)?
        {
            return Ok(false);
        }
        let theirs = whose.roles(read, realm)?;
        Ok(theirs.is_empty() || self.covers(read, realm, &theirs)?)
    }

    /// Whether the caller may grant and revoke these application roles. Administrators may, and so may users who hold
    /// them with no expiry.
    fn may_give(&self, read: &impl Read, realm: &RealmId, roles: &BTreeSet<RoleName>) -> Result<bool, Abort> {
        if roles.is_empty() || self.covers(read, realm, &[Role::Administrator])? {
            return Ok(true);
        }
        match self {
            Self::Session(user, _) | Self::OfPerson { user, .. } => {
                app_role::held::has_for_ever(read, realm, user.key.1, roles)
            }
            Self::Operator | Self::OfClient(_) | Self::OfManager | Self::None => Ok(false),
        }
    }
}

impl Whose<'_> {
    fn roles(self, read: &impl Read, realm: &RealmId) -> Result<Vec<Role>, Abort> {
        match self {
            Self::Person(id) => user::get(read, realm, id)?.map_or(Ok(Vec::new()), |user| privileges(read, &user)),
            Self::Groups(groups) if role::are_given_to(read, realm, groups)? => Ok(vec![Role::Administrator]),
            Self::Groups(_) => Ok(Vec::new()),
            Self::Client(client) => {
                let mut roles = client_privileges(client)?;
                // Such a client needs no consent, not even an administrator's. This is not a privilege of its owners,
                // whose changes clear the flag.
                roles.extend(client.approved_for_everybody.then_some(Role::Administrator));
                Ok(roles)
            }
        }
    }
}
