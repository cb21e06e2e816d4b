//! Runs a report and displays its table.

use std::time::Duration;

use raft_store_core::StoreError;
use serde_json::Value;
use woad_admin_api::csv;
use woad_authorization::report::{self, Parameters, Report, Table};
use woad_http::in_steps;
use woad_identity::DomainError;
use woad_ui::error::PageError;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::domain::look;
use super::parts::{Cell, Part, table};

/// How long a page waits for a report. Whatever is ready by then is marked as partial.
const LONGEST: Duration = Duration::from_secs(50);
/// The maximum number of rows held in memory for a page or a download.
const MOST_ROWS: usize = 500_000;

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
    ("people", "column-people"),
    ("sign_ins", "column-sign-ins"),
    ("tokens", "column-tokens"),
    ("client_id", "column-client-id"),
    ("name", "column-name"),
    ("last_used", "column-last-used"),
    ("created", "column-created"),
    ("finding", "column-finding"),
    ("cure", "column-cure"),
    ("role", "column-role"),
    ("holder", "column-holder"),
    ("answer", "column-answer"),
    ("answered_by", "column-answered-by"),
    ("answered", "column-answered"),
    ("gains", "column-gains"),
    ("loses", "column-loses"),
];
/// The message keys for the values of the columns `kind`, `holder`, `answer` and `active`.
const WORDS: &[(&str, &str)] = &[
    ("user", "word-user"),
    ("group", "word-group"),
    ("role", "word-role"),
    ("woad-role", "word-woad-role"),
    ("scope", "word-scope"),
    ("kept", "word-kept"),
    ("withdrawn", "word-withdrawn"),
    ("true", "word-true"),
    ("false", "word-false"),
];
/// Each weakness, with the message keys for its finding and its remedy.
const WEAKNESSES: &[(&str, [&str; 2])] = &[
    ("no-second-factor", ["weak-no-second-factor", "weak-no-second-factor-cure"]),
    ("one-administrator", ["weak-one-administrator", "weak-one-administrator-cure"]),
    ("password-grant", ["weak-password-grant", "weak-password-grant-cure"]),
    ("no-pkce", ["weak-no-pkce", "weak-no-pkce-cure"]),
    ("plain-http", ["weak-plain-http", "weak-plain-http-cure"]),
    ("long-tokens", ["weak-long-tokens", "weak-long-tokens-cure"]),
    ("old-secret", ["weak-old-secret", "weak-old-secret-cure"]),
    ("power-by-secret", ["weak-power-by-secret", "weak-power-by-secret-cure"]),
    ("owner-exempt", ["weak-owner-exempt", "weak-owner-exempt-cure"]),
    ("all-roles", ["weak-all-roles", "weak-all-roles-cure"]),
    ("unverified-sector", ["weak-unverified-sector", "weak-unverified-sector-cure"]),
    ("unresolved-reference", ["weak-unresolved-reference", "weak-unresolved-reference-cure"]),
    ("ineffective-policy", ["weak-ineffective-policy", "weak-ineffective-policy-cure"]),
    ("parents-open", ["weak-parents-open", "weak-parents-open-cure"]),
    ("local-password", ["weak-local-password", "weak-local-password-cure"]),
];

enum Halt {
    Store(StoreError),
    Refused(DomainError),
}

impl From<StoreError> for Halt {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

impl From<DomainError> for Halt {
    fn from(refused: DomainError) -> Self {
        Self::Refused(refused)
    }
}

/// Runs a report to completion, or until the time limit.
pub(crate) async fn fill(visitor: &Visitor, mut report: Report) -> Result<Result<Table, DomainError>, PageError> {
    let request = visitor.visit.call.context.request();
    match in_steps(&visitor.visit.services.store, &request, LONGEST, |view| Ok(report.step(view, MOST_ROWS)?)).await {
        Ok(()) => Ok(Ok(report.into_table())),
        Err(Halt::Refused(refused)) => Ok(Err(refused)),
        Err(Halt::Store(error)) => Err(visitor.visit.store(error)),
    }
}

/// Runs the report with the given name.
pub(crate) async fn report(
    visitor: &Visitor,
    name: &str,
    asked: &Parameters,
) -> Result<Result<Table, DomainError>, PageError> {
    match look(visitor, |view| report::begin(view, visitor.realm(), name, asked, &visitor.caller)).await? {
        Ok(begun) => fill(visitor, begun).await,
        Err(refused) => Ok(Err(refused)),
    }
}

/// Returns a cell's text as it appears in a CSV file.
pub(crate) fn cell_of(table: &Table, row: &[Value], column: &str) -> String {
    table
        .columns
        .iter()
        .zip(row)
        .find(|(name, _)| **name == column)
        .map(|(_, value)| csv::text(value))
        .unwrap_or_default()
}

fn cell(lang: Lang, table: &Table, row: &[Value], column: &str) -> Cell {
    let (text, code) = (cell_of(table, row, column), cell_of(table, row, "code"));
    let weakness = WEAKNESSES.iter().find(|(known, _)| *known == code).map(|(_, keys)| keys);
    match (column, weakness) {
        ("finding", Some([key, _])) | ("cure", Some([_, key])) => lang.text(key).into(),
        ("kind" | "holder" | "answer" | "active", _) => {
            WORDS.iter().find(|(word, _)| *word == text).map_or(text, |(_, key)| lang.text(key)).into()
        }
        ("user_name", _) if text.is_empty() => cell_of(table, row, "user_id").into(),
        ("starts" | "ends" | "created" | "last_used" | "answered", _) => {
            text.replace('T', " ").replace('Z', " UTC").into()
        }
        _ => text.into(),
    }
}

/// Builds the last cell of a row.
type Buttons<'a> = &'a dyn Fn(&[Value]) -> Cell;

/// Builds a report's table, preceded by its row count and a warning if it is partial. `leaves` lists the columns to
/// omit; `last` adds a cell with buttons to each row.
pub(crate) fn shown(lang: Lang, found: &Table, leaves: &[&str], last: Option<Buttons<'_>>) -> Vec<Part> {
    let is_shown = |name: &&str| !leaves.contains(name);
    let columns: Vec<_> = found
        .columns
        .iter()
        .copied()
        .filter(is_shown)
        .filter_map(|name| COLUMNS.iter().find(|(known, _)| *known == name))
        .collect();
    let heads: Vec<&str> = columns.iter().map(|(_, key)| *key).chain(last.map(|_| "column-step")).collect();
    let rows = found.rows.iter().map(|row| {
        columns.iter().map(|(name, _)| cell(lang, found, row, name)).chain(last.map(|last| last(row))).collect()
    });
    let total = lang.number(found.rows.len());
    let count = if found.complete {
        Part::Text(lang.with("report-count", "total", total))
    } else {
        Part::Warning(lang.with("report-partial", "total", total))
    };
    let count = (!found.complete || !found.rows.is_empty()).then_some(count);
    count.into_iter().chain(table(lang, &heads, rows)).collect()
}
