//! Formats audit events for display, such as "Mira Vogt joined atlas", and names their actors.
//!
//! The audit log stores only IDs, so names are looked up here, and only for the events that a page shows. Deleted users
//! and groups are shown by the beginning of their ID, and exported with their whole ID.

use askama::filters::Safe;
use fluent_bundle::FluentArgs;
use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, View};
use serde_json::Value;
use woad_enrolment::group_request::display_name;
use woad_identity::access::ReadAccess;
use woad_identity::events::audit::{AuditActor, AuditEventBody};
use woad_identity::{ClientId, GroupId, RecordKey as _, UserId};
use woad_ui::client_summary;
use woad_ui::html::{escape_text, isolate, message_with_html};
use woad_ui::i18n::Lang;

use super::messages::EVENT_MESSAGES;
use crate::clients::href;

/// An argument of an event's message. The string is the key in the event's details; if empty, the argument is the
/// event's object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MessageArg {
    User(&'static str),
    Group(&'static str),
    Client(&'static str),
    Role(&'static str),
    AppRole(&'static str),
    Text(&'static str),
}

impl MessageArg {
    /// Returns the argument's name in the message, and the key in the event's details.
    const fn keys(self) -> (&'static str, &'static str) {
        match self {
            Self::User(detail) => ("user", detail),
            Self::Group(detail) => ("group", detail),
            Self::Client(detail) => ("client", detail),
            Self::Role(detail) => ("role", detail),
            Self::AppRole(detail) | Self::Text(detail) => ("text", detail),
        }
    }
}

/// A name with an optional link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LinkedName {
    pub(super) text: String,
    /// The identifier that exports have in place of `text`.
    exported_id: Option<String>,
    /// The link target; empty if there is none.
    href: String,
    /// Text that only screen readers announce, to distinguish namesakes.
    screen_reader_text: String,
}

impl LinkedName {
    fn plain(label: impl Into<String>) -> Self {
        Self::link(label, String::new())
    }

    fn link(label: impl Into<String>, href: String) -> Self {
        Self { text: label.into(), exported_id: None, href, screen_reader_text: String::new() }
    }

    fn html(&self) -> String {
        let label = isolate(&self.text);
        if self.href.is_empty() {
            return label;
        }
        let hidden = Some(&self.screen_reader_text).filter(|hidden| !hidden.is_empty());
        let hidden = hidden.map(|hidden| format!("<span class=\"unseen\"> {}</span>", escape_text(hidden)));
        format!("<a href=\"{}\">{label}{}</a>", escape_text(&self.href), hidden.unwrap_or_default())
    }
}

/// A message key with its arguments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct EventMessage {
    pub(super) message: &'static str,
    pub(super) names: Vec<(&'static str, LinkedName)>,
}

impl EventMessage {
    const fn without_args(message: &'static str) -> Self {
        Self { message, names: Vec::new() }
    }

    /// Renders the message as HTML, with links.
    pub(super) fn html(&self, lang: Lang) -> Safe<String> {
        let names: Vec<_> = self.names.iter().map(|(name, linked)| (*name, linked.html())).collect();
        message_with_html(lang, self.message, &names)
    }

    /// Renders the message as plain text, for the CSV export.
    pub(super) fn text(&self, lang: Lang) -> String {
        let mut args = FluentArgs::new();
        for (name, linked) in &self.names {
            args.set(*name, linked.exported_id.as_ref().unwrap_or(&linked.text).as_str());
        }
        lang.format(self.message, &args)
    }
}

/// Formats audit events as localised messages.
pub(super) struct EventFormatter<'a, 'v> {
    pub(super) reader: ReadAccess<'a, View<'v>>,
    pub(super) lang: Lang,
    /// The user who views the events, shown as "You".
    pub(super) viewer: UserId,
}

impl EventFormatter<'_, '_> {
    /// Describes an event. `body` is `None` if the event's body was erased.
    pub(super) fn describe_event(&self, body: Option<&AuditEventBody<'_>>) -> Result<EventMessage, AbortError> {
        let Some(body) = body else { return Ok(EventMessage::without_args("audit-erased")) };
        let kind = body.changes.get("kind").and_then(Value::as_str);
        let is_match = |event: &str| match event.split_once(' ') {
            Some((name, only)) => name == body.event_name && Some(only) == kind,
            None => event == body.event_name,
        };
        if let Some((_, message, args)) = EVENT_MESSAGES.iter().find(|(event, ..)| is_match(event)) {
            let names: Result<Option<Vec<_>>, AbortError> =
                args.iter().map(|arg| self.resolve_arg(*arg, body)).collect();
            if let Some(names) = names? {
                return Ok(EventMessage { message, names });
            }
        }
        let names = vec![("event", LinkedName::plain(&*body.event_name)), ("object", LinkedName::plain(&*body.object))];
        Ok(EventMessage { message: "audit-event", names })
    }

    /// Describes an event's actor.
    pub(super) fn describe_actor(&self, body: Option<&AuditEventBody<'_>>) -> Result<EventMessage, AbortError> {
        let Some(AuditEventBody { actor: AuditActor { kind, id, job, .. }, .. }) = body else {
            return Ok(EventMessage::without_args("audit-by-unknown"));
        };
        let message_with_link = |message, linked| EventMessage { message, names: vec![("name", linked)] };
        Ok(match kind.as_ref() {
            "user" if **id == self.viewer.to_string() => EventMessage::without_args("audit-by-you"),
            "user" => message_with_link("audit-by", self.user_link(id)?),
            "client" => message_with_link("audit-by", self.client_link(id)?),
            "operator" => message_with_link("audit-by-operator", self.operator_name(id)),
            "anonymous" => EventMessage::without_args("audit-by-anonymous"),
            _ => job.strip_prefix("idm:").map_or(EventMessage::without_args("audit-by-itself"), |id| {
                message_with_link("audit-by", LinkedName::plain(id))
            }),
        })
    }

    /// Resolves one message argument. Returns `None` if the event lacks that detail.
    fn resolve_arg(
        &self,
        arg: MessageArg,
        body: &AuditEventBody<'_>,
    ) -> Result<Option<(&'static str, LinkedName)>, AbortError> {
        let (name, detail) = arg.keys();
        let id = if detail.is_empty() { Some(&*body.object) } else { body.changes.get(detail).and_then(Value::as_str) };
        let Some(id) = id else { return Ok(None) };
        let linked = match arg {
            MessageArg::User(_) => self.user_link(id)?,
            MessageArg::Group(_) => self.group_link(id)?,
            MessageArg::Client(_) => self.client_link(id)?,
            MessageArg::Role(_) => self.role_name(id)?,
            MessageArg::AppRole(_) => self.app_role_name(id)?,
            MessageArg::Text(_) => LinkedName::plain(id),
        };
        Ok(Some((name, linked)))
    }

    pub(super) fn user_link(&self, id: &str) -> Result<LinkedName, AbortError> {
        let found = UserId::parse(id).ok().map(|id| self.reader.user(id)).transpose()?.flatten();
        let Some(user) = found else {
            let href = UserId::parse(id).map_or_default(|id| format!("/history?person={id}"));
            return Ok(LinkedName { href, ..self.deleted_name("audit-deleted-user", id) });
        };
        let link = LinkedName::link(display_name(&user.row), format!("/people/{id}"));
        Ok(LinkedName { screen_reader_text: user.row.user_name, ..link })
    }

    fn group_link(&self, id: &str) -> Result<LinkedName, AbortError> {
        let found = GroupId::parse(id).ok().map(|id| self.reader.full_name(id)).transpose()?.flatten();
        Ok(found.map_or_else(
            || self.deleted_name("audit-deleted-group", id),
            |name| LinkedName::link(name, format!("/groups/{id}")),
        ))
    }

    pub(super) fn client_link(&self, id: &str) -> Result<LinkedName, AbortError> {
        let found = ClientId::parse(id).ok().map(|id| self.reader.client(&id)).transpose()?.flatten();
        let Some(client) = found else { return Ok(LinkedName::plain(id)) };
        Ok(LinkedName {
            screen_reader_text: id.to_owned(),
            ..LinkedName::link(client_summary::display_name(&client), href(client.client_id(), ""))
        })
    }

    /// Names a deleted user or group. Text that is no UUID, such as the mark of an erasure, is shown as it is.
    fn deleted_name(&self, key: &str, id: &str) -> LinkedName {
        let Some((start, _)) = id.split_once('-').filter(|_| UserId::parse(id).is_ok()) else {
            return LinkedName::plain(id);
        };
        LinkedName { exported_id: Some(id.to_owned()), ..LinkedName::plain(self.lang.with(key, "id", start)) }
    }

    /// Names an operator. Those who use a node's local socket are recorded by their Unix user ID.
    fn operator_name(&self, name: &str) -> LinkedName {
        let label = match name.strip_prefix("local:") {
            Some("0") => "root".to_owned(),
            Some(uid) => self.lang.with("audit-local-operator", "uid", uid),
            None => name.to_owned(),
        };
        LinkedName { exported_id: Some(name.to_owned()), ..LinkedName::plain(label) }
    }

    /// Names an application role with its client's name instead of the client ID.
    fn app_role_name(&self, role: &str) -> Result<LinkedName, AbortError> {
        let Some((client, name)) = role.rsplit_once('/') else { return Ok(LinkedName::plain(role)) };
        let link = self.client_link(client)?;
        Ok(LinkedName { text: format!("{}: {name}", link.text), exported_id: Some(role.to_owned()), ..link })
    }

    /// Returns the display name of a role as events record it: `auditor`, `manager:` followed by a group ID, or one of
    /// INDIGO IAM's two authority names.
    fn role_name(&self, role: &str) -> Result<LinkedName, AbortError> {
        let message_key = match role {
            "administrator" | "ROLE_ADMIN" => "audit-role-administrator",
            "reader" | "ROLE_READER" => "audit-role-reader",
            "auditor" => "audit-role-auditor",
            "people-administrator" => "audit-role-user-administrator",
            "client-administrator" => "audit-role-clients",
            other => {
                let Some(group) = other.strip_prefix("manager:") else { return Ok(LinkedName::plain(other)) };
                let group = self.group_link(group)?;
                return Ok(LinkedName::plain(self.lang.with("audit-role-manager", "group", group.text)));
            }
        };
        Ok(LinkedName::plain(self.lang.text(message_key)))
    }
}

/// Parses an event's body. Returns `None` if it was erased.
pub(super) fn parse_body(event: &StoredEvent) -> Option<AuditEventBody<'_>> {
    serde_json::from_slice(&event.body).ok()
}

/// The name prefixes of events that result from everyday use and change nothing in the organisation.
const ROUTINE_PREFIXES: [&str; 10] = [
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
pub(super) fn is_change(event_name: &str) -> bool {
    !ROUTINE_PREFIXES.iter().any(|prefix| event_name.starts_with(prefix))
}
