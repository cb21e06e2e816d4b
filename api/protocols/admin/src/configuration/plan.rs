//! Computes the changes that applying configuration items would make.

use std::collections::BTreeSet;

use http::StatusCode;
use raft_store_core::{Freshness, Read, Tx, TxDecision, View};
use serde_json::Value;
use woad_admin_api::configuration::{
    Action, Difference, Fields, Form, Items, LIST, MAX_ITEMS, Plan, Refusal, Section, Step, Wanted,
};
use woad_http::Problem;
use woad_identity::access::Right;
use woad_identity::applied::{self, AppliedItem};
use woad_identity::step::{self, Stop};

use super::author::{self, Sought};
use super::effects;
use super::item::{Asking, Item, Outcome, Written, digest_of, seen};
use super::section::{self, Made};
use crate::call::bad;

pub(super) fn count(items: &Items) -> Result<(), Problem> {
    if items.items.len() > MAX_ITEMS { Err(bad(format!("A request can have at most {MAX_ITEMS} items"))) } else { Ok(()) }
}

/// Returns the stored item if the files contain exactly what an export would.
pub(super) fn as_wanted(read: &impl Read, asking: &Asking, wanted: &Wanted) -> Outcome<Option<Item>> {
    match section::read(read, asking, wanted.section, &wanted.name) {
        Ok(item) => Ok(item.filter(|item| wanted.secrets.is_empty() && Some(&item.fields) == wanted.fields.as_ref())),
        Err(Stop::Answer(_)) => Ok(None),
        Err(abort) => Err(abort),
    }
}

pub(super) fn refusal(wanted: &Wanted, problem: &Problem) -> Refusal {
    // These sections refer to groups, clients or realm settings, and are rejected as invalid while those are missing.
    let names_others = matches!(
        wanted.section,
        Section::Settings | Section::IdentityManagers | Section::ExchangePolicies | Section::ApplicationPolicies
    ) || problem.detail().contains("certificate_host");
    let may_pass = problem.status() == StatusCode::NOT_FOUND || wanted.fields.is_none() || names_others;
    Refusal { detail: problem.detail().to_owned(), may_pass }
}

fn entries(fields: Option<&Fields>) -> &[Value] {
    fields.and_then(|fields| fields.get(LIST)?.as_array()).map_or(&[], Vec::as_slice)
}

fn differences(section: Section, old: Option<&Fields>, new: Option<&Fields>) -> Vec<Difference> {
    if section.form() == Form::List {
        let (mut coming, mut going) = (entries(new).to_vec(), Vec::new());
        for entry in entries(old) {
            match coming.iter().position(|other| other == entry) {
                Some(place) => drop(coming.remove(place)),
                None => going.push((entry.clone(), Value::Null)),
            }
        }
        let all = going.into_iter().chain(coming.into_iter().map(|entry| (Value::Null, entry)));
        return all.map(|(from, to)| Difference { field: LIST.to_owned(), from, to }).collect();
    }
    let names: BTreeSet<&String> = old.into_iter().chain(new).flat_map(Fields::keys).collect();
    let value = |of: Option<&Fields>, name: &str| of.and_then(|of| of.get(name)).cloned().unwrap_or_default();
    let all =
        names.into_iter().map(|name| Difference { field: name.clone(), from: value(old, name), to: value(new, name) });
    all.filter(|one| one.from != one.to).collect()
}

/// Returns whether a step would revert a change made after the last apply.
pub(super) fn undoes(step: &Step, stored: Option<&Item>, applied: &AppliedItem) -> bool {
    let Some(stored) = stored else { return true };
    let differs = |field: &String| stored.fields.get(field).map(digest_of).as_ref() != applied.fields.get(field);
    step.changes.iter().any(|one| differs(&one.field))
        || (!step.secrets.is_empty() && stored.secrets_ms != applied.secrets_ms)
}

/// Computes the plan step for an item, and the item's identifier in audit events. Returns `None` if nothing differs.
/// Only a sandbox may commit the transaction.
pub(super) fn rehearse(
    tx: &mut Tx<'_>,
    asking: &Asking,
    wanted: &Wanted,
    made: Result<&Made, &Problem>,
) -> Outcome<Option<(Step, String)>> {
    let Wanted { section, name, .. } = wanted;
    let applied = applied::get(tx, &asking.realm, (section.name(), name), &asking.caller)?;
    let mut old = None;
    let mut attempt = || {
        old = section::read_before(tx, asking, wanted)?;
        let written = section::write(tx, asking, wanted, old.as_ref(), made.map_err(Problem::clone)?)?;
        Ok((section::read(tx, asking, *section, name)?.map(|new| new.fields), written))
    };
    let (new, written, refusal) = match attempt() {
        Ok((new, written)) => (new, written, None),
        Err(Stop::Answer(problem)) => {
            let secrets = wanted.secrets.keys().cloned().collect();
            (wanted.fields.clone(), Written { secrets, ..Written::default() }, Some(refusal(wanted, &problem)))
        }
        Err(abort) => return Err(abort),
    };
    let mut changes = differences(*section, old.as_ref().map(|old| &old.fields), new.as_ref());
    if let Some(refusal) = &refusal {
        // A permanently rejected value may be a secret in the wrong field, so it is not shown. Settings that the files
        // omit stay unchanged.
        let stays = |one: &Difference| matches!(section, Section::Realm | Section::Settings) && one.to.is_null();
        changes.retain(|one| refusal.may_pass && *section != Section::IdentityManagers && !stays(one));
    }
    for change in changes.iter_mut().filter(|change| *section == Section::Groups && change.field == section::GROUP_NAME)
    {
        change.to = name.as_str().into();
    }
    let action = match (&old, &new) {
        (None, Some(_)) => Action::Create,
        (Some(_), None) => Action::Delete,
        _ if !changes.is_empty() || !written.secrets.is_empty() || refusal.is_some() => Action::Update,
        _ if written.compared.is_empty() => return Ok(None),
        _ => Action::Compare,
    };
    let entries_that_go = changes.iter().filter(|one| section.form() == Form::List && one.to.is_null()).count();
    let mut step = Step {
        section: *section,
        name: name.clone(),
        action,
        deletions: entries_that_go + usize::from(action == Action::Delete),
        changes,
        secrets: written.secrets,
        effects: Vec::new(),
        compared: written.compared,
        by_hand: false,
        applied: applied.is_some(),
        author: None,
        refusal,
        seen: seen(old.as_ref()),
    };
    if step.refusal.is_none() {
        step.effects = effects::describe(tx, asking, &step, old.as_ref())?;
    }
    step.by_hand = applied.as_ref().is_some_and(|applied| undoes(&step, old.as_ref(), applied));
    Ok(Some((
        step,
        old.map(|old| old.object).or(applied.map(|applied| applied.object)).unwrap_or_else(|| name.clone()),
    )))
}

/// Adds the authors of manual changes to the steps. For an item that was never applied, the audit chain determines
/// whether there was a manual change.
pub(super) async fn name_authors(
    asking: &Asking,
    steps: &mut [(Step, String)],
    exported_at: Option<u64>,
) -> Result<(), Problem> {
    let is_sought =
        |step: &Step| step.by_hand || (!step.applied && (exported_at.is_some() || step.action == Action::Delete));
    let mut steps: Vec<_> =
        steps.iter_mut().filter(|(step, _)| is_sought(step) && step.action != Action::Compare).collect();
    let mut all: Vec<_> = steps
        .iter()
        .map(|(step, object)| Sought {
            section: step.section,
            object: object.clone(),
            changes: step.changes.clone(),
            found: None,
        })
        .collect();
    let since = exported_at.filter(|_| steps.iter().all(|(step, _)| !step.by_hand)).unwrap_or_default();
    let is_whole = author::find(asking, &mut all, since).await?;
    for ((step, _), Sought { found, .. }) in steps.iter_mut().map(|one| &mut **one).zip(all) {
        let is_unknown = !is_whole && step.action != Action::Create;
        step.by_hand |= !step.applied
            && exported_at.is_some_and(|at| found.as_ref().map_or(is_unknown, |(number, ..)| *number > at));
        step.author =
            found.filter(|_| step.by_hand || step.action == Action::Delete).map(|(_, who, at_ms)| (who, at_ms));
    }
    Ok(())
}

pub(super) async fn plan(asking: &Asking, items: &Items) -> Result<Plan, Problem> {
    count(items)?;
    let store = &asking.services.store;
    let same = |view: &View<'_>| -> Outcome<_> {
        asking.may(view, Right::Administer)?;
        let same = items.items.iter().map(|wanted| Ok(as_wanted(view, asking, wanted)?.is_some()));
        let warnings = items.items.iter().map(|wanted| section::warnings(view, asking, wanted));
        Ok((same.collect::<Outcome<Vec<bool>>>()?, warnings.collect::<Outcome<Vec<_>>>()?.concat()))
    };
    let (same, warnings) =
        store.view(&asking.request, Freshness::Linearizable, |view| step::answered(same(view))).await?.answer?;
    let mut steps = Vec::new();
    for (wanted, _) in items.items.iter().zip(same).filter(|(_, same)| !same) {
        let (made, request) = (section::make(asking, wanted).await, asking.anew());
        let rehearsed = store.transact(&request, |tx| {
            step::answered(rehearse(tx, asking, wanted, made.as_ref())).map(TxDecision::NoWrite)
        });
        steps.extend(rehearsed.await?.answer?);
    }
    name_authors(asking, &mut steps, items.exported_at).await?;
    Ok(Plan { steps: steps.into_iter().map(|(step, _)| step).collect(), warnings })
}
