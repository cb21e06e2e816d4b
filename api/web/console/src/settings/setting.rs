//! Realm settings that map directly to a form input.

use raft_store_core::{Abort, Read, Stored};
use serde_json::{Map, Value};
use woad_identity::access::Right;
use woad_identity::group::GroupWords;
use woad_identity::realm::{Realm, RealmPatch, Realms, SettingsPatch};
use woad_identity::references::with_group_names;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::text::Lang;

use super::sheet::{Change, Refused};

/// The organisation's name, which is not a setting but is edited like one.
pub(super) const NAME: &str = "display_name";

/// A realm setting and its form input.
pub(super) struct Setting {
    /// The setting's name, both in the domain and in the form.
    pub(super) name: &'static str,
    /// The message key for the label.
    pub(super) label: &'static str,
    /// The message key for the hint; empty if there is none.
    pub(super) hint: &'static str,
    /// The kind of input.
    pub(super) kind: Kind,
}

/// The kind of input used to enter a setting.
#[derive(Clone, Copy)]
pub(super) enum Kind {
    /// A single line, with its input mode.
    Line(&'static str),
    /// A number of days. Empty means zero.
    Days,
    /// A comma-separated list of full group names.
    Groups,
    /// One of these values, each with the message keys for its label and hint.
    One(&'static [(&'static str, &'static str, &'static str)]),
    /// A language for emails.
    Language,
    /// A checkbox.
    Tick,
}

/// Returns all settings of a realm, keyed by their form names.
fn stored(realm: &Realm) -> Result<Map<String, Value>, Abort> {
    let all = serde_json::to_value(SettingsPatch::from(&realm.settings()?));
    let Ok(Value::Object(mut all)) = all else { return Err(Abort::corrupt("settings")) };
    all.insert(NAME.to_owned(), realm.display_name.clone().into());
    Ok(all)
}

fn text(value: Option<&Value>) -> String {
    match value {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Bool(true)) => "true".to_owned(),
        // Zero means unset and is shown as an empty field.
        Some(Value::Number(number)) if number.as_u64() != Some(0) => number.to_string(),
        _ => String::new(),
    }
}

impl Setting {
    /// Returns the message key for a value that the domain rejects.
    fn fault(&self) -> &'static str {
        match self.kind {
            Kind::Line("email") => "settings-no-mail",
            Kind::Line("url") => "settings-no-page",
            Kind::Days => "settings-no-days",
            Kind::Groups => "settings-no-groups",
            Kind::Line(_) | Kind::One(_) | Kind::Language | Kind::Tick => "register-wrong",
        }
    }

    fn typed(&self, lang: Lang, now: &str) -> Typed {
        match self.kind {
            Kind::Line(mode) => Typed::Line(mode),
            Kind::Tick => Typed::Tick,
            Kind::Days => Typed::Line("numeric"),
            Kind::Groups => Typed::Line("text"),
            Kind::One(all) => {
                let choice = |(value, words, hint): &(&str, &str, &str)| Choice {
                    hint: lang.text(hint),
                    ..Choice::new(*value, lang.text(words))
                };
                Typed::Radio(all.iter().map(choice).collect())
            }
            Kind::Language => {
                let known = Lang::ALL.map(|known| Choice::new(known.tag(), known.name()));
                // Keep a language for which the organisation has its own templates.
                let other =
                    (!now.is_empty() && !known.iter().any(|known| known.value == now)).then(|| Choice::new(now, now));
                let none = Choice::new("", lang.text("settings-no-language"));
                Typed::Select([none].into_iter().chain(known).chain(other).collect())
            }
        }
    }
}

/// Returns the permission needed to change these settings.
pub(super) fn right(realm: &Stored<Realms>, settings: &[Setting]) -> Result<Right, Abort> {
    let mut all = stored(&realm.row)?;
    all.retain(|name, _| name != NAME && settings.iter().any(|setting| setting.name == name));
    let named: SettingsPatch = serde_json::from_value(Value::Object(all)).map_err(|_| Abort::corrupt("settings"))?;
    Ok(named.right())
}

/// Builds the inputs for these settings, with their stored values.
pub(super) fn inputs(
    lang: Lang,
    read: &impl Read,
    realm: &Stored<Realms>,
    settings: &[Setting],
) -> Result<Vec<Input>, Abort> {
    let all = stored(&with_group_names(read, realm)?)?;
    let input = |setting: &Setting| {
        let now = text(all.get(setting.name));
        Input {
            typed: setting.typed(lang, &now),
            hint: if setting.hint.is_empty() { String::new() } else { lang.text(setting.hint) },
            max: 4096,
            ..Input::stored(setting.name, lang.text(setting.label), &now)
        }
    };
    Ok(settings.iter().map(input).collect())
}

/// Builds the realm patch for these changes.
///
/// # Errors
/// The inner error names the field with an invalid value, and the message key.
pub(super) fn patch(
    read: &impl Read,
    realm: &Stored<Realms>,
    settings: &[Setting],
    changes: &[Change],
) -> Result<Result<RealmPatch, Refused>, Abort> {
    let (mut patch, mut all) = (RealmPatch::default(), Map::new());
    for Change { field, to, .. } in changes {
        let Some(setting) = settings.iter().find(|setting| setting.name == field) else { continue };
        let refused = Refused { field: field.clone(), message: setting.fault() };
        let value = match setting.kind {
            _ if setting.name == NAME => {
                patch.display_name = Some(to.clone());
                continue;
            }
            Kind::Tick => (!to.is_empty()).into(),
            Kind::Days if to.is_empty() => 0.into(),
            Kind::Days => match to.parse::<u32>() {
                Ok(days) => days.into(),
                Err(_) => return Ok(Err(refused)),
            },
            Kind::Groups => {
                let missing = match GroupWords::parse(to) {
                    Ok(words) => !words.find(read, &realm.key)?.1.is_empty(),
                    Err(_) => true,
                };
                if missing {
                    return Ok(Err(refused));
                }
                to.clone().into()
            }
            _ => to.clone().into(),
        };
        all.insert(field.clone(), value);
    }
    patch.settings = serde_json::from_value(Value::Object(all)).map_err(|_| Abort::corrupt("settings"))?;
    Ok(Ok(patch))
}

/// Returns the form error for a setting that the domain rejects.
pub(super) fn fault(settings: &[Setting], name: &str) -> Option<Refused> {
    let setting = settings.iter().find(|setting| setting.name == name)?;
    Some(Refused { field: name.to_owned(), message: setting.fault() })
}
