//! Imports Keycloak's clients.

use serde_json::{Value, json};
use woad_admin_api::import::{FormerClient, Thing, client_key};

use super::super::plan::prune;
use super::super::{Plan, Verdict};
use super::{flag, is, list, part, text, texts, unmasked};

/// Keycloak's built-in clients.
pub(super) const OWN: [&str; 6] =
    ["account", "account-console", "admin-cli", "broker", "realm-management", "security-admin-console"];
/// Prefixes of the scopes that grant privileges in Woad. In Keycloak they were ordinary names.
const POWERS: [&str; 5] = ["iam:", "scim", "registration", "voms:", "proxy:"];
/// Mappers that Keycloak adds to every client with a service account.
const USUAL_MAPPERS: [&str; 3] = ["Client ID", "Client Host", "Client IP Address"];

fn fields(client: &Value, realm: &Value, scopes: &[&str]) -> Result<Value, &'static str> {
    let (attributes, is_public) = (part(client, "attributes"), is(client, "publicClient"));
    let method = match text(client, "clientAuthenticatorType") {
        _ if is_public => "none",
        "" | "client-secret" => "client_secret_basic",
        "client-secret-jwt" => "client_secret_jwt",
        "client-jwt" => "private_key_jwt",
        _ => return Err("its authentication method can't be imported: create it again with woadctl client create"),
    };
    if list(client, "protocolMappers").iter().any(|mapper| text(mapper, "protocolMapper").contains("pairwise")) {
        return Err("its users would get different pairwise subjects in Woad");
    }
    let acts = !is(client, "bearerOnly");
    let grants = [
        ("authorization_code", flag(client, "standardFlowEnabled") != Some(false)),
        ("password", is(client, "directAccessGrantsEnabled")),
        ("client_credentials", is(client, "serviceAccountsEnabled") && !is_public),
        ("urn:ietf:params:oauth:grant-type:device_code", is(attributes, "oauth2.device.authorization.grant.enabled")),
        ("refresh_token", flag(attributes, "use.refresh.tokens") != Some(false)),
    ];
    let whole = |uri: &str| {
        if uri.starts_with('/') {
            format!("{}{uri}", text(client, "rootUrl").trim_end_matches('/'))
        } else {
            uri.to_owned()
        }
    };
    let redirects: Vec<String> = texts(client, "redirectUris").into_iter().map(whole).collect();
    let logouts = text(attributes, "post.logout.redirect.uris").split("##").filter(|uri| !["", "-"].contains(uri));
    let logouts: Vec<String> =
        logouts.flat_map(|uri| if uri == "+" { redirects.clone() } else { vec![whole(uri)] }).collect();
    let lifetime = text(attributes, "access.token.lifespan").parse::<u32>().ok().map(u64::from);
    let (has_keys, by_address) = (method == "private_key_jwt", is(attributes, "use.jwks.url"));
    Ok(json!({
        "client_name": Some(text(client, "name")).filter(|name| !name.starts_with("${")), "client_description": text(client, "description"),
        "client_uri": whole(text(client, "baseUrl")), "token_endpoint_auth_method": method, "scope": scopes.join(" "),
        "grant_types": grants.iter().filter(|(_, may)| *may && acts).map(|(name, _)| name).collect::<Vec<_>>(),
        "redirect_uris": redirects, "post_logout_redirect_uris": logouts, "backchannel_logout_uri": text(attributes, "backchannel.logout.url"),
        "jwks_uri": (has_keys && by_address).then(|| text(attributes, "jwks.url")), "jwk": (has_keys && !by_address).then(|| text(attributes, "jwks.string")),
        "code_challenge_method": text(attributes, "pkce.code.challenge.method"),
        "id_token_signed_response_alg": text(attributes, "id.token.signed.response.alg"),
        "access_token_validity_seconds": lifetime.or_else(|| realm.get("accessTokenLifespan")?.as_u64()),
        "reuse_refresh_token": !is(realm, "revokeRefreshToken"), "allow_introspection": !is_public,
        "approved_for_everybody": !is(client, "consentRequired"),
        "require_pushed_authorization_requests": is(attributes, "require.pushed.authorization.requests"),
        "dpop_bound_access_tokens": is(attributes, "dpop.bound.access.tokens"),
        "tls_client_certificate_bound_access_tokens": is(attributes, "tls.client.certificate.bound.access.tokens"),
    }))
}

pub(super) fn add(plan: &mut Plan, realm: &Value) {
    let (own, all): (Vec<_>, Vec<_>) =
        list(realm, "clients").iter().partition(|client| OWN.contains(&text(client, "clientId")));
    plan.leave("clients", own.len(), "Keycloak's built-in clients");
    for client in all {
        let (id, usual) = (text(client, "clientId"), ["profile", "email", "address", "phone", "offline_access"]);
        let named = ("clients", id);
        if text(client, "protocol") == "saml" {
            plan.refuse(named, "it is a SAML client");
            continue;
        }
        let chosen = [texts(client, "defaultClientScopes"), texts(client, "optionalClientScopes")].concat();
        let chosen = if client.get("defaultClientScopes").is_some() { chosen } else { usual.to_vec() };
        let (powers, scopes): (Vec<&str>, Vec<&str>) =
            ["openid"].into_iter().chain(chosen).partition(|one| POWERS.iter().any(|start| one.starts_with(start)));
        let mut fields = match fields(client, realm, &scopes) {
            Ok(fields) => fields,
            Err(why) => {
                plan.refuse(named, why);
                continue;
            }
        };
        let mappers = list(client, "protocolMappers")
            .iter()
            .map(|mapper| text(mapper, "name"))
            .filter(|name| !USUAL_MAPPERS.contains(name));
        let mut without: Vec<String> = mappers.map(|name| format!("the claims of its mapper {name}")).collect();
        without.extend(powers.iter().map(|scope| format!("the scope {scope}, which grants privileges in Woad")));
        without.extend(client.get("authorizationSettings").map(|_| "its authorization policies".to_owned()));
        without.extend(is(client, "implicitFlowEnabled").then(|| "the implicit flow".to_owned()));
        for one in without {
            plan.say(Verdict::Altered, named, format!("without {one}"));
        }
        prune(&mut fields);
        let Value::Object(fields) = fields else { continue };
        let (secret, disabled) = (unmasked(text(client, "secret")), flag(client, "enabled") == Some(false));
        plan.add(
            named,
            client_key(id),
            Thing::Client(Box::new(FormerClient {
                id: id.to_owned(),
                fields,
                secret,
                disabled,
                ..FormerClient::default()
            })),
        );
    }
}
