//! Renders audit events as a table.

use serde_json::Value;

use crate::commands::Operator;
use crate::commands::names::{Kind, Names};
use crate::table::{cell, columns, list};

/// Returns the kind of an event's object, from the first part of the event name.
fn kind_of(what: &str) -> Kind {
    match what.split('.').next() {
        Some("group") => Kind::Group,
        Some("client") => Kind::Client,
        _ => Kind::User,
    }
}

/// Returns a field that has one of two names. Events of the cluster's own chain use different field names from those of
/// a realm.
fn either(event: &Value, one: &str, other: &str) -> String {
    if event.get(one).is_some() { cell(event, one) } else { cell(event, other) }
}

/// Returns the kind and ID of the event's actor.
fn actor(event: &Value) -> (String, String) {
    let actor = event.get("actor").unwrap_or(&Value::Null);
    (cell(actor, "kind"), cell(actor, "id"))
}

/// Returns the user that an event affects besides its object, such as the user who joined a group.
fn other(event: &Value) -> Option<&str> {
    event.pointer("/changes/user")?.as_str()
}

/// Resolves the IDs in a realm's events to names. The cluster's own events contain no such IDs.
pub(super) async fn names(operator: &Operator, realm: Option<&str>, page: &Value) -> Names {
    let Some(realm) = realm.filter(|_| operator.output.is_table()) else { return Names::default() };
    let of = |record: &Value| {
        let event = record.get("event").unwrap_or(&Value::Null);
        let (kind, id) = actor(event);
        let kind = if kind == "client" { Kind::Client } else { Kind::User };
        let object = (kind_of(&cell(event, "what")), cell(event, "object"));
        [Some((kind, id)), Some(object), other(event).map(|user| (Kind::User, user.to_owned()))]
    };
    Names::find(operator, realm, list(page, "events").iter().flat_map(of).flatten()).await
}

fn row(record: &Value, names: &Names, is_wide: bool) -> Vec<String> {
    let event = record.get("event").unwrap_or(&Value::Null);
    let job = event.pointer("/actor/job").and_then(Value::as_str);
    let by = match actor(event) {
        (kind, id) if id == "-" => job.map_or_else(|| kind.clone(), |job| format!("{kind} {job}")),
        (kind, id) => format!("{kind} {}", names.of(&id)),
    };
    let object = either(event, "object", "subject");
    let about = match other(event) {
        Some(user) => format!("{}: {}", names.of(&object), names.of(user)),
        None => names.of(&object).to_owned(),
    };
    let mut row = vec![cell(record, "number"), cell(record, "at_ms"), by, either(event, "what", "action"), about];
    if is_wide {
        row.extend([cell(event, "address"), object, either(event, "changes", "detail")]);
    }
    row
}

pub(super) fn table(page: &Value, names: &Names, is_wide: bool) -> String {
    let rows: Vec<_> = list(page, "events").iter().map(|record| row(record, names, is_wide)).collect();
    let headings = ["NUMBER", "AT", "WHO", "WHAT", "ON", "FROM", "ID", "DETAILS"];
    columns(headings.get(..if is_wide { 8 } else { 5 }).unwrap_or_default(), &rows)
}
