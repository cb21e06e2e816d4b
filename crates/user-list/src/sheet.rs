//! Reads users from a spreadsheet: CSV with a header row.

use zeroize::Zeroizing;

use crate::column::ColumnMapping;
pub use crate::column::column_names;
use crate::error::{RowError, SheetError};
use crate::header::{COMMENT_PREFIXES, SheetHeader};
use crate::status;
pub use crate::user_row::SheetUser;

/// The maximum length of a line. A node accepts no larger request.
const MAX_LINE_BYTES: usize = 1 << 20;

/// A column that has values, but is not imported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnusedColumn {
    /// The column's heading, or its number from 1 if it has none.
    pub heading: String,
    /// The number of rows that have a value in it.
    pub rows: usize,
}

/// The facts about a whole sheet that the caller must show to the administrator.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[must_use]
pub struct SheetReport {
    /// The columns whose values are not imported, except those that a mapping skips.
    pub unused_columns: Vec<UnusedColumn>,
    /// Whether the list is another product's export without a status column, so that closed accounts are imported as
    /// active.
    pub lacks_status: bool,
}

/// Returns whether a file with this line is a sheet, or `None` if the line is inconclusive and the next one should be
/// checked.
#[must_use]
pub fn is_sheet(line: &[u8]) -> Option<bool> {
    let line = line.trim_ascii();
    let is_comment = COMMENT_PREFIXES.iter().any(|start| line.starts_with(start.as_bytes()));
    (!line.is_empty() && !is_comment).then(|| !line.starts_with(b"{") && !line.starts_with(b"["))
}

/// Returns whether a file is an XLSX, XLS or ODS workbook.
#[must_use]
pub fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xd0\xcf\x11\xe0")
}

/// Rejects a text that has a very long line, without looking at most of its bytes.
fn check_line_lengths(bytes: &[u8]) -> Result<(), SheetError> {
    let mut start = 0;
    while let Some(window) = bytes.get(start..=start + MAX_LINE_BYTES) {
        let Some(line_end) = window.iter().rposition(|byte| b"\r\n".contains(byte)) else {
            return Err(SheetError::LineTooLong(bytes.split_at(start).0.split(|byte| *byte == b'\n').count()));
        };
        start += line_end + 1;
    }
    Ok(())
}

/// Reads a sheet in UTF-8, and calls `visit` with the line number and the content of each row that is not empty.
///
/// # Errors
/// See [`SheetError`]. Rows that were visited before an error must not be imported.
pub fn read(
    bytes: &[u8],
    mappings: &[ColumnMapping],
    mut visit: impl FnMut(usize, Result<SheetUser, RowError>),
) -> Result<SheetReport, SheetError> {
    if is_workbook(bytes) {
        return Err(SheetError::Workbook);
    }
    check_line_lengths(bytes)?;
    let mut text = Zeroizing::new(String::from_utf8_lossy(bytes).into_owned());
    if !text.contains('\n') {
        // Older Mac programs end lines with a carriage return only.
        *text = text.replace('\r', "\n");
    }
    let (header, rows) = SheetHeader::find(&text, mappings)?;
    // For each unused column, the number of its values, and whether each could be a status or an end time.
    let mut contents = vec![(0, true); header.unused.len()];
    for (number, cells) in rows {
        match cells {
            // Text copied from a web page may end with a code fence.
            Ok(cells) if cells.iter().all(String::is_empty) || cells == ["```"] => {}
            Ok(cells) => {
                for (index, (count, has_closure_values)) in header.unused.iter().zip(&mut contents) {
                    let Some(cell) = cells.get(*index).filter(|cell| !cell.is_empty()) else { continue };
                    *count += 1;
                    *has_closure_values = *has_closure_values && status::is_closure_value(cell);
                }
                visit(number, SheetUser::parse(&header, &cells));
            }
            Err(error) => visit(number, Err(error)),
        }
    }
    let mut report = SheetReport { lacks_status: header.is_export && !header.has_status(), ..SheetReport::default() };
    for (index, (rows, has_closure_values)) in header.unused.iter().zip(contents).filter(|(_, (rows, _))| *rows != 0) {
        let heading = header.headings.get(*index).filter(|heading| !heading.is_empty());
        let heading = heading.cloned().unwrap_or_else(|| (index + 1).to_string());
        // Exports have many other flags and dates.
        if status::is_closure_heading(&heading) || (has_closure_values && !header.is_export) {
            return Err(SheetError::UnknownStatusColumn(heading));
        }
        report.unused_columns.push(UnusedColumn { heading, rows });
    }
    Ok(report)
}

#[cfg(test)]
#[path = "sheet_test.rs"]
mod tests;
