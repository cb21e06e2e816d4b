//! Form inputs for the profile fields that a realm asks its users to fill in.

use woad_identity::realm::{Need, ProfileField, ProfileFields};

use crate::input::{Input, Typed};
use crate::text::Lang;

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
pub fn input(lang: Lang, field: &ProfileField, need: Need, value: String) -> Input {
    let (complete, mode) = match field {
        ProfileField::Affiliation => ("organization", "text"),
        ProfileField::Phone => ("tel", "tel"),
        ProfileField::Address => ("street-address", "text"),
        ProfileField::Title => ("honorific-prefix", "text"),
        ProfileField::Nickname => ("nickname", "text"),
        ProfileField::Website => ("url", "url"),
        ProfileField::Birthdate => ("bday", "text"),
        ProfileField::Attribute(_) => ("off", "text"),
    };
    Input {
        typed: if *field == ProfileField::Address { Typed::Lines } else { Typed::Line(mode) },
        value,
        hint: if *field == ProfileField::Birthdate { lang.text("field-birthdate-hint") } else { String::new() },
        required: need == Need::Mandatory,
        ..Input::line(field.name(), label(lang, field), complete)
    }
}

/// Builds the inputs for the requested fields, with these values.
#[must_use]
pub fn inputs(lang: Lang, asked: &ProfileFields, value: impl Fn(&ProfileField) -> String) -> Vec<Input> {
    asked.iter().map(|(field, need)| input(lang, field, need, value(field))).collect()
}
