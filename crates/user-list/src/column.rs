//! The headings that Woad knows, including those in the exports of Entra ID, Microsoft 365, Google Workspace, Okta and
//! PowerShell, and the field that each one fills.

use std::str::FromStr;

use crate::heading::normalise_heading;
use crate::status::StatusColumn;

/// The meaning of a column's cells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SheetColumn {
    /// A text field of the user.
    Text(&'static str),
    /// A text field within an object, such as a part of the user's name.
    Nested(&'static str, &'static str),
    /// The user's email addresses, separated like groups. The first is the primary address.
    Email,
    /// A telephone number of this type.
    Phone(&'static str),
    /// The user attribute with this name.
    Attribute(String),
    /// The full names of the groups that the user joins, separated by commas or semicolons.
    Groups,
    /// The user's last day in these groups.
    MembershipEndTime,
    /// One of the columns that decide whether the user can sign in.
    Status(StatusColumn),
    /// The function with which the row's password is hashed, in Google's layout.
    PasswordHashFunction,
    /// Whether the user must change the row's password at their first sign-in, in Google's layout.
    MustChangePassword,
}

use SheetColumn::{Nested, Phone, Status, Text};

pub(crate) const USER_NAME: SheetColumn = Text("user_name");
pub(crate) const PASSWORD: SheetColumn = Text("password");
pub(crate) const ID: SheetColumn = Text("id");
pub(crate) const EXTERNAL_ID: SheetColumn = Text("external_id");
pub(crate) const END_TIME: SheetColumn = Text("end_time");

/// Woad's own columns: the usual heading, the other headings in the form of [`normalise_heading`], and the meaning.
const OWN_COLUMNS: [(&str, &str, SheetColumn); 23] = [
    ("user_name", "login account benutzername identifiant nomeutente", USER_NAME),
    ("given", "givenname firstname vorname prénom nome", Nested("name", "given")),
    ("middle", "middlename", Nested("name", "middle")),
    ("family", "familyname lastname surname nachname nom cognome", Nested("name", "family")),
    ("display_name", "fullname", Text("display_name")),
    ("email", "emailaddress emailadresse courriel primaryemail", SheetColumn::Email),
    ("groups", "group gruppen groupes gruppi", SheetColumn::Groups),
    ("group_ends", "", SheetColumn::MembershipEndTime),
    ("affiliation", "institute", Text("affiliation")),
    ("department", "", Nested("enterprise", "department")),
    ("employee_number", "", Nested("enterprise", "employee_number")),
    ("phone", "phonenumber workphone primaryphone officephone", Phone("work")),
    ("mobile", "", Phone("mobile")),
    ("external_id", "", EXTERNAL_ID),
    ("password", "initialpassword passwort motdepasse", PASSWORD),
    ("end_time", "ends", END_TIME),
    ("id", "", ID),
    ("title", "", Text("title")),
    ("website", "homepage", Text("website")),
    ("gender", "", Text("gender")),
    ("birthdate", "birthday dateofbirth", Text("birthdate")),
    ("active", "", Status(StatusColumn::Active)),
    (
        "suspended",
        "disabled blocked blockcredential blocksignin lockedout archived deleted",
        Status(StatusColumn::Suspended),
    ),
];

/// Further headings, in order of preference. An export may have several of them for one field, beside Woad's own.
const OTHER_COLUMNS: [(&str, SheetColumn); 22] = [
    ("samaccountname", USER_NAME),
    ("userprincipalname", USER_NAME),
    ("uid", USER_NAME),
    ("sn", Nested("name", "family")),
    ("name", Text("display_name")),
    ("mail", SheetColumn::Email),
    ("proxyaddresses", SheetColumn::Email),
    ("company companyname", Text("affiliation")),
    ("organization organisation", Text("affiliation")),
    ("employeeid", Nested("enterprise", "employee_number")),
    ("telephonenumber", Phone("work")),
    ("mobilephone", Phone("mobile")),
    ("objectid objectguid", EXTERNAL_ID),
    ("accountexpirationdate", END_TIME),
    ("accountexpires", END_TIME),
    ("jobtitle employeetitle", Text("title")),
    ("status accountstatus enabled accountenabled aktiv actif attivo", Status(StatusColumn::Required)),
    ("newstatus", Status(StatusColumn::Active)),
    ("softdeletiontimestamp deleteddatetime", Status(StatusColumn::DeletionTime)),
    ("useraccountcontrol", Status(StatusColumn::AccountControl)),
    ("passwordhashfunction", SheetColumn::PasswordHashFunction),
    ("changepasswordatnextsignin", SheetColumn::MustChangePassword),
];

/// Returns the meaning of a heading, and its rank from 1. Of several columns for one field, the lowest rank is used.
pub(crate) fn find_column(heading: &str) -> Option<(SheetColumn, usize)> {
    let name = normalise_heading(heading);
    let is_listed = |names: &str| names.split_whitespace().any(|listed| listed == name);
    let own = OWN_COLUMNS.into_iter().find(|(usual, others, _)| usual.replace('_', "") == name || is_listed(others));
    own.map(|(.., column)| (column, 1)).or_else(|| {
        OTHER_COLUMNS
            .into_iter()
            .zip(2..)
            .find(|((names, _), _)| is_listed(names))
            .map(|((_, column), rank)| (column, rank))
    })
}

/// Returns the usual heading of each of Woad's own columns.
pub fn column_names() -> impl Iterator<Item = &'static str> {
    OWN_COLUMNS.into_iter().map(|(name, ..)| name)
}

/// The meaning that an administrator gives to a column, written as `HEADING=FIELD`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ColumnMapping {
    pub(crate) heading: String,
    /// The column's meaning, or `None` if it is skipped.
    pub(crate) column: Option<SheetColumn>,
}

impl ColumnMapping {
    /// Returns whether this mapping names a column: by its whole heading, or by its heading without hints.
    pub(crate) fn matches(&self, heading: &str) -> bool {
        let name = normalise_heading(&self.heading);
        self.heading == heading
            || (!name.is_empty() && !self.heading.contains('[') && name == normalise_heading(heading))
    }
}

impl FromStr for ColumnMapping {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let invalid = || {
            let fields = column_names().collect::<Vec<_>>().join(", ");
            format!("expected HEADING=FIELD, where FIELD is skip, attr.NAME, or one of {fields}")
        };
        let (heading, field) =
            text.rsplit_once('=').filter(|(heading, _)| !heading.trim().is_empty()).ok_or_else(invalid)?;
        let field = field.trim();
        let column = match field.strip_prefix("attr.").filter(|name| !name.is_empty()) {
            Some(name) => Some(SheetColumn::Attribute(name.to_owned())),
            None if field.eq_ignore_ascii_case("skip") => None,
            None => Some(match find_column(field).ok_or_else(invalid)?.0 {
                // Only Woad's own heading may leave the status empty, as it always could.
                Status(StatusColumn::Active) => Status(StatusColumn::Required),
                column => column,
            }),
        };
        Ok(Self { heading: heading.trim().to_owned(), column })
    }
}
