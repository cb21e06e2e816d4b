//! Exports users and groups as records, in the order in which an import can create them.

pub(crate) mod extract;

use std::collections::HashMap;
use std::io::{self, Write};

use serde_json::{Map, Value, json};
use woad_admin_api::{group, user};

use crate::admin::{AdminClient, ApiCall, Paginator};
use crate::error::CliError;
use crate::import::records::{Progress, RecordKind};

/// Fields that only the cluster sets, and that are not exported.
const SERVER_SET_FIELDS: [&str; 8] =
    ["status", "created_ms", "modified_ms", "revision", "parent", "leaf", "optional", "groups"];

/// The one field that is true by default, so that `false` must be written.
const VERIFIED_FIELD: &str = "verified";

/// The number of records written, by kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ExportCounts {
    pub(crate) groups: usize,
    pub(crate) users: usize,
    pub(crate) memberships: usize,
    pub(crate) managers: usize,
}

/// An error that aborted an export.
#[derive(Debug)]
pub(crate) enum ExportError {
    /// The node rejected a request or did not respond.
    Node(CliError),
    /// The output could not be written.
    Write(io::Error),
}

impl From<CliError> for ExportError {
    fn from(failure: CliError) -> Self {
        Self::Node(failure)
    }
}

impl From<io::Error> for ExportError {
    fn from(error: io::Error) -> Self {
        Self::Write(error)
    }
}

/// A field of SSH keys that is not exported either, because the cluster computes it from the key.
const SSH_KEY_FINGERPRINT_FIELD: &str = "fingerprint";

/// Writes all groups, users, memberships and managers of a realm. Each page is a linearizable read, but the export is
/// not a single snapshot: concurrent changes may or may not be included.
pub(crate) async fn export_realm(
    admin: &AdminClient,
    realm: &str,
    out: &mut impl Write,
    progress: &Progress,
) -> Result<ExportCounts, ExportError> {
    let mut counts = ExportCounts::default();

    progress.begin(RecordKind::Group.plural(), None);
    let mut groups =
        Paginator::new(admin, "groups", || ApiCall::new(&group::LIST, &[realm])).with_retries().fetch_all().await?;
    groups.sort_by_cached_key(|group| str_field(group, "full_name").to_owned());
    for group in &groups {
        write_record(out, RecordKind::Group, group)?;
    }
    counts.groups = groups.len();
    progress.advance(groups.len() as u64);
    progress.end();

    progress.begin(RecordKind::User.plural(), None);
    let mut names = HashMap::new();
    let mut pages = Paginator::new(admin, "users", || ApiCall::new(&user::LIST, &[realm])).with_retries();
    while let Some(users) = pages.next_page().await? {
        for user in &users {
            write_record(out, RecordKind::User, user)?;
            names.insert(str_field(user, "id").to_owned(), str_field(user, "user_name").to_owned());
        }
        counts.users += users.len();
        progress.advance(users.len() as u64);
    }
    progress.end();

    progress.begin(RecordKind::Membership.plural(), None);
    for group in &groups {
        let path_params = [realm, str_field(group, "id")];
        let name = str_field(group, "full_name");
        let mut pages = Paginator::new(admin, "members", || ApiCall::new(&group::MEMBERS, &path_params)).with_retries();
        while let Some(members) = pages.next_page().await? {
            for member in &members {
                counts.memberships +=
                    usize::from(write_user_group_record(out, RecordKind::Membership, member, name, &names)?);
            }
            progress.advance(members.len() as u64);
        }
        let response = admin.call_with_retries(|| ApiCall::new(&group::MANAGERS, &path_params)).await?;
        for manager in crate::table::array_field(&response, "managers") {
            counts.managers += usize::from(write_user_group_record(out, RecordKind::Manager, manager, name, &names)?);
        }
    }
    progress.end();
    out.flush()?;
    Ok(counts)
}

pub(super) fn str_field<'a>(object: &'a Value, name: &str) -> &'a str {
    object.get(name).and_then(Value::as_str).unwrap_or_default()
}

fn write_line(out: &mut impl Write, kind: RecordKind, fields: Map<String, Value>) -> io::Result<()> {
    let mut record = Map::new();
    record.insert("kind".to_owned(), kind.name().into());
    record.extend(fields);
    writeln!(out, "{}", Value::Object(record))
}

/// Writes an object as a record, without the fields that are not set.
pub(super) fn write_record(out: &mut impl Write, kind: RecordKind, object: &Value) -> io::Result<()> {
    let mut fields = Map::new();
    for (name, value) in object.as_object().into_iter().flatten() {
        if name == "active" {
            // New users are active by default, so only `false` is written.
            fields.extend((value == &Value::Bool(false)).then(|| (name.clone(), value.clone())));
        } else if !SERVER_SET_FIELDS.contains(&name.as_str()) {
            fields.extend(strip_unset(value).map(|value| (name.clone(), value)));
        }
    }
    for key in fields.get_mut("ssh_keys").and_then(Value::as_array_mut).into_iter().flatten() {
        key.as_object_mut().map(|key| key.shift_remove(SSH_KEY_FINGERPRINT_FIELD));
    }
    write_line(out, kind, fields)
}

/// Returns a value without the parts that are not set (null, false, 0 or empty), or `None` if nothing is left.
fn strip_unset(value: &Value) -> Option<Value> {
    match value {
        Value::Null | Value::Bool(false) => None,
        Value::Bool(true) => Some(Value::Bool(true)),
        Value::Number(number) => (number.as_u64() != Some(0)).then(|| value.clone()),
        Value::String(text) => (!text.is_empty()).then(|| value.clone()),
        Value::Array(values) => {
            let values: Vec<Value> = values.iter().filter_map(strip_unset).collect();
            (!values.is_empty()).then(|| values.into())
        }
        Value::Object(fields) => {
            // Write `verified` even if it is false: an email address without it is treated as verified.
            let strip_field = |name: &str, value: &Value| {
                if name == VERIFIED_FIELD { Some(value.clone()) } else { strip_unset(value) }
            };
            let stripped = fields.iter().filter_map(|(name, value)| Some((name.clone(), strip_field(name, value)?)));
            let fields: Map<String, Value> = stripped.collect();
            (!fields.is_empty()).then(|| fields.into())
        }
    }
}

/// Writes the record of a member or manager. Returns `false`, and writes nothing, if the user was created after the
/// users were read.
pub(super) fn write_user_group_record(
    out: &mut impl Write,
    kind: RecordKind,
    entry: &Value,
    group: &str,
    names: &HashMap<String, String>,
) -> io::Result<bool> {
    let Some(user) = names.get(str_field(entry, "user")) else { return Ok(false) };
    let mut fields = Map::new();
    fields.insert("user".to_owned(), json!(user));
    fields.insert("group".to_owned(), json!(group));
    for name in ["starts_ms", "ends_ms"] {
        if let Some(timestamp) =
            entry.get(name).filter(|timestamp| timestamp.as_u64().is_some_and(|timestamp| timestamp > 0))
        {
            fields.insert(name.to_owned(), timestamp.clone());
        }
    }
    write_line(out, kind, fields)?;
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn record_omits_unset_and_server_set_fields() {
        let user = json!({
            "id": "1", "user_name": "a", "status": "suspended", "active": false, "name": {"given": "A", "family": ""},
            "emails": [{"value": "a@x", "kind": "", "primary": true, "verified": false}], "labels": [], "created_ms": 5,
            "ssh_keys": [{"value": "ssh-ed25519 AAAA", "fingerprint": "f"}], "end_time_ms": 7, "reader": false,
            "groups": [{"id": "g"}], "revision": 9, "nick_name": ""
        });
        let mut out = Vec::new();
        write_record(&mut out, RecordKind::User, &user).unwrap();
        let expected = r#"{"kind":"user","id":"1","user_name":"a","active":false,"name":{"given":"A"},"emails":[{"value":"a@x","primary":true,"verified":false}],"ssh_keys":[{"value":"ssh-ed25519 AAAA"}],"end_time_ms":7}"#;
        assert_eq!(String::from_utf8(out).unwrap(), format!("{expected}\n"));
    }
}
