//! `GET /overview`: the admin dashboard.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, View};
use woad_enrolment::invitation;
use woad_http::page::PageCall;
use woad_http::{Services, cookie};
use woad_identity::access::{self, Permission};
use woad_identity::events::stats::load_usage;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{page, time_format};

use super::checklist::Checklist;
use super::stats::{self, ChartCard, StatTile, UserCounts};
use super::tasks::{self, AdminTask};
use crate::audit::{AuditEventRow, recent_changes};
use crate::cluster::ClusterView;

/// The number of recent changes shown.
const MAX_CHANGES: usize = 6;

#[derive(Template)]
#[template(path = "dashboard.html")]
struct DashboardPage {
    layout: PageLayout,
    csrf: String,
    today: String,
    can_add_client: bool,
    can_invite: bool,
    checklist: Option<Checklist>,
    has_hidden_checklist: bool,
    tasks: Vec<AdminTask>,
    cluster: Option<ClusterView>,
    tiles: Vec<StatTile>,
    charts: Vec<ChartCard>,
    changes: Vec<AuditEventRow>,
}

/// Builds the page. `users` is `None` if the caller may not read users.
fn load_page(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    users: Option<&UserCounts>,
) -> Result<DashboardPage, AbortError> {
    let lang = request.lang();
    let now_ms = view.now().0;
    let realm = request.realm();
    if !access::check_permissions(view, realm, &request.caller, MenuSection::Overview.permissions())?.contains(&true) {
        request.authorize_read(view, Permission::ReadRegistrations)?;
    }
    let mut tasks = tasks::pending_decisions(view, request)?;
    tasks.extend(tasks::administrator_tasks(view, request)?);
    tasks.extend(tasks::secret_rotations(view, request)?);
    tasks.sort_by_key(|task| task.tone != "bad");
    let usage = load_usage(view, realm, &request.page.services.stats.pending(realm), &request.caller)?;
    let checklist = users.map_or(Ok(None), |users| Checklist::load(view, request, users.total))?;
    let is_hidden = request.page.call.cookie(cookie::HIDDEN_CHECKLIST).is_some();
    let layout = request.layout(view, MenuSection::Overview)?;
    Ok(DashboardPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        layout,
        today: time_format::format_date(lang, now_ms).text,
        can_add_client: request.has_permission(view, Permission::ManageClients)?,
        can_invite: invitation::can_invite_to_any_group(view, realm, &request.caller)?,
        has_hidden_checklist: is_hidden && checklist.is_some(),
        checklist: checklist.filter(|_| !is_hidden),
        tasks,
        cluster: ClusterView::load(view, request)?,
        tiles: users.map_or_default(|users| stats::build_tiles(lang, now_ms, &usage, users)),
        charts: stats::build_charts(lang, now_ms, &usage, request.has_permission(view, Permission::ReadRealm)?),
        changes: recent_changes(view, request, MAX_CHANGES)?,
    })
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let (now_ms, can_read_users, can_provision) = request
        .read(|view| {
            let has = |permission| request.has_permission(view, permission);
            Ok((view.now().0, has(Permission::ReadUsers)?, has(Permission::Provision)?))
        })
        .await?;
    let (users, expiring) = if can_read_users {
        let read = request.read_listings(Permission::ReadUsers, |reader, lists| {
            let expiring =
                if can_provision { tasks::expiring_accounts(request.lang(), now_ms, reader, lists)? } else { None };
            Ok((Some(UserCounts::from_lists(lists, now_ms)), expiring))
        });
        read.await?
    } else {
        (None, None)
    };
    let mut template = request.read(|view| load_page(view, &request, users.as_ref())).await?;
    template.tasks.extend(expiring);
    Ok(page::render_console(StatusCode::OK, &template))
}
