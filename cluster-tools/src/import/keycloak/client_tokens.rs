//! Gives an imported client the claims, audiences and default scopes that its tokens had in Keycloak.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value, json};
use woad_admin_api::claim::SetClaimRequest;
use woad_admin_api::import::{ImportRecordKind, MAX_CLAIMS_PER_CLIENT};

use super::client_scopes::ClientScopes;
use super::inventory::Omissions;
use super::mappers::{self, AttributeUsage, MapperContext};
use super::{array_field, flows, get_bool, get_str, is_set, roles};
use crate::import::{ImportPlan, RowVerdict};

/// The maximum number of other clients that one report line names.
const MAX_LISTED_CLIENTS: usize = 10;

/// The source realm with the facts that all its clients depend on, and the ID of the target realm.
pub(super) struct RealmContext<'a> {
    pub(super) realm: &'a Value,
    pub(super) attributes: AttributeUsage<'a>,
    pub(super) clients_with_roles: BTreeSet<&'a str>,
    pub(super) target_id: &'a str,
}

fn report_dropped_scopes(plan: &mut ImportPlan, id: &str, scopes: &ClientScopes<'_>) {
    for scope in &scopes.privileged {
        let reason = format!("without the scope {scope}, which grants privileges in Woad");
        plan.report_row(RowVerdict::Altered, ("clients", id), reason);
    }
    if scopes.has_undefined_roles_scope {
        let reason =
            "tokens get no roles from the scope roles, because the file defines client scopes, but not this one";
        plan.report_row(RowVerdict::Altered, ("clients", id), reason);
    }
    if !scopes.role_restricted.is_empty() {
        let reason = format!(
            "without the scopes {}, which Keycloak limits to certain roles: add them after creating a scope policy",
            scopes.role_restricted.join(" ")
        );
        plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
    }
}

fn add_claims(plan: &mut ImportPlan, id: &str, claims: Vec<(String, SetClaimRequest)>) {
    for (index, (name, definition)) in claims.into_iter().enumerate() {
        let row_ref = ("clients", &*format!("{id}: claim {name}"));
        if index < MAX_CLAIMS_PER_CLIENT {
            let key = format!("claim:{id} {name}");
            plan.add_record(row_ref, key, ImportRecordKind::Claim { client: id.to_owned(), name, definition });
        } else {
            plan.reject(row_ref, format!("a client can have at most {MAX_CLAIMS_PER_CLIENT} claims"));
        }
    }
}

/// Reports the audiences whose sign-in conditions Woad also applies to this client's users.
fn report_audience_conditions(plan: &mut ImportPlan, client: &Value, audiences: &BTreeSet<&str>, realm: &Value) {
    let id = get_str(client, "clientId");
    let requires_mfa = |client| flows::evaluate_for_client(client, realm).iter().any(|flow| flow.requires_mfa);
    for other in array_field(realm, "clients") {
        let audience = get_str(other, "clientId");
        if audience == id || !audiences.contains(audience) {
            continue;
        }
        let requires_role = flows::evaluate_for_client(other, realm).iter().any(|flow| !flow.required_roles.is_empty());
        if requires_role || (requires_mfa(other) && !requires_mfa(client)) {
            let condition = if requires_role { "a role" } else { "a second factor" };
            let reason = format!(
                "gets tokens for the audience {audience} only with {condition}, because that client's flow requires it; \
                 Keycloak did not check that for an audience"
            );
            plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
        }
    }
}

/// Formats the command that adds the roles of another client to a client's tokens. Both options replace a whole list.
fn format_audience_command(realm_id: &str, id: &str, audiences: &[&str], role_audiences: &[&str]) -> String {
    let mut words = vec!["woadctl", "client", "update", realm_id, id];
    for (option, values) in [("--default-audience", audiences), ("--role-audience", role_audiences)] {
        words.extend(values.iter().chain(&["OTHER"]).flat_map(|value| [option, value]));
    }
    shlex::try_join(words).unwrap_or_default()
}

/// Reports the roles that a client's tokens had in Keycloak because of a scope that a request must name.
fn report_roles_of_optional_scopes(plan: &mut ImportPlan, realm: &Value, id: &str, scopes: &ClientScopes<'_>) {
    for scope in scopes.held.iter().filter(|scope| !scope.is_default && !scope.required_roles.is_empty()) {
        let defaults = roles::list_allowed_realm_roles(realm, Some(id), &scopes.iter_defaults().collect::<Vec<_>>());
        let missing: Vec<&str> = scope.required_roles.difference(&defaults).copied().collect();
        if !missing.is_empty() {
            let reason = format!(
                "tokens lack the realm roles of the optional scope {} ({}): add them to the claim realm_access",
                scope.name,
                missing.join(", ")
            );
            plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
        }
    }
}

/// Adds a client's custom claims to the plan. Returns the client's fields that determine its tokens, and the claims
/// that narrow its roles.
pub(super) fn add_to_plan(
    plan: &mut ImportPlan,
    omissions: &mut Omissions,
    client: &Value,
    RealmContext { realm, attributes, clients_with_roles, target_id }: &RealmContext<'_>,
) -> (Map<String, Value>, BTreeMap<String, SetClaimRequest>) {
    let id = get_str(client, "clientId");
    let scopes = ClientScopes::resolve(client, realm);
    report_dropped_scopes(plan, id, &scopes);
    let has_full_scope = get_bool(client, "fullScopeAllowed").unwrap_or(!is_set(client, "consentRequired"));
    let default_scopes: Vec<&str> = scopes.iter_defaults().collect();
    let context = MapperContext {
        client_id: id,
        scopes: &scopes,
        attributes,
        allowed_realm_roles: (!has_full_scope)
            .then(|| roles::list_allowed_realm_roles(realm, Some(id), &default_scopes)),
        other_clients_with_roles: clients_with_roles.iter().copied().filter(|other| *other != id).collect(),
    };
    let translated = mappers::translate_all(omissions, client, &context);
    let is_role_filter = |(name, _): &&(String, _)| mappers::ROLE_CLAIMS.contains(&name.as_str());
    let role_filters = translated.claims.iter().filter(is_role_filter).cloned().collect();
    add_claims(plan, id, translated.claims);
    if !has_full_scope {
        report_roles_of_optional_scopes(plan, realm, id, &scopes);
    }
    let audiences: BTreeSet<&str> = translated.audiences.iter().map(|(_, audience)| *audience).collect();
    report_audience_conditions(plan, client, &audiences, realm);
    let mut default_audiences = Vec::new();
    let mut scope_audiences = Vec::new();
    for (scope, audience) in translated.audiences {
        match scope {
            None => default_audiences.push(audience),
            Some(scope) => scope_audiences.push(format!("{scope}={audience}")),
        }
    }
    let (role_audiences, mut others): (Vec<&str>, Vec<&str>) =
        translated.role_owners.iter().partition(|other| has_full_scope && audiences.contains(*other));
    for other in role_audiences.iter().filter(|other| !default_audiences.contains(other)) {
        let reason = format!("tokens have the user's roles in {other} only with the scope that adds this audience");
        plan.report_row(RowVerdict::Altered, ("clients", id), reason);
    }
    let held: Vec<&str> = scopes.held.iter().map(|scope| scope.name).collect();
    others.retain(|other| has_full_scope || roles::has_scope_mapping(realm, id, &held, other));
    if !others.is_empty() {
        let names: Vec<&str> = others.iter().copied().take(MAX_LISTED_CLIENTS).collect();
        let reason = format!(
            "tokens lack the user's roles in {}{}; to add all roles of one: {}",
            names.join(", "),
            if others.len() > names.len() { " and others" } else { "" },
            format_audience_command(target_id, id, &default_audiences, &role_audiences)
        );
        // Only a scope mapping shows that the client needs them.
        plan.report_row(if has_full_scope { RowVerdict::Altered } else { RowVerdict::Urgent }, ("clients", id), reason);
    }
    let fields = [
        ("scope", json!(scopes.format_held())),
        ("default_scope", json!(scopes.format_defaults())),
        ("keycloak_claims", json!(true)),
        ("default_audiences", json!(default_audiences)),
        ("scope_audiences", json!(scope_audiences)),
        ("role_audiences", json!(role_audiences)),
    ];
    (fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect(), role_filters)
}
