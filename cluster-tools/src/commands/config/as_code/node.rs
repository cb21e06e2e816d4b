//! Sends the export, plan and apply requests, in batches that a node accepts.

use std::collections::{BTreeMap, BTreeSet};

use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::configuration::{
    APPLY, Action, Applied, EXPORT, Fields, Form, Items, LIST, MAX_ITEMS, MAX_SIMULATION_BYTES, PLAN, Page, Plan,
    RENAMED_FROM, SIMULATE, SIMULATION_TIMEOUT, SIMULATION_TIMEOUT_STATUS, Section, Step, Wanted,
};

use super::files::{EXPORTED_AT, Files};
use super::shown::place;
use crate::admin::Call;
use crate::commands::Operator;
use crate::failure::Failure;
use crate::output::note;

/// The size after which no further item is added to a request. A node accepts one mebibyte.
const PIECE_BYTES: usize = 256 * 1024;

pub(super) struct Node<'a> {
    pub(super) operator: &'a Operator,
    pub(super) realm: &'a str,
}

fn pieces(items: &[Wanted]) -> Vec<Vec<Wanted>> {
    let (mut all, mut bytes) = (Vec::<Vec<Wanted>>::new(), 0);
    for item in items {
        let own = json!(item).to_string().len();
        if let Some(last) = all.last_mut().filter(|last| last.len() < MAX_ITEMS && bytes + own <= PIECE_BYTES) {
            last.push(item.clone());
        } else {
            all.push(vec![item.clone()]);
            bytes = 0;
        }
        bytes += own;
    }
    all
}

fn has_field(item: &Wanted, name: &str) -> bool {
    item.fields.as_ref().is_some_and(|fields| fields.contains_key(name))
}

/// Returns whether one step of a change can decide whether another succeeds.
fn depends_on_order(items: &[Wanted], steps: &[Step]) -> bool {
    items.iter().any(|item| item.fields.is_none() || has_field(item, RENAMED_FROM))
        || steps.iter().any(|step| step.refusal.as_ref().is_some_and(|refusal| refusal.may_pass))
}

/// Returns the items that have a step, and those that a rename or deletion among the steps could affect.
fn affected(items: &[Wanted], steps: &[Step]) -> Vec<Wanted> {
    let planned: BTreeSet<_> = steps.iter().map(|step| (step.section, step.name.as_str())).collect();
    let has_step = |item: &Wanted| planned.contains(&(item.section, item.name.as_str()));
    let renames = items.iter().any(|item| has_step(item) && has_field(item, RENAMED_FROM));
    let deletes = |section| steps.iter().any(|step| step.section == section && step.action == Action::Delete);
    let deleted: Vec<Section> =
        Section::ALL.iter().map(|(section, ..)| *section).filter(|section| deletes(*section)).collect();
    let is_affected = |item: &Wanted| match item.section {
        Section::Realm | Section::Scopes | Section::RulesOfUse => false,
        Section::Groups => renames,
        Section::Clients => deleted.contains(&Section::Clients) && has_field(item, "role_audiences"),
        Section::ApplicationPolicies => renames || planned.contains(&(Section::Clients, item.name.as_str())),
        _ => renames || !deleted.is_empty(),
    };
    items.iter().filter(|item| has_step(item) || is_affected(item)).cloned().collect()
}

impl Node<'_> {
    async fn ask<T: DeserializeOwned>(&self, call: impl Fn() -> Call) -> Result<T, Failure> {
        serde_json::from_value(self.operator.admin.insist(call).await?).map_err(|_| Failure::Answer)
    }

    async fn send<T: DeserializeOwned>(&self, endpoint: &Endpoint<Items>, items: &Items) -> Result<T, Failure> {
        self.ask(|| Call::send(endpoint, &[self.realm], items)).await
    }

    /// Fetches a whole section, with the position from before it was read.
    async fn section(&self, section: Section) -> Result<(BTreeMap<String, Fields>, u64), Failure> {
        let (mut all, mut after, mut position) = (BTreeMap::new(), None, u64::MAX);
        loop {
            let page: Page =
                self.ask(|| Call::ask(&EXPORT, &[self.realm, section.name()]).perhaps("after", after.as_ref())).await?;
            all.extend(page.items);
            (after, position) = (page.next, position.min(page.position));
            if after.is_none() {
                return Ok((all, position));
            }
        }
    }

    pub(super) async fn export(&self) -> Result<Value, Failure> {
        let mut document = Fields::new();
        for (section, name, form) in Section::ALL {
            let (mut items, position) = self.section(section).await?;
            document.entry(EXPORTED_AT).or_insert(position.into());
            let value = match form {
                Form::Named => json!(items),
                Form::Single => items.remove("").unwrap_or_default().into(),
                Form::List => items.remove("").and_then(|mut item| item.remove(LIST)).unwrap_or_default(),
            };
            document.insert(name.to_owned(), value);
        }
        Ok(document.into())
    }

    /// Returns the files' items, followed by deletions of the stored items that their sections lack. Items that others
    /// may depend on are deleted last.
    pub(super) async fn with_deletions(&self, files: &Files) -> Result<Vec<Wanted>, Failure> {
        let mut all: Vec<Wanted> = files.sections.values().flat_map(BTreeMap::values).cloned().collect();
        for (&section, items) in files.sections.iter().rev().filter(|(section, _)| section.form() == Form::Named) {
            let surplus = self.section(section).await?.0.into_keys().rev().filter(|name| !items.contains_key(name));
            all.extend(surplus.map(|name| Wanted {
                section,
                name,
                fields: None,
                secrets: BTreeMap::new(),
                seen: None,
            }));
        }
        Ok(all)
    }

    /// Compares each item with the stored state.
    pub(super) async fn plan(&self, items: &[Wanted], exported_at: Option<u64>) -> Result<Plan, Failure> {
        let mut plan = Plan::default();
        for items in pieces(items) {
            let Plan { steps, warnings } = self.send(&PLAN, &Items { items, exported_at }).await?;
            plan.steps.extend(steps);
            plan.warnings.extend(warnings);
        }
        Ok(plan)
    }

    /// Replaces the steps with those of a simulation, in which each step sees the result of the earlier ones.
    pub(super) async fn simulate(
        &self,
        plan: &mut Plan,
        items: &[Wanted],
        exported_at: Option<u64>,
    ) -> Result<(), Failure> {
        if plan.steps.iter().all(|step| step.action == Action::Compare) {
            return Ok(());
        }
        let request = Items { items: affected(items, &plan.steps), exported_at };
        let too_large = |cause: String| {
            if depends_on_order(&request.items, &plan.steps) {
                let remedy = "apply it in parts, or pass --no-simulation";
                return Err(Failure::Stopped(format!(
                    "{cause}, and its steps depend on each other: {remedy}; nothing was done"
                )));
            }
            Ok(cause)
        };
        let cause = if json!(request).to_string().len() > MAX_SIMULATION_BYTES {
            too_large(format!("the change is larger than {} MiB", MAX_SIMULATION_BYTES >> 20))?
        } else {
            let call = || Call::send(&SIMULATE, &[self.realm], &request).with_extra_time(SIMULATION_TIMEOUT);
            match self.ask::<Plan>(call).await {
                Err(Failure::Refused { status: 404, .. }) => "the node runs an older release".to_owned(),
                Err(Failure::Refused { status: SIMULATION_TIMEOUT_STATUS, .. }) => {
                    too_large(format!("the change takes more than {} s to simulate", SIMULATION_TIMEOUT.as_secs()))?
                }
                simulated => return simulated.map(|simulated| plan.steps = simulated.steps),
            }
        };
        plan.warnings.push(format!("the steps were checked one by one, not in sequence, because {cause}"));
        // A failed deletion would leave users with half of a change.
        for refusal in
            plan.steps.iter_mut().filter(|step| step.action == Action::Delete).filter_map(|step| step.refusal.as_mut())
        {
            refusal.may_pass = false;
        }
        Ok(())
    }

    /// Applies the items, retrying those that depend on others. Nothing is deleted until everything else has succeeded.
    pub(super) async fn apply(&self, mut items: Vec<Wanted>, steps: &[Step]) -> Result<(), Failure> {
        let seen: BTreeMap<_, _> = steps.iter().map(|step| ((step.section, step.name.as_str()), &step.seen)).collect();
        for item in &mut items {
            item.seen = seen.get(&(item.section, item.name.as_str())).map(|seen| (*seen).clone());
        }
        let (others, deletions) = items.into_iter().partition(|item| item.fields.is_some());
        for mut left in [others, deletions] {
            while !Vec::is_empty(&left) {
                let mut waiting = Vec::new();
                for items in pieces(&left) {
                    let items = Items { items, exported_at: None };
                    let refusals = self.send::<Applied>(&APPLY, &items).await?.refusals;
                    waiting.extend(items.items.into_iter().zip(refusals).filter_map(|(item, why)| Some((item, why?))));
                    if waiting.iter().any(|(_, why)| !why.may_pass) {
                        break;
                    }
                }
                if let Some((item, why)) = waiting.iter().find(|(_, why)| !why.may_pass || waiting.len() == left.len())
                {
                    let rest = "Other steps were applied; woadctl config plan shows what is left";
                    return Err(Failure::Stopped(format!(
                        "{}: {}. {rest}",
                        place(item.section, &item.name),
                        why.detail
                    )));
                }
                left = waiting.into_iter().map(|(item, _)| item).collect();
            }
        }
        if self.operator.output.is_table() && !steps.is_empty() {
            note("applied");
        }
        Ok(())
    }
}
