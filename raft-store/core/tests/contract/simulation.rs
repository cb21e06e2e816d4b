//! Simulates three origin nodes that run transactions on stale states, and one log whose entries arrive late, twice or
//! never.

use std::collections::BTreeMap;

use proptest::prelude::*;
use raft_store_core::apply::{AppliedEntry, ApplyVerdict};
use raft_store_core::{AttemptId, Timestamp, wire};
use raft_store_core::{TableDescriptor, sweep};

use crate::audit::assert_chain_valid;
use crate::consistency::assert_consistent;
use crate::model::Model;
use crate::replica::{Replica, attempt, with_timestamp};
use crate::script::{Observation, Script, ScriptTarget, row, run_script, script};
use crate::tables::{Accounts, InRealm, REALM};

const ORIGINS: usize = 3;

#[derive(Clone, Debug)]
pub(crate) enum SimulationStep {
    /// An origin runs a script on its state, with its clock off by `skew` ms. The entry may be delivered later.
    Evaluate { origin: usize, skew: i8, timeout_ms: u8, script: Script },
    /// One of the entries evaluated so far reaches the leader, possibly as a resend.
    Deliver(prop::sample::Index),
    /// The newest entry reaches the leader.
    DeliverLast,
    /// An origin applies some of the entries that it has not applied yet, in one batch.
    CatchUp { origin: usize, entries: u8 },
    /// An origin restarts from its stored state.
    Restart(usize),
    /// An origin catches up and runs a script without committing it.
    ReadOnly { origin: usize, script: Script },
    /// The leader proposes a sweep step, which is delivered like any other entry.
    Sweep,
    /// An entry that Raft itself appends.
    Blank,
    /// Time passes.
    Tick(u8),
}

pub(crate) fn steps() -> impl Strategy<Value = Vec<SimulationStep>> {
    let any_origin = || 0..ORIGINS;
    let step = prop_oneof![
        6 => (any_origin(), -20i8..20, 0u8..120, script())
            .prop_map(|(origin, skew, within, script)| SimulationStep::Evaluate { origin, skew, timeout_ms: within, script }),
        4 => any::<prop::sample::Index>().prop_map(SimulationStep::Deliver),
        4 => Just(SimulationStep::DeliverLast),
        5 => (any_origin(), 1u8..9).prop_map(|(origin, entries)| SimulationStep::CatchUp { origin, entries }),
        1 => any_origin().prop_map(SimulationStep::Restart),
        2 => (any_origin(), script()).prop_map(|(origin, script)| SimulationStep::ReadOnly { origin, script }),
        1 => Just(SimulationStep::Sweep),
        1 => Just(SimulationStep::Blank),
        3 => (0u8..30).prop_map(SimulationStep::Tick),
    ];
    prop::collection::vec(step, 1..90)
}

/// An evaluated entry with its script, evaluation time and results. A sweep entry has none of these.
struct PendingEntry {
    entry: wire::TxEntry,
    evaluation: Option<(Script, u64, Vec<Observation>)>,
}

pub(crate) struct SimulatedCluster {
    clock: u64,
    log: Vec<Option<wire::TxEntry>>,
    verdicts: Vec<Option<AppliedEntry>>,
    leader: Replica,
    origins: [Replica; ORIGINS],
    evaluated: Vec<PendingEntry>,
    settled: BTreeMap<AttemptId, AppliedEntry>,
    model: Model,
    pub(crate) commits: usize,
    pub(crate) conflicts: usize,
}

impl SimulatedCluster {
    pub(crate) fn new() -> Self {
        Self {
            clock: 1_000,
            log: Vec::new(),
            verdicts: Vec::new(),
            leader: Replica::new(),
            origins: [Replica::new(), Replica::new(), Replica::new()],
            evaluated: Vec::new(),
            settled: BTreeMap::new(),
            model: Model::default(),
            commits: 0,
            conflicts: 0,
        }
    }

    pub(crate) fn step(&mut self, step: SimulationStep) {
        match step {
            SimulationStep::Evaluate { origin, skew, timeout_ms, script } => {
                let now = self.clock.saturating_add_signed(i64::from(skew));
                let number = self.evaluated.len() as u64;
                let deadline = self.clock + u64::from(timeout_ms);
                let evaluation = self.origins[origin]
                    .evaluate(number, now, deadline, |tx| Ok((ScriptTarget::now(tx), run_script(tx, &script)?)));
                let ((now, observed), entry) = evaluation.unwrap();
                self.evaluated.push(PendingEntry { entry, evaluation: Some((script, now, observed)) });
            }
            SimulationStep::Deliver(choice) if !self.evaluated.is_empty() => {
                self.deliver(choice.index(self.evaluated.len()));
            }
            SimulationStep::DeliverLast if !self.evaluated.is_empty() => self.deliver(self.evaluated.len() - 1),
            SimulationStep::Deliver(_) | SimulationStep::DeliverLast => {}
            SimulationStep::CatchUp { origin, entries } => self.catch_up(origin, usize::from(entries)),
            SimulationStep::Restart(origin) => self.origins[origin] = Replica::open(self.origins[origin].kv.clone()),
            SimulationStep::ReadOnly { origin, script } => {
                self.catch_up(origin, usize::MAX);
                let run = self.origins[origin]
                    .evaluate(0, self.clock, 0, |tx| Ok((ScriptTarget::now(tx), run_script(tx, &script)?)));
                let ((now, observed), _) = run.unwrap();
                assert_eq!(
                    observed,
                    self.model.run_read_only(&script, now),
                    "a read-only result differs from the model at {}: {script:?}",
                    self.log.len()
                );
            }
            SimulationStep::Sweep => {
                let number = attempt(self.evaluated.len() as u64);
                let now = Timestamp(self.clock);
                let tables = [TableDescriptor::for_table::<Accounts>()];
                let entry =
                    sweep::build_next_entry(&self.leader.snapshot(), &tables, 1, now, number, now.plus_ms(1_000))
                        .unwrap();
                self.evaluated.extend(entry.map(|entry| PendingEntry { entry, evaluation: None }));
            }
            SimulationStep::Blank => self.append(None),
            SimulationStep::Tick(ms) => self.clock += u64::from(ms),
        }
    }

    fn append(&mut self, entry: Option<wire::TxEntry>) {
        let applied = self.leader.apply(std::slice::from_ref(&entry)).unwrap().remove(0);
        self.log.push(entry);
        self.verdicts.push(applied);
    }

    /// Delivers the evaluated entry at position `choice` to the leader.
    pub(crate) fn deliver(&mut self, choice: usize) {
        // The clocks of successive leaders differ slightly. Cluster time must still never run backwards.
        let timestamp = self.clock - self.log.len() as u64 % 4;
        let entry = with_timestamp(&self.evaluated[choice].entry, timestamp);
        self.append(Some(entry));
        let index = self.log.len() as u64;
        let applied = self.verdicts.last().cloned().flatten().unwrap();
        if let Some(first) = self.settled.get(&applied.attempt) {
            assert_eq!(
                applied,
                AppliedEntry { duplicate: true, ..first.clone() },
                "a duplicate attempt must have the same outcome as the first"
            );
            return;
        }
        assert!(!applied.duplicate);
        assert_eq!(applied.index.0, index);
        self.conflicts += usize::from(matches!(applied.verdict, ApplyVerdict::Conflict(_)));
        if applied.verdict == ApplyVerdict::Committed {
            if let Some((script, now, observed)) = &self.evaluated[choice].evaluation {
                self.commits += 1;
                assert_eq!(
                    *observed,
                    self.model.commit(script, *now, applied.timestamp.0, index),
                    "entry {index}: {script:?}"
                );
            }
            self.assert_model_is_visible();
        }
        self.settled.insert(applied.attempt, applied);
    }

    fn assert_model_is_visible(&self) {
        let now = self.clock;
        assert_consistent(&self.leader);
        let observed = self.leader.with_view(now, |view| view.all::<InRealm>(&(REALM.to_owned(),)));
        assert_eq!(observed.into_iter().map(row).collect::<Vec<_>>(), self.model.visible_rows(now));
    }

    fn catch_up(&mut self, origin: usize, entries: usize) {
        let replica = &mut self.origins[origin];
        let from = usize::try_from(replica.position.applied.0).unwrap();
        let to = from.saturating_add(entries).min(self.log.len());
        let applied = replica.apply(&self.log[from..to]).unwrap();
        assert_eq!(applied, self.verdicts[from..to], "the submitting node must see the same outcomes as every replica");
    }

    /// Lets all origins catch up, then asserts that all replicas are equal byte by byte, however their entries were
    /// batched.
    pub(crate) fn finish(mut self) -> (Model, Vec<(u64, u8)>) {
        for origin in 0..ORIGINS {
            self.catch_up(origin, usize::MAX);
            assert_eq!(self.origins[origin].kv.dump(), self.leader.kv.dump());
            self.assert_same_outcomes(&self.origins[origin]);
        }
        let mut single_batch = Replica::new();
        single_batch.apply(&self.log).unwrap();
        assert_eq!(single_batch.kv.dump(), self.leader.kv.dump());
        self.assert_same_outcomes(&Replica::open(single_batch.kv));
        let mut events = Vec::new();
        assert_chain_valid(&self.leader, &mut events);
        (self.model, events)
    }

    fn assert_same_outcomes(&self, other: &Replica) {
        assert_eq!(other.outcomes.len(), self.leader.outcomes.len());
        assert_eq!(other.position, self.leader.position);
        for number in self.settled.keys() {
            let leader_outcome = self.leader.outcomes.get(*number, &self.leader.snapshot()).unwrap();
            assert_eq!(other.outcomes.get(*number, &other.snapshot()).unwrap(), leader_outcome);
        }
    }
}
