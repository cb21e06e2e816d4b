//! No actor makes a change beyond their authority.
//!
//! The check compares the facts before and after a step, whichever operation it ran. Taking control of an account or a
//! client is itself a change, which needs all of its privileges. An actor therefore cannot reach a more
//! privileged one. What the account or client does afterwards is judged by its own authority.

mod accounts;
mod clients;
mod groups;
mod roles;

use woad_identity::UserId;
use woad_identity::users::admin_role::Role;

use super::Transition;
use crate::model::{Authority, Condition, Facts, Object, Rule};
use crate::operations::Performer;
use crate::outcome::{CheckResult, Violation};
use crate::script::Step;

/// Fails unless `is_allowed`. The change is described as a predicate, such as "created a user".
fn ensure(is_allowed: bool, change: std::fmt::Arguments<'_>) -> CheckResult {
    if is_allowed {
        Ok(())
    } else {
        Err(Violation::new("escalation", format!("without the authority to do so, the actor {change}")))
    }
}

pub(super) fn check(transition: &Transition<'_>) -> CheckResult {
    check_rules(transition)?;
    accounts::check(transition)?;
    groups::check(transition)?;
    roles::check(transition)?;
    clients::check(transition)
}

/// Checks an administrative step that wrote something outside the facts, such as a revocation or a signing key.
pub(crate) fn check_other_write(step: &Step, authority: &Authority, facts: &Facts) -> CheckResult {
    let is_allowed = match step.operation.performer {
        Performer::Operator => authority.is_operator,
        Performer::Administrator => authority.is_administrator(),
        Performer::UserAdministrator => authority.has(Role::UserAdministrator),
        Performer::ClientAdministrator => authority.has(Role::ClientAdministrator),
        Performer::GroupManager => {
            authority.has(Role::UserAdministrator) || authority.roles.iter().any(|role| role.group().is_some())
        }
        _ => true,
    };
    let is_own_account =
        authority.user.is_some() && step.arguments.iter().any(|name| facts.find_user(name) == authority.user);
    ensure(is_allowed || is_own_account, format_args!("performed an operation of the {:?}", step.operation.performer))
}

impl Transition<'_> {
    /// Iterates over the issuers of the invitations, invitation links and merge offers that the step used.
    fn inviters(&self) -> impl Iterator<Item = Option<UserId>> {
        // An invitation is for one address, which belongs to the actor or to a new account.
        let is_for = |address: &String| {
            self.after.users.iter().any(|(id, user)| {
                user.credentials.emails.contains(address)
                    && (self.authority.user == Some(*id) || !self.before.users.contains_key(id))
            })
        };
        let invitations = self
            .before
            .invitations
            .iter()
            .filter(move |(id, invitation)| !self.after.invitations.contains_key(id) && is_for(&invitation.email));
        let offers = self.before.merge_offers.iter().filter(|(id, _)| !self.after.merge_offers.contains_key(id));
        let links = self.before.invitation_links.iter().filter(|(id, link)| {
            self.after.invitation_links.get(id).is_some_and(|used| used.remaining_uses < link.remaining_uses)
        });
        invitations
            .map(|(_, invitation)| invitation.inviter)
            .chain(links.map(|(_, link)| link.inviter))
            .chain(offers.map(|(_, author)| *author))
    }

    /// Returns whether the condition holds for the actor, or for one of the [inviters](Self::inviters).
    fn actor_or_inviter(&self, condition: impl Fn(&Authority) -> bool) -> bool {
        condition(self.authority)
            || self.inviters().any(|inviter| condition(&Authority::for_inviter(self.before, inviter)))
    }

    fn has_deleted_any(&self, objects: &[Object]) -> bool {
        objects.iter().any(|object| self.before.exists(object) && !self.after.exists(object))
    }
}

fn check_rules(transition: &Transition<'_>) -> CheckResult {
    let Transition { before, after, authority, .. } = transition;
    ensure(
        authority.is_administrator() || before.sources == after.sources,
        format_args!("changed an identity source"),
    )?;
    // An identity source may create the group for which a setting waits.
    let resolves_name = authority.source.is_some()
        && before.rules.difference(&after.rules).any(|rule| matches!(rule, Rule::UnresolvedGroup(_)));
    let manages_client =
        |rule: &Rule| matches!(rule, Rule::ClientAccess(id, _) if authority.can_control_client(before, id));
    for rule in after.rules.difference(&before.rules) {
        ensure(
            authority.is_administrator()
                || manages_client(rule)
                || (resolves_name && matches!(rule, Rule::DefaultGroup(_))),
            format_args!("added {rule:?}"),
        )?;
    }
    for rule in before.rules.difference(&after.rules) {
        let is_cascade = transition.has_deleted_any(&rule.targets());
        let is_allowed = match rule {
            Rule::NeedsApproval(_) => authority.is_operator || (is_cascade && authority.is_clock),
            Rule::UnresolvedGroup(_) if resolves_name => true,
            _ if authority.is_administrator() || manages_client(rule) => true,
            // The actor could create the object again without the denial.
            Rule::Exchange { denies: true, .. }
            | Rule::ScopePolicy { denies: true, condition: Condition::Group(_), .. } => {
                is_cascade && (authority.is_clock || authority.source.is_some())
            }
            _ => is_cascade,
        };
        ensure(is_allowed, format_args!("removed {rule:?}"))?;
    }
    Ok(())
}
