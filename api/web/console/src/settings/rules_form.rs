//! The form for the acceptable use policy, and its conversion to a patch.

use woad_http::Form;
use woad_identity::rules::{Renewal, Rules, RulesError, RulesFault, RulesPatch};
use woad_identity::text::trimmed;
use woad_ui::faults::Faults;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::last_day::end_of;
use woad_ui::text::Lang;
use woad_ui::written::Written;

pub(super) const TEXT: &str = "lines-text";
const URL: &str = "url";
const DAYS: &str = "days";
/// The form field that decides what happens to existing signatures. `LAST_DAY` is the deadline for signing again.
const RENEWAL: &str = "renewal";
const LAST_DAY: &str = "last-day";

/// Builds the inputs for the stored fields, with their current values.
fn stored(lang: Lang, rules: Option<&Rules>) -> [Input; 3] {
    let (text, url) = rules.map_or(("", ""), |rules| (&rules.row.text, &rules.row.url));
    let days = rules.map_or(0, |rules| rules.terms.validity_days);
    let days = if days == 0 { String::new() } else { days.to_string() };
    [
        Input { typed: Typed::Lines, max: 48 * 1024, ..Input::stored(TEXT, lang.text("settings-rules-text"), text) },
        Input {
            typed: Typed::Line("url"),
            hint: lang.text("settings-rules-url-hint"),
            max: 2048,
            ..Input::stored(URL, lang.text("settings-rules-url"), url)
        },
        Input {
            typed: Typed::Line("numeric"),
            hint: lang.text("settings-rules-days-hint"),
            ..Input::stored(DAYS, lang.text("settings-rules-days"), &days)
        },
    ]
}

/// Builds all inputs, with the stored or the submitted values.
pub(super) fn inputs(lang: Lang, rules: Option<&Rules>, form: &Form, faults: &Faults) -> Vec<Input> {
    let stored = stored(lang, rules).map(|input| {
        let now = input.was.clone();
        let typed = input.typed_in(form);
        // A user who has seen the conflicting value may overwrite it.
        if faults.has(&typed.id) { Input { was: now, ..typed } } else { typed }
    });
    let choice = |value: &str, words: &str| Choice::new(value, lang.text(words));
    let mut choices = vec![choice("usual", "settings-rules-usual")];
    choices.extend(rules.map(|_| choice("stay", "settings-rules-stay")));
    choices.extend([choice("day", "settings-rules-by"), choice("now", "settings-rules-at-once")]);
    let new = |id: &str, label: &str| Input { required: false, ..Input::line(id, lang.text(label), "off") };
    let renewal =
        Input { typed: Typed::Radio(choices), value: "usual".to_owned(), ..new(RENEWAL, "settings-rules-renewal") };
    let renewal = if form.has(RENEWAL) { renewal.typed_in(form) } else { renewal };
    let last_day =
        Input { hint: lang.text("settings-rules-last-day-hint"), ..new(LAST_DAY, "settings-rules-last-day") };
    stored.into_iter().chain([renewal, last_day.typed_in(form)]).collect()
}

/// Builds the patch from the fields that the form changes.
///
/// # Errors
/// When a field is invalid or conflicts with a concurrent change.
pub(super) fn patch(lang: Lang, form: &Form, rules: Option<&Rules>) -> Result<RulesPatch, Faults> {
    let (mut patch, mut faults) = (RulesPatch::default(), Faults::none());
    for Input { id, value: now, .. } in stored(lang, rules) {
        let new = match Written::of(form, &id, &now) {
            Written::Same => continue,
            Written::Clash(theirs) => {
                faults.add(id, lang.with("field-clash", "theirs", theirs));
                continue;
            }
            Written::New(new) => new,
        };
        match id.as_str() {
            TEXT => patch.text = Some(new),
            URL => patch.url = Some(new),
            _ if new.is_empty() => patch.validity_days = Some(0),
            _ => match new.parse() {
                Ok(days) => patch.validity_days = Some(days),
                Err(_) => faults.add(DAYS, lang.text("settings-no-days")),
            },
        }
    }
    patch.renewal = match form.get(RENEWAL) {
        Some("stay") => Renewal::Stay,
        Some("now") => Renewal::AtOnce,
        Some("day") => {
            if let Some(end) = end_of(trimmed(form.get(LAST_DAY).unwrap_or_default())) {
                Renewal::By(end)
            } else {
                faults.add(LAST_DAY, lang.text("history-no-day"));
                Renewal::Usual
            }
        }
        _ => Renewal::Usual,
    };
    if faults.is_empty() { Ok(patch) } else { Err(faults) }
}

/// Converts a domain error to a form error on the field that caused it.
pub(super) fn refused(lang: Lang, error: RulesError) -> Faults {
    let (field, key) = match error {
        RulesError::TooEarly => (TEXT, "settings-rules-early"),
        RulesError::Fault(RulesFault::Text) => (TEXT, "settings-rules-long"),
        RulesError::None | RulesError::Fault(RulesFault::Nothing | RulesFault::Description) => {
            (TEXT, "settings-rules-nothing")
        }
        RulesError::Fault(RulesFault::Url) => (URL, "settings-no-page"),
        RulesError::Fault(RulesFault::Past) => (LAST_DAY, "settings-rules-past"),
        RulesError::Fault(RulesFault::Validity | RulesFault::NothingEnds | RulesFault::Reminders) => {
            (DAYS, "settings-no-days")
        }
    };
    Faults::one(field, lang.text(key))
}
