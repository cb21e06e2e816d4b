//! Renders audit events as a table.

use serde_json::Value;

use crate::commands::OperatorContext;
use crate::commands::name_cache::{NameCache, ObjectKind};
use crate::table::{array_field, format_cell, render_columns};

/// Returns the kind of an event's object, from the first part of the event name.
fn object_kind(event_name: &str) -> ObjectKind {
    match event_name.split('.').next() {
        Some("group") => ObjectKind::Group,
        Some("client") => ObjectKind::Client,
        _ => ObjectKind::User,
    }
}

/// Returns a field that has one of two names. Events of the cluster's own chain use different field names from those of
/// a realm.
fn cell_or_fallback(event: &Value, key: &str, fallback: &str) -> String {
    if event.get(key).is_some() { format_cell(event, key) } else { format_cell(event, fallback) }
}

/// Returns the kind and ID of the event's actor.
fn actor(event: &Value) -> (String, String) {
    let actor = event.get("actor").unwrap_or(&Value::Null);
    (format_cell(actor, "kind"), format_cell(actor, "id"))
}

/// Returns the user that an event affects besides its object, such as the user who joined a group.
fn affected_user(event: &Value) -> Option<&str> {
    event.pointer("/changes/user")?.as_str()
}

/// Resolves the IDs in a realm's events to names. The cluster's own events contain no such IDs.
pub(super) async fn resolve_names(operator: &OperatorContext, realm: Option<&str>, page: &Value) -> NameCache {
    let Some(realm) = realm.filter(|_| operator.output.is_table()) else { return NameCache::default() };
    let referenced_ids = |record: &Value| {
        let event = record.get("event").unwrap_or(&Value::Null);
        let (kind, id) = actor(event);
        let kind = if kind == "client" { ObjectKind::Client } else { ObjectKind::User };
        let object = (object_kind(&format_cell(event, "what")), format_cell(event, "object"));
        [Some((kind, id)), Some(object), affected_user(event).map(|user| (ObjectKind::User, user.to_owned()))]
    };
    NameCache::fetch(operator, realm, array_field(page, "events").iter().flat_map(referenced_ids).flatten()).await
}

fn render_row(record: &Value, names: &NameCache, is_wide: bool) -> Vec<String> {
    let event = record.get("event").unwrap_or(&Value::Null);
    let job = event.pointer("/actor/job").and_then(Value::as_str);
    let actor_label = match actor(event) {
        (kind, id) if id == "-" => job.map_or_else(|| kind.clone(), |job| format!("{kind} {job}")),
        (kind, id) => format!("{kind} {}", names.name_or_id(&id)),
    };
    let object = cell_or_fallback(event, "object", "subject");
    let object_label = match affected_user(event) {
        Some(user) => format!("{}: {}", names.name_or_id(&object), names.name_or_id(user)),
        None => names.name_or_id(&object).to_owned(),
    };
    let mut row = vec![
        format_cell(record, "number"),
        format_cell(record, "at_ms"),
        actor_label,
        cell_or_fallback(event, "what", "action"),
        object_label,
    ];
    if is_wide {
        row.extend([format_cell(event, "address"), object, cell_or_fallback(event, "changes", "detail")]);
    }
    row
}

pub(super) fn render_table(page: &Value, names: &NameCache, is_wide: bool) -> String {
    let rows: Vec<_> = array_field(page, "events").iter().map(|record| render_row(record, names, is_wide)).collect();
    let headings = ["NUMBER", "TIME", "ACTOR", "EVENT", "TARGET", "IP ADDRESS", "ID", "DETAILS"];
    render_columns(headings.get(..if is_wide { 8 } else { 5 }).unwrap_or_default(), &rows)
}
