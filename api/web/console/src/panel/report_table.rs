//! Runs a report and formats its cells.

use std::time::Duration;

use raft_store_core::StoreError;
use serde_json::Value;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use woad_admin_api::csv;
use woad_authorization::report::{self, ReportParameters, ReportTable, RunningReport};
use woad_http::run_in_steps;
use woad_identity::DomainError;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::{chart, expiry_date, time_format};

use super::domain::query;
use super::parts::TableCell;

/// How long a page waits for a report. Whatever is ready by then is marked as partial.
const TIMEOUT: Duration = Duration::from_secs(50);
/// The maximum number of rows held in memory for a page or a download.
const MAX_ROWS: usize = 500_000;
/// The number of steps, about 10,000 records, after which a page ends even if it is not full.
const MAX_PAGE_STEPS: usize = 400;

/// The columns that pages show, each with its message key. IDs and codes appear only in downloads.
const COLUMNS: &[(&str, &str)] = &[
    ("user_name", "column-user-name"),
    ("other_user_name", "column-other-user"),
    ("idp", "federation-idp"),
    ("identifier", "column-identifier"),
    ("active", "column-active"),
    ("kind", "column-kind"),
    ("access", "column-access"),
    ("by_group", "column-by-group"),
    ("through", "column-through"),
    ("ends", "column-ends"),
    ("starts", "column-starts"),
    ("day", "column-day"),
    ("people", "column-users"),
    ("sign_ins", "column-sign-ins"),
    ("tokens", "column-tokens"),
    ("client_id", "column-client-id"),
    ("name", "column-name"),
    ("last_used", "column-last-used"),
    ("created", "column-created"),
    ("role", "column-role"),
    ("holder", "column-holder"),
    ("answer", "column-answer"),
    ("answered_by", "column-answered-by"),
    ("answered", "column-answered"),
    ("gains", "column-gains"),
    ("loses", "column-loses"),
];
/// The message keys for the values of the columns `kind`, `holder`, `answer` and `active`.
const VALUE_LABELS: &[(&str, &str)] = &[
    ("user", "word-user"),
    ("group", "word-group"),
    ("role", "word-role"),
    ("woad-role", "word-woad-role"),
    ("scope", "word-scope"),
    ("kept", "word-kept"),
    ("withdrawn", "word-revoked"),
    ("true", "word-true"),
    ("false", "word-false"),
];
enum RunReportError {
    Store(StoreError),
    Domain(DomainError),
}

impl From<StoreError> for RunReportError {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

impl From<DomainError> for RunReportError {
    fn from(error: DomainError) -> Self {
        Self::Domain(error)
    }
}

/// Runs a report to completion, or until the time limit.
pub(crate) async fn complete_report(
    request: &AuthenticatedRequest,
    report: RunningReport,
) -> Result<Result<ReportTable, DomainError>, PageError> {
    run_steps(request, report, None).await
}

async fn run_steps(
    request: &AuthenticatedRequest,
    mut report: RunningReport,
    page_size: Option<usize>,
) -> Result<Result<ReportTable, DomainError>, PageError> {
    let mut steps = 0;
    let mut next_row_limit = move || {
        steps += 1;
        page_size.map_or(MAX_ROWS, |size| if steps < MAX_PAGE_STEPS { size } else { 0 })
    };
    let store_request = request.page.call.context.store_request();
    match run_in_steps(&request.page.services.store, &store_request, TIMEOUT, |view| {
        Ok(report.step(view, next_row_limit())?)
    })
    .await
    {
        Ok(()) => Ok(Ok(report.into_table())),
        Err(RunReportError::Domain(rejection)) => Ok(Err(rejection)),
        Err(RunReportError::Store(error)) => Err(request.page.store_error(error)),
    }
}

/// Runs the report with the given name.
pub(crate) async fn run_report(
    request: &AuthenticatedRequest,
    name: &str,
    parameters: &ReportParameters,
) -> Result<Result<ReportTable, DomainError>, PageError> {
    run_report_page(request, name, parameters, None).await
}

/// Like [`run_report`]. With a page size, it stops at the first cursor after that many rows or [`MAX_PAGE_STEPS`].
pub(crate) async fn run_report_page(
    request: &AuthenticatedRequest,
    name: &str,
    parameters: &ReportParameters,
    page_size: Option<usize>,
) -> Result<Result<ReportTable, DomainError>, PageError> {
    let lists = if report::uses_lists(name, parameters) {
        Some(request.read_listings(Permission::ReadRealm, |_, lists| Ok(lists.clone())).await?)
    } else {
        None
    };
    let result = query(request, move |view| {
        report::start_with_lists(view, request.realm(), name, parameters, lists.as_ref(), &request.caller)
    })
    .await?;
    match result {
        Ok(started) => run_steps(request, started, page_size).await,
        Err(error) => Ok(Err(error)),
    }
}

/// Returns a cell's text as it appears in a CSV file.
pub(crate) fn cell_text(table: &ReportTable, row: &[Value], column: &str) -> String {
    table
        .columns
        .iter()
        .zip(row)
        .find(|(name, _)| **name == column)
        .map_or_default(|(_, value)| csv::value_to_text(value))
}

/// Formats a report's day or timestamp in the reader's language.
fn format_time(lang: Lang, text: &str) -> Option<String> {
    let time = match OffsetDateTime::parse(text, &Rfc3339) {
        Ok(timestamp) => time_format::format_date_time(lang, u64::try_from(timestamp.unix_timestamp()).ok()? * 1000),
        Err(_) => time_format::format_expiry_date(lang, expiry_date::parse_end_of_day(text)?),
    };
    Some(time.text)
}

fn is_direct_grant(table: &ReportTable, row: &[Value]) -> bool {
    matches!(cell_text(table, row, "kind").as_str(), "role" | "woad-role")
        && cell_text(table, row, "by_group").is_empty()
}

/// Formats a cell for display.
pub(crate) fn display_cell(lang: Lang, table: &ReportTable, row: &[Value], column: &str) -> TableCell {
    let text = cell_text(table, row, column);
    let formatted = match column {
        "kind" | "holder" | "answer" | "active" => {
            VALUE_LABELS.iter().find(|(value, _)| *value == text).map(|(_, key)| lang.text(key))
        }
        "user_name" if text.is_empty() => Some(cell_text(table, row, "user_id")),
        "through" if text.is_empty() && is_direct_grant(table, row) => Some(lang.text("report-direct")),
        "through" if text.is_empty() && cell_text(table, row, "kind") == "group" => {
            Some(lang.text("report-membership"))
        }
        "last_used" if text.is_empty() => Some(lang.text("clients-never")),
        "day" | "starts" | "ends" | "created" | "last_used" | "answered" => format_time(lang, &text),
        "people" | "sign_ins" | "tokens" => text.parse().ok().map(|total| chart::format_total(lang, total)),
        _ => None,
    };
    formatted.unwrap_or(text).into()
}

/// Returns the name and the message key of each column to display.
pub(crate) fn visible_columns(data: &ReportTable, hidden_columns: &[&str]) -> Vec<(&'static str, &'static str)> {
    let is_blank = |name: &str| {
        matches!(name, "by_group" | "starts" | "ends")
            && data.rows.iter().all(|row| cell_text(data, row, name).is_empty())
    };
    let names = data.columns.iter().filter(|name| !hidden_columns.contains(*name) && !is_blank(name));
    let mut columns: Vec<_> =
        names.filter_map(|name| COLUMNS.iter().find(|(known, _)| known == name)).copied().collect();
    // On phones, the first column is the row's heading.
    if matches!(columns.as_slice(), [("kind", _), _, ..]) {
        columns.swap(0, 1);
    }
    columns
}
