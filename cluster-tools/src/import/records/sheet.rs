//! Converts the users of a spreadsheet to import records.

use std::collections::BTreeSet;
use std::io;

use serde_json::{Map, Value};
pub(crate) use woad_user_list::sheet::is_sheet;
use woad_user_list::sheet::{self, SheetReport, SheetUser};
use woad_user_list::{ColumnMapping, date};

use super::record_line::{InvalidLine, RecordKind, RecordLine};

/// The reason that is reported for a column that is not imported.
pub(crate) const UNUSED_COLUMN_REASON: &str = "this column is not imported; --column maps it to a field";
/// The warning for another product's export without a status column.
pub(crate) const MISSING_STATUS_WARNING: &str =
    "the list has no status column, so closed accounts are imported as active; export it with the status";

/// The field of a user record that marks its password as temporary.
pub(crate) const TEMPORARY_PASSWORD: &str = "temporary_password";

/// Reads a sheet. Returns its records, its invalid lines and the report on its columns.
///
/// # Errors
/// When the sheet as a whole cannot be imported.
pub(crate) fn read(
    bytes: &[u8],
    mappings: &[ColumnMapping],
) -> io::Result<(Vec<RecordLine>, Vec<InvalidLine>, SheetReport)> {
    let mut lines = Vec::new();
    let mut invalid_lines = Vec::new();
    let result = sheet::read(bytes, mappings, |number, row| match row {
        Ok(user) => lines.extend(to_records(number, user)),
        Err(reason) => invalid_lines.push(InvalidLine { number, reason: reason.to_string() }),
    });
    let report = result.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error.to_string()))?;
    Ok((lines, invalid_lines, report))
}

/// Rewrites the end times that are unambiguous in the form that `woadctl import --file` accepts.
pub(crate) fn normalise_end_times(lines: &mut [RecordLine]) {
    for line in lines {
        let mut record = line.record();
        let field = if line.kind == RecordKind::User { "end_time" } else { "ends" };
        if let Some(Value::String(text)) = record.get_mut(field)
            && let Ok(normalised) = date::normalise(text, None)
        {
            *text = normalised;
            *line = RecordLine::new(line.number, line.kind, record);
        }
    }
}

/// Rejects the rows with a temporary password, which `woadctl import --file` cannot set.
pub(crate) fn reject_temporary_passwords(lines: &mut Vec<RecordLine>, invalid_lines: &mut Vec<InvalidLine>) {
    let is_temporary =
        |line: &&RecordLine| line.kind == RecordKind::User && line.record().contains_key(TEMPORARY_PASSWORD);
    let numbers: BTreeSet<usize> = lines.iter().filter(is_temporary).map(|line| line.number).collect();
    lines.retain(|line| !numbers.contains(&line.number));
    let reason = "its password must be changed at the first sign-in, which only woadctl import file supports";
    invalid_lines.extend(numbers.into_iter().map(|number| InvalidLine { number, reason: reason.to_owned() }));
}

/// Converts a row to a user record, and a membership record for each group.
fn to_records(number: usize, mut user: SheetUser) -> Vec<RecordLine> {
    if user.must_change_password && user.fields.contains_key("password") {
        user.fields.insert(TEMPORARY_PASSWORD.to_owned(), true.into());
    }
    let mut records = vec![RecordLine::new(number, RecordKind::User, user.fields)];
    for group in user.groups {
        let mut pair = Map::new();
        pair.insert("user".to_owned(), Value::from(user.user_name.as_str()));
        pair.insert("group".to_owned(), Value::from(group));
        pair.extend(user.group_ends.as_deref().map(|ends| ("ends".to_owned(), Value::from(ends))));
        records.push(RecordLine::new(number, RecordKind::Membership, pair));
    }
    records
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_records(text: &str) -> Vec<(usize, RecordKind, String)> {
        let (lines, invalid_lines, _) = read(text.as_bytes(), &[]).unwrap();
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
        let (lines, invalid_lines, _) =
            read("user_name,title,password\neva,Dr. \"A, B\",s3cret\n".as_bytes(), &[]).unwrap();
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
            ("user_name,closed\na,1\n", "has the unknown column \"closed\""),
            ("login,user name\na,b\n", "two columns for the same"),
            ("given,family\na,b\n", "no column user_name"),
            ("login,Gr\u{fffd}\u{fffd}e\na,b\n", "is not UTF-8"),
            ("login,\"title\na,b\n", "stray quotation mark in cell 2"),
            ("PK\u{3}\u{4}", "save its sheet of users as CSV"),
            ("alice,s3cret\n", "does not begin with the names of its columns"),
            // The third user's name is also a valid column heading.
            ("alice\nbob\nlogin\n", "does not begin with the names of its columns"),
        ] {
            let error = read(text.as_bytes(), &[]).map(|_| ()).unwrap_err().to_string();
            assert!(error.contains(expected_error) && !error.contains("s3cret"), "{text}: {error}");
        }
        let (lines, invalid_lines, _) =
            read(b"user_name,active\na,maybe\n,yes\nb,no,s3cret\nZo\xeb,yes\nc,no\n", &[]).unwrap();
        assert_eq!(lines.iter().map(|line| line.number).collect::<Vec<_>>(), [6]);
        assert_eq!(invalid_lines.iter().map(|line| line.number).collect::<Vec<_>>(), [2, 3, 4, 5]);
        assert!(invalid_lines.iter().all(|line| !line.reason.contains("s3cret")), "{invalid_lines:?}");
    }
}
