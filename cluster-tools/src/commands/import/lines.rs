//! `woadctl import --file`: imports JSON lines or CSV.

use std::io::{BufRead as _, BufReader, Read as _};
use std::path::PathBuf;

use clap::Args;
use parking_lot::Mutex;
use serde_json::Value;
use woad_user_list::ColumnMapping;

use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::import::file::{LineLimitReader, MAX_FILE_BYTES};
use crate::import::records::{
    DEFAULT_CONCURRENCY, ImportTotals, Progress, RecordImporter, RecordKind, detach_from_sources, read_json_lines,
    sheet,
};
use crate::input;
use crate::output::print_note;
use crate::table::{array_field, format_cell, render_columns};

/// The maximum number of concurrent requests. More would only queue at the node.
const PARALLEL_LIMIT: i64 = 64;
/// The maximum number of bytes of a line that are read to detect the file format.
const MAX_FIRST_LINE_BYTES: u64 = 64 * 1024;
/// The maximum number of errors in the table. JSON output has all of them.
const MAX_SHOWN_ERRORS: usize = 20;

#[derive(Args)]
pub(super) struct ImportLinesArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    /// JSON lines of groups, users, memberships and managers, as export writes them, or a CSV file of users with a
    /// header row (`user_name`, given, family, email, groups, ...); - for standard input.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
    /// Number of concurrent requests.
    #[arg(long, value_name = "NUMBER", default_value_t = DEFAULT_CONCURRENCY, value_parser = parse_parallelism)]
    parallel: usize,
    /// Meaning of a column in a CSV file, such as Room=attr.room, Locked=suspended or Remarks=skip. Can be repeated.
    #[arg(long, value_name = "HEADING=FIELD")]
    column: Vec<ColumnMapping>,
}

pub(super) fn parse_parallelism(text: &str) -> Result<usize, String> {
    let number = text.parse::<i64>().ok().filter(|number| (1..=PARALLEL_LIMIT).contains(number));
    number
        .and_then(|number| usize::try_from(number).ok())
        .ok_or_else(|| format!("must be between 1 and {PARALLEL_LIMIT}"))
}

fn render_summary(response: &Value) -> String {
    let kinds = RecordKind::ALL.map(|kind| {
        let counts = response.get(kind.name()).unwrap_or(&Value::Null);
        vec![kind.name().to_owned(), format_cell(counts, "created"), format_cell(counts, "existed")]
    });
    let errors = array_field(response, "errors");
    let mut out = render_columns(&["KIND", "CREATED", "EXISTED"], &kinds);
    if !errors.is_empty() {
        let error_rows: Vec<_> = errors
            .iter()
            .take(MAX_SHOWN_ERRORS)
            .map(|error| ["line", "kind", "why"].iter().map(|name| format_cell(error, name)).collect())
            .collect();
        out.push('\n');
        out.push_str(&render_columns(&["LINE", "KIND", "ERROR"], &error_rows));
    }
    if errors.len() > MAX_SHOWN_ERRORS {
        out.push_str("and more; --output json shows all\n");
    }
    out
}

pub(crate) async fn run(operator: &OperatorContext, args: ImportLinesArgs) -> Result<(), CliError> {
    let mut file = BufReader::new(input::open(&args.file)?);
    let file_error = |source| CliError::File { path: args.file.clone(), source };
    let mut start = Vec::new();
    let mut is_sheet = None;
    while is_sheet.is_none() {
        let read = start.len();
        if file.by_ref().take(MAX_FIRST_LINE_BYTES).read_until(b'\n', &mut start).map_err(file_error)? == 0 {
            break;
        }
        is_sheet = sheet::is_sheet(start.get(read..).unwrap_or_default());
    }
    let file = start.as_slice().chain(file);
    let mut lacks_status = false;
    let (mut lines, invalid_lines) = if is_sheet == Some(true) {
        let bytes = woad_text_file::read(LineLimitReader::new(file), MAX_FILE_BYTES).map_err(file_error)?;
        let (mut lines, mut invalid_lines, report) = sheet::read(&bytes, &args.column).map_err(file_error)?;
        sheet::normalise_end_times(&mut lines);
        sheet::reject_temporary_passwords(&mut lines, &mut invalid_lines);
        for column in report.unused_columns {
            print_note(&format!("Warning: {:?}: {}", column.heading, sheet::UNUSED_COLUMN_REASON));
        }
        lacks_status = report.lacks_status;
        (lines, invalid_lines)
    } else if args.column.is_empty() {
        read_json_lines(file).map_err(file_error)?
    } else {
        return Err(CliError::Usage("--column applies only to CSV files".to_owned()));
    };
    for warning in detach_from_sources(&mut lines) {
        print_note(&format!("Warning: {warning}"));
    }
    let mut tally = ImportTotals::new(invalid_lines);
    let progress = Progress::new(print_note);
    let import = RecordImporter {
        admin: &operator.admin,
        realm: &args.realm,
        concurrency: args.parallel,
        progress: &progress,
        erased: Mutex::default(),
    };
    let outcome = import.run(lines, &mut tally).await;
    tally.errors.sort_by_key(|problem| problem.line);
    operator.output.print(&tally.to_json(), render_summary)?;
    outcome.inspect_err(|_| {
        print_note("interrupted; what was imported is kept, and the same command resumes from there");
    })?;
    if lacks_status {
        return Err(CliError::Aborted(sheet::MISSING_STATUS_WARNING.to_owned()));
    }
    if tally.errors.is_empty() { Ok(()) } else { Err(CliError::ImportIncomplete(tally.errors.len())) }
}
