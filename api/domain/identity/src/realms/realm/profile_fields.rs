//! The profile fields that a realm requests from its users, besides the names and email address that every user gives:
//! the setting `profile_fields`.

use super::record::Realm;
use crate::users::user::{Attribute, InvalidUserError, Phone, PostalAddress, Provenance, User, UserPatch};

/// The maximum number of fields that a realm can list. Each appears on the registration form.
const MAX_FIELDS: usize = 30;

/// Whether a profile field must be filled in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldRequirement {
    /// Users must fill in the field. Existing users who lack it are asked for it at their next sign-in.
    Mandatory,
    /// Users may fill in the field.
    Optional,
    /// Users are not asked for the field.
    Hidden,
}

impl FieldRequirement {
    /// All variants.
    pub const ALL: [Self; 3] = [Self::Mandatory, Self::Optional, Self::Hidden];

    /// Returns the name used in the setting.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Mandatory => "mandatory",
            Self::Optional => "optional",
            Self::Hidden => "hidden",
        }
    }
}

/// Declares the fields together with their names, so that none can be omitted from the list.
macro_rules! declare_profile_field {
    ($($(#[$about:meta])* $field:ident $name:literal,)+) => {
        /// A profile field that a realm can request.
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum ProfileField {
            $($(#[$about])* $field,)+
            /// A custom attribute of the realm, by its prefixed name, such as `attribute:orcid`.
            Attribute(String),
        }

        impl ProfileField {
            /// The standard fields, which every realm has.
            pub const STANDARD: &'static [Self] = &[$(Self::$field),+];

            /// Returns the name used in the setting, in forms and in the API, such as `affiliation` or
            /// `attribute:orcid`.
            #[must_use]
            pub fn name(&self) -> &str {
                match self {
                    $(Self::$field => $name,)+
                    Self::Attribute(name) => name,
                }
            }
        }
    };
}
declare_profile_field! {
    /// The user's institution.
    Affiliation "affiliation",
    /// A telephone number.
    Phone "phone",
    /// A postal address, which may have several lines.
    Address "address",
    /// A title such as "Dr." or "Professor", or a job title.
    Title "title",
    /// The user's nickname.
    Nickname "nickname",
    /// The user's website.
    Website "website",
    /// The date of birth, such as 2000-12-31.
    Birthdate "birthdate",
}

/// The prefix of the field names of custom attributes.
const ATTRIBUTE_PREFIX: &str = "attribute:";

impl ProfileField {
    /// Returns the field with this name. Only attribute names are case-sensitive.
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        let standard = Self::STANDARD.iter().find(|field| field.name().eq_ignore_ascii_case(name));
        let parse_attribute = || {
            let (kind, name) = name.split_at_checked(ATTRIBUTE_PREFIX.len())?;
            let attribute = Attribute { name: name.to_owned(), ..Attribute::default() };
            let valid = crate::users::user::validate_attributes(&[attribute]).is_ok();
            (kind.eq_ignore_ascii_case(ATTRIBUTE_PREFIX) && valid)
                .then(|| Self::Attribute(format!("{ATTRIBUTE_PREFIX}{name}")))
        };
        standard.cloned().or_else(parse_attribute)
    }

    /// Returns the attribute's name without the prefix, such as `orcid`, if the field is a custom attribute.
    #[must_use]
    pub fn attribute(&self) -> Option<&str> {
        if let Self::Attribute(name) = self { name.strip_prefix(ATTRIBUTE_PREFIX) } else { None }
    }

    /// Returns the field's value for a user, which is empty if they have none.
    #[must_use]
    pub fn value<'a>(&self, user: &'a User) -> &'a str {
        match self {
            Self::Affiliation => &user.affiliation,
            Self::Phone => user.phones.first().map_or("", |phone| &phone.value),
            Self::Address => user.addresses.first().map_or("", |address| {
                // Provisioning services may send only the parts of an address.
                let parts = [&address.formatted, &address.street, &address.locality];
                parts.into_iter().find(|part| !part.is_empty()).map_or("", |part| part)
            }),
            Self::Title => &user.title,
            Self::Nickname => &user.nick_name,
            Self::Website => &user.website,
            Self::Birthdate => &user.birthdate,
            Self::Attribute(_) => {
                let matching =
                    user.attributes.iter().find(|attribute| Some(attribute.name.as_str()) == self.attribute());
                matching.map_or("", |attribute| &attribute.value)
            }
        }
    }
}

/// The profile fields that a realm requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProfileFields {
    fields: Vec<(ProfileField, FieldRequirement)>,
    notes: FieldRequirement,
    certificate: FieldRequirement,
}

impl Default for ProfileFields {
    fn default() -> Self {
        Self { fields: Vec::new(), notes: FieldRequirement::Mandatory, certificate: FieldRequirement::Hidden }
    }
}

/// The error for an entry that lacks a valid field name or requirement.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "invalid entry `{0}`: expected a form such as affiliation=mandatory, phone=optional, \
    attribute:orcid=mandatory or notes=hidden"
)]
pub struct InvalidProfileFieldError(pub String);

impl ProfileFields {
    /// Parses a list such as `affiliation=mandatory phone=optional notes=hidden`. Unlisted fields are hidden, except
    /// for the notes, which are mandatory.
    ///
    /// # Errors
    /// When an entry is malformed, or lists a field for the second time.
    pub fn parse(text: &str) -> Result<Self, InvalidProfileFieldError> {
        let mut profile_fields = Self::default();
        let mut seen_names: Vec<String> = Vec::new();
        for entry in text.split(|c: char| c.is_whitespace() || c == ',').filter(|entry| !entry.is_empty()) {
            let invalid = || InvalidProfileFieldError(entry.to_owned());
            let (name, requirement) = entry.split_once('=').ok_or_else(invalid)?;
            let requirement = FieldRequirement::ALL
                .into_iter()
                .find(|candidate| candidate.name().eq_ignore_ascii_case(requirement))
                .ok_or_else(invalid)?;
            let name = match name.to_ascii_lowercase().as_str() {
                "notes" => {
                    profile_fields.notes = requirement;
                    "notes".to_owned()
                }
                "certificate" => {
                    profile_fields.certificate = requirement;
                    "certificate".to_owned()
                }
                _ => {
                    let field = ProfileField::parse(name).ok_or_else(invalid)?;
                    let name = field.name().to_owned();
                    profile_fields.fields.push((field, requirement));
                    name
                }
            };
            if seen_names.contains(&name) || seen_names.len() == MAX_FIELDS {
                return Err(invalid());
            }
            seen_names.push(name);
        }
        Ok(profile_fields)
    }

    /// Iterates over the fields that are not hidden, in the order of the setting.
    pub fn iter(&self) -> impl Iterator<Item = (&ProfileField, FieldRequirement)> {
        self.fields
            .iter()
            .map(|(field, requirement)| (field, *requirement))
            .filter(|(_, requirement)| *requirement != FieldRequirement::Hidden)
    }

    /// Returns whether applicants must say why they want to join. The notes belong to the registration request, not to
    /// a profile.
    #[must_use]
    pub const fn notes(&self) -> FieldRequirement {
        self.notes
    }

    /// Returns whether applicants must present a certificate. Existing users without one are not asked for it.
    #[must_use]
    pub const fn certificate(&self) -> FieldRequirement {
        self.certificate
    }

    /// Returns the mandatory fields that a user has not filled in.
    #[must_use]
    pub fn missing(&self, user: &User) -> Vec<ProfileField> {
        let mandatory = self.iter().filter(|(_, requirement)| *requirement == FieldRequirement::Mandatory);
        mandatory.map(|(field, _)| field).filter(|field| field.value(user).is_empty()).cloned().collect()
    }

    /// Trims, validates and sets a value that a user or applicant entered. An empty value unsets the field. Attributes
    /// are added to those in the patch, so for a user who has attributes, start the patch with them.
    ///
    /// # Errors
    /// When the value is invalid for this field. The patch is then unchanged.
    pub fn set(field: &ProfileField, value: &str, patch: &mut UserPatch) -> Result<(), InvalidUserError> {
        let value = value.trim().to_owned();
        let is_set = !value.is_empty();
        let mut new = patch.clone();
        match field {
            ProfileField::Affiliation => new.affiliation = Some(value),
            ProfileField::Phone => {
                let phone = Phone { value, ..Phone::default() };
                new.phones = Some(is_set.then_some(phone).into_iter().collect());
            }
            ProfileField::Address => {
                // Browsers send line breaks as CRLF.
                let address = PostalAddress { formatted: value.replace("\r\n", "\n"), ..PostalAddress::default() };
                new.addresses = Some(is_set.then_some(address).into_iter().collect());
            }
            ProfileField::Title => new.title = Some(value),
            ProfileField::Nickname => new.nick_name = Some(value),
            ProfileField::Website => new.website = Some(value),
            ProfileField::Birthdate => new.birthdate = Some(value),
            ProfileField::Attribute(_) => {
                let name = field.attribute().unwrap_or_default();
                let attributes = new.attributes.get_or_insert_default();
                attributes.retain(|attribute| attribute.name != name);
                if is_set {
                    attributes.push(Attribute { name: name.to_owned(), value, ..Attribute::default() });
                }
            }
        }
        new.apply(&mut User::default(), Provenance::SelfService)?;
        *patch = new;
        Ok(())
    }
}

impl Realm {
    /// Returns the profile fields that the realm requests from its users.
    #[must_use]
    pub fn profile_fields(&self) -> ProfileFields {
        // The setting was validated when it was set.
        ProfileFields::parse(&self.profile_fields).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn realm_lists_the_fields_it_requests() {
        let text = "affiliation=mandatory, Phone=OPTIONAL title=hidden\tattribute:orcid=mandatory notes=hidden";
        let fields = ProfileFields::parse(text).unwrap();
        let requested: Vec<(&str, &str)> =
            fields.iter().map(|(field, requirement)| (field.name(), requirement.name())).collect();
        assert_eq!(requested, [("affiliation", "mandatory"), ("phone", "optional"), ("attribute:orcid", "mandatory")]);
        assert_eq!((fields.notes(), fields.certificate()), (FieldRequirement::Hidden, FieldRequirement::Hidden));
        let standard = ProfileFields::parse(" ").unwrap();
        assert_eq!((standard.iter().count(), standard.notes()), (0, FieldRequirement::Mandatory));
        for bad in [
            "phone",
            "phone=maybe",
            "shoe=optional",
            "attribute:=optional",
            "phone=optional phone=hidden",
            "é=optional",
        ] {
            assert!(ProfileFields::parse(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn filled_in_fields_are_no_longer_missing() {
        let entries: Vec<String> =
            ProfileField::STANDARD.iter().map(|field| format!("{}=mandatory", field.name())).collect();
        let fields = ProfileFields::parse(&format!("{} attribute:orcid=mandatory", entries.join(" "))).unwrap();
        let mut user = User::default();
        let missing = fields.missing(&user);
        assert_eq!(missing.len(), ProfileField::STANDARD.len() + 1);
        let mut patch = UserPatch::default();
        for field in &missing {
            let value = match field {
                ProfileField::Website => " https://mira.example/ ",
                ProfileField::Birthdate => "2000-12-31\n",
                ProfileField::Address => "Main street 1\r\nGeneva",
                _ => " 0000-0001 ",
            };
            ProfileFields::set(field, value, &mut patch).unwrap();
        }
        patch.apply(&mut user, Provenance::SelfService).unwrap();
        assert_eq!(fields.missing(&user), []);
        assert_eq!((user.affiliation.as_str(), user.attributes[0].value.as_str()), ("0000-0001", "0000-0001"));
        assert_eq!(user.addresses[0].formatted, "Main street 1\nGeneva");
    }

    #[test]
    fn invalid_value_changes_nothing() {
        let mut patch = UserPatch::default();
        let error = ProfileFields::set(&ProfileField::Birthdate, "yesterday", &mut patch).unwrap_err();
        assert_eq!((error.field, &patch), ("birthdate", &UserPatch::default()));
        ProfileFields::set(&ProfileField::Phone, "  ", &mut patch).unwrap();
        assert_eq!(patch.phones, Some(Vec::new()), "an empty value unsets the field");
    }
}
