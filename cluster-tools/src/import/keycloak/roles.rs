//! Imports realm roles, client roles and their assignments. Keycloak's built-in roles are skipped.

use std::collections::BTreeMap;

use serde_json::Value;
use woad_admin_api::import::Thing;

use super::super::plan::Named;
use super::super::{Plan, Verdict};
use super::clients::OWN;
use super::{list, part, text, texts};

/// Roles that Keycloak assigns to every user for its own purposes.
const BUILT_IN: [&str; 3] = ["offline_access", "uma_authorization", "uma_protection"];
/// The name prefix of the default role, which every user has.
const DEFAULT: &str = "default-roles-";
/// The maximum depth to which composite roles are followed.
const MAX_DEPTH: usize = 32;

/// Returns a role's name in Woad, or `None` for a built-in Keycloak role.
fn name(client: &str, role: &str) -> Option<String> {
    let is_own = BUILT_IN.contains(&role) || OWN.contains(&client);
    (!is_own).then(|| if client.is_empty() { role.to_owned() } else { format!("{client}/{role}") })
}

/// Collects the roles that an object references in its list of realm roles and its lists of client roles.
fn named(of: &Value, realm: &str, clients: &str) -> Vec<String> {
    let by_client = part(of, clients);
    let ids = by_client.as_object().into_iter().flat_map(|all| all.keys());
    let all = ids.flat_map(|client| texts(by_client, client).into_iter().map(move |role| (client.as_str(), role)));
    // A slash in the name would make it look like another client's role.
    let all = texts(of, realm).into_iter().map(|role| ("", role)).chain(all).filter(|(_, role)| !role.contains('/'));
    all.filter_map(|(client, role)| name(client, role)).collect()
}

/// Returns the maximum nesting depth of the roles that a role includes. Included roles must be imported first.
fn depth(
    role: &str,
    all: &BTreeMap<String, (&str, Vec<String>)>,
    known: &mut BTreeMap<String, usize>,
    left: usize,
) -> usize {
    if let Some(depth) = known.get(role) {
        return *depth;
    }
    known.insert(role.to_owned(), 0);
    let includes = all.get(role).into_iter().flat_map(|(_, includes)| includes).filter(|_| left != 0);
    let found = includes.map(|other| depth(other, all, known, left - 1) + 1).max().unwrap_or_default();
    known.insert(role.to_owned(), found);
    found
}

pub(super) fn add(plan: &mut Plan, realm: &Value) {
    let (roles, mut all) = (part(realm, "roles"), BTreeMap::new());
    let of_clients = part(roles, "client").as_object().into_iter().flatten();
    let of_clients = of_clients
        .flat_map(|(client, all)| all.as_array().into_iter().flatten().map(move |role| (client.as_str(), role)));
    for (client, role) in list(roles, "realm").iter().map(|role| ("", role)).chain(of_clients) {
        let Some(name) = name(client, text(role, "name")) else { continue };
        let mut includes = named(part(role, "composites"), "realm", "client");
        if text(role, "name").contains('/') {
            plan.refuse(("roles", &name), "role names can't contain a slash in Woad");
            continue;
        }
        let is_foreign =
            |other: &mut String| !client.is_empty() && other.rsplit_once('/').is_none_or(|(of, _)| of != client);
        for other in includes.extract_if(.., is_foreign) {
            plan.say(
                Verdict::Altered,
                ("roles", &name),
                format!("without {other}: only a realm role can include roles of the realm or of other clients"),
            );
        }
        if name.starts_with(DEFAULT) && includes.is_empty() {
            continue;
        }
        if name.starts_with(DEFAULT) {
            plan.say(
                Verdict::Altered,
                ("roles", &name),
                "new users don't get it: assign it to one of the realm's default groups",
            );
        }
        all.insert(name, (text(role, "description"), includes));
    }
    let mut depths = BTreeMap::new();
    for (role, (description, includes)) in &all {
        let thing =
            Thing::AppRole { role: role.clone(), description: (*description).to_owned(), includes: includes.clone() };
        plan.add_below(depth(role, &all, &mut depths, MAX_DEPTH), ("roles", role), format!("role:{role}"), thing);
    }
}

/// Adds the role assignments of the user or group with this key.
pub(super) fn give(plan: &mut Plan, (place, whom): Named<'_>, holder: &Value, key: &str) {
    for role in named(holder, "realmRoles", "clientRoles") {
        if !role.starts_with(DEFAULT) || plan.has(&format!("role:{role}")) {
            let [person, group] = ["person:", "group:"].map(|kind| key.starts_with(kind).then(|| key.to_owned()));
            plan.add(
                (place, &format!("{whom}: {role}")),
                format!("holder:{key}:{role}"),
                Thing::AppRoleHolder { role, person, group },
            );
        }
    }
}

/// Reports the roles of a client's service account as not imported.
pub(super) fn leave(plan: &mut Plan, named_as: Named<'_>, account: &Value) {
    for role in named(account, "realmRoles", "clientRoles").into_iter().filter(|role| !role.starts_with(DEFAULT)) {
        plan.refuse(named_as, format!("the role {role}: in Woad, clients have scopes but no roles"));
    }
}
