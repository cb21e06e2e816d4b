//! The audit log filter, parsed from the query string.

use raft_store_core::{Abort, Timestamp, View};
use woad_http::page::PageFault;
use woad_identity::UserId;
use woad_identity::access::{Right, Seen};
use woad_identity::audit::{EventName, Search};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::Input;
use woad_ui::last_day::end_of;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

const DAY_MS: u64 = 24 * 3600 * 1000;

/// The parameter for the user that an event concerns.
const PERSON: &str = "person";
/// The parameter for the actor.
const BY: &str = "by";
const SINCE: &str = "since";
const UNTIL: &str = "until";
/// The parameter for an event name or a name prefix.
pub(super) const KIND: &str = "kind";

/// The criteria that select audit events.
#[derive(Default)]
pub(super) struct Filter {
    person: Option<UserId>,
    actor: Option<String>,
    event: Option<EventName>,
    since: Option<Timestamp>,
    until: Option<Timestamp>,
    /// The errors for criteria that could not be parsed or resolved.
    pub(super) faults: Faults,
}

/// Finds a user by ID, username or email address. A deleted user can be found only by ID.
fn who(seen: Seen<'_, View<'_>>, text: &str) -> Result<Option<UserId>, Abort> {
    if let Ok(id) = UserId::parse(text) {
        return Ok(Some(id));
    }
    if let Some(user) = seen.user_by_name(text)? {
        return Ok(Some(user.key.1));
    }
    Ok(match seen.users_by_email(text)?.as_slice() {
        [user] => Some(user.key.1),
        _ => None,
    })
}

impl Filter {
    /// Parses the filter from the query string.
    ///
    /// # Errors
    /// Returns an error page if the caller may not read the audit log or the event name is invalid.
    pub(super) async fn of(visitor: &Visitor) -> Result<Self, PageError> {
        let lang = visitor.lang();
        let event = match visitor.asked(KIND) {
            "" => None,
            name => Some(EventName::parse(name).map_err(|_| visitor.visit.fail(PageFault::BadRequest))?),
        };
        let filter = visitor.read(|view| {
            let seen = visitor.see(view, Right::ReadHistory)?;
            let mut filter = Self { event: event.clone(), ..Self::default() };
            let (person, by) = (visitor.asked(PERSON), visitor.asked(BY));
            if !person.is_empty() {
                filter.person = who(seen, person)?;
                if filter.person.is_none() {
                    filter.faults.add(PERSON, lang.text("history-nobody"));
                }
            }
            if !by.is_empty() {
                // Actors are not always users.
                filter.actor = Some(who(seen, by)?.map_or_else(|| by.to_owned(), |id| id.to_string()));
            }
            Ok(filter)
        });
        let mut filter = filter.await?;
        let mut day = |name: &'static str, before: u64| {
            let text = visitor.asked(name);
            let end = end_of(text);
            if end.is_none() && !text.is_empty() {
                filter.faults.add(name, lang.text("history-no-day"));
            }
            end.map(|end| Timestamp(end.saturating_sub(before)))
        };
        let (since, until) = (day(SINCE, DAY_MS), day(UNTIL, 0));
        Ok(Self { since, until, ..filter })
    }

    /// Builds the search for events older than `before`.
    pub(super) fn search(&self, before: Option<u64>, limit: usize) -> Search<'static> {
        Search {
            person: self.person,
            actor: self.actor.clone(),
            event: self.event.clone(),
            since: self.since,
            until: self.until,
            before,
            limit,
            ..Search::default()
        }
    }
}

/// Builds the inputs of the filter form.
pub(super) fn inputs(lang: Lang, visitor: &Visitor) -> Vec<Input> {
    let input = |id: &str, label: &str, hint: &str| Input {
        value: visitor.asked(id).to_owned(),
        hint: if hint.is_empty() { String::new() } else { lang.text(hint) },
        required: false,
        ..Input::line(id, lang.text(label), "off")
    };
    vec![
        input(PERSON, "history-person", "history-person-hint"),
        input(BY, "history-actor", "history-actor-hint"),
        input(SINCE, "history-since", "history-day-hint"),
        input(UNTIL, "history-until", ""),
    ]
}
