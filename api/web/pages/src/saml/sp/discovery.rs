//! IdP discovery: users choose their institution among a federation's SAML IdPs. There are no logos, because each would
//! be a request to a third party's server.

use std::sync::Arc;
use std::time::Duration;

use askama::Template;
use axum::Json;
use axum::response::{IntoResponse as _, Response};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::{HeaderValue, StatusCode};
use raft_store_core::{AbortError, DAY_SECS, Freshness, View};
use serde_json::{Value, json};
use woad_connectors::{SourceConnector, SourceRequestContext};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath, cookie};
use woad_identity_sources::SourceConfig;
use woad_identity_sources::saml_sp::{IdpSearchIndex, IdpSummary, idps};
use woad_identity_sources::source_setting;
use woad_ui::urls;

use super::parameters::IDP;
use crate::error::PageError;
use crate::i18n::Lang;
use crate::layout::PageLayout;
use crate::login::provider::start::{LINK, start_path};
use crate::page_request::PageRequest;
use crate::path::SourcePath;
use crate::{language_switcher, page};

/// The maximum number of IdPs on the page.
const MAX_RESULTS: usize = 20;
/// How long a browser remembers its user's IdP.
const COOKIE_LIFETIME: Duration = Duration::from_secs(365 * DAY_SECS);

/// A link that starts a sign-in at one IdP.
pub(crate) struct IdpOption {
    pub(crate) href: String,
    pub(crate) name: String,
    domain: String,
}

impl IdpOption {
    fn new(lang: Lang, source: &SourceConfig, idp: &IdpSummary, continuation: &str, link: &str) -> Self {
        Self {
            href: urls::build(&start_path(source), &[(IDP, &idp.entity_id), ("continue", continuation), (LINK, link)]),
            name: idp.name(lang.tag()).to_owned(),
            domain: idp.domain.clone(),
        }
    }
}

#[derive(Template)]
#[template(path = "idp_discovery.html")]
struct IdpDiscoveryPage {
    layout: PageLayout,
    action: String,
    /// The hidden fields that the form passes on.
    hidden_fields: Vec<(&'static str, String)>,
    query: String,
    last_used: Option<IdpOption>,
    status: String,
    results: Vec<IdpOption>,
    back_url: String,
}

/// Returns the cookie that remembers the IdP at which the user signed in.
pub(super) fn remember_idp_cookie(entity_id: &str) -> Option<HeaderValue> {
    cookie::LAST_SAML_IDP.set(&BASE64_URL_SAFE_NO_PAD.encode(entity_id), Some(COOKIE_LIFETIME))
}

fn remembered_idp(page_request: &PageRequest) -> Option<String> {
    String::from_utf8(BASE64_URL_SAFE_NO_PAD.decode(page_request.call.cookie(cookie::LAST_SAML_IDP)?).ok()?).ok()
}

/// Returns the IdP at which this browser last signed in, if its source has a button on the sign-in page.
pub(crate) fn find_last_used(
    page_request: &PageRequest,
    view: &View<'_>,
    continuation: &str,
) -> Result<Option<IdpOption>, AbortError> {
    let Some(entity_id) = remembered_idp(page_request) else { return Ok(None) };
    let candidates = idps::find_in_all_sources(view, &page_request.call.realm.key, &entity_id)?;
    // The button of a source with a single IdP already leads there.
    let found = candidates
        .iter()
        .find(|(source, _)| source.is_on(source_setting::BUTTON) && source.is_on(source_setting::FEDERATION));
    Ok(found
        .map(|(source, idp)| IdpOption::new(page_request.lang, source, &IdpSummary::from_idp(idp), continuation, "")))
}

async fn load_index(
    page_request: &PageRequest,
    path: Option<&SourcePath>,
) -> Result<(Arc<SourceConnector>, Arc<IdpSearchIndex>), PageError> {
    let connector = page_request.view(Freshness::Local, |view| super::find_source(page_request, path, view)).await?;
    let connector = connector
        .filter(|entry| entry.source().is_on(source_setting::ENABLED))
        .ok_or_else(|| page_request.fail(PageErrorKind::NotFound))?;
    let search = connector
        .idp_index(&SourceRequestContext::anonymous(&page_request.services, &page_request.call.context))
        .await
        .map_err(|error| page_request.unavailable(error))?;
    Ok((connector, search))
}

/// Handles `GET /login/with/{id}/institutes`. The page's script requests the same page as the user types.
pub(crate) async fn show_discovery(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SourcePath>,
) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let page_request = PageRequest::new(services, call);
    let (connector, search) = load_index(&page_request, Some(&path)).await?;
    let lang = page_request.lang;
    let source = connector.source();
    let param = |name: &str| page_request.call.query.get(name).unwrap_or_default();
    let continuation = param("continue");
    let search_text = param("search").trim();
    let load = |view: &View<'_>| {
        let last = remembered_idp(&page_request).map(|entity_id| idps::find(view, source, &entity_id)).transpose()?;
        Ok((page_request.layout(view)?, last.flatten()))
    };
    let (layout, last) = page_request.view(Freshness::Local, load).await?;
    let to_option = |entry: &IdpSummary| IdpOption::new(lang, source, entry, continuation, param(LINK));
    let matches = search.find(search_text, MAX_RESULTS + 1);
    let (status, listed) = match matches.len() {
        _ if search.count() == 0 => (lang.with("provider-down", "provider", source.display_name()), 0),
        0 => (lang.text("saml-none-found"), 0),
        count if count <= MAX_RESULTS => (lang.with("saml-found", "count", count), count),
        _ if search_text.is_empty() => (lang.with("saml-type", "number", lang.format_number(search.count())), 0),
        _ => (lang.text("saml-many-found"), MAX_RESULTS),
    };
    let mut options: Vec<IdpOption> = matches.into_iter().take(listed).map(to_option).collect();
    options.sort_by_cached_key(|entry| entry.name.to_lowercase());
    let template = IdpDiscoveryPage {
        layout,
        action: format!("{}/institutes", start_path(source)),
        hidden_fields: ["continue", LINK]
            .into_iter()
            .map(|name| (name, param(name).to_owned()))
            .filter(|(_, value)| !value.is_empty())
            .collect(),
        query: search_text.to_owned(),
        last_used: last.map(|entry| to_option(&IdpSummary::from_idp(&entry))),
        status,
        results: options,
        back_url: urls::build("/login", &[("continue", continuation)]),
    };
    Ok(page::render_console(StatusCode::OK, &template))
}

/// Handles `GET /saml/idps`: the same search, in the form that INDIGO IAM's pages request.
pub(crate) async fn list_idps(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let (_, search) = load_index(&page_request, None).await?;
    let to_json = |entry: &IdpSummary| {
        let names: Vec<Value> =
            entry.names.iter().map(|(language, name)| json!({ "localString": name, "language": language })).collect();
        json!({ "entityId": entry.entity_id, "organizationName": entry.name("en"), "displayNames": names })
    };
    let idps = search.find(page_request.call.query.get("q").unwrap_or_default(), MAX_RESULTS);
    Ok(Json(idps.into_iter().map(to_json).collect::<Vec<_>>()).into_response())
}
