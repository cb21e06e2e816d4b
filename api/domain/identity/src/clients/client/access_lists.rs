//! The groups and roles that a restricted client admits (ADR 0067).
//!
//! Groups are stored by ID. Roles belong to the client itself and cannot be renamed, so they are stored by name.
//! Deleting either removes it from the list.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, Tx};
use serde_json::{Value, json};

use super::field_validators::MAX_LIST;
use super::patch::{ClientPatch, InvalidClientError};
use super::record::{Client, Clients};
use crate::ids::{ClientId, RealmId};
use crate::references::{ReferenceTarget, settings};
use crate::users::app_role::{CatalogueCache, RoleName};
use crate::users::group;

pub(crate) const GROUPS_FIELD: &str = "access_groups";
pub(crate) const ROLES_FIELD: &str = "access_roles";

/// Parses `editor` or `wiki/editor`. Returns `None` if the text names another client's role.
fn parse_role(client: &ClientId, text: &str) -> Option<RoleName> {
    let role = RoleName::parse(text).ok().filter(|role| ["", client.as_str()].contains(&role.application()))?;
    Some(RoleName::from_stored(client.as_str(), role.name()))
}

/// Converts the lists that a patch has copied into `row` to their stored form, and validates them.
pub(super) fn bind(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
    patch: &ClientPatch,
    row: &mut Client,
) -> Result<Result<(), InvalidClientError>, AbortError> {
    let invalid = |field, reason| Ok(Err(InvalidClientError { field, reason }));
    // A deleted group is removed from its clients in batches, so it may still be listed.
    if !row.restrict_access && patch.access_groups.is_none() && access_group_names(read, realm, row)?.is_empty() {
        row.access_groups.clear();
    }
    // A list without effect would make an open client look restricted.
    let has_entries = !row.access_groups.is_empty() || !row.access_roles.is_empty();
    if has_entries && !row.restrict_access {
        return invalid(
            "restrict_access",
            "set it to true, or clear access_groups and access_roles to admit all users",
        );
    }
    if let Some(entries) = &patch.access_groups {
        let mut ids = BTreeSet::new();
        for entry in entries {
            match settings::resolve_group(read.unguarded(), realm, entry.trim())? {
                // The guarded read conflicts with a concurrent deletion of the group.
                Some(group) if group::get(read, realm, group)?.is_some() => ids.insert(group.to_string()),
                _ => return invalid(GROUPS_FIELD, "must be full names or IDs of existing groups"),
            };
        }
        row.access_groups = ids.into_iter().collect();
    }
    if let Some(entries) = &patch.access_roles {
        let mut catalogues = CatalogueCache::new(read, realm);
        let mut names = BTreeSet::new();
        for entry in entries {
            match parse_role(id, entry) {
                Some(role) if patch.allows_forward_references || catalogues.find_role(&role)?.is_some() => {
                    names.insert(role.name().to_owned())
                }
                _ => return invalid(ROLES_FIELD, "must be existing roles of this client: see woadctl app-role create"),
            };
        }
        row.access_roles = names.into_iter().collect();
    }
    Ok(Ok(()))
}

/// Returns the current full names of a client's access groups, sorted. Omits deleted groups.
///
/// # Errors
/// When storage fails.
pub fn access_group_names(read: &dyn Read, realm: &RealmId, client: &Client) -> Result<Vec<String>, AbortError> {
    let mut names = Vec::new();
    for id in client.access_group_ids() {
        if group::get(read.unguarded(), realm, id)?.is_some() {
            let id = id.to_string();
            names.push(settings::to_name(read.unguarded(), realm, &id)?.unwrap_or(id));
        }
    }
    names.sort();
    Ok(names)
}

/// Returns the first access group in a patch that does not exist, for an error message.
///
/// # Errors
/// When storage fails.
pub fn find_unknown_access_group<'a>(
    read: &dyn Read,
    realm: &RealmId,
    patch: &'a ClientPatch,
) -> Result<Option<&'a str>, AbortError> {
    for entry in patch.access_groups.iter().flatten().take(MAX_LIST) {
        if settings::resolve_group(read.unguarded(), realm, entry.trim())?.is_none() {
            return Ok(Some(entry));
        }
    }
    Ok(None)
}

/// Returns the first access role in a patch that is not a role of the client, for an error message.
///
/// # Errors
/// When storage fails.
pub fn find_unknown_access_role<'a>(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
    patch: &'a ClientPatch,
) -> Result<Option<&'a str>, AbortError> {
    let mut catalogues = CatalogueCache::new(read, realm);
    for entry in patch.access_roles.iter().flatten().take(MAX_LIST) {
        match parse_role(id, entry) {
            Some(role) if patch.allows_forward_references || catalogues.find_role(&role)?.is_some() => {}
            _ => return Ok(Some(entry)),
        }
    }
    Ok(None)
}

/// Returns the first access role that is not defined. A configuration file lists roles before it creates them.
///
/// # Errors
/// When storage fails.
pub fn find_undefined_access_role(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
) -> Result<Option<String>, AbortError> {
    let mut catalogues = CatalogueCache::new(read, realm);
    for name in super::get(read, realm, id)?.into_iter().flat_map(|client| client.row.access_roles) {
        if !catalogues.get(id.as_str())?.roles.contains_key(&name) {
            return Ok(Some(name));
        }
    }
    Ok(None)
}

/// Removes a deleted group or role from a client's lists. The client stays restricted. Returns the changes for the
/// audit event, or `None` if the client did not list the target.
pub(crate) fn remove_entry(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: &str,
    target: &ReferenceTarget,
) -> Result<Option<Value>, AbortError> {
    let Some(mut client) = ClientId::parse(client).map_or(Ok(None), |id| super::get(tx, realm, &id))? else {
        return Ok(None);
    };
    let (field, list, entry) = match target {
        ReferenceTarget::Group(id) => (GROUPS_FIELD, &mut client.row.access_groups, id.to_string()),
        ReferenceTarget::Role(role) => (ROLES_FIELD, &mut client.row.access_roles, role.name().to_owned()),
        _ => return Ok(None),
    };
    if !list.contains(&entry) {
        return Ok(None);
    }
    list.retain(|other| *other != entry);
    let changes = json!({ field: list });
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Clients>(client.key, client.row)?;
    Ok(Some(changes))
}
