//! Formats audit events as log lines: the fields of INDIGO IAM's audit log in its order, followed by Woad's own.
//!
//! A chain stores no user names, so that deleting a user removes their name everywhere. A log line contains the names
//! that INDIGO IAM's does. They are looked up while the transaction is evaluated, because a deleted user has no name
//! after the commit. These reads are unguarded, so that logging never causes a conflict.

mod named;
mod types;

use raft_store_core::{Evaluated, Read, Revision, Timestamp};
use serde_json::{Map, Value, json};
use time::OffsetDateTime;
use time::macros::format_description;

use crate::event::Said;
use crate::ids::{GroupId, RealmId, UserId};
use named::Names;
use types::{EventType, Fields};

pub(super) use types::is_known;

/// The principal that INDIGO IAM logs when no user is authenticated.
const NOBODY: &str = "<unknown>";

/// The log line for an event of a transaction that is not committed yet.
#[derive(Debug)]
pub struct Line(Map<String, Value>);

impl Line {
    /// Serializes the line as JSON, without a line break. `commit` is the revision of the transaction, which is also
    /// the event's `index` in its chain.
    #[must_use]
    pub fn text(mut self, commit: Revision) -> String {
        self.0.insert("index".to_owned(), commit.0.into());
        Value::Object(self.0).to_string()
    }
}

/// Builds the log lines for the events that a transaction is about to write. A name that cannot be read is omitted.
#[must_use]
pub fn lines(evaluated: Evaluated<'_, '_>) -> Vec<Line> {
    let now = evaluated.before().now();
    let line = |(chain, body)| Some(line(evaluated, chain, &serde_json::from_slice(body).ok()?, now));
    evaluated.events().filter_map(line).collect()
}

fn line(evaluated: Evaluated<'_, '_>, chain: &str, said: &Said<'_>, now: Timestamp) -> Line {
    let names = Names::of(evaluated, RealmId::parse(chain).ok());
    let row = types::of(&said.what, said.changes.get("kind").and_then(Value::as_str));
    let user = (said.actor.kind == "user").then(|| names.user(&said.actor.id)).flatten();
    let principal = user.as_deref().or((!said.actor.id.is_empty()).then_some(&said.actor.id)).unwrap_or(NOBODY);
    let own = own_fields(&names, row, said, principal);
    let mut line = Map::new();
    let mut add = |name: &str, value: Value| drop(line.insert(name.to_owned(), value));
    add("@type", row.name.into());
    add("timestamp", moment(now).into());
    add("category", row.category.into());
    add("principal", principal.into());
    add("message", message(row, said, &own).into());
    for (name, value) in own {
        add(name, value);
    }
    add("source", (&*said.what).into());
    // Log stores need one type per field: the store's own events have text here, all others an object.
    let changes = if said.changes.is_string() { "detail" } else { "changes" };
    let ours = [
        ("realm", json!(chain)),
        ("actor", json!(said.actor)),
        ("address", json!(said.address)),
        ("request_id", json!(said.request)),
        ("object", json!(said.object)),
        ("at_ms", json!(now.0)),
        (changes, said.changes.clone()),
    ];
    for (name, value) in ours.into_iter().filter(|(_, value)| !value.is_null() && value != "") {
        add(name, value);
    }
    Line(line)
}

/// Formats a timestamp in RFC 3339 form, like all other log lines.
fn moment(at: Timestamp) -> String {
    let form = format_description!("[year]-[month]-[day]T[hour]:[minute]:[second].[subsecond digits:3]Z");
    let at = OffsetDateTime::from_unix_timestamp_nanos(i128::from(at.0) * 1_000_000);
    at.ok().and_then(|at| at.format(form).ok()).unwrap_or_default()
}

/// Returns the fields that are specific to the event's type.
fn own_fields(names: &Names<'_, '_>, row: &EventType, said: &Said<'_>, principal: &str) -> Vec<(&'static str, Value)> {
    let detail = |member| said.changes.get(member).unwrap_or(&Value::Null);
    let account = |id: &str| UserId::parse(id).ok().map(|id| ("account", names.account(id)));
    let about = || account(&said.object);
    let named = |member| account(detail(member).as_str()?);
    let group = || GroupId::parse(&said.object).ok().map(|id| ("group", names.group(id)));
    let client = || Some(("client", names.client(&said.object)));
    let field = |name, value| Some((name, value));
    let fields = match row.fields {
        Fields::None => [None, None, None],
        Fields::Account => [about(), None, None],
        Fields::Holder => {
            // The subject of a client's own token is the client, not a user.
            let person = [detail("user"), detail("sub")].into_iter().find_map(Value::as_str);
            [person.filter(|id| names.user(id).is_some()).and_then(account), None, None]
        }
        Fields::Replaced => [about(), field("previousAccount", names.previous_account(&said.object)), None],
        Fields::EndTime => [about(), field("previousEndTime", names.previous_end(&said.object)), None],
        Fields::Authority => [about(), field("authority", detail("authority").clone()), None],
        Fields::Updater(updater) => [about(), field("updaterType", updater.into()), None],
        Fields::Membership(updater) => [named("user"), field("updaterType", updater.into()), group()],
        Fields::Group => [group(), None, None],
        Fields::Manager => [group(), named("user"), None],
        Fields::Client => [client(), None, None],
        Fields::Owner => [named("owner"), client(), None],
        Fields::Policy => [field("policy", names.policy(&said.object)), None, None],
        Fields::SignIn => {
            let details = json!({ "remoteAddress": said.address, "sessionId": detail("session") });
            // Spring Security's event name for a form login.
            let spring = "InteractiveAuthenticationSuccessEvent";
            let event = json!({ "principal": principal, "type": spring, "details": details });
            [field("sourceEvent", event), about(), None]
        }
    };
    fields.into_iter().flatten().collect()
}

/// Fills in the names in the event type's message template.
fn message(row: &EventType, said: &Said<'_>, own: &[(&'static str, Value)]) -> String {
    let name = |field: &str| {
        let value = own.iter().find(|(name, _)| *name == field).map(|(_, value)| value);
        // Fall back to the id if the name no longer exists.
        value.and_then(|value| ["name", "uuid"].iter().find_map(|part| value.get(part)?.as_str())).unwrap_or(NOBODY)
    };
    // Only the template is scanned for placeholders, so a name that contains braces is left unchanged.
    let mut out = String::new();
    for part in row.message.split_inclusive('}') {
        let (before, place) = part.split_once('{').unwrap_or((part, ""));
        out.push_str(before);
        out.push_str(match place {
            "account}" => name("account"),
            "group}" => name("group"),
            "object}" => &said.object,
            "event}" => &said.what,
            _ => "",
        });
    }
    out
}

#[cfg(test)]
mod tests;
