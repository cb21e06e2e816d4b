//! The profile fields that an identity source can set. None of them grants a permission.

use std::collections::BTreeMap;

use woad_identity::user::{Address, Email, Enterprise, Name, Phone, User, UserPatch};

use crate::claims::Claims;

/// A profile field that can be mapped from an identity source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Field {
    GivenName,
    FamilyName,
    DisplayName,
    Email,
    Phone,
    Title,
    Affiliation,
    Language,
    Department,
    Location,
}

impl Field {
    pub(crate) const ALL: [Self; 10] = [
        Self::GivenName,
        Self::FamilyName,
        Self::DisplayName,
        Self::Email,
        Self::Phone,
        Self::Title,
        Self::Affiliation,
        Self::Language,
        Self::Department,
        Self::Location,
    ];

    /// Returns the field's name in the `profile` setting.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::GivenName => "given_name",
            Self::FamilyName => "family_name",
            Self::DisplayName => "display_name",
            Self::Email => "email",
            Self::Phone => "phone",
            Self::Title => "title",
            Self::Affiliation => "affiliation",
            Self::Language => "language",
            Self::Department => "department",
            Self::Location => "location",
        }
    }

    /// Returns the SCIM name of the user attribute that holds this field.
    pub(crate) const fn part_of(self) -> &'static str {
        match self {
            Self::GivenName | Self::FamilyName => "name",
            Self::DisplayName => "displayName",
            Self::Email => "emails",
            Self::Phone => "phoneNumbers",
            Self::Title => "title",
            Self::Affiliation => "affiliation",
            Self::Language => "preferredLanguage",
            Self::Department => "enterprise",
            Self::Location => "addresses",
        }
    }

    /// Sets this field in a patch for `row`. An empty value clears the field.
    pub(crate) fn set(self, value: &str, row: &User, patch: &mut UserPatch) {
        let text = value.to_owned();
        let one = (!value.is_empty()).then(|| value.to_owned()).into_iter();
        let name = patch.name.clone().or_else(|| row.name.clone()).unwrap_or_default();
        match self {
            Self::GivenName => patch.name = Some(Name { given: text, formatted: String::new(), ..name }),
            Self::FamilyName => patch.name = Some(Name { family: text, formatted: String::new(), ..name }),
            Self::DisplayName => patch.display_name = Some(text),
            Self::Email => {
                patch.emails =
                    Some(one.map(|value| Email { value, primary: true, verified: true, ..Email::default() }).collect());
            }
            Self::Phone => {
                patch.phones = Some(one.map(|value| Phone { value, primary: true, ..Phone::default() }).collect());
            }
            Self::Title => patch.title = Some(text),
            Self::Affiliation => patch.affiliation = Some(text),
            Self::Language => patch.preferred_language = Some(text),
            Self::Department => {
                patch.enterprise = Some(Enterprise { department: text, ..row.enterprise.clone().unwrap_or_default() });
            }
            Self::Location => {
                patch.addresses = Some(one.map(|locality| Address { locality, ..Address::default() }).collect());
            }
        }
    }
}

/// The source's value for each mapped field. The value is empty if the source returned nothing usable.
#[derive(Clone, Debug, Default)]
pub(crate) struct Profile {
    pub(crate) values: BTreeMap<Field, String>,
    pub(crate) address_is_proved: bool,
}

impl Profile {
    /// Maps claims to profile fields. An invalid value is skipped with a note, so that a bad telephone number, for
    /// example, does not lock a user out.
    pub(crate) fn of(
        mapped: &[(Field, String)],
        claims: &Claims,
        address_is_proved: bool,
        notes: &mut Vec<String>,
    ) -> Self {
        let mut values = BTreeMap::new();
        for (field, from) in mapped {
            let mut value = claims.first(from).unwrap_or_default();
            let mut patch = UserPatch::default();
            field.set(value, &User::default(), &mut patch);
            if let Err(invalid) = patch.check() {
                notes.push(format!("{from} was skipped: it {}", invalid.why));
                value = "";
            }
            values.insert(*field, value.to_owned());
        }
        Self { values, address_is_proved }
    }

    pub(crate) fn value(&self, field: Field) -> Option<&str> {
        self.values.get(&field).map(String::as_str).filter(|value| !value.is_empty())
    }
}
