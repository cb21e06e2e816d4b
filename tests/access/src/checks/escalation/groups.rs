//! The authority to change groups, memberships and invitations.

use woad_identity::users::admin_role::Role;
use woad_identity::{GroupId, UserId};

use super::accounts::is_source_of;
use super::ensure;
use crate::checks::{Transition, differences};
use crate::model::{Access, Authority, Rule};
use crate::outcome::CheckResult;

pub(super) fn check(transition: &Transition<'_>) -> CheckResult {
    let Transition { before, after, authority, .. } = transition;
    for (id, old, new) in differences(&before.groups, &after.groups) {
        let is_allowed = match (old, new) {
            (None, Some(new)) => {
                authority.source.is_some()
                    || authority.has(Role::UserAdministrator)
                    || new.parent.is_some_and(|parent| before.can_manage(&authority.roles, parent))
            }
            (Some(old), None) => {
                authority.can_change_members(before, *id) || authority.source.as_ref() == Some(&old.source)
            }
            _ => {
                authority.has(Role::UserAdministrator)
                    && after.ancestry(*id).all(|group| authority.can_grant_roles_of(before, group))
            }
        };
        ensure(is_allowed, format_args!("created, moved or deleted the group {id:?}"))?;
    }
    for (id, old, new) in differences(&before.group_names, &after.group_names) {
        let is_own =
            |group| before.groups.get(&group).is_some_and(|group| authority.source.as_ref() == Some(&group.source));
        ensure(
            old.and(new).is_none() || authority.can_change_members(before, *id) || before.ancestry(*id).any(is_own),
            format_args!("changed the full name of {id:?}"),
        )?;
    }
    for (&(user, group), _, new) in differences(&before.memberships, &after.memberships) {
        match new {
            Some(_) => {
                ensure(can_add(transition, user, group), format_args!("set the membership of {user:?} in {group:?}"))?;
            }
            None => ensure(can_remove(transition, user, group), format_args!("removed {user:?} from {group:?}"))?,
        }
    }
    for (_, link) in after.invitation_links.iter().filter(|(id, _)| !before.invitation_links.contains_key(id)) {
        ensure(
            (link.inviter.is_some() || authority.is_operator)
                && link.groups.iter().all(|group| authority.can_admit_to(before, *group)),
            format_args!("created the invitation link {link:?}"),
        )?;
    }
    // The job that erases a user replaces them as the inviter.
    for (_, _, new) in differences(&before.invitations, &after.invitations).filter(|_| !authority.is_clock) {
        ensure(
            new.is_none_or(|new| new.inviter.is_some() || authority.is_operator),
            format_args!("issued an invitation that does not depend on its issuer"),
        )?;
        for group in
            new.iter().flat_map(|invitation| &invitation.groups).filter(|group| before.groups.contains_key(group))
        {
            ensure(authority.can_admit_to(before, *group), format_args!("issued an invitation to {group:?}"))?;
        }
    }
    Ok(())
}

fn can_add(transition: &Transition<'_>, user: UserId, group: GroupId) -> bool {
    let Transition { before, after, authority, .. } = transition;
    let is_new = !before.users.contains_key(&user);
    // Joining a group also joins its ancestors.
    let mut joined = after
        .groups
        .iter()
        .filter(|(id, _)| after.is_within(**id, group) && after.memberships.contains_key(&(user, **id)));
    transition.actor_or_inviter(|authority| authority.can_change_members(before, group))
        || joined.any(|(id, facts)| {
            let is_mapped = |source: &String| {
                *source == facts.source || after.rules.contains(&Rule::SourceGroup(source.clone(), *id))
            };
            let is_open = before.has_setting("registration", "open")
                && before.rules.contains(&Rule::RegistrationGroup(*id))
                && Authority::default().can_grant_roles_of(before, group);
            let is_admitted = is_open
                || before.rules.contains(&Rule::DefaultGroup(*id))
                || transition.actor_or_inviter(|authority| authority.can_admit_to(before, *id));
            (is_new && is_admitted)
                || (is_source_of(transition, user) && authority.source.as_ref().is_some_and(is_mapped))
        })
}

fn can_remove(transition: &Transition<'_>, user: UserId, group: GroupId) -> bool {
    let Transition { before, after, authority, .. } = transition;
    let is_cascade = !after.users.contains_key(&user) || !after.groups.contains_key(&group);
    is_cascade
        || authority.is_clock
        || is_source_of(transition, user)
        || authority.can_change_members(before, group)
        || (authority.user == Some(user) && !is_restricted_by(transition, user, group))
}

/// Returns whether a user escapes a denial or an MFA rule by leaving this group, apart from its subgroups.
fn is_restricted_by(Transition { before, after, .. }: &Transition<'_>, user: UserId, group: GroupId) -> bool {
    let mut facts = (*after).clone();
    facts
        .memberships
        .extend(before.ancestry(group).filter_map(|id| Some(((user, id), *before.memberships.get(&(user, id))?))));
    let as_member = facts.user_access(user);
    facts.memberships.remove(&(user, group));
    before.rules.contains(&Rule::MfaGroup(group))
        || facts.user_access(user).difference(&as_member).any(|access| *access != Access::ExemptionFromMfa)
}
