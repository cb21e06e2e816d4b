//! `/account/groups`: the groups that a user belongs to or manages, and their requests to join groups.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, View};
use woad_enrolment::group_request::{self, list_own};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::lifecycle::group_request::GroupRequestState;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::menu::MenuSection;
use woad_ui::pagination::{PageSelector, Pagination};

use super::group_directory::{self, GroupDirectory};
use super::join_group::{build_prompt, notes_input, request_membership, requested_name, withdraw};
use super::leave_group::leave;
use super::page_layout;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::input::FormInput;
use crate::layout::PageLayout;
use crate::page;
use crate::time_format::{self, FormattedTime};

/// The maximum number of requests that the page lists.
const MAX_LISTED_REQUESTS: usize = 20;

#[derive(Template)]
#[template(path = "own_groups.html")]
struct OwnGroupsPage {
    layout: PageLayout,
    csrf: String,
    /// Whether the user asked for a group that does not exist.
    is_group_unknown: bool,
    groups: Vec<GroupRow>,
    paging: Pagination,
    requests: Vec<OwnRequestRow>,
    directory: GroupDirectory,
    notes: FormInput,
    /// Always empty: a rejected request is shown on a page of its own.
    errors: FormErrors,
}

impl OwnGroupsPage {
    fn is_requested(&self, group: &str) -> bool {
        self.requests.iter().any(|request| request.is_pending && request.group == group)
    }
}

/// A group that the user belongs to or manages.
struct GroupRow {
    id: String,
    /// The full path, such as `a/b/c`.
    full_name: String,
    /// The last day of the membership, if it expires. An expiry at midnight is shown as the day before.
    until: Option<FormattedTime>,
    is_member: bool,
    is_manager: bool,
}

/// A request to join a group, as the page shows it.
struct OwnRequestRow {
    id: String,
    group: String,
    since: FormattedTime,
    /// The request's localised status.
    state: String,
    is_pending: bool,
}

/// Lists the user's groups, with those they manage first.
fn list_group_rows(request: &AuthenticatedRequest, view: &View<'_>) -> Result<Vec<GroupRow>, AbortError> {
    let lang = request.lang();
    let id = request.user_id();
    let access = request.authorize_read(view, Permission::ManageSessions(id))?;
    let managed: BTreeSet<GroupId> = access.managed_groups(id)?.into_iter().collect();
    let mut by_name = BTreeMap::new();
    for group in access.user_groups(id)? {
        let until = (group.expires_ms != 0).then(|| time_format::format_expiry_date(lang, group.expires_ms));
        by_name.insert(group.id, (group.full_name, until, true));
    }
    for group in managed.iter().filter(|group| !by_name.contains_key(*group)).copied().collect::<Vec<_>>() {
        if let Some(full_name) = access.full_name(group)? {
            by_name.insert(group, (full_name, None, false));
        }
    }
    let to_row = |(id, (full_name, until, is_member)): (GroupId, (String, Option<FormattedTime>, bool))| GroupRow {
        is_manager: managed.contains(&id),
        id: id.to_string(),
        full_name,
        until,
        is_member,
    };
    let mut rows: Vec<GroupRow> = by_name.into_iter().map(to_row).collect();
    rows.sort_by(|left, right| (!left.is_manager, &left.full_name).cmp(&(!right.is_manager, &right.full_name)));
    Ok(rows)
}

/// Renders the request form if the request names a group, and otherwise the lists.
async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, errors.clone())).await
}

async fn render_once(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let name = requested_name(request);
    if !name.is_empty()
        && let Some(prompt) = request.read(|view| build_prompt(request, view)).await?
    {
        return request.render_confirmation(MenuSection::OwnGroups, ConfirmationPrompt { errors, ..prompt }).await;
    }
    // For an unknown name, the directory suggests the groups that match its last segment.
    let text = name.rsplit('/').find(|segment| !segment.is_empty()).unwrap_or_else(|| request.query_param("search"));
    let directory = group_directory::search(request, text).await?;
    let mut template = request.read(|view| build_page(request, view, directory.clone())).await?;
    template.layout.failed = !errors.is_empty();
    template.is_group_unknown = !name.is_empty() || !errors.is_empty();
    Ok(page::render_console(if errors.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST }, &template))
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    directory: GroupDirectory,
) -> Result<OwnGroupsPage, AbortError> {
    let lang = request.lang();
    let call = &request.page.call;
    let request_row = |resolved: group_request::ResolvedGroupRequest| OwnRequestRow {
        id: resolved.id.to_string(),
        group: resolved.group_name,
        since: time_format::format_date(lang, resolved.row.created_ms),
        state: match resolved.state {
            GroupRequestState::Pending => lang.text("groups-pending"),
            GroupRequestState::Approved => lang.text("groups-approved"),
            GroupRequestState::Rejected => lang.with("groups-rejected", "reason", resolved.row.reason),
        },
        is_pending: resolved.state == GroupRequestState::Pending,
    };
    let groups = list_group_rows(request, view)?;
    let selector = PageSelector::from_request(call);
    let range = selector.range(call, groups.len());
    let (layout, csrf) = page_layout::load(request, view, MenuSection::OwnGroups)?;
    let mut requests = list_own(view, request.realm(), request.user_id(), &request.caller)?;
    requests.sort_by_key(|resolved| resolved.state != GroupRequestState::Pending);
    Ok(OwnGroupsPage {
        layout,
        csrf,
        is_group_unknown: false,
        directory,
        notes: notes_input(request),
        errors: FormErrors::empty(),
        paging: Pagination::new(lang, call, selector, groups.len()),
        groups: groups.into_iter().skip(range.start).take(range.len()).collect(),
        requests: requests.into_iter().take(MAX_LISTED_REQUESTS).map(request_row).collect(),
    })
}

/// Handles `GET /account/groups`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, FormErrors::empty()).await
}

/// Handles `POST /account/groups`: requests to join a group, withdraws a request, or leaves a group.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render(&request, FormErrors::empty()).await;
    }
    if let Some(id) = request.form().get("leave") {
        return leave(&request, id).await;
    }
    if let Some(id) = request.form().get("withdraw") {
        return withdraw(&request, id).await;
    }
    match request_membership(&request).await? {
        Ok(()) => Ok(page::see_other("/account/groups?done=asked")),
        Err(errors) => render(&request, errors).await,
    }
}
