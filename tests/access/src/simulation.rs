//! Runs steps, and the checks that follow each of them.

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use raft_store_core::PermissionDenial;
use raft_store_core::memory::MemoryStore;

use crate::checks::{self, Transition};
use crate::generator::Generator;
use crate::model::{Authority, Facts};
use crate::operations::{Call, Effect};
use crate::outcome::{CheckResult, StepError, StepResult, Violation};
use crate::script::{Script, Step};
use crate::statistics::Statistics;
use crate::world::World;

/// The usual number of random steps in a sequence.
pub const DEFAULT_STEPS: usize = 300;

/// Whether steps are checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Checking {
    /// Every check runs.
    On,
    /// Steps are only performed, which is several times faster.
    Off,
}

/// A script whose last step breaks a rule.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The steps, from an empty realm.
    pub script: Script,
    /// The broken rule.
    pub violation: Violation,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}# {}", self.script, self.violation.to_string().replace('\n', "\n# "))
    }
}

/// The result of one sequence.
#[derive(Debug, Default)]
pub struct SequenceReport {
    /// Each step as a line of a script, with a comment if it did not succeed.
    pub trace: Vec<String>,
    /// The sequence's totals.
    pub statistics: Statistics,
    /// The failure that ended the sequence, if any.
    pub failure: Option<Failure>,
}

/// Generates and runs a sequence: a fixed setup, `steps` random steps, and the checks that run once per sequence.
#[must_use]
pub fn run_seed(seed: u64, steps: usize) -> SequenceReport {
    let mut simulation = Simulation::new();
    let mut generator = Generator::new(seed, steps);

    while simulation.report.failure.is_none()
        && let Some(step) = generator.next_step(&simulation.facts, simulation.rehearsal())
    {
        simulation.run_step(&step, Checking::On);
    }
    simulation.report
}

/// Runs a script with all checks.
#[must_use]
pub fn replay(script: &Script) -> SequenceReport {
    replay_from(script, 0)
}

/// Runs a script, and checks only its last step.
pub(crate) fn replay_last_step(script: &Script) -> Option<Failure> {
    replay_from(script, script.step_count() - 1).failure
}

fn replay_from(script: &Script, first_checked: usize) -> SequenceReport {
    let mut simulation = Simulation::new();
    for (index, step) in script.0.iter().enumerate() {
        simulation.run_step(step, if index < first_checked { Checking::Off } else { Checking::On });
        if simulation.report.failure.is_some() {
            break;
        }
    }
    simulation.report
}

struct Simulation {
    world: World,
    facts: Facts,
    script: Script,
    report: SequenceReport,
}

impl Simulation {
    fn new() -> Self {
        let world = World::new();
        let statistics = Statistics { sequences: 1, ..Statistics::default() };
        let report = SequenceReport { statistics, ..SequenceReport::default() };
        Self { facts: world.read(Facts::load), world, script: Script::default(), report }
    }

    /// Returns a function that tells whether a step succeeds and has an effect, by running it on a copy.
    fn rehearsal(&self) -> impl FnMut(&Step) -> bool {
        let mut copy = None;
        move |step| {
            let copy = copy.get_or_insert_with(|| Self {
                world: self.world.fork(),
                facts: self.facts.clone(),
                script: Script::default(),
                report: SequenceReport::default(),
            });
            match catch_unwind(AssertUnwindSafe(|| copy.perform(step, Checking::Off))) {
                Ok(Ok(has_effect)) => has_effect,
                Ok(Err(StepError::Denied(_) | StepError::Rejected(_))) => false,
                Ok(Err(StepError::Violation(_))) | Err(_) => true,
            }
        }
    }

    /// Runs a step, and adds it to the report.
    fn run_step(&mut self, step: &Step, checking: Checking) {
        self.script.0.push(step.clone());
        let result = catch_unwind(AssertUnwindSafe(|| self.perform(step, checking))).unwrap_or_else(|panic| {
            let message = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
            Err(Violation::new("crash", format!("panic: {}", message.unwrap_or_default())).into())
        });
        let report = &mut self.report;
        report.statistics.steps += 1;
        let comment =
            result.as_ref().err().map(|error| self.world.replace_ids(&format!("  # {error}")).replace('\n', "; "));
        report.trace.push(format!("{step}{}", comment.unwrap_or_default()));
        match &result {
            Ok(_) => drop(report.statistics.completed_operations.insert(step.operation.template)),
            Err(StepError::Denied(_)) => report.statistics.denied_steps += 1,
            Err(StepError::Rejected(_)) => {}
            Err(StepError::Violation(violation)) => {
                let violation = Violation::new(violation.check, self.world.replace_ids(&violation.message));
                report.failure = Some(Failure { script: self.script.clone(), violation });
            }
        }
    }

    /// Authenticates the actor and performs the operation. Each of the two is checked as a transition of its own.
    /// Returns whether the operation changed the state, obtained access or revoked a secret.
    fn perform(&mut self, step: &Step, checking: Checking) -> StepResult<bool> {
        let operation = step.operation;
        self.world.begin_transition();
        let credential = self.world.authenticate(&self.facts, &step.actor, operation.performer.needs_session());
        let user = self.facts.find_actor(&step.actor);
        self.finish_transition(&Authority::for_own_account(user), Effect::Ordinary, None, checking)?;
        let credential = credential?;

        let authority = Authority::for_actor(&self.facts, &step.actor, credential.secret.as_ref());
        let call = Call { step, caller: credential.caller, authority: &authority, facts: &self.facts, checking };
        let snapshot = (checking == Checking::On).then(|| self.world.snapshot());
        self.world.begin_transition();
        let result = (operation.run)(&mut self.world, &call);
        match (&result, user) {
            (Err(StepError::Violation(_)), _) => return result.map(|()| true),
            // The user signs in again before their next step, as the console would ask them to.
            (Err(StepError::Denied(PermissionDenial::StepUpRequired)), Some(user)) => self.world.wallet.set_aside(user),
            _ => {}
        }
        self.report.statistics.changing_steps += usize::from(self.world.journal.has_changed);
        let World { journal, wallet, .. } = &self.world;
        let has_effect = journal.has_changed || !journal.admissions.is_empty() || !wallet.revoked_holders.is_empty();
        let unchanged = (journal.has_changed && checking == Checking::On)
            .then(|| Facts { now: self.world.now(), ..self.facts.clone() });
        self.finish_transition(&authority, operation.effect, snapshot.as_deref(), checking)?;
        if unchanged.as_ref() == Some(&self.facts) {
            checks::check_other_write(step, &authority, &self.facts)?;
        }
        result.map(|()| has_effect)
    }

    fn finish_transition(
        &mut self,
        authority: &Authority,
        effect: Effect,
        snapshot: Option<&MemoryStore>,
        checking: Checking,
    ) -> CheckResult {
        let journal = std::mem::take(&mut self.world.journal);
        if !journal.has_changed && self.world.wallet.revoked_holders.is_empty() {
            return if checking == Checking::On {
                checks::check_admissions(&self.facts, &journal.admissions)
            } else {
                Ok(())
            };
        }
        self.report.statistics.events.extend(self.world.take_event_names());
        let before = std::mem::replace(&mut self.facts, self.world.read(Facts::load));
        self.world.remember_users(&self.facts);
        if effect != Effect::Restore {
            self.world.wallet.revoke_after_change(&before, &self.facts, authority);
        }
        let transition =
            Transition { before: &before, after: &self.facts, authority, effect, journal: &journal, snapshot };
        if checking == Checking::On { checks::check_transition(&mut self.world, &transition) } else { Ok(()) }
    }
}
