//! The groups, roles and privileges that follow from the facts (`docs/administer/roles.md`).

use std::collections::BTreeSet;

use woad_identity::users::admin_role::{AnyRole, Role, RoleHolder};
use woad_identity::users::app_role::RoleName;
use woad_identity::{GroupId, UserId};

use super::facts::{Facts, Period};
use super::rule::Rule;

/// Returns the role to which a client is equivalent if it has this scope.
pub(super) fn role_for_scope(scope: &str) -> Option<Role> {
    match scope {
        "iam:admin.write" | "iam:admin.cli" | "scim:write" => Some(Role::Administrator),
        "iam:admin.clients" => Some(Role::ClientAdministrator),
        "iam:admin.read" => Some(Role::Auditor),
        _ => None,
    }
}

impl Facts {
    /// Returns the time during which a user is in a group and in all of its ancestors.
    fn membership(&self, user: UserId, group: GroupId) -> Option<Period> {
        self.ancestry(group)
            .try_fold(Period::PERMANENT, |period, id| Some(period.intersect(*self.memberships.get(&(user, id))?)))
    }

    pub(crate) fn is_member(&self, user: UserId, group: GroupId) -> bool {
        self.membership(user, group).is_some_and(|period| period.contains(self.now))
    }

    /// Iterates over the roles that are assigned to a user or to their groups, including those that start later.
    pub(crate) fn assigned_roles(&self, user: UserId) -> impl Iterator<Item = (&AnyRole, Period)> {
        self.assignments.iter().filter_map(move |((holder, role), period)| match *holder {
            RoleHolder::User(id) => (id == user).then_some((role, *period)),
            RoleHolder::Group(id) => Some((role, self.membership(user, id)?.intersect(*period))),
        })
    }

    fn admin_roles_during(&self, user: UserId, applies: impl Fn(Period) -> bool) -> BTreeSet<Role> {
        let held = self.assigned_roles(user).filter(|(_, period)| applies(*period));
        held.filter_map(|(role, _)| if let AnyRole::Administrative(role) = role { Some(*role) } else { None }).collect()
    }

    pub(crate) fn admin_roles(&self, user: UserId) -> BTreeSet<Role> {
        self.admin_roles_during(user, |period| period.contains(self.now))
    }

    /// Returns a role together with all the roles that it includes.
    pub(crate) fn expand(&self, role: &RoleName) -> BTreeSet<RoleName> {
        let mut roles = BTreeSet::new();
        let mut pending = vec![role];
        while let Some(role) = pending.pop() {
            if roles.insert(role.clone()) {
                pending.extend(self.rules.iter().filter_map(|rule| match rule {
                    Rule::Includes(outer, inner) if outer == role => Some(inner),
                    _ => None,
                }));
            }
        }
        roles
    }

    pub(crate) fn app_roles_during(&self, user: UserId, applies: impl Fn(Period) -> bool) -> BTreeSet<RoleName> {
        let held = self.assigned_roles(user).filter(|(_, period)| applies(*period));
        held.flat_map(
            |(role, _)| if let AnyRole::Application(role) = role { self.expand(role) } else { BTreeSet::new() },
        )
        .collect()
    }

    pub(crate) fn app_roles(&self, user: UserId) -> BTreeSet<RoleName> {
        self.app_roles_during(user, |period| period.contains(self.now))
    }

    pub(crate) fn needs_approval(&self, role: &RoleName) -> bool {
        self.rules.contains(&Rule::NeedsApproval(role.clone()))
    }

    /// Returns the roles to which the control of a client amounts.
    pub(crate) fn client_privileges(&self, id: &str) -> BTreeSet<Role> {
        let has_role_audience =
            self.rules.iter().any(|rule| matches!(rule, Rule::RoleAudience(client, _) if client == id));
        let scopes = self.clients.get(id).into_iter().flat_map(|client| &client.scopes);
        scopes
            .filter_map(|scope| role_for_scope(scope))
            .chain(has_role_audience.then_some(Role::Administrator))
            .collect()
    }

    /// Returns the roles to which the control of an account amounts, now or later.
    pub(crate) fn user_privileges(&self, user: UserId) -> BTreeSet<Role> {
        let mut roles = self.admin_roles_during(user, |_| true);
        if self.app_roles_during(user, |_| true).iter().any(|role| self.needs_approval(role)) {
            roles.insert(Role::Administrator);
        }
        let owned = self.clients.iter().filter(|(_, client)| client.owners.contains(&user));
        roles.extend(owned.flat_map(|(id, _)| self.client_privileges(id)));
        roles
    }

    /// Returns whether these roles allow managing a group.
    pub(crate) fn can_manage(&self, roles: &BTreeSet<Role>, group: GroupId) -> bool {
        roles.iter().any(|role| match role {
            Role::Manager(managed) => self.is_within(group, *managed),
            other => matches!(other, Role::Administrator | Role::UserAdministrator),
        })
    }
}
