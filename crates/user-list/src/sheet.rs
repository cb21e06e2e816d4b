//! Reads users from a spreadsheet: CSV with a header row.

use serde_json::{Map, Value, json};
use zeroize::Zeroizing;

use crate::csv_reader::CsvRows;
use crate::error::{RowError, SheetError};

/// The cell delimiters, most common first. Spreadsheet programs choose one by locale.
const DELIMITERS: [char; 3] = [',', ';', '\t'];

/// The accepted headings of each column, and the field that it fills.
const COLUMNS: [(&[&str], SheetColumn); 17] = [
    (
        &["user_name", "username", "login", "account", "benutzername", "identifiant", "nome_utente"],
        SheetColumn::Text("user_name"),
    ),
    (&["given", "given_name", "first_name", "vorname", "prénom", "nome"], SheetColumn::Name("given")),
    (&["family", "family_name", "last_name", "surname", "nachname", "nom", "cognome"], SheetColumn::Name("family")),
    (&["display_name", "full_name", "name"], SheetColumn::Text("display_name")),
    (&["email", "e_mail", "mail", "email_address", "e_mail_address", "e_mail_adresse", "courriel"], SheetColumn::Email),
    (&["groups", "group", "gruppen", "groupes", "gruppi"], SheetColumn::Groups),
    (&["group_ends"], SheetColumn::MembershipEndTime),
    (&["affiliation", "institute"], SheetColumn::Text("affiliation")),
    (&["external_id"], SheetColumn::Text("external_id")),
    (&["password"], SheetColumn::Text("password")),
    (&["end_time", "ends"], SheetColumn::Text("end_time")),
    (&["id"], SheetColumn::Text("id")),
    (&["title"], SheetColumn::Text("title")),
    (&["website", "home_page"], SheetColumn::Text("website")),
    (&["gender"], SheetColumn::Text("gender")),
    (&["birthdate", "birthday", "date_of_birth"], SheetColumn::Text("birthdate")),
    (&["active"], SheetColumn::Active),
];

/// The only required column.
const USER_NAME_COLUMN: SheetColumn = SheetColumn::Text("user_name");
/// The password column. Downloaded user lists never have it, so its cells are never unescaped.
const PASSWORD_COLUMN: SheetColumn = SheetColumn::Text("password");

/// The leading characters that downloaded lists escape with an apostrophe: those that spreadsheets treat as the start
/// of a formula, and the apostrophe itself.
const ESCAPED_PREFIXES: [char; 7] = ['=', '+', '-', '@', '\t', '\r', '\''];

/// The meaning of a column's cells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SheetColumn {
    /// A text field of the user.
    Text(&'static str),
    /// A part of the user's name.
    Name(&'static str),
    /// The user's email addresses, separated like groups. The first is the primary address.
    Email,
    /// The full names of the groups that the user joins, separated by commas or semicolons.
    Groups,
    /// The user's last day in these groups.
    MembershipEndTime,
    /// Whether the user can sign in.
    Active,
}

/// The user in one row. Does not implement `Debug`, because it may hold a password.
pub struct SheetUser {
    /// The user name.
    pub user_name: String,
    /// The user's fields, named as in the admin API. `end_time` and `birthdate` are as they were written.
    pub fields: Map<String, Value>,
    /// The full names of the groups that the user joins.
    pub groups: Vec<String>,
    /// The user's last day in these groups, as it was written.
    pub group_ends: Option<String>,
}

/// The number of rows to search for the header, which may follow a title, comments or blank rows.
const MAX_HEADER_SEARCH_ROWS: usize = 10;

/// The prefixes of lines to ignore: comments, and the code fences of text copied from a web page.
const COMMENT_PREFIXES: [&str; 3] = ["#", "//", "```"];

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

/// Returns the usual heading of each column.
pub fn column_names() -> impl Iterator<Item = &'static str> {
    COLUMNS.into_iter().filter_map(|(names, _)| names.first().copied())
}

/// Reads a sheet in UTF-8, and calls `visit` with the line number and the content of each row that is not empty.
///
/// # Errors
/// See [`SheetError`]. No column is ignored silently.
pub fn read(bytes: &[u8], mut visit: impl FnMut(usize, Result<SheetUser, RowError>)) -> Result<(), SheetError> {
    if is_workbook(bytes) {
        return Err(SheetError::Workbook);
    }
    let mut text = Zeroizing::new(String::from_utf8_lossy(bytes).into_owned());
    if !text.contains('\n') {
        // Older Mac programs end lines with a carriage return only.
        *text = text.replace('\r', "\n");
    }
    let (columns, rows) = find_header(&text)?;
    for (number, cells) in rows {
        match cells {
            // Text copied from a web page may end with a code fence.
            Ok(cells) if cells.iter().all(String::is_empty) || cells == ["```"] => {}
            cells => visit(number, cells.and_then(|cells| parse_user_row(&columns, &cells))),
        }
    }
    Ok(())
}

/// Finds the header row and the delimiter. Returns the columns and the remaining rows, which are users.
fn find_header(text: &str) -> Result<(Vec<SheetColumn>, CsvRows<'_>), SheetError> {
    let mut widest = Vec::new();
    let mut first_error = None;
    for delimiter in DELIMITERS {
        let mut rows = CsvRows::new(text, delimiter);
        let mut after_title = false;
        for (_, cells) in rows.by_ref().take(MAX_HEADER_SEARCH_ROWS) {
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
            // Below a title, a row with a single cell may be a user name instead of a header.
            if cells.iter().any(|cell| find_column(cell) == Some(USER_NAME_COLUMN)) && (filled > 1 || !after_title) {
                return Ok((parse_header(&cells)?, rows));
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
    parse_header(&widest)?;
    Err(SheetError::MissingUserNameColumn)
}

/// Returns whether characters were lost because the text is in another encoding.
fn is_damaged(cell: &str) -> bool {
    cell.contains(char::REPLACEMENT_CHARACTER)
}

/// Removes the apostrophe that escapes a cell in a downloaded list.
fn unescape_formula(cell: &str) -> &str {
    cell.strip_prefix('\'').filter(|text| text.starts_with(ESCAPED_PREFIXES)).unwrap_or(cell)
}

/// Returns the column that a heading refers to.
fn find_column(heading: &str) -> Option<SheetColumn> {
    let name = heading.to_lowercase().replace([' ', '-'], "_");
    COLUMNS.iter().find(|(names, _)| names.contains(&name.as_str())).map(|(_, column)| *column)
}

fn parse_header(headings: &[String]) -> Result<Vec<SheetColumn>, SheetError> {
    // Spreadsheets save trailing empty columns.
    let header_len = headings.iter().rposition(|heading| !heading.is_empty()).map_or(0, |last| last + 1);
    let headings = headings.get(..header_len).unwrap_or_default();
    if headings.iter().any(|heading| is_damaged(heading)) {
        return Err(SheetError::NotUtf8);
    }
    let supported = || column_names().collect::<Vec<_>>().join(", ");
    // A row without any known heading may contain a password, so do not quote it.
    if headings.iter().all(|heading| find_column(heading).is_none()) {
        return Err(SheetError::MissingHeader { supported: supported() });
    }
    let parse_heading = |heading: &String| {
        find_column(heading)
            .ok_or_else(|| SheetError::UnknownColumn { heading: heading.clone(), supported: supported() })
    };
    let columns: Vec<SheetColumn> = headings.iter().map(parse_heading).collect::<Result<_, _>>()?;
    for (index, column) in columns.iter().enumerate() {
        if columns.iter().take(index).any(|before| before == column) {
            return Err(SheetError::DuplicateColumn(headings.get(index).cloned().unwrap_or_default()));
        }
    }
    Ok(columns)
}

fn parse_user_row(columns: &[SheetColumn], row: &[String]) -> Result<SheetUser, RowError> {
    if row.iter().any(|cell| is_damaged(cell)) {
        return Err(RowError::NotUtf8);
    }
    if row.iter().skip(columns.len()).any(|cell| !cell.is_empty()) {
        return Err(RowError::TooManyCells(columns.len()));
    }
    let mut fields = Map::new();
    let mut name = Map::new();
    let mut groups = Vec::new();
    let mut ends = None;
    for (column, cell) in columns.iter().zip(row).filter(|(_, cell)| !cell.is_empty()) {
        let cell = if *column == PASSWORD_COLUMN { cell.as_str() } else { unescape_formula(cell) };
        let cell_items = || cell.split([',', ';']).map(str::trim).filter(|word| !word.is_empty());
        match column {
            SheetColumn::Text(field) => drop(fields.insert((*field).to_owned(), cell.into())),
            SheetColumn::Name(part) => drop(name.insert((*part).to_owned(), cell.into())),
            SheetColumn::Email => {
                let to_email = |(index, value)| json!({ "value": value, "primary": index == 0 });
                fields.insert("emails".to_owned(), cell_items().enumerate().map(to_email).collect());
            }
            SheetColumn::Groups => groups.extend(cell_items().map(str::to_owned)),
            SheetColumn::MembershipEndTime => ends = Some(cell),
            SheetColumn::Active => {
                let active = match cell.to_lowercase().as_str() {
                    "true" | "yes" | "1" | "active" => true,
                    "false" | "no" | "0" | "suspended" => false,
                    _ => return Err(RowError::InvalidActive),
                };
                fields.insert("active".to_owned(), active.into());
            }
        }
    }
    if !name.is_empty() {
        fields.insert("name".to_owned(), name.into());
    }
    let user_name = fields.get("user_name").and_then(Value::as_str).ok_or(RowError::MissingUserName)?.to_owned();
    Ok(SheetUser { user_name, fields, groups, group_ends: ends.map(str::to_owned) })
}
