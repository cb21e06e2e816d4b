//! Imports user lists from CSV, workbooks, LDIF and JSON lines. The format is detected from the content, not from the
//! file name.

mod ldif;
mod line_limit;
mod records;
mod workbook;
mod workbook_limits;
mod xls_limits;

use std::io::{self, Read};
use std::path::PathBuf;

use clap::Args;
use encoding_rs::Encoding;
use woad_user_list::ColumnMapping;
use woad_user_list::date::DateOrder;
use woad_user_list::sheet::SheetReport;
use zeroize::Zeroizing;

use super::{ImportPlan, RowVerdict};
use crate::error::CliError;
use crate::import::records::{read_json_lines, sheet};
use crate::input;
use crate::output::print_note;
use crate::units::format_bytes;
pub(crate) use line_limit::LineLimitReader;

/// Maximum file size in bytes, enough for about ten million users.
pub(crate) const MAX_FILE_BYTES: u64 = 4 << 30;

/// Maximum size of a workbook in bytes.
const MAX_WORKBOOK_BYTES: u64 = 256 << 20;
/// The number of bytes by which a workbook is recognised.
const SIGNATURE_BYTES: u64 = 4;

#[derive(Args)]
pub(crate) struct ImportFileArgs {
    /// File in CSV, XLSX, ODS or LDIF format, or JSON lines as written by export; - for standard input.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Workbook sheet to read, if several have content.
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// Encoding of a text file that is not Unicode, such as windows-1250. Default: windows-1252.
    #[arg(long, value_name = "NAME", value_parser = parse_encoding)]
    encoding: Option<&'static Encoding>,
    /// Order of day and month in dates such as 01/02/2027.
    #[arg(long, value_name = "ORDER", value_enum)]
    dates: Option<DateOrder>,
    /// Meaning of a column in a sheet, such as Room=attr.room, Locked=suspended or Remarks=skip. Can be repeated.
    #[arg(long, value_name = "HEADING=FIELD")]
    column: Vec<ColumnMapping>,
}

fn parse_encoding(label: &str) -> Result<&'static Encoding, String> {
    Encoding::for_label(label.as_bytes())
        .ok_or_else(|| "unknown encoding; expected a name such as windows-1252 or iso-8859-2".to_owned())
}

/// Reads a whole file, within the limits for a workbook or for text.
fn read_limited(mut file: impl Read) -> io::Result<Zeroizing<Vec<u8>>> {
    let mut bytes = Zeroizing::new(Vec::new());
    file.by_ref().take(SIGNATURE_BYTES).read_to_end(&mut bytes)?;
    let limit = if woad_user_list::sheet::is_workbook(&bytes) {
        file.take(MAX_WORKBOOK_BYTES).read_to_end(&mut bytes)?;
        MAX_WORKBOOK_BYTES
    } else {
        LineLimitReader::new(bytes.split_off(0).as_slice().chain(file))
            .take(MAX_FILE_BYTES + 1)
            .read_to_end(&mut bytes)?;
        MAX_FILE_BYTES
    };
    if bytes.len() as u64 > limit {
        return Err(io::Error::other(format!("is larger than {}", format_bytes(limit))));
    }
    Ok(bytes)
}

fn decode_text(bytes: &[u8], requested: Option<&'static Encoding>) -> io::Result<Zeroizing<String>> {
    let (text, legacy_encoding) = woad_user_list::encoding::decode(bytes, requested)?;
    if let Some(encoding) = legacy_encoding {
        print_note(&format!("the file is not UTF-8 and is read as {}; use --encoding to change this", encoding.name()));
    }
    Ok(text)
}

fn report_columns(plan: &mut ImportPlan, report: &SheetReport) {
    for column in &report.unused_columns {
        plan.skip_rows(&format!("column {:?}", column.heading), column.rows, sheet::UNUSED_COLUMN_REASON);
    }
    if report.lacks_status {
        plan.report_row(RowVerdict::Urgent, ("header", ""), sheet::MISSING_STATUS_WARNING);
    }
}

/// Reads the file and builds the import plan.
///
/// # Errors
/// When the file cannot be read, or is in none of the supported formats.
pub(crate) fn build_plan(args: &ImportFileArgs) -> Result<ImportPlan, CliError> {
    let file_error = |source| CliError::File { path: args.file.clone(), source };
    let bytes = read_limited(input::open_raw(&args.file)?).map_err(file_error)?;
    let is_workbook = woad_user_list::sheet::is_workbook(&bytes);
    let text = if is_workbook {
        workbook::convert_to_csv(&bytes, args.sheet.as_deref())
    } else {
        decode_text(&bytes, args.encoding)
    };
    let text = text.map_err(file_error)?;
    drop(bytes);
    let is_ldif = !is_workbook && ldif::is_ldif(&text);
    let is_sheet =
        is_workbook || (!is_ldif && text.lines().find_map(|line| sheet::is_sheet(line.as_bytes())) == Some(true));
    if !is_sheet && !args.column.is_empty() {
        return Err(CliError::Usage("--column applies only to CSV files and workbooks".to_owned()));
    }
    let mut plan = ImportPlan::default();
    if is_ldif {
        ldif::add_to_plan(&mut plan, &text).map_err(|error| file_error(io::Error::other(error)))?;
        return Ok(plan);
    }
    let (mut lines, invalid_lines) = if is_sheet {
        let (lines, invalid_lines, report) = sheet::read(text.as_bytes(), &args.column).map_err(file_error)?;
        report_columns(&mut plan, &report);
        (lines, invalid_lines)
    } else {
        read_json_lines(text.as_bytes()).map_err(file_error)?
    };
    for line in invalid_lines {
        plan.reject((&format!("line {}", line.number), ""), line.reason);
    }
    for warning in crate::import::records::detach_from_sources(&mut lines) {
        plan.report_row(super::RowVerdict::Altered, ("users", ""), warning);
    }
    records::add_to_plan(&mut plan, &lines, args.dates);
    Ok(plan)
}
