//! Defines and deletes roles.

use std::collections::BTreeMap;

use raft_store_core::{Read, Row as _, Tx};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use woad_identity::access::Right;
use woad_identity::app_role::{AssignmentsOfGroups, Catalogue, Catalogues, Definition, RoleCatalogues, RoleName};
use woad_identity::references::Target;
use woad_identity::{Caller, RealmId, domain, text};

use crate::find;
use crate::refused::{Done, Refused};

/// Maximum number of roles of one application, or of the realm.
const MAX_ROLES: usize = 500;
/// Maximum number of applications whose roles one realm role can include. A change reads the roles of each.
const MAX_APPLICATIONS: usize = 200;
/// Maximum total size of one application's roles. Every token for the application reads them.
const MAX_KIB: usize = 128;
const MAX_DESCRIPTION: usize = 512;

/// The definition of a role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct RoleFields {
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
fn included(role: &RoleName, text: &str) -> Result<RoleName, Refused> {
    let named = RoleName::parse(text)?;
    match (role.application(), named.application()) {
        ("", _) => Ok(named),
        (own, "") => Ok(RoleName::stored(own, named.name())),
        (own, other) if own == other => Ok(named),
        _ => Err(Refused::field(
            "includes",
            format!("{named} belongs to another application: a realm role can include both"),
        )),
    }
}

/// Checks that a role can be obtained only through an assignment to a user, or through a role that needs approval.
fn is_given_singly(tx: &Tx<'_>, realm: &RealmId, role: &RoleName, born: u64) -> Done<()> {
    let of_groups = tx.all::<AssignmentsOfGroups>(&AssignmentsOfGroups::of(realm))?;
    if of_groups.iter().any(|given| given.key.2 == *role && given.row.born == born) {
        return Refused::ApprovalByGroup.stop();
    }
    let (mut catalogues, name) = (Catalogues::new(tx, realm), role.to_string());
    for application in [role.application(), ""] {
        let leads_there = |other: &Definition| !other.needs_approval && other.includes.get(&name) == Some(&born);
        if let Some((other, _)) = catalogues.of(application)?.roles.iter().find(|(_, other)| leads_there(other)) {
            return Refused::ApprovalByRole(name, RoleName::stored(application, other).to_string()).stop();
        }
    }
    Ok(())
}

fn by_operator(tx: &Tx<'_>, realm: &RealmId, caller: &Caller) -> Done<()> {
    if find::has(tx, realm, caller, Right::Operate)? { Ok(()) } else { Refused::ApprovalByOperator.stop() }
}

fn store(tx: &mut Tx<'_>, realm: &RealmId, application: &str, catalogue: Catalogue) -> Done<()> {
    let at = (realm.clone(), application.to_owned());
    if catalogue.roles.is_empty() {
        tx.delete::<RoleCatalogues>(&at)?;
    } else {
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<RoleCatalogues>(at, catalogue)?;
    }
    Ok(())
}

/// Creates a role or replaces its definition. Existing holders keep the role.
pub fn define(tx: &mut Tx<'_>, realm: &RealmId, role: &RoleName, fields: &RoleFields, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    if !role.application().is_empty() {
        find::client(tx, realm, role.application())?;
    }
    text::check(&fields.description, 0, MAX_DESCRIPTION).map_err(|fault| Refused::field("description", fault))?;
    let named: Vec<RoleName> = fields.includes.iter().map(|text| included(role, text)).collect::<Result<_, _>>()?;
    if named.iter().map(RoleName::application).collect::<std::collections::BTreeSet<_>>().len() > MAX_APPLICATIONS {
        return Refused::Limit(MAX_APPLICATIONS, "applications in a role").stop();
    }
    let mut catalogues = Catalogues::new(tx, realm);
    let mut catalogue = catalogues.of(role.application())?.clone();
    let old = catalogue.roles.get(role.name()).cloned();
    let mut includes = BTreeMap::new();
    for other in named {
        let name = other.to_string();
        let definition = catalogues.role(&other)?.cloned().ok_or_else(|| Refused::NoRole(name.clone()))?;
        if catalogues.expand(&other, definition.born, &|application| application == role.application())?.contains(role)
        {
            return Refused::Cycle(name).stop();
        }
        if definition.needs_approval && !fields.needs_approval {
            return Refused::ApprovalByRole(name, role.to_string()).stop();
        }
        // The role's existing holders would get the other role without any approval.
        if definition.needs_approval
            && old.as_ref().is_some_and(|old| old.includes.get(&name) != Some(&definition.born))
        {
            by_operator(tx, realm, caller)?;
        }
        includes.insert(name, definition.born);
    }
    match &old {
        Some(old) if old.needs_approval && !fields.needs_approval => by_operator(tx, realm, caller)?,
        Some(old) if !old.needs_approval && fields.needs_approval => is_given_singly(tx, realm, role, old.born)?,
        None if catalogue.roles.len() >= MAX_ROLES => {
            return Refused::Limit(MAX_ROLES, "roles per application").stop();
        }
        _ => {}
    }
    let born = old.as_ref().map_or(tx.revision().0, |old| old.born);
    let new =
        Definition { born, description: fields.description.clone(), includes, needs_approval: fields.needs_approval };
    if old.as_ref() == Some(&new) {
        return Ok(());
    }
    let changes = json!({ "includes": new.includes.keys().collect::<Vec<_>>(), "needs_approval": new.needs_approval });
    catalogue.roles.insert(role.name().to_owned(), new);
    if catalogue.encode_fields().len() > MAX_KIB * 1024 {
        return Refused::Limit(MAX_KIB, "KiB of names and descriptions in the roles of one application").stop();
    }
    store(tx, realm, role.application(), catalogue)?;
    Ok(domain::record(tx, &allowed, "app_role.define", &role.to_string(), changes)?)
}

/// Deletes a role. From the commit on, its holders have neither this role nor a later one with the same name;
/// [`sweep`](crate::sweep) removes the records that refer to it.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, role: &RoleName, caller: &Caller) -> Done<()> {
    let allowed = find::may(tx, realm, caller, Right::Administer)?;
    let mut catalogue = Catalogues::new(tx, realm).of(role.application())?.clone();
    let old = catalogue.roles.remove(role.name()).ok_or_else(|| Refused::NoRole(role.to_string()))?;
    if old.needs_approval {
        by_operator(tx, realm, caller)?;
    }
    if let Some(referrers) = domain::references::blockers(tx, realm, &Target::Role(role.clone()))? {
        return Refused::RoleInUse(referrers).stop();
    }
    store(tx, realm, role.application(), catalogue)?;
    Ok(domain::record(tx, &allowed, "app_role.delete", &role.to_string(), Value::Null)?)
}
