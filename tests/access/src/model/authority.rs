//! The authority with which an actor performs a step (`docs/reference/security-model.md`).

use std::collections::BTreeSet;

use woad_identity::users::admin_role::{AnyRole, Role, RoleHolder};
use woad_identity::{GroupId, UserId};

use super::facts::Facts;
use super::roles::role_for_scope;
use super::rule::Rule;
use crate::script::Actor;
use crate::world::Secret;

/// The default is the authority of an unauthenticated visitor.
#[derive(Clone, Debug, Default)]
pub(crate) struct Authority {
    pub(crate) is_operator: bool,
    /// Time and jobs may take anything away, but give nothing.
    pub(crate) is_clock: bool,
    pub(crate) source: Option<String>,
    pub(crate) user: Option<UserId>,
    /// Whether an MFA rule covers the user, but they have presented only one factor.
    pub(crate) lacks_factor: bool,
    /// The roles that the actor can use with their credential.
    pub(crate) roles: BTreeSet<Role>,
}

impl Authority {
    pub(crate) fn for_own_account(user: Option<UserId>) -> Self {
        Self { user, ..Self::default() }
    }

    /// Returns the authority that an invitation carries: that of its issuer today.
    pub(crate) fn for_inviter(facts: &Facts, inviter: Option<UserId>) -> Self {
        let roles = match inviter {
            None => BTreeSet::from([Role::Administrator]),
            Some(user) if facts.is_active(user) => facts.admin_roles(user),
            Some(_) => BTreeSet::new(),
        };
        Self { user: inviter, roles, ..Self::default() }
    }

    /// Returns the authority of an actor who presents this session or token.
    pub(crate) fn for_actor(facts: &Facts, actor: &Actor, secret: Option<&Secret>) -> Self {
        let user = facts.find_actor(actor);
        match (actor, user.zip(secret)) {
            (Actor::Operator, _) => {
                Self { is_operator: true, roles: BTreeSet::from([Role::Administrator]), ..Self::default() }
            }
            (Actor::Clock, _) => Self { is_clock: true, ..Self::default() },
            (Actor::Source(id), _) => Self { source: Some(id.clone()), ..Self::default() },
            (Actor::Client(id), _) => {
                let client = &facts.clients[id];
                let scopes = client.scopes.iter().filter(|scope| facts.allows_client_scope(client, scope));
                Self { roles: scopes.filter_map(|scope| role_for_scope(scope)).collect(), ..Self::default() }
            }
            (_, Some((id, secret))) if facts.requires_mfa(id) && !secret.is_multi_factor => {
                Self { user, lacks_factor: true, ..Self::default() }
            }
            (Actor::UserToken(_), Some((id, token))) => {
                Self { user, roles: facts.admin_roles(id), ..Self::default() }.limited_to(&token.scopes)
            }
            (_, Some((id, _))) => Self { user, roles: facts.admin_roles(id), ..Self::default() },
            (_, None) => Self::for_own_account(user),
        }
    }

    /// Returns the part of a user's authority that a token with these scopes carries.
    fn limited_to(self, scopes: &[String]) -> Self {
        let by_scopes: BTreeSet<Role> = scopes.iter().filter_map(|scope| role_for_scope(scope)).collect();
        let is_self_service = scopes.iter().any(|scope| scope == "iam:self.write");
        let token = Self { roles: by_scopes, ..Self::default() };
        let own = self.roles.iter().filter(|role| token.has(**role) || (is_self_service && role.group().is_some()));
        let roles = own.chain(token.roles.iter().filter(|role| self.has(**role))).copied().collect();
        Self { roles, ..self }
    }

    /// Returns whether the actor has a role, or one that includes it.
    pub(crate) fn has(&self, role: Role) -> bool {
        self.roles.iter().any(|held| {
            *held == role
                || matches!(
                    (held, role),
                    (Role::Administrator, _)
                        | (Role::Auditor, Role::Reader)
                        | (Role::UserAdministrator, Role::Manager(_))
                )
        })
    }

    pub(crate) fn is_administrator(&self) -> bool {
        self.has(Role::Administrator)
    }

    /// Returns whether the actor may take control of an account. That must give them no role that they lack.
    pub(crate) fn can_control_user(&self, facts: &Facts, user: UserId) -> bool {
        self.has(Role::UserAdministrator) && facts.user_privileges(user).into_iter().all(|role| self.has(role))
    }

    /// Like [`Self::can_control_user`], for a client.
    pub(crate) fn can_control_client(&self, facts: &Facts, client: &str) -> bool {
        self.has(Role::ClientAdministrator) && facts.client_privileges(client).into_iter().all(|role| self.has(role))
    }

    /// Returns whether the actor may give and take the roles that are assigned to a group.
    pub(crate) fn can_grant_roles_of(&self, facts: &Facts, group: GroupId) -> bool {
        let permanent = self.user.map_or_default(|user| {
            facts.app_roles_during(user, |period| period.contains(facts.now) && period.end == u64::MAX)
        });
        let mut assigned = facts.assignments.keys().filter(|(holder, _)| *holder == RoleHolder::Group(group));
        self.is_administrator()
            || assigned.all(|(_, role)| matches!(role, AnyRole::Application(role) if permanent.contains(role)))
    }

    pub(crate) fn can_change_members(&self, facts: &Facts, group: GroupId) -> bool {
        facts.can_manage(&self.roles, group) && self.can_grant_roles_of(facts, group)
    }

    /// Returns whether the actor may admit a new user to a group, and thereby to its ancestors.
    pub(crate) fn can_admit_to(&self, facts: &Facts, group: GroupId) -> bool {
        let is_offered = facts.rules.contains(&Rule::RegistrationGroup(group));
        (self.has(Role::UserAdministrator) || (is_offered && facts.can_manage(&self.roles, group)))
            && facts.ancestry(group).all(|id| self.can_grant_roles_of(facts, id))
    }
}
