//! Creates roles and replaces their definitions.

use std::collections::BTreeMap;

use raft_store_core::{Row as _, Tx};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use woad_identity::access::Permission;
use woad_identity::users::app_role::{CatalogueCache, RoleCatalogue, RoleCatalogues, RoleDefinition, RoleName};
use woad_identity::{Caller, RealmId, text, unchecked};

use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Maximum number of roles of one application, or of the realm.
const MAX_ROLES: usize = 500;
/// Maximum number of applications whose roles one realm role can include. A change reads the roles of each.
const MAX_APPLICATIONS: usize = 200;
/// Maximum total size of one application's roles. Every token for the application reads them.
const MAX_KIB: usize = 128;
/// Maximum length of a role's description.
pub const MAX_DESCRIPTION: usize = 512;

/// The definition of a role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "RoleFields")]
pub struct RoleSettings {
    /// The purpose of the role.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// The roles that this role's holders also have. An application role can include roles of the same application,
    /// which need no application prefix. A realm role can include any role.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub includes: Vec<String>,
    /// Whether granting the role requires two administrators.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub needs_approval: bool,
}

/// Parses the name of a role that `role` is to include.
fn parse_included_role(role: &RoleName, text: &str) -> Result<RoleName, AuthorizationError> {
    let parsed = RoleName::parse(text)?;
    match (role.application(), parsed.application()) {
        ("", _) => Ok(parsed),
        (application, "") => Ok(RoleName::from_stored(application, parsed.name())),
        (application, other) if application == other => Ok(parsed),
        _ => Err(AuthorizationError::invalid_field(
            "includes",
            format!("{parsed} belongs to another application: a realm role can include both"),
        )),
    }
}

/// Checks that a role can be obtained only through an assignment to a user, or through a role that needs approval.
fn require_individual_assignment(
    tx: &Tx<'_>,
    realm: &RealmId,
    role: &RoleName,
    created_revision: u64,
) -> AuthorizationResult<()> {
    let group_assignments = unchecked::app_role::list_group_assignments(tx, realm, role)?;
    if group_assignments.iter().any(|assignment| assignment.row.created_revision == created_revision) {
        return AuthorizationError::ApprovalBypassedByGroup.into_result();
    }
    let mut catalogues = CatalogueCache::new(tx, realm);
    let name = role.to_string();
    for application in [role.application(), ""] {
        let bypasses_approval =
            |other: &RoleDefinition| !other.needs_approval && other.includes.get(&name) == Some(&created_revision);
        if let Some((other, _)) = catalogues.get(application)?.roles.iter().find(|(_, other)| bypasses_approval(other))
        {
            return AuthorizationError::ApprovalBypassedByRole(
                name,
                RoleName::from_stored(application, other).to_string(),
            )
            .into_result();
        }
    }
    Ok(())
}

pub(super) fn require_operator(tx: &Tx<'_>, realm: &RealmId, caller: &Caller) -> AuthorizationResult<()> {
    if find::has_permission(tx, realm, caller, Permission::Operate)? {
        Ok(())
    } else {
        AuthorizationError::OperatorRequired.into_result()
    }
}

pub(super) fn store_catalogue(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    application: &str,
    catalogue: RoleCatalogue,
) -> AuthorizationResult<()> {
    let key = (realm.clone(), application.to_owned());
    if catalogue.roles.is_empty() {
        tx.delete::<RoleCatalogues>(&key)?;
    } else {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<RoleCatalogues>(key, catalogue)?;
    }
    Ok(())
}

/// Creates a role or replaces its definition. Existing holders keep the role.
pub fn define(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: &RoleName,
    fields: &RoleSettings,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    if !role.application().is_empty() {
        find::client(tx, realm, role.application())?;
    }
    text::validate(&fields.description, 0, MAX_DESCRIPTION)
        .map_err(|error| AuthorizationError::invalid_field("description", error))?;
    let parsed: Vec<RoleName> =
        fields.includes.iter().map(|text| parse_included_role(role, text)).collect::<Result<_, _>>()?;
    if parsed.iter().map(RoleName::application).collect::<std::collections::BTreeSet<_>>().len() > MAX_APPLICATIONS {
        return AuthorizationError::LimitExceeded(MAX_APPLICATIONS, "applications in a role").into_result();
    }
    let mut catalogues = CatalogueCache::new(tx, realm);
    let mut catalogue = catalogues.get(role.application())?.clone();
    let old = catalogue.roles.get(role.name()).cloned();
    let mut includes = BTreeMap::new();
    for other in parsed {
        let name = other.to_string();
        let definition =
            catalogues.find_role(&other)?.cloned().ok_or_else(|| AuthorizationError::RoleNotFound(name.clone()))?;
        if catalogues
            .expand(&other, definition.created_revision, &|application| application == role.application())?
            .contains(role)
        {
            return AuthorizationError::RoleCycle(name).into_result();
        }
        if definition.needs_approval && !fields.needs_approval {
            return AuthorizationError::ApprovalBypassedByRole(name, role.to_string()).into_result();
        }
        // The role's existing holders would get the other role without any approval.
        if definition.needs_approval
            && old.as_ref().is_some_and(|old| old.includes.get(&name) != Some(&definition.created_revision))
        {
            require_operator(tx, realm, caller)?;
        }
        includes.insert(name, definition.created_revision);
    }
    match &old {
        Some(old) if old.needs_approval && !fields.needs_approval => require_operator(tx, realm, caller)?,
        Some(old) if !old.needs_approval && fields.needs_approval => {
            require_individual_assignment(tx, realm, role, old.created_revision)?;
        }
        None if catalogue.roles.len() >= MAX_ROLES => {
            return AuthorizationError::LimitExceeded(MAX_ROLES, "roles per application").into_result();
        }
        _ => {}
    }
    let current = woad_identity::realms::realm::token_revision(tx, realm)?;
    let created_revision = old.as_ref().map_or(current, |old| old.created_revision);
    let new = RoleDefinition {
        created_revision,
        description: fields.description.clone(),
        includes,
        needs_approval: fields.needs_approval,
    };
    if old.as_ref() == Some(&new) {
        return Ok(());
    }
    let changes = json!({ "includes": new.includes.keys().collect::<Vec<_>>(), "needs_approval": new.needs_approval });
    catalogue.roles.insert(role.name().to_owned(), new);
    if catalogue.encode_fields().len() > MAX_KIB * 1024 {
        return AuthorizationError::LimitExceeded(
            MAX_KIB,
            "KiB of names and descriptions in the roles of one application",
        )
        .into_result();
    }
    store_catalogue(tx, realm, role.application(), catalogue)?;
    Ok(unchecked::record_event(tx, &write_access, "app_role.define", &role.to_string(), changes)?)
}
