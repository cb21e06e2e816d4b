//! Imports records from JSON lines and spreadsheets. Records refer to users and groups by name or ID, including those
//! that exist only in the realm.

use std::collections::BTreeMap;

use serde_json::{Map, Value};
use woad_admin_api::import::{EXISTING_PREFIX, ImportRecordKind, ImportedGroup, ImportedUser};
use woad_admin_api::user::UserFields;
use woad_user_list::date::{self, DateOrder};

use super::super::ImportPlan;
use super::super::plan::{RowRef, parse_typed};
use crate::import::records::sheet::TEMPORARY_PASSWORD;
use crate::import::records::{RecordKind, RecordLine};
use crate::timestamp::{self, EpochMillis};

/// The plan keys of the users and groups defined in the file, by lowercase ID and name.
#[derive(Default)]
struct RecordKeys(BTreeMap<(RecordKind, String), String>);

fn normalise_name(name: &str) -> String {
    name.trim_start_matches('/').to_lowercase()
}

impl RecordKeys {
    fn register(&mut self, line: &RecordLine, prefix: &str, field: &str) {
        let id = normalise_name(&line.string_field("id"));
        let name = normalise_name(&line.string_field(field));
        let key = if id.is_empty() { format!("{prefix}:name:{name}") } else { format!("{prefix}:{id}") };
        for alias in [name, id].into_iter().filter(|alias| !alias.is_empty()) {
            self.0.entry((line.kind, alias)).or_insert_with(|| key.clone());
        }
    }

    fn resolve(&self, kind: RecordKind, name: &str) -> String {
        self.0
            .get(&(kind, normalise_name(name)))
            .cloned()
            .unwrap_or_else(|| format!("{EXISTING_PREFIX}{}", normalise_name(name)))
    }
}

/// Removes a timestamp from a record, under its name or that name with `_ms`. Returns zero if there is none.
fn take_timestamp(record: &mut Map<String, Value>, name: &str, order: Option<DateOrder>) -> Result<u64, String> {
    let parse = if name == "starts" { timestamp::parse_start } else { timestamp::parse_end };
    match record.shift_remove(name).or_else(|| record.shift_remove(&format!("{name}_ms"))) {
        None => Ok(0),
        Some(Value::String(text)) => date::normalise(&text, order)
            .and_then(|text| parse(&text))
            .map(|EpochMillis(ms)| ms)
            .map_err(|reason| format!("{name}: {reason}")),
        Some(other) => other
            .as_u64()
            .filter(|ms| *ms != 0)
            .ok_or_else(|| format!("{name}: expected a date, a timestamp or milliseconds")),
    }
}

fn add_user(
    plan: &mut ImportPlan,
    row_ref: RowRef<'_>,
    key: &str,
    mut record: Map<String, Value>,
    order: Option<DateOrder>,
) -> Result<(), String> {
    let end = take_timestamp(&mut record, "end_time", order)?;
    if let Some(Value::String(birthdate)) = record.get_mut("birthdate") {
        *birthdate = date::normalise(birthdate, order).map_err(|reason| format!("birthdate: {reason}"))?;
    }
    let temporary = record.shift_remove(TEMPORARY_PASSWORD).is_some_and(|value| value != false);
    let mut fields: UserFields = parse_typed(record.into())?;
    fields.end_time_ms = (end != 0).then_some(end);
    fields.provenance = None;
    let certificates = fields.certificates.take();
    let ssh_keys = fields.ssh_keys.take();
    let linked = fields.linked.take();
    let is_administrator = fields.administrator.take() == Some(true);
    let is_reader = fields.reader.take() == Some(true);
    let same_as = fields.id.clone().or_else(|| Some(format!("name:{}", fields.user_name.as_ref()?)));
    let is_repeated = plan.contains(key);
    plan.add_record(
        row_ref,
        key.to_owned(),
        ImportRecordKind::User(Box::new(ImportedUser { fields, temporary, same_as, ..ImportedUser::default() })),
    );
    if is_repeated {
        return Ok(());
    }
    certificates.into_iter().flatten().for_each(|certificate| plan.add_certificate(row_ref, key, certificate.0));
    ssh_keys.into_iter().flatten().for_each(|ssh_key| plan.add_ssh_key(row_ref, key, ssh_key.0));
    linked.into_iter().flatten().for_each(|account| plan.add_linked_account(row_ref, key, account.0));
    if is_administrator {
        plan.add_administrator(row_ref, key);
    }
    if is_reader {
        plan.add_reader(row_ref, key);
    }
    Ok(())
}

fn take_text(record: &mut Map<String, Value>, name: &str) -> String {
    record.shift_remove(name).as_ref().and_then(Value::as_str).unwrap_or_default().to_owned()
}

fn add_record(
    plan: &mut ImportPlan,
    keys: &RecordKeys,
    line: &RecordLine,
    order: Option<DateOrder>,
) -> Result<(), (String, String)> {
    let location = format!("line {}", line.number);
    let mut record = line.record();
    let resolve_key = |name: &str| {
        keys.resolve(line.kind, Some(line.string_field("id")).filter(|id| !id.is_empty()).as_deref().unwrap_or(name))
    };
    if line.kind == RecordKind::User {
        let name = line.string_field("user_name");
        return add_user(plan, (&location, &name), &resolve_key(&name), record, order).map_err(|reason| (name, reason));
    }
    if line.kind == RecordKind::Group {
        let name = take_text(&mut record, "full_name");
        let (parent_path, leaf) = name.rsplit_once('/').unwrap_or(("", &name));
        let parent = (!parent_path.is_empty()).then(|| keys.resolve(RecordKind::Group, parent_path));
        let group = ImportedGroup {
            parent,
            name: leaf.to_owned(),
            ..parse_typed(record.into()).map_err(|reason| (name.clone(), reason))?
        };
        plan.add_at_depth(
            normalise_name(&name).matches('/').count(),
            (&location, &name),
            resolve_key(&name),
            ImportRecordKind::Group(group),
        );
        return Ok(());
    }
    let user = take_text(&mut record, "user");
    let group = take_text(&mut record, "group");
    let label = format!("{user}: {group}");
    let mut take_time = |name| take_timestamp(&mut record, name, order).map_err(|reason| (label.clone(), reason));
    let (starts_ms, expires_ms) =
        if line.kind == RecordKind::Membership { (take_time("starts")?, take_time("ends")?) } else { (0, 0) };
    if let Some(unknown) = record.keys().next() {
        return Err((label, format!("unknown field `{unknown}`")));
    }
    let depth = normalise_name(&group).matches('/').count();
    let user_key = keys.resolve(RecordKind::User, &user);
    let group = keys.resolve(RecordKind::Group, &group);
    if line.kind == RecordKind::Manager {
        plan.add_manager((&location, &label), &user_key, &group);
    } else {
        plan.add_at_depth(
            depth,
            (&location, &label),
            format!("membership:{user_key}:{group}"),
            ImportRecordKind::Membership { user: user_key, group, starts_ms, expires_ms },
        );
    }
    Ok(())
}

pub(super) fn add_to_plan(plan: &mut ImportPlan, lines: &[RecordLine], order: Option<DateOrder>) {
    let mut keys = RecordKeys::default();
    for line in lines {
        match line.kind {
            RecordKind::User => keys.register(line, "person", "user_name"),
            RecordKind::Group => keys.register(line, "group", "full_name"),
            RecordKind::Membership | RecordKind::Manager => {}
        }
    }
    for line in lines {
        if let Err((label, reason)) = add_record(plan, &keys, line, order) {
            plan.reject((&format!("line {}", line.number), &label), reason);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::import::ImportReport;
    use crate::import::records::read_json_lines;

    proptest! {
        #[test]
        fn unknown_member_of_a_json_line_is_reported_without_its_value(
            members in prop::sample::select(&[
                r#""kind":"user","user_name":"kai""#, r#""kind":"group","full_name":"lab""#,
                r#""kind":"membership","user":"kai","group":"lab""#, r#""kind":"manager","user":"kai","group":"lab""#,
            ][..]),
            name in "new[a-z_]{1,12}",
        ) {
            let (lines, _) = read_json_lines(format!(r#"{{{members},"{name}":"s3cret"}}"#).as_bytes()).unwrap();
            let mut plan = ImportPlan::default();
            add_to_plan(&mut plan, &lines, None);
            let dry_run = false;
            let report = ImportReport::render(&plan.report.sort_and_serialize(dry_run));
            prop_assert!(report.contains(&name) && !report.contains("s3cret"), "{}", report);
        }
    }
}
