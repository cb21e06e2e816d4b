//! A realm's data, for callers who may see it. The functions here fail only when storage fails.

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

/// Read access to a realm at one state. Comes only from [`super::see`] and [`super::Allowed`].
#[derive(Debug)]
pub struct Seen<'a, R> {
    read: &'a R,
    realm: &'a RealmId,
    /// Of an identity manager: the people and groups of others are not there.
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

    /// As much of it as this caller sees.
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

#[expect(clippy::missing_errors_doc, reason = "said once, at the top")]
impl<R: Read> Seen<'_, R> {
    /// One user.
    pub fn user(self, id: UserId) -> Result<Option<Stored<Users>>, Abort> {
        Ok(self.within(user::get(self.read, self.realm, id)?).next())
    }

    /// The user with this user name, ignoring case, width and Unicode normal form.
    pub fn user_by_name(self, name: &str) -> Result<Option<Stored<Users>>, Abort> {
        match self.range {
            Some(range) => range.by_name(self.read, self.realm, name),
            None => Ok(self.within(user::by_name(self.read, self.realm, name)?).next()),
        }
    }

    /// The users with this e-mail address: at most one if the realm requires unique addresses.
    pub fn users_by_email(self, email: &str) -> Result<Vec<Stored<Users>>, Abort> {
        Ok(self.within(user::by_email(self.read, self.realm, email)?).collect())
    }

    /// The user that a certificate, SSH key or external account belongs to, by its kind and its two identifying parts.
    pub fn user_by_identity(self, identity: (u8, String, String)) -> Result<Option<Stored<Users>>, Abort> {
        Ok(self.within(user::by_identity(self.read, self.realm, identity)?).next())
    }

    /// The administrators who may sign in.
    pub fn administrators(self) -> Result<Vec<Stored<Users>>, Abort> {
        user::active_administrators(self.read, self.realm)
    }

    /// When a user's record or memberships last changed.
    pub fn user_revision(self, user: &Stored<Users>) -> Result<Revision, Abort> {
        Ok(self.read.epoch::<GroupsOfUser>(&user.key)?.map_or(user.revision, |epoch| epoch.max(user.revision)))
    }

    /// When a user last signed in.
    pub fn last_login(self, user: UserId) -> Result<Option<Timestamp>, Abort> {
        signin::last_login(self.read, self.realm, user)
    }

    /// Whether a user has a password.
    pub fn has_password(self, user: UserId) -> Result<bool, Abort> {
        Ok(password::stored(self.read, self.realm, user)?.is_some())
    }

    /// A user's second factors. What is secret in them is sealed or hashed.
    pub fn factors(self, user: UserId) -> Result<Factors, Abort> {
        factor::get(self.read, self.realm, user)
    }

    /// A user's valid sessions, the most recently used first.
    pub fn sessions(self, user: UserId) -> Result<Vec<Stored<Sessions>>, Abort> {
        session::list(self.read, self.realm, user)
    }

    /// The clients that have access to a user's data, by a remembered approval or a live refresh family.
    pub fn accesses(self, user: UserId) -> Result<Accesses, Abort> {
        consent::accesses(self.read, self.realm, user)
    }

    /// One group.
    pub fn group(self, id: GroupId) -> Result<Option<Stored<Groups>>, Abort> {
        match (group::get(self.read, self.realm, id)?, self.range) {
            (Some(group), Some(range)) => range.group(self.read, group),
            (found, _) => Ok(found),
        }
    }

    /// Those of `all` whose user and group are both seen.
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

    /// The group with this full name, `a/b/c`, ignoring case, width and Unicode normal form.
    pub fn group_by_full_name(self, full_name: &str) -> Result<Option<Stored<Groups>>, Abort> {
        group::by_full_name(self.read, self.realm, full_name)
    }

    /// The direct subgroups of a group (`None`: the groups without parent), by folded name.
    pub fn subgroups(self, parent: Option<GroupId>) -> Result<Vec<Stored<Groups>>, Abort> {
        group::subgroups(self.read, self.realm, parent)
    }

    /// The groups that a user manages now, without those below them: for ever, for a time, or by a group.
    pub fn managed_by(self, user: UserId) -> Result<Vec<GroupId>, Abort> {
        role::groups_managed_by(self.read, self.realm, user)
    }

    /// The roles that a user has now, and by which group.
    pub fn roles_of(self, user: &Stored<Users>) -> Result<Vec<Held>, Abort> {
        role::of_person(self.read, self.realm, user)
    }

    /// The roles that everybody in a group has.
    pub fn roles_of_group(self, group: GroupId) -> Result<Vec<Held>, Abort> {
        role::of_group(self.read, self.realm, group)
    }

    /// A group's full name, `a/b/c`; `None`: there is no such group.
    pub fn full_name(self, id: GroupId) -> Result<Option<String>, Abort> {
        group::full_name(self.read, self.realm, id)
    }

    /// When a group's record or members last changed.
    pub fn group_revision(self, group: &Stored<Groups>) -> Result<Revision, Abort> {
        Ok(self.read.epoch::<MembersOfGroup>(&group.key)?.map_or(group.revision, |epoch| epoch.max(group.revision)))
    }

    /// The groups that a user is in now, by full name.
    pub fn groups_of(self, user: UserId) -> Result<Vec<GroupOf>, Abort> {
        self.seen_of(group::groups_of(self.read, self.realm, user)?, |group| (user, group.id))
    }

    /// All memberships of a user, including those not in force yet because they, or one in a group above, have not
    /// begun.
    pub fn memberships_of(self, user: UserId) -> Result<Vec<Stored<Memberships>>, Abort> {
        self.seen_of(group::memberships_of(self.read, self.realm, user)?, |one| (user, one.key.2))
    }

    /// The owners whose status keeps a client from getting the scopes that its owners chose.
    pub fn blocked_owners(self, client: &Stored<Clients>) -> Result<Vec<UserId>, Abort> {
        token::blocked_owners(self.read, client)
    }

    /// Everything in the realm's configuration that refers to a target.
    pub fn referrers(self, target: &Target) -> Result<Vec<Reference>, Abort> {
        find::referrers(self.read, self.realm, target)
    }

    /// A user's membership in a group; `None` if the user is being deleted.
    pub fn membership(self, user: UserId, group: GroupId) -> Result<Option<Stored<Memberships>>, Abort> {
        let stored = self.read.get::<Memberships>(&(self.realm.clone(), user, group))?;
        Ok(if stored.is_some() && self.user(user)?.is_some() { stored } else { None })
    }

    /// The ids of all members of a group. A transaction that reads them conflicts with anybody joining or leaving.
    pub fn member_ids(self, group: GroupId) -> Result<Vec<UserId>, Abort> {
        let members = self.read.all::<MembersOfGroup>(&(self.realm.clone(), group))?;
        // What was added here is not an identity manager's to take away.
        let is_seen = |row: &Membership| self.range.is_none() || row.provenance == Provenance::Upstream.stored();
        Ok(members.into_iter().filter(|member| is_seen(&member.row)).map(|member| member.key.1).collect())
    }

    /// The people who manage a group for ever, by user id.
    pub fn managers(self, group: GroupId) -> Result<Vec<Stored<GroupManagers>>, Abort> {
        group::managers(self.read, self.realm, group)
    }

    /// Who manages a group for a time, or by a group that they are in.
    pub fn given_managers(self, group: GroupId) -> Result<Vec<Stored<GivenRoles>>, Abort> {
        role::over_group(self.read, self.realm, group)
    }

    /// One client.
    pub fn client(self, id: &ClientId) -> Result<Option<Stored<Clients>>, Abort> {
        client::get(self.read, self.realm, id)
    }

    /// The people who own a client.
    pub fn owners(self, client: &ClientId) -> Result<Vec<UserId>, Abort> {
        registration::owners(self.read, self.realm, client)
    }

    /// The clients that a person owns.
    pub fn clients_of(self, user: UserId) -> Result<Vec<ClientId>, Abort> {
        registration::clients_of(self.read, self.realm, user)
    }

    /// How a client came to be; `None`: an operator made it.
    pub fn registration(self, client: &ClientId) -> Result<Option<Registration>, Abort> {
        registration::registration(self.read, self.realm, client)
    }

    /// The refresh token of a grant.
    pub fn refresh_token(self, id: GrantId) -> Result<Option<LiveRefresh>, Abort> {
        refresh::one(self.read, self.realm, id)
    }

    /// The refresh tokens that a person allowed clients; not those that services exchanged.
    pub fn refresh_tokens_of(self, user: UserId) -> Result<Vec<LiveRefresh>, Abort> {
        refresh::of_user(self.read, self.realm, user)
    }

    /// Whether a refresh family is still valid; `None`: its grant has ended.
    pub fn live_refresh(self, family: Stored<RefreshFamilies>) -> Result<Option<LiveRefresh>, Abort> {
        refresh::live(self.read, self.realm, family)
    }

    /// One policy.
    pub fn policy(self, id: PolicyId) -> Result<Option<Stored<ScopePolicies>>, Abort> {
        policy::get(self.read, self.realm, id)
    }

    /// The groups of a VO of this realm that a user is in now, with their FQANs.
    pub fn fqans_of(self, vo: &Stored<Vos>, user: UserId) -> Result<Vec<GroupExplained>, Abort> {
        if vo.key.0 == *self.realm { voms::explain(self.read, vo, user) } else { Ok(Vec::new()) }
    }

    /// Every policy, by id.
    pub fn policies(self) -> Result<Vec<Stored<ScopePolicies>>, Abort> {
        policy::list(self.read, self.realm)
    }

    /// Every exchange policy, by id.
    pub fn exchange_policies(self) -> Result<Vec<Stored<ExchangePolicies>>, Abort> {
        exchange::policy::list(self.read, self.realm)
    }
}

/// Lists. Only for views: they don't guard what they read, so a transaction could not rely on them.
#[expect(clippy::missing_errors_doc, reason = "said once, at the top")]
impl Seen<'_, View<'_>> {
    /// At most `limit` users by id, after `after`.
    pub fn users(self, after: Option<UserId>, limit: usize) -> Result<Vec<Stored<Users>>, Abort> {
        let Some(range) = self.range else {
            return Ok(self.within(user::list(self.read, self.realm, after, limit)?).collect());
        };
        Ok(self.within(user::managed::of_manager(self.read, self.realm, &range.manager()?, after, limit)?).collect())
    }

    /// The users that a provisioning client knows under this id.
    pub fn users_by_external_id(self, id: &str) -> Result<Vec<Stored<Users>>, Abort> {
        Ok(self.within(user::by_external_id(self.read, self.realm, id)?).collect())
    }

    /// At most `limit` groups by id, after `after`.
    pub fn groups(self, after: Option<GroupId>, limit: usize) -> Result<Vec<Stored<Groups>>, Abort> {
        match self.range {
            Some(range) => range.groups(self.read, self.realm, after, limit),
            None => group::list(self.read, self.realm, after, limit),
        }
    }

    /// The groups that a provisioning client knows under this id.
    pub fn groups_by_external_id(self, id: &str) -> Result<Vec<Stored<Groups>>, Abort> {
        let found = group::by_external_id(self.read, self.realm, id)?;
        let Some(range) = self.range else { return Ok(found) };
        found.into_iter().filter_map(|group| range.group(self.read, group).transpose()).collect()
    }

    /// At most `limit` memberships in a group by user id, after `after`, including those that have not begun. Leaves
    /// out users who are being deleted.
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

    /// At most `limit` end dates that don't count since a restore, after `after`; all, or those of one user.
    pub fn held_end_dates(
        self,
        of: Option<UserId>,
        after: Option<(UserId, GroupId)>,
        limit: usize,
    ) -> Result<Vec<Stored<HeldEndDates>>, Abort> {
        let after = after.map(|(user, group)| (self.realm.clone(), user, group));
        restore::held_end_dates(self.read, (self.realm, of), after.as_ref(), limit)
    }

    /// The same for the end dates of roles.
    pub fn held_role_ends(
        self,
        of: Option<UserId>,
        after: Option<(Holder, AnyRole)>,
        limit: usize,
    ) -> Result<Vec<Stored<HeldRoleEnds>>, Abort> {
        let after = after.map(|(holder, role)| (self.realm.clone(), holder, role));
        restore::held_role_ends(self.read, (self.realm, of), after.as_ref(), limit)
    }

    /// The status of a date from [`held_end_dates`](Self::held_end_dates).
    pub fn held_end_date_status(self, held: &Stored<HeldEndDates>) -> Result<HeldStatus, Abort> {
        restore::held_end_date_status(self.read, held)
    }

    /// The status of a date from [`held_role_ends`](Self::held_role_ends).
    pub fn held_role_end_status(self, held: &Stored<HeldRoleEnds>) -> Result<HeldStatus, Abort> {
        restore::held_role_end_status(self.read, held)
    }

    /// At most `limit` roles that were given for a time, to a group, or that came with 0.3, after `after`.
    pub fn given_roles(self, after: Option<(Holder, Role)>, limit: usize) -> Result<Vec<Stored<GivenRoles>>, Abort> {
        role::list(self.read, self.realm, after, limit)
    }

    /// At most `limit` people who manage a group for ever, after `after`.
    pub fn all_managers(
        self,
        after: Option<(GroupId, UserId)>,
        limit: usize,
    ) -> Result<Vec<Stored<GroupManagers>>, Abort> {
        let after = after.map(|(group, user)| (self.realm.clone(), group, user));
        self.read.scan::<GroupManagers>(self.realm, after.as_ref(), limit)
    }

    /// The certificates with this subject, each with its holder. Several authorities may have given one name to different
    /// people.
    pub fn certificates_of(self, subject: &DistinguishedName) -> Result<Vec<(UserId, CertificateIdentity)>, Abort> {
        user::by_subject(self.read, self.realm, subject)
    }

    /// Those members of a VO of this realm who may act now, or those of a group or with a role. Looks at `limit` people at
    /// most, after `after`.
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

    /// How many people let a client see something of them.
    pub fn users_of(self, client: &ClientId) -> Result<consent::Users, Abort> {
        consent::count_users(self.read, self.realm, client)
    }

    /// At most `limit` of the organisation's own clients that have a home page, by name, after `after`.
    pub fn clients_with_home_page(self, after: Option<&ClientId>, limit: usize) -> Result<Vec<Stored<Clients>>, Abort> {
        client::with_home_page(self.read, self.realm, after, limit)
    }

    /// At most `limit` clients by id, after `after`; never more than [`client::MAX_PAGE`].
    pub fn clients(self, after: Option<&ClientId>, limit: usize) -> Result<Vec<Stored<Clients>>, Abort> {
        client::list(self.read, self.realm, after, limit)
    }

    /// At most `limit` refresh families by grant, after `after`, and never more than [`refresh::MAX_PAGE`]. Their grants may
    /// have ended.
    pub fn refresh_families(self, after: Option<GrantId>, limit: usize) -> Result<Vec<Stored<RefreshFamilies>>, Abort> {
        refresh::list(self.read, self.realm, after, limit)
    }

    /// Events of the realm's audit chain, the newest first. Looks at [`audit::MAX_LOOKED_AT`] events at most.
    pub fn events(self, search: &Search<'_>) -> Result<Found, Abort> {
        let named = search.actor.as_deref().map(|actor| self.user_by_name(actor)).transpose()?.flatten();
        audit::of_chain(self.read, &Chain::Realm(self.realm.to_string()), search, named.map(|user| user.key.1))
    }
}
