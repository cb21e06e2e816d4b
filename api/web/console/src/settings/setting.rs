//! Settings that a form asks for as they are stored.

use raft_store_core::{Abort, Read, Stored};
use serde_json::{Map, Value};
use woad_identity::access::Right;
use woad_identity::group::GroupWords;
use woad_identity::realm::{Realm, RealmPatch, Realms, SettingsPatch};
use woad_identity::references::with_group_names;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::text::Lang;

use super::sheet::{Change, Refused};

/// The organisation's name, which is no setting but is changed like one.
pub(super) const NAME: &str = "display_name";

/// See the module's documentation.
pub(super) struct Setting {
    /// Its name in the domain, and in the form.
    pub(super) name: &'static str,
    /// What it is called.
    pub(super) label: &'static str,
    /// What to know before typing; empty: nothing.
    pub(super) hint: &'static str,
    /// How it is typed.
    pub(super) kind: Kind,
}

/// How a setting is typed.
#[derive(Clone, Copy)]
pub(super) enum Kind {
    /// A line, with the keyboard for it.
    Line(&'static str),
    /// A number of days; nothing means zero.
    Days,
    /// Groups by their full names, between commas.
    Groups,
    /// One of these: the value, what it is called, and what it means.
    One(&'static [(&'static str, &'static str, &'static str)]),
    /// A language that mails can have.
    Language,
    /// A box to tick.
    Tick,
}

/// All settings of a realm by their names, as a form has them.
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
        // Nothing is said of what is not set.
        Some(Value::Number(number)) if number.as_u64() != Some(0) => number.to_string(),
        _ => String::new(),
    }
}

impl Setting {
    /// What is wrong with a value that the domain refuses.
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
                // One for which the organisation has texts of its own.
                let other =
                    (!now.is_empty() && !known.iter().any(|known| known.value == now)).then(|| Choice::new(now, now));
                let none = Choice::new("", lang.text("settings-no-language"));
                Typed::Select([none].into_iter().chain(known).chain(other).collect())
            }
        }
    }
}

/// The right that it takes to change these settings.
pub(super) fn right(realm: &Stored<Realms>, settings: &[Setting]) -> Result<Right, Abort> {
    let mut all = stored(&realm.row)?;
    all.retain(|name, _| name != NAME && settings.iter().any(|setting| setting.name == name));
    let named: SettingsPatch = serde_json::from_value(Value::Object(all)).map_err(|_| Abort::corrupt("settings"))?;
    Ok(named.right())
}

/// The fields for these settings, with what is stored.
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

/// What is to be changed of the realm.
///
/// # Errors
/// Inner: the field whose value is none, and what is to be said of it.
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

/// What is to be said of a setting that the domain refuses.
pub(super) fn fault(settings: &[Setting], name: &str) -> Option<Refused> {
    let setting = settings.iter().find(|setting| setting.name == name)?;
    Some(Refused { field: name.to_owned(), message: setting.fault() })
}
