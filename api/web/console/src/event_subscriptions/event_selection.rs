//! The form fields that select a webhook's events. A form has room for only the common events as checkboxes; all others
//! are lines of one field.

use woad_http::Form;
use woad_identity::events::audit::{EventName, list_realm_event_names};
use woad_identity::text::to_single_line;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

use crate::panel::{checkbox_input, optional_input};

/// The hidden field of a form that has the checkboxes. Without it, an empty selection means all events.
const MARKER_FIELD: &str = "event-options";
pub(super) const ALL_EVENTS: &str = "all-events";
const ADDED_EVENT: &str = "added-event";
const OTHER_EVENTS: &str = "lines-events";

/// The message key of each category, and its events with their message keys.
const CATEGORIES: [(&str, [(&str, &str); 7]); 3] = [
    (
        "menu-users",
        [
            ("user.", "subscriptions-event-any"),
            ("user.create", "subscriptions-event-created"),
            ("user.update", "subscriptions-event-updated"),
            ("user.suspend", "subscriptions-event-suspended"),
            ("user.restore", "subscriptions-event-resumed"),
            ("user.expire", "subscriptions-event-expired"),
            ("user.delete", "subscriptions-event-deleted"),
        ],
    ),
    (
        "menu-groups",
        [
            ("group.", "subscriptions-event-any"),
            ("group.add_member", "subscriptions-event-joined"),
            ("group.remove_member", "subscriptions-event-left"),
            ("group.expire_member", "subscriptions-event-lapsed"),
            ("group.create", "subscriptions-event-created"),
            ("group.move", "subscriptions-event-moved"),
            ("group.delete", "subscriptions-event-deleted"),
        ],
    ),
    (
        "subscriptions-security",
        [
            ("session.start", "subscriptions-event-signed-in"),
            ("consent.give", "subscriptions-event-consent"),
            ("user.set_password", "subscriptions-event-password"),
            ("user.grant_app_role", "subscriptions-event-granted"),
            ("user.withdraw_app_role", "subscriptions-event-revoked"),
            ("client.rotate_secret", "subscriptions-event-secret"),
            ("token.revoke", "subscriptions-event-token"),
        ],
    ),
];

pub(super) struct EventCheckbox {
    /// The event's name, which is also the name of the field.
    pub(super) name: &'static str,
    pub(super) label: String,
    pub(super) is_checked: bool,
}

/// The content of `subscription_events.html`.
pub(super) struct EventSelection {
    pub(super) all: FormInput,
    pub(super) categories: Vec<(String, Vec<EventCheckbox>)>,
    pub(super) other_inputs: Vec<FormInput>,
    pub(super) has_others: bool,
}

fn common_events() -> impl Iterator<Item = &'static str> {
    CATEGORIES.into_iter().flat_map(|(_, events)| events).map(|(name, _)| name)
}

fn is_common(name: &str) -> bool {
    common_events().any(|common| common == name)
}

/// Returns the submitted names and prefixes. `user.*` is accepted for `user.`.
fn submitted_events(form: &Form) -> Vec<String> {
    let mut events: Vec<String> = common_events().filter(|name| form.has(name)).map(str::to_owned).collect();
    let texts = [OTHER_EVENTS, ADDED_EVENT].into_iter().filter_map(|field| form.get(field));
    for word in texts.flat_map(|text| text.split(|c: char| c.is_whitespace() || matches!(c, ',' | ';'))) {
        let name = word.to_lowercase().replace(".*", ".");
        if !name.is_empty() && !events.contains(&name) {
            events.push(name);
        }
    }
    events
}

impl EventSelection {
    /// Builds the fields from the submitted form, or else from the stored events, of which a new webhook has none.
    pub(super) fn new(lang: Lang, form: &Form, stored: Option<&[String]>) -> Self {
        let (selected, is_all) = if form.has(MARKER_FIELD) || form.has(OTHER_EVENTS) {
            (submitted_events(form), form.has(ALL_EVENTS))
        } else {
            (stored.unwrap_or_default().to_vec(), stored.is_some_and(<[String]>::is_empty))
        };
        let build_checkbox = |(name, key): (&'static str, &'static str)| EventCheckbox {
            name,
            label: lang.text(key),
            is_checked: selected.iter().any(|event| event == name),
        };
        let others: Vec<&str> = selected.iter().map(String::as_str).filter(|name| !is_common(name)).collect();
        let mut choices = vec![InputChoice::new("", "–")];
        choices.extend(
            list_realm_event_names()
                .into_iter()
                .filter(|name| !is_common(name))
                .map(|name| InputChoice::new(name, name)),
        );
        Self {
            all: FormInput {
                value: if is_all { "true".to_owned() } else { String::new() },
                ..checkbox_input(lang, ALL_EVENTS, ["subscriptions-all-events", "subscriptions-all-events-hint"])
            },
            categories: CATEGORIES.map(|(key, events)| (lang.text(key), Vec::from(events.map(build_checkbox)))).into(),
            other_inputs: vec![
                FormInput {
                    kind: InputKind::Select(choices),
                    ..optional_input(lang, ADDED_EVENT, ["subscriptions-add-event", ""], "")
                },
                optional_input(
                    lang,
                    OTHER_EVENTS,
                    ["subscriptions-other-events", "subscriptions-events-hint"],
                    others.join("\n"),
                ),
            ],
            has_others: !others.is_empty(),
        }
    }
}

/// Parses the selection, keeping the order of the stored events. An empty list means all events.
pub(super) fn parse(lang: Lang, form: &Form, stored: &[String]) -> Result<Vec<String>, FormErrors> {
    let mut events = submitted_events(form);
    if let Some(unknown) = events.iter().find(|name| EventName::parse(name).is_err()) {
        let message = lang.with("subscriptions-unknown-event", "name", to_single_line(unknown, 80));
        return Err(FormErrors::single(OTHER_EVENTS, message));
    }
    // Clearing the last checkbox must not send the whole audit log to the endpoint.
    if form.has(MARKER_FIELD) && form.has(ALL_EVENTS) != events.is_empty() {
        return Err(FormErrors::single(ALL_EVENTS, lang.text("subscriptions-choose-events")));
    }
    events.sort_by_key(|name| stored.iter().position(|other| other == name).unwrap_or(usize::MAX));
    Ok(events)
}
