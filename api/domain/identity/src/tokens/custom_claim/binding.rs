//! Binds the groups and roles that an expression tests for, so that a rename changes no result.

use raft_store_core::{AbortError, Read};

use super::error::CustomClaimError;
use super::literals::{find_tests, map_groups};
use crate::ids::{ClientId, GroupId, RealmId};
use crate::references::settings;
use crate::users::app_role::{CatalogueCache, RoleName};
use crate::users::group;

/// Replaces the group names that an expression tests for by IDs, and checks that the roles that it tests for exist. The
/// reads are guarded, so they conflict with a concurrent deletion.
pub(crate) fn bind(
    read: &dyn Read,
    realm: &RealmId,
    client: Option<&ClientId>,
    text: &str,
) -> Result<Result<String, CustomClaimError>, AbortError> {
    for role in list_tested_roles(client, text) {
        if CatalogueCache::new(read, realm).find_role(&role)?.is_none() {
            return Ok(Err(CustomClaimError::RoleNotFound(role.name().to_owned())));
        }
    }
    let mut missing = None;
    let bound = map_groups(text, |name| match settings::resolve_group(read.unguarded(), realm, &name)? {
        Some(id) if group::get(read, realm, id)?.is_some() => Ok::<_, AbortError>(id.to_string()),
        _ => Ok(missing.insert(name).clone()),
    })?;
    Ok(missing.map_or(Ok(bound), |name| Err(CustomClaimError::GroupNotFound(name))))
}

/// Replaces the group IDs in a stored expression by the current names.
pub(crate) fn unbind(read: &dyn Read, realm: &RealmId, stored: &str) -> Result<String, AbortError> {
    map_groups(stored, |id| Ok(settings::to_name(read.unguarded(), realm, &id)?.unwrap_or(id)))
}

/// Lists the groups that a stored expression tests for.
pub(crate) fn list_tested_groups(stored: &str) -> Vec<GroupId> {
    find_tests(stored, "groups").iter().filter_map(|test| GroupId::parse(&test.value()).ok()).collect()
}

/// Lists the roles that an expression tests for. Without a client, `roles` refers to no particular roles.
pub(crate) fn list_tested_roles(client: Option<&ClientId>, text: &str) -> Vec<RoleName> {
    let find_roles = |variable, application: &str| -> Vec<RoleName> {
        find_tests(text, variable).iter().map(|test| RoleName::from_stored(application, &test.value())).collect()
    };
    let mut roles = find_roles("realm_roles", "");
    roles.extend(client.into_iter().flat_map(|client| find_roles("roles", client.as_str())));
    roles
}
