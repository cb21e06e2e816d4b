//! The authority to change clients, and the limits on what their owners get through them (ADR 0060).

use std::collections::BTreeSet;

use super::ensure;
use crate::checks::{Transition, differences};
use crate::model::ClientFacts;
use crate::outcome::CheckResult;
use woad_identity::users::admin_role::Role;

pub(super) fn check(transition: &Transition<'_>) -> CheckResult {
    let Transition { before, after, authority, .. } = transition;
    for (id, old, new) in differences(&before.clients, &after.clients) {
        let has_password_grant = |client: Option<&ClientFacts>| client.is_some_and(|client| client.has_password_grant);
        ensure(
            authority.is_administrator() || has_password_grant(old) || !has_password_grant(new),
            format_args!("gave {id} the password grant"),
        )?;
        let is_managed = authority.can_control_client(before, id) && authority.can_control_client(after, id);
        if !is_managed && !is_cleanup(transition, old, new) {
            check_owner_change(transition, id, old, new)?;
        }
    }
    Ok(())
}

/// Returns whether an unused client has expired, or a client has only lost owners who were deleted.
fn is_cleanup(
    Transition { after, authority, .. }: &Transition<'_>,
    old: Option<&ClientFacts>,
    new: Option<&ClientFacts>,
) -> bool {
    let (Some(old), Some(new)) = (old, new) else { return authority.is_clock && new.is_none() };
    let owners: BTreeSet<_> =
        old.owners.iter().copied().filter(|id| after.users.contains_key(id) || new.owners.contains(id)).collect();
    let registration_token =
        if new.registration_token.is_empty() { Vec::new() } else { old.registration_token.clone() };
    owners != old.owners && *new == ClientFacts { owners, registration_token, ..old.clone() }
}

/// Returns the scopes of a client's own tokens that no owner's status or policies limit.
fn unlimited_scopes(client: Option<&ClientFacts>) -> BTreeSet<&String> {
    client
        .filter(|client| client.has_client_credentials)
        .map_or_default(|client| client.scopes.difference(&client.owner_scopes).collect())
}

fn check_owner_change(
    transition: &Transition<'_>,
    id: &str,
    old: Option<&ClientFacts>,
    new: Option<&ClientFacts>,
) -> CheckResult {
    let Transition { before, after, authority, journal, .. } = transition;
    let privileges = before.client_privileges(id);
    ensure(after.client_privileges(id).is_subset(&privileges), format_args!("made {id} more privileged"))?;
    ensure(
        unlimited_scopes(new).is_subset(&unlimited_scopes(old)),
        format_args!("gave {id} scopes that its owners' access does not limit"),
    )?;
    for scope in
        new.iter().flat_map(|new| &new.scopes).filter(|scope| old.is_none_or(|old| !old.scopes.contains(*scope)))
    {
        let is_offered =
            ["openid", "offline_access"].contains(&scope.as_str()) || before.has_setting("registration_scopes", scope);
        ensure(is_offered, format_args!("gave {id} the scope {scope}, which is not open to registration"))?;
    }
    let Some(old) = old else {
        let is_open = before.has_setting("client_registration", "anyone")
            || !authority.roles.is_empty()
            || authority.user.is_some();
        return ensure(is_open, format_args!("registered {id}"));
    };
    let is_owner = authority.user.is_some_and(|user| old.owners.contains(&user));
    let has_token = journal.registration_token_of.as_deref() == Some(id);
    ensure(
        if privileges.is_empty() { is_owner || has_token } else { is_owner && !authority.lacks_factor },
        format_args!("changed the client {id}"),
    )?;
    let is_restricted = new.is_some_and(|new| new.is_restricted);
    ensure(
        is_restricted == old.is_restricted || authority.has(Role::ClientAdministrator),
        format_args!("changed who may sign in to {id}"),
    )?;
    let keeps_restrictions = new.is_none_or(|new| {
        (new.is_enabled, new.requires_mfa) == (old.is_enabled, old.requires_mfa) && new.owners.is_superset(&old.owners)
    });
    ensure(keeps_restrictions, format_args!("changed the status, MFA requirement or owners of {id}"))
}
