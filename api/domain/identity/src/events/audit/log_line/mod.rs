//! Formats audit events as log lines: the fields of INDIGO IAM's audit log in its order, followed by Woad's own.
//!
//! A chain stores no user names, so that deleting a user removes their name everywhere. A log line contains the names
//! that INDIGO IAM's does. They are looked up while the transaction is evaluated, because a deleted user has no name
//! after the commit. These reads are unguarded, so that logging never causes a conflict.

mod name_resolver;
mod types;

use raft_store_core::{EvaluatedTx, Read, Revision, Timestamp};
use serde_json::{Map, Value, json};
use time::OffsetDateTime;
use time::macros::format_description;

use crate::events::event::AuditEventBody;
use crate::ids::{GroupId, RealmId, UserId};
use name_resolver::NameResolver;
use types::{EventFields, EventType};

pub(super) use types::is_known;
pub use types::list_realm_event_names;

/// The principal that INDIGO IAM logs when no user is authenticated.
const UNKNOWN_PRINCIPAL: &str = "<unknown>";

/// The log line for an event of a transaction that is not committed yet.
#[derive(Debug)]
pub struct AuditLogLine(Map<String, Value>);

impl AuditLogLine {
    /// Serializes the line as JSON, without a line break. `commit` is the revision of the transaction, which is also
    /// the event's `index` in its chain.
    #[must_use]
    pub fn into_json(mut self, commit: Revision) -> String {
        self.0.insert("index".to_owned(), commit.0.into());
        Value::Object(self.0).to_string()
    }
}

/// Builds the log lines for the events that a transaction is about to write. A name that cannot be read is omitted.
#[must_use]
pub fn build_log_lines(evaluated: EvaluatedTx<'_, '_>) -> Vec<AuditLogLine> {
    let now = evaluated.before().now();
    let to_line = |(chain, body)| Some(build_line(evaluated, chain, &serde_json::from_slice(body).ok()?, now));
    evaluated.events().filter_map(to_line).collect()
}

fn build_line(evaluated: EvaluatedTx<'_, '_>, chain: &str, body: &AuditEventBody<'_>, now: Timestamp) -> AuditLogLine {
    let names = NameResolver::new(evaluated, RealmId::parse(chain).ok());
    let event_type = types::find(&body.event_name, body.changes.get("kind").and_then(Value::as_str));
    let user = (body.actor.kind == "user").then(|| names.user_name(&body.actor.id)).flatten();
    let principal =
        user.as_deref().or((!body.actor.id.is_empty()).then_some(&body.actor.id)).unwrap_or(UNKNOWN_PRINCIPAL);
    let specific = event_fields(&names, event_type, body, principal);
    let mut line = Map::new();
    let mut add = |name: &str, value: Value| drop(line.insert(name.to_owned(), value));
    add("@type", event_type.name.into());
    add("timestamp", format_timestamp(now).into());
    add("category", event_type.category.into());
    add("principal", principal.into());
    add("message", render_message(event_type, body, &specific).into());
    for (name, value) in specific {
        add(name, value);
    }
    add("source", (&*body.event_name).into());
    // Log stores need one type per field: the store's own events have text here, all others an object.
    let changes = if body.changes.is_string() { "detail" } else { "changes" };
    let woad_fields = [
        ("realm", json!(chain)),
        ("actor", json!(body.actor)),
        ("address", json!(body.ip)),
        ("request_id", json!(body.request)),
        ("object", json!(body.object)),
        ("at_ms", json!(now.0)),
        (changes, body.changes.clone()),
    ];
    for (name, value) in woad_fields.into_iter().filter(|(_, value)| !value.is_null() && value != "") {
        add(name, value);
    }
    AuditLogLine(line)
}

/// Formats a timestamp in RFC 3339 form, like all other log lines.
fn format_timestamp(timestamp: Timestamp) -> String {
    let format = format_description!("[year]-[month]-[day]T[hour]:[minute]:[second].[subsecond digits:3]Z");
    let date_time = OffsetDateTime::from_unix_timestamp_nanos(i128::from(timestamp.0) * 1_000_000);
    date_time.ok().and_then(|date_time| date_time.format(format).ok()).unwrap_or_default()
}

/// Returns the fields that are specific to the event's type.
fn event_fields(
    names: &NameResolver<'_, '_>,
    event_type: &EventType,
    body: &AuditEventBody<'_>,
    principal: &str,
) -> Vec<(&'static str, Value)> {
    let detail = |member| body.changes.get(member).unwrap_or(&Value::Null);
    let account_field = |id: &str| UserId::parse(id).ok().map(|id| ("account", names.account(id)));
    let object_account_field = || account_field(&body.object);
    let detail_account_field = |member| account_field(detail(member).as_str()?);
    let group_field = || GroupId::parse(&body.object).ok().map(|id| ("group", names.group(id)));
    let client_field = || Some(("client", names.client(&body.object)));
    let field = |name, value| Some((name, value));
    let fields = match event_type.fields {
        EventFields::None => [None, None, None],
        EventFields::Account => [object_account_field(), None, None],
        EventFields::TokenUser => {
            // The subject of a client's own token is the client, not a user.
            let user_id = [detail("user"), detail("sub")].into_iter().find_map(Value::as_str);
            [user_id.filter(|id| names.user_name(id).is_some()).and_then(account_field), None, None]
        }
        EventFields::Replaced => {
            [object_account_field(), field("previousAccount", names.previous_account(&body.object)), None]
        }
        EventFields::EndTime => {
            [object_account_field(), field("previousEndTime", names.previous_end_time(&body.object)), None]
        }
        EventFields::Authority => [object_account_field(), field("authority", detail("authority").clone()), None],
        EventFields::Updater(updater) => [object_account_field(), field("updaterType", updater.into()), None],
        EventFields::Membership(updater) => {
            [detail_account_field("user"), field("updaterType", updater.into()), group_field()]
        }
        EventFields::Group => [group_field(), None, None],
        EventFields::Manager => [group_field(), detail_account_field("user"), None],
        EventFields::Client => [client_field(), None, None],
        EventFields::Owner => [detail_account_field("owner"), client_field(), None],
        EventFields::Policy => [field("policy", names.policy(&body.object)), None, None],
        EventFields::SignIn => {
            let details = json!({ "remoteAddress": body.ip, "sessionId": detail("session") });
            // Spring Security's event name for a form login.
            let spring = "InteractiveAuthenticationSuccessEvent";
            let event = json!({ "principal": principal, "type": spring, "details": details });
            [field("sourceEvent", event), object_account_field(), None]
        }
    };
    fields.into_iter().flatten().collect()
}

/// Fills in the names in the event type's message template.
fn render_message(event_type: &EventType, body: &AuditEventBody<'_>, specific: &[(&'static str, Value)]) -> String {
    let display_name = |field: &str| {
        let value = specific.iter().find(|(name, _)| *name == field).map(|(_, value)| value);
        // Fall back to the ID if the name no longer exists.
        value
            .and_then(|value| ["name", "uuid"].iter().find_map(|part| value.get(part)?.as_str()))
            .unwrap_or(UNKNOWN_PRINCIPAL)
    };
    // Only the template is scanned for placeholders, so a name that contains braces is left unchanged.
    let mut out = String::new();
    for part in event_type.message.split_inclusive('}') {
        let (before, placeholder) = part.split_once('{').unwrap_or((part, ""));
        out.push_str(before);
        out.push_str(match placeholder {
            "account}" => display_name("account"),
            "group}" => display_name("group"),
            "object}" => &body.object,
            "event}" => &body.event_name,
            _ => "",
        });
    }
    out
}

#[cfg(test)]
mod tests;
