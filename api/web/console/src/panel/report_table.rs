//! Runs a report and displays its table.

use std::time::Duration;

use raft_store_core::StoreError;
use serde_json::Value;
use woad_admin_api::csv;
use woad_authorization::report::{self, ReportParameters, ReportTable, RunningReport};
use woad_http::run_in_steps;
use woad_identity::DomainError;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;

use super::domain::query;
use super::parts::{PanelPart, TableCell, build_table};

/// How long a page waits for a report. Whatever is ready by then is marked as partial.
const TIMEOUT: Duration = Duration::from_secs(50);
/// The maximum number of rows held in memory for a page or a download.
const MAX_ROWS: usize = 500_000;

/// The columns that pages show, each with its message key. IDs and codes appear only in downloads.
const COLUMNS: &[(&str, &str)] = &[
    ("user_name", "column-user-name"),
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
    ("finding", "column-finding"),
    ("cure", "column-remedy"),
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
/// Each weakness, with the message keys for its finding and its remedy.
const WEAKNESSES: &[(&str, [&str; 2])] = &[
    ("no-second-factor", ["weak-no-second-factor", "weak-no-second-factor-remedy"]),
    ("one-administrator", ["weak-one-administrator", "weak-one-administrator-remedy"]),
    ("password-grant", ["weak-password-grant", "weak-password-grant-remedy"]),
    ("no-pkce", ["weak-no-pkce", "weak-no-pkce-remedy"]),
    ("plain-http", ["weak-plain-http", "weak-plain-http-remedy"]),
    ("long-tokens", ["weak-long-tokens", "weak-long-tokens-remedy"]),
    ("old-secret", ["weak-old-secret", "weak-old-secret-remedy"]),
    ("power-by-secret", ["weak-power-by-secret", "weak-power-by-secret-remedy"]),
    ("owner-exempt", ["weak-owner-exempt", "weak-owner-exempt-remedy"]),
    ("wlcg-algorithm", ["weak-wlcg-algorithm", "weak-wlcg-algorithm-remedy"]),
    ("all-roles", ["weak-all-roles", "weak-all-roles-remedy"]),
    ("unverified-sector", ["weak-unverified-sector", "weak-unverified-sector-remedy"]),
    ("unresolved-reference", ["weak-unresolved-reference", "weak-unresolved-reference-remedy"]),
    ("ineffective-policy", ["weak-ineffective-policy", "weak-ineffective-policy-remedy"]),
    ("parents-open", ["weak-parents-open", "weak-parents-open-remedy"]),
    ("local-password", ["weak-local-password", "weak-local-password-remedy"]),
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
    mut report: RunningReport,
) -> Result<Result<ReportTable, DomainError>, PageError> {
    let store_request = request.page.call.context.store_request();
    match run_in_steps(&request.page.services.store, &store_request, TIMEOUT, |view| Ok(report.step(view, MAX_ROWS)?))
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
    match query(request, |view| report::start(view, request.realm(), name, parameters, &request.caller)).await? {
        Ok(started) => complete_report(request, started).await,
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
        .map(|(_, value)| csv::value_to_text(value))
        .unwrap_or_default()
}

fn display_cell(lang: Lang, table: &ReportTable, row: &[Value], column: &str) -> TableCell {
    let text = cell_text(table, row, column);
    let code = cell_text(table, row, "code");
    let weakness = WEAKNESSES.iter().find(|(known, _)| *known == code).map(|(_, keys)| keys);
    match (column, weakness) {
        ("finding", Some([key, _])) | ("cure", Some([_, key])) => lang.text(key).into(),
        ("kind" | "holder" | "answer" | "active", _) => {
            VALUE_LABELS.iter().find(|(value, _)| *value == text).map_or(text, |(_, key)| lang.text(key)).into()
        }
        ("user_name", _) if text.is_empty() => cell_text(table, row, "user_id").into(),
        ("starts" | "ends" | "created" | "last_used" | "answered", _) => {
            text.replace('T', " ").replace('Z', " UTC").into()
        }
        _ => text.into(),
    }
}

/// Builds the last cell of a row.
type ButtonCellFn<'a> = &'a dyn Fn(&[Value]) -> TableCell;

/// Builds a report's table, preceded by its row count and a warning if it is partial. `hidden_columns` lists the
/// columns to omit; `button_cell` adds a cell with buttons to each row.
pub(crate) fn render_table(
    lang: Lang,
    data: &ReportTable,
    hidden_columns: &[&str],
    button_cell: Option<ButtonCellFn<'_>>,
) -> Vec<PanelPart> {
    let is_shown = |name: &&str| !hidden_columns.contains(name);
    let columns: Vec<_> = data
        .columns
        .iter()
        .copied()
        .filter(is_shown)
        .filter_map(|name| COLUMNS.iter().find(|(known, _)| *known == name))
        .collect();
    let headers: Vec<&str> = columns.iter().map(|(_, key)| *key).chain(button_cell.map(|_| "column-step")).collect();
    let rows = data.rows.iter().map(|row| {
        columns
            .iter()
            .map(|(name, _)| display_cell(lang, data, row, name))
            .chain(button_cell.map(|button_cell| button_cell(row)))
            .collect()
    });
    let total = lang.format_number(data.rows.len());
    let count = if data.complete {
        PanelPart::Text(lang.with("report-count", "total", total))
    } else {
        PanelPart::Warning(lang.with("report-partial", "total", total))
    };
    let count = (!data.complete || !data.rows.is_empty()).then_some(count);
    count.into_iter().chain(build_table(lang, &headers, rows)).collect()
}
