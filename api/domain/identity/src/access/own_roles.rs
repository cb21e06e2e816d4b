//! Users cannot extend their own roles, and a temporary administrator cannot give themselves a role that outlasts their own.

use raft_store_core::{Abort, Denied, Read};

use super::caller::Caller;
use crate::app_role::{self, Catalogues};
use crate::group::Memberships;
use crate::ids::{GroupId, RealmId, UserId};
use crate::role::{self, AnyRole, Holder, Role};
use crate::user;

/// Converts a stored end time, in which zero means "never", into a comparable value.
const fn expiry(ends_ms: u64) -> u64 {
    if ends_ms == 0 { u64::MAX } else { ends_ms }
}

/// The roles that a user has now, with the [`expiry`] of each assignment.
pub(crate) struct CurrentRoles(Vec<(AnyRole, u64)>);

impl CurrentRoles {
    fn read(read: &impl Read, realm: &RealmId, id: UserId) -> Result<Self, Abort> {
        let user = user::get(read, realm, id)?.ok_or_else(|| Abort::denied(Denied::Ended))?;
        let administrative = role::of_person(read, realm, &user)?.into_iter();
        let administrative = administrative.map(|held| (AnyRole::Administrative(held.role), expiry(held.ends_ms)));
        let of_applications = Catalogues::new(read, realm).held_by(id, &|_| true)?.into_iter();
        let of_applications = of_applications.map(|held| (AnyRole::Application(held.role), expiry(held.ends_ms)));
        Ok(Self(administrative.chain(of_applications).collect()))
    }

    /// Loads the caller's roles if the caller is one of these users. Call this before changing anything.
    pub(crate) fn of_caller_among(
        read: &impl Read,
        realm: &RealmId,
        caller: &Caller,
        users: impl IntoIterator<Item = UserId>,
    ) -> Result<Option<Self>, Abort> {
        let id = caller.person().filter(|id| users.into_iter().any(|user| user == *id));
        id.map(|id| Self::read(read, realm, id)).transpose()
    }

    /// Checks that these memberships, each with its end time, extend none of the roles.
    pub(crate) fn check_memberships(
        &self,
        read: &impl Read,
        realm: &RealmId,
        memberships: impl Iterator<Item = (GroupId, u64)>,
    ) -> Result<(), Abort> {
        let mut catalogues = Catalogues::new(read, realm);
        for (group, member_until) in memberships {
            let administrative = role::of_group(read, realm, group)?.into_iter();
            let mut roles: Vec<_> =
                administrative.map(|held| (AnyRole::Administrative(held.role), held.ends_ms)).collect();
            for given in app_role::held::given_to(read, realm, Holder::Group(group))? {
                if catalogues.live(&given.key.2, given.row.born)?.is_some() {
                    roles.push((AnyRole::Application(given.key.2), given.row.ends_ms));
                }
            }
            if roles.iter().any(|(role, ends_ms)| self.is_extended_by(role, expiry(*ends_ms).min(expiry(member_until))))
            {
                return Err(Abort::denied(Denied::Outranked));
            }
        }
        Ok(())
    }

    fn expiry_of(&self, role: &AnyRole) -> Option<u64> {
        self.0.iter().filter(|(held, _)| held == role).map(|(_, expiry)| *expiry).max()
    }

    /// Whether the role would last longer than it does now or, if it is new, longer than the user is an administrator.
    fn is_extended_by(&self, role: &AnyRole, new_expiry: u64) -> bool {
        let limit = self.expiry_of(role).or_else(|| self.expiry_of(&AnyRole::Administrative(Role::Administrator)));
        limit.is_some_and(|limit| new_expiry > limit)
    }
}

/// Whether granting a role until `ends_ms` (zero for no expiry) would extend the caller's own roles.
///
/// # Errors
/// When storage fails.
pub fn extends_own_role(
    read: &impl Read,
    realm: &RealmId,
    caller: &Caller,
    (role, holder): (&AnyRole, Holder),
    ends_ms: u64,
) -> Result<bool, Abort> {
    let Some(id) = caller.person() else { return Ok(false) };
    let holder_ends_ms = match holder {
        Holder::Person(user) => (user == id).then_some(0),
        Holder::Group(group) => read.get::<Memberships>(&(realm.clone(), id, group))?.map(|stored| stored.row.ends_ms),
    };
    let Some(holder_ends_ms) = holder_ends_ms else { return Ok(false) };
    let (current, new_expiry) = (CurrentRoles::read(read, realm, id)?, expiry(ends_ms).min(expiry(holder_ends_ms)));
    // A permanent administrator must be able to manage the roles of a group that they happen to be in.
    let is_permanent = current.expiry_of(&AnyRole::Administrative(Role::Administrator)) == Some(u64::MAX);
    Ok(!(is_permanent && matches!(holder, Holder::Group(_))) && current.is_extended_by(role, new_expiry))
}

/// Checks that granting a user a role with no expiry does not extend the caller's own roles.
pub(crate) fn may_grant_permanently(
    read: &impl Read,
    realm: &RealmId,
    caller: &Caller,
    (role, user): (Role, UserId),
) -> Result<(), Abort> {
    if extends_own_role(read, realm, caller, (&AnyRole::Administrative(role), Holder::Person(user)), 0)? {
        return Err(Abort::denied(Denied::Outranked));
    }
    Ok(())
}
