//! `woadctl report`, and the code that fetches and prints every report.

use clap::{Args, Subcommand};
use serde_json::{Map, Value, json};
use woad_admin_api::csv;
use woad_admin_api::report::REPORT;

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::output::{print_note, write_stdout};
use crate::table::{array_field, render_columns, sanitise_text};
use crate::units::pluralise;

#[derive(Args, Clone, Copy, Default)]
pub(crate) struct ReportFormatArgs {
    /// Output CSV, for a spreadsheet.
    #[arg(long)]
    csv: bool,
}

/// Returns the table heading for a column of a report. JSON and CSV output keep the column's name.
fn column_heading(name: &str) -> String {
    let label = match name {
        "person" => "user",
        "people" => "users",
        "why" => "reason",
        "cure" => "remedy",
        "answer" => "response",
        "ends" => "expires",
        "identity_manager" => "identity source",
        other => other,
    };
    label.to_uppercase().replace('_', " ")
}

#[derive(Args)]
pub(crate) struct ReportArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    report_format: ReportFormatArgs,
}

#[derive(Args)]
pub(crate) struct PeriodReportArgs {
    #[command(flatten)]
    common: ReportArgs,
    /// Number of days to cover. Default: 30, or 180 for unused accounts and clients.
    #[arg(long, value_name = "DAYS")]
    days: Option<u32>,
}

#[derive(Subcommand)]
pub(crate) enum ReportCommand {
    /// Report active users, sign-ins and tokens per day.
    Usage(PeriodReportArgs),
    /// Report tokens per client. Nodes save their counts once an hour.
    Tokens(PeriodReportArgs),
    /// Report unused accounts.
    UnusedAccounts(PeriodReportArgs),
    /// Report unused clients.
    UnusedClients(PeriodReportArgs),
    /// Report clients and settings that are less secure than they could be, each with a remedy.
    Weak(ReportArgs),
    /// Report the accounts that have the same SAML identifier in different spellings.
    DuplicateIdentifiers(ReportArgs),
}

/// Fetches all pages of a report and merges them.
pub(super) async fn fetch_all_pages(operator: &OperatorContext, call: impl Fn() -> ApiCall) -> Result<Value, CliError> {
    let mut rows = Vec::new();
    let mut after = None;
    loop {
        let page = operator.call(call().query_opt("after", after)).await?;
        let names: Vec<String> = array_field(&page, "columns").iter().map(csv::value_to_text).collect();
        let to_object = |row: &Value| {
            names.iter().cloned().zip(row.as_array().into_iter().flatten().cloned()).collect::<Map<_, _>>()
        };
        rows.extend(array_field(&page, "rows").iter().map(to_object));
        after = page.get("next").and_then(Value::as_str).map(str::to_owned);
        if after.is_none() {
            let complete = page.get("complete");
            let missing = page.get("missing");
            return Ok(
                json!({ "complete": complete, "missing": missing, "count": rows.len(), "columns": names, "rows": rows }),
            );
        }
    }
}

/// Prints a report. An incomplete report exits with code 1, so that no script mistakes it for a complete one.
pub(super) async fn show(
    operator: &OperatorContext,
    report_format: ReportFormatArgs,
    call: impl Fn() -> ApiCall,
) -> Result<(), CliError> {
    let report = fetch_all_pages(operator, call).await?;
    let names: Vec<String> = array_field(&report, "columns").iter().map(csv::value_to_text).collect();
    let to_cells =
        |row: &Value| names.iter().map(|name| row.get(name).map_or_default(csv::value_to_text)).collect::<Vec<_>>();
    let rows = array_field(&report, "rows");
    if report_format.csv {
        write_stdout(
            &std::iter::once(csv::format_header(&names))
                .chain(rows.iter().map(|row| csv::format_row(to_cells(row))))
                .collect::<String>(),
        )?;
    } else {
        operator.output.print(&report, |_| {
            let headings: Vec<String> = names.iter().map(|name| column_heading(name)).collect();
            let format_cell = |text: String| if text.is_empty() { "-".to_owned() } else { sanitise_text(&text) };
            let rows: Vec<Vec<String>> =
                rows.iter().map(|row| to_cells(row).into_iter().map(format_cell).collect()).collect();
            render_columns(&headings.iter().map(String::as_str).collect::<Vec<_>>(), &rows)
        })?;
    }
    if let Some(reason) = report.get("missing").and_then(Value::as_str) {
        return Err(CliError::Aborted(format!("the report is incomplete: {reason}")));
    }
    if operator.output.is_table() {
        print_note(&format!("{} in total", pluralise(rows.len(), "row")));
    }
    Ok(())
}

pub(crate) async fn run(operator: &OperatorContext, command: ReportCommand) -> Result<(), CliError> {
    let (name, PeriodReportArgs { common, days }) = match command {
        ReportCommand::Usage(args) => ("usage", args),
        ReportCommand::Tokens(args) => ("tokens", args),
        ReportCommand::UnusedAccounts(args) => ("unused-accounts", args),
        ReportCommand::UnusedClients(args) => ("unused-clients", args),
        ReportCommand::DuplicateIdentifiers(common) => {
            ("duplicate-identifiers", PeriodReportArgs { common, days: None })
        }
        ReportCommand::Weak(common) => ("weak", PeriodReportArgs { common, days: None }),
    };
    show(operator, common.report_format, || ApiCall::new(&REPORT, &[&common.realm, name]).query_opt("days", days)).await
}
