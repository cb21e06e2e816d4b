//! The sections for application, scope and exchange policies. Each set changes in one transaction, so no request sees a
//! partial set.

use std::collections::BTreeMap;

use http::StatusCode;
use raft_store_core::{Read, Tx, View};
use serde::Deserialize;
use serde_json::Value;
use woad_admin_api::configuration::{Fields, LIST};
use woad_authorization::policy::{self as cedar, Change, Files};
use woad_http::{Problem, aside};
use woad_identity::step::{Step as _, Stop};
use woad_identity::{ClientId, DomainError, GroupId, UserId, exchange, policy};

use crate::configuration::item::{Asking, Item, Outcome, all_fields, parsed};
use crate::exchange_policies::ExchangePolicyView;
use crate::policies::PolicyView;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct List<T> {
    list: Vec<T>,
}

/// Builds a list item with sorted entries, because the order of policies has no meaning.
fn listed(entries: Vec<Fields>) -> Item {
    let without_empty = |mut entry: Fields| {
        entry.retain(|_, value| *value != "");
        Value::Object(entry)
    };
    let mut entries: Vec<Value> = entries.into_iter().map(without_empty).collect();
    entries.sort_by_cached_key(Value::to_string);
    Item { fields: Fields::from_iter([(LIST.to_owned(), entries.into())]), ..Item::default() }
}

/// Removes the first equal element from the list. Returns whether there was one.
fn take<T: PartialEq>(all: &mut Vec<T>, one: &T) -> bool {
    all.iter().position(|other| other == one).map(|place| all.remove(place)).is_some()
}

pub(super) fn read_for_scopes(read: &impl Read, asking: &Asking) -> Outcome<Item> {
    let (seen, mut entries) = (asking.see(read)?, Vec::new());
    for stored in seen.policies()? {
        let mut policy = PolicyView::of(&stored)?.policy;
        if let Some(Ok(id)) = policy.group.as_deref().map(GroupId::parse) {
            // A policy for a group that release 0.3 deleted has no effect, and could not be applied anywhere.
            let Some(name) = seen.full_name(id)? else { continue };
            policy.group = Some(name);
        }
        if let Some(Ok(id)) = policy.user.as_deref().map(UserId::parse) {
            let Some(name) = seen.user(id)?.map(|user| user.row.user_name) else { continue };
            let is_ambiguous = UserId::parse(&name).is_ok() || name.starts_with("name:");
            policy.user = Some(if is_ambiguous { format!("name:{name}") } else { name });
        }
        entries.push(all_fields(&policy));
    }
    Ok(listed(entries))
}

pub(super) fn write_for_scopes(tx: &mut Tx<'_>, asking: &Asking, wanted: &Fields) -> Outcome<()> {
    let (List { list }, seen) = (parsed(wanted)?, asking.see(tx)?);
    let resolve = |policy: &woad_admin_api::policy::Policy| match crate::policies::fields(policy, seen) {
        Err(Stop::Answer(problem)) if problem.status() == StatusCode::NOT_FOUND => {
            let name = policy.group.as_deref().or(policy.user.as_deref()).unwrap_or_default();
            Err(Problem::new(StatusCode::NOT_FOUND, format!("{}: {name}", problem.detail())).into())
        }
        fields => fields,
    };
    let mut missing = list.iter().map(resolve).collect::<Result<Vec<_>, _>>()?;
    for stored in seen.policies()? {
        if !take(&mut missing, &stored.row.fields()?) {
            policy::delete(tx, &asking.realm, stored.key.1, None, &asking.caller).step()?;
        }
    }
    for fields in missing {
        policy::create(tx, &asking.realm, &fields, &asking.caller).step()?;
    }
    Ok(())
}

pub(super) fn read_for_exchange(read: &impl Read, asking: &Asking) -> Outcome<Item> {
    let entry = |stored| Outcome::Ok(all_fields(&ExchangePolicyView::of(&stored)?.policy));
    Ok(listed(asking.see(read)?.exchange_policies()?.into_iter().map(entry).collect::<Result<_, _>>()?))
}

pub(super) fn write_for_exchange(tx: &mut Tx<'_>, asking: &Asking, wanted: &Fields) -> Outcome<()> {
    let List { list } = parsed(wanted)?;
    let mut missing = list.iter().map(crate::exchange_policies::fields).collect::<Result<Vec<_>, _>>()?;
    for stored in asking.see(tx)?.exchange_policies()? {
        if !take(&mut missing, &stored.row.fields()?) {
            exchange::policy::delete(tx, &asking.realm, stored.key.1, &asking.caller).step()?;
        }
    }
    for fields in missing {
        exchange::policy::create(tx, &asking.realm, &fields, &asking.caller).step()?;
    }
    Ok(())
}

pub(super) fn applications(view: &View<'_>, asking: &Asking) -> Outcome<Vec<String>> {
    Ok(cedar::applications(view, &asking.realm, &asking.caller)?.into_iter().map(|(id, _)| id.to_string()).collect())
}

pub(super) fn read_of_application(read: &impl Read, asking: &Asking, name: &str) -> Outcome<Option<Item>> {
    let seen = asking.see(read)?;
    if ClientId::parse(name).ok().map(|id| seen.client(&id)).transpose()?.flatten().is_none() {
        return Ok(None);
    }
    let files = Files::read(read, &asking.realm, name, None, &asking.caller)?.files;
    Ok((!files.is_empty()).then(|| Item::new(&name, all_fields(&files))))
}

pub(super) fn write_of_application(tx: &mut Tx<'_>, asking: &Asking, name: &str, wanted: &Fields) -> Outcome<()> {
    let files =
        parsed::<BTreeMap<String, String>>(wanted)?.into_iter().map(|(name, text)| (name, Some(text))).collect();
    let change = Change { files, only: true, ..Change::default() };
    let before = Files::before(tx, &asking.realm, name, &change, &asking.caller)?;
    let checked = aside(|| change.check(before)).map_err(|refused| Problem::from(DomainError::from(refused)))?;
    cedar::save(tx, &asking.realm, name, &checked, &asking.caller)?;
    Ok(())
}

/// Returns the defects of the stored policy files that stay unchanged.
pub(super) fn warnings(view: &View<'_>, asking: &Asking, name: &str, wanted: &Fields) -> Outcome<Vec<String>> {
    let Some(stored) = read_of_application(view, asking, name)? else { return Ok(Vec::new()) };
    let lines = |files: &Fields, file: &str| {
        Some(files.get(file)?.as_str()?.trim_start_matches('\u{feff}').replace("\r\n", "\n"))
    };
    let mut defects = aside(|| cedar::stored_defects(view, &asking.realm, name, &asking.caller))?;
    defects.retain(|defect| {
        defect.split_once(':').is_some_and(|(file, _)| lines(&stored.fields, file) == lines(wanted, file))
    });
    Ok(defects.into_iter().map(|defect| format!("application_policies {name}: {defect}")).collect())
}
