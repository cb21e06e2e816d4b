//! Membership changes, rolling restarts and leadership transfers.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::traffic::Participants;
use crate::verdict::{OrViolation as _, Violation};

const RETRYING_CLIENTS: usize = 4;

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F41"],
        name: "rolling restart under load",
        profile: Profile::Gate,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(rolling_restart(ctx))),
    },
    Scenario {
        fault_ids: &["F58"],
        name: "leadership is transferred repeatedly while refresh tokens rotate",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(repeated_transfers(ctx))),
    },
    Scenario {
        fault_ids: &["F43", "F44"],
        name: "a node joins, then the leader is removed and comes back with its old data directory",
        profile: Profile::Full,
        setup: ClusterSetup::WithSpareNode,
        run: Ok(|ctx| Box::pin(join_and_remove(ctx))),
    },
];

/// Requests tokens until stopped, and retries each failed request once at another node. Returns the number of requests,
/// and how many of them failed twice.
async fn run_retrying_client(
    participants: Arc<Participants>,
    first: usize,
    stop: CancellationToken,
    retries: Arc<AtomicUsize>,
) -> (usize, usize) {
    let mut sent = 0;
    let mut failed = 0;
    let count = participants.nodes.len();
    while !stop.is_cancelled() {
        let primary = participants.nodes.get((first + sent) % count);
        let fallback = participants.nodes.get((first + sent + 1) % count);
        let (Some(primary), Some(fallback)) = (primary, fallback) else { break };
        if primary.https.obtain_token(&participants.client).await.is_err() {
            retries.fetch_add(1, Ordering::Relaxed);
            failed += usize::from(fallback.https.obtain_token(&participants.client).await.is_err());
        }
        sent += 1;
        tokio::time::sleep(Duration::from_millis(15)).await;
    }
    (sent, failed)
}

const MAX_SHUTDOWN_TIME: Duration = Duration::from_secs(3);

/// Background clients that retry each failed request once.
pub(super) struct RetryingClients {
    tasks: JoinSet<(usize, usize)>,
    stop: CancellationToken,
    retries: Arc<AtomicUsize>,
}

impl RetryingClients {
    pub(super) fn start(ctx: &ScenarioRun) -> Self {
        let stop = CancellationToken::new();
        let retries = Arc::new(AtomicUsize::new(0));
        let mut tasks = JoinSet::new();
        for number in 0..RETRYING_CLIENTS {
            tasks.spawn(run_retrying_client(ctx.participants(), number, stop.clone(), Arc::clone(&retries)));
        }
        Self { tasks, stop, retries }
    }

    /// Stops the clients. A request that failed twice is recorded as a violation.
    pub(super) async fn stop_and_check(mut self, ctx: &mut ScenarioRun) -> Result<()> {
        self.stop.cancel();
        let mut sent = 0;
        let mut failed = 0;
        while let Some(counts) = self.tasks.join_next().await {
            let counts = counts?;
            sent += counts.0;
            failed += counts.1;
        }
        ctx.add_note(format!(
            "{sent} requests by retrying clients, {} retried, {failed} failed",
            self.retries.load(Ordering::Relaxed)
        ));
        if failed > 0 {
            ctx.violations.push(Violation::new(invariant::REQUESTS_SUCCEED, format!("{failed} requests failed twice")));
        }
        Ok(())
    }
}

async fn rolling_restart(ctx: &mut ScenarioRun) -> Result<()> {
    let clients = RetryingClients::start(ctx);
    for index in ctx.fixture.running_nodes() {
        let (status, elapsed) = ctx.node_mut(index)?.terminate().await?;
        if !status.success() || elapsed > MAX_SHUTDOWN_TIME {
            ctx.violations.push(Violation::new(
                invariant::GRACEFUL_SHUTDOWN,
                format!("node {} exited with {status} after {elapsed:?}", index + 1),
            ));
        }
        ctx.restart_node(index).await?;
        ctx.fixture.leader().await.or_violation(invariant::RECOVERY_IN_TIME, "waiting for a leader")?;
        ctx.record_activations(1);
    }
    clients.stop_and_check(ctx).await
}

impl ScenarioRun {
    /// Transfers leadership to a node.
    async fn transfer_leadership(&self, from: usize, to: usize) -> Result<()> {
        let id = self.node(to)?.status_number("node").await?;
        let response = self.node(from)?.admin.post("/v1/cluster/transfer", &serde_json::json!({"to": id})).await?;
        anyhow::ensure!(response.status < 300, "transfer: {} {}", response.status, response.body);
        Ok(())
    }
}

async fn repeated_transfers(ctx: &mut ScenarioRun) -> Result<()> {
    let start = Instant::now();
    let mut rejected = 0;
    while start.elapsed() < Duration::from_secs(6) {
        let leader = ctx.fixture.leader().await.or_violation(invariant::RECOVERY_IN_TIME, "waiting for a leader")?;
        let others = ctx.other_nodes(leader);
        let to = *others.get(ctx.stats.fault_activations % 2).context("no other node")?;
        match ctx.transfer_leadership(leader, to).await {
            Ok(()) => ctx.record_activations(1),
            Err(_) => rejected += 1,
        }
        ctx.run_for(Duration::from_millis(100)).await;
    }
    let running = ctx.fixture.running_nodes();
    let gap = ctx.longest_write_gap(&running, start);
    ctx.add_note(format!("{rejected} transfers rejected; longest gap between writes: {gap:.2?}"));
    Ok(())
}

async fn join_and_remove(ctx: &mut ScenarioRun) -> Result<()> {
    ctx.fixture.cluster.join(3).await.or_violation(invariant::RECOVERY_IN_TIME, "joining a fourth node")?;
    ctx.record_activations(1);
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "with four nodes")?;
    let leader = ctx.fixture.leader().await?;
    let id = ctx.node(leader)?.status_number("node").await?;
    let other = *ctx.other_nodes(leader).first().context("no other node")?;
    ctx.remove_member(other, id).await?;
    ctx.record_activations(1);
    ctx.removed_nodes.insert(leader);
    let rest = ctx.other_nodes(leader);
    ctx.fixture
        .cluster
        .wait_for_leader(&rest)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "electing a leader among the remaining nodes")?;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "without the old leader")?;
    // F44: the removed node comes back with its old data and must not disturb the cluster.
    let term = ctx.fixture.monitor.highest_term();
    ctx.node_mut(leader)?.kill().await?;
    ctx.node_mut(leader)?.start(None)?;
    ctx.run_for(Duration::from_secs(3)).await;
    let new_terms = ctx.fixture.monitor.highest_term() - term;
    if new_terms > 0 {
        ctx.violations
            .push(Violation::new(invariant::RAFT_SAFETY, format!("a removed node raised the term by {new_terms}")));
    }
    let ready = ctx.node(leader)?.admin.get("/readyz").await.is_ok_and(|response| response.status == 200);
    if ready {
        ctx.violations.push(Violation::new(invariant::FAIL_CLOSED, "a removed node is ready"));
    }
    if ctx.node_mut(leader)?.is_running()? {
        ctx.node_mut(leader)?.kill().await?;
    } else {
        ctx.node_mut(leader)?.wait_for_exit().await?;
    }
    // The node rejoins as a new member and the spare node leaves, so that the next scenario finds the cluster as this
    // one did.
    ctx.wipe_data_dir(leader)?;
    ctx.fixture.cluster.join(leader).await.or_violation(invariant::RECOVERY_IN_TIME, "rejoining the removed node")?;
    ctx.removed_nodes.remove(&leader);
    let spare_node_id = ctx.node(3)?.status_number("node").await?;
    let via_node = *ctx.other_nodes(3).first().context("no other node")?;
    ctx.remove_member(via_node, spare_node_id).await?;
    ctx.node_mut(3)?.kill().await?;
    ctx.wipe_data_dir(3)
}
