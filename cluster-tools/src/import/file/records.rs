//! Imports records from JSON lines and spreadsheets. Records refer to users and groups by name or ID, including those
//! that exist only in the realm.

use std::collections::BTreeMap;

use serde_json::{Map, Value};
use woad_admin_api::import::{FormerGroup, FormerPerson, HERE, Thing};
use woad_admin_api::user::UserFields;

use super::super::Plan;
use super::super::plan::{Named, typed};
use super::day::{self, Order};
use crate::import::records::{Kind, Line};
use crate::moment::{self, Moment};

/// The plan keys of the users and groups defined in the file, by lowercase ID and name.
#[derive(Default)]
struct Keys(BTreeMap<(Kind, String), String>);

fn plain(name: &str) -> String {
    name.trim_start_matches('/').to_lowercase()
}

impl Keys {
    fn note(&mut self, line: &Line, (prefix, field): (&str, &str)) {
        let (id, name) = (plain(&line.text("id")), plain(&line.text(field)));
        let key = if id.is_empty() { format!("{prefix}:name:{name}") } else { format!("{prefix}:{id}") };
        for called in [name, id].into_iter().filter(|called| !called.is_empty()) {
            self.0.entry((line.kind, called)).or_insert_with(|| key.clone());
        }
    }

    fn of(&self, kind: Kind, name: &str) -> String {
        self.0.get(&(kind, plain(name))).cloned().unwrap_or_else(|| format!("{HERE}{}", plain(name)))
    }
}

/// Removes a timestamp from a record, under its name or that name with `_ms`. Returns zero if there is none.
fn take_moment(record: &mut Map<String, Value>, name: &str, order: Option<Order>) -> Result<u64, String> {
    let read = if name == "starts" { moment::start } else { moment::end };
    match record.shift_remove(name).or_else(|| record.shift_remove(&format!("{name}_ms"))) {
        None => Ok(0),
        Some(Value::String(text)) => day::normal(&text, order)
            .and_then(|text| read(&text))
            .map(|Moment(ms)| ms)
            .map_err(|why| format!("{name}: {why}")),
        Some(other) => other
            .as_u64()
            .filter(|ms| *ms != 0)
            .ok_or_else(|| format!("{name}: expected a date, a timestamp or milliseconds")),
    }
}

fn person(
    plan: &mut Plan,
    named: Named<'_>,
    key: &str,
    mut record: Map<String, Value>,
    order: Option<Order>,
) -> Result<(), String> {
    let end = take_moment(&mut record, "end_time", order)?;
    if let Some(Value::String(born)) = record.get_mut("birthdate") {
        *born = day::normal(born, order).map_err(|why| format!("birthdate: {why}"))?;
    }
    let mut fields: UserFields = typed(record.into())?;
    (fields.end_time_ms, fields.provenance) = ((end != 0).then_some(end), None);
    let (certificates, ssh_keys, linked) = (fields.certificates.take(), fields.ssh_keys.take(), fields.linked.take());
    let (is_administrator, is_reader) = (fields.administrator.take() == Some(true), fields.reader.take() == Some(true));
    let same_as = fields.id.clone().or_else(|| Some(format!("name:{}", fields.user_name.as_ref()?)));
    let is_repeated = plan.has(key);
    plan.add(
        named,
        key.to_owned(),
        Thing::Person(Box::new(FormerPerson { fields, same_as, ..FormerPerson::default() })),
    );
    if is_repeated {
        return Ok(());
    }
    certificates.into_iter().flatten().for_each(|one| plan.certificate(named, key, one.0));
    ssh_keys.into_iter().flatten().for_each(|one| plan.ssh_key(named, key, one.0));
    linked.into_iter().flatten().for_each(|one| plan.linked(named, key, one.0));
    if is_administrator {
        plan.administrator(named, key);
    }
    if is_reader {
        plan.reader(named, key);
    }
    Ok(())
}

fn take_text(record: &mut Map<String, Value>, name: &str) -> String {
    record.shift_remove(name).as_ref().and_then(Value::as_str).unwrap_or_default().to_owned()
}

fn one(plan: &mut Plan, keys: &Keys, line: &Line, order: Option<Order>) -> Result<(), (String, String)> {
    let (place, mut record) = (format!("line {}", line.number), line.record());
    let own =
        |name: &str| keys.of(line.kind, Some(line.text("id")).filter(|id| !id.is_empty()).as_deref().unwrap_or(name));
    if line.kind == Kind::User {
        let name = line.text("user_name");
        return person(plan, (&place, &name), &own(&name), record, order).map_err(|why| (name, why));
    }
    if line.kind == Kind::Group {
        let name = take_text(&mut record, "full_name");
        let (above, leaf) = name.rsplit_once('/').unwrap_or(("", &name));
        let parent = (!above.is_empty()).then(|| keys.of(Kind::Group, above));
        let group =
            FormerGroup { parent, name: leaf.to_owned(), ..typed(record.into()).map_err(|why| (name.clone(), why))? };
        plan.add_below(plain(&name).matches('/').count(), (&place, &name), own(&name), Thing::Group(group));
        return Ok(());
    }
    let (user, group) = (take_text(&mut record, "user"), take_text(&mut record, "group"));
    let what = format!("{user}: {group}");
    let mut at = |name| take_moment(&mut record, name, order).map_err(|why| (what.clone(), why));
    let (starts_ms, ends_ms) = if line.kind == Kind::Membership { (at("starts")?, at("ends")?) } else { (0, 0) };
    if let Some(unknown) = record.keys().next() {
        return Err((what, format!("unknown field `{unknown}`")));
    }
    let (depth, person, group) =
        (plain(&group).matches('/').count(), keys.of(Kind::User, &user), keys.of(Kind::Group, &group));
    if line.kind == Kind::Manager {
        plan.manager((&place, &what), &person, &group);
    } else {
        plan.add_below(
            depth,
            (&place, &what),
            format!("membership:{person}:{group}"),
            Thing::Membership { person, group, starts_ms, ends_ms },
        );
    }
    Ok(())
}

pub(super) fn add(plan: &mut Plan, lines: &[Line], order: Option<Order>) {
    let mut keys = Keys::default();
    for line in lines {
        match line.kind {
            Kind::User => keys.note(line, ("person", "user_name")),
            Kind::Group => keys.note(line, ("group", "full_name")),
            Kind::Membership | Kind::Manager => {}
        }
    }
    for line in lines {
        if let Err((what, why)) = one(plan, &keys, line, order) {
            plan.refuse((&format!("line {}", line.number), &what), why);
        }
    }
}
