//! Plans a whole change by applying its items in a sandbox, in the same order as `woadctl config apply`.

use std::collections::BTreeSet;
use std::time::Instant;

use http::StatusCode;
use raft_store_core::{Freshness, Sandbox, TxDecision, View};
use serde_json::Value;
use woad_admin_api::configuration::{
    ConfigItemsRequest, ConfigPlan, ConfigSection, DesiredItem, PlanAction, PlanRejection, PlanStep, RENAMED_FROM,
    SIMULATION_TIMEOUT,
};
use woad_http::{Problem, run_blocking};
use woad_identity::access::Permission;
use woad_identity::clients::client;
use woad_identity::realms::applied_config;
use woad_identity::{ClientId, GroupId, transaction_step};

use super::item::{ConfigContext, ConfigResult, StoredItem, compute_fingerprint};
use super::plan::{SimulatedStep, attribute_authors, find_unchanged, reverts_manual_change, simulate_step};
use super::section::{self, PreparedInput};

/// The state of one item during the simulation.
struct SimulatedItem<'a> {
    desired: &'a DesiredItem,
    prepared: &'a Result<PreparedInput, Problem>,
    /// `None` if nothing differs.
    planned: Option<SimulatedStep>,
    /// The item immediately after its step.
    item_after_step: Option<StoredItem>,
}

impl SimulatedItem<'_> {
    fn rejection(&self) -> Option<&PlanRejection> {
        self.planned.as_ref()?.step.rejection.as_ref()
    }

    fn read(&self, view: &View<'_>, context: &ConfigContext) -> ConfigResult<Option<StoredItem>> {
        Ok(transaction_step::split_abort(section::read(view, context, self.desired.section, &self.desired.name))?
            .unwrap_or_default())
    }

    fn reject(&mut self, detail: String) {
        let DesiredItem { section, name, .. } = self.desired;
        let unchanged_step = || PlanStep {
            section: *section,
            name: name.clone(),
            action: PlanAction::Update,
            changes: Vec::new(),
            secrets: Vec::new(),
            operator_only_changes: Vec::new(),
            deletions: 0,
            effects: Vec::new(),
            reverts_manual_change: false,
            applied: true,
            last_manual_change: None,
            rejection: None,
            fingerprint: compute_fingerprint(self.item_after_step.as_ref()),
        };
        let planned =
            self.planned.get_or_insert_with(|| SimulatedStep { step: unchanged_step(), audit_object: name.clone() });
        planned.step.rejection = Some(PlanRejection { detail, retryable: false });
    }

    fn apply(&mut self, sandbox: &mut Sandbox<'_>, context: &ConfigContext) -> ConfigResult<()> {
        self.item_after_step = find_unchanged(&sandbox.view()?, context, self.desired)?;
        self.planned = None;
        if self.item_after_step.is_some() {
            return Ok(());
        }
        let planned = sandbox.transact(|tx| {
            let planned =
                transaction_step::split_abort(simulate_step(tx, context, self.desired, self.prepared.as_ref()))?;
            let succeeds = matches!(&planned, Ok(Some(SimulatedStep { step, .. })) if step.rejection.is_none());
            Ok(if succeeds && tx.has_written() { TxDecision::Commit(planned) } else { TxDecision::NoWrite(planned) })
        });
        match planned {
            Err(abort) if abort.is_too_large() => {
                self.reject("The change is too large for one transaction: apply it in parts".to_owned());
            }
            planned => self.planned = planned??,
        }
        self.item_after_step = self.read(&sandbox.view()?, context)?;
        Ok(())
    }

    /// Checks that the group that this item referred to in the initial state has its new name in the final state, or
    /// has been deleted. Renaming its parent changes the name by which the item finds it.
    fn verify_group(
        &mut self,
        [first, last]: [&View<'_>; 2],
        context: &ConfigContext,
        listed: &BTreeSet<&str>,
    ) -> ConfigResult<()> {
        let stored =
            transaction_step::split_abort(section::read_existing(first, context, self.desired))?.unwrap_or_default();
        let Some(id) = stored.and_then(|group| GroupId::parse(&group.audit_object).ok()) else { return Ok(()) };
        let Some(name) = context.authorize_read(last)?.full_name(id)? else { return Ok(()) };
        match &self.desired.fields {
            None if !listed.contains(name.as_str()) => {
                self.reject(format!("This group becomes {name}, which the files do not list: add it, or delete it in a separate change"));
            }
            Some(fields) if fields.contains_key(RENAMED_FROM) && name != self.desired.name => self.reject(format!(
                "Another step renames this group to {name}. If that step renames its parent, write `{RENAMED_FROM}: {name}`"
            )),
            _ => {}
        }
        Ok(())
    }

    /// Checks the item in the final state.
    fn verify(&mut self, view: &View<'_>, context: &ConfigContext) -> ConfigResult<()> {
        let item = self.read(view, context)?;
        let audiences = item.as_ref().filter(|_| self.desired.section == ConfigSection::Clients);
        let audiences = audiences.and_then(|client| client.fields.get("role_audiences")?.as_array());
        for audience in audiences.into_iter().flatten().filter_map(Value::as_str) {
            if client::has_unknown_role_audience(view, &context.realm, &[audience.to_owned()])? {
                self.reject(format!("role_audiences: there is no client {audience}"));
            }
        }
        if self.desired.section == ConfigSection::Clients
            && let Ok(id) = ClientId::parse(&self.desired.name)
            && let Some(role) = client::find_undefined_access_role(view, &context.realm, &id)?
        {
            self.reject(format!("access_roles: there is no role {id}/{role}"));
        }
        if item.map(|item| item.fields).as_ref() != self.item_after_step.as_ref().map(|item| &item.fields) {
            self.reject("A later step renames or deletes this item or something that it refers to".to_owned());
        }
        Ok(())
    }
}

fn check_deadline(deadline: Instant) -> ConfigResult<()> {
    if Instant::now() < deadline {
        return Ok(());
    }
    let detail =
        format!("The simulation takes more than {} s: apply the change in parts", SIMULATION_TIMEOUT.as_secs());
    Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail).into())
}

fn run(
    view: &View<'_>,
    context: &ConfigContext,
    items: &[DesiredItem],
    prepared: &[Result<PreparedInput, Problem>],
    deadline: Instant,
) -> ConfigResult<Vec<SimulatedStep>> {
    let mut sandbox = Sandbox::new(view);
    let mut entries: Vec<_> = items
        .iter()
        .zip(prepared)
        .map(|(desired, prepared)| SimulatedItem { desired, prepared, planned: None, item_after_step: None })
        .collect();
    for deletes in [false, true] {
        let mut pending: Vec<_> =
            entries.iter_mut().filter(|entry| entry.desired.fields.is_none() == deletes).collect();
        loop {
            let count = pending.len();
            for entry in &mut pending {
                check_deadline(deadline)?;
                entry.apply(&mut sandbox, context)?;
            }
            pending.retain(|entry| entry.rejection().is_some_and(|rejection| rejection.retryable));
            if pending.len() == count {
                break;
            }
        }
    }
    let last = sandbox.view()?;
    let groups = items.iter().filter(|item| item.section == ConfigSection::Groups && item.fields.is_some());
    let listed = groups.map(|group| group.name.as_str()).collect();
    for entry in &mut entries {
        check_deadline(deadline)?;
        if entry.desired.section == ConfigSection::Groups && entry.rejection().is_none() {
            entry.verify_group([view, &last], context, &listed)?;
        }
        match entry.rejection() {
            Some(rejection) => entry.reject(rejection.detail.clone()),
            None => entry.verify(&last, context)?,
        }
        // A name that an earlier step changed is not a manual change.
        let section = entry.desired.section.name();
        let name = entry.desired.name.as_str();
        let stored = entry.read(view, context)?;
        if let Some(SimulatedStep { step, .. }) =
            entry.planned.as_mut().filter(|planned| planned.step.reverts_manual_change)
        {
            let applied = applied_config::get(view, &context.realm, section, name, &context.caller)?;
            step.reverts_manual_change =
                applied.is_some_and(|applied| reverts_manual_change(step, stored.as_ref(), &applied));
        }
    }
    Ok(entries.into_iter().filter_map(|entry| entry.planned).collect())
}

pub(super) async fn simulate(context: &ConfigContext, items: &ConfigItemsRequest) -> Result<ConfigPlan, Problem> {
    let store = &context.services.store;
    let deadline = Instant::now() + SIMULATION_TIMEOUT;
    let authorize = |view: &View<'_>| transaction_step::split_abort(context.authorize(view, Permission::Administer));
    store.view(&context.request, Freshness::Linearizable, authorize).await?.value?;
    let mut prepared = Vec::new();
    for desired in &items.items {
        prepared.push(section::prepare(context, desired).await);
    }
    let simulate = |view: &View<'_>| {
        run_blocking(|| transaction_step::split_abort(run(view, context, &items.items, &prepared, deadline)))
    };
    let mut steps = store.view(&context.renewed_request(), Freshness::Linearizable, simulate).await?.value?;
    attribute_authors(context, &mut steps, items.export_position).await?;
    Ok(ConfigPlan { steps: steps.into_iter().map(|simulated| simulated.step).collect(), warnings: Vec::new() })
}

#[cfg(test)]
mod tests {
    use raft_store_core::StoreRequest;
    use serde_json::json;
    use woad_admin_api::configuration::SIMULATION_TIMEOUT_STATUS;
    use woad_http::limits::RESPONSE_TIMEOUT;
    use woad_http::{Metrics, Services};
    use woad_identity::Caller;
    use woad_test_realm::{TestRealm, vo};

    use super::*;
    use crate::configuration::author;

    #[tokio::test]
    async fn a_simulation_stops_at_its_deadline() {
        let realm = TestRealm::new(woad_http::tables());
        let services = Services::new(realm.store(), Metrics::register(&prometheus::Registry::new()).unwrap());
        let context =
            ConfigContext { services, realm: vo(), caller: Caller::system(), request: StoreRequest::new("r") };
        let items = [serde_json::from_value(json!({ "section": "groups", "name": "cms", "fields": {} })).unwrap()];
        let prepared = [section::prepare(&context, &items[0]).await];
        let run_until = |deadline| {
            realm
                .memory_store
                .with_view(|view| transaction_step::split_abort(run(view, &context, &items, &prepared, deadline)))
                .unwrap()
        };
        assert_eq!(run_until(Instant::now() + SIMULATION_TIMEOUT).unwrap().len(), 1);
        assert_eq!(run_until(Instant::now()).unwrap_err().status(), SIMULATION_TIMEOUT_STATUS);
        assert!(
            SIMULATION_TIMEOUT + author::MAX_SEARCH_DURATION < RESPONSE_TIMEOUT,
            "the simulation must finish before the response times out"
        );
    }
}
