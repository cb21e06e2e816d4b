//! Imports user lists from CSV, workbooks, LDIF and JSON lines. The format is detected from the content, not from the
//! file name.

mod day;
mod ldif;
mod records;
mod workbook;

use std::io::{self, Read as _};
use std::path::PathBuf;

use clap::Args;
use encoding_rs::{Encoding, WINDOWS_1252};
use zeroize::Zeroizing;

use super::Plan;
use crate::failure::Failure;
use crate::import::records::sheet;
use crate::input;
use crate::output::note;
use day::Order;

/// Maximum file size in bytes, enough for about ten million users.
const MAX_FILE: u64 = 4 << 30;

#[derive(Args)]
pub(crate) struct FileArgs {
    /// File in CSV, XLSX, ODS or LDIF format, or JSON lines as written by export; - for standard input.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Workbook sheet to read, if several have content.
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// Encoding of a text file that is not Unicode, such as windows-1250. Default: windows-1252.
    #[arg(long, value_name = "NAME", value_parser = encoding)]
    encoding: Option<&'static Encoding>,
    /// Order of day and month in dates such as 01/02/2027.
    #[arg(long, value_name = "ORDER", value_enum)]
    dates: Option<Order>,
}

fn encoding(label: &str) -> Result<&'static Encoding, String> {
    Encoding::for_label(label.as_bytes())
        .ok_or_else(|| "unknown encoding; expected a name such as windows-1252 or iso-8859-2".to_owned())
}

fn decoded(bytes: &[u8], named: Option<&'static Encoding>) -> io::Result<Zeroizing<String>> {
    let mut unicode = Zeroizing::new(Vec::new());
    woad_text_file::Utf8::new(bytes).read_to_end(&mut unicode)?;
    if let Ok(text) = str::from_utf8(&unicode) {
        return Ok(text.to_owned().into());
    }
    // Decoding with another encoding would corrupt every name that is valid UTF-8.
    if named.is_none() && unicode.utf8_chunks().any(|chunk| !chunk.valid().is_ascii()) {
        return Err(io::Error::other(
            "is only partly UTF-8: save it as UTF-8, or specify its encoding with --encoding",
        ));
    }
    let encoding = named.unwrap_or(WINDOWS_1252);
    note(&format!("the file is not UTF-8 and is read as {}; use --encoding to change this", encoding.name()));
    Ok(encoding.decode_without_bom_handling(&unicode).0.into_owned().into())
}

/// Reads the file and builds the import plan.
///
/// # Errors
/// When the file can't be read, or is in none of the supported formats.
pub(crate) fn plan(args: &FileArgs) -> Result<Plan, Failure> {
    let failed = |source| Failure::File { path: args.file.clone(), source };
    let bytes = Zeroizing::new(input::bytes(&args.file, MAX_FILE)?);
    let is_workbook = workbook::is_one(&bytes);
    let text =
        if is_workbook { workbook::as_csv(&bytes, args.sheet.as_deref()) } else { decoded(&bytes, args.encoding) };
    let (text, mut plan) = (text.map_err(failed)?, Plan::default());
    if !is_workbook && ldif::is_one(&text) {
        ldif::add(&mut plan, &text);
        return Ok(plan);
    }
    let is_sheet = is_workbook || text.lines().find_map(|line| sheet::is_sheet(line.as_bytes())) == Some(true);
    let (lines, bad) =
        if is_sheet { sheet::read(text.as_bytes()) } else { crate::import::records::read(text.as_bytes()) }
            .map_err(failed)?;
    for line in bad {
        plan.refuse((&format!("line {}", line.number), ""), line.why);
    }
    records::add(&mut plan, &lines, args.dates);
    Ok(plan)
}
