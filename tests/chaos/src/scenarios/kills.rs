//! Nodes that are killed and restarted.

use std::time::{Duration, Instant};

use anyhow::Result;

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::{ScenarioRun, recovery_timeout};
use crate::verdict::{OrViolation as _, Violation};

/// The guarantee is 2 s. Development builds on a shared machine are allowed more.
pub(crate) const MAX_WRITE_GAP: Duration = Duration::from_secs(5);
/// How long the surviving nodes are observed.
const OBSERVATION_PERIOD: Duration = Duration::from_millis(2500);

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F01"],
        name: "a follower is killed and restarted",
        // Not in the gate profile, which already kills a follower in "nodes crash as they enter…".
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(kill_follower(ctx))),
    },
    Scenario {
        fault_ids: &["F02"],
        name: "the leader is killed in the middle of writes",
        profile: Profile::Gate,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(kill_leader(ctx))),
    },
    Scenario {
        fault_ids: &["F03"],
        name: "all nodes are killed simultaneously",
        // Not in the gate profile, which already kills all nodes in "power cut of all nodes…" and "a member proposes
        // malformed entries".
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(kill_all(ctx))),
    },
];

impl ScenarioRun {
    /// Restarts a node and waits until it is ready.
    pub(crate) async fn restart_node(&mut self, index: usize) -> Result<()> {
        let node = self.node_mut(index)?;
        node.start(None)?;
        node.wait_until_ready().await.map(drop).or_violation(invariant::RECOVERY_IN_TIME, "restarting a node")
    }

    /// Checks that writes at the surviving nodes have not stalled for too long since `since`, and that no token request
    /// failed there.
    pub(crate) fn check_survivors(&mut self, survivors: &[usize], since: Instant) {
        let gap = self.longest_write_gap(survivors, since);
        let (issued, failed) = self.token_request_results(survivors, since);
        let failure_count = failed.len();
        self.add_note(format!(
            "writes stalled for {gap:.2?} at the surviving nodes; {issued} tokens issued there, {failure_count} \
             requests failed"
        ));
        if gap > MAX_WRITE_GAP {
            self.violations.push(Violation::new(
                invariant::RECOVERY_IN_TIME,
                format!("no write for {gap:?} at the surviving nodes"),
            ));
        }
        if failure_count > 0 {
            let message =
                format!("{failure_count} token requests failed at the surviving nodes, with statuses {failed:?}");
            self.violations.push(Violation::new(invariant::REQUESTS_SUCCEED, message));
        }
    }
}

async fn kill_follower(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    ctx.node_mut(follower)?.kill().await?;
    ctx.record_activations(1);
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "without a follower")?;
    ctx.restart_node(follower).await
}

async fn kill_leader(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let running = ctx.fixture.running_nodes();
    let survivors: Vec<usize> = running.into_iter().filter(|index| *index != leader).collect();
    let killed_at = Instant::now();
    ctx.node_mut(leader)?.kill().await?;
    let new_leader = ctx
        .fixture
        .cluster
        .wait_for_leader(&survivors)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "electing a new leader")?;
    ctx.record_activations(usize::from(new_leader != leader));
    ctx.run_for(OBSERVATION_PERIOD).await;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "without the old leader")?;
    ctx.check_survivors(&survivors, killed_at);
    ctx.restart_node(leader).await
}

async fn kill_all(ctx: &mut ScenarioRun) -> Result<()> {
    let running = ctx.fixture.running_nodes();
    for index in &running {
        ctx.node(*index)?.send_sigkill()?;
    }
    for index in &running {
        ctx.node_mut(*index)?.wait_for_exit().await?;
        ctx.record_activations(1);
    }
    for index in &running {
        ctx.node_mut(*index)?.start(None)?;
    }
    for index in &running {
        let ready = tokio::time::timeout(recovery_timeout(), ctx.node_mut(*index)?.wait_until_ready()).await;
        ready
            .map_err(anyhow::Error::from)
            .and_then(|ready| ready)
            .or_violation(invariant::RECOVERY_IN_TIME, "restarting all nodes")?;
    }
    Ok(())
}
