//! Converts a list in CSV to the users to import. The format is that of `woadctl import file`.

use std::collections::BTreeMap;

use serde_json::Value;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use woad_identity::text::{fold, to_single_line, trim};
use woad_identity::users::user::{Email, EnterpriseAttributes, NameParts, Phone, UserPatch};
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::i18n::Lang;
use woad_user_list::date::{self, DateOrder};
use woad_user_list::sheet::{self, SheetUser};
use woad_user_list::{RowError, SheetError};

/// The columns that only `woadctl` imports. A password would have to be sent back with the preview, and an ID could
/// give a new user the `sub` of a former one.
pub(super) const OPERATOR_COLUMNS: [&str; 2] = ["password", "id"];
/// The maximum number of characters of a cell that a page shows.
const MAX_CELL_CHARS: usize = 60;

/// A user to create, or to add to groups.
pub(super) struct ListedUser {
    pub(super) user_name: String,
    pub(super) fields: UserPatch,
    pub(super) end_time_ms: Option<u64>,
    pub(super) groups: Vec<String>,
    pub(super) group_end_ms: Option<u64>,
}

impl ListedUser {
    /// Iterates over the user's email addresses, in the form in which they are compared.
    pub(super) fn folded_emails(&self) -> impl Iterator<Item = String> {
        self.fields.emails.iter().flatten().map(|email| fold::email(&email.value))
    }
}

/// One row of the list.
pub(super) struct ListRow {
    pub(super) line: usize,
    /// The user name, shortened for display.
    pub(super) label: String,
    /// The user, or the reason why the row is invalid.
    pub(super) user: Result<ListedUser, String>,
}

/// A parsed list.
pub(super) struct UserList {
    pub(super) rows: Vec<ListRow>,
    /// The warnings about its columns.
    pub(super) warnings: Vec<String>,
}

/// Shortens a cell for display.
pub(super) fn shorten(cell: &str) -> String {
    to_single_line(cell, MAX_CELL_CHARS)
}

/// Parses a list. The error is a message about the list as a whole.
pub(super) fn parse_list(lang: Lang, text: &str, order: Option<DateOrder>) -> Result<UserList, String> {
    let mut cells = Vec::new();
    let report = sheet::read(text.as_bytes(), &[], |line, row| cells.push((line, row)))
        .map_err(|error| describe_sheet_error(lang, &error))?;
    let mut rows = Vec::with_capacity(cells.len());
    for (line, row) in cells {
        rows.push(match row {
            Ok(user) => {
                if let Some(column) = OPERATOR_COLUMNS.into_iter().find(|column| user.fields.contains_key(*column)) {
                    return Err(lang.with("import-operator-column", "column", column));
                }
                ListRow { line, label: shorten(&user.user_name), user: to_listed_user(lang, user, order) }
            }
            Err(error) => ListRow { line, label: String::new(), user: Err(describe_row_error(lang, error)) },
        });
    }
    let unused: Vec<_> = report.unused_columns.iter().map(|column| shorten(&column.heading)).collect();
    let unused = (!unused.is_empty()).then(|| lang.with("import-unused-columns", "columns", unused.join(", ")));
    let no_status = report.lacks_status.then(|| lang.text("import-no-status"));
    Ok(UserList { rows, warnings: no_status.into_iter().chain(unused).collect() })
}

/// Invalidates the rows that repeat an earlier row's user name or, if addresses must be unique, its email address.
pub(super) fn reject_duplicates(lang: Lang, rows: &mut [ListRow], is_email_unique: bool) {
    let mut first_lines: BTreeMap<(&str, String), usize> = BTreeMap::new();
    for row in rows {
        let Ok(user) = &row.user else { continue };
        let emails = user.folded_emails().filter(|_| is_email_unique).map(|email| ("import-repeated-email", email));
        let values: Vec<_> =
            [("import-repeated-name", fold::user_name(&user.user_name))].into_iter().chain(emails).collect();
        let repeated = values.iter().find_map(|value| Some((value.0, *first_lines.get(value)?)));
        match repeated {
            Some((key, line)) => row.user = Err(lang.with(key, "line", line)),
            None => first_lines.extend(values.into_iter().map(|value| (value, row.line))),
        }
    }
}

fn to_listed_user(lang: Lang, user: SheetUser, order: Option<DateOrder>) -> Result<ListedUser, String> {
    let record = Value::Object(user.fields);
    let text = |pointer: &str| record.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
    let invalid_date = |cell: &str| lang.with("import-invalid-date", "date", shorten(cell));
    let end_time = |cell: Option<String>| {
        cell.map(|cell| parse_end_time(&cell, order).ok_or_else(|| invalid_date(&cell))).transpose()
    };
    let given = text("/name/given").unwrap_or_default();
    let family = text("/name/family").unwrap_or_default();
    let full_name = Some(trim(&format!("{given} {family}")).to_owned()).filter(|name| !name.is_empty());
    // As in the form for one user, the administrator is trusted to have checked the addresses.
    let emails = (0..usize::MAX).map_while(|index| {
        Some(Email {
            value: text(&format!("/emails/{index}/value"))?,
            primary: index == 0,
            verified: true,
            ..Email::default()
        })
    });
    let phones = (0..usize::MAX).map_while(|index| {
        Some(Phone {
            value: text(&format!("/phones/{index}/value"))?,
            kind: text(&format!("/phones/{index}/kind"))?,
            ..Phone::default()
        })
    });
    let enterprise = record.get("enterprise").map(|_| EnterpriseAttributes {
        department: text("/enterprise/department").unwrap_or_default(),
        employee_number: text("/enterprise/employee_number").unwrap_or_default(),
        ..EnterpriseAttributes::default()
    });
    let middle = text("/name/middle").unwrap_or_default();
    let birthdate = text("/birthdate").map(|cell| date::normalise(&cell, order).map_err(|_| invalid_date(&cell)));
    let fields = UserPatch {
        user_name: Some(user.user_name.clone()),
        active: record.get("active").and_then(Value::as_bool),
        name: record.get("name").map(|_| NameParts { given, family, middle, ..NameParts::default() }),
        display_name: text("/display_name").or(full_name),
        emails: Some(emails.collect()),
        phones: Some(phones.collect()),
        enterprise,
        affiliation: text("/affiliation"),
        external_id: text("/external_id"),
        title: text("/title"),
        website: text("/website"),
        gender: text("/gender"),
        birthdate: birthdate.transpose()?,
        ..UserPatch::default()
    };
    Ok(ListedUser {
        user_name: user.user_name,
        fields,
        end_time_ms: end_time(text("/end_time"))?,
        groups: user.groups,
        group_end_ms: end_time(user.group_ends)?,
    })
}

/// Parses a last day, or a time, which is in UTC unless it has an offset.
fn parse_end_time(cell: &str, order: Option<DateOrder>) -> Option<u64> {
    let text = date::normalise(cell, order).ok()?.replacen(' ', "T", 1);
    let parse_time = |suffix: &str| {
        let time = OffsetDateTime::parse(&format!("{text}{suffix}"), &Rfc3339).ok()?;
        u64::try_from(time.unix_timestamp_nanos() / 1_000_000).ok()
    };
    // Zero would be stored as "never".
    parse_end_of_day(&text).or_else(|| ["", "Z", ":00Z"].into_iter().find_map(parse_time)).filter(|ms| *ms != 0)
}

fn describe_row_error(lang: Lang, error: RowError) -> String {
    match error {
        RowError::StrayQuote(cell) => lang.with("import-stray-quote", "cell", cell),
        RowError::NotUtf8 => lang.text("import-encoding"),
        RowError::TooManyCells(_) => lang.text("import-too-many-cells"),
        RowError::InvalidStatus(cell) => lang.with("import-invalid-status", "cell", cell),
        RowError::HashedPassword => lang.with("import-operator-column", "column", "password"),
        RowError::MissingUserName => lang.text("import-no-user-name"),
    }
}

fn describe_sheet_error(lang: Lang, error: &SheetError) -> String {
    match error {
        SheetError::Workbook => lang.text("import-workbook"),
        SheetError::NotUtf8 => lang.text("import-encoding"),
        SheetError::InvalidFirstLine(error) => describe_row_error(lang, *error),
        SheetError::MissingHeader { .. } | SheetError::MissingUserNameColumn | SheetError::MappedColumnNotFound(_) => {
            lang.text("import-no-header")
        }
        SheetError::TooManyColumns | SheetError::LineTooLong(_) => lang.text("import-too-wide"),
        SheetError::UnknownStatusColumn(heading) => {
            lang.with("import-unknown-status-column", "column", shorten(heading))
        }
        SheetError::DuplicateColumn(heading) => lang.with("import-duplicate-column", "column", shorten(heading)),
    }
}
