//! Reads users from a spreadsheet: CSV with a header row.

use std::io::{self, Read};

use serde_json::{Map, Value, json};
use zeroize::Zeroizing;

use super::csv_reader::CsvRows;
use super::record_line::{InvalidLine, RecordKind, RecordLine};

/// The cell delimiters, most common first. Spreadsheet programs choose one by locale.
const DELIMITERS: [char; 3] = [',', ';', '\t'];

/// The accepted headings of each column, and the field that it fills.
const COLUMNS: [(&[&str], SheetColumn); 17] = [
    (&["user_name", "username", "login", "account"], SheetColumn::Text("user_name")),
    (&["given", "given_name", "first_name"], SheetColumn::Name("given")),
    (&["family", "family_name", "last_name", "surname"], SheetColumn::Name("family")),
    (&["display_name", "full_name", "name"], SheetColumn::Text("display_name")),
    (&["email", "e_mail", "mail", "email_address"], SheetColumn::Email),
    (&["groups", "group"], SheetColumn::Groups),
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

/// The message for text in another encoding.
const NOT_UTF8: &str = "is not UTF-8; save the file as UTF-8";

/// The number of rows to search for the header, which may follow a title, comments or blank rows.
const MAX_HEADER_SEARCH_ROWS: usize = 10;

/// The prefixes of lines to ignore: comments, and the code fences of text copied from a web page.
const COMMENT_PREFIXES: [&str; 3] = ["#", "//", "```"];

/// Returns whether a file with this line is a sheet, or `None` if the line is inconclusive and the next one should be
/// checked.
pub(crate) fn is_sheet(line: &[u8]) -> Option<bool> {
    let line = line.trim_ascii();
    let is_comment = COMMENT_PREFIXES.iter().any(|start| line.starts_with(start.as_bytes()));
    (!line.is_empty() && !is_comment).then(|| !line.starts_with(b"{") && !line.starts_with(b"["))
}

/// Reads a sheet. Returns its records and its invalid lines.
///
/// # Errors
/// When the file cannot be read, or has a column that cannot be imported. No column is ignored silently.
pub(crate) fn read(mut reader: impl Read) -> io::Result<(Vec<RecordLine>, Vec<InvalidLine>)> {
    let mut bytes = Zeroizing::new(Vec::new());
    reader.read_to_end(&mut bytes)?;
    if bytes.starts_with(b"PK\x03\x04") {
        return Err(invalid_data("is a workbook; use woadctl import file, or save its sheet of users as CSV (UTF-8)"));
    }
    let mut text = Zeroizing::new(String::from_utf8_lossy(&bytes).into_owned());
    if !text.contains('\n') {
        // Older Mac programs end lines with a carriage return only.
        *text = text.replace('\r', "\n");
    }
    let (columns, rows) = find_header(&text)?;
    let mut lines = Vec::new();
    let mut invalid_lines = Vec::new();
    for (number, cells) in rows {
        let parsed = match cells {
            Ok(cells) if cells.iter().all(String::is_empty) => continue,
            // The closing code fence of text copied from a web page.
            Ok(cells) if cells == ["```"] => continue,
            Ok(cells) => parse_user_row(number, &columns, &cells),
            Err(reason) => Err(reason),
        };
        match parsed {
            Ok(all_items) => lines.extend(all_items),
            Err(reason) => invalid_lines.push(InvalidLine { number, reason }),
        }
    }
    Ok((lines, invalid_lines))
}

fn invalid_data(error: impl std::fmt::Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error.to_string())
}

/// Finds the header row and the delimiter. Returns the columns and the remaining rows, which are users.
fn find_header(text: &str) -> io::Result<(Vec<SheetColumn>, CsvRows<'_>)> {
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
        return Err(invalid_data(format!("its first line {reason}")));
    }
    parse_header(&widest)?;
    Err(invalid_data("has no column user_name, which is required"))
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

fn parse_header(headings: &[String]) -> io::Result<Vec<SheetColumn>> {
    // Spreadsheets save trailing empty columns.
    let header_len = headings.iter().rposition(|heading| !heading.is_empty()).map_or(0, |last| last + 1);
    let headings = headings.get(..header_len).unwrap_or_default();
    if headings.iter().any(|heading| is_damaged(heading)) {
        return Err(invalid_data(NOT_UTF8));
    }
    let supported_columns =
        || COLUMNS.iter().filter_map(|(names, _)| names.first().copied()).collect::<Vec<_>>().join(", ");
    // A row without any known heading may contain a password, so do not quote it.
    if headings.iter().all(|heading| find_column(heading).is_none()) {
        return Err(invalid_data(format!(
            "does not begin with the names of its columns; the supported columns are {}",
            supported_columns()
        )));
    }
    let parse_heading = |heading: &String| {
        let unknown_column_message =
            || format!("has the unknown column {heading:?}; the supported columns are {}", supported_columns());
        find_column(heading).ok_or_else(|| invalid_data(unknown_column_message()))
    };
    let columns: Vec<SheetColumn> = headings.iter().map(parse_heading).collect::<Result<_, _>>()?;
    for (index, column) in columns.iter().enumerate() {
        if columns.iter().take(index).any(|before| before == column) {
            let heading = headings.get(index).map(String::as_str).unwrap_or_default();
            return Err(invalid_data(format!("has two columns for the same field; the second is {heading:?}")));
        }
    }
    Ok(columns)
}

/// Converts a row to a user record, and a membership record for each group. No error quotes a cell, because it may hold
/// a password.
fn parse_user_row(number: usize, columns: &[SheetColumn], row: &[String]) -> Result<Vec<RecordLine>, String> {
    if row.iter().any(|cell| is_damaged(cell)) {
        return Err(NOT_UTF8.to_owned());
    }
    if row.iter().skip(columns.len()).any(|cell| !cell.is_empty()) {
        return Err(format!("has more cells than the {} columns of the header", columns.len()));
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
            SheetColumn::Groups => groups.extend(cell_items()),
            SheetColumn::MembershipEndTime => ends = Some(cell),
            SheetColumn::Active => {
                let active = match cell.to_lowercase().as_str() {
                    "true" | "yes" | "1" | "active" => true,
                    "false" | "no" | "0" | "suspended" => false,
                    _ => return Err("the active column must be true or false".to_owned()),
                };
                fields.insert("active".to_owned(), active.into());
            }
        }
    }
    if !name.is_empty() {
        fields.insert("name".to_owned(), name.into());
    }
    let Some(user) = fields.get("user_name").cloned() else { return Err("the user_name column is empty".to_owned()) };
    let membership_line = |group: &str| {
        let mut pair = Map::new();
        pair.insert("user".to_owned(), user.clone());
        pair.insert("group".to_owned(), Value::from(group));
        if let Some(ends) = ends {
            pair.insert("ends".to_owned(), ends.into());
        }
        RecordLine::new(number, RecordKind::Membership, pair)
    };
    let memberships: Vec<RecordLine> = groups.into_iter().map(membership_line).collect();
    Ok([RecordLine::new(number, RecordKind::User, fields)].into_iter().chain(memberships).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_records(text: &str) -> Vec<(usize, RecordKind, String)> {
        let (lines, invalid_lines) = read(text.as_bytes()).unwrap();
        assert_eq!(invalid_lines, []);
        lines.iter().map(|line| (line.number, line.kind, Value::Object(line.record()).to_string())).collect()
    }

    #[test]
    fn csv_is_read_as_spreadsheets_save_it() {
        let alice = r#"{"user_name":"alice","emails":[{"value":"a@x","primary":true}],"name":{"given":"Zoë","family":"Doe, Jr"}}"#;
        let membership = r#"{"user":"alice","group":"atlas/production"}"#;
        let expected = [(2, RecordKind::User, alice), (2, RecordKind::Membership, membership)]
            .map(|(number, kind, record)| (number, kind, record.to_owned()));
        for text in [
            "User name,First name,Last name,E-mail,Groups\r\nalice,Zoë,\"Doe, Jr\",a@x,atlas/production\r\n,,,,\r\n",
            "login;given;family;mail;groups\nalice; Zoë ;Doe, Jr;a@x;atlas/production\n",
            "LOGIN\tGIVEN\tFAMILY\tMAIL\tGROUPS\nalice\tZoë\tDoe, Jr\ta@x\tatlas/production",
        ] {
            assert_eq!(read_records(text), expected, "{text}");
            assert_eq!(read_records(&text.replace("\r\n", "\n").replace('\n', "\r")), expected, "{text}");
        }
    }

    #[test]
    fn group_ends_column_sets_the_membership_end() {
        let records = read_records("login,groups,group_ends\nkai,atlas,2027-01-31\n");
        assert_eq!(records[1].2, r#"{"user":"kai","group":"atlas","ends":"2027-01-31"}"#);
    }

    #[test]
    fn quoted_cell_after_a_space_does_not_shift_columns() {
        let text = "user_name,affiliation,password,title\neva, \"Laboratory, Bonn\", nine blue herons\n";
        let eva = r#"{"user_name":"eva","affiliation":"Laboratory, Bonn","password":"nine blue herons"}"#;
        assert_eq!(read_records(text), [(2, RecordKind::User, eva.to_owned())]);
        let (lines, invalid_lines) = read("user_name,title,password\neva,Dr. \"A, B\",s3cret\n".as_bytes()).unwrap();
        assert!(
            lines.is_empty()
                && invalid_lines[0].reason.contains("quotation mark")
                && !invalid_lines[0].reason.contains("s3cret"),
            "{invalid_lines:?}"
        );
    }

    /// A user list as the console exports it, with values that a spreadsheet would treat as formulas.
    #[test]
    fn downloaded_user_list_is_imported_unchanged() {
        let text = "user_name,given,family,display_name,email,affiliation,end_time,active\r\n\
            '-kai,'=1+1,''t Hooft,'@kai,'+kai@x.example,\"'=cmd|' /C calc'!A0\",2027-01-31T23:59:59.999Z,false\r\n";
        let kai = r#"{"user_name":"-kai","display_name":"@kai","emails":[{"value":"+kai@x.example","primary":true}],"affiliation":"=cmd|' /C calc'!A0","end_time":"2027-01-31T23:59:59.999Z","active":false,"name":{"given":"=1+1","family":"'t Hooft"}}"#;
        assert_eq!(read_records(text), [(2, RecordKind::User, kai.to_owned())]);
        let unchanged = r#"{"user_name":"eva","password":"'=x","title":"'t"}"#;
        assert_eq!(
            read_records("user_name,password,title\neva,'=x,'t\n"),
            [(2, RecordKind::User, unchanged.to_owned())]
        );
    }

    #[test]
    fn header_row_may_follow_other_rows() {
        for preamble in ["sep=;\r\n", "\n\n", "# users, 2027\n", "Members of the lab;;\n", ";;\n"] {
            let line = preamble.matches('\n').count() + 2;
            let records = read_records(&format!("{preamble}Login;Title;\nkai;a, b;\n"));
            assert_eq!(
                records,
                [(line, RecordKind::User, r#"{"user_name":"kai","title":"a, b"}"#.to_owned())],
                "{preamble:?}"
            );
        }
        assert_eq!(read_records("user_name\nkai\n"), [(2, RecordKind::User, r#"{"user_name":"kai"}"#.to_owned())]);
        for (line, tells) in [
            ("\r\n", None),
            ("# x", None),
            ("// x, y", None),
            (" {\"a\":1}", Some(false)),
            ("[", Some(false)),
            ("login", Some(true)),
        ] {
            assert_eq!(is_sheet(line.as_bytes()), tells, "{line}");
        }
    }

    #[test]
    fn sheet_data_is_never_dropped_silently() {
        for (text, expected_error) in [
            ("user_name,shoe size\na,44\n", "has the unknown column \"shoe size\""),
            ("login,user name\na,b\n", "two columns for the same"),
            ("given,family\na,b\n", "no column user_name"),
            ("login,Gr\u{fffd}\u{fffd}e\na,b\n", "is not UTF-8"),
            ("login,\"title\na,b\n", "stray quotation mark in cell 2"),
            ("PK\u{3}\u{4}", "save its sheet of users as CSV"),
            ("alice,s3cret\n", "does not begin with the names of its columns"),
            // The third user's name is also a valid column heading.
            ("alice\nbob\nlogin\n", "does not begin with the names of its columns"),
        ] {
            let error = read(text.as_bytes()).map(|_| ()).unwrap_err().to_string();
            assert!(error.contains(expected_error) && !error.contains("s3cret"), "{text}: {error}");
        }
        let (lines, invalid_lines) =
            read(&b"user_name,active\na,maybe\n,yes\nb,no,s3cret\nZo\xeb,yes\nc,no\n"[..]).unwrap();
        assert_eq!(lines.iter().map(|line| line.number).collect::<Vec<_>>(), [6]);
        assert_eq!(invalid_lines.iter().map(|line| line.number).collect::<Vec<_>>(), [2, 3, 4, 5]);
        assert!(invalid_lines.iter().all(|line| !line.reason.contains("s3cret")), "{invalid_lines:?}");
    }
}
