//! Renders identity sources, previews and synchronisation reports as text.

use std::fmt::Write as _;

use serde_json::{Map, Value};
use woad_settings::source_setting::{SETTINGS, SettingType};

use crate::table::{array_field, extract_rows, format_cell, is_true, render_columns, render_key_values, sanitise_text};

fn format_warning(warning: &Value) -> String {
    let expires = format_cell(warning, "ends_ms");
    match format_cell(warning, "what").as_str() {
        "secret_ends" => format!("its secret expires {expires}"),
        "certificate_ends" => format!("its certificate expires {expires}"),
        "key_ends" => format!("its last SCIM key expires {expires}"),
        "email_conflict" => format!(
            "a new user got no account because their email address is taken ({}): see --equal-emails",
            format_cell(warning, "at_ms")
        ),
        "duplicate_identifier" => {
            "two accounts have the same SAML identifier: see woadctl report duplicate-identifiers".to_owned()
        }
        "own_certificate_expires" => {
            format!("Woad's certificate expires {}: see woadctl federation key", format_cell(warning, "expires_ms"))
        }
        "signer_certificate_expires" => {
            format!("the certificate that signs its metadata expires {}", format_cell(warning, "expires_ms"))
        }
        "unknown_idp" => format!(
            "line {} of {} names an identity provider that is not in the metadata",
            format_cell(warning, "line"),
            format_cell(warning, "setting")
        ),
        "no_key" => "no SCIM key has been created".to_owned(),
        "waiting" => {
            format!("{0} users are missing: woadctl source sync --suspend-up-to {0}", format_cell(warning, "people"))
        }
        "metadata_ends" => format!("its metadata expires {expires}, and no newer version has been loaded"),
        "metadata_failed" => "its metadata could not be loaded".to_owned(),
        _ => "the source could not be read".to_owned(),
    }
}

fn format_warnings(source: &Value) -> String {
    array_field(source, "attention").iter().map(format_warning).collect::<Vec<_>>().join("; ")
}

pub(super) fn render_list(response: &Value) -> String {
    let build_row = |source: &Value| {
        ["id", "name", "kind", "enabled"]
            .iter()
            .map(|name| format_cell(source, name))
            .chain([format_warnings(source)])
            .collect()
    };
    let rows: Vec<Vec<String>> = array_field(response, "identity_managers").iter().map(build_row).collect();
    render_columns(&["ID", "NAME", "KIND", "ENABLED", "WARNINGS"], &rows)
}

pub(super) fn render_source(source: &Value) -> String {
    let mut view: Map<String, Value> = source.as_object().cloned().unwrap_or_default();
    view.insert("attention".to_owned(), format_warnings(source).into());
    for setting in SETTINGS {
        let text = source.get("settings").and_then(|map| map.get(setting.name)?.as_str()).unwrap_or_default();
        let is_set = array_field(source, "secrets").iter().any(|name| name == setting.name)
            || (matches!(setting.value_type, SettingType::Pem | SettingType::Xml) && !text.is_empty());
        view.insert(setting.name.to_owned(), if is_set { "(set)".to_owned() } else { text.replace('\n', "; ") }.into());
    }
    let common_fields = [
        ("id", "id"),
        ("kind", "kind"),
        ("warnings", "attention"),
        ("redirect URI", "redirect_uri"),
        ("metadata URL", "metadata_url"),
        ("SCIM URL", "scim_url"),
    ];
    let names: Vec<(&str, &str)> =
        common_fields.into_iter().chain(SETTINGS.iter().map(|setting| (setting.name, setting.name))).collect();
    let mut out = render_key_values(&view.into(), &names);
    if !array_field(source, "keys").is_empty() {
        let _ = write!(out, "\n{}", render_keys(source));
    }
    if let Some(sync) = source.get("sync").filter(|sync| !array_field(sync, "feeds").is_empty()) {
        let feeds = extract_rows(sync, "feeds", &["url", "institutes", "valid_until_ms"]);
        let _ = write!(out, "\n{}", render_columns(&["METADATA", "IDENTITY PROVIDERS", "VALID UNTIL"], &feeds));
    }
    if let Some(last) = source.pointer("/sync/last").filter(|last| !last.is_null()) {
        let _ = write!(out, "\n{}", render_sync_report(last, is_saml(source)));
    }
    out
}

pub(super) fn render_keys(source: &Value) -> String {
    let keys = extract_rows(source, "keys", &["id", "created_ms", "ends_ms", "used_ms"]);
    render_columns(&["SCIM KEY", "CREATED", "EXPIRES", "LAST USED"], &keys)
}

pub(super) fn is_saml(source: &Value) -> bool {
    format_cell(source, "kind") == "saml"
}

pub(super) fn render_sync_report(report: &Value, is_metadata: bool) -> String {
    let idp_fields = [
        (if is_true(report, "dry_run") { "dry run finished" } else { "last change" }, "ended_ms"),
        ("failed", "fault"),
        ("identity providers", "read"),
        ("new", "created"),
        ("changed", "changed"),
        ("removed", "removed"),
        ("skipped", "left_out"),
    ];
    let counts = [
        (if is_true(report, "dry_run") { "dry run finished" } else { "last sync" }, "ended_ms"),
        ("failed", "fault"),
        ("users listed", "read"),
        ("created", "created"),
        ("changed", "changed"),
        ("moved here", "moved"),
        ("suspended", "suspended"),
        ("skipped", "left_out"),
        ("missing, not suspended", "waiting"),
    ];
    let overflow_line =
        Some(format_cell(report, "more_notes")).filter(|more| more != "0").map(|more| format!("and {more} more\n"));
    // A load that read nothing has no counts; the identity providers of the last one are still in use.
    let idp_fields =
        if format_cell(report, "read") == "0" { idp_fields.get(..2).unwrap_or_default() } else { &idp_fields };
    render_key_values(report, if is_metadata { idp_fields } else { &counts })
        + &render_notes(report)
        + &overflow_line.unwrap_or_default()
}

fn render_notes(value: &Value) -> String {
    array_field(value, "notes").iter().filter_map(Value::as_str).map(|note| sanitise_text(note) + "\n").collect()
}

pub(super) fn render_test_result(result: &Value) -> String {
    let more_entries_note = if is_true(result, "more") { "there are more entries than this first page\n" } else { "" };
    format!(
        "connection successful\n{}{more_entries_note}",
        render_key_values(result, &[("users", "people"), ("groups", "groups")])
    )
}

pub(super) fn render_preview(preview: &Value) -> String {
    let attributes = preview.get("said").unwrap_or(&Value::Null);
    let attributes: Vec<_> = attributes
        .as_object()
        .into_iter()
        .flatten()
        .map(|(name, _)| vec![sanitise_text(name), format_cell(attributes, name)])
        .collect();
    let preview_cell = |side: &str, name: &str| format_cell(preview.get(side).unwrap_or(&Value::Null), name);
    let names = ["user_name", "name", "email", "active", "attributes", "groups"];
    let account =
        names.map(|name| vec![name.replace('_', " "), preview_cell("before", name), preview_cell("after", name)]);
    let attributes = render_columns(&["SOURCE ATTRIBUTE", "VALUE"], &attributes);
    let account = render_columns(&["ACCOUNT", "CURRENT", "NEW"], &account);
    format!(
        "{attributes}\n{account}\n{}{}",
        render_key_values(preview, &[("outcome", "outcome")]),
        render_notes(preview)
    )
}
