//! The access that each user and client should have.

use std::collections::BTreeSet;

use woad_identity::users::admin_role::Role::{
    self, Administrator, Auditor, ClientAdministrator, Reader, UserAdministrator,
};
use woad_identity::users::app_role::RoleName;
use woad_identity::{GroupId, UserId};

use super::facts::{ClientFacts, Facts};
use super::rule::{Condition, Rule};

/// The realm-wide permissions that are compared, each with the roles that have it.
pub(crate) const PERMISSIONS: [(&str, &[Role]); 6] = [
    ("operate", &[]),
    ("administer", &[Administrator]),
    ("provision", &[Administrator, UserAdministrator]),
    ("manage clients", &[Administrator, ClientAdministrator]),
    ("read the realm", &[Administrator, Auditor, Reader]),
    ("read the audit log", &[Administrator, Auditor]),
];

/// The scopes that are compared, each with the roles of which a user needs one. An empty list requires no role.
pub(crate) const SCOPES: [(&str, &[Role]); 6] = [
    ("storage.read:/", &[]),
    ("compute.create", &[]),
    ("iam:admin.write", &[Administrator]),
    ("scim:write", &[Administrator, UserAdministrator]),
    ("iam:admin.clients", &[Administrator, ClientAdministrator]),
    ("iam:admin.read", &[Administrator, Auditor, Reader]),
];

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Subject {
    User(UserId),
    Client(String),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Access {
    ActiveAccount,
    /// No realm rule requires a second factor of the user.
    ExemptionFromMfa,
    Membership(GroupId),
    Permission(&'static str),
    GroupManagement(GroupId),
    AppRole(RoleName),
    Scope(&'static str),
    /// The Cedar policies of this client permit the user's request.
    Permit(String),
    /// The user may sign in to this client.
    SignIn(String),
    /// The subject may exchange the tokens of this client.
    TokenExchange(String),
}

/// All positive decisions at one time.
pub(crate) type Decisions = BTreeSet<(Subject, Access)>;

/// Decides by the policies of the highest rank, among which a denial wins. Each policy is `(rank, denies)`.
fn is_permitted(policies: impl Iterator<Item = (usize, bool)>) -> bool {
    policies.max().is_some_and(|(_, denies)| !denies)
}

impl Facts {
    /// Returns the reason why a user must get nothing, whichever way they sign in.
    pub(crate) fn find_blocker(&self, id: UserId) -> Option<&'static str> {
        let Some(user) = self.users.get(&id) else { return Some("deleted") };
        let reasons = [
            (user.is_suspended, "suspended"),
            (user.end_time <= self.now && !user.is_in_grace_period, "expired"),
            (
                user.is_removed_by_source || (user.source.is_some() && self.source_of(id).is_none()),
                "removed by their source",
            ),
        ];
        reasons.into_iter().find_map(|(applies, reason)| applies.then_some(reason))
    }

    /// Returns whether a user must get nothing until they sign in at their identity provider again.
    pub(crate) fn needs_confirmation(&self, id: UserId) -> bool {
        let lifetime = self.source_of(id).map_or(0, |source| source.confirmation_lifetime);
        lifetime != 0 && self.users[&id].confirmed_at + lifetime <= self.now
    }

    pub(crate) fn is_active(&self, id: UserId) -> bool {
        self.find_blocker(id).is_none() && !self.needs_confirmation(id)
    }

    /// Returns whether a realm rule requires a second factor (`docs/administer/mfa.md`).
    pub(crate) fn requires_mfa(&self, user: UserId) -> bool {
        let privileges = self.user_privileges(user);
        let applies_to = |users| self.has_setting("second_factor_for", users);
        let is_administrator =
            privileges.iter().any(|role| matches!(role, Administrator | UserAdministrator | ClientAdministrator));
        self.rules
            .iter()
            .any(|rule| matches!(rule, Rule::MfaGroup(group) if self.memberships.contains_key(&(user, *group))))
            || (applies_to("administrators") && is_administrator)
            || (applies_to("roles") && !privileges.is_empty())
            || (applies_to("everybody") && !(self.users[&user].is_service_account && privileges.is_empty()))
    }

    pub(crate) fn meets(&self, user: UserId, condition: &Condition) -> bool {
        match condition {
            Condition::Everybody => true,
            Condition::User(id) => *id == user,
            Condition::Group(group) => self.is_member(user, *group),
            Condition::AppRole(role) => self.app_roles(user).contains(role),
            Condition::Attribute => self.users[&user].trusted_attribute == Some(true),
        }
    }

    /// Returns whether a user's roles and the scope policies allow a scope (`docs/administer/scope-policies.md`).
    pub(crate) fn allows_scope(&self, user: UserId, requested: &str) -> bool {
        let needed = SCOPES.iter().find(|(scope, _)| *scope == requested).map_or(&[][..], |(_, roles)| roles);
        let policies = self.rules.iter().filter_map(|rule| {
            let Rule::ScopePolicy { denies, condition, scope, .. } = rule else { return None };
            // An attribute that the user set themselves can deny, but not permit.
            let is_self_denied =
                *denies && *condition == Condition::Attribute && self.users[&user].trusted_attribute.is_some();
            let rank = match condition {
                Condition::Everybody => 0,
                Condition::User(_) => 2,
                _ => 1,
            };
            (scope.as_ref().is_none_or(|scope| scope == requested) && (is_self_denied || self.meets(user, condition)))
                .then_some((rank, *denies))
        });
        (needed.is_empty() || self.admin_roles(user).iter().any(|role| needed.contains(role))) && is_permitted(policies)
    }

    /// Returns whether a client's own token may have a scope (ADR 0060).
    pub(crate) fn allows_client_scope(&self, client: &ClientFacts, scope: &str) -> bool {
        let is_allowed = |owner: &UserId| self.is_active(*owner) && self.allows_scope(*owner, scope);
        client.scopes.contains(scope)
            && (!client.owner_scopes.contains(scope)
                || (!client.owners.is_empty() && client.owners.iter().all(is_allowed)))
    }

    /// Returns whether a client or audience admits a user (`docs/administer/client-access.md`).
    pub(crate) fn admits(&self, client: &str, user: UserId) -> bool {
        let is_listed =
            |rule: &Rule| matches!(rule, Rule::ClientAccess(id, users) if id == client && self.meets(user, users));
        self.clients.get(client).is_none_or(|facts| !facts.is_restricted) || self.rules.iter().any(is_listed)
    }

    fn has_permit(&self, user: UserId, application: &str) -> bool {
        is_permitted(self.rules.iter().filter_map(|rule| match rule {
            Rule::Cedar { client, denies, condition } if client == application && self.meets(user, condition) => {
                Some((0, *denies))
            }
            _ => None,
        }))
    }

    pub(crate) fn allows_exchange(&self, from: &str, to: &str) -> bool {
        is_permitted(self.rules.iter().filter_map(|rule| {
            let Rule::Exchange { denies, origin, destination, .. } = rule else { return None };
            let applies = origin.as_ref().is_none_or(|id| id == from) && destination.as_ref().is_none_or(|id| id == to);
            applies.then(|| (origin.iter().chain(destination).count(), *denies))
        }))
    }

    fn enabled_clients(&self) -> impl Iterator<Item = &String> {
        self.clients.iter().filter(|(_, client)| client.is_enabled).map(|(id, _)| id)
    }

    /// Returns the realm-wide permissions of a user's current roles, in the order of [`PERMISSIONS`].
    pub(crate) fn permissions(&self, user: UserId) -> Vec<&'static str> {
        let roles = self.admin_roles(user);
        let held = PERMISSIONS.iter().filter(|(_, holders)| holders.iter().any(|role| roles.contains(role)));
        held.map(|(name, _)| *name).collect()
    }

    /// Returns the access that a user has while their account is active.
    pub(crate) fn user_access(&self, user: UserId) -> BTreeSet<Access> {
        let roles = self.admin_roles(user);
        let groups = || self.groups.keys().copied();
        let mut access = BTreeSet::from([Access::ActiveAccount]);
        access.extend((!self.requires_mfa(user)).then_some(Access::ExemptionFromMfa));
        access.extend(groups().filter(|group| self.is_member(user, *group)).map(Access::Membership));
        access.extend(groups().filter(|group| self.can_manage(&roles, *group)).map(Access::GroupManagement));
        access.extend(self.permissions(user).into_iter().map(Access::Permission));
        access.extend(self.app_roles(user).into_iter().map(Access::AppRole));
        access.extend(
            SCOPES.iter().filter(|(scope, _)| self.allows_scope(user, scope)).map(|(scope, _)| Access::Scope(scope)),
        );
        access.extend(self.enabled_clients().filter(|id| self.has_permit(user, id)).cloned().map(Access::Permit));
        access.extend(self.enabled_clients().filter(|id| self.admits(id, user)).cloned().map(Access::SignIn));
        access
    }

    fn client_access(&self, id: &str) -> Vec<Access> {
        let client = &self.clients[id];
        let awaits_signature =
            client.owners.iter().any(|owner| self.users.get(owner).is_some_and(|owner| owner.owes_aup_signature));
        let scopes = SCOPES.iter().map(|(scope, _)| *scope).filter(|scope| {
            client.has_client_credentials
                && self.allows_client_scope(client, scope)
                && !(awaits_signature && client.owner_scopes.contains(*scope))
        });
        let origins = self.enabled_clients().filter(|origin| *origin != id && self.allows_exchange(origin, id));
        scopes.map(Access::Scope).chain(origins.cloned().map(Access::TokenExchange)).collect()
    }

    pub(crate) fn expected_decisions(&self) -> Decisions {
        let mut decisions = Decisions::new();
        for user in self.users.keys().copied().filter(|user| self.is_active(*user)) {
            decisions.extend(self.user_access(user).into_iter().map(|access| (Subject::User(user), access)));
        }
        for id in self.enabled_clients() {
            decisions.extend(self.client_access(id).into_iter().map(|access| (Subject::Client(id.clone()), access)));
        }
        decisions
    }
}
