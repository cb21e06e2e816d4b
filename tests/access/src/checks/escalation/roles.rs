//! The authority to grant roles: the limit on one's own roles, and the two-person rule.

use woad_identity::UserId;
use woad_identity::users::admin_role::{AnyRole, Role, RoleHolder};

use super::ensure;
use crate::checks::{Transition, differences};
use crate::model::{Facts, Object, Period};
use crate::outcome::CheckResult;

pub(super) fn check(transition: &Transition<'_>) -> CheckResult {
    let Transition { before, after, authority, .. } = transition;
    for ((holder, role), _, new) in differences(&before.assignments, &after.assignments) {
        let has_lapsed = new.is_none()
            && (authority.is_clock || transition.has_deleted_any(&Object::list_for_assignment(*holder, role)));
        ensure(authority.is_administrator() || has_lapsed, format_args!("changed the role {role} of {holder:?}"))?;
    }
    // The job that erases a user replaces them as the proposer.
    for ((holder, role), _, new) in differences(&before.proposals, &after.proposals).filter(|_| !authority.is_clock) {
        ensure(authority.is_administrator() || new.is_none(), format_args!("proposed the role {role} for {holder:?}"))?;
    }
    if !authority.is_operator {
        after.users.keys().try_for_each(|user| check_approval(transition, *user))?;
    }
    authority.user.map_or(Ok(()), |user| check_own_roles(transition, user))
}

fn last_end(facts: &Facts, user: UserId, role: &AnyRole) -> Option<u64> {
    facts.assigned_roles(user).filter(|(held, _)| *held == role).map(|(_, period)| period.end).max()
}

/// A temporary administrator cannot extend their own role, or give themselves one that outlasts it.
fn check_own_roles(transition: &Transition<'_>, user: UserId) -> CheckResult {
    let Transition { before, after, .. } = transition;
    let Some(administrator_end) = last_end(before, user, &AnyRole::Administrative(Role::Administrator)) else {
        return Ok(());
    };
    let is_invited_by_other = transition.inviters().any(|inviter| inviter != Some(user));
    after.assigned_roles(user).try_for_each(|(role, period)| {
        let lasting = before.app_roles_during(user, |held| held.end >= period.end);
        let is_included = matches!(role, AnyRole::Application(role) if lasting.contains(role));
        let limit = last_end(before, user, role).unwrap_or(0).max(administrator_end);
        ensure(
            period.end <= limit || is_included || is_invited_by_other,
            format_args!("extended their own role {role}"),
        )
    })
}

/// A role that needs approval comes from a proposal, which a third user approves.
fn check_approval(Transition { before, after, authority, .. }: &Transition<'_>, user: UserId) -> CheckResult {
    for (assigned, period) in after.assigned_roles(user) {
        let AnyRole::Application(assigned) = assigned else { continue };
        let is_independent = |proposer: &Option<UserId>| {
            authority.user.is_some_and(|approver| approver != user && Some(approver) != *proposer)
        };
        let is_approved = before.proposals.get(&(RoleHolder::User(user), assigned.clone())).is_some_and(is_independent);
        let covers = |held: Period| held.start <= period.start.max(after.now) && held.end >= period.end;
        for role in after.expand(assigned).iter().filter(|role| before.needs_approval(role)) {
            ensure(
                is_approved || before.app_roles_during(user, covers).contains(role),
                format_args!("gave {user:?} the role {role}, which needs approval"),
            )?;
        }
    }
    Ok(())
}
