//! Form inputs for the profile fields that a realm asks its users to fill in.

use woad_identity::realms::realm::{FieldRequirement, ProfileField, ProfileFields};

use crate::i18n::Lang;
use crate::input::{FormInput, InputKind};

/// Returns a field's label.
#[must_use]
pub fn label(lang: Lang, field: &ProfileField) -> String {
    lang.text(match field {
        ProfileField::Affiliation => "field-affiliation",
        ProfileField::Phone => "field-phone",
        ProfileField::Address => "field-address",
        ProfileField::Title => "field-title",
        ProfileField::Nickname => "field-nickname",
        ProfileField::Website => "field-website",
        ProfileField::Birthdate => "field-birthdate",
        // A custom attribute is labelled with the name that the realm gave it.
        ProfileField::Attribute(name) => return field.attribute().unwrap_or(name).to_owned(),
    })
}

/// Builds the input for one field, with this value.
#[must_use]
pub fn build_input(lang: Lang, field: &ProfileField, requirement: FieldRequirement, value: String) -> FormInput {
    let (autocomplete, mode) = match field {
        ProfileField::Affiliation => ("organization", "text"),
        ProfileField::Phone => ("tel", "tel"),
        ProfileField::Address => ("street-address", "text"),
        ProfileField::Title => ("honorific-prefix", "text"),
        ProfileField::Nickname => ("nickname", "text"),
        ProfileField::Website => ("url", "url"),
        ProfileField::Birthdate => ("bday", "text"),
        ProfileField::Attribute(_) => ("off", "text"),
    };
    let mut input = FormInput {
        kind: match field {
            ProfileField::Address => InputKind::TextArea,
            ProfileField::Birthdate => InputKind::Date,
            _ => InputKind::SingleLine(mode),
        },
        value,
        required: requirement == FieldRequirement::Mandatory,
        ..FormInput::single_line(field.name(), label(lang, field), autocomplete)
    };
    if *field == ProfileField::Birthdate && input.input_type() != "date" {
        input.hint = lang.text("field-birthdate-hint");
    }
    input
}

/// Builds the inputs for the requested fields, with these values.
#[must_use]
pub fn build_inputs(lang: Lang, fields: &ProfileFields, value: impl Fn(&ProfileField) -> String) -> Vec<FormInput> {
    fields.iter().map(|(field, need)| build_input(lang, field, need, value(field))).collect()
}
