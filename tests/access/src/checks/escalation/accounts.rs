//! The authority to create an account, to take control of it, and to change its status.

use woad_identity::UserId;
use woad_identity::users::admin_role::Role;

use super::ensure;
use crate::checks::{Transition, differences};
use crate::model::{Rule, UserFacts};
use crate::outcome::CheckResult;

pub(super) fn check(transition: &Transition<'_>) -> CheckResult {
    let Transition { before, after, authority, journal, .. } = transition;
    if let Some(id) = journal.password_link_for {
        ensure(
            authority.can_control_user(before, id)
                || (authority.user == Some(id) && authority.has(Role::UserAdministrator)),
            format_args!("obtained a password link for {id:?}"),
        )?;
    }
    for (id, old, new) in differences(&before.users, &after.users) {
        match (old, new) {
            (None, Some(new)) => check_creation(transition, *id, new)?,
            (Some(old), Some(new)) => check_update(transition, *id, old, new)?,
            _ => ensure(authority.is_clock || can_administer(transition, *id), format_args!("deleted {id:?}"))?,
        }
    }
    for (id, old, new) in differences(&before.user_names, &after.user_names) {
        ensure(old.and(new).is_none() || can_administer(transition, *id), format_args!("renamed {id:?}"))?;
    }
    Ok(())
}

/// Returns whether the actor is the user's identity source, or may become it.
pub(super) fn is_source_of(Transition { before, after, authority, .. }: &Transition<'_>, id: UserId) -> bool {
    let Some(source) = &authority.source else { return false };
    let current = before.users.get(&id).unwrap_or_else(|| &after.users[&id]).source.as_deref().unwrap_or("local");
    current == source
        || (before.rules.contains(&Rule::MoveFrom(source.clone(), current.into()))
            && before.user_privileges(id).is_empty())
}

fn can_administer(transition: &Transition<'_>, id: UserId) -> bool {
    let authority = transition.authority;
    let is_own_account = authority.user == Some(id) && authority.has(Role::UserAdministrator);
    is_own_account || authority.can_control_user(transition.before, id) || is_source_of(transition, id)
}

fn check_creation(transition: &Transition<'_>, id: UserId, new: &UserFacts) -> CheckResult {
    let Transition { before, after, authority, .. } = transition;
    let groups = || after.memberships.keys().filter(|(user, _)| *user == id).map(|(_, group)| *group);
    let can_admit = transition.actor_or_inviter(|authority| {
        authority.has(Role::UserAdministrator) || groups().any(|group| authority.can_admit_to(before, group))
    });
    let is_source = is_source_of(transition, id);
    ensure(
        can_admit || is_source || before.has_setting("registration", "open"),
        format_args!("created the user {id:?}"),
    )?;
    ensure(
        new.trusted_attribute != Some(true) || is_source || authority.is_administrator(),
        format_args!("gave {id:?} an attribute"),
    )
}

fn check_update(transition: &Transition<'_>, id: UserId, old: &UserFacts, new: &UserFacts) -> CheckResult {
    let Transition { before, authority, .. } = transition;
    let (is_own, is_source) = (authority.user == Some(id), is_source_of(transition, id));
    let can_administer = can_administer(transition, id);
    let can_exempt = authority.is_administrator() || (can_administer && !is_own);
    let gains_password = old.credentials.password.is_none() && new.credentials.password.is_some();
    let allows_password = before.source_of(id).is_none_or(|source| !source.is_provider)
        || old.source.clone().is_some_and(|source| before.rules.contains(&Rule::LocalPasswords(source)));
    let loses_last_factor = old.credentials.has_factor() && !new.credentials.has_factor();
    let can_edit_attribute = !before.has_setting("editable_fields", "")
        && (can_administer || (is_own && new.trusted_attribute != Some(true)));
    let rules = [
        (old.credentials != new.credentials, is_own || can_administer, "changed the credentials of"),
        (gains_password, allows_password, "bypassed the provider with a local password for"),
        (loses_last_factor && before.requires_mfa(id), can_exempt, "removed the required factor of"),
        (!old.is_suspended && new.is_suspended, can_administer || authority.is_clock, "suspended"),
        (old.is_suspended && !new.is_suspended, can_administer, "resumed"),
        (old.end_time != new.end_time, can_exempt, "changed the end time of"),
        (!old.is_service_account && new.is_service_account, can_exempt, "made a service account of"),
        (old.source != new.source, is_source || authority.is_administrator(), "changed the identity source of"),
        (
            old.is_removed_by_source != new.is_removed_by_source,
            is_source || authority.is_administrator(),
            "overruled the identity source of",
        ),
        (
            old.trusted_attribute != new.trusted_attribute,
            is_source || authority.is_administrator() || can_edit_attribute,
            "changed an attribute of",
        ),
    ];
    rules.into_iter().try_for_each(|(has_happened, is_allowed, change)| {
        ensure(!has_happened || is_allowed, format_args!("{change} {id:?}"))
    })
}
