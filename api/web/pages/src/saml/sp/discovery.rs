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
use raft_store_core::{Freshness, View};
use serde_json::{Value, json};
use woad_connectors::{Asker, Remote};
use woad_http::page::{PageCall, PageFault};
use woad_http::{Services, cookie};
use woad_identity_sources::saml::{Listed, Search, institutes};
use woad_identity_sources::setting;
use woad_ui::address;

use super::depart::IDP;
use crate::error::PageError;
use crate::login::provider::depart::{LINK, path};
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{language, page};

/// The maximum number of IdPs shown at once.
const SHOWN: usize = 20;
/// How long a browser remembers its user's IdP.
const REMEMBERED: Duration = Duration::from_secs(365 * 86_400);

struct Choice {
    href: String,
    name: String,
    domain: String,
}

#[derive(Template)]
#[template(path = "institutes.html")]
struct InstitutesTemplate {
    shell: Shell,
    action: String,
    /// The hidden fields that the form passes on.
    carried: Vec<(&'static str, String)>,
    question: String,
    last: Option<Choice>,
    status: String,
    found: Vec<Choice>,
    back: String,
}

/// Returns the cookie that remembers the IdP at which the user signed in.
pub(super) fn remember(entity_id: &str) -> Option<HeaderValue> {
    cookie::INSTITUTE.set(&BASE64_URL_SAFE_NO_PAD.encode(entity_id), Some(REMEMBERED))
}

fn remembered(visit: &Visit) -> Option<String> {
    String::from_utf8(BASE64_URL_SAFE_NO_PAD.decode(visit.call.cookie(cookie::INSTITUTE)?).ok()?).ok()
}

async fn index(visit: &Visit) -> Result<(Arc<Remote>, Arc<Search>), PageError> {
    let remote = visit.view(Freshness::Local, |view| super::named(visit, view)).await?;
    let remote =
        remote.filter(|one| one.source().is_on(setting::ENABLED)).ok_or_else(|| visit.fail(PageFault::NotFound))?;
    let search = remote
        .search(&Asker::of(&visit.services, &visit.call.context))
        .await
        .map_err(|fault| visit.unavailable(fault))?;
    Ok((remote, search))
}

/// Handles `GET /login/with/{id}/institutes`. The page's script requests the same page as the user types.
pub(crate) async fn choose(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    let ((remote, search), lang) = (index(&visit).await?, visit.lang);
    let (source, asked) = (remote.source(), |name: &str| visit.call.query.get(name).unwrap_or_default());
    let (going, question) = (asked("continue"), asked("search").trim());
    let look = |view: &View<'_>| {
        let last = remembered(&visit).map(|entity_id| institutes::find(view, source, &entity_id)).transpose()?;
        Ok((visit.shell(view)?, last.flatten()))
    };
    let (shell, last) = visit.view(Freshness::Local, look).await?;
    let choice = |one: &Listed| Choice {
        href: address::of(&path(source), &[(IDP, &one.entity_id), ("continue", going), (LINK, asked(LINK))]),
        name: one.name(lang.tag()).to_owned(),
        domain: one.domain.clone(),
    };
    let found = search.find(question, SHOWN + 1);
    let (status, shown) = match found.len() {
        _ if search.count() == 0 => (lang.with("provider-down", "provider", source.name()), 0),
        0 => (lang.text("saml-none-found"), 0),
        count if count <= SHOWN => (lang.with("saml-found", "count", count), count),
        _ if question.is_empty() => (lang.with("saml-type", "number", lang.number(search.count())), 0),
        _ => (lang.text("saml-many-found"), SHOWN),
    };
    let mut found: Vec<Choice> = found.into_iter().take(shown).map(choice).collect();
    found.sort_by_cached_key(|one| one.name.to_lowercase());
    let template = InstitutesTemplate {
        shell,
        action: format!("{}/institutes", path(source)),
        carried: ["continue", LINK]
            .into_iter()
            .map(|name| (name, asked(name).to_owned()))
            .filter(|(_, value)| !value.is_empty())
            .collect(),
        question: question.to_owned(),
        last: last.map(|one| choice(&Listed::of(&one))),
        status,
        found,
        back: address::of("/login", &[("continue", going)]),
    };
    Ok(page::show_console(StatusCode::OK, &template))
}

/// Handles `GET /saml/idps`: the same search, in the form that INDIGO IAM's pages request.
pub(crate) async fn list(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (_, search) = index(&visit).await?;
    let shown = |one: &Listed| {
        let names: Vec<Value> =
            one.names.iter().map(|(language, name)| json!({ "localString": name, "language": language })).collect();
        json!({ "entityId": one.entity_id, "organizationName": one.name("en"), "displayNames": names })
    };
    let found = search.find(visit.call.query.get("q").unwrap_or_default(), SHOWN);
    Ok(Json(found.into_iter().map(shown).collect::<Vec<_>>()).into_response())
}
