//! `GET /applications/{id}/credentials`: how a client authenticates.

use askama::Template;
use axum::response::Response;
use raft_store_core::{AbortError, Read as _, Timestamp};
use serde_json::Value;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::clients::client::{AuthMethod, Client, GrantType};
use woad_identity::text::to_single_line;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::time_format;

use super::path_client_id;
use super::tabs::{ClientHeader, ClientTab, TabPage};
use crate::path::IdPath;

#[derive(Template)]
#[template(path = "client_authentication.html")]
struct CredentialsPage {
    layout: PageLayout,
    header: ClientHeader,
    /// `None` if the client's method uses no secret.
    secrets: Option<Vec<SecretRow>>,
    /// Message keys with their values.
    facts: Vec<(&'static str, String)>,
    /// The ID and type of each public key, or the URL of the key set.
    keys: Vec<String>,
    /// The workload issuer, followed by the claims that its tokens must have.
    workload: Vec<String>,
}

impl TabPage for CredentialsPage {}

struct SecretRow {
    is_old: bool,
    is_expired: bool,
    created: String,
    last_used: String,
    expires: String,
}

fn list_secrets(lang: Lang, client: &Client, now: Timestamp) -> Vec<SecretRow> {
    let format_time = |ms, key| if ms == 0 { lang.text(key) } else { time_format::format_date_time(lang, ms).text };
    let secrets = client.secrets.iter().take(1).chain(client.old_secret(now));
    let rows = secrets.map(|secret| {
        let expiry = [secret.expires_ms, client.client_secret_expires_ms].into_iter().filter(|ms| *ms != 0).min();
        SecretRow {
            is_old: secret.expires_ms != 0,
            is_expired: expiry.is_some_and(|ms| ms <= now.0),
            created: time_format::format_date(lang, secret.created_ms).text,
            last_used: format_time(secret.last_used_ms, "client-keys-unused"),
            expires: format_time(expiry.unwrap_or_default(), "client-keys-never"),
        }
    });
    rows.collect()
}

fn grant_label(lang: Lang, grant: GrantType) -> String {
    lang.text(match grant {
        GrantType::AuthorizationCode => "clients-grant-code",
        GrantType::RefreshToken => "clients-grant-refresh",
        GrantType::DeviceCode => "clients-grant-device",
        GrantType::ClientCredentials => "clients-grant-itself",
        GrantType::TokenExchange => "clients-grant-exchange",
        GrantType::Password => "clients-grant-password",
        // The settings have no checkbox, and therefore no label, for these.
        GrantType::Implicit | GrantType::JwtBearer | GrantType::Redelegate => {
            return grant.name().rsplit(':').next().unwrap_or_default().to_owned();
        }
    })
}

fn list_facts(lang: Lang, client: &Client) -> Result<Vec<(&'static str, String)>, AbortError> {
    if let Some(saml) = &client.saml {
        return Ok(vec![("clients-saml-entity", saml.service_provider.entity_id.clone())]);
    }
    let method = client.auth_method()?;
    let grants = GrantType::ALL.iter().filter(|grant| client.allows_grant(**grant));
    let grants: Vec<String> = grants.map(|grant| grant_label(lang, *grant)).collect();
    let method_name = match method {
        AuthMethod::None => lang.text("clients-method-none"),
        AuthMethod::ClientSecretBasic | AuthMethod::ClientSecretPost => {
            format!("{} ({})", lang.text("clients-method-basic"), method.name())
        }
        AuthMethod::ClientSecretJwt => lang.text("clients-method-secret-jwt"),
        AuthMethod::PrivateKeyJwt => lang.text("clients-method-key"),
        _ => format!("{} {}", method.name(), client.certificate_name),
    };
    let mut facts = vec![("clients-method", method_name), ("client-keys-grants", grants.join(", "))];
    if client.allows_grant(GrantType::AuthorizationCode) {
        facts.push((
            "clients-pkce",
            lang.text(if client.requires_pkce() { "clients-pkce-required" } else { "clients-pkce-optional" }),
        ));
    }
    Ok(facts)
}

fn list_keys(client: &Client) -> Vec<String> {
    let set: Value = serde_json::from_str(&client.jwk).unwrap_or_default();
    let describe = |key: &Value| {
        let parts: Vec<&str> = ["kty", "crv", "kid"].into_iter().filter_map(|name| key.get(name)?.as_str()).collect();
        to_single_line(&parts.join(" · "), 100)
    };
    let inline = set.get("keys").and_then(Value::as_array).into_iter().flatten().map(describe);
    inline.chain([client.jwks_uri.clone()]).filter(|text| !text.is_empty()).collect()
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    ClientTab::Credentials
        .render(&request, &id, &FormErrors::empty(), |view, client, layout, header| {
            let row = &client.row;
            let uses_secret = row.auth_method()?.needs_secret() && row.saml.is_none();
            let workload = std::iter::once(&row.workload_issuer).chain(&row.workload_claims);
            Ok(CredentialsPage {
                layout,
                header,
                secrets: uses_secret.then(|| list_secrets(request.lang(), row, view.now())),
                facts: list_facts(request.lang(), row)?,
                keys: list_keys(row),
                workload: workload.filter(|text| !text.is_empty()).cloned().collect(),
            })
        })
        .await
}
