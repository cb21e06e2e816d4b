//! Reads Excel and LibreOffice workbooks. A sheet is converted to CSV, one line per row, and then read like a CSV file.

use std::collections::BTreeMap;
use std::io::{self, Cursor};

use calamine::{Cell, Data, DataRef, Reader as _, Sheet, SheetVisible, Sheets};
use zeroize::Zeroizing;

use super::workbook_limits::{self, WorkbookError, WorkbookSize};
use super::xls_limits::XlsRecords;

/// No user list is wider than this. A stray cell far to the right would otherwise make every row that long.
const MAX_COLUMNS: u32 = 256;
/// The number of rows that Excel and LibreOffice support.
const MAX_ROWS: u32 = 1 << 20;

/// The non-empty cells, by zero-based row and column.
type SheetCells = BTreeMap<(u32, u32), Data>;

/// Collects cells one by one. Each gets its own copy of a shared string, so their total size is checked again.
fn collect_cells<'a>(
    mut next_cell: impl FnMut() -> Option<Option<Cell<DataRef<'a>>>>,
    size: &mut WorkbookSize,
) -> Result<SheetCells, WorkbookError> {
    let mut sheet_cells = SheetCells::new();
    while let Some(cell) = next_cell().ok_or(WorkbookError::Unreadable)? {
        let value = Data::from(cell.get_value().clone());
        if value != Data::Empty {
            size.add(1, if let Data::String(text) = &value { text.len() as u64 } else { 0 })?;
            sheet_cells.insert(cell.get_position(), value);
        }
    }
    Ok(sheet_cells)
}

fn read_cells(
    book: &mut Sheets<Cursor<&[u8]>>,
    name: &str,
    size: &mut WorkbookSize,
) -> Result<SheetCells, WorkbookError> {
    // Where possible, avoid a range, because it allocates every cell between its corners.
    match book {
        Sheets::Xlsx(book) => {
            let mut reader = book.worksheet_cells_reader(name).map_err(|_| WorkbookError::Unreadable)?;
            collect_cells(|| reader.next_cell().ok(), size)
        }
        Sheets::Xlsb(book) => {
            let mut reader = book.worksheet_cells_reader(name).map_err(|_| WorkbookError::Unreadable)?;
            collect_cells(|| reader.next_cell().ok(), size)
        }
        Sheets::Xls(_) | Sheets::Ods(_) => {
            let range = book.worksheet_range(name).map_err(|_| WorkbookError::Unreadable)?;
            let (top, left) = range.start().unwrap_or_default();
            let absolute_position =
                |row: usize, column: usize| Some((top + u32::try_from(row).ok()?, left + u32::try_from(column).ok()?));
            let cells = range.used_cells();
            Ok(cells.filter_map(|(row, column, cell)| Some((absolute_position(row, column)?, cell.clone()))).collect())
        }
    }
}

fn format_cell_value(cell: &Data) -> String {
    match cell {
        Data::DateTime(date_time) => match date_time.to_ymd_hms_milli() {
            (year, month, day, 0, 0, 0, _) => format!("{year:04}-{month:02}-{day:02}"),
            (year, month, day, hour, minute, second, _) => {
                format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}")
            }
        },
        Data::DateTimeIso(text) => text.trim_end_matches("T00:00:00").to_owned(),
        other => other.to_string().replace(['\r', '\n'], " "),
    }
}

fn open(bytes: &[u8]) -> io::Result<Sheets<Cursor<&[u8]>>> {
    calamine::open_workbook_auto_from_rs(Cursor::new(bytes)).map_err(|_| io::Error::other(WorkbookError::Unreadable))
}

/// Converts the sheet with this name, or else the only visible sheet with content, to CSV.
pub(super) fn convert_to_csv(bytes: &[u8], requested: Option<&str>) -> io::Result<Zeroizing<String>> {
    let is_candidate = |sheet: &Sheet| {
        requested.map_or(sheet.visible == SheetVisible::Visible, |name| name.eq_ignore_ascii_case(&sheet.name))
    };
    let reduced;
    let mut book = if bytes.starts_with(b"PK") {
        workbook_limits::check_archive(bytes).map_err(io::Error::other)?;
        open(bytes)?
    } else {
        let records = XlsRecords::read(bytes).map_err(io::Error::other)?;
        let sheets = open(&records.to_outline().map_err(io::Error::other)?)?.sheets_metadata().to_vec();
        let is_needed = |index| sheets.get(index).is_some_and(is_candidate);
        reduced = records.into_file(is_needed).map_err(io::Error::other)?;
        open(&reduced)?
    };
    let mut size = WorkbookSize::default();
    let mut non_empty = Vec::new();
    for sheet in book.sheets_metadata().to_vec() {
        if is_candidate(&sheet) {
            non_empty.extend(
                Some(read_cells(&mut book, &sheet.name, &mut size).map_err(io::Error::other)?)
                    .filter(|cells| !cells.is_empty()),
            );
        }
    }
    let ambiguous_sheet_error = || {
        io::Error::other(format!(
            "has the sheets {}: choose one that has content with --sheet",
            book.sheet_names().join(", ")
        ))
    };
    let cells = non_empty.pop().filter(|_| non_empty.is_empty()).ok_or_else(ambiguous_sheet_error)?;
    // A table may begin in any column.
    let first_column = cells.keys().map(|(_, column)| *column).min().unwrap_or_default();
    let mut csv = Zeroizing::new(String::new());
    let mut cursor = (0, first_column);
    for ((row, column), cell) in &cells {
        if *row >= MAX_ROWS {
            return Err(io::Error::other(WorkbookError::Unreadable));
        }
        if *column - first_column >= MAX_COLUMNS {
            return Err(io::Error::other(format!("row {} has a cell beyond {MAX_COLUMNS} columns", row + 1)));
        }
        if let Data::Error(error) = cell {
            return Err(io::Error::other(format!("row {} has a cell with the error {error}", row + 1)));
        }
        csv.extend((cursor.0..*row).map(|_| '\n'));
        csv.extend((if cursor.0 == *row { cursor.1 } else { first_column }..*column).map(|_| ','));
        csv.extend(["\"", &format_cell_value(cell).replace('"', "\"\""), "\""]);
        cursor = (*row, *column);
    }
    csv.push('\n');
    Ok(csv)
}
