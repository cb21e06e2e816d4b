//! `GET /overview`: the admin dashboard.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{AbortError, Read as _, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::{self, Permission};
use woad_identity::events::stats::{UsageStats, load_usage};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;
use woad_ui::time_format::{self, FormattedTime};

use super::health;
use super::stats::{self, StatView};
use super::tasks::{self, AdminTask};
use crate::audit::recent_changes;

/// The number of recent changes shown.
const MAX_CHANGES: usize = 6;
/// Events up to this age, in ms, are shown with a relative time; older ones with their date.
const RELATIVE_TIME_MS: u64 = 36 * 3_600_000;

#[derive(Template)]
#[template(path = "dashboard.html")]
struct DashboardPage {
    layout: PageLayout,
    title: String,
    tasks: Vec<AdminTask>,
    stats: Vec<StatView>,
    changes: Vec<ChangeRow>,
    /// The cluster health summary.
    health: Option<String>,
}

/// A recent change.
struct ChangeRow {
    description: Safe<String>,
    actor: Safe<String>,
    time: FormattedTime,
}

/// The dashboard's data, read from one view.
struct DashboardData {
    layout: PageLayout,
    now_ms: u64,
    tasks: Vec<AdminTask>,
    usage: UsageStats,
    changes: Vec<ChangeRow>,
    health: Option<String>,
    /// Whether the caller may read other users, and whether they may manage their accounts.
    user_permissions: (bool, bool),
}

fn load_dashboard(view: &View<'_>, request: &AuthenticatedRequest) -> Result<DashboardData, AbortError> {
    let lang = request.lang();
    let now_ms = view.now().0;
    let realm = &request.page.call.realm;
    if !access::check_permissions(view, &realm.key, &request.caller, MenuSection::Overview.permissions())?
        .contains(&true)
    {
        request.authorize_read(view, Permission::ReadRegistrations)?;
    }
    let mut tasks = tasks::pending_decisions(view, request)?;
    tasks.extend(tasks::administrator_tasks(view, request)?);
    let changes = recent_changes(view, request, MAX_CHANGES)?.into_iter().map(|line| ChangeRow {
        description: line.description,
        actor: line.actor,
        time: FormattedTime { text: format_relative_time(lang, now_ms, line.at_ms), ..line.time },
    });
    Ok(DashboardData {
        layout: request.layout(view, MenuSection::Overview)?,
        now_ms,
        tasks,
        usage: load_usage(view, &realm.key, &request.page.services.stats.pending(&realm.key), &request.caller)?,
        changes: changes.collect(),
        health: health::summarise(lang, &realm.row, &request.page.services, now_ms),
        user_permissions: (
            request.has_permission(view, Permission::ReadUsers)?,
            request.has_permission(view, Permission::Provision)?,
        ),
    })
}

/// Formats a time as "10 minutes ago", or as a date if it is older.
fn format_relative_time(lang: Lang, now_ms: u64, timestamp_ms: u64) -> String {
    let elapsed = now_ms.saturating_sub(timestamp_ms);
    if elapsed > RELATIVE_TIME_MS {
        time_format::format_date(lang, timestamp_ms).text
    } else {
        lang.with("overview-ago", "duration", time_format::format_duration(lang, elapsed / 1000))
    }
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let data = request.read(|view| load_dashboard(view, &request)).await?;
    let lang = request.lang();
    let (can_read_users, can_provision) = data.user_permissions;
    let (user_count, expiring) = if can_read_users {
        let read = request.read_listings(Permission::ReadUsers, |reader, lists| {
            let expiring =
                if can_provision { tasks::expiring_accounts(lang, data.now_ms, reader, lists)? } else { None };
            Ok((Some(lists.users.len()), expiring))
        });
        read.await?
    } else {
        (None, None)
    };
    let tasks: Vec<AdminTask> = data.tasks.into_iter().chain(expiring).collect();
    let template = DashboardPage {
        layout: data.layout,
        title: lang.with("overview-title", "count", tasks.len()),
        tasks,
        stats: stats::build(lang, &data.usage, user_count),
        changes: data.changes,
        health: data.health,
    };
    Ok(page::render_console(StatusCode::OK, &template))
}
