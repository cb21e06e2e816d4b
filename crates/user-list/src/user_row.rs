//! Converts one row of a sheet to a user.

use serde_json::{Map, Value, json};

use crate::column::{self, SheetColumn};
use crate::date;
use crate::error::RowError;
use crate::header::{SheetHeader, is_damaged};
use crate::status::StatusColumn;

/// The leading characters that downloaded lists escape with an apostrophe: those that spreadsheets treat as the start
/// of a formula, and the apostrophe itself.
const ESCAPED_PREFIXES: [char; 7] = ['=', '+', '-', '@', '\t', '\r', '\''];

/// The user in one row. Does not implement `Debug`, because it may hold a password.
#[derive(Default)]
pub struct SheetUser {
    /// The user name.
    pub user_name: String,
    /// The user's fields, named as in the admin API. `end_time` and `birthdate` are as they were written.
    pub fields: Map<String, Value>,
    /// The full names of the groups that the user joins.
    pub groups: Vec<String>,
    /// The user's last day in these groups, as it was written.
    pub group_ends: Option<String>,
    /// Whether the user must change their password at their first sign-in.
    pub must_change_password: bool,
}

/// Removes the apostrophe that escapes a cell in a downloaded list.
fn unescape_formula(cell: &str) -> &str {
    cell.strip_prefix('\'').filter(|text| text.starts_with(ESCAPED_PREFIXES)).unwrap_or(cell)
}

fn split_list(cell: &str) -> impl Iterator<Item = &str> {
    cell.split([',', ';']).map(str::trim).filter(|item| !item.is_empty())
}

/// Parses a list of email addresses, beginning with the primary one. Exchange's proxy addresses each have a protocol,
/// which is in capitals for the primary address, and Microsoft 365 joins them with `+`.
fn parse_emails(cell: &str) -> Vec<String> {
    if !cell.to_ascii_lowercase().contains("smtp:") {
        return split_list(cell).map(str::to_owned).collect();
    }
    let mut proxies: Vec<(&str, String)> = Vec::new();
    for part in split_list(cell).flat_map(|item| item.split('+')) {
        match (part.split_once(':'), proxies.last_mut()) {
            (Some((protocol, address)), _) => proxies.push((protocol, address.to_owned())),
            (None, Some((_, address))) if !address.contains('@') => address.extend(["+", part]),
            (None, _) => proxies.push(("smtp", part.to_owned())),
        }
    }
    proxies.retain(|(protocol, _)| protocol.eq_ignore_ascii_case("smtp"));
    proxies.sort_by_key(|(protocol, _)| *protocol != "SMTP");
    proxies.into_iter().map(|(_, address)| address).collect()
}

impl SheetUser {
    pub(crate) fn parse(header: &SheetHeader, row: &[String]) -> Result<Self, RowError> {
        if header.columns.iter().filter_map(|(index, _)| row.get(*index)).any(|cell| is_damaged(cell)) {
            return Err(RowError::NotUtf8);
        }
        if row.iter().skip(header.headings.len()).any(|cell| !cell.is_empty()) {
            return Err(RowError::TooManyCells(header.headings.len()));
        }
        let mut user = Self::default();
        let mut objects: Map<String, Value> = Map::new();
        for (index, column) in &header.columns {
            let cell = row.get(*index).map_or("", String::as_str);
            // Downloaded user lists never have passwords, so those cells are never escaped.
            let cell = if *column == column::PASSWORD { cell } else { unescape_formula(cell) };
            let file_time = (*column == column::END_TIME).then(|| date::convert_file_time(cell)).flatten();
            let cell = file_time.as_deref().unwrap_or(cell);
            match column {
                SheetColumn::Status(kind) if !cell.is_empty() || !kind.is_optional() => {
                    let is_active = kind.parse_is_active(cell).ok_or(RowError::InvalidStatus(index + 1))?;
                    let was_active = user.fields.get("active").and_then(Value::as_bool).unwrap_or(true);
                    user.fields.insert("active".to_owned(), (is_active && was_active).into());
                }
                SheetColumn::Status(_) => {}
                _ if cell.is_empty() => {}
                // Google exports asterisks in place of a password.
                _ if *column == column::PASSWORD && cell.bytes().all(|byte| byte == b'*') => {}
                SheetColumn::PasswordHashFunction => return Err(RowError::HashedPassword),
                SheetColumn::MustChangePassword => {
                    user.must_change_password = StatusColumn::Active.parse_is_active(cell) != Some(false);
                }
                SheetColumn::Text(field) => drop(user.fields.insert((*field).to_owned(), cell.into())),
                SheetColumn::Nested(object, field) => {
                    if let Value::Object(fields) = objects.entry(*object).or_insert_with(|| Map::new().into()) {
                        fields.insert((*field).to_owned(), cell.into());
                    }
                }
                SheetColumn::Email => {
                    for (position, value) in parse_emails(cell).into_iter().enumerate() {
                        user.push("emails", json!({ "value": value, "primary": position == 0 }));
                    }
                }
                SheetColumn::Phone(kind) => user.push("phones", json!({ "value": cell, "kind": kind })),
                SheetColumn::Attribute(name) => user.push("attributes", json!({ "name": name, "value": cell })),
                SheetColumn::Groups => user.groups.extend(split_list(cell).map(str::to_owned)),
                SheetColumn::MembershipEndTime => user.group_ends = Some(cell.to_owned()),
            }
        }
        user.fields.extend(objects);
        let user_name = if header.columns.iter().any(|(_, column)| *column == column::USER_NAME) {
            user.fields.get("user_name")
        } else {
            user.fields.get("emails").and_then(|emails| emails.pointer("/0/value"))
        };
        user.user_name = user_name.and_then(Value::as_str).ok_or(RowError::MissingUserName)?.to_owned();
        user.fields.insert("user_name".to_owned(), user.user_name.as_str().into());
        Ok(user)
    }

    fn push(&mut self, list: &str, item: Value) {
        if let Value::Array(items) = self.fields.entry(list).or_insert_with(|| json!([])) {
            items.push(item);
        }
    }
}
