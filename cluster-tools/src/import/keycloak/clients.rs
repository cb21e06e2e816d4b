//! Imports Keycloak's clients.

use std::collections::BTreeSet;

use serde_json::{Map, Value, json};
use woad_admin_api::import::{ImportRecordKind, ImportedClient, client_key};

use super::super::plan::prune_empty;
use super::super::{ImportPlan, RowVerdict};
use super::client_tokens::{self, RealmContext};
use super::export::RealmExport;
use super::inventory::Omissions;
use super::mappers::AttributeUsage;
use super::{
    array_field, flows, get_bool, get_field, get_str, get_strs, get_u64, is_enabled, is_set, roles, unmasked_secret,
};

/// Keycloak's built-in clients.
pub(super) const BUILT_IN_CLIENTS: [&str; 6] =
    ["account", "account-console", "admin-cli", "broker", "realm-management", "security-admin-console"];

fn map_fields(client: &Value, realm: &Value) -> Result<Value, &'static str> {
    let attributes = get_field(client, "attributes");
    let is_public = is_set(client, "publicClient");
    let method = match get_str(client, "clientAuthenticatorType") {
        _ if is_public => "none",
        "" | "client-secret" => "client_secret_basic",
        "client-secret-jwt" => "client_secret_jwt",
        "client-jwt" => "private_key_jwt",
        _ => return Err("its authentication method can't be imported: create it again with woadctl client create"),
    };
    if !["", "openid-connect"].contains(&get_str(client, "protocol")) {
        return Err("its protocol is not OpenID Connect");
    }
    if method == "private_key_jwt"
        && ["jwks.url", "jwks.string"].iter().all(|name| get_str(attributes, name).is_empty())
    {
        return Err("its key is not a JWKS: create it again with woadctl client create --jwks");
    }
    if array_field(client, "protocolMappers")
        .iter()
        .any(|mapper| get_str(mapper, "protocolMapper").contains("pairwise"))
    {
        return Err("its users would get different pairwise subjects in Woad");
    }
    let can_request_tokens = !is_set(client, "bearerOnly");
    let grants = [
        ("authorization_code", get_bool(client, "standardFlowEnabled") != Some(false)),
        ("implicit", is_set(client, "implicitFlowEnabled")),
        ("password", is_set(client, "directAccessGrantsEnabled")),
        ("client_credentials", is_set(client, "serviceAccountsEnabled") && !is_public),
        (
            "urn:ietf:params:oauth:grant-type:device_code",
            is_set(attributes, "oauth2.device.authorization.grant.enabled"),
        ),
        ("refresh_token", get_bool(attributes, "use.refresh.tokens") != Some(false)),
    ];
    let to_absolute = |uri: &str| {
        if uri.starts_with('/') {
            format!("{}{uri}", get_str(client, "rootUrl").trim_end_matches('/'))
        } else {
            uri.to_owned()
        }
    };
    let redirects: Vec<String> = get_strs(client, "redirectUris").into_iter().map(to_absolute).collect();
    let logouts = get_str(attributes, "post.logout.redirect.uris").split("##").filter(|uri| !["", "-"].contains(uri));
    let logouts: Vec<String> =
        logouts.flat_map(|uri| if uri == "+" { redirects.clone() } else { vec![to_absolute(uri)] }).collect();
    let lifetime = get_str(attributes, "access.token.lifespan").parse::<u32>().ok().map(u64::from);
    let has_keys = method == "private_key_jwt";
    let uses_jwks_url = is_set(attributes, "use.jwks.url");
    Ok(json!({
        "client_name": Some(get_str(client, "name")).filter(|name| !name.starts_with("${")), "client_description": get_str(client, "description"),
        "client_uri": to_absolute(get_str(client, "baseUrl")), "token_endpoint_auth_method": method,
        "grant_types": grants.iter().filter(|(_, enabled)| *enabled && can_request_tokens).map(|(name, _)| name).collect::<Vec<_>>(),
        "redirect_uris": redirects, "post_logout_redirect_uris": logouts, "backchannel_logout_uri": get_str(attributes, "backchannel.logout.url"),
        "jwks_uri": (has_keys && uses_jwks_url).then(|| get_str(attributes, "jwks.url")), "jwk": (has_keys && !uses_jwks_url).then(|| get_str(attributes, "jwks.string")),
        "code_challenge_method": get_str(attributes, "pkce.code.challenge.method"),
        "id_token_signed_response_alg": get_str(attributes, "id.token.signed.response.alg"),
        "access_token_validity_seconds": lifetime.or_else(|| get_u64(realm, "accessTokenLifespan")),
        "reuse_refresh_token": !is_set(realm, "revokeRefreshToken"), "allow_introspection": !is_public,
        "approved_for_everybody": !is_set(client, "consentRequired"),
        "require_pushed_authorization_requests": is_set(attributes, "require.pushed.authorization.requests"),
        "dpop_bound_access_tokens": is_set(attributes, "dpop.bound.access.tokens"),
        "tls_client_certificate_bound_access_tokens": is_set(attributes, "tls.client.certificate.bound.access.tokens"),
    }))
}

pub(super) fn add_to_plan(plan: &mut ImportPlan, omissions: &mut Omissions, export: &RealmExport, realm_id: &str) {
    let realm = &export.realm;
    let disabled_users = export.users.iter().flat_map(|(_, users)| users).filter(|user| !is_enabled(user));
    let disabled_accounts: Vec<&str> =
        disabled_users.map(|user| get_str(user, "serviceAccountClientId")).filter(|id| !id.is_empty()).collect();
    let (built_in, custom): (Vec<_>, Vec<_>) = array_field(realm, "clients")
        .iter()
        .partition(|client| BUILT_IN_CLIENTS.contains(&get_str(client, "clientId")));
    plan.skip_rows("clients", built_in.len(), "Keycloak's built-in clients");
    let context = RealmContext {
        realm,
        attributes: AttributeUsage::collect(export),
        clients_with_roles: roles::list_clients_with_roles(export),
        target_id: realm_id,
    };
    for client in custom {
        let id = get_str(client, "clientId");
        if let Err(reason) = add_client(plan, omissions, client, &context, disabled_accounts.contains(&id)) {
            plan.reject(("clients", id), reason);
        }
    }
}

/// Adds the fields by which Woad enforces a client's flows. Returns whether a condition remains that Woad cannot
/// enforce, so that the client must be suspended.
fn add_flow_conditions(
    plan: &mut ImportPlan,
    fields: &mut Map<String, Value>,
    client: &Value,
    context: &RealmContext<'_>,
) -> bool {
    let id = get_str(client, "clientId");
    let flows = flows::evaluate_for_client(client, context.realm);
    if flows.iter().any(|flow| flow.requires_mfa) {
        fields.insert("require_second_factor".to_owned(), true.into());
        if is_set(client, "directAccessGrantsEnabled") {
            let reason = "requires a second factor, so it cannot use the password grant";
            plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
        }
    }
    let mut restriction = flows.iter().find_map(|flow| flow.restrictions.first()).map(String::as_str);
    let required_roles: BTreeSet<&String> = flows.iter().flat_map(|flow| &flow.required_roles).collect();
    if required_roles.len() == 1 {
        fields.insert("restrict_access".to_owned(), true.into());
        fields.insert("access_roles".to_owned(), json!(required_roles));
        if flows.iter().any(|flow| flow.required_roles.is_empty()) {
            let reason = "requires its role in all grants, although only one of its flows did";
            plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
        }
    } else if !required_roles.is_empty() {
        restriction = restriction.or(Some("requires several roles at once"));
    }
    if let Some(restriction) = restriction.filter(|_| is_enabled(client)) {
        let command = shlex::try_join(["woadctl", "client", "resume", context.target_id, id]).unwrap_or_default();
        let reason = format!(
            "is suspended, because its authentication flow {restriction}; restrict its access as necessary, then: {command}"
        );
        plan.report_row(RowVerdict::Urgent, ("clients", id), reason);
    }
    restriction.is_some()
}

/// Adds a client with its claims. The error is the reason why it cannot be imported.
fn add_client(
    plan: &mut ImportPlan,
    omissions: &mut Omissions,
    client: &Value,
    context: &RealmContext<'_>,
    has_disabled_account: bool,
) -> Result<(), &'static str> {
    let id = get_str(client, "clientId");
    let row_ref = ("clients", id);
    if get_str(client, "protocol") == "saml" {
        return Err("it is a SAML client");
    }
    // Its claims would otherwise be added to the earlier client.
    if plan.contains(&client_key(id)) {
        return Err("an earlier client has the same ID");
    }
    let mut fields = map_fields(client, context.realm)?;
    omissions.check_members("clients", id, client);
    omissions.check_members("client attributes", id, get_field(client, "attributes"));
    if let Some(Value::Array(grants)) = fields.get_mut("grant_types").filter(|_| has_disabled_account) {
        grants.retain(|grant| grant != "client_credentials");
        let reason = "without client_credentials, because its service account is disabled";
        plan.report_row(RowVerdict::Urgent, row_ref, reason);
    }
    if client.get("authorizationSettings").is_some() {
        plan.report_row(RowVerdict::Urgent, row_ref, "without its authorization policies");
    }
    let mut fields = std::mem::take(fields.as_object_mut().ok_or("it has no fields")?);
    if is_set(get_field(client, "attributes"), "client.use.lightweight.access.token.enabled") {
        let reason = "gets full access tokens, with roles and user claims, because Woad has no lightweight ones";
        plan.report_row(RowVerdict::Urgent, row_ref, reason);
    }
    let (token_fields, role_filters) = client_tokens::add_to_plan(plan, omissions, client, context);
    fields.extend(token_fields);
    let is_restricted = add_flow_conditions(plan, &mut fields, client, context);
    fields.retain(|_, value| prune_empty(value));
    let imported = ImportedClient {
        id: id.to_owned(),
        fields,
        secret: unmasked_secret(get_str(client, "secret")),
        disabled: !is_enabled(client) || is_restricted,
        role_filters,
        ..ImportedClient::default()
    };
    plan.add_record(row_ref, client_key(id), ImportRecordKind::Client(Box::new(imported)));
    Ok(())
}
