//! Sends the export, plan and apply requests, in batches that a node accepts.

use std::collections::{BTreeMap, BTreeSet};

use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::configuration::{
    APPLY, ApplyConfigResponse, ConfigItemsRequest, ConfigPlan, ConfigSection, ConfigSectionPage, DesiredItem, EXPORT,
    ItemFields, LIST, MAX_ITEMS, MAX_SIMULATION_BYTES, PLAN, PlanAction, PlanStep, RENAMED_FROM, SIMULATE,
    SIMULATION_TIMEOUT, SIMULATION_TIMEOUT_STATUS, SectionFormat,
};

use super::files::{ConfigFiles, EXPORTED_AT};
use super::view::format_item_name;
use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::output::print_note;

/// The size after which no further item is added to a request. A node accepts one mebibyte.
const MAX_BATCH_BYTES: usize = 256 * 1024;

pub(super) struct ConfigClient<'a> {
    pub(super) operator: &'a OperatorContext,
    pub(super) realm: &'a str,
}

fn split_into_batches(items: &[DesiredItem]) -> Vec<Vec<DesiredItem>> {
    let mut batches = Vec::<Vec<DesiredItem>>::new();
    let mut bytes = 0;
    for item in items {
        let item_bytes = json!(item).to_string().len();
        if let Some(last) =
            batches.last_mut().filter(|last| last.len() < MAX_ITEMS && bytes + item_bytes <= MAX_BATCH_BYTES)
        {
            last.push(item.clone());
        } else {
            batches.push(vec![item.clone()]);
            bytes = 0;
        }
        bytes += item_bytes;
    }
    batches
}

fn has_field(item: &DesiredItem, name: &str) -> bool {
    item.fields.as_ref().is_some_and(|fields| fields.contains_key(name))
}

/// Returns whether one step of a change can decide whether another succeeds.
fn depends_on_order(items: &[DesiredItem], steps: &[PlanStep]) -> bool {
    items.iter().any(|item| item.fields.is_none() || has_field(item, RENAMED_FROM))
        || steps.iter().any(|step| step.rejection.as_ref().is_some_and(|rejection| rejection.retryable))
}

/// Returns the items that have a step, and those that a rename or deletion among the steps could affect.
fn affected_items(items: &[DesiredItem], steps: &[PlanStep]) -> Vec<DesiredItem> {
    let planned: BTreeSet<_> = steps.iter().map(|step| (step.section, step.name.as_str())).collect();
    let has_step = |item: &DesiredItem| planned.contains(&(item.section, item.name.as_str()));
    let renames = items.iter().any(|item| has_step(item) && has_field(item, RENAMED_FROM));
    let has_deletions = |section| steps.iter().any(|step| step.section == section && step.action == PlanAction::Delete);
    let deleted: Vec<ConfigSection> =
        ConfigSection::ALL.iter().map(|(section, ..)| *section).filter(|section| has_deletions(*section)).collect();
    let is_affected = |item: &DesiredItem| match item.section {
        ConfigSection::Realm | ConfigSection::Scopes | ConfigSection::Aup => false,
        ConfigSection::Groups => renames,
        ConfigSection::Clients => {
            (deleted.contains(&ConfigSection::Clients) && has_field(item, "role_audiences"))
                || ((renames || !deleted.is_empty()) && has_field(item, "restrict_access"))
        }
        ConfigSection::ApplicationPolicies => {
            renames || planned.contains(&(ConfigSection::Clients, item.name.as_str()))
        }
        _ => renames || !deleted.is_empty(),
    };
    items.iter().filter(|item| has_step(item) || is_affected(item)).cloned().collect()
}

impl ConfigClient<'_> {
    async fn call<T: DeserializeOwned>(&self, call: impl Fn() -> ApiCall) -> Result<T, CliError> {
        serde_json::from_value(self.operator.admin.call_with_retries(call).await?)
            .map_err(|_| CliError::InvalidResponse)
    }

    async fn send<T: DeserializeOwned>(
        &self,
        endpoint: &Endpoint<ConfigItemsRequest>,
        items: &ConfigItemsRequest,
    ) -> Result<T, CliError> {
        self.call(|| ApiCall::with_body(endpoint, &[self.realm], items)).await
    }

    /// Fetches a whole section, with the position from before it was read.
    async fn fetch_section(&self, section: ConfigSection) -> Result<(BTreeMap<String, ItemFields>, u64), CliError> {
        let mut exported_items = BTreeMap::new();
        let mut after = None;
        let mut position = u64::MAX;
        loop {
            let page: ConfigSectionPage = self
                .call(|| ApiCall::new(&EXPORT, &[self.realm, section.name()]).query_opt("after", after.as_ref()))
                .await?;
            exported_items.extend(page.items);
            after = page.next;
            position = position.min(page.position);
            if after.is_none() {
                return Ok((exported_items, position));
            }
        }
    }

    pub(super) async fn export(&self) -> Result<Value, CliError> {
        let mut document = ItemFields::new();
        for (section, name, form) in ConfigSection::ALL {
            let (mut items, position) = self.fetch_section(section).await?;
            document.entry(EXPORTED_AT).or_insert(position.into());
            let value = match form {
                SectionFormat::Named => json!(items),
                SectionFormat::Single => items.remove("").unwrap_or_default().into(),
                SectionFormat::List => items.remove("").and_then(|mut item| item.remove(LIST)).unwrap_or_default(),
            };
            document.insert(name.to_owned(), value);
        }
        Ok(document.into())
    }

    /// Returns the files' items, followed by deletions of the stored items that their sections lack. Items that others
    /// may depend on are deleted last.
    pub(super) async fn list_items_with_deletions(&self, files: &ConfigFiles) -> Result<Vec<DesiredItem>, CliError> {
        let mut desired: Vec<DesiredItem> = files.sections.values().flat_map(BTreeMap::values).cloned().collect();
        for (&section, items) in
            files.sections.iter().rev().filter(|(section, _)| section.format() == SectionFormat::Named)
        {
            let surplus =
                self.fetch_section(section).await?.0.into_keys().rev().filter(|name| !items.contains_key(name));
            desired.extend(surplus.map(|name| DesiredItem {
                section,
                name,
                fields: None,
                secrets: BTreeMap::new(),
                fingerprint: None,
            }));
        }
        Ok(desired)
    }

    /// Compares each item with the stored state.
    pub(super) async fn plan(
        &self,
        items: &[DesiredItem],
        export_position: Option<u64>,
    ) -> Result<ConfigPlan, CliError> {
        let mut plan = ConfigPlan::default();
        for items in split_into_batches(items) {
            let ConfigPlan { steps, warnings } =
                self.send(&PLAN, &ConfigItemsRequest { items, export_position }).await?;
            plan.steps.extend(steps);
            plan.warnings.extend(warnings);
        }
        Ok(plan)
    }

    /// Replaces the steps with those of a simulation, in which each step sees the result of the earlier ones.
    pub(super) async fn simulate(
        &self,
        plan: &mut ConfigPlan,
        items: &[DesiredItem],
        export_position: Option<u64>,
    ) -> Result<(), CliError> {
        if plan.steps.iter().all(|step| step.action == PlanAction::OperatorOnly) {
            return Ok(());
        }
        let request = ConfigItemsRequest { items: affected_items(items, &plan.steps), export_position };
        let check_skippable = |cause: String| {
            if depends_on_order(&request.items, &plan.steps) {
                let remedy = "apply it in parts, or pass --no-simulation";
                return Err(CliError::Aborted(format!(
                    "{cause}, and its steps depend on each other: {remedy}; nothing was done"
                )));
            }
            Ok(cause)
        };
        let cause = if json!(request).to_string().len() > MAX_SIMULATION_BYTES {
            check_skippable(format!("the change is larger than {} MiB", MAX_SIMULATION_BYTES >> 20))?
        } else {
            let build_call =
                || ApiCall::with_body(&SIMULATE, &[self.realm], &request).with_extra_time(SIMULATION_TIMEOUT);
            match self.call::<ConfigPlan>(build_call).await {
                Err(CliError::Rejected { status: 404, .. }) => "the node runs an older release".to_owned(),
                Err(CliError::Rejected { status: SIMULATION_TIMEOUT_STATUS, .. }) => check_skippable(format!(
                    "the change takes more than {} s to simulate",
                    SIMULATION_TIMEOUT.as_secs()
                ))?,
                simulated => return simulated.map(|simulated| plan.steps = simulated.steps),
            }
        };
        plan.warnings.push(format!("the steps were checked one by one, not in sequence, because {cause}"));
        // A failed deletion would leave users with half of a change.
        for rejection in plan
            .steps
            .iter_mut()
            .filter(|step| step.action == PlanAction::Delete)
            .filter_map(|step| step.rejection.as_mut())
        {
            rejection.retryable = false;
        }
        Ok(())
    }

    /// Applies the items, retrying those that depend on others. Nothing is deleted until everything else has succeeded.
    pub(super) async fn apply(&self, mut items: Vec<DesiredItem>, steps: &[PlanStep]) -> Result<(), CliError> {
        let planned_states: BTreeMap<_, _> =
            steps.iter().map(|step| ((step.section, step.name.as_str()), &step.fingerprint)).collect();
        for item in &mut items {
            item.fingerprint = planned_states.get(&(item.section, item.name.as_str())).map(|seen| (*seen).clone());
        }
        let (upserts, deletions) = items.into_iter().partition(|item| item.fields.is_some());
        for mut remaining in [upserts, deletions] {
            while !Vec::is_empty(&remaining) {
                let mut waiting = Vec::new();
                for items in split_into_batches(&remaining) {
                    let items = ConfigItemsRequest { items, export_position: None };
                    let rejections = self.send::<ApplyConfigResponse>(&APPLY, &items).await?.rejections;
                    waiting.extend(
                        items.items.into_iter().zip(rejections).filter_map(|(item, cause)| Some((item, cause?))),
                    );
                    if waiting.iter().any(|(_, cause)| !cause.retryable) {
                        break;
                    }
                }
                if let Some((item, cause)) =
                    waiting.iter().find(|(_, cause)| !cause.retryable || waiting.len() == remaining.len())
                {
                    let hint = "Other steps were applied; woadctl config plan shows what is left";
                    return Err(CliError::Aborted(format!(
                        "{}: {}. {hint}",
                        format_item_name(item.section, &item.name),
                        cause.detail
                    )));
                }
                remaining = waiting.into_iter().map(|(item, _)| item).collect();
            }
        }
        if self.operator.output.is_table() && !steps.is_empty() {
            print_note("applied");
        }
        Ok(())
    }
}
