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
use woad_identity::protocols::saml_idp::METADATA_PATH;
use woad_identity::tokens::discovery::{DISCOVERY_PATH, TOKEN_PATH, endpoint_url};
use woad_identity::tokens::token::JwtProfile;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::time_format;

use super::guides::{GUIDES, Guide, GuideValues};
use super::tabs::{ClientHeader, ClientTab, TabPage};
use super::{path_client_id, token_profile};
use crate::path::IdPath;

#[derive(Template)]
#[template(path = "client_integration.html")]
struct IntegrationPage {
    layout: PageLayout,
    header: ClientHeader,
    snippets: Vec<(String, String)>,
    details: Vec<(&'static str, String)>,
    redirect_uris: Vec<String>,
    /// The day of last use; `None` if never used.
    last_used: Option<String>,
}

impl TabPage for IntegrationPage {}

/// Returns a guide's settings, preceded by comments on what the client still needs.
fn build_snippet(lang: Lang, guide: &Guide, values: &GuideValues<'_>, client: &Client) -> (String, String) {
    let filled = guide.fill(values);
    let mut notes = Vec::new();
    if let Some(uri) = filled.missing_redirect_uri {
        notes.extend([lang.text("client-paste-needs-uri"), uri]);
    }
    if !filled.missing_scopes.is_empty() {
        notes.extend([lang.text("client-paste-needs-scopes"), filled.missing_scopes.join(" ")]);
    }
    if guide.needs_reusable_refresh_token() && !client.reuse_refresh_token {
        notes.push(lang.text("client-paste-needs-reuse"));
    }
    let lines: Vec<String> = notes.iter().map(|note| format!("# {note}")).chain([filled.code]).collect();
    (guide.software.to_owned(), lines.join("\n"))
}

/// Returns the name and settings of each software that can use this client, the most likely one first.
pub(super) fn build_snippets(
    request: &AuthenticatedRequest,
    id: &ClientId,
    client: &Client,
    secret: Option<&ClientSecret>,
    random: [u8; 24],
) -> Result<Vec<(String, String)>, AbortError> {
    let sends_secret = matches!(client.auth_method()?, AuthMethod::ClientSecretBasic | AuthMethod::ClientSecretPost);
    if !sends_secret || client.saml.is_some() {
        return Ok(Vec::new());
    }
    let values = GuideValues {
        issuer: &request.page.call.realm.row.issuer,
        id: id.as_str(),
        secret: secret.map_or("YOUR_CLIENT_SECRET", ClientSecret::reveal),
        passphrase: &BASE64_URL_SAFE_NO_PAD.encode(random),
        redirect_uris: &client.redirect_uris,
        scope: &client.scope,
        has_role_claim: token_profile(request, client)? != JwtProfile::Kc,
    };
    let mut snippets = Vec::new();
    if client.allows_grant(GrantType::AuthorizationCode) {
        let mut guides = GUIDES.each_ref();
        guides.sort_by_key(|guide| guide.find_callback(&values).is_none());
        snippets.extend(guides.map(|guide| build_snippet(request.lang(), guide, &values, client)));
    }
    if client.can_act_for_itself() {
        let arguments = [
            format!("curl {}", endpoint_url(values.issuer, TOKEN_PATH)),
            "-d grant_type=client_credentials".to_owned(),
            format!("-d client_id={}", values.literal_id()),
            format!("-d client_secret={}", values.secret),
        ];
        snippets.push(("curl".to_owned(), arguments.join(" \\\n    ")));
    }
    Ok(snippets)
}

/// Returns the values that any software needs, each with the message key of its label.
fn list_details(issuer: &str, id: &ClientId, client: &Client) -> Vec<(&'static str, String)> {
    match &client.saml {
        Some(saml) => vec![
            ("clients-saml-ours", endpoint_url(issuer, METADATA_PATH)),
            ("clients-saml-entity", saml.service_provider.entity_id.clone()),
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
        .render(&request, &id, &FormErrors::empty(), |_, client, layout, header| {
            let row = &client.row;
            Ok(IntegrationPage {
                layout,
                header,
                snippets: build_snippets(&request, &id, row, None, random)?,
                details: list_details(&request.page.call.realm.row.issuer, &id, row),
                redirect_uris: row.redirect_uris.clone(),
                last_used: (row.last_used_ms != 0)
                    .then(|| time_format::format_date(request.lang(), row.last_used_ms).text),
            })
        })
        .await
}
