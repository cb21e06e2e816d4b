//! The token preview page.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_identity::clients::client::GrantType;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::{ScopeVerdict, TokenPreview, preview_tokens};
use woad_ui::access_summary::AccessSummary;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::scopes::CustomScopeDescriptions;
use woad_ui::{client_summary, page, urls};

use super::claims::ClaimSetView;
use crate::clients;

/// The form field with the scopes that the client requests.
const SCOPE: &str = "scope";
/// The maximum length of the scope field, in characters.
const MAX_SCOPE_CHARS: usize = 4096;

#[derive(Template)]
#[template(path = "token_preview.html")]
struct TokenPreviewPage {
    layout: PageLayout,
    heading: String,
    /// The URL and name of the client's page.
    back_link: Option<(String, String)>,
    /// The client ID; empty if no client was specified.
    client: String,
    /// The reason the client would get no token.
    error: Option<String>,
    /// The scopes that the client would not get.
    omitted_scopes: Option<String>,
    access: Option<AccessSummary>,
    claim_sets: Vec<ClaimSetView>,
    scope: FormInput,
    errors: FormErrors,
}

/// The parameters of the query string.
struct TokenPreviewQuery {
    client: Option<ClientId>,
    scopes: Option<ScopeList>,
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    query: &TokenPreviewQuery,
    errors: &FormErrors,
) -> Result<Option<TokenPreviewPage>, AbortError> {
    let lang = request.lang();
    let realm = &request.page.call.realm;
    let session = &request.session;
    let caller = &request.caller;
    let preview = match preview_tokens(view, realm, query.client.as_ref(), query.scopes.as_ref(), session, caller)? {
        Ok(preview) => preview,
        Err(_none) => return Ok(None),
    };
    let TokenPreview { client, explanation: explained, access_token, id_token, userinfo, .. } = &preview;
    let can_read_clients = request.has_permission(view, Permission::ReadClients)?;
    let name = client_summary::display_name(client);
    let (heading, back_link) = match &query.client {
        None => (lang.text("token-preview-heading"), None),
        Some(id) => {
            let own_url = || urls::with_client_segment("/account/applications/own", id);
            let href = if can_read_clients { clients::href(id, "/claims") } else { own_url() };
            let has_users = [GrantType::AuthorizationCode, GrantType::DeviceCode]
                .iter()
                .any(|grant_type| client.row.allows_grant(*grant_type));
            let key = if has_users { "token-preview-heading-of" } else { "token-preview-heading-service" };
            (lang.with(key, "name", name), Some((href, name.to_owned())))
        }
    };
    let dropped = explained.scopes.iter().filter(|explanation| matches!(explanation.verdict, ScopeVerdict::Dropped(_)));
    let dropped: Vec<&str> = dropped.map(|explanation| explanation.scope.as_str()).collect();
    let access = match &explained.outcome {
        Ok(scopes) => Some(AccessSummary::for_client(
            lang,
            &CustomScopeDescriptions::load(view, &realm.key)?,
            &realm.row,
            &client.row,
            scopes,
        )?),
        Err(_) => None,
    };
    let claim_sets = [
        ClaimSetView::from_claims(lang, "id-token", "token-preview-id-token", "token-preview-id-token-text", id_token),
        ClaimSetView::from_claims(lang, "userinfo", "token-preview-userinfo", "token-preview-userinfo-text", userinfo),
        ClaimSetView::from_claims(
            lang,
            "access-token",
            "token-preview-access-token",
            "token-preview-access-token-text",
            access_token,
        ),
    ];
    let requested = query.scopes.as_ref().map(ToString::to_string);
    let is_own = query.client.is_none() || !can_read_clients;
    Ok(Some(TokenPreviewPage {
        layout: request.layout(view, if is_own { MenuSection::OwnApplications } else { MenuSection::Applications })?,
        heading,
        back_link,
        client: query.client.as_ref().map_or_default(ToString::to_string),
        error: preview.error().map(|error| lang.with("token-preview-rejected", "reason", error.to_string())),
        omitted_scopes: (!dropped.is_empty()).then(|| lang.with("token-preview-left-out", "scopes", dropped.join(" "))),
        access,
        claim_sets: claim_sets.into_iter().flatten().collect(),
        scope: FormInput {
            kind: InputKind::SingleLine("url"),
            value: if errors.is_empty() {
                requested.unwrap_or_else(|| client.row.scope.clone())
            } else {
                request.query_param(SCOPE).to_owned()
            },
            hint: lang.text("token-preview-scope-hint"),
            max_length: MAX_SCOPE_CHARS,
            ..FormInput::single_line(SCOPE, lang.text("token-preview-scope-label"), "off")
        },
        errors: errors.clone(),
    }))
}

/// Renders the token preview page.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let not_found = || request.page.fail(PageErrorKind::NotFound);
    let client = match request.query_param("client") {
        "" => None,
        id => Some(ClientId::parse(id).map_err(|_| not_found())?),
    };
    let (scopes, errors) = match request.query_param(SCOPE) {
        "" => (None, FormErrors::empty()),
        text => match ScopeList::parse(text) {
            Ok(scopes) => (Some(scopes), FormErrors::empty()),
            Err(_) => (None, FormErrors::single(SCOPE, request.lang().text("token-preview-invalid-scopes"))),
        },
    };
    let query = TokenPreviewQuery { client, scopes };
    let template = request.read(|view| build_page(&request, view, &query, &errors)).await?.ok_or_else(not_found)?;
    let status = if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    Ok(page::render_console(status, &template))
}
