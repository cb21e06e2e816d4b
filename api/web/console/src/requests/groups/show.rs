//! The list of pending group requests, with the outcomes of those that were just decided.

use std::collections::BTreeSet;

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, PermissionDenial, Read as _, View};
use woad_enrolment::group_request::{ResolvedGroupRequest, find_request, list_pending, resolve};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RequestId;
use woad_identity::lifecycle::group_request::GroupRequestState;
use woad_identity::text::fold;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::menu::MenuSection;

use crate::requests::tabs::{RequestsTab, TabLink, build_tabs};
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::{message_with_two_texts, plain};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::layout::PageLayout;
use woad_ui::page_request::PageRequest;
use woad_ui::{page, time_format, urls};

/// The number of requests on a page. Their notes are shown in full.
const MAX_ROWS: usize = 25;
/// The number of requests that can be decided at once.
pub(super) const PAGE_SIZE: usize = woad_ui::pagination::MAX_SELECTABLE_ROWS;
/// The prefix of the checkbox names; the request's ID follows.
pub(super) const REQUEST_FIELD_PREFIX: &str = "request-";
pub(super) const REASON: &str = "reason";
pub(super) const EXPIRY_FIELD: &str = "ends";
/// The query parameter with the IDs of the requests that were just decided.
pub(super) const DECIDED: &str = "decided";
const SEARCH: &str = "search";

#[derive(Template)]
#[template(path = "requests_groups.html")]
struct GroupRequestsPage {
    layout: PageLayout,
    tabs: Vec<TabLink>,
    csrf: String,
    signed_in_user_id: String,
    /// The outcome of each request that was just decided; `went_well` is set if all succeeded.
    outcomes: Vec<Safe<String>>,
    all_succeeded: bool,
    error: Option<String>,
    errors: FormErrors,
    count: String,
    /// The search text; `None` if there are too few requests to show a search field.
    search: Option<String>,
    /// The URL of the form, with which an error shows the same rows again.
    action: String,
    rows: Vec<GroupRequestRow>,
    /// Whether there are more requests than the page shows.
    has_more: bool,
    end_time_input: FormInput,
    reason: FormInput,
}

/// A pending request, as the page shows it.
struct GroupRequestRow {
    id: String,
    name: String,
    user_name: String,
    email: String,
    group: String,
    notes: String,
    waiting_time: String,
    selected: bool,
}

/// The HTTP status and the messages shown with the list.
#[derive(Clone, Default)]
pub(super) struct GroupRequestsPageState {
    pub(super) status: StatusCode,
    pub(super) error: Option<String>,
    pub(super) errors: FormErrors,
}

impl GroupRequestRow {
    fn new(page_request: &PageRequest, now_ms: u64, request: ResolvedGroupRequest) -> Self {
        let duration =
            time_format::format_duration(page_request.lang, now_ms.saturating_sub(request.row.created_ms) / 1000);
        Self {
            id: request.id.to_string(),
            name: request.display_name(),
            email: request.user.row.primary_email().map_or_default(|email| email.value.clone()),
            user_name: request.user.row.user_name,
            group: request.group_name,
            notes: request.row.notes,
            waiting_time: page_request.lang.with("requests-waits", "duration", duration),
            selected: page_request.call.form.has(&format!("{REQUEST_FIELD_PREFIX}{}", request.id)),
        }
    }

    /// Returns whether the name, username, email address or group contains the search text.
    fn matches_search(&self, expected: &str) -> bool {
        [&self.name, &self.user_name, &self.email, &self.group]
            .into_iter()
            .any(|text| fold::word(text).contains(expected))
    }
}

/// Describes a request's outcome in a sentence, and returns whether it has been decided.
fn describe_outcome(lang: Lang, request: &ResolvedGroupRequest) -> (Safe<String>, bool) {
    let (key, decided) = match request.state {
        GroupRequestState::Approved => ("group-requests-approved", true),
        GroupRequestState::Rejected => ("group-requests-rejected", true),
        GroupRequestState::Pending => ("group-requests-still", false),
    };
    (message_with_two_texts(lang, key, ("name", &request.display_name()), ("group", &request.group_name)), decided)
}

/// Renders the page.
pub(super) async fn render(
    request: &AuthenticatedRequest,
    state: GroupRequestsPageState,
) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, state.clone())).await
}

async fn render_once(request: &AuthenticatedRequest, state: GroupRequestsPageState) -> Result<Response, PageError> {
    let template = request.read(|view| build_page(request, view)).await?;
    let GroupRequestsPageState { status, error, errors } = state;
    let layout = PageLayout { failed: status.is_client_error(), ..template.layout };
    Ok(page::render_console(status, &GroupRequestsPage { layout, error, errors, ..template }))
}

fn build_page(request: &AuthenticatedRequest, view: &View<'_>) -> Result<GroupRequestsPage, AbortError> {
    let lang = request.lang();
    let page_request = &request.page;
    let caller = &request.caller;
    let realm = &page_request.call.realm;
    let mut outcomes = Vec::new();
    let mut all_succeeded = true;
    for id in decided_ids(page_request) {
        let (text, decided) = match find_request(view, &realm.key, id, caller) {
            Ok(Some(group_request)) => describe_outcome(lang, &group_request),
            Ok(None) => (plain(&lang.text("group-requests-gone")), false),
            // The request was withdrawn, or the URL was made up.
            Err(abort) if matches!(abort.denial(), Some(PermissionDenial::MissingPermission(_))) => {
                (plain(&lang.text("group-requests-gone")), false)
            }
            Err(abort) => return Err(abort),
        };
        all_succeeded &= decided;
        outcomes.push(text);
    }
    let now_ms = view.now().0;
    let mut rows = Vec::new();
    for stored in list_pending(view, realm, caller)? {
        rows.extend(
            resolve(view, &realm.key, stored)?
                .map(|group_request| GroupRequestRow::new(page_request, now_ms, group_request)),
        );
    }
    let total = rows.len();
    let search = request.query_param(SEARCH).to_owned();
    if !search.is_empty() {
        let text = fold::word(&search);
        rows.retain(|row| row.matches_search(&text));
    }
    let count =
        lang.with(if search.is_empty() { "group-requests-count" } else { "group-requests-found" }, "count", rows.len());
    let page_size = request.page.call.fit_rows(MAX_ROWS);
    let has_more = rows.len() > page_size;
    rows.truncate(page_size);
    let field_value = |name: &str| page_request.call.form.get(name).unwrap_or_default().to_owned();
    let layout = request.layout(view, MenuSection::Requests)?;
    Ok(GroupRequestsPage {
        tabs: build_tabs(request, view, Some(RequestsTab::Groups))?,
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        layout,
        outcomes,
        all_succeeded,
        error: None,
        errors: FormErrors::empty(),
        count,
        action: urls::build("/requests/groups", &[(SEARCH, &search)]),
        search: (total > 10 || !search.is_empty()).then_some(search),
        rows,
        has_more,
        end_time_input: FormInput {
            value: field_value(EXPIRY_FIELD),
            hint: lang.text("group-requests-ends-hint"),
            required: false,
            ..FormInput::single_line(EXPIRY_FIELD, lang.text("group-requests-ends"), "off").into_date()
        },
        reason: FormInput {
            value: field_value(REASON),
            kind: InputKind::TextArea,
            hint: lang.text("group-requests-reason-hint"),
            // Not required, because the same form also approves.
            required: false,
            max_length: 1_000,
            ..FormInput::single_line(REASON, lang.text("requests-reason"), "off")
        },
    })
}

/// Returns the distinct request IDs in the query.
fn decided_ids(page_request: &PageRequest) -> BTreeSet<RequestId> {
    let ids = page_request.call.query.get(DECIDED).unwrap_or_default().split('.');
    ids.filter_map(|id| RequestId::parse(id).ok()).take(PAGE_SIZE).collect()
}

/// Handles `GET /requests/groups`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, GroupRequestsPageState::default()).await
}
