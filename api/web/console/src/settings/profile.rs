//! The settings for which profile fields users are asked for and which they may edit. Both are stored as lists of words
//! and shown as one input per word.

use woad_identity::realm::{EditableField, Need, ProfileField, ProfileFields, Realm, RealmPatch, SettingsPatch};
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::text::Lang;

use super::sheet::{Change, Refused};

/// The reason for joining, and the certificate. Both are asked for only at registration.
const NOTES: &str = "notes";
const CERTIFICATE: &str = "certificate";
/// The form field for adding a custom attribute.
const NEW: &str = "attribute";
/// The prefix of attributes in the list of words.
const ATTRIBUTE: &str = "attribute:";

/// Returns a field's label. Custom attributes are shown by their own name.
fn label(lang: Lang, name: &str) -> String {
    let message = match name {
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
        other => return other.strip_prefix(ATTRIBUTE).unwrap_or(other).to_owned(),
    };
    lang.text(message)
}

/// Returns each built-in field and custom attribute with its requirement: hidden, optional or mandatory.
fn asked(realm: &Realm) -> Vec<(String, Need)> {
    let fields = realm.profile_fields();
    let mut all: Vec<(String, Need)> = fields.iter().map(|(field, need)| (field.name().to_owned(), need)).collect();
    for field in ProfileField::USUAL {
        if !all.iter().any(|(name, _)| name == field.name()) {
            all.push((field.name().to_owned(), Need::Hidden));
        }
    }
    all.push((NOTES.to_owned(), fields.notes()));
    all.push((CERTIFICATE.to_owned(), fields.certificate()));
    all
}

/// Builds a selector for each field that users can be asked for.
pub(super) fn needs(lang: Lang, realm: &Realm) -> Vec<Input> {
    let choices = [
        (Need::Hidden, "settings-need-hidden"),
        (Need::Optional, "settings-need-optional"),
        (Need::Mandatory, "settings-need-mandatory"),
    ];
    let choices = choices.map(|(need, key)| Choice::new(need.name(), lang.text(key)));
    let input = |(name, need): (String, Need)| Input {
        typed: Typed::Select(choices.to_vec()),
        ..Input::stored(&name, label(lang, &name), need.name())
    };
    let new =
        Input { hint: lang.text("settings-attribute-hint"), ..Input::stored(NEW, lang.text("settings-attribute"), "") };
    asked(realm).into_iter().map(input).chain([new]).collect()
}

/// Builds the patch that applies these changes to the `profile_fields` setting.
pub(super) fn with_needs(realm: &Realm, changes: &[Change]) -> Result<RealmPatch, Refused> {
    let mut all = asked(realm);
    for Change { field, to, .. } in changes {
        if field == NEW {
            all.push((format!("{ATTRIBUTE}{to}"), Need::Optional));
        } else if let Some((_, need)) = all.iter_mut().find(|(name, _)| name == field) {
            *need = Need::ALL.into_iter().find(|need| need.name() == to).unwrap_or(*need);
        }
    }
    let usual = ProfileFields::default();
    let says_something = |(name, need): &&(String, Need)| match name.as_str() {
        NOTES => *need != usual.notes(),
        _ => *need != Need::Hidden,
    };
    let words: Vec<String> =
        all.iter().filter(says_something).map(|(name, need)| format!("{name}={}", need.name())).collect();
    let words = words.join(" ");
    if ProfileFields::parse(&words).is_err() {
        // Only the new attribute can be invalid: all other values are chosen from a list.
        return Err(Refused { field: NEW.to_owned(), message: "settings-no-attribute" });
    }
    let settings = SettingsPatch { profile_fields: Some(words), ..SettingsPatch::default() };
    Ok(RealmPatch { settings, ..RealmPatch::default() })
}

/// Returns each profile field with whether users may edit it themselves.
fn editable(realm: &Realm) -> Vec<(String, bool)> {
    let now = realm.editable_fields();
    let parts = [
        ("name", EditableField::Name),
        ("email", EditableField::Email),
        ("picture", EditableField::Picture),
        ("language", EditableField::Language),
        ("gender", EditableField::Gender),
    ];
    let mut all: Vec<(String, bool)> = parts.iter().map(|(name, part)| ((*name).to_owned(), now.has(part))).collect();
    let fields = realm.profile_fields();
    for field in ProfileField::USUAL.iter().chain(now.asked()).chain(fields.iter().map(|(field, _)| field)) {
        if !all.iter().any(|(name, _)| name == field.name()) {
            all.push((field.name().to_owned(), now.has(&EditableField::Asked(field.clone()))));
        }
    }
    all
}

const fn ticked(is: bool) -> &'static str {
    if is { "true" } else { "" }
}

/// Builds a checkbox for each profile field.
pub(super) fn own(lang: Lang, realm: &Realm) -> Vec<Input> {
    let input = |(name, is): (String, bool)| Input {
        typed: Typed::Tick,
        ..Input::stored(&name, label(lang, &name), ticked(is))
    };
    editable(realm).into_iter().map(input).collect()
}

/// Builds the patch that applies these changes to the `editable_fields` setting.
pub(super) fn with_own(realm: &Realm, changes: &[Change]) -> RealmPatch {
    let is_theirs = |(name, is): &(String, bool)| {
        changes.iter().find(|change| change.field == *name).map_or(*is, |change| !change.to.is_empty())
    };
    let words: Vec<String> = editable(realm).into_iter().filter(is_theirs).map(|(name, _)| name).collect();
    // An empty list would mean the default fields.
    let words = if words.is_empty() { "none".to_owned() } else { words.join(" ") };
    let settings = SettingsPatch { editable_fields: Some(words), ..SettingsPatch::default() };
    RealmPatch { settings, ..RealmPatch::default() }
}

/// Returns the labels of the fields that users are asked for, besides their names and email address.
pub(super) fn asked_words(lang: Lang, realm: &Realm) -> Vec<String> {
    realm.profile_fields().iter().map(|(field, _)| label(lang, field.name())).collect()
}

/// Returns the labels of the fields that users may edit themselves.
pub(super) fn own_words(lang: Lang, realm: &Realm) -> Vec<String> {
    editable(realm).into_iter().filter(|(_, is)| *is).map(|(name, _)| label(lang, &name)).collect()
}

#[cfg(test)]
mod tests {
    use woad_identity::realm::EditableFields;

    use super::*;

    fn realm(profile: &str, editable: &str) -> Realm {
        Realm { profile_fields: profile.into(), editable_fields: editable.into(), ..Realm::default() }
    }

    fn change(field: &str, to: &str) -> Change {
        Change { field: field.into(), from: String::new(), to: to.into() }
    }

    #[test]
    fn one_changed_field_leaves_the_others_as_they_were() {
        let before = realm("phone=optional attribute:orcid=mandatory notes=hidden", "attribute:orcid name");
        let words = |changes: &[Change]| with_needs(&before, changes).unwrap().settings.profile_fields.unwrap();
        assert_eq!(words(&[]), "phone=optional attribute:orcid=mandatory notes=hidden");
        let changed = words(&[change("phone", "hidden"), change("title", "optional"), change("attribute", "badge")]);
        assert_eq!(changed, "attribute:orcid=mandatory title=optional notes=hidden attribute:badge=optional");
        assert!(with_needs(&before, &[change("attribute", "orcid")]).is_err(), "it is there already");
        let own = |changes: &[Change]| {
            let text = with_own(&before, changes).settings.editable_fields.unwrap();
            (EditableFields::parse(&text).unwrap(), text)
        };
        assert_eq!(own(&[]).0, EditableFields::parse("name attribute:orcid").unwrap());
        assert_eq!(own(&[change("name", ""), change("attribute:orcid", "")]).1, "none");
    }
}
