//! The profile fields that an identity source can set. None of them grants a permission.

use std::collections::BTreeMap;

use woad_identity::users::user::{Email, EnterpriseAttributes, NameParts, Phone, PostalAddress, User, UserPatch};

use crate::claims::Claims;

/// A profile field that can be mapped from an identity source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MappableField {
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

impl MappableField {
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
    pub(crate) const fn scim_attribute(self) -> &'static str {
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
        let values = (!value.is_empty()).then(|| value.to_owned()).into_iter();
        let name = patch.name.clone().or_else(|| row.name.clone()).unwrap_or_default();
        match self {
            Self::GivenName => patch.name = Some(NameParts { given: text, formatted: String::new(), ..name }),
            Self::FamilyName => patch.name = Some(NameParts { family: text, formatted: String::new(), ..name }),
            Self::DisplayName => patch.display_name = Some(text),
            Self::Email => {
                patch.emails = Some(
                    values.map(|value| Email { value, primary: true, verified: true, ..Email::default() }).collect(),
                );
            }
            Self::Phone => {
                patch.phones = Some(values.map(|value| Phone { value, primary: true, ..Phone::default() }).collect());
            }
            Self::Title => patch.title = Some(text),
            Self::Affiliation => patch.affiliation = Some(text),
            Self::Language => patch.preferred_language = Some(text),
            Self::Department => {
                patch.enterprise =
                    Some(EnterpriseAttributes { department: text, ..row.enterprise.clone().unwrap_or_default() });
            }
            Self::Location => {
                patch.addresses =
                    Some(values.map(|locality| PostalAddress { locality, ..PostalAddress::default() }).collect());
            }
        }
    }
}

/// The source's value for each mapped field. The value is empty if the source returned nothing usable.
#[derive(Clone, Debug, Default)]
pub(crate) struct MappedProfile {
    pub(crate) values: BTreeMap<MappableField, String>,
    pub(crate) is_email_verified: bool,
}

impl MappedProfile {
    /// Maps claims to profile fields. An invalid value is skipped with a note, so that a bad telephone number, for
    /// example, does not lock a user out.
    pub(crate) fn from_claims(
        mappings: &[(MappableField, String)],
        claims: &Claims,
        is_email_verified: bool,
        notes: &mut Vec<String>,
    ) -> Self {
        let mut values = BTreeMap::new();
        for (field, from) in mappings {
            let mut value = claims.first(from).unwrap_or_default();
            let mut patch = UserPatch::default();
            field.set(value, &User::default(), &mut patch);
            if let Err(invalid) = patch.validate() {
                notes.push(format!("{from} was skipped: it {}", invalid.reason));
                value = "";
            }
            values.insert(*field, value.to_owned());
        }
        Self { values, is_email_verified }
    }

    pub(crate) fn value(&self, field: MappableField) -> Option<&str> {
        self.values.get(&field).map(String::as_str).filter(|value| !value.is_empty())
    }
}
