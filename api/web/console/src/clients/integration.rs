//! `GET /applications/{id}/integration`: the settings that a client's software needs.

use askama::Template;
use axum::response::Response;
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::AbortError;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::ClientId;
use woad_identity::clients::client::{AuthMethod, Client, ClientSecret, GrantType};
use woad_identity::protocols::saml_idp::{CERTIFICATE_PATH, LOGOUT_PATH, METADATA_PATH, SSO_PATH};
use woad_identity::tokens::discovery::{
    AUTHORIZATION_PATH, DEVICE_AUTHORIZATION_PATH, DISCOVERY_PATH, END_SESSION_PATH, JWKS_PATH, TOKEN_PATH,
    USERINFO_PATH, endpoint_url,
};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::time_format;

use super::guides::{FilledGuide, GUIDES, GuideValues, fill_kubernetes};
use super::kind::ClientKind;
use super::tabs::{ClientHeader, ClientTab, TabPage};
use super::{path_client_id, proxy_guide, token_profile};
use crate::path::IdPath;

#[derive(Template)]
#[template(path = "client_integration.html")]
struct IntegrationPage {
    layout: PageLayout,
    header: ClientHeader,
    snippets: Vec<(String, String)>,
    details: Vec<(&'static str, String)>,
    endpoints: Vec<(&'static str, String)>,
    instructions: Option<String>,
    redirect_uris: Vec<String>,
    /// The day of last use; `None` if never used.
    last_used: Option<String>,
}

impl TabPage for IntegrationPage {}

/// Returns a guide's settings, preceded by comments on what the client still needs.
fn annotate(lang: Lang, filled: FilledGuide, needs_reusable_token: bool) -> String {
    let mut notes = Vec::new();
    if let Some(uri) = filled.missing_redirect_uri {
        notes.extend([lang.text("client-paste-needs-uri"), uri]);
    }
    if !filled.missing_scopes.is_empty() {
        notes.extend([lang.text("client-paste-needs-scopes"), filled.missing_scopes.join(" ")]);
    }
    if needs_reusable_token {
        notes.push(lang.text("client-paste-needs-reuse"));
    }
    let lines: Vec<String> = notes.iter().map(|note| format!("# {note}")).chain([filled.code]).collect();
    lines.join("\n")
}

/// Returns the name and settings of each software that can use this client, the most likely one first.
pub(super) fn build_snippets(
    request: &AuthenticatedRequest,
    id: &ClientId,
    client: &Client,
    secret: Option<&ClientSecret>,
    random: [u8; 24],
) -> Result<Vec<(String, String)>, AbortError> {
    if client.saml.is_some() {
        return Ok(Vec::new());
    }
    let values = GuideValues {
        issuer: &request.page.call.realm.row.issuer,
        id: id.as_str(),
        secret: secret.map_or("YOUR_CLIENT_SECRET", ClientSecret::reveal),
        passphrase: &BASE64_URL_SAFE_NO_PAD.encode(random),
        redirect_uris: &client.redirect_uris,
        scope: &client.scope,
        has_role_claim: !token_profile(request, client)?.has_keycloak_roles(),
    };
    let (lang, method) = (request.lang(), client.auth_method()?);
    let origin = client.forward_auth_origins.first();
    let mut snippets =
        origin.and_then(|origin| proxy_guide::fill(values.issuer, values.id, origin)).unwrap_or_default();
    let uses_code_flow = client.allows_grant(GrantType::AuthorizationCode);
    if matches!(method, AuthMethod::ClientSecretBasic | AuthMethod::ClientSecretPost) {
        if uses_code_flow {
            let mut guides = GUIDES.each_ref();
            guides.sort_by_key(|guide| guide.find_callback(&values).is_none());
            snippets.extend(guides.map(|guide| {
                let needs_reusable_token = guide.needs_reusable_refresh_token() && !client.reuse_refresh_token;
                (guide.software.to_owned(), annotate(lang, guide.fill(&values), needs_reusable_token))
            }));
        }
        if client.can_act_for_itself() {
            let parameters = [("client_secret", values.secret), ("grant_type", GrantType::ClientCredentials.name())];
            snippets.push(("curl".to_owned(), format_curl(&values, TOKEN_PATH, &parameters)));
        }
    } else if method == AuthMethod::None {
        if client.allows_grant(GrantType::DeviceCode) {
            let parameters = [("grant_type", GrantType::DeviceCode.name()), ("device_code", "YOUR_DEVICE_CODE")];
            let start = format_curl(&values, DEVICE_AUTHORIZATION_PATH, &[]);
            let finish = format_curl(&values, TOKEN_PATH, &parameters);
            snippets.push(("curl".to_owned(), format!("{start}\n\n# {}\n{finish}", lang.text("client-paste-device"))));
        }
        if uses_code_flow && ClientKind::from_client(client)? == ClientKind::NativeApp {
            let needs_reusable_token = false;
            snippets.push(("Kubernetes".to_owned(), annotate(lang, fill_kubernetes(&values), needs_reusable_token)));
        }
    }
    Ok(snippets)
}

/// Returns the command that posts the client ID and these parameters to an endpoint.
fn format_curl(values: &GuideValues<'_>, path: &str, parameters: &[(&str, &str)]) -> String {
    let mut lines =
        vec![format!("curl {}", endpoint_url(values.issuer, path)), format!("-d client_id={}", values.literal_id())];
    lines.extend(parameters.iter().map(|(name, value)| format!("-d {name}={value}")));
    lines.join(" \\\n    ")
}

/// Returns the message key of the instructions for a client that does not simply send a secret.
fn choose_instructions(client: &Client) -> Result<Option<&'static str>, AbortError> {
    Ok(match client.auth_method()? {
        _ if client.saml.is_some() => Some("client-paste-saml"),
        _ if !client.forward_auth_origins.is_empty() => Some("client-paste-proxy"),
        AuthMethod::ClientSecretBasic | AuthMethod::ClientSecretPost => None,
        AuthMethod::None => Some("client-paste-public"),
        _ => Some("client-paste-other-method"),
    })
}

/// Returns the endpoints for software that reads no metadata, each with its name in the metadata.
fn list_endpoints(issuer: &str, client: &Client) -> Vec<(&'static str, String)> {
    let paths: &[(&str, &str)] = if client.saml.is_some() {
        &[("entityID", METADATA_PATH), ("SingleSignOnService", SSO_PATH), ("SingleLogoutService", LOGOUT_PATH)]
    } else {
        &[
            ("authorization_endpoint", AUTHORIZATION_PATH),
            ("token_endpoint", TOKEN_PATH),
            ("userinfo_endpoint", USERINFO_PATH),
            ("jwks_uri", JWKS_PATH),
            ("end_session_endpoint", END_SESSION_PATH),
        ]
    };
    paths.iter().map(|(name, path)| (*name, endpoint_url(issuer, path))).collect()
}

/// Returns the values that any software needs, each with the message key of its label.
fn list_details(issuer: &str, id: &ClientId, client: &Client) -> Vec<(&'static str, String)> {
    match &client.saml {
        Some(saml) => vec![
            ("clients-saml-ours", endpoint_url(issuer, METADATA_PATH)),
            ("clients-saml-entity", saml.service_provider.entity_id.clone()),
            ("clients-saml-certificate", endpoint_url(issuer, CERTIFICATE_PATH)),
        ],
        None => vec![
            ("client-form-issuer", issuer.to_owned()),
            ("client-form-id", id.to_string()),
            ("client-form-scope", client.scope.clone()),
            ("client-paste-discovery", endpoint_url(issuer, DISCOVERY_PATH)),
        ],
    }
}

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let id = path_client_id(&request, &path)?;
    let random = request.page.random()?;
    ClientTab::Integration
        .render(&request, &id, &FormErrors::empty(), |view, client, layout, header| {
            let row = &client.row;
            let mut details = list_details(&request.page.call.realm.row.issuer, &id, row);
            if row.saml.is_some() {
                details.extend(super::saml::list_fingerprints(&request, view)?);
            }
            Ok(IntegrationPage {
                layout,
                header,
                snippets: build_snippets(&request, &id, row, None, random)?,
                details,
                endpoints: list_endpoints(&request.page.call.realm.row.issuer, row),
                instructions: choose_instructions(row)?.map(|key| request.lang().text(key)),
                redirect_uris: row.redirect_uris.clone(),
                last_used: (row.last_used_ms != 0)
                    .then(|| time_format::format_date(request.lang(), row.last_used_ms).text),
            })
        })
        .await
}
