//! Read access to a realm's data for authorized callers. The functions here fail only when storage fails.

use raft_store_core::{Abort, Chain, Read, Revision, Stored, Timestamp, View};

use super::caller::Caller;
use super::range::Range;
use super::user_summary::summary;
use crate::audit::{self, Found, Search};
use crate::client::registration::{self, Registration};
use crate::client::{self, Clients};
use crate::consent::{self, Accesses};
use crate::exchange::policy::ExchangePolicies;
use crate::factor::{self, Factors};
use crate::group::{self, GroupManagers, GroupOf, Groups, GroupsOfUser, MembersOfGroup, Membership, Memberships};
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::policy::{self, PolicyId, ScopePolicies};
use crate::references::{Reference, Target, find};
use crate::refresh::{self, LiveRefresh, RefreshFamilies};
use crate::restore::{self, HeldEndDates, HeldRoleEnds, HeldStatus};
use crate::role::{self, AnyRole, GivenRoles, Held, Holder, Role};
use crate::session::{self, Sessions};
use crate::token::GrantId;
use crate::user::{self, CertificateIdentity, DistinguishedName, Provenance, Users};
use crate::voms::{self, Fqan, GroupExplained, Members, NoMembers, Vos};
use crate::{exchange, password, signin, token};

/// Read access to a realm at one state of the store. Obtained only from [`super::see`] and [`super::Allowed`].
#[derive(Debug)]
pub struct Seen<'a, R> {
    read: &'a R,
    realm: &'a RealmId,
    /// Set if the caller is an identity source. Hides the users and groups that are not the source's.
    range: Option<Range>,
    /// The caller, if they see only a summary of other users.
    group_manager: Option<UserId>,
}

impl<R> Clone for Seen<'_, R> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<R> Copy for Seen<'_, R> {}

impl<'a, R> Seen<'a, R> {
    pub(crate) const fn new(read: &'a R, realm: &'a RealmId) -> Self {
        Self { read, realm, range: None, group_manager: None }
    }

    /// Restricts the view to the records that this caller may see.
    pub(super) fn by(self, caller: &Caller) -> Self {
        Self { range: Range::of(caller), ..self }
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

    fn within(self, people: impl IntoIterator<Item = Stored<Users>>) -> impl Iterator<Item = Stored<Users>> {
        let Self { range, group_manager, .. } = self;
        people.into_iter().filter_map(move |mut person| match range {
            Some(range) => range.person(person),
            None if group_manager.is_some_and(|manager| manager != person.key.1) => {
                person.row = summary(person.row);
                Some(person)
            }
            None => Some(person),
        })
    }

    pub(crate) const fn realm(self) -> &'a RealmId {
        self.realm
    }
}

#[expect(clippy::missing_errors_doc, reason = "stated once in the module documentation")]
impl<R: Read> Seen<'_, R> {
    /// Returns the user with this id.
    pub fn user(self, id: UserId) -> Result<Option<Stored<Users>>, Abort> {
        Ok(self.within(user::get(self.read, self.realm, id)?).next())
    }

    /// Returns the user with this user name, ignoring case, width and Unicode normal form.
    pub fn user_by_name(self, name: &str) -> Result<Option<Stored<Users>>, Abort> {
        match self.range {
            Some(range) => range.by_name(self.read, self.realm, name),
            None => Ok(self.within(user::by_name(self.read, self.realm, name)?).next()),
        }
    }

    /// Returns the users with this email address: at most one if the realm requires unique addresses.
    pub fn users_by_email(self, email: &str) -> Result<Vec<Stored<Users>>, Abort> {
        Ok(self.within(user::by_email(self.read, self.realm, email)?).collect())
    }

    /// Returns the user that a certificate, SSH key or external account belongs to, given its kind and its two
    /// identifying parts.
    pub fn user_by_identity(self, identity: (u8, String, String)) -> Result<Option<Stored<Users>>, Abort> {
        Ok(self.within(user::by_identity(self.read, self.realm, identity)?).next())
    }

    /// Returns the administrators who may sign in.
    pub fn administrators(self) -> Result<Vec<Stored<Users>>, Abort> {
        user::active_administrators(self.read, self.realm)
    }

    /// Returns the revision at which a user's record or memberships last changed.
    pub fn user_revision(self, user: &Stored<Users>) -> Result<Revision, Abort> {
        Ok(self.read.epoch::<GroupsOfUser>(&user.key)?.map_or(user.revision, |epoch| epoch.max(user.revision)))
    }

    /// Returns the time of a user's last sign-in.
    pub fn last_login(self, user: UserId) -> Result<Option<Timestamp>, Abort> {
        signin::last_login(self.read, self.realm, user)
    }

    /// Whether a user has a password.
    pub fn has_password(self, user: UserId) -> Result<bool, Abort> {
        Ok(password::stored(self.read, self.realm, user)?.is_some())
    }

    /// Returns a user's second factors. Their secrets are sealed or hashed.
    pub fn factors(self, user: UserId) -> Result<Factors, Abort> {
        factor::get(self.read, self.realm, user)
    }

    /// Returns a user's valid sessions, most recently used first.
    pub fn sessions(self, user: UserId) -> Result<Vec<Stored<Sessions>>, Abort> {
        session::list(self.read, self.realm, user)
    }

    /// Returns the clients that have access to a user's data, through a remembered consent or a live refresh family.
    pub fn accesses(self, user: UserId) -> Result<Accesses, Abort> {
        consent::accesses(self.read, self.realm, user)
    }

    /// Returns the group with this id.
    pub fn group(self, id: GroupId) -> Result<Option<Stored<Groups>>, Abort> {
        match (group::get(self.read, self.realm, id)?, self.range) {
            (Some(group), Some(range)) => range.group(self.read, group),
            (found, _) => Ok(found),
        }
    }

    /// Keeps the items whose user and group are both visible.
    fn seen_of<T>(self, all: Vec<T>, of: impl Fn(&T) -> (UserId, GroupId)) -> Result<Vec<T>, Abort> {
        if self.range.is_none() {
            return Ok(all);
        }
        let mut seen = Vec::new();
        for one in all {
            let (user, group) = of(&one);
            if self.user(user)?.is_some() && self.group(group)?.is_some() {
                seen.push(one);
            }
        }
        Ok(seen)
    }

    /// Returns the group with this full name, `a/b/c`, ignoring case, width and Unicode normal form.
    pub fn group_by_full_name(self, full_name: &str) -> Result<Option<Stored<Groups>>, Abort> {
        group::by_full_name(self.read, self.realm, full_name)
    }

    /// Returns the direct subgroups of a group, or the top-level groups for `None`, ordered by folded name.
    pub fn subgroups(self, parent: Option<GroupId>) -> Result<Vec<Stored<Groups>>, Abort> {
        group::subgroups(self.read, self.realm, parent)
    }

    /// Returns the groups that a user manages now, whether permanently, temporarily or through a group. Their subgroups
    /// are not included.
    pub fn managed_by(self, user: UserId) -> Result<Vec<GroupId>, Abort> {
        role::groups_managed_by(self.read, self.realm, user)
    }

    /// Returns the roles that a user has now, with the group through which they have each.
    pub fn roles_of(self, user: &Stored<Users>) -> Result<Vec<Held>, Abort> {
        role::of_person(self.read, self.realm, user)
    }

    /// Returns the roles that all members of a group have.
    pub fn roles_of_group(self, group: GroupId) -> Result<Vec<Held>, Abort> {
        role::of_group(self.read, self.realm, group)
    }

    /// Returns a group's full name, `a/b/c`, or `None` if the group does not exist.
    pub fn full_name(self, id: GroupId) -> Result<Option<String>, Abort> {
        group::full_name(self.read, self.realm, id)
    }

    /// Returns the revision at which a group's record or members last changed.
    pub fn group_revision(self, group: &Stored<Groups>) -> Result<Revision, Abort> {
        Ok(self.read.epoch::<MembersOfGroup>(&group.key)?.map_or(group.revision, |epoch| epoch.max(group.revision)))
    }

    /// Returns the groups that a user is in now, ordered by full name.
    pub fn groups_of(self, user: UserId) -> Result<Vec<GroupOf>, Abort> {
        self.seen_of(group::groups_of(self.read, self.realm, user)?, |group| (user, group.id))
    }

    /// Returns all memberships of a user, including those not yet in force because they, or a membership in an ancestor
    /// group, have not started.
    pub fn memberships_of(self, user: UserId) -> Result<Vec<Stored<Memberships>>, Abort> {
        self.seen_of(group::memberships_of(self.read, self.realm, user)?, |one| (user, one.key.2))
    }

    /// Returns the owners whose status prevents a client from getting the scopes that its owners chose.
    pub fn blocked_owners(self, client: &Stored<Clients>) -> Result<Vec<UserId>, Abort> {
        token::blocked_owners(self.read, client)
    }

    /// Returns everything in the realm's configuration that refers to a target.
    pub fn referrers(self, target: &Target) -> Result<Vec<Reference>, Abort> {
        find::referrers(self.read, self.realm, target)
    }

    /// Returns a user's membership in a group; `None` if the user is being deleted.
    pub fn membership(self, user: UserId, group: GroupId) -> Result<Option<Stored<Memberships>>, Abort> {
        let stored = self.read.get::<Memberships>(&(self.realm.clone(), user, group))?;
        Ok(if stored.is_some() && self.user(user)?.is_some() { stored } else { None })
    }

    /// Returns the ids of all members of a group. A transaction that reads them conflicts with any user joining or
    /// leaving.
    pub fn member_ids(self, group: GroupId) -> Result<Vec<UserId>, Abort> {
        let members = self.read.all::<MembersOfGroup>(&(self.realm.clone(), group))?;
        // An identity source must not remove members who were added locally.
        let is_seen = |row: &Membership| self.range.is_none() || row.provenance == Provenance::Upstream.stored();
        Ok(members.into_iter().filter(|member| is_seen(&member.row)).map(|member| member.key.1).collect())
    }

    /// Returns the permanent managers of a group, ordered by user id.
    pub fn managers(self, group: GroupId) -> Result<Vec<Stored<GroupManagers>>, Abort> {
        group::managers(self.read, self.realm, group)
    }

    /// Returns the assignments that make users managers of a group temporarily or through another group.
    pub fn given_managers(self, group: GroupId) -> Result<Vec<Stored<GivenRoles>>, Abort> {
        role::over_group(self.read, self.realm, group)
    }

    /// Returns the client with this id.
    pub fn client(self, id: &ClientId) -> Result<Option<Stored<Clients>>, Abort> {
        client::get(self.read, self.realm, id)
    }

    /// Returns the users who own a client.
    pub fn owners(self, client: &ClientId) -> Result<Vec<UserId>, Abort> {
        registration::owners(self.read, self.realm, client)
    }

    /// Returns the clients that a user owns.
    pub fn clients_of(self, user: UserId) -> Result<Vec<ClientId>, Abort> {
        registration::clients_of(self.read, self.realm, user)
    }

    /// Returns a client's registration record, or `None` if an operator created the client.
    pub fn registration(self, client: &ClientId) -> Result<Option<Registration>, Abort> {
        registration::registration(self.read, self.realm, client)
    }

    /// Returns the refresh token of a grant.
    pub fn refresh_token(self, id: GrantId) -> Result<Option<LiveRefresh>, Abort> {
        refresh::one(self.read, self.realm, id)
    }

    /// Returns the refresh tokens that a user granted to clients, excluding those that services obtained by token
    /// exchange.
    pub fn refresh_tokens_of(self, user: UserId) -> Result<Vec<LiveRefresh>, Abort> {
        refresh::of_user(self.read, self.realm, user)
    }

    /// Returns the refresh token of a family, or `None` if its grant is no longer valid.
    pub fn live_refresh(self, family: Stored<RefreshFamilies>) -> Result<Option<LiveRefresh>, Abort> {
        refresh::live(self.read, self.realm, family)
    }

    /// Returns the scope policy with this id.
    pub fn policy(self, id: PolicyId) -> Result<Option<Stored<ScopePolicies>>, Abort> {
        policy::get(self.read, self.realm, id)
    }

    /// Returns the groups of one of this realm's VOs that a user is in now, with their FQANs.
    pub fn fqans_of(self, vo: &Stored<Vos>, user: UserId) -> Result<Vec<GroupExplained>, Abort> {
        if vo.key.0 == *self.realm { voms::explain(self.read, vo, user) } else { Ok(Vec::new()) }
    }

    /// Returns all scope policies, ordered by id.
    pub fn policies(self) -> Result<Vec<Stored<ScopePolicies>>, Abort> {
        policy::list(self.read, self.realm)
    }

    /// Returns all exchange policies, ordered by id.
    pub fn exchange_policies(self) -> Result<Vec<Stored<ExchangePolicies>>, Abort> {
        exchange::policy::list(self.read, self.realm)
    }
}

/// Listings. Available only on views: they do not guard what they read, so a transaction could not rely on them.
#[expect(clippy::missing_errors_doc, reason = "stated once in the module documentation")]
impl Seen<'_, View<'_>> {
    /// Lists at most `limit` users after `after`, ordered by id.
    pub fn users(self, after: Option<UserId>, limit: usize) -> Result<Vec<Stored<Users>>, Abort> {
        let Some(range) = self.range else {
            return Ok(self.within(user::list(self.read, self.realm, after, limit)?).collect());
        };
        Ok(self.within(user::managed::of_manager(self.read, self.realm, &range.manager()?, after, limit)?).collect())
    }

    /// Returns the users with this external ID, which a provisioning client assigned.
    pub fn users_by_external_id(self, id: &str) -> Result<Vec<Stored<Users>>, Abort> {
        Ok(self.within(user::by_external_id(self.read, self.realm, id)?).collect())
    }

    /// Lists at most `limit` groups after `after`, ordered by id.
    pub fn groups(self, after: Option<GroupId>, limit: usize) -> Result<Vec<Stored<Groups>>, Abort> {
        match self.range {
            Some(range) => range.groups(self.read, self.realm, after, limit),
            None => group::list(self.read, self.realm, after, limit),
        }
    }

    /// Returns the groups with this external ID, which a provisioning client assigned.
    pub fn groups_by_external_id(self, id: &str) -> Result<Vec<Stored<Groups>>, Abort> {
        let found = group::by_external_id(self.read, self.realm, id)?;
        let Some(range) = self.range else { return Ok(found) };
        found.into_iter().filter_map(|group| range.group(self.read, group).transpose()).collect()
    }

    /// Lists at most `limit` memberships of a group after `after`, ordered by user id, including those that have not
    /// started. Omits users who are being deleted.
    pub fn members(
        self,
        group: GroupId,
        mut after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<Stored<Memberships>>, Abort> {
        let mut found = Vec::new();
        loop {
            let wanted = limit - found.len();
            let page = group::members(self.read, self.realm, group, after, wanted)?;
            let is_last = page.len() < wanted;
            after = page.last().map(|last| last.key.1);
            found.extend(self.seen_of(page, |one| (one.key.1, group))?);
            if is_last || found.len() == limit {
                return Ok(found);
            }
        }
    }

    /// Lists at most `limit` end dates that are on hold since a restore, after `after`, for all users or for one.
    pub fn held_end_dates(
        self,
        of: Option<UserId>,
        after: Option<(UserId, GroupId)>,
        limit: usize,
    ) -> Result<Vec<Stored<HeldEndDates>>, Abort> {
        let after = after.map(|(user, group)| (self.realm.clone(), user, group));
        restore::held_end_dates(self.read, (self.realm, of), after.as_ref(), limit)
    }

    /// Lists at most `limit` role end dates that are on hold since a restore, after `after`, for all users or for one.
    pub fn held_role_ends(
        self,
        of: Option<UserId>,
        after: Option<(Holder, AnyRole)>,
        limit: usize,
    ) -> Result<Vec<Stored<HeldRoleEnds>>, Abort> {
        let after = after.map(|(holder, role)| (self.realm.clone(), holder, role));
        restore::held_role_ends(self.read, (self.realm, of), after.as_ref(), limit)
    }

    /// Returns the status of a date from [`held_end_dates`](Self::held_end_dates).
    pub fn held_end_date_status(self, held: &Stored<HeldEndDates>) -> Result<HeldStatus, Abort> {
        restore::held_end_date_status(self.read, held)
    }

    /// Returns the status of a date from [`held_role_ends`](Self::held_role_ends).
    pub fn held_role_end_status(self, held: &Stored<HeldRoleEnds>) -> Result<HeldStatus, Abort> {
        restore::held_role_end_status(self.read, held)
    }

    /// Lists at most `limit` role assignments after `after`: temporary ones, those to a group, and those of roles
    /// introduced in 0.3.
    pub fn given_roles(self, after: Option<(Holder, Role)>, limit: usize) -> Result<Vec<Stored<GivenRoles>>, Abort> {
        role::list(self.read, self.realm, after, limit)
    }

    /// Lists at most `limit` permanent group managers after `after`.
    pub fn all_managers(
        self,
        after: Option<(GroupId, UserId)>,
        limit: usize,
    ) -> Result<Vec<Stored<GroupManagers>>, Abort> {
        let after = after.map(|(group, user)| (self.realm.clone(), group, user));
        self.read.scan::<GroupManagers>(self.realm, after.as_ref(), limit)
    }

    /// Returns the certificates with this subject, each with its holder. Different CAs may have issued the same subject
    /// to different users.
    pub fn certificates_of(self, subject: &DistinguishedName) -> Result<Vec<(UserId, CertificateIdentity)>, Abort> {
        user::by_subject(self.read, self.realm, subject)
    }

    /// Lists the currently active members of one of this realm's VOs, optionally only those in a group or with a role.
    /// Examines at most `limit` users after `after`.
    pub fn vo_members(
        self,
        vo: &Stored<Vos>,
        of: Option<&Fqan>,
        after: Option<UserId>,
        limit: usize,
    ) -> Result<Result<Members, NoMembers>, Abort> {
        if vo.key.0 == *self.realm {
            voms::members(self.read, vo, of, after, limit)
        } else {
            Ok(Err(NoMembers::Closed))
        }
    }

    /// Counts the users who have granted a client access to their data.
    pub fn users_of(self, client: &ClientId) -> Result<consent::Users, Abort> {
        consent::count_users(self.read, self.realm, client)
    }

    /// Lists at most `limit` of the organisation's own clients that have a home page, after `after`, ordered by name.
    pub fn clients_with_home_page(self, after: Option<&ClientId>, limit: usize) -> Result<Vec<Stored<Clients>>, Abort> {
        client::with_home_page(self.read, self.realm, after, limit)
    }

    /// Lists at most `limit` clients after `after`, ordered by id, and never more than [`client::MAX_PAGE`].
    pub fn clients(self, after: Option<&ClientId>, limit: usize) -> Result<Vec<Stored<Clients>>, Abort> {
        client::list(self.read, self.realm, after, limit)
    }

    /// Lists at most `limit` refresh families after `after`, ordered by grant, and never more than
    /// [`refresh::MAX_PAGE`]. Their grants may no longer be valid.
    pub fn refresh_families(self, after: Option<GrantId>, limit: usize) -> Result<Vec<Stored<RefreshFamilies>>, Abort> {
        refresh::list(self.read, self.realm, after, limit)
    }

    /// Searches the realm's audit chain, newest first. Examines at most [`audit::MAX_LOOKED_AT`] events.
    pub fn events(self, search: &Search<'_>) -> Result<Found, Abort> {
        let named = search.actor.as_deref().map(|actor| self.user_by_name(actor)).transpose()?.flatten();
        audit::of_chain(self.read, &Chain::Realm(self.realm.to_string()), search, named.map(|user| user.key.1))
    }
}
