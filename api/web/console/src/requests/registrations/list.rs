//! `GET /requests`: the pending registration requests, oldest first.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use url::form_urlencoded::Serializer;
use woad_enrolment::registration;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::text::fold;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::menu::MenuSection;

use super::row::{RegistrationRow, matches_search};
use super::{PAGE_SIZE, outcome};
use crate::requests::tabs::{RequestsTab, TabLink, build_tabs};
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::{page, urls};

const SEARCH: &str = "search";
/// The query parameter with the number of requests to skip, because earlier pages showed them.
const AFTER: &str = "after";
/// The search field is shown only if there are more requests than this.
const SEARCH_THRESHOLD: usize = 10;

#[derive(Template)]
#[template(path = "requests.html")]
struct RegistrationListPage {
    layout: PageLayout,
    tabs: Vec<TabLink>,
    csrf: String,
    signed_in_user_id: String,
    outcomes: Vec<Safe<String>>,
    all_succeeded: bool,
    error: Option<String>,
    count: String,
    /// The search text; `None` if there are too few requests to show a search field.
    search: Option<String>,
    /// The URL of the form, with which an error shows the same rows again.
    action: String,
    rows: Vec<RegistrationRow>,
    /// The rejection reason that was entered.
    reason: String,
    /// The URL of the next page.
    next: Option<String>,
}

/// Renders the page, with the errors of the previous submission.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    status: StatusCode,
    error: Option<String>,
) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, status, error.clone())).await
}

async fn render_once(
    request: &AuthenticatedRequest,
    status: StatusCode,
    error: Option<String>,
) -> Result<Response, PageError> {
    let template = request.read(|view| build_page(request, view)).await?;
    let layout = PageLayout { failed: status.is_client_error(), ..template.layout };
    Ok(page::render_console(status, &RegistrationListPage { layout, error, ..template }))
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<RegistrationListPage, AbortError> {
    let lang = request.lang();
    let page_request = &request.page;
    let caller = &request.caller;
    let realm = &page_request.call.realm;
    let (outcomes, all_succeeded) = outcome::describe_outcomes(page_request, view, caller)?;
    let mut pending = registration::list_pending(view, realm, caller)?;
    let total = pending.len();
    let search = request.query_param(SEARCH).to_owned();
    if !search.is_empty() {
        let needle = fold::word(&search);
        pending.retain(|stored| matches_search(&stored.row, &needle));
    }
    let key = if search.is_empty() { "requests-count" } else { "requests-found" };
    let count = lang.with(key, "count", pending.len());
    let offset = request.query_param(AFTER).parse::<usize>().unwrap_or_default();
    let page_size = request.page.call.fit_rows(PAGE_SIZE);
    let end = offset.saturating_add(page_size);
    let next = (pending.len() > end).then(|| {
        let mut query = Serializer::new(String::new());
        query.append_pair(AFTER, &end.to_string());
        if !search.is_empty() {
            query.append_pair(SEARCH, &search);
        }
        format!("/requests?{}", query.finish())
    });
    let visible = pending.into_iter().skip(offset).take(page_size);
    let rows =
        visible.map(|stored| RegistrationRow::new(page_request, view, registration::resolve(view, stored)?, caller));
    let layout = request.layout(view, MenuSection::Requests)?;
    Ok(RegistrationListPage {
        rows: rows.collect::<Result<_, _>>()?,
        tabs: build_tabs(request, view, Some(RequestsTab::Registrations))?,
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        layout,
        outcomes,
        all_succeeded,
        error: None,
        count,
        action: urls::build("/requests", &[(AFTER, request.query_param(AFTER)), (SEARCH, &search)]),
        search: (total > SEARCH_THRESHOLD || !search.is_empty()).then_some(search),
        reason: request.form().get("reason").unwrap_or_default().to_owned(),
        next,
    })
}

/// Lists the pending registration requests.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, StatusCode::OK, None).await
}
