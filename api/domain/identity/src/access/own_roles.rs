//! Users cannot extend their own roles, and a temporary administrator cannot give themselves a role that outlasts their
//! own.

use raft_store_core::{AbortError, PermissionDenial, Read};

use super::caller::Caller;
use crate::ids::{GroupId, RealmId, UserId};
use crate::mutant::Mutant;
use crate::users::admin_role::{self, AnyRole, Role, RoleHolder};
use crate::users::app_role::{self, CatalogueCache};
use crate::users::group::Memberships;
use crate::users::user;

/// Converts a stored end time, in which zero means "never", into a comparable value.
const fn comparable_end_time(expires_ms: u64) -> u64 {
    if expires_ms == 0 { u64::MAX } else { expires_ms }
}

/// The roles that a user has now, with the [`comparable_end_time`] of each assignment.
pub(crate) struct CurrentRoles(Vec<(AnyRole, u64)>);

impl CurrentRoles {
    fn load(read: &dyn Read, realm: &RealmId, id: UserId) -> Result<Self, AbortError> {
        let user =
            user::get(read, realm, id)?.ok_or_else(|| AbortError::denied(PermissionDenial::CredentialInvalid))?;
        let administrative = admin_role::list_for_user(read, realm, &user)?.into_iter();
        let administrative =
            administrative.map(|held| (AnyRole::Administrative(held.role), comparable_end_time(held.expires_ms)));
        let application_roles = CatalogueCache::new(read, realm).effective_roles(id, &|_| true)?.into_iter();
        let application_roles =
            application_roles.map(|held| (AnyRole::Application(held.role), comparable_end_time(held.expires_ms)));
        Ok(Self(administrative.chain(application_roles).collect()))
    }

    /// Loads the caller's roles if the caller is one of these users. Call this before changing anything.
    pub(crate) fn load_if_caller_among(
        read: &dyn Read,
        realm: &RealmId,
        caller: &Caller,
        users: impl IntoIterator<Item = UserId>,
    ) -> Result<Option<Self>, AbortError> {
        let id = caller.user_id().filter(|id| users.into_iter().any(|user| user == *id));
        id.map(|id| Self::load(read, realm, id)).transpose()
    }

    /// Checks that these memberships, each with its end time, extend none of the roles.
    pub(crate) fn check_memberships(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        memberships: impl Iterator<Item = (GroupId, u64)>,
    ) -> Result<(), AbortError> {
        let mut catalogues = CatalogueCache::new(read, realm);
        for (group, member_until) in memberships {
            let administrative = admin_role::list_for_group(read, realm, group)?.into_iter();
            let mut roles: Vec<_> =
                administrative.map(|held| (AnyRole::Administrative(held.role), held.expires_ms)).collect();
            for assignment in app_role::effective::list_assignments(read, realm, RoleHolder::Group(group))? {
                let (_, _, role) = assignment.key;
                if catalogues.find_live_role(&role, assignment.row.created_revision)?.is_some() {
                    roles.push((AnyRole::Application(role), assignment.row.expires_ms));
                }
            }
            if roles.iter().any(|(role, expires_ms)| {
                self.is_extended_by(role, comparable_end_time(*expires_ms).min(comparable_end_time(member_until)))
            }) {
                return Err(AbortError::denied(PermissionDenial::Outranked));
            }
        }
        Ok(())
    }

    fn role_expiry(&self, role: &AnyRole) -> Option<u64> {
        self.0.iter().filter(|(held, _)| held == role).map(|(_, expiry)| *expiry).max()
    }

    /// Whether the role would last longer than it does now or, if it is new, longer than the user is an administrator.
    fn is_extended_by(&self, role: &AnyRole, new_expiry: u64) -> bool {
        if Mutant::OwnRoleExtended.is_active() {
            return false;
        }
        let limit = self.role_expiry(role).or_else(|| self.role_expiry(&AnyRole::Administrative(Role::Administrator)));
        limit.is_some_and(|limit| new_expiry > limit)
    }
}

/// Whether granting a role until `expires_ms` (zero for no expiry) would extend the caller's own roles.
///
/// # Errors
/// When storage fails.
pub fn extends_own_role(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    role: &AnyRole,
    holder: RoleHolder,
    expires_ms: u64,
) -> Result<bool, AbortError> {
    let Some(id) = caller.user_id() else { return Ok(false) };
    let holder_expires_ms = match holder {
        RoleHolder::User(user) => (user == id).then_some(0),
        RoleHolder::Group(group) => {
            read.get::<Memberships>(&(realm.clone(), id, group))?.map(|stored| stored.row.expires_ms)
        }
    };
    let Some(holder_expires_ms) = holder_expires_ms else { return Ok(false) };
    let current = CurrentRoles::load(read, realm, id)?;
    let new_expiry = comparable_end_time(expires_ms).min(comparable_end_time(holder_expires_ms));
    // A permanent administrator must be able to manage the roles of a group that they happen to be in.
    let is_permanent = current.role_expiry(&AnyRole::Administrative(Role::Administrator)) == Some(u64::MAX);
    Ok(!(is_permanent && matches!(holder, RoleHolder::Group(_))) && current.is_extended_by(role, new_expiry))
}

/// Checks that granting a user a role with no expiry does not extend the caller's own roles.
pub(crate) fn authorize_permanent_grant(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    role: Role,
    user: UserId,
) -> Result<(), AbortError> {
    if extends_own_role(read, realm, caller, &AnyRole::Administrative(role), RoleHolder::User(user), 0)? {
        return Err(AbortError::denied(PermissionDenial::Outranked));
    }
    Ok(())
}
