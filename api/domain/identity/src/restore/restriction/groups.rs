//! Changes of groups, memberships and application roles that restrict access.

use raft_store_core::{AbortError, Read as _};

use super::{AccessReduction, ComparisonResult, ExtractScope, StateComparison, change_verb, join_applicable};
use crate::ids::{ClientId, GroupId, RealmId};
use crate::lifecycle::group_request::{GroupRequestState, GroupRequests};
use crate::restore::diff::RowChange;
use crate::restore::revocation::RevocationTarget;
use crate::restore::revocation_kind::RevocationKind;
use crate::users::admin_role::RoleHolder;
use crate::users::app_role::{CatalogueCache, RoleAssignments, RoleCatalogues, RoleName, RoleProposals, effective};
use crate::users::group::{self, Groups, Memberships};
use crate::users::organisation::{Organisation, Organisations};

pub(crate) fn compare_group(states: &StateComparison<'_>, change: &RowChange<Groups>) -> ComparisonResult {
    let description = match (&change.before, &change.after) {
        (None, _) => None,
        (Some(_), None) => Some(
            "deleted; it returns with its managers, roles and members, except members whose removal is repeated"
                .to_owned(),
        ),
        (Some(before), Some(after)) => join_applicable([
            (before.name != after.name, "renamed"),
            (before.parent != after.parent, "moved"),
            (before.labels != after.labels, "labels changed"),
            (before.attributes != after.attributes, "attributes changed"),
        ]),
    };
    let Some(description) = description else { return Ok(None) };
    Ok(Some(AccessReduction::new(format!("group {}: {description}", states.group_name(&change.key.0, change.key.1)?))))
}

/// Returns whether a policy that can deny refers to a role, or to a role that it includes in either state.
fn is_denying_role(states: &StateComparison<'_>, realm: &RealmId, role: &RoleName) -> Result<bool, AbortError> {
    let Some(denials) = states.denials(realm) else { return Ok(false) };
    for view in [states.restore_point, states.last_state] {
        let mut catalogues = CatalogueCache::new(view, realm);
        if let Some(created_revision) = catalogues.find_role(role)?.map(|role| role.created_revision)
            && catalogues.expand(role, created_revision, &|_| true)?.iter().any(|role| denials.mentions(role.name()))
        {
            return Ok(true);
        }
    }
    Ok(false)
}

fn is_denying_group(states: &StateComparison<'_>, realm: &RealmId, id: GroupId) -> Result<bool, AbortError> {
    let Some(denials) = states.denials(realm) else { return Ok(false) };
    for view in [states.restore_point, states.last_state] {
        let Some(name) = group::full_name(view, realm, id)? else { continue };
        if denials.has_group(id) || denials.mentions(&name) {
            return Ok(true);
        }
        for role in effective::assigned_to_groups(view, realm, &[id])? {
            if is_denying_role(states, realm, &role)? {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Returns whether the new period lacks a part of `(starts_ms, expires_ms)` that falls after `now_ms`. An end of zero
/// means that the period does not end.
const fn is_shorter(starts_ms: u64, expires_ms: u64, new_start: u64, new_end: u64, now_ms: u64) -> bool {
    (new_start > starts_ms && new_start > now_ms) || (new_end != 0 && (expires_ms == 0 || new_end < expires_ms))
}

pub(crate) fn compare_membership(states: &StateComparison<'_>, change: &RowChange<Memberships>) -> ComparisonResult {
    let (realm, user, group) = &change.key;
    let now_ms = states.last_state.now().0;
    let is_orphan = change.before.is_some() && group::get(states.restore_point, realm, *group)?.is_none();
    if is_orphan || !states.has_user(realm, *user)? {
        return Ok(None);
    }
    let name = states.group_name(realm, *group)?;
    let description = match (&change.before, &change.after) {
        // An expired membership is reported with the held end times.
        (Some(before), None)
            if !(1..=now_ms).contains(&before.expires_ms) && !states.has_left(realm, *user, *group) =>
        {
            format!("removed from {name}")
        }
        (Some(old), Some(new)) if is_shorter(old.starts_ms, old.expires_ms, new.starts_ms, new.expires_ms, now_ms) => {
            format!("the membership in {name} was shortened")
        }
        (Some(old), Some(new))
            if is_shorter(new.starts_ms, new.expires_ms, old.starts_ms, old.expires_ms, now_ms)
                && is_denying_group(states, realm, *group)? =>
        {
            format!("a longer membership in {name}, which a denying policy or the MFA requirement names")
        }
        (None, Some(_)) if is_denying_group(states, realm, *group)? => {
            format!("added to {name}, which a denying policy or the MFA requirement names")
        }
        _ => return Ok(None),
    };
    Ok(Some(AccessReduction::for_user(*user, description).with_scope(ExtractScope::Memberships(vec![*group]))))
}

pub(crate) fn compare_organisation(
    states: &StateComparison<'_>,
    change: &RowChange<Organisations>,
) -> ComparisonResult {
    let routing_fields = |row: &Organisation| (row.domains.clone(), row.source.clone());
    let before = change.before.as_ref().map(routing_fields);
    let after = change.after.as_ref().map(routing_fields);
    let Some(verb) = change_verb(before.as_ref(), after.as_ref()).filter(|_| before.is_some()) else { return Ok(None) };
    Ok(Some(AccessReduction::new(format!("organisation {}: {verb}", states.group_name(&change.key.0, change.key.1)?))))
}

/// Finds a later start of a role, and a new role that denies access. Revoked roles and earlier end times are reapplied
/// instead.
pub(crate) fn compare_assignment(
    states: &StateComparison<'_>,
    change: &RowChange<RoleAssignments>,
) -> ComparisonResult {
    let (realm, holder, role) = &change.key;
    let now_ms = states.last_state.now().0;
    let description = match (&change.before, &change.after) {
        (Some(before), Some(after)) if is_shorter(before.starts_ms, 0, after.starts_ms, 0, now_ms) => {
            format!("the role {role} starts later")
        }
        (Some(old), Some(new))
            if (old.created_revision != new.created_revision
                || is_shorter(new.starts_ms, new.expires_ms, old.starts_ms, old.expires_ms, now_ms))
                && is_denying_role(states, realm, role)? =>
        {
            format!("granted {role} for longer, which a denying policy names")
        }
        (None, Some(_)) if is_denying_role(states, realm, role)? => {
            format!("granted {role}, which a denying policy names")
        }
        _ => return Ok(None),
    };
    reduction_for_holder(states, realm, *holder, description)
}

fn reduction_for_holder(
    states: &StateComparison<'_>,
    realm: &RealmId,
    holder: RoleHolder,
    description: String,
) -> ComparisonResult {
    Ok(match holder {
        RoleHolder::User(id) => Some(AccessReduction::for_user(id, description)),
        RoleHolder::Group(id) if group::get(states.last_state, realm, id)?.is_some() => {
            Some(AccessReduction::new(format!("group {}: {description}", states.group_name(realm, id)?)))
        }
        RoleHolder::Group(_) => None,
    })
}

/// Finds a rejected role proposal. After the restore it awaits approval again, and the next administrator may not know
/// of the rejection.
pub(crate) fn compare_proposal(states: &StateComparison<'_>, change: &RowChange<RoleProposals>) -> ComparisonResult {
    let (realm, holder, role) = &change.key;
    let (Some(before), None) = (&change.before, &change.after) else { return Ok(None) };
    if before.expires_ms <= states.last_state.now().0
        || states.last_state.get::<RoleAssignments>(&change.key)?.is_some()
    {
        return Ok(None);
    }
    reduction_for_holder(
        states,
        realm,
        *holder,
        format!("the proposal of {role} was rejected, or the role revoked again"),
    )
}

/// Finds a rejected request to join a group, which is pending again after the restore.
pub(crate) fn compare_request(states: &StateComparison<'_>, change: &RowChange<GroupRequests>) -> ComparisonResult {
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return Ok(None) };
    if (before.state()?, after.state()?) != (GroupRequestState::Pending, GroupRequestState::Rejected) {
        return Ok(None);
    }
    let group = states.group_name(&change.key.0, before.group()?)?;
    Ok(Some(AccessReduction::for_user(before.user()?, format!("the request to join {group} was rejected"))))
}

/// Finds changes of role definitions. Deleted roles and removed includes are reapplied instead, but a deletion that lifts
/// a ban is listed too.
pub(crate) fn compare_catalogue(states: &StateComparison<'_>, change: &RowChange<RoleCatalogues>) -> ComparisonResult {
    let (realm, client_id) = &change.key;
    let Some(before) = &change.before else { return Ok(None) };
    if let Ok(client) = ClientId::parse(client_id)
        && !states.has_client(realm, &client)?
    {
        return Ok(None);
    }
    let mut parts = Vec::new();
    for (name, old) in &before.roles {
        let role = RoleName::from_stored(client_id, name);
        let latest = change.after.as_ref().and_then(|after| after.roles.get(name));
        parts.push((
            latest.is_some_and(|new| new.needs_approval) && !old.needs_approval,
            format!("{role} needs approval"),
        ));
        let Some(new) = latest.filter(|new| new.created_revision == old.created_revision) else {
            let object = RevocationTarget::RoleDefinition(Box::new(role.clone()));
            parts.push(if states.is_revoked(RevocationKind::AppRoleDeletion, realm, &object) {
                (
                    is_denying_role(states, realm, &role)?,
                    format!("{role} is deleted again, so a denying policy no longer applies to its holders"),
                )
            } else {
                (true, format!("{role} was deleted"))
            });
            continue;
        };
        let added = new.includes.keys().filter(|name| old.includes.get(*name) != new.includes.get(*name));
        for included in added.filter_map(|name| RoleName::parse(name).ok()) {
            let denies = is_denying_role(states, realm, &included)?;
            parts.push((denies, format!("{role} includes {included}, which a denying policy names")));
        }
    }
    Ok(join_applicable(parts).map(AccessReduction::new))
}
