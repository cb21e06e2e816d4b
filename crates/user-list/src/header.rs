//! Finds the header row of a sheet, and decides which column fills which field.

use crate::column::{self, ColumnMapping, SheetColumn, column_names, find_column};
use crate::csv_reader::CsvRows;
use crate::error::{MAX_COLUMNS, SheetError};
use crate::heading::is_export_heading;
use crate::status::StatusColumn;

/// The cell delimiters, most common first. Spreadsheet programs choose one by locale.
const DELIMITERS: [char; 3] = [',', ';', '\t'];
/// The number of rows to search for the header, which may follow a title, comments or blank rows.
const MAX_SEARCH_ROWS: usize = 10;
/// The prefixes of lines to ignore: comments, and the code fences of text copied from a web page.
pub(crate) const COMMENT_PREFIXES: [&str; 3] = ["#", "//", "```"];

/// The meaning of a sheet's columns. Columns are identified by their position, from 0.
pub(crate) struct SheetHeader {
    pub(crate) headings: Vec<String>,
    /// The columns that are imported. One column can fill two fields.
    pub(crate) columns: Vec<(usize, SheetColumn)>,
    /// The columns that are neither imported nor skipped on request.
    pub(crate) unused: Vec<usize>,
    /// Whether another product wrote the list.
    pub(crate) is_export: bool,
}

/// Returns the meanings of a heading, each with its rank. A mapping has rank 0.
fn list_meanings(heading: &str, mappings: &[ColumnMapping]) -> Vec<(SheetColumn, usize)> {
    let mapped: Vec<_> = mappings.iter().filter(|mapping| mapping.matches(heading)).collect();
    let mut meanings: Vec<_> = mapped.iter().filter_map(|mapping| Some((mapping.column.clone()?, 0))).collect();
    let is_user_name = meanings == [(column::USER_NAME, 0)];
    // An address that is chosen as the user name is still the address.
    meanings.extend(
        find_column(heading).filter(|(known, _)| mapped.is_empty() || (is_user_name && *known == SheetColumn::Email)),
    );
    meanings
}

/// Returns whether one of the next rows has several values.
fn has_wider_row(rows: CsvRows<'_>) -> bool {
    let mut rows = rows.take(MAX_SEARCH_ROWS).filter_map(|(_, cells)| cells.ok());
    rows.any(|cells| cells.iter().filter(|cell| !cell.is_empty()).count() > 1)
}

/// Returns whether characters were lost because the text is in another encoding.
pub(crate) fn is_damaged(cell: &str) -> bool {
    cell.contains(char::REPLACEMENT_CHARACTER)
}

impl SheetHeader {
    /// Finds the header row and the delimiter. Returns the header and the remaining rows, which are users.
    pub(crate) fn find<'a>(text: &'a str, mappings: &[ColumnMapping]) -> Result<(Self, CsvRows<'a>), SheetError> {
        let identifies_user = |heading: &String| {
            let meanings = list_meanings(heading, mappings);
            meanings.iter().any(|(column, _)| [column::USER_NAME, SheetColumn::Email].contains(column))
        };
        let is_user_name =
            |heading: &String| list_meanings(heading, mappings).iter().any(|(column, _)| *column == column::USER_NAME);
        let mut widest = Vec::new();
        let mut first_error = None;
        for delimiter in DELIMITERS {
            let mut rows = CsvRows::new(text, delimiter);
            let mut after_title = false;
            for _ in 0..MAX_SEARCH_ROWS {
                let Some((_, cells)) = rows.next() else { break };
                let cells = match cells {
                    Ok(cells) => cells,
                    Err(reason) => {
                        first_error = first_error.or(Some(reason));
                        break;
                    }
                };
                let filled = cells.iter().filter(|cell| !cell.is_empty()).count();
                // `sep=;` is a directive for Excel.
                let starts_with_prefix = |start: &&str| cells.first().is_some_and(|cell| cell.starts_with(*start));
                if filled == 0 || COMMENT_PREFIXES.iter().chain(&["sep="]).any(starts_with_prefix) {
                    continue;
                }
                if filled > MAX_COLUMNS {
                    return Err(SheetError::TooManyColumns);
                }
                // Below a title, a row with a single cell may be a user name instead of a header. A single cell that
                // contains a delimiter is a whole row, which has been split at the wrong one.
                let is_plausible = filled > 1 || !(after_title || cells.iter().any(|cell| cell.contains(DELIMITERS)));
                let is_title = filled == 1 && !cells.iter().any(is_user_name) && has_wider_row(rows.clone());
                if is_plausible && !is_title && cells.iter().filter(|cell| !cell.is_empty()).any(identifies_user) {
                    return Ok((Self::parse(cells, mappings)?, rows));
                }
                if widest.len() < cells.len() {
                    widest = cells;
                }
                after_title = true;
                if filled > 1 {
                    break;
                }
            }
        }
        if widest.is_empty()
            && let Some(reason) = first_error
        {
            return Err(SheetError::InvalidFirstLine(reason));
        }
        Self::parse(widest, mappings)?;
        Err(SheetError::MissingUserNameColumn)
    }

    fn parse(mut headings: Vec<String>, mappings: &[ColumnMapping]) -> Result<Self, SheetError> {
        // Spreadsheets save trailing empty columns.
        headings.truncate(headings.iter().rposition(|heading| !heading.is_empty()).map_or(0, |last| last + 1));
        if headings.len() > MAX_COLUMNS {
            return Err(SheetError::TooManyColumns);
        }
        if headings.iter().any(|heading| is_damaged(heading)) {
            return Err(SheetError::NotUtf8);
        }
        if let Some(mapping) = mappings.iter().find(|mapping| !headings.iter().any(|heading| mapping.matches(heading)))
        {
            return Err(SheetError::MappedColumnNotFound(mapping.heading.clone()));
        }
        let is_export = headings.iter().any(|heading| is_export_heading(heading));
        let columns = choose_columns(&headings, mappings, is_export)?;
        // A row with hardly any known heading may be a user with their password, so do not quote it.
        let is_doubtful = columns.len() == 1 && headings.len() > 2 && !is_export && mappings.is_empty();
        if columns.is_empty() || is_doubtful {
            return Err(SheetError::MissingHeader { supported: column_names().collect::<Vec<_>>().join(", ") });
        }
        let is_unused = |(index, heading): &(usize, &String)| {
            columns.iter().all(|(used, _)| used != index) && !mappings.iter().any(|mapping| mapping.matches(heading))
        };
        let unused = headings.iter().enumerate().filter(is_unused).map(|(index, _)| index).collect();
        Ok(Self { headings, columns, unused, is_export })
    }

    pub(crate) fn has_status(&self) -> bool {
        let is_status =
            |column: &SheetColumn| matches!(column, SheetColumn::Status(kind) if *kind != StatusColumn::DeletionTime);
        self.columns.iter().any(|(_, column)| is_status(column))
    }
}

/// Chooses the column for each field, in the order of the sheet.
fn choose_columns(
    headings: &[String],
    mappings: &[ColumnMapping],
    is_export: bool,
) -> Result<Vec<(usize, SheetColumn)>, SheetError> {
    let mut candidates = Vec::new();
    for (index, heading) in headings.iter().enumerate() {
        for (column, rank) in list_meanings(heading, mappings) {
            let is_active = column == SheetColumn::Status(StatusColumn::Active) && rank == 1;
            let column = if is_export && is_active { SheetColumn::Status(StatusColumn::Required) } else { column };
            // Another product's ID need not be a UUID, and is not the `sub` that applications know.
            let is_foreign_id = is_export && column == column::ID && rank != 0;
            candidates.push(if is_foreign_id {
                (usize::MAX, index, column::EXTERNAL_ID)
            } else {
                (rank, index, column)
            });
        }
    }
    candidates.sort_by_key(|(rank, index, _)| (*rank, *index));
    let mut chosen: Vec<(usize, usize, SheetColumn)> = Vec::new();
    for (rank, index, column) in candidates {
        let rival = chosen.iter().find(|(.., other)| *other == column && !matches!(column, SheetColumn::Status(_)));
        match rival {
            Some((rival_rank, ..)) if *rival_rank == rank => {
                return Err(SheetError::DuplicateColumn(headings.get(index).cloned().unwrap_or_default()));
            }
            Some(_) => {}
            None => chosen.push((rank, index, column)),
        }
    }
    chosen.sort_by_key(|(_, index, _)| *index);
    Ok(chosen.into_iter().map(|(_, index, column)| (index, column)).collect())
}
