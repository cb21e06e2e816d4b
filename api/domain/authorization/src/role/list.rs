//! Lists roles and pending proposals.

use raft_store_core::{Read, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::access::Permission;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::{
    CatalogueCache, RoleAssignments, RoleCatalogues, RoleDefinition, RoleName, RoleProposals,
};
use woad_identity::{Caller, ClientId, RealmId, UserId};

use super::define::RoleSettings;
use crate::error::AuthorizationResult;
use crate::find;

/// An application role's name and definition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ApplicationRole")]
pub struct ApplicationRoleView {
    /// The role's name, such as `wiki/editor`.
    pub role: String,
    /// The role's definition.
    #[serde(flatten)]
    pub fields: RoleSettings,
}

/// Converts a stored definition, omitting the included roles that have been deleted.
fn to_settings(catalogues: &mut CatalogueCache<'_>, definition: RoleDefinition) -> AuthorizationResult<RoleSettings> {
    let mut includes = Vec::new();
    for (other, created_revision) in definition.includes {
        if catalogues.find_live_role(&super::parse_name(&other)?, created_revision)?.is_some() {
            includes.push(other);
        }
    }
    Ok(RoleSettings { description: definition.description, includes, needs_approval: definition.needs_approval })
}

/// Returns a role's definition, or `None` if the role does not exist.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    role: &RoleName,
    caller: &Caller,
) -> AuthorizationResult<Option<RoleSettings>> {
    find::authorize(read, realm, caller, Permission::ReadRealm)?;
    let mut catalogues = CatalogueCache::new(read, realm);
    let definition = catalogues.find_role(role)?.cloned();
    definition.map(|definition| to_settings(&mut catalogues, definition)).transpose()
}

/// Lists the names and descriptions of a client's roles. Client administrators need them to restrict access to it.
pub fn list_descriptions(
    read: &dyn Read,
    realm: &RealmId,
    client: &ClientId,
    caller: &Caller,
) -> AuthorizationResult<Vec<(RoleName, String)>> {
    find::authorize(read, realm, caller, Permission::ReadClients)?;
    let catalogue = read.get::<RoleCatalogues>(&(realm.clone(), client.to_string()))?;
    let roles = catalogue.into_iter().flat_map(|catalogue| catalogue.row.roles);
    Ok(roles.map(|(name, role)| (RoleName::from_stored(client.as_str(), &name), role.description)).collect())
}

/// Lists the roles of a client, the realm's roles (for an empty ID), or all roles (for `None`).
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    application: Option<&str>,
    caller: &Caller,
) -> AuthorizationResult<Vec<ApplicationRoleView>> {
    find::authorize(view, realm, caller, Permission::ReadRealm)?;
    let stored_catalogues = match application {
        None => view.scan::<RoleCatalogues>(realm, None, usize::MAX)?,
        Some(id) => {
            if !id.is_empty() {
                find::client(view, realm, id)?;
            }
            view.get::<RoleCatalogues>(&(realm.clone(), id.to_owned()))?.into_iter().collect()
        }
    };
    let mut catalogues = CatalogueCache::new(view, realm);
    let mut roles = Vec::new();
    for catalogue in stored_catalogues {
        for (name, definition) in catalogue.row.roles {
            let fields = to_settings(&mut catalogues, definition)?;
            roles
                .push(ApplicationRoleView { role: RoleName::from_stored(&catalogue.key.1, &name).to_string(), fields });
        }
    }
    Ok(roles)
}

/// Returns whether a role exists and, if a holder is specified, is assigned to that holder.
pub fn is_assigned(
    read: &dyn Read,
    realm: &RealmId,
    role: &RoleName,
    holder: Option<RoleHolder>,
    caller: &Caller,
) -> AuthorizationResult<bool> {
    find::authorize(read, realm, caller, Permission::ReadRealm)?;
    let Some(created_revision) =
        CatalogueCache::new(read, realm).find_role(role)?.map(|definition| definition.created_revision)
    else {
        return Ok(false);
    };
    let Some(holder) = holder else { return Ok(true) };
    Ok(read
        .get::<RoleAssignments>(&(realm.clone(), holder, role.clone()))?
        .is_some_and(|assignment| assignment.row.created_revision == created_revision))
}

/// A role assignment that awaits approval by a second administrator. Times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "ProposalView")]
pub struct RoleProposalView {
    /// The role's name, such as `wiki/editor`.
    pub role: String,
    /// The ID of the user who would receive the role.
    pub user: String,
    /// The user name of that user.
    pub user_name: String,
    /// The user name of the proposer; empty if the proposer no longer exists.
    pub proposed_by: String,
    /// The time at which the assignment would start.
    pub starts_ms: Option<u64>,
    /// The time at which the assignment would end.
    #[serde(rename = "ends_ms")]
    pub assignment_expires_ms: Option<u64>,
    /// The time at which the proposal expires.
    pub expires_ms: u64,
}

/// Lists all pending proposals.
pub fn list_proposals(view: &View<'_>, realm: &RealmId, caller: &Caller) -> AuthorizationResult<Vec<RoleProposalView>> {
    find::authorize(view, realm, caller, Permission::ReadRealm)?;
    let mut catalogues = CatalogueCache::new(view, realm);
    let mut proposal_views = Vec::new();
    for proposal in view.scan::<RoleProposals>(realm, None, usize::MAX)? {
        let (_, holder, role) = proposal.key;
        let row = proposal.row;
        let (Some(user_name), Some(_)) =
            (find::holder_name(view, realm, holder)?, catalogues.find_live_role(&role, row.role_revision)?)
        else {
            continue;
        };
        let proposer = find::id_from_bytes(&row.proposed_by)
            .map(|id| find::holder_name(view, realm, RoleHolder::User(UserId(id))))
            .transpose()?;
        proposal_views.push(RoleProposalView {
            role: role.to_string(),
            user: holder.to_string(),
            user_name,
            proposed_by: proposer.flatten().unwrap_or_default(),
            starts_ms: Some(row.starts_ms).filter(|starts_ms| *starts_ms != 0),
            assignment_expires_ms: Some(row.assignment_expires_ms).filter(|expires_ms| *expires_ms != 0),
            expires_ms: row.expires_ms,
        });
    }
    Ok(proposal_views)
}

/// Returns the definitions of those of the named roles that exist.
pub fn list_named(
    view: &View<'_>,
    realm: &RealmId,
    names: &[RoleName],
    caller: &Caller,
) -> AuthorizationResult<Vec<ApplicationRoleView>> {
    find::authorize(view, realm, caller, Permission::ReadRealm)?;
    let mut roles = Vec::new();
    for siblings in names.chunk_by(|left, right| left.application() == right.application()) {
        let wanted: Vec<String> = siblings.iter().map(ToString::to_string).collect();
        let defined = list(view, realm, siblings.first().map(RoleName::application), caller)?;
        roles.extend(defined.into_iter().filter(|definition| wanted.contains(&definition.role)));
    }
    Ok(roles)
}
