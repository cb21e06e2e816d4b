//! Plans a whole change by applying its items in a sandbox, in the same order as `woadctl config apply`.

use std::collections::BTreeSet;
use std::time::Instant;

use http::StatusCode;
use raft_store_core::{Freshness, Sandbox, TxDecision, View};
use serde_json::Value;
use woad_admin_api::configuration::{
    Action, Items, Plan, RENAMED_FROM, Refusal, SIMULATION_TIMEOUT, Section, Step, Wanted,
};
use woad_http::{Problem, aside};
use woad_identity::access::Right;
use woad_identity::{GroupId, applied, client, step};

use super::item::{Asking, Item, Outcome, seen};
use super::plan::{as_wanted, name_authors, rehearse, undoes};
use super::section::{self, Made};

/// The state of one item during the simulation.
struct SimulatedItem<'a> {
    wanted: &'a Wanted,
    made: &'a Result<Made, Problem>,
    /// The plan step, and the item's identifier in audit events.
    step: Option<(Step, String)>,
    /// The item immediately after its step.
    result: Option<Item>,
}

impl SimulatedItem<'_> {
    fn refusal(&self) -> Option<&Refusal> {
        self.step.as_ref()?.0.refusal.as_ref()
    }

    fn read(&self, view: &View<'_>, asking: &Asking) -> Outcome<Option<Item>> {
        Ok(step::answered(section::read(view, asking, self.wanted.section, &self.wanted.name))?.unwrap_or_default())
    }

    fn refuse(&mut self, detail: String) {
        let Wanted { section, name, .. } = self.wanted;
        let unchanged = || Step {
            section: *section,
            name: name.clone(),
            action: Action::Update,
            changes: Vec::new(),
            secrets: Vec::new(),
            compared: Vec::new(),
            deletions: 0,
            effects: Vec::new(),
            by_hand: false,
            applied: true,
            author: None,
            refusal: None,
            seen: seen(self.result.as_ref()),
        };
        self.step.get_or_insert_with(|| (unchanged(), name.clone())).0.refusal =
            Some(Refusal { detail, may_pass: false });
    }

    fn apply(&mut self, sandbox: &mut Sandbox<'_>, asking: &Asking) -> Outcome<()> {
        (self.step, self.result) = (None, as_wanted(&sandbox.view()?, asking, self.wanted)?);
        if self.result.is_some() {
            return Ok(());
        }
        let planned = sandbox.transact(|tx| {
            let planned = step::answered(rehearse(tx, asking, self.wanted, self.made.as_ref()))?;
            let succeeds = matches!(&planned, Ok(Some((step, _))) if step.refusal.is_none());
            Ok(if succeeds && tx.has_written() { TxDecision::Commit(planned) } else { TxDecision::NoWrite(planned) })
        });
        match planned {
            Err(abort) if abort.is_too_large() => {
                self.refuse("The change is too large for one transaction: apply it in parts".to_owned());
            }
            planned => self.step = planned??,
        }
        self.result = self.read(&sandbox.view()?, asking)?;
        Ok(())
    }

    /// Checks that the group that this item referred to in the initial state has its new name in the final state, or
    /// has been deleted. Renaming its parent changes the name by which the item finds it.
    fn verify_group(&mut self, [first, last]: [&View<'_>; 2], asking: &Asking, listed: &BTreeSet<&str>) -> Outcome<()> {
        let stored = step::answered(section::read_before(first, asking, self.wanted))?.unwrap_or_default();
        let Some(id) = stored.and_then(|group| GroupId::parse(&group.object).ok()) else { return Ok(()) };
        let Some(name) = asking.see(last)?.full_name(id)? else { return Ok(()) };
        match &self.wanted.fields {
            None if !listed.contains(name.as_str()) => {
                self.refuse(format!("This group becomes {name}, which the files do not list: add it, or delete it in a separate change"));
            }
            Some(fields) if fields.contains_key(RENAMED_FROM) && name != self.wanted.name => self.refuse(format!(
                "Another step renames this group to {name}. If that step renames its parent, write `{RENAMED_FROM}: {name}`"
            )),
            _ => {}
        }
        Ok(())
    }

    /// Checks the item in the final state.
    fn verify(&mut self, view: &View<'_>, asking: &Asking) -> Outcome<()> {
        let item = self.read(view, asking)?;
        let audiences = item.as_ref().filter(|_| self.wanted.section == Section::Clients);
        let audiences = audiences.and_then(|client| client.fields.get("role_audiences")?.as_array());
        for audience in audiences.into_iter().flatten().filter_map(Value::as_str) {
            if client::has_unknown_role_audience(view, &asking.realm, &[audience.to_owned()])? {
                self.refuse(format!("role_audiences: there is no client {audience}"));
            }
        }
        if item.map(|item| item.fields).as_ref() != self.result.as_ref().map(|item| &item.fields) {
            self.refuse("A later step renames or deletes this item or something that it refers to".to_owned());
        }
        Ok(())
    }
}

fn check_deadline(deadline: Instant) -> Outcome<()> {
    if Instant::now() < deadline {
        return Ok(());
    }
    let detail =
        format!("The simulation takes more than {} s: apply the change in parts", SIMULATION_TIMEOUT.as_secs());
    Err(Problem::new(StatusCode::UNPROCESSABLE_ENTITY, detail).into())
}

fn run(
    view: &View<'_>,
    asking: &Asking,
    items: &[Wanted],
    made: &[Result<Made, Problem>],
    deadline: Instant,
) -> Outcome<Vec<(Step, String)>> {
    let mut sandbox = Sandbox::new(view);
    let mut all: Vec<_> =
        items.iter().zip(made).map(|(wanted, made)| SimulatedItem { wanted, made, step: None, result: None }).collect();
    for deletes in [false, true] {
        let mut waiting: Vec<_> = all.iter_mut().filter(|item| item.wanted.fields.is_none() == deletes).collect();
        loop {
            let count = waiting.len();
            for item in &mut waiting {
                check_deadline(deadline)?;
                item.apply(&mut sandbox, asking)?;
            }
            waiting.retain(|item| item.refusal().is_some_and(|refusal| refusal.may_pass));
            if waiting.len() == count {
                break;
            }
        }
    }
    let last = sandbox.view()?;
    let groups = items.iter().filter(|item| item.section == Section::Groups && item.fields.is_some());
    let listed = groups.map(|group| group.name.as_str()).collect();
    for item in &mut all {
        check_deadline(deadline)?;
        if item.wanted.section == Section::Groups && item.refusal().is_none() {
            item.verify_group([view, &last], asking, &listed)?;
        }
        match item.refusal() {
            Some(refusal) => item.refuse(refusal.detail.clone()),
            None => item.verify(&last, asking)?,
        }
        // A name that an earlier step changed is not a manual change.
        let (key, stored) = ((item.wanted.section.name(), item.wanted.name.as_str()), item.read(view, asking)?);
        if let Some((step, _)) = item.step.as_mut().filter(|(step, _)| step.by_hand) {
            let applied = applied::get(view, &asking.realm, key, &asking.caller)?;
            step.by_hand = applied.is_some_and(|applied| undoes(step, stored.as_ref(), &applied));
        }
    }
    Ok(all.into_iter().filter_map(|item| item.step).collect())
}

pub(super) async fn simulate(asking: &Asking, items: &Items) -> Result<Plan, Problem> {
    let (store, deadline) = (&asking.services.store, Instant::now() + SIMULATION_TIMEOUT);
    let authorize = |view: &View<'_>| step::answered(asking.may(view, Right::Administer));
    store.view(&asking.request, Freshness::Linearizable, authorize).await?.answer?;
    let mut made = Vec::new();
    for wanted in &items.items {
        made.push(section::make(asking, wanted).await);
    }
    let simulate = |view: &View<'_>| aside(|| step::answered(run(view, asking, &items.items, &made, deadline)));
    let mut steps = store.view(&asking.anew(), Freshness::Linearizable, simulate).await?.answer?;
    name_authors(asking, &mut steps, items.exported_at).await?;
    Ok(Plan { steps: steps.into_iter().map(|(step, _)| step).collect(), warnings: Vec::new() })
}

#[cfg(test)]
mod tests {
    use raft_store_core::Request;
    use serde_json::json;
    use woad_admin_api::configuration::SIMULATION_TIMEOUT_STATUS;
    use woad_http::limits::ANSWER_TIMEOUT;
    use woad_http::{Metrics, Services};
    use woad_identity::Caller;
    use woad_test_realm::{TestRealm, vo};

    use super::*;
    use crate::configuration::author;

    #[tokio::test]
    async fn a_simulation_stops_at_its_deadline() {
        let realm = TestRealm::new(woad_http::tables());
        let services = Services::new(realm.store(), Metrics::register(&prometheus::Registry::new()).unwrap());
        let asking = Asking { services, realm: vo(), caller: Caller::system(), request: Request::new("r") };
        let items = [serde_json::from_value(json!({ "section": "groups", "name": "cms", "fields": {} })).unwrap()];
        let made = [section::make(&asking, &items[0]).await];
        let run_until =
            |deadline| realm.memory.look(|view| step::answered(run(view, &asking, &items, &made, deadline))).unwrap();
        assert_eq!(run_until(Instant::now() + SIMULATION_TIMEOUT).unwrap().len(), 1);
        assert_eq!(run_until(Instant::now()).unwrap_err().status(), SIMULATION_TIMEOUT_STATUS);
        assert!(SIMULATION_TIMEOUT + author::LONGEST < ANSWER_TIMEOUT, "the connection would be closed first");
    }
}
