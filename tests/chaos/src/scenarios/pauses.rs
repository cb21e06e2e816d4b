//! Processes that are paused without noticing it.

use std::time::Duration;

use anyhow::{Result, ensure};

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::OrViolation as _;

const MAX_ELECTION_TIMEOUT: Duration = Duration::from_millis(800);

pub(super) const SCENARIOS: &[Scenario] = &[Scenario {
    fault_ids: &["F06"],
    name: "the leader is paused for one and for five election timeouts",
    profile: Profile::Quick,
    setup: ClusterSetup::ThreeNodes,
    run: Ok(|ctx| Box::pin(pause_leader(ctx))),
}];

async fn pause_leader(ctx: &mut ScenarioRun) -> Result<()> {
    for timeouts in [1, 5] {
        let leader = ctx.fixture.leader().await?;
        let running = ctx.fixture.running_nodes();
        let others: Vec<usize> = running.into_iter().filter(|index| *index != leader).collect();
        ctx.node(leader)?.pause()?;
        ctx.run_for(MAX_ELECTION_TIMEOUT * timeouts).await;
        let new_leader = ctx.fixture.cluster.wait_for_leader(&others).await;
        ctx.node(leader)?.resume()?;
        if timeouts > 1 {
            ensure!(new_leader.or_violation(invariant::RECOVERY_IN_TIME, "electing a new leader")? != leader);
        }
        ctx.record_activations(1);
        // The resumed node has pending requests, which it may only handle as a follower would.
        ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the leader resumed")?;
    }
    Ok(())
}
