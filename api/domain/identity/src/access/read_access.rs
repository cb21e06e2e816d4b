//! Read access to a realm's data for authorized callers. The functions here fail only when storage fails.

mod listings;

use std::marker::PhantomData;

use raft_store_core::{AbortError, Read, Revision, StoredRecord, Timestamp};

use super::caller::Caller;
use super::source_filter::SourceFilter;
use super::user_summary::summarise_user;
use crate::RecordKey;
use crate::authentication::factor::{self, UserFactors};
use crate::authentication::session::{self, Sessions};
use crate::authentication::trusted_device::{self, TrustedDevice};
use crate::authentication::{password, signin};
use crate::clients::client::registration::{self, ClientRegistration};
use crate::clients::client::{self, Clients};
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::protocols::oauth::exchange;
use crate::protocols::oauth::exchange::policy::ExchangePolicies;
use crate::protocols::oauth::refresh::{self, ActiveRefreshToken, RefreshFamilies};
use crate::protocols::voms::{self, GroupExplanation, Vos};
use crate::references::{Reference, ReferenceTarget, find};
use crate::tokens::consent::{self, ClientAccessList};
use crate::tokens::scope_policy::{self, PolicyId, ScopePolicies};
use crate::tokens::token;
use crate::tokens::token::GrantId;
use crate::users::admin_role::{self, EffectiveRole, RoleGrants};
use crate::users::app_role::{CatalogueCache, EffectiveAppRole};
use crate::users::group::{
    self, EffectiveGroup, GroupManagers, Groups, GroupsOfUser, MembersOfGroup, Membership, Memberships,
};
use crate::users::user::{self, IdentityKey, Provenance, Users};

/// Read access to a realm at one state of the store. Obtained only from [`super::authorize_read`] and
/// [`super::WriteAccess`].
#[derive(Debug)]
pub struct ReadAccess<'a, R: ?Sized> {
    read: &'a dyn Read,
    /// The type of `read`. Only a view offers listings, which a transaction could not guard.
    reader_type: PhantomData<&'a R>,
    realm: &'a RealmId,
    /// Set if the caller is an identity source. Hides the users and groups that are not the source's.
    source_filter: Option<SourceFilter>,
    /// The caller, if they see only a summary of other users.
    group_manager: Option<UserId>,
}

impl<R: ?Sized> Clone for ReadAccess<'_, R> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<R: ?Sized> Copy for ReadAccess<'_, R> {}

impl<'a, R: ?Sized> ReadAccess<'a, R> {
    pub(crate) fn new(read: &'a R, realm: &'a RealmId) -> Self
    where
        R: Read,
    {
        Self { read: read.as_dyn(), reader_type: PhantomData, realm, source_filter: None, group_manager: None }
    }

    /// Restricts the view to the records that this caller may see.
    pub(super) fn for_caller(self, caller: &Caller) -> Self {
        Self { source_filter: SourceFilter::for_caller(caller), ..self }
    }

    /// Limits the records of all other users to their summary.
    pub(super) const fn for_group_manager(self, group_manager: Option<UserId>) -> Self {
        Self { group_manager, ..self }
    }

    /// Whether the caller sees only a summary of other users. A search must then not match the other fields.
    #[must_use]
    pub const fn is_summary_only(self) -> bool {
        self.group_manager.is_some()
    }

    fn filter_users(
        self,
        users: impl IntoIterator<Item = StoredRecord<Users>>,
    ) -> impl Iterator<Item = StoredRecord<Users>> {
        let Self { source_filter: filter, group_manager, .. } = self;
        users.into_iter().filter_map(move |mut user| match filter {
            Some(filter) => filter.filter_user(user),
            None if group_manager.is_some_and(|manager| manager != user.key.1) => {
                user.row = summarise_user(user.row);
                Some(user)
            }
            None => Some(user),
        })
    }

    pub(crate) const fn realm(self) -> &'a RealmId {
        self.realm
    }

    /// Returns the state that is read, unless some users and groups are hidden from the caller.
    pub(crate) fn unfiltered(self) -> Option<&'a dyn Read> {
        self.source_filter.is_none().then_some(self.read)
    }
}

#[expect(clippy::missing_errors_doc, reason = "stated once in the module documentation")]
impl<R: Read + ?Sized> ReadAccess<'_, R> {
    /// Returns the user with this ID.
    pub fn user(self, id: UserId) -> Result<Option<StoredRecord<Users>>, AbortError> {
        Ok(self.filter_users(user::get(self.read, self.realm, id)?).next())
    }

    /// Returns the user with this user name, ignoring case, width and Unicode normal form.
    pub fn user_by_name(self, name: &str) -> Result<Option<StoredRecord<Users>>, AbortError> {
        match self.source_filter {
            Some(filter) => filter.find_user_by_name(self.read, self.realm, name),
            None => Ok(self.filter_users(user::find_by_name(self.read, self.realm, name)?).next()),
        }
    }

    /// Returns the users with this email address: at most one if the realm requires unique addresses.
    pub fn users_by_email(self, email: &str) -> Result<Vec<StoredRecord<Users>>, AbortError> {
        Ok(self.filter_users(user::find_by_email(self.read, self.realm, email)?).collect())
    }

    /// Returns the user that a certificate, SSH key or external account belongs to, given its kind and its two
    /// identifying parts.
    pub fn user_by_identity(self, identity: IdentityKey) -> Result<Option<StoredRecord<Users>>, AbortError> {
        Ok(self.filter_users(user::find_by_identity(self.read, self.realm, identity)?).next())
    }

    /// Returns the users who have this account at another provider, in any equivalent spelling.
    pub fn users_by_equivalent_identity(
        self,
        identity: &user::LinkedIdentity,
    ) -> Result<Vec<StoredRecord<Users>>, AbortError> {
        let holders = crate::unchecked::user::find_by_equivalent_identity(self.read.unguarded(), self.realm, identity)?;
        Ok(self.filter_users(holders.into_iter().map(|(user, _)| user)).collect())
    }

    /// Returns the expiry of the stored proxy of a user's certificate, if it has one that may still be used and the
    /// realm issues proxies.
    pub fn proxy_expiry(
        self,
        user: &StoredRecord<Users>,
        certificate: &user::Certificate,
    ) -> Result<Option<Timestamp>, AbortError> {
        let is_usable = user::stored_proxy::is_usable(self.read, user, certificate)?
            && crate::realms::realm::get(self.read, &user.key.0)?
                .is_some_and(|realm| realm.row.proxy_certificate_seconds != 0);
        Ok(is_usable.then_some(Timestamp(certificate.proxy_expires_ms)))
    }

    /// Returns the administrators who may sign in.
    pub fn administrators(self) -> Result<Vec<StoredRecord<Users>>, AbortError> {
        user::active_administrators(self.read, self.realm)
    }

    /// Returns the revision at which a user's record or memberships last changed.
    pub fn user_revision(self, user: &StoredRecord<Users>) -> Result<Revision, AbortError> {
        Ok(self.read.epoch::<GroupsOfUser>(&user.key)?.map_or(user.revision, |epoch| epoch.max(user.revision)))
    }

    /// Returns the time of a user's last sign-in.
    pub fn last_login(self, user: UserId) -> Result<Option<Timestamp>, AbortError> {
        signin::last_login(self.read, self.realm, user)
    }

    /// Returns a user's recent sign-ins, including failed ones, newest first.
    pub fn recent_sign_ins(self, user: UserId) -> Result<Vec<signin::RecentSignIn>, AbortError> {
        signin::recent::list(self.read, self.realm, user)
    }

    /// Returns the conditions that decide a user's next sign-in.
    pub fn sign_in_status(self, user: &StoredRecord<Users>) -> Result<signin::SignInStatus, AbortError> {
        signin::status(self.read, user)
    }

    /// Whether a user has a password.
    pub fn has_password(self, user: UserId) -> Result<bool, AbortError> {
        Ok(password::load_hash(self.read, self.realm, user)?.is_some())
    }

    /// Returns a user's second factors. Their secrets are sealed or hashed.
    pub fn factors(self, user: UserId) -> Result<UserFactors, AbortError> {
        factor::get(self.read, self.realm, user)
    }

    /// Returns a user's trusted devices, newest first.
    pub fn trusted_devices(self, user: UserId) -> Result<Vec<TrustedDevice>, AbortError> {
        trusted_device::list(self.read, &(self.realm.clone(), user))
    }

    /// Returns a user's valid sessions, most recently used first.
    pub fn sessions(self, user: UserId) -> Result<Vec<StoredRecord<Sessions>>, AbortError> {
        session::list(self.read, self.realm, user)
    }

    /// Returns the clients that have access to a user's data, through a remembered consent or a live refresh family.
    pub fn client_access(self, user: UserId) -> Result<ClientAccessList, AbortError> {
        consent::list_client_access(self.read, self.realm, user)
    }

    /// Returns the group with this ID.
    pub fn group(self, id: GroupId) -> Result<Option<StoredRecord<Groups>>, AbortError> {
        match (group::get(self.read, self.realm, id)?, self.source_filter) {
            (Some(group), Some(filter)) => filter.filter_group(self.read, group),
            (found, _) => Ok(found),
        }
    }

    /// Keeps the items whose user and group are both visible.
    fn filter_visible<T>(
        self,
        items: Vec<T>,
        selector: impl Fn(&T) -> (UserId, GroupId),
    ) -> Result<Vec<T>, AbortError> {
        if self.source_filter.is_none() {
            return Ok(items);
        }
        let mut visible = Vec::new();
        for item in items {
            let (user, group) = selector(&item);
            if self.user(user)?.is_some() && self.group(group)?.is_some() {
                visible.push(item);
            }
        }
        Ok(visible)
    }

    /// Returns the group with this full name, `a/b/c`, ignoring case, width and Unicode normal form.
    pub fn group_by_full_name(self, full_name: &str) -> Result<Option<StoredRecord<Groups>>, AbortError> {
        group::find_by_full_name(self.read, self.realm, full_name)
    }

    /// Returns the direct subgroups of a group, or the top-level groups for `None`, ordered by folded name.
    pub fn subgroups(self, parent: Option<GroupId>) -> Result<Vec<StoredRecord<Groups>>, AbortError> {
        group::list_subgroups(self.read, self.realm, parent)
    }

    /// Returns the groups that a user manages now, whether permanently, temporarily or through a group. Their subgroups
    /// are not included.
    pub fn managed_groups(self, user: UserId) -> Result<Vec<GroupId>, AbortError> {
        admin_role::groups_managed_by(self.read, self.realm, user)
    }

    /// Returns the roles that a user has now, with the group through which they have each.
    pub fn user_roles(self, user: &StoredRecord<Users>) -> Result<Vec<EffectiveRole>, AbortError> {
        admin_role::list_for_user(self.read, self.realm, user)
    }

    /// Returns the application roles that a user has now, ordered by name.
    pub fn user_app_roles(self, user: UserId) -> Result<Vec<EffectiveAppRole>, AbortError> {
        CatalogueCache::new(self.read, self.realm).effective_roles(user, &|_| true)
    }

    /// Returns the roles that all members of a group have.
    pub fn group_roles(self, group: GroupId) -> Result<Vec<EffectiveRole>, AbortError> {
        admin_role::list_for_group(self.read, self.realm, group)
    }

    /// Returns a group's full name, `a/b/c`, or `None` if the group does not exist.
    pub fn full_name(self, id: GroupId) -> Result<Option<String>, AbortError> {
        group::full_name(self.read, self.realm, id)
    }

    /// Returns the revision at which a group's record or members last changed.
    pub fn group_revision(self, group: &StoredRecord<Groups>) -> Result<Revision, AbortError> {
        Ok(self.read.epoch::<MembersOfGroup>(&group.key)?.map_or(group.revision, |epoch| epoch.max(group.revision)))
    }

    /// Returns the groups that a user is in now, ordered by full name.
    pub fn user_groups(self, user: UserId) -> Result<Vec<EffectiveGroup>, AbortError> {
        self.filter_visible(group::effective_groups(self.read, self.realm, user)?, |group| (user, group.id))
    }

    /// Returns all memberships of a user, including those not yet in force because they, or a membership in an ancestor
    /// group, have not started.
    pub fn user_memberships(self, user: UserId) -> Result<Vec<StoredRecord<Memberships>>, AbortError> {
        self.filter_visible(group::list_memberships(self.read, self.realm, user)?, |membership| {
            (user, membership.group_id())
        })
    }

    /// Returns the owners whose status prevents a client from getting the scopes that its owners chose.
    pub fn blocked_owners(self, client: &StoredRecord<Clients>) -> Result<Vec<UserId>, AbortError> {
        token::list_blocked_owners(self.read, client)
    }

    /// Returns everything in the realm's configuration that refers to a target.
    pub fn referrers(self, target: &ReferenceTarget) -> Result<Vec<Reference>, AbortError> {
        find::list_referrers(self.read, self.realm, target)
    }

    /// Returns a user's membership in a group; `None` if the user is being deleted.
    pub fn membership(self, user: UserId, group: GroupId) -> Result<Option<StoredRecord<Memberships>>, AbortError> {
        let stored = self.read.get::<Memberships>(&(self.realm.clone(), user, group))?;
        Ok(if stored.is_some() && self.user(user)?.is_some() { stored } else { None })
    }

    /// Returns the IDs of all members of a group. A transaction that reads them conflicts with any user joining or
    /// leaving.
    pub fn member_ids(self, group: GroupId) -> Result<Vec<UserId>, AbortError> {
        let members = self.read.all::<MembersOfGroup>(&(self.realm.clone(), group))?;
        // An identity source must not remove members who were added locally.
        let is_visible =
            |row: &Membership| self.source_filter.is_none() || row.provenance == Provenance::IdentitySource.to_stored();
        Ok(members.into_iter().filter(|member| is_visible(&member.row)).map(|member| member.user_id()).collect())
    }

    /// Returns the permanent managers of a group, ordered by user ID.
    pub fn managers(self, group: GroupId) -> Result<Vec<StoredRecord<GroupManagers>>, AbortError> {
        group::list_managers(self.read, self.realm, group)
    }

    /// Returns the assignments that make users managers of a group temporarily or through another group.
    pub fn assigned_managers(self, group: GroupId) -> Result<Vec<StoredRecord<RoleGrants>>, AbortError> {
        admin_role::list_manager_grants(self.read, self.realm, group)
    }

    /// Returns the client with this ID.
    pub fn client(self, id: &ClientId) -> Result<Option<StoredRecord<Clients>>, AbortError> {
        client::get(self.read, self.realm, id)
    }

    /// Returns the users who own a client.
    pub fn owners(self, client: &ClientId) -> Result<Vec<UserId>, AbortError> {
        registration::list_owners(self.read, self.realm, client)
    }

    /// Returns the clients that a user owns.
    pub fn owned_clients(self, user: UserId) -> Result<Vec<ClientId>, AbortError> {
        registration::list_owned_clients(self.read, self.realm, user)
    }

    /// Returns a client's registration record, or `None` if an operator created the client.
    pub fn registration(self, client: &ClientId) -> Result<Option<ClientRegistration>, AbortError> {
        registration::load_registration(self.read, self.realm, client)
    }

    /// Returns the refresh token of a grant.
    pub fn refresh_token(self, id: GrantId) -> Result<Option<ActiveRefreshToken>, AbortError> {
        refresh::find_by_grant(self.read, self.realm, id)
    }

    /// Returns the refresh tokens that a user granted to clients, excluding those that services obtained by token
    /// exchange.
    pub fn user_refresh_tokens(self, user: UserId) -> Result<Vec<ActiveRefreshToken>, AbortError> {
        refresh::list_for_user(self.read, self.realm, user)
    }

    /// Returns the refresh token of a family, or `None` if its grant is no longer valid.
    pub fn active_refresh_token(
        self,
        family: StoredRecord<RefreshFamilies>,
    ) -> Result<Option<ActiveRefreshToken>, AbortError> {
        refresh::validate_family(self.read, self.realm, family)
    }

    /// Returns the scope policy with this ID.
    pub fn policy(self, id: PolicyId) -> Result<Option<StoredRecord<ScopePolicies>>, AbortError> {
        scope_policy::get(self.read, self.realm, id)
    }

    /// Returns the groups of one of this realm's VOs that a user is in now, with their FQANs.
    pub fn user_fqans(self, vo: &StoredRecord<Vos>, user: UserId) -> Result<Vec<GroupExplanation>, AbortError> {
        if vo.key.0 == *self.realm { voms::explain(self.read, vo, user) } else { Ok(Vec::new()) }
    }

    /// Returns all scope policies, ordered by ID.
    pub fn policies(self) -> Result<Vec<StoredRecord<ScopePolicies>>, AbortError> {
        scope_policy::list(self.read, self.realm)
    }

    /// Returns all exchange policies, ordered by ID.
    pub fn exchange_policies(self) -> Result<Vec<StoredRecord<ExchangePolicies>>, AbortError> {
        exchange::policy::list(self.read, self.realm)
    }
}
