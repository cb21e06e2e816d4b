//! A restore widens no access that it does not list.
//!
//! For each decision that the restore turns positive, the model names the records on which that decision depends. The
//! restore's list must mention one of them.

use std::collections::BTreeSet;

use raft_store_core::Table as _;
use raft_store_core::memory::MemoryStore;
use woad_identity::restore::Restriction;
use woad_identity::users::admin_role::{AnyRole, RoleHolder};
use woad_identity::users::app_role::{RoleAssignments, RoleCatalogues, RoleName};
use woad_identity::users::group::{Groups, Memberships};
use woad_identity::{GroupId, UserId};

use super::check_admissions;
use crate::model::{Access, Condition, Facts, Rule, SCOPES, Subject};
use crate::outcome::{CheckResult, Violation};
use crate::world::World;

/// A record on which a decision depends.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Dependency {
    Account(UserId),
    Membership(UserId, GroupId),
    Group(GroupId),
    AppRole(RoleName),
    /// A record that the list names by this text.
    Named(String),
}

/// Checks a restore that undoes only the last step, so that no other entry in the list can hide a missing one.
pub(super) fn check_undo(world: &World, last: &Facts, snapshot: &MemoryStore) -> CheckResult {
    let mut copy = world.fork();
    let listed = copy.restore(snapshot).unwrap();
    let restored = copy.read(Facts::load);
    for holder in BTreeSet::from_iter(&world.wallet.revoked_holders) {
        copy.try_secrets(*holder, |secret| secret.revoked_by.is_some())?;
    }
    let result =
        check_restore(last, &restored, &listed).and_then(|()| check_admissions(&restored, &copy.journal.admissions));
    result
        .map_err(|violation| Violation::new("restore", format!("if a restore undoes this step, {}", violation.message)))
}

/// Checks the restored state against the last one. The model stands for the product here: the two are compared after
/// every step.
pub(crate) fn check_restore(last: &Facts, restored: &Facts, listed: &[Restriction]) -> CheckResult {
    let fail = |change: String| {
        let lines: Vec<&str> = listed.iter().map(|restriction| restriction.change.as_str()).collect();
        Err(Violation::new("restore", format!("{change}, but the restore lists only {lines:?}")))
    };
    if restored.invitations.keys().any(|id| !last.invitations.contains_key(id)) {
        return fail("a revoked or used invitation returns".into());
    }
    if let Some(dependency) = list_revived_credentials(last, restored)
        .find(|dependency| !listed.iter().any(|restriction| mentions(restriction, dependency, restored)))
    {
        return fail(format!("an old credential of {dependency:?} returns, or its second factor is lost"));
    }
    for (subject, access) in restored.expected_decisions().difference(&last.expected_decisions()) {
        let mut dependencies = BTreeSet::new();
        for facts in [last, restored] {
            DependencyCollector { facts, dependencies: &mut dependencies }.add_decision(subject, access);
        }
        let is_listed = |dependency| listed.iter().any(|restriction| mentions(restriction, dependency, restored));
        if !is_inconsequential(last, restored, subject, access) && !dependencies.iter().any(is_listed) {
            return fail(format!("{subject:?} regains {access:?}"));
        }
    }
    Ok(())
}

/// Lists the accounts and clients that can be entered with something that no longer worked in the last state.
fn list_revived_credentials(last: &Facts, restored: &Facts) -> impl Iterator<Item = Dependency> {
    let users = restored.users.iter().filter(|(id, user)| {
        last.users.get(id).is_some_and(|latest| user.credentials.is_weaker_than(&latest.credentials))
    });
    let clients = restored.clients.iter().filter(|(id, client)| {
        client.is_enabled
            && last
                .clients
                .get(*id)
                .is_some_and(|latest| !latest.secrets_created_at.starts_with(&client.secrets_created_at))
    });
    users
        .map(|(id, _)| Dependency::Account(*id))
        .chain(clients.map(|(id, _)| Dependency::Named(format!("client {id}:"))))
}

fn is_inconsequential(last: &Facts, restored: &Facts, subject: &Subject, access: &Access) -> bool {
    match (subject, access) {
        // A deleted client returns disabled.
        (_, Access::AppRole(role)) => !restored.clients[role.application()].is_enabled,
        // The user has lost the privilege for which MFA was required.
        (Subject::User(user), Access::ExemptionFromMfa) => {
            !last.user_privileges(*user).is_subset(&restored.user_privileges(*user))
        }
        _ => false,
    }
}

fn mentions(restriction: &Restriction, dependency: &Dependency, restored: &Facts) -> bool {
    let has_word = |name: &str| restriction.change.split([' ', ',', ':', ';']).any(|word| word == name);
    let has_group = |group| restored.group_names.get(group).is_some_and(|name| has_word(name));
    let has_user = |user: &UserId| restriction.user.as_ref().is_some_and(|(id, _)| id == user);
    match dependency {
        Dependency::Account(user) => has_user(user) && restriction.table != Memberships::NAME,
        Dependency::Membership(user, group) => has_user(user) && has_group(group),
        Dependency::Group(group) => {
            restriction.table == Groups::NAME && has_group(group) && (has_word("deleted") || has_word("moved"))
        }
        Dependency::AppRole(role) => {
            [RoleAssignments::NAME, RoleCatalogues::NAME].contains(&restriction.table) && has_word(&role.to_string())
        }
        Dependency::Named(text) => restriction.change.contains(text),
    }
}

struct DependencyCollector<'a> {
    facts: &'a Facts,
    dependencies: &'a mut BTreeSet<Dependency>,
}

impl DependencyCollector<'_> {
    fn add_named(&mut self, text: impl Into<String>) {
        self.dependencies.insert(Dependency::Named(text.into()));
    }

    fn add_decision(&mut self, subject: &Subject, access: &Access) {
        match (subject, access) {
            (Subject::User(user), _) => self.add_user_decision(*user, access),
            (Subject::Client(id), Access::TokenExchange(origin)) => {
                for text in ["exchange policy".into(), format!("client {id}:"), format!("client {origin}:")] {
                    self.add_named(text);
                }
            }
            (Subject::Client(id), _) => {
                self.add_named(format!("client {id}:"));
                for owner in self.facts.clients.get(id).into_iter().flat_map(|client| &client.owners) {
                    self.add_user_decision(*owner, access);
                    if self.facts.users.get(owner).is_some_and(|owner| owner.owes_aup_signature) {
                        self.add_named("acceptable use policy");
                        self.dependencies.insert(Dependency::Account(*owner));
                    }
                }
            }
        }
    }

    fn add_user_decision(&mut self, user: UserId, access: &Access) {
        if !self.facts.is_active(user) {
            self.dependencies.insert(Dependency::Account(user));
            self.add_named("end_grace_days");
            return;
        }
        let is_administrative = |role: &AnyRole| matches!(role, AnyRole::Administrative(_));
        match access {
            Access::Membership(group) => self.add_membership(user, *group),
            Access::AppRole(role) => self.add_condition(user, &Condition::AppRole(role.clone())),
            Access::Permission(_) => self.add_assignments(user, is_administrative),
            Access::Scope(scope) if SCOPES.iter().any(|(name, roles)| name == scope && !roles.is_empty()) => {
                self.add_assignments(user, is_administrative);
            }
            Access::GroupManagement(group) => {
                self.dependencies.extend(self.facts.ancestry(*group).map(Dependency::Group));
                self.add_assignments(user, is_administrative);
            }
            Access::ExemptionFromMfa => {
                self.add_named("second_factor");
                self.add_named("service account");
            }
            Access::Permit(client) | Access::SignIn(client) => self.add_named(format!("client {client}:")),
            Access::ActiveAccount | Access::Scope(_) | Access::TokenExchange(_) => {}
        }
        for rule in &self.facts.rules {
            match (rule, access) {
                (Rule::ScopePolicy { id, condition, scope, .. }, Access::Scope(requested))
                    if scope.as_ref().is_none_or(|scope| scope == requested) =>
                {
                    self.add_named(format!("scope policy {id}:"));
                    self.add_condition(user, condition);
                }
                (Rule::Cedar { client, condition, .. }, Access::Permit(application))
                | (Rule::ClientAccess(client, condition), Access::SignIn(application))
                    if client == application =>
                {
                    self.add_condition(user, condition);
                }
                (Rule::MfaGroup(group), Access::ExemptionFromMfa) => self.add_membership(user, *group),
                _ => {}
            }
        }
    }

    fn add_membership(&mut self, user: UserId, group: GroupId) {
        self.dependencies.extend(
            self.facts.ancestry(group).flat_map(|id| [Dependency::Membership(user, id), Dependency::Group(id)]),
        );
    }

    fn add_condition(&mut self, user: UserId, condition: &Condition) {
        let facts = self.facts;
        match condition {
            Condition::Everybody | Condition::User(_) => {}
            Condition::Attribute => drop(self.dependencies.insert(Dependency::Account(user))),
            Condition::Group(group) => self.add_membership(user, *group),
            Condition::AppRole(role) => {
                self.add_named(format!("client {}: removed", role.application()));
                self.dependencies.insert(Dependency::AppRole(role.clone()));
                self.add_assignments(user, |assigned| match assigned {
                    AnyRole::Application(assigned) => facts.expand(assigned).contains(role),
                    AnyRole::Administrative(_) => false,
                });
            }
        }
    }

    /// Adds the records through which a user has, or could have, the selected roles.
    fn add_assignments(&mut self, user: UserId, is_selected: impl Fn(&AnyRole) -> bool) {
        for (holder, role) in self.facts.assignments.keys().filter(|(_, role)| is_selected(role)) {
            if let RoleHolder::Group(group) = holder {
                self.add_membership(user, *group);
            }
            if let AnyRole::Application(role) = role {
                self.add_named(format!("client {}: removed", role.application()));
                self.dependencies.insert(Dependency::AppRole(role.clone()));
            }
        }
    }
}
