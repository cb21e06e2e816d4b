//! Realm settings that map directly to a form input.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::{Map, Value};
use woad_http::Form;
use woad_identity::access::Permission;
use woad_identity::realms::realm::{Realm, RealmPatch, Realms, SettingsPatch};
use woad_identity::references::with_group_names;
use woad_identity::users::group::GroupList;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::picker::{PickerKind, split_values};

use super::section::{SettingChange, SettingFormError};
use crate::clients::duration::{format_duration, parse_duration};

/// The organisation's name, which is not a setting but is edited like one.
pub(super) const DISPLAY_NAME: &str = "display_name";

/// The shortest session that the form accepts, so that administrators have time to undo a mistake.
const MIN_DURATION_SECONDS: u32 = 300;

/// A realm setting and its form input.
pub(super) struct RealmSetting {
    /// The setting's name in the domain.
    pub(super) name: &'static str,
    /// The message key for the label.
    pub(super) label: &'static str,
    /// The message key for the hint; empty if there is none.
    pub(super) hint: &'static str,
    /// The kind of input.
    pub(super) kind: SettingKind,
}

/// The kind of input used to enter a setting.
#[derive(Clone, Copy)]
pub(super) enum SettingKind {
    /// A single line, with its input mode.
    Line(&'static str),
    /// A whole number. Empty means zero.
    Number,
    /// A number of seconds, entered with a unit.
    Duration,
    /// A comma-separated list of full group names, entered with a picker.
    Groups,
    /// One of these values, each with the message keys for its label and hint.
    Radio(&'static [(&'static str, &'static str, &'static str)]),
    /// A language for emails.
    Language,
    Checkbox,
}

/// Returns all settings of a realm, keyed by their form names.
fn stored_values(realm: &Realm) -> Result<Map<String, Value>, AbortError> {
    let values = serde_json::to_value(SettingsPatch::from(&realm.settings()?));
    let Ok(Value::Object(mut values)) = values else { return Err(AbortError::corrupt("settings")) };
    values.insert(DISPLAY_NAME.to_owned(), realm.display_name.clone().into());
    Ok(values)
}

fn to_form_value(value: Option<&Value>) -> String {
    match value {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Bool(true)) => "true".to_owned(),
        // Zero means unset and is shown as an empty field.
        Some(Value::Number(number)) if number.as_u64() != Some(0) => number.to_string(),
        _ => String::new(),
    }
}

fn commas_to_lines(list: &str) -> String {
    list.split(',').map(str::trim).collect::<Vec<_>>().join("\n")
}

/// Converts the comma-separated group fields of release 0.3's forms to the fields of the pickers.
pub(super) fn convert_group_lists(form: &Form) -> Form {
    let convert = |(name, value): &(String, String)| match name.trim_start_matches("was-") {
        setting @ ("registration_groups" | "default_groups" | "second_factor_groups") => {
            (name.replace(setting, &format!("lines-{setting}")), commas_to_lines(value))
        }
        _ => (name.clone(), value.clone()),
    };
    Form::from_pairs_unchecked(form.parameters().iter().map(convert).collect())
}

impl RealmSetting {
    /// Returns the name of the setting's form field.
    fn field(&self) -> String {
        if matches!(self.kind, SettingKind::Groups) { format!("lines-{}", self.name) } else { self.name.to_owned() }
    }

    /// Returns the message key for a value that the domain rejects.
    fn error_key(&self) -> &'static str {
        match self.kind {
            _ if self.name == "accent_colour" => "settings-invalid-colour",
            _ if self.name == "password_pattern" => "settings-invalid-pattern",
            _ if self.name == "password_min_length" => "settings-invalid-length",
            SettingKind::Duration => "settings-invalid-duration",
            SettingKind::Line("email") => "settings-invalid-email",
            SettingKind::Line("url") => "settings-invalid-url",
            SettingKind::Number => "settings-invalid-days",
            SettingKind::Groups => "settings-too-many-groups",
            SettingKind::Line(_) | SettingKind::Radio(_) | SettingKind::Language | SettingKind::Checkbox => {
                "register-wrong"
            }
        }
    }

    fn input_type(&self, lang: Lang, current: &str) -> InputKind {
        match self.kind {
            SettingKind::Line(mode) => InputKind::SingleLine(mode),
            SettingKind::Checkbox => InputKind::Checkbox,
            SettingKind::Number => InputKind::SingleLine("numeric"),
            SettingKind::Groups | SettingKind::Duration => InputKind::SingleLine("text"),
            SettingKind::Radio(options) => {
                let to_choice = |(value, parsed, hint_key): &(&str, &str, &str)| InputChoice {
                    hint: if hint_key.is_empty() { String::new() } else { lang.text(hint_key) },
                    ..InputChoice::new(*value, lang.text(parsed))
                };
                InputKind::Radio(options.iter().map(to_choice).collect())
            }
            SettingKind::Language => {
                let languages = Lang::ALL.map(|candidate| InputChoice::new(candidate.tag(), candidate.native_name()));
                // Keep a language for which the organisation has its own templates.
                let other = (!current.is_empty() && !languages.iter().any(|candidate| candidate.value == current))
                    .then(|| InputChoice::new(current, current));
                let no_language_choice = InputChoice::new("", lang.text("settings-no-language"));
                InputKind::Select([no_language_choice].into_iter().chain(languages).chain(other).collect())
            }
        }
    }
}

/// Returns the permission needed to change these settings.
pub(super) fn required_permission(
    realm: &StoredRecord<Realms>,
    settings: &[RealmSetting],
) -> Result<Permission, AbortError> {
    let mut values = stored_values(&realm.row)?;
    values.retain(|name, _| name != DISPLAY_NAME && settings.iter().any(|setting| setting.name == name));
    let selected: SettingsPatch =
        serde_json::from_value(Value::Object(values)).map_err(|_| AbortError::corrupt("settings"))?;
    Ok(selected.required_permission())
}

/// Builds the inputs for these settings, with their stored values.
pub(super) fn build_inputs(
    lang: Lang,
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    settings: &[RealmSetting],
) -> Result<Vec<FormInput>, AbortError> {
    let values = stored_values(&with_group_names(read, realm)?)?;
    let build_input = |setting: &RealmSetting| {
        let stored = to_form_value(values.get(setting.name));
        let current = match setting.kind {
            SettingKind::Groups => commas_to_lines(&stored),
            SettingKind::Duration => format_duration(stored.parse().unwrap_or_default()),
            _ => stored,
        };
        let input = FormInput {
            required: matches!(setting.kind, SettingKind::Duration) || setting.name == "password_min_length",
            kind: setting.input_type(lang, &current),
            hint: if setting.hint.is_empty() { String::new() } else { lang.text(setting.hint) },
            max_length: 4096,
            ..FormInput::from_stored(&setting.field(), lang.text(setting.label), &current)
        };
        if matches!(setting.kind, SettingKind::Groups) { input.into_picker(PickerKind::Group) } else { input }
    };
    Ok(settings.iter().map(build_input).collect())
}

/// Builds the realm patch for these changes.
///
/// # Errors
/// The inner error names the field with an invalid value, and the message key.
pub(super) fn build_patch(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    settings: &[RealmSetting],
    changes: &[SettingChange],
) -> Result<Result<RealmPatch, SettingFormError>, AbortError> {
    let mut patch = RealmPatch::default();
    let mut settings_fields = Map::new();
    for SettingChange { field, to, .. } in changes {
        let Some(setting) = settings.iter().find(|setting| setting.field() == *field) else { continue };
        let error = SettingFormError { field: field.clone(), message: setting.error_key() };
        let value = match setting.kind {
            _ if setting.name == DISPLAY_NAME => {
                patch.display_name = Some(to.clone());
                continue;
            }
            SettingKind::Checkbox => (!to.is_empty()).into(),
            SettingKind::Number if to.is_empty() => 0.into(),
            SettingKind::Number => match to.parse::<u32>() {
                Ok(number) => number.into(),
                Err(_) => return Ok(Err(error)),
            },
            SettingKind::Duration => match parse_duration(to).filter(|seconds| *seconds >= MIN_DURATION_SECONDS) {
                Some(seconds) => seconds.into(),
                None => return Ok(Err(error)),
            },
            SettingKind::Groups => {
                let list = split_values(to).map(|name| name.trim_matches('/')).collect::<Vec<_>>().join(", ");
                let missing = match GroupList::parse(&list) {
                    Ok(parsed) => !parsed.resolve(read, &realm.key)?.1.is_empty(),
                    Err(_) => true,
                };
                if missing {
                    return Ok(Err(SettingFormError { message: "settings-no-groups", ..error }));
                }
                list.into()
            }
            _ => to.clone().into(),
        };
        settings_fields.insert(setting.name.to_owned(), value);
    }
    patch.settings =
        serde_json::from_value(Value::Object(settings_fields)).map_err(|_| AbortError::corrupt("settings"))?;
    Ok(Ok(patch))
}

/// Returns the form error for a setting that the domain rejects.
pub(super) fn find_error(settings: &[RealmSetting], name: &str) -> Option<SettingFormError> {
    let setting = settings.iter().find(|setting| setting.name == name)?;
    Some(SettingFormError { field: setting.field(), message: setting.error_key() })
}
