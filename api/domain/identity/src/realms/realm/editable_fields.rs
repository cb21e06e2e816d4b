//! The profile fields that users can change themselves: the setting `editable_fields`.

use super::profile_fields::ProfileField;
use super::record::Realm;
use crate::users::user::{Attribute, Provenance, User, UserPatch};

/// Declares the profile fields that [`ProfileField`] lacks, because every user has them or they are never requested.
macro_rules! declare_editable_field {
    ($($(#[$about:meta])* $part:ident $name:literal,)+) => {
        /// A profile field that users can be allowed to change themselves.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum EditableField {
            $($(#[$about])* $part,)+
            /// A field that realms can also request from users.
            Profile(ProfileField),
        }

        impl EditableField {
            fn parse(name: &str) -> Option<Self> {
                match name.to_ascii_lowercase().as_str() {
                    $($name => Some(Self::$part),)+
                    // INDIGO IAM treats the two parts of a name separately.
                    "surname" => Some(Self::Name),
                    _ => ProfileField::parse(name).map(Self::Profile),
                }
            }
        }
    };
}
declare_editable_field! {
    /// The parts of the name, and the display name.
    Name "name",
    /// The photos.
    Picture "picture",
    /// The language and time zone.
    Language "language",
    /// The gender, in the user's own words.
    Gender "gender",
    /// The primary email address. Users cannot change it with a patch: they must first verify the new address.
    Email "email",
}

/// The fields that users may change by default. None of them identifies the account or grants permissions.
const DEFAULT_FIELDS: [EditableField; 10] = [
    EditableField::Name,
    EditableField::Picture,
    EditableField::Language,
    EditableField::Gender,
    EditableField::Email,
    EditableField::Profile(ProfileField::Nickname),
    EditableField::Profile(ProfileField::Phone),
    EditableField::Profile(ProfileField::Address),
    EditableField::Profile(ProfileField::Website),
    EditableField::Profile(ProfileField::Birthdate),
];
/// The keyword for "no fields".
const NONE_KEYWORD: &str = "none";

/// The profile fields that a realm's users can change themselves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EditableFields(Vec<EditableField>);

impl Default for EditableFields {
    fn default() -> Self {
        Self(DEFAULT_FIELDS.to_vec())
    }
}

/// The error for a word that names no editable field.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "unknown field `{0}`: expected name, picture, language, gender, email, phone, address, affiliation, \
     attribute:NAME or another profile field"
)]
pub struct InvalidEditableFieldError(pub String);

impl EditableFields {
    /// Parses a list such as `name picture attribute:orcid`. `none` means no fields, and an empty list means the
    /// default fields.
    ///
    /// # Errors
    /// When a field name is unknown.
    pub fn parse(text: &str) -> Result<Self, InvalidEditableFieldError> {
        let names: Vec<&str> =
            text.split(|c: char| c.is_whitespace() || c == ',').filter(|name| !name.is_empty()).collect();
        match names.as_slice() {
            [] => Ok(Self::default()),
            [name] if name.eq_ignore_ascii_case(NONE_KEYWORD) => Ok(Self(Vec::new())),
            names => {
                let parse_field = |name: &&str| {
                    EditableField::parse(name).ok_or_else(|| InvalidEditableFieldError((*name).to_owned()))
                };
                names.iter().map(parse_field).collect::<Result<_, _>>().map(Self)
            }
        }
    }

    /// Returns whether users may change this field themselves.
    #[must_use]
    pub fn contains(&self, field: &EditableField) -> bool {
        self.0.contains(field)
    }

    /// Iterates over the editable fields that realms can also request, in the order of the setting.
    pub fn profile_fields(&self) -> impl Iterator<Item = &ProfileField> {
        self.0.iter().filter_map(|field| if let EditableField::Profile(field) = field { Some(field) } else { None })
    }

    /// Returns what remains of a patch after removing the fields that users may change themselves, and those that would
    /// not change.
    pub(crate) fn restricted_part(&self, patch: &UserPatch, before: &User) -> UserPatch {
        let mut rest = patch.clone();
        for field in DEFAULT_FIELDS.iter().chain(&self.0) {
            let mut remaining_patch = rest.clone();
            let part = field.take_from(&mut remaining_patch);
            if self.contains(field) || part.is_no_op(before) {
                rest = remaining_patch;
            }
        }
        if rest.attributes.as_ref().is_some_and(|new| self.allows_attribute_changes(&before.attributes, new)) {
            rest.attributes = None;
        }
        rest
    }

    /// Returns whether at least one attribute is editable, and users may change every attribute in which the two lists
    /// differ.
    fn allows_attribute_changes(&self, old: &[Attribute], new: &[Attribute]) -> bool {
        let editable_names: Vec<&str> = self.profile_fields().filter_map(ProfileField::attribute).collect();
        let is_among = |wanted: &Attribute, candidates: &[Attribute]| {
            candidates.iter().any(|attribute| attribute.name == wanted.name && attribute.value == wanted.value)
        };
        let changed = old
            .iter()
            .filter(|attribute| !is_among(attribute, new))
            .chain(new.iter().filter(|attribute| !is_among(attribute, old)));
        !editable_names.is_empty()
            && changed.into_iter().all(|attribute| editable_names.contains(&attribute.name.as_str()))
    }
}

impl EditableField {
    /// Moves this field out of a patch. Attributes stay, because a patch sets them all together. So do email addresses;
    /// see [`Self::Email`].
    fn take_from(&self, patch: &mut UserPatch) -> UserPatch {
        let mut part = UserPatch::default();
        match self {
            Self::Name => {
                part.name = patch.name.take();
                part.display_name = patch.display_name.take();
            }
            Self::Picture => part.photos = patch.photos.take(),
            Self::Language => {
                part.preferred_language = patch.preferred_language.take();
                part.locale = patch.locale.take();
                part.timezone = patch.timezone.take();
            }
            Self::Gender => part.gender = patch.gender.take(),
            Self::Profile(ProfileField::Affiliation) => part.affiliation = patch.affiliation.take(),
            Self::Profile(ProfileField::Phone) => part.phones = patch.phones.take(),
            Self::Profile(ProfileField::Address) => part.addresses = patch.addresses.take(),
            Self::Profile(ProfileField::Title) => part.title = patch.title.take(),
            Self::Profile(ProfileField::Nickname) => part.nick_name = patch.nick_name.take(),
            Self::Profile(ProfileField::Website) => {
                part.website = patch.website.take();
                part.profile_url = patch.profile_url.take();
            }
            Self::Profile(ProfileField::Birthdate) => part.birthdate = patch.birthdate.take(),
            Self::Email | Self::Profile(ProfileField::Attribute(_)) => {}
        }
        part
    }
}

impl UserPatch {
    /// Returns whether applying the patch would leave the user's record unchanged.
    fn is_no_op(&self, before: &User) -> bool {
        let mut after = before.clone();
        self.apply(&mut after, Provenance::SelfService).is_ok() && after == *before
    }
}

impl Realm {
    /// Returns the profile fields that the realm's users can change themselves.
    #[must_use]
    pub fn editable_fields(&self) -> EditableFields {
        // The setting was validated when it was set.
        EditableFields::parse(&self.editable_fields).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn restricted(editable: &str, patch: &UserPatch, before: &User) -> UserPatch {
        EditableFields::parse(editable).unwrap().restricted_part(patch, before)
    }

    #[test]
    fn users_can_change_only_the_fields_that_the_realm_allows() {
        let patch = UserPatch {
            gender: Some("other".into()),
            title: Some("Dr.".into()),
            user_name: Some("mira".into()),
            ..UserPatch::default()
        };
        let empty = User::default();
        let name_only = UserPatch { user_name: patch.user_name.clone(), ..UserPatch::default() };
        assert_eq!(restricted("", &patch, &empty), UserPatch { title: patch.title.clone(), ..name_only.clone() });
        assert_eq!(restricted("Gender, TITLE", &patch, &empty), name_only);
        assert_eq!(restricted("none", &patch, &empty), patch);
        // Forms also send back unchanged fields.
        let user_with_same_gender = User { gender: "other".into(), ..empty };
        assert_eq!(restricted("title", &patch, &user_with_same_gender), name_only);
        assert!(EditableFields::parse("name surname picture").is_ok(), "INDIGO IAM's field names are accepted");
        for bad in ["user_name", "none name", "attribute:"] {
            assert!(EditableFields::parse(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn attributes_are_editable_individually() {
        let attribute = |name: &str, value: &str| Attribute { name: name.into(), value: value.into(), provenance: 1 };
        let before = User { attributes: vec![attribute("quota", "1")], ..User::default() };
        let attributes_patch =
            |attributes: &[Attribute]| UserPatch { attributes: Some(attributes.to_vec()), ..UserPatch::default() };
        let attribute_patch = attributes_patch(&[attribute("quota", "1"), attribute("orcid", "0000")]);
        assert_eq!(restricted("attribute:orcid", &attribute_patch, &before), UserPatch::default());
        assert_eq!(restricted("", &attribute_patch, &before), attribute_patch);
        for others in [
            attributes_patch(&[attribute("quota", "2"), attribute("orcid", "0000")]),
            attributes_patch(&[attribute("orcid", "0000")]),
        ] {
            assert_eq!(restricted("attribute:orcid", &others, &before), others);
        }
    }
}
