//! Imports realm roles, client roles and their assignments. Keycloak's built-in roles are skipped.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value};
use woad_admin_api::import::ImportRecordKind;

use super::super::plan::RowRef;
use super::super::{ImportPlan, RowVerdict};
use super::clients::BUILT_IN_CLIENTS;
use super::export::RealmExport;
use super::inventory::Omissions;
use super::{array_field, get_field, get_str, get_strs};

/// Roles that Keycloak assigns to every user for its own purposes.
const BUILT_IN_ROLES: [&str; 3] = ["offline_access", "uma_authorization", "uma_protection"];
/// The name prefix of the default role, which every user has.
const DEFAULT_ROLE_PREFIX: &str = "default-roles-";
/// The maximum depth to which composite roles are followed.
const MAX_DEPTH: usize = 32;

/// Returns a role's name in Woad, or `None` for a built-in Keycloak role.
fn map_role_name(client: &str, role: &str) -> Option<String> {
    let is_built_in = BUILT_IN_ROLES.contains(&role) || BUILT_IN_CLIENTS.contains(&client);
    (!is_built_in).then(|| if client.is_empty() { role.to_owned() } else { format!("{client}/{role}") })
}

/// Collects the roles that an object references in its list of realm roles and its lists of client roles.
fn collect_role_names(owner: &Value, realm: &str, clients: &str) -> Vec<String> {
    let by_client = get_field(owner, clients);
    let ids = by_client.as_object().into_iter().flat_map(|entries| entries.keys());
    let entries =
        ids.flat_map(|client| get_strs(by_client, client).into_iter().map(move |role| (client.as_str(), role)));
    // A slash in the name would make it look like another client's role.
    let entries = get_strs(owner, realm)
        .into_iter()
        .map(|role| ("", role))
        .chain(entries)
        .filter(|(_, role)| !role.contains('/'));
    entries.filter_map(|(client, role)| map_role_name(client, role)).collect()
}

/// Reports the permissions over the realm that an object has in its lists of client roles.
fn report_realm_management(plan: &mut ImportPlan, row_ref: RowRef<'_>, owner: &Value, clients: &str) {
    if !get_strs(get_field(owner, clients), "realm-management").is_empty() {
        plan.reject(row_ref, "its realm management permissions: assign one of Woad's roles with woadctl role grant");
    }
}

/// Returns whether Keycloak grants a client scope only to the holders of certain roles. Every user has the role that
/// `offline_access` needs.
pub(super) fn is_scope_limited_to_roles(realm: &Value, scope: &str) -> bool {
    let by_client =
        get_field(realm, "clientScopeMappings").as_object().into_iter().flat_map(|clients| clients.values());
    let mut mappings =
        array_field(realm, "scopeMappings").iter().chain(by_client.filter_map(Value::as_array).flatten());
    mappings.any(|mapping| get_str(mapping, "clientScope") == scope && get_strs(mapping, "roles") != ["offline_access"])
}

/// Lists the roles that a client defines.
pub(super) fn list_client_roles<'a>(realm: &'a Value, client: &str) -> impl Iterator<Item = &'a str> + use<'a> {
    array_field(get_field(get_field(realm, "roles"), "client"), client).iter().map(|role| get_str(role, "name"))
}

/// Lists the clients that have roles of their own. A file may assign a role without defining it.
pub(super) fn list_clients_with_roles(export: &RealmExport) -> BTreeSet<&str> {
    let realm = &export.realm;
    let defined = get_field(get_field(realm, "roles"), "client").as_object().into_iter().flatten();
    let defined = defined.flat_map(|(id, _)| list_client_roles(realm, id).map(move |role| (id, role)));
    let holders = export.users.iter().flat_map(|(_, users)| users).chain(export.list_groups());
    let assigned = holders.map(|holder| get_field(holder, "clientRoles")).flat_map(|by_client| {
        let ids = by_client.as_object().into_iter().flat_map(Map::keys);
        ids.flat_map(move |id| get_strs(by_client, id).into_iter().map(move |role| (id, role)))
    });
    defined.chain(assigned).filter(|(id, role)| map_role_name(id, role).is_some()).map(|(id, _)| id.as_str()).collect()
}

fn is_mapped_to(mapping: &Value, client: Option<&str>, scopes: &[&str]) -> bool {
    Some(get_str(mapping, "client")) == client || scopes.contains(&get_str(mapping, "clientScope"))
}

/// Lists the realm roles that a client without `fullScopeAllowed` may see: those that are mapped to it or to one of
/// these scopes, and the roles that they include.
pub(super) fn list_allowed_realm_roles<'a>(
    realm: &'a Value,
    client: Option<&str>,
    scopes: &[&str],
) -> BTreeSet<&'a str> {
    let mappings = array_field(realm, "scopeMappings").iter().filter(|mapping| is_mapped_to(mapping, client, scopes));
    let mut pending: Vec<&str> = mappings.flat_map(|mapping| get_strs(mapping, "roles")).collect();
    let mut allowed = BTreeSet::new();
    while let Some(name) = pending.pop() {
        if allowed.insert(name) {
            let role =
                array_field(get_field(realm, "roles"), "realm").iter().find(|role| get_str(role, "name") == name);
            pending.extend(role.into_iter().flat_map(|role| get_strs(get_field(role, "composites"), "realm")));
        }
    }
    allowed
}

/// Returns whether a client may see some roles of `other`, because they, or a realm role that includes them, are mapped
/// to it or to one of these scopes.
pub(super) fn has_scope_mapping(realm: &Value, client: &str, scopes: &[&str], other: &str) -> bool {
    let allowed = list_allowed_realm_roles(realm, Some(client), scopes);
    let includes_other = |role: &Value| {
        allowed.contains(get_str(role, "name"))
            && !get_strs(get_field(get_field(role, "composites"), "client"), other).is_empty()
    };
    let mut mappings = array_field(get_field(realm, "clientScopeMappings"), other).iter();
    mappings.any(|mapping| is_mapped_to(mapping, Some(client), scopes))
        || array_field(get_field(realm, "roles"), "realm").iter().any(includes_other)
}

/// Returns whether roles of some client are mapped to a scope.
pub(super) fn has_client_roles(realm: &Value, scope: &str) -> bool {
    let by_client = get_field(realm, "clientScopeMappings").as_object().into_iter().flat_map(Map::values);
    by_client.filter_map(Value::as_array).flatten().any(|mapping| is_mapped_to(mapping, None, &[scope]))
}

/// Returns the maximum nesting depth of the roles that a role includes. Included roles must be imported first.
fn compute_depth(
    role: &str,
    entries: &BTreeMap<String, (&str, Vec<String>)>,
    cache: &mut BTreeMap<String, usize>,
    remaining: usize,
) -> usize {
    if let Some(depth) = cache.get(role) {
        return *depth;
    }
    cache.insert(role.to_owned(), 0);
    let includes = entries.get(role).into_iter().flat_map(|(_, includes)| includes).filter(|_| remaining != 0);
    let max_depth =
        includes.map(|other| compute_depth(other, entries, cache, remaining - 1) + 1).max().unwrap_or_default();
    cache.insert(role.to_owned(), max_depth);
    max_depth
}

pub(super) fn add_to_plan(plan: &mut ImportPlan, omissions: &mut Omissions, realm: &Value) {
    let roles = get_field(realm, "roles");
    let mut entries = BTreeMap::new();
    let client_roles = get_field(roles, "client").as_object().into_iter().flatten();
    let client_roles = client_roles.flat_map(|(client, entries)| {
        entries.as_array().into_iter().flatten().map(move |role| (client.as_str(), role))
    });
    for (client, role) in array_field(roles, "realm").iter().map(|role| ("", role)).chain(client_roles) {
        let Some(name) = map_role_name(client, get_str(role, "name")) else { continue };
        omissions.check_members("roles", &name, role);
        let mut includes = collect_role_names(get_field(role, "composites"), "realm", "client");
        if get_str(role, "name").contains('/') {
            plan.reject(("roles", &name), "role names cannot contain a slash in Woad");
            continue;
        }
        report_realm_management(plan, ("roles", &name), get_field(role, "composites"), "client");
        let is_foreign =
            |other: &mut String| !client.is_empty() && other.rsplit_once('/').is_none_or(|(owner, _)| owner != client);
        for other in includes.extract_if(.., is_foreign) {
            plan.report_row(
                RowVerdict::Altered,
                ("roles", &name),
                format!("without {other}: only a realm role can include roles of the realm or of other clients"),
            );
        }
        if name.starts_with(DEFAULT_ROLE_PREFIX) && includes.is_empty() {
            continue;
        }
        if name.starts_with(DEFAULT_ROLE_PREFIX) {
            plan.report_row(
                RowVerdict::Altered,
                ("roles", &name),
                "new users do not get this role: assign it to one of the realm's default groups",
            );
        }
        entries.insert(name, (get_str(role, "description"), includes));
    }
    let mut depths = BTreeMap::new();
    for (role, (description, includes)) in &entries {
        let kind = ImportRecordKind::AppRole {
            role: role.clone(),
            description: (*description).to_owned(),
            includes: includes.clone(),
        };
        plan.add_at_depth(
            compute_depth(role, &entries, &mut depths, MAX_DEPTH),
            ("roles", role),
            format!("role:{role}"),
            kind,
        );
    }
}

/// Adds the role assignments of the user or group with this key.
pub(super) fn add_assignments(plan: &mut ImportPlan, (location, holder_name): RowRef<'_>, holder: &Value, key: &str) {
    report_realm_management(plan, (location, holder_name), holder, "clientRoles");
    for role in collect_role_names(holder, "realmRoles", "clientRoles") {
        // Keycloak creates a role that a file only assigns.
        if !role.starts_with(DEFAULT_ROLE_PREFIX) {
            let kind =
                ImportRecordKind::AppRole { role: role.clone(), description: String::new(), includes: Vec::new() };
            plan.add_record((location, &role), format!("role:{role}"), kind);
        }
        if !role.starts_with(DEFAULT_ROLE_PREFIX) || plan.contains(&format!("role:{role}")) {
            let [user, group] = ["person:", "group:"].map(|kind| key.starts_with(kind).then(|| key.to_owned()));
            plan.add_record(
                (location, &format!("{holder_name}: {role}")),
                format!("holder:{key}:{role}"),
                ImportRecordKind::AppRoleHolder { role, user, group },
            );
        }
    }
}

/// Reports the roles of a client's service account as not imported.
pub(super) fn report_service_account_roles(plan: &mut ImportPlan, row_ref: RowRef<'_>, account: &Value) {
    report_realm_management(plan, row_ref, account, "clientRoles");
    for role in collect_role_names(account, "realmRoles", "clientRoles")
        .into_iter()
        .filter(|role| !role.starts_with(DEFAULT_ROLE_PREFIX))
    {
        plan.reject(row_ref, format!("the role {role}: in Woad, clients have scopes but no roles"));
    }
}
