//! The scenarios of the fault matrix, and the runner that executes them.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;

use crate::cli::Profile;
use crate::fixture::{ClusterFixture, ClusterSetup, released_binary};
use crate::invariant;
use crate::report::ScenarioReport;
use crate::scenario_run::{ScenarioRun, ScenarioStats};
use crate::teardown;
use crate::testbed::Testbed;
use crate::verdict::{OrViolation as _, Verdict};

/// No scenario takes this long unless something hangs: the longest, ten crashes in a row, takes two minutes on a busy
/// machine.
const SCENARIO_TIMEOUT: Duration = Duration::from_secs(300);

const NO_RELEASED_BINARY: &str =
    "WOAD_RELEASED_PROGRAM is not the path of the last release's binary; make upgrade-check builds it";

/// The body of a scenario: injects the fault, verifies that it took effect, and removes it.
pub(crate) type ScenarioFn = for<'a> fn(&'a mut ScenarioRun) -> Pin<Box<dyn Future<Output = Result<()>> + 'a>>;

/// The role of the node that a fault is injected into.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeRole {
    Leader,
    Follower,
}

/// One row of the fault matrix.
pub(crate) struct Scenario {
    /// The IDs of the faults that the scenario injects.
    pub(crate) fault_ids: &'static [&'static str],
    /// A description of the fault, for reports.
    pub(crate) name: &'static str,
    /// The smallest profile that includes the scenario.
    pub(crate) profile: Profile,
    /// The kind of cluster that the scenario needs.
    pub(crate) setup: ClusterSetup,
    /// The body of the scenario, or the reason why it cannot run in this environment.
    pub(crate) run: Result<ScenarioFn, &'static str>,
}

/// Runs scenarios. Holds the clusters that scenarios share, and the resources from which new clusters are created.
pub(crate) struct ScenarioRunner {
    testbed: Arc<Testbed>,
    environment: Vec<(String, String)>,
    fixtures: BTreeMap<ClusterSetup, ClusterFixture>,
}

impl ScenarioRunner {
    pub(crate) fn new(testbed: Testbed, environment: Vec<(String, String)>) -> Self {
        Self { testbed: Arc::new(testbed), environment, fixtures: BTreeMap::new() }
    }

    async fn take_or_create_fixture(&mut self, setup: ClusterSetup) -> Result<ClusterFixture> {
        match self.fixtures.remove(&setup) {
            Some(fixture) => Ok(fixture),
            None => ClusterFixture::create(&self.testbed, setup, &self.environment).await,
        }
    }

    /// Runs a scenario and returns its report.
    pub(crate) async fn run(&mut self, scenario: &'static Scenario) -> ScenarioReport {
        let start = Instant::now();
        let (stats, verdict) = match &scenario.run {
            Ok(_) if scenario.setup == ClusterSetup::LastRelease && released_binary().is_none() => {
                (ScenarioStats::default(), Verdict::NotPossible(NO_RELEASED_BINARY))
            }
            Ok(scenario_fn) => self.run_and_check(scenario, *scenario_fn).await,
            Err(reason) => (ScenarioStats::default(), Verdict::NotPossible(reason)),
        };
        ScenarioReport { scenario, stats, verdict, duration: start.elapsed() }
    }

    async fn run_and_check(
        &mut self,
        scenario: &'static Scenario,
        scenario_fn: ScenarioFn,
    ) -> (ScenarioStats, Verdict) {
        let fixture = match self.take_or_create_fixture(scenario.setup).await {
            Ok(fixture) => fixture,
            Err(error) => return (ScenarioStats::default(), Verdict::Broken(format!("{error:#}"))),
        };
        let mut ctx = match ScenarioRun::begin(Arc::clone(&self.testbed), fixture).await {
            Ok(ctx) => ctx,
            Err(error) => return (ScenarioStats::default(), Verdict::Broken(format!("{error:#}"))),
        };
        let timed_run = tokio::time::timeout(SCENARIO_TIMEOUT, async {
            scenario_fn(&mut ctx).await?;
            ctx.finish_and_verify().await
        });
        let result = timed_run.await.unwrap_or_else(|_| Err(anyhow::anyhow!("timed out after {SCENARIO_TIMEOUT:?}")));
        let mut verdict = match result {
            Err(error) => Verdict::from_error(&error),
            Ok(()) if ctx.stats.fault_activations == 0 => {
                Verdict::NotExercised("the fault was never activated".to_owned())
            }
            Ok(()) => Verdict::Pass,
        };
        if !ctx.violations.is_empty() {
            let mut violations = std::mem::take(&mut ctx.violations);
            if let Verdict::Fail(new_violations) = verdict {
                violations.extend(new_violations);
            }
            verdict = Verdict::Fail(violations);
        }
        if let Err(error) = self.testbed.heal() {
            verdict = Verdict::Broken(format!("cannot heal the network: {error:#}"));
        }
        let stats = ctx.stats.clone();
        let fixture = ctx.into_fixture().await;
        let has_passed = verdict == Verdict::Pass;
        if has_passed && scenario.setup.is_used_once() {
            verdict = match teardown::check_and_stop(fixture)
                .await
                .or_violation(invariant::REPLICAS_EQUAL, "at cluster teardown")
            {
                Ok(()) => verdict,
                Err(error) => Verdict::from_error(&error),
            };
        } else if has_passed {
            self.fixtures.insert(scenario.setup, fixture);
        }
        (stats, verdict)
    }

    /// Checks and stops the clusters that none of the `remaining` scenarios uses: idle nodes take CPU time from later
    /// scenarios.
    pub(crate) async fn stop_unused_clusters(&mut self, remaining: &[&Scenario]) -> Result<()> {
        let is_used =
            |(setup, _): &(ClusterSetup, ClusterFixture)| remaining.iter().any(|scenario| scenario.setup == *setup);
        let (used, unused) = std::mem::take(&mut self.fixtures).into_iter().partition(is_used);
        self.fixtures = used;
        for fixture in unused.into_values() {
            teardown::check_and_stop(fixture).await?;
        }
        Ok(())
    }
}
