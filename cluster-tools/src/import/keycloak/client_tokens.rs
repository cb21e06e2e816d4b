//! Gives an imported client the claims, audiences and default scopes that its tokens had in Keycloak.

use serde_json::{Map, Value, json};
use woad_admin_api::import::ImportRecordKind;

use super::client_scopes::ClientScopes;
use super::inventory::Omissions;
use super::mappers::{self, AttributeUsage, MapperContext};
use super::{get_bool, get_str, is_set, roles};
use crate::import::{ImportPlan, RowVerdict};

/// The source realm, and the ID of the target realm.
pub(super) struct RealmContext<'a> {
    pub(super) realm: &'a Value,
    pub(super) attributes: AttributeUsage<'a>,
    pub(super) target_id: &'a str,
}

fn report_dropped_scopes(plan: &mut ImportPlan, id: &str, scopes: &ClientScopes<'_>) {
    for scope in &scopes.privileged {
        let reason = format!("without the scope {scope}, which grants privileges in Woad");
        plan.report_row(RowVerdict::Altered, ("clients", id), reason);
    }
    if !scopes.limited.is_empty() {
        let reason = format!(
            "without the scopes {}, which Keycloak limits to certain roles: add them after creating a scope policy",
            scopes.limited.join(" ")
        );
        plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
    }
}

/// Adds a client's custom claims to the plan, and returns the client's fields that determine its tokens.
pub(super) fn add_to_plan(
    plan: &mut ImportPlan,
    omissions: &mut Omissions,
    client: &Value,
    RealmContext { realm, attributes, target_id }: &RealmContext<'_>,
) -> Map<String, Value> {
    let id = get_str(client, "clientId");
    let scopes = ClientScopes::resolve(client, realm);
    report_dropped_scopes(plan, id, &scopes);
    let has_full_scope = get_bool(client, "fullScopeAllowed").unwrap_or(!is_set(client, "consentRequired"));
    let context = MapperContext {
        client_id: id,
        scopes: &scopes,
        attributes,
        allowed_realm_roles: (!has_full_scope)
            .then(|| roles::list_allowed_realm_roles(realm, id, &scopes.iter_defaults().collect::<Vec<_>>())),
        other_clients_with_roles: roles::list_clients_with_roles(realm).filter(|other| *other != id).collect(),
    };
    let translated = mappers::translate_all(omissions, client, &context);
    for (name, definition) in translated.claims {
        plan.add_record(
            ("clients", &format!("{id}: claim {name}")),
            format!("claim:{id} {name}"),
            ImportRecordKind::Claim { client: id.to_owned(), name, definition },
        );
    }
    let is_audience = |other: &&str| translated.audiences.iter().any(|(_, audience)| audience == other);
    let (role_audiences, others): (Vec<&str>, Vec<&str>) =
        context.other_clients_with_roles.iter().copied().partition(|other| has_full_scope && is_audience(other));
    if !others.is_empty() && has_full_scope {
        let reason = format!(
            "tokens lack the user's roles in other clients; to add one of {}: woadctl client update {target_id} CLIENT \
             --default-audience OTHER --role-audience OTHER",
            roles::list_clients_with_roles(realm).collect::<Vec<_>>().join(" ")
        );
        omissions.add(RowVerdict::Altered, "clients", id, reason);
    }
    if let Some(allowed) = &context.allowed_realm_roles {
        if roles::list_realm_roles(realm).any(|role| !allowed.contains(role)) {
            let reason = "gets all realm roles of its users in realm_access, although fullScopeAllowed is off";
            plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
        }
        for other in others.iter().filter(|other| roles::has_scope_mapping(realm, id, other)) {
            let reason = format!("tokens lack the user's roles in {other}, of which Keycloak allowed only some");
            plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
        }
    }
    let mut default_audiences = Vec::new();
    let mut scope_audiences = Vec::new();
    for (scope, audience) in translated.audiences {
        match scope {
            None => default_audiences.push(audience),
            Some(scope) => scope_audiences.push(format!("{scope}={audience}")),
        }
    }
    let fields = [
        ("scope", json!(scopes.format_held())),
        ("default_scope", json!(scopes.format_defaults())),
        ("keycloak_claims", json!(true)),
        ("default_audiences", json!(default_audiences)),
        ("scope_audiences", json!(scope_audiences)),
        ("role_audiences", json!(role_audiences)),
    ];
    fields.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}
