//! Formats audit events for display, such as "Mira Vogt joined atlas", and names their actors.
//!
//! The audit log stores only IDs, so names are looked up here, and only for the events that a page shows. Deleted users
//! and objects are shown by ID.

use askama::filters::Safe;
use fluent_bundle::FluentArgs;
use raft_store_core::audit::StoredEvent;
use raft_store_core::{Abort, View};
use serde_json::Value;
use woad_enrolment::group_request::called;
use woad_identity::access::Seen;
use woad_identity::audit::{Actor, Said};
use woad_identity::{ClientId, GroupId, UserId};
use woad_ui::client_words;
use woad_ui::html::{escaped, fill, isolated};
use woad_ui::text::Lang;

use super::sentences::SENTENCES;
use crate::applications::href;

/// An argument of an event's message. The string is the key in the event's details; if empty, the argument is the
/// event's object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    Person(&'static str),
    Group(&'static str),
    Client(&'static str),
    Role(&'static str),
    Text(&'static str),
}

impl Part {
    /// Returns the argument's name in the message, and the key in the event's details.
    const fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Person(detail) => ("person", detail),
            Self::Group(detail) => ("group", detail),
            Self::Client(detail) => ("client", detail),
            Self::Role(detail) => ("role", detail),
            Self::Text(detail) => ("text", detail),
        }
    }
}

/// A name with an optional link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Named {
    words: String,
    /// The link target; empty if there is none.
    href: String,
    /// Text that only screen readers announce, to distinguish namesakes.
    unseen: String,
}

impl Named {
    fn plain(words: impl Into<String>) -> Self {
        Self::link(words, String::new())
    }

    fn link(words: impl Into<String>, href: String) -> Self {
        Self { words: words.into(), href, unseen: String::new() }
    }

    fn html(&self) -> String {
        let words = isolated(&self.words);
        if self.href.is_empty() {
            return words;
        }
        let unseen = Some(&self.unseen).filter(|unseen| !unseen.is_empty());
        let unseen = unseen.map(|unseen| format!("<span class=\"unseen\"> {}</span>", escaped(unseen)));
        format!("<a href=\"{}\">{words}{}</a>", escaped(&self.href), unseen.unwrap_or_default())
    }
}

/// A message key with its arguments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Sentence {
    message: &'static str,
    names: Vec<(&'static str, Named)>,
}

impl Sentence {
    const fn bare(message: &'static str) -> Self {
        Self { message, names: Vec::new() }
    }

    /// Renders the message as HTML, with links.
    pub(super) fn html(&self, lang: Lang) -> Safe<String> {
        let names: Vec<_> = self.names.iter().map(|(name, named)| (*name, named.html())).collect();
        fill(lang, self.message, &names)
    }

    /// Renders the message as plain text, for the CSV export.
    pub(super) fn text(&self, lang: Lang) -> String {
        let mut args = FluentArgs::new();
        for (name, named) in &self.names {
            args.set(*name, named.words.as_str());
        }
        lang.format(self.message, &args)
    }
}

/// Formats audit events as localised messages.
pub(super) struct Words<'a, 'v> {
    pub(super) seen: Seen<'a, View<'v>>,
    pub(super) lang: Lang,
    /// The user who views the events, shown as "You".
    pub(super) reader: UserId,
}

impl Words<'_, '_> {
    /// Describes an event. `said` is `None` if the event's body was erased.
    pub(super) fn what(&self, said: Option<&Said<'_>>) -> Result<Sentence, Abort> {
        let Some(said) = said else { return Ok(Sentence::bare("history-erased")) };
        let kind = said.changes.get("kind").and_then(Value::as_str);
        let is_of = |event: &str| match event.split_once(' ') {
            Some((name, only)) => name == said.what && Some(only) == kind,
            None => event == said.what,
        };
        if let Some((_, message, parts)) = SENTENCES.iter().find(|(event, ..)| is_of(event)) {
            let names: Result<Option<Vec<_>>, Abort> = parts.iter().map(|part| self.part(*part, said)).collect();
            if let Some(names) = names? {
                return Ok(Sentence { message, names });
            }
        }
        let names = vec![("event", Named::plain(&*said.what)), ("object", Named::plain(&*said.object))];
        Ok(Sentence { message: "history-event", names })
    }

    /// Describes an event's actor.
    pub(super) fn by(&self, said: Option<&Said<'_>>) -> Result<Sentence, Abort> {
        let Some(Said { actor: Actor { kind, id, job, .. }, .. }) = said else {
            return Ok(Sentence::bare("history-by-unknown"));
        };
        let named = |message, named| Sentence { message, names: vec![("name", named)] };
        Ok(match kind.as_ref() {
            "user" if **id == self.reader.to_string() => Sentence::bare("history-by-you"),
            "user" => named("history-by", self.person(id)?),
            "client" => named("history-by", self.client(id)?),
            "operator" => named("history-by-operator", Named::plain(&**id)),
            "anonymous" => Sentence::bare("history-by-nobody"),
            _ => job
                .strip_prefix("idm:")
                .map_or(Sentence::bare("history-by-itself"), |id| named("history-by", Named::plain(id))),
        })
    }

    /// Resolves one message argument. Returns `None` if the event lacks that detail.
    fn part(&self, part: Part, said: &Said<'_>) -> Result<Option<(&'static str, Named)>, Abort> {
        let (name, detail) = part.names();
        let id = if detail.is_empty() { Some(&*said.object) } else { said.changes.get(detail).and_then(Value::as_str) };
        let Some(id) = id else { return Ok(None) };
        let named = match part {
            Part::Person(_) => self.person(id)?,
            Part::Group(_) => self.group(id)?,
            Part::Client(_) => self.client(id)?,
            Part::Role(_) => self.role(id)?,
            Part::Text(_) => Named::plain(id),
        };
        Ok(Some((name, named)))
    }

    pub(super) fn person(&self, id: &str) -> Result<Named, Abort> {
        let found = UserId::parse(id).ok().map(|id| self.seen.user(id)).transpose()?.flatten();
        let Some(user) = found else { return Ok(Named::plain(id)) };
        let link = Named::link(called(&user.row), format!("/people/{id}"));
        Ok(Named { unseen: user.row.user_name, ..link })
    }

    fn group(&self, id: &str) -> Result<Named, Abort> {
        let found = GroupId::parse(id).ok().map(|id| self.seen.full_name(id)).transpose()?.flatten();
        Ok(found.map_or_else(|| Named::plain(id), |name| Named::link(name, format!("/groups/{id}"))))
    }

    fn client(&self, id: &str) -> Result<Named, Abort> {
        let found = ClientId::parse(id).ok().map(|id| self.seen.client(&id)).transpose()?.flatten();
        let Some(client) = found else { return Ok(Named::plain(id)) };
        Ok(Named { unseen: id.to_owned(), ..Named::link(client_words::name(&client), href(&client.key.1, "")) })
    }

    /// Returns the display name of a role as events record it: `auditor`, `manager:` followed by a group ID, or one of
    /// INDIGO IAM's two authority names.
    fn role(&self, role: &str) -> Result<Named, Abort> {
        let message = match role {
            "administrator" | "ROLE_ADMIN" => "history-role-administrator",
            "reader" | "ROLE_READER" => "history-role-reader",
            "auditor" => "history-role-auditor",
            "people-administrator" => "history-role-people",
            "client-administrator" => "history-role-clients",
            other => {
                let Some(group) = other.strip_prefix("manager:") else { return Ok(Named::plain(other)) };
                let group = self.group(group)?;
                return Ok(Named::plain(self.lang.with("history-role-manager", "group", group.words)));
            }
        };
        Ok(Named::plain(self.lang.text(message)))
    }
}

/// Parses an event's body. Returns `None` if it was erased.
pub(super) fn said(event: &StoredEvent) -> Option<Said<'_>> {
    serde_json::from_slice(&event.body).ok()
}

/// The name prefixes of events that result from everyday use and change nothing in the organisation.
const DAILY: [&str; 10] = [
    "session.",
    "sign_in.",
    "refused",
    "consent.",
    "device_code.",
    "code.",
    "refresh.",
    "token.",
    "link.",
    "rules.sign",
];

/// Returns whether an event changed the organisation or its users.
pub(super) fn is_change(what: &str) -> bool {
    !DAILY.iter().any(|beginning| what.starts_with(beginning))
}
