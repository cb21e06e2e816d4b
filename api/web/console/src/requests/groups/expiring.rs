//! `/requests/groups/{group}`: lists memberships that expire soon, and extends them.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, DAY_MS, Read as _, View};
use woad_enrolment::group_request::display_name;
use woad_enrolment::membership_expiry::{ExtendMembershipError, extend, list_expiring};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_identity::text::trim;
use woad_identity::{GroupId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::expiry_date::{format_last_day, parse_end_of_day};
use woad_ui::menu::MenuSection;

use crate::path::GroupPath;
use crate::requests::tabs::{RequestsTab, TabLink, build_tabs};
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::page;
use woad_ui::page_request::PageRequest;
use woad_ui::time_format::{self, FormattedTime};

/// The number of members on a page. Those who expire first are listed first, so each extension makes room for the next
/// member.
const PAGE_SIZE: usize = woad_ui::pagination::MAX_SELECTABLE_ROWS;
/// The prefix of the checkbox names; the user's ID follows.
const USER_FIELD_PREFIX: &str = "person-";
const EXPIRY_FIELD: &str = "ends";

#[derive(Template)]
#[template(path = "expiring_memberships.html")]
struct ExpiringMembershipsPage {
    layout: PageLayout,
    tabs: Vec<TabLink>,
    csrf: String,
    signed_in_user_id: String,
    group: String,
    group_name: String,
    notice: Option<String>,
    error: Option<String>,
    errors: FormErrors,
    count: String,
    rows: Vec<ExpiringMemberRow>,
    /// Whether there are more members than the page shows.
    has_more: bool,
    end_time_input: FormInput,
}

/// An expiring membership, as the page shows it.
struct ExpiringMemberRow {
    id: String,
    name: String,
    user_name: String,
    /// The last day of the membership.
    until: FormattedTime,
    selected: bool,
}

#[derive(Clone, Default)]
struct ExpiringPageState {
    status: StatusCode,
    notice: Option<String>,
    error: Option<String>,
    errors: FormErrors,
}

fn group_id_from_path(page_request: &PageRequest, path: &GroupPath) -> Result<GroupId, PageError> {
    let text = path.group.as_str();
    GroupId::parse(text).map_err(|_| page_request.fail(PageErrorKind::NotFound))
}

async fn render(
    request: &AuthenticatedRequest,
    group: GroupId,
    state: ExpiringPageState,
) -> Result<Response, PageError> {
    request.page.call.render_within_limit(|| render_once(request, group, state.clone())).await
}

async fn render_once(
    request: &AuthenticatedRequest,
    group: GroupId,
    state: ExpiringPageState,
) -> Result<Response, PageError> {
    let template = request.read(|view| build_page(request, view, group)).await?;
    let template = template.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    let ExpiringPageState { status, notice, error, errors } = state;
    let layout = PageLayout { failed: status.is_client_error(), ..template.layout };
    Ok(page::render_console(status, &ExpiringMembershipsPage { layout, notice, error, errors, ..template }))
}

fn build_page(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    group: GroupId,
) -> Result<Option<ExpiringMembershipsPage>, AbortError> {
    let lang = request.lang();
    let form = request.form();
    let page_size = request.page.call.fit_rows(PAGE_SIZE);
    let Some(expiring) = list_expiring(view, request.realm(), group, page_size, &request.caller)? else {
        return Ok(None);
    };
    let rows = expiring.members.into_iter().map(|(expiry_ms, user)| ExpiringMemberRow {
        id: user.id().to_string(),
        name: display_name(&user.row),
        until: time_format::format_expiry_date(lang, expiry_ms),
        selected: form.has(&format!("{USER_FIELD_PREFIX}{}", user.id())),
        user_name: user.row.user_name,
    });
    let layout = request.layout(view, MenuSection::Requests)?;
    Ok(Some(ExpiringMembershipsPage {
        tabs: build_tabs(request, view, Some(RequestsTab::Groups))?,
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        layout,
        group: group.to_string(),
        group_name: expiring.group_name,
        notice: None,
        error: None,
        errors: FormErrors::empty(),
        count: lang.with("group-ends-count", "count", expiring.count),
        rows: rows.collect(),
        has_more: expiring.count > page_size,
        end_time_input: FormInput {
            // An empty date makes the memberships permanent, so it must not be the default.
            value: if form.parameters().is_empty() {
                format_last_day(view.now().0 + 365 * DAY_MS)
            } else {
                form.get(EXPIRY_FIELD).unwrap_or_default().to_owned()
            },
            hint: lang.text("group-requests-ends-hint"),
            required: false,
            ..FormInput::single_line(EXPIRY_FIELD, lang.text("group-ends-new"), "off").into_date()
        },
    }))
}

/// Handles `GET /requests/groups/{group}`.
pub(crate) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, GroupPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let notice = (!request.query_param("done").is_empty()).then(|| request.lang().text("group-ends-done"));
    render(
        &request,
        group_id_from_path(&request.page, &path)?,
        ExpiringPageState { notice, ..ExpiringPageState::default() },
    )
    .await
}

/// Handles `POST /requests/groups/{group}`. Each membership is extended separately, so that one failure does not block
/// the others.
pub(crate) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, GroupPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let lang = request.lang();
    let form = request.form();
    let group = group_id_from_path(&request.page, &path)?;
    if request.is_redisplay() {
        return render(&request, group, ExpiringPageState::default()).await;
    }
    let selected =
        form.parameters().iter().filter_map(|(name, _)| UserId::parse(name.strip_prefix(USER_FIELD_PREFIX)?).ok());
    let selected: Vec<UserId> = selected.take(PAGE_SIZE).collect();
    let bad_request = ExpiringPageState { status: StatusCode::BAD_REQUEST, ..ExpiringPageState::default() };
    if selected.is_empty() {
        let rejection = Some(lang.text("requests-none-chosen"));
        return render(&request, group, ExpiringPageState { error: rejection, ..bad_request }).await;
    }
    let expiry_ms = match trim(form.get(EXPIRY_FIELD).unwrap_or_default()) {
        "" => Some(0),
        day => parse_end_of_day(day),
    };
    let Some(expiry_ms) = expiry_ms else {
        let errors = FormErrors::single(EXPIRY_FIELD, lang.text("group-requests-invalid-date"));
        return render(&request, group, ExpiringPageState { errors, ..bad_request }).await;
    };
    let realm = request.realm();
    let caller = &request.caller;
    let mut failures = Vec::new();
    for &user in &selected {
        let result = request.transact(|tx| extend(tx, realm, user, group, expiry_ms, caller)).await?;
        failures.extend(result.err().map(|error| (user, error)));
    }
    let message = match failures.last().map(|(_, error)| error) {
        None => return Ok(page::see_other(&format!("/requests/groups/{group}?done=extended"))),
        Some(ExtendMembershipError::ParentExpiresEarlier) => {
            let users: Vec<UserId> = failures.iter().map(|(user, _)| *user).collect();
            match request.read(|view| find_latest_allowed_expiry(&request, view, group, &users)).await? {
                Some(ms) => lang.with("group-ends-above-day", "day", time_format::format_expiry_date(lang, ms).text),
                None => lang.text("group-ends-above"),
            }
        }
        Some(ExtendMembershipError::NotLater | ExtendMembershipError::Membership(_)) => {
            lang.text("group-ends-not-later")
        }
        Some(ExtendMembershipError::NotMember) => lang.text("group-ends-left"),
    };
    let extended = selected.len() - failures.len();
    let notice = (extended > 0).then(|| lang.with("group-ends-partly", "count", extended));
    let errors = FormErrors::single(EXPIRY_FIELD, message);
    render(&request, group, ExpiringPageState { notice, errors, ..bad_request }).await
}

/// Returns the latest expiry that the parent group allows for all these users, or `None` if it would not extend all their
/// memberships or the caller may not read them.
fn find_latest_allowed_expiry(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    group: GroupId,
    users: &[UserId],
) -> Result<Option<u64>, AbortError> {
    let (mut allowed, mut current) = (Vec::new(), Vec::new());
    for &user in users {
        let permission = Permission::ReadUserGroups(user);
        if !request.has_permission(view, permission)? {
            return Ok(None);
        }
        let reader = request.authorize_read(view, permission)?;
        let Some(parent) = reader.group(group)?.and_then(|group| group.row.parent()) else { return Ok(None) };
        allowed.extend(reader.membership(user, parent)?.map(|membership| membership.row.expires_ms));
        current.extend(reader.membership(user, group)?.map(|membership| membership.row.expires_ms));
    }
    // A date in the form stands for the following midnight.
    let latest = allowed.into_iter().filter(|ms| *ms != 0).min().map(|ms| ms - ms % DAY_MS);
    Ok(latest.filter(|latest| current.iter().all(|ms| ms < latest)))
}
