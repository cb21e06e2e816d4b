//! The scenarios of the fault matrix, and the runner that executes them.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;

use crate::act::{Act, Figures};
use crate::cli::Profile;
use crate::field::Field;
use crate::report::Played;
use crate::retire;
use crate::verdict::{Must as _, Verdict};
use crate::world::{Stage, World, released_program};

/// No scenario takes this long unless something hangs: the longest, ten crashes in a row, takes two minutes on a busy
/// machine.
const LIMIT: Duration = Duration::from_secs(300);

const NO_RELEASED_PROGRAM: &str =
    "WOAD_RELEASED_PROGRAM is not the path of the last release's binary; make upgrade-check builds it";

/// The body of a scenario: injects the fault, verifies that it took effect, and removes it.
pub(crate) type Play = for<'a> fn(&'a mut Act) -> Pin<Box<dyn Future<Output = Result<()>> + 'a>>;

/// One row of the fault matrix.
pub(crate) struct Row {
    /// The IDs of the faults that the scenario injects.
    pub(crate) ids: &'static [&'static str],
    /// A description of the fault, for reports.
    pub(crate) name: &'static str,
    /// The smallest profile that includes the scenario.
    pub(crate) profile: Profile,
    /// The kind of cluster that the scenario needs.
    pub(crate) stage: Stage,
    /// The body of the scenario, or the reason why it cannot run in this environment.
    pub(crate) play: Result<Play, &'static str>,
}

/// Runs scenarios. Holds the clusters that scenarios share, and the resources from which new clusters are created.
pub(crate) struct House {
    field: Arc<Field>,
    environment: Vec<(String, String)>,
    worlds: BTreeMap<Stage, World>,
}

impl House {
    pub(crate) fn new(field: Field, environment: Vec<(String, String)>) -> Self {
        Self { field: Arc::new(field), environment, worlds: BTreeMap::new() }
    }

    async fn world(&mut self, stage: Stage) -> Result<World> {
        match self.worlds.remove(&stage) {
            Some(world) => Ok(world),
            None => World::make(&self.field, stage, &self.environment).await,
        }
    }

    /// Runs a scenario and returns its report.
    pub(crate) async fn play(&mut self, row: &'static Row) -> Played {
        let start = Instant::now();
        let (figures, verdict) = match &row.play {
            Ok(_) if row.stage == Stage::Released && released_program().is_none() => {
                (Figures::default(), Verdict::NotPossible(NO_RELEASED_PROGRAM))
            }
            Ok(play) => self.act(row, *play).await,
            Err(why) => (Figures::default(), Verdict::NotPossible(why)),
        };
        Played { row, figures, verdict, took: start.elapsed() }
    }

    async fn act(&mut self, row: &'static Row, play: Play) -> (Figures, Verdict) {
        let world = match self.world(row.stage).await {
            Ok(world) => world,
            Err(error) => return (Figures::default(), Verdict::Broken(format!("{error:#}"))),
        };
        let mut act = match Act::begin(Arc::clone(&self.field), world).await {
            Ok(act) => act,
            Err(error) => return (Figures::default(), Verdict::Broken(format!("{error:#}"))),
        };
        let played = tokio::time::timeout(LIMIT, async {
            play(&mut act).await?;
            act.settle().await
        });
        let ended = played.await.unwrap_or_else(|_| Err(anyhow::anyhow!("timed out after {LIMIT:?}")));
        let mut verdict = match ended {
            Err(error) => Verdict::of(&error),
            Ok(()) if act.figures.activated == 0 => Verdict::NotExercised("the fault was never activated".to_owned()),
            Ok(()) => Verdict::Pass,
        };
        if !act.found.is_empty() {
            let mut found = std::mem::take(&mut act.found);
            if let Verdict::Fail(more) = verdict {
                found.extend(more);
            }
            verdict = Verdict::Fail(found);
        }
        if let Err(error) = self.field.heal() {
            verdict = Verdict::Broken(format!("cannot heal the network: {error:#}"));
        }
        let figures = act.figures.clone();
        let (world, whole) = (act.into_world().await, verdict == Verdict::Pass);
        if whole && row.stage.is_used_once() {
            verdict = match retire::scan(world).await.must("I12", "at cluster teardown") {
                Ok(()) => verdict,
                Err(error) => Verdict::of(&error),
            };
        } else if whole {
            self.worlds.insert(row.stage, world);
        }
        (figures, verdict)
    }

    /// Checks and stops the clusters that none of the `remaining` scenarios uses: idle nodes take CPU time from later
    /// scenarios.
    pub(crate) async fn retire_unused(&mut self, remaining: &[&Row]) -> Result<()> {
        let is_used = |(stage, _): &(Stage, World)| remaining.iter().any(|row| row.stage == *stage);
        let (used, unused) = std::mem::take(&mut self.worlds).into_iter().partition(is_used);
        self.worlds = used;
        for world in unused.into_values() {
            retire::scan(world).await?;
        }
        Ok(())
    }
}
