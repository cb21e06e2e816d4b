//! Renders identity sources, previews and synchronisation reports as text.

use std::fmt::Write as _;

use serde_json::{Map, Value};
use woad_settings::idm::{SETTINGS, Type};

use crate::table::{cell, columns, fields, is, list, printable, rows};

fn warning(one: &Value) -> String {
    let ends = cell(one, "ends_ms");
    match cell(one, "what").as_str() {
        "secret_ends" => format!("its secret expires {ends}"),
        "certificate_ends" => format!("its certificate expires {ends}"),
        "key_ends" => format!("its last SCIM key expires {ends}"),
        "no_key" => "it has no SCIM key".to_owned(),
        "waiting" => format!("{0} users are missing: woadctl idm sync --suspend-up-to {0}", cell(one, "people")),
        "metadata_failed" => "its metadata could not be loaded".to_owned(),
        _ => "it could not be read".to_owned(),
    }
}

fn warnings(manager: &Value) -> String {
    list(manager, "attention").iter().map(warning).collect::<Vec<_>>().join("; ")
}

pub(super) fn all(answer: &Value) -> String {
    let row = |one: &Value| {
        ["id", "name", "kind", "enabled"].iter().map(|name| cell(one, name)).chain([warnings(one)]).collect()
    };
    let rows: Vec<Vec<String>> = list(answer, "identity_managers").iter().map(row).collect();
    columns(&["ID", "NAME", "KIND", "ENABLED", "ATTENTION"], &rows)
}

pub(super) fn one(manager: &Value) -> String {
    let mut shown: Map<String, Value> = manager.as_object().cloned().unwrap_or_default();
    shown.insert("attention".to_owned(), warnings(manager).into());
    for setting in SETTINGS {
        let text = manager.get("settings").and_then(|all| all.get(setting.name)?.as_str()).unwrap_or_default();
        let is_set = list(manager, "secrets").iter().any(|name| name == setting.name)
            || (matches!(setting.value, Type::Pem | Type::Xml) && !text.is_empty());
        shown
            .insert(setting.name.to_owned(), if is_set { "(set)".to_owned() } else { text.replace('\n', "; ") }.into());
    }
    let own = [
        ("id", "id"),
        ("kind", "kind"),
        ("attention", "attention"),
        ("redirect URI", "redirect_uri"),
        ("metadata URL", "metadata_url"),
        ("SCIM URL", "scim_url"),
    ];
    let names: Vec<(&str, &str)> =
        own.into_iter().chain(SETTINGS.iter().map(|setting| (setting.name, setting.name))).collect();
    let mut out = fields(&shown.into(), &names);
    if !list(manager, "keys").is_empty() {
        let keys = rows(manager, "keys", &["id", "created_ms", "ends_ms", "used_ms"]);
        let _ = write!(out, "\n{}", columns(&["SCIM KEY", "CREATED", "ENDS", "USED"], &keys));
    }
    if let Some(sync) = manager.get("sync").filter(|sync| !list(sync, "feeds").is_empty()) {
        let feeds = rows(sync, "feeds", &["url", "institutes", "valid_until_ms"]);
        let _ = write!(out, "\n{}", columns(&["METADATA", "INSTITUTES", "VALID UNTIL"], &feeds));
    }
    if let Some(last) = manager.pointer("/sync/last").filter(|last| !last.is_null()) {
        let _ = write!(out, "\n{}", report(last, is_saml(manager)));
    }
    out
}

pub(super) fn is_saml(manager: &Value) -> bool {
    cell(manager, "kind") == "saml"
}

pub(super) fn report(report: &Value, of_metadata: bool) -> String {
    let institutes = [
        (if is(report, "dry_run") { "dry run ended" } else { "last change" }, "ended_ms"),
        ("failed", "fault"),
        ("institutes", "read"),
        ("new", "created"),
        ("changed", "changed"),
        ("removed", "removed"),
        ("skipped", "left_out"),
    ];
    let counts = [
        (if is(report, "dry_run") { "dry run ended" } else { "last sync" }, "ended_ms"),
        ("failed", "fault"),
        ("users listed", "read"),
        ("created", "created"),
        ("changed", "changed"),
        ("moved here", "moved"),
        ("suspended", "suspended"),
        ("skipped", "left_out"),
        ("missing, not suspended", "waiting"),
    ];
    let more = Some(cell(report, "more_notes")).filter(|more| more != "0").map(|more| format!("and {more} more\n"));
    fields(report, if of_metadata { &institutes } else { &counts }) + &notes(report) + &more.unwrap_or_default()
}

fn notes(of: &Value) -> String {
    list(of, "notes").iter().filter_map(Value::as_str).map(|note| printable(note) + "\n").collect()
}

pub(super) fn findings(found: &Value) -> String {
    let more = if is(found, "more") { "there are more entries than this first page\n" } else { "" };
    format!("connection successful\n{}{more}", fields(found, &[("people", "people"), ("groups", "groups")]))
}

pub(super) fn preview(preview: &Value) -> String {
    let said = preview.get("said").unwrap_or(&Value::Null);
    let said: Vec<_> =
        said.as_object().into_iter().flatten().map(|(name, _)| vec![printable(name), cell(said, name)]).collect();
    let of = |when: &str, name: &str| cell(preview.get(when).unwrap_or(&Value::Null), name);
    let names = ["user_name", "name", "email", "active", "attributes", "groups"];
    let account = names.map(|name| vec![name.replace('_', " "), of("before", name), of("after", name)]);
    let (said, account) = (columns(&["SOURCE ATTRIBUTE", "VALUE"], &said), columns(&["ACCOUNT", "NOW", "THEN"], &account));
    format!("{said}\n{account}\n{}{}", fields(preview, &[("outcome", "outcome")]), notes(preview))
}
