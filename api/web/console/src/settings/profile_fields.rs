//! The settings for which profile fields users are asked for and which they may edit. Both are stored as lists of words
//! and shown as one input per word.

use woad_identity::realms::realm::{
    EditableField, FieldRequirement, ProfileField, ProfileFields, Realm, RealmPatch, SettingsPatch,
};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

use super::section::{SettingChange, SettingFormError};

/// The reason for joining, which is asked for only at registration.
const NOTES: &str = "notes";
/// The certificate, which is asked for only at registration.
const CERTIFICATE: &str = "certificate";
/// The form field for adding a custom attribute.
const NEW_ATTRIBUTE: &str = "attribute";
/// The prefix of attributes in the list of words.
const ATTRIBUTE_PREFIX: &str = "attribute:";

/// Returns a field's label. Custom attributes are shown by their own name.
fn label(lang: Lang, name: &str) -> String {
    let message_key = match name {
        "affiliation" => "field-affiliation",
        "phone" => "field-phone",
        "address" => "field-address",
        "title" => "field-title",
        "nickname" => "settings-nickname",
        "website" => "field-website",
        "birthdate" => "field-birthdate",
        "name" => "settings-own-name",
        "picture" => "settings-own-picture",
        "language" => "settings-own-language",
        "gender" => "settings-own-gender",
        "email" => "account-email",
        NOTES => "settings-notes",
        CERTIFICATE => "settings-certificate",
        other => return other.strip_prefix(ATTRIBUTE_PREFIX).unwrap_or(other).to_owned(),
    };
    lang.text(message_key)
}

/// Returns each built-in field and custom attribute with its requirement: hidden, optional or mandatory.
fn field_requirements(realm: &Realm) -> Vec<(String, FieldRequirement)> {
    let fields = realm.profile_fields();
    let mut requirements: Vec<(String, FieldRequirement)> =
        fields.iter().map(|(field, requirement)| (field.name().to_owned(), requirement)).collect();
    for field in ProfileField::STANDARD {
        if !requirements.iter().any(|(name, _)| name == field.name()) {
            requirements.push((field.name().to_owned(), FieldRequirement::Hidden));
        }
    }
    requirements.push((NOTES.to_owned(), fields.notes()));
    requirements.push((CERTIFICATE.to_owned(), fields.certificate()));
    requirements
}

/// Builds a selector for each field that users can be asked for.
pub(super) fn requirement_inputs(lang: Lang, realm: &Realm) -> Vec<FormInput> {
    let choices = [
        (FieldRequirement::Hidden, "settings-need-hidden"),
        (FieldRequirement::Optional, "settings-need-optional"),
        (FieldRequirement::Mandatory, "settings-need-mandatory"),
    ];
    let choices = choices.map(|(requirement, key)| InputChoice::new(requirement.name(), lang.text(key)));
    let build_input = |(name, requirement): (String, FieldRequirement)| FormInput {
        kind: InputKind::Select(choices.to_vec()),
        ..FormInput::from_stored(&name, label(lang, &name), requirement.name())
    };
    let new = FormInput {
        hint: lang.text("settings-attribute-hint"),
        ..FormInput::from_stored(NEW_ATTRIBUTE, lang.text("settings-attribute"), "")
    };
    field_requirements(realm).into_iter().map(build_input).chain([new]).collect()
}

/// Builds the patch that applies these changes to the `profile_fields` setting.
pub(super) fn requirements_patch(realm: &Realm, changes: &[SettingChange]) -> Result<RealmPatch, SettingFormError> {
    let mut requirements = field_requirements(realm);
    for SettingChange { field, to, .. } in changes {
        if field == NEW_ATTRIBUTE {
            requirements.push((format!("{ATTRIBUTE_PREFIX}{to}"), FieldRequirement::Optional));
        } else if let Some((_, requirement)) = requirements.iter_mut().find(|(name, _)| name == field) {
            *requirement =
                FieldRequirement::ALL.into_iter().find(|requirement| requirement.name() == to).unwrap_or(*requirement);
        }
    }
    let defaults = ProfileFields::default();
    let differs_from_default = |(name, requirement): &&(String, FieldRequirement)| match name.as_str() {
        NOTES => *requirement != defaults.notes(),
        _ => *requirement != FieldRequirement::Hidden,
    };
    let entries: Vec<String> = requirements
        .iter()
        .filter(differs_from_default)
        .map(|(name, requirement)| format!("{name}={}", requirement.name()))
        .collect();
    let entries = entries.join(" ");
    if ProfileFields::parse(&entries).is_err() {
        // Only the new attribute can be invalid: all other values are chosen from a list.
        return Err(SettingFormError { field: NEW_ATTRIBUTE.to_owned(), message: "settings-invalid-attribute" });
    }
    let settings = SettingsPatch { profile_fields: Some(entries), ..SettingsPatch::default() };
    Ok(RealmPatch { settings, ..RealmPatch::default() })
}

/// Returns each profile field with whether users may edit it themselves.
fn editable_flags(realm: &Realm) -> Vec<(String, bool)> {
    let current = realm.editable_fields();
    let parts = [
        ("name", EditableField::Name),
        ("email", EditableField::Email),
        ("picture", EditableField::Picture),
        ("language", EditableField::Language),
        ("gender", EditableField::Gender),
    ];
    let mut flags: Vec<(String, bool)> =
        parts.iter().map(|(name, part)| ((*name).to_owned(), current.contains(part))).collect();
    let fields = realm.profile_fields();
    for field in
        ProfileField::STANDARD.iter().chain(current.profile_fields()).chain(fields.iter().map(|(field, _)| field))
    {
        if !flags.iter().any(|(name, _)| name == field.name()) {
            flags.push((field.name().to_owned(), current.contains(&EditableField::Profile(field.clone()))));
        }
    }
    flags
}

pub(super) const fn checkbox_value(enabled: bool) -> &'static str {
    if enabled { "true" } else { "" }
}

/// Builds a checkbox for each profile field.
pub(super) fn editable_inputs(lang: Lang, realm: &Realm) -> Vec<FormInput> {
    let build_checkbox = |(name, enabled): (String, bool)| FormInput {
        kind: InputKind::Checkbox,
        ..FormInput::from_stored(&name, label(lang, &name), checkbox_value(enabled))
    };
    editable_flags(realm).into_iter().map(build_checkbox).collect()
}

/// Builds the patch that applies these changes to the `editable_fields` setting.
pub(super) fn editable_patch(realm: &Realm, changes: &[SettingChange]) -> RealmPatch {
    let is_editable = |(name, enabled): &(String, bool)| {
        changes.iter().find(|change| change.field == *name).map_or(*enabled, |change| !change.to.is_empty())
    };
    let entries: Vec<String> = editable_flags(realm).into_iter().filter(is_editable).map(|(name, _)| name).collect();
    // An empty list would mean the default fields.
    let entries = if entries.is_empty() { "none".to_owned() } else { entries.join(" ") };
    let settings = SettingsPatch { editable_fields: Some(entries), ..SettingsPatch::default() };
    RealmPatch { settings, ..RealmPatch::default() }
}

/// Returns the labels of the fields that users are asked for, besides their names and email address.
pub(super) fn requested_field_labels(lang: Lang, realm: &Realm) -> Vec<String> {
    realm.profile_fields().iter().map(|(field, _)| label(lang, field.name())).collect()
}

/// Returns the labels of the fields that users may edit themselves.
pub(super) fn editable_field_labels(lang: Lang, realm: &Realm) -> Vec<String> {
    editable_flags(realm).into_iter().filter(|(_, enabled)| *enabled).map(|(name, _)| label(lang, &name)).collect()
}

#[cfg(test)]
mod tests {
    use woad_identity::realms::realm::EditableFields;

    use super::*;

    fn realm(profile: &str, editable: &str) -> Realm {
        Realm { profile_fields: profile.into(), editable_fields: editable.into(), ..Realm::default() }
    }

    fn change(field: &str, to: &str) -> SettingChange {
        SettingChange { field: field.into(), from: String::new(), to: to.into() }
    }

    #[test]
    fn changing_one_field_preserves_the_others() {
        let before = realm("phone=optional attribute:orcid=mandatory notes=hidden", "attribute:orcid name");
        let fields_after =
            |changes: &[SettingChange]| requirements_patch(&before, changes).unwrap().settings.profile_fields.unwrap();
        assert_eq!(fields_after(&[]), "phone=optional attribute:orcid=mandatory notes=hidden");
        let changed =
            fields_after(&[change("phone", "hidden"), change("title", "optional"), change("attribute", "badge")]);
        assert_eq!(changed, "attribute:orcid=mandatory title=optional notes=hidden attribute:badge=optional");
        assert!(requirements_patch(&before, &[change("attribute", "orcid")]).is_err(), "the attribute already exists");
        let editable_after = |changes: &[SettingChange]| {
            let text = editable_patch(&before, changes).settings.editable_fields.unwrap();
            (EditableFields::parse(&text).unwrap(), text)
        };
        assert_eq!(editable_after(&[]).0, EditableFields::parse("name attribute:orcid").unwrap());
        assert_eq!(editable_after(&[change("name", ""), change("attribute:orcid", "")]).1, "none");
    }
}
