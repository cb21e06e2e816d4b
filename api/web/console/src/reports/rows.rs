//! Turns a report's rows into names, links and charts.

use raft_store_core::{AbortError, View};
use serde_json::Value;
use woad_authorization::report::ReportTable;
use woad_enrolment::group_request::display_name;
use woad_identity::access::Permission;
use woad_identity::users::app_role::RoleName;
use woad_identity::{ClientId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::chart::{DailyChart, MAX_BAR_DAYS, format_total};
use woad_ui::client_summary;
use woad_ui::i18n::Lang;

use crate::panel::{TableCell, cell_text, display_cell};
use crate::{clients, picker};

/// The chart of one column of the usage report.
pub(super) struct UsageChart {
    pub(super) title: String,
    pub(super) summary: String,
    pub(super) chart: DailyChart,
}

pub(super) fn cell_number(table: &ReportTable, row: &[Value], column: &str) -> u64 {
    cell_text(table, row, column).parse().unwrap_or_default()
}

/// Builds the charts of the usage report, whose rows are days, oldest first.
pub(super) fn build_charts(lang: Lang, now_ms: u64, table: &ReportTable) -> Vec<UsageChart> {
    let build = |(column, key): (&str, &str)| {
        let values: Vec<u64> = table.rows.iter().map(|row| cell_number(table, row, column)).collect();
        let title = lang.text(key);
        let chart = if column == "sign_ins" && values.len() <= MAX_BAR_DAYS {
            DailyChart::bars(lang, &title, now_ms, &values, &[])
        } else {
            DailyChart::area(lang, &title, now_ms, &values)
        };
        UsageChart {
            title,
            summary: lang.with("report-count", "total", format_total(lang, values.iter().sum())),
            chart,
        }
    };
    [("sign_ins", "overview-sign-ins"), ("tokens", "overview-tokens")].map(build).into()
}

/// Formats a cell. Users, clients and roles are shown by name.
pub(super) fn build_cell(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    table: &ReportTable,
    row: &[Value],
    column: &str,
) -> Result<TableCell, AbortError> {
    let cell = display_cell(request.lang(), table, row, column);
    let is_role =
        column == "role" || (matches!(column, "access" | "through") && cell_text(table, row, "kind") == "role");
    if is_role && let Ok(role) = RoleName::parse(&cell.text) {
        return Ok(picker::role_label(request, view, &role)?.into());
    }
    if column == "through"
        && let Some(id) = cell.text.strip_prefix("policy ")
    {
        return Ok(TableCell::link(request.lang().with("report-policy", "id", id), format!("/access/rules/{id}")));
    }
    if column == "user_name"
        && let Some(link) = user_link(view, request, &cell_text(table, row, "user_id"))?
    {
        return Ok(link);
    }
    if column == "client_id"
        && let Ok(id) = ClientId::parse(&cell.text)
        && let Some(client) = request.authorize_read(view, Permission::ReadRealm)?.client(&id)?
    {
        return Ok(name_link(client_summary::display_name(&client), id.as_str(), clients::href(&id, "")));
    }
    Ok(cell)
}

/// Links a user by name. Returns `None` if no user has this ID.
pub(super) fn user_link(
    view: &View<'_>,
    request: &AuthenticatedRequest,
    id: &str,
) -> Result<Option<TableCell>, AbortError> {
    let Ok(id) = UserId::parse(id) else { return Ok(None) };
    let user = request.authorize_read(view, Permission::ReadRealm)?.user(id)?;
    Ok(user.map(|user| name_link(&display_name(&user.row), &user.row.user_name, format!("/people/{id}"))))
}

/// Links a name, followed by the identifier that distinguishes it from its namesakes.
fn name_link(name: &str, id: &str, href: String) -> TableCell {
    TableCell::link(if name == id { name.to_owned() } else { format!("{name} ({id})") }, href)
}
