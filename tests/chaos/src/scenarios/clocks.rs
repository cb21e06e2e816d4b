//! Clock jumps and clock drift, injected by running one node's wall clock under libfaketime.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use woad_tests::{FakeClock, eventually};

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::{NodeRole, Scenario};
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};
use woad_tests::tools::run_line;

/// Longer than the lifetime of any token in the workload: a node that trusted this clock would consider the records
/// expired.
const FORWARD_JUMP_SECS: i64 = 3 * 3600;
/// Peer certificates are backdated by more than this.
const BACKWARD_JUMP_SECS: i64 = -3600;
/// Past the expiry of every peer certificate, but not of the CA certificate.
const EXPIRY_JUMP_SECS: i64 = 120 * 86_400;
/// The time allowed for a node to reconnect to its peers.
const RECONNECT_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F37"],
        name: "a follower's clock jumps three hours forward, then one hour back",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(clock_jump(ctx, NodeRole::Follower))),
    },
    Scenario {
        fault_ids: &["F38"],
        name: "the leader's clock jumps three hours forward, then one hour back",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(clock_jump(ctx, NodeRole::Leader))),
    },
    Scenario {
        fault_ids: &["F39"],
        name: "a follower's clock drifts by 5 %",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(clock_drift(ctx))),
    },
    Scenario {
        fault_ids: &["F47"],
        name: "one node considers all peer certificates expired",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(expire_certificates(ctx))),
    },
];

/// Advances one node's clock until it considers all peer certificates expired, including its own.
async fn expire_certificates(ctx: &mut ScenarioRun) -> Result<()> {
    let target = ctx.fixture.follower().await?;
    let file = ctx.restart_with_fake_clock(target).await?;
    fs::write(&file, format!("+{EXPIRY_JUMP_SECS}\n"))?;
    // Certificates are only checked when a connection is established.
    let others = ctx.other_nodes(target);
    for _ in 0..6 {
        for node in std::iter::once(target).chain(others.clone()) {
            run_line(&format!("ip netns exec node{} ss -K -t -H dst 10.77.0.0/28", node + 1))?;
        }
        ctx.run_for(Duration::from_millis(500)).await;
    }
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "at the other nodes")?;
    let ready = ctx.node(target)?.admin.get("/readyz").await.is_ok_and(|response| response.status == 200);
    ctx.record_activations(usize::from(ctx.clock_offset(target).await.abs() > 1e6 || !ready));
    if ready {
        ctx.violations.push(Violation::new(
            invariant::PEER_CERTIFICATE_EXPIRY,
            "a node that considers all certificates expired is ready",
        ));
    }
    fs::write(&file, "+0\n")?;
    let node = ctx.node(target)?;
    let poll = async || node.admin.get("/readyz").await.ok().filter(|response| response.status == 200).map(drop);
    let recovery = eventually("the node is ready again", RECONNECT_TIMEOUT, poll)
        .await
        .or_violation(invariant::PEER_CERTIFICATE_EXPIRY, "with the correct clock, without a restart")?;
    ctx.add_note(format!("ready {:.2?} after its clock was corrected", recovery.1));
    ctx.restart_with_real_clock(target).await
}

impl ScenarioRun {
    /// Restarts a node with a fake clock. Returns the file that sets the clock's offset.
    async fn restart_with_fake_clock(&mut self, target: usize) -> Result<PathBuf> {
        let file = self.testbed.dir().join(format!("clock-{target}"));
        fs::write(&file, "+0\n")?;
        self.node_mut(target)?.terminate().await?;
        let faked = self.node_mut(target)?.spec.use_fake_clock(&FakeClock::FromFile(file.clone()));
        ensure!(faked, "libfaketime is missing");
        self.restart_node(target).await?;
        Ok(file)
    }

    /// Restarts a node with the machine's real clock.
    async fn restart_with_real_clock(&mut self, target: usize) -> Result<()> {
        self.node_mut(target)?.spec.use_real_clock();
        self.node_mut(target)?.terminate().await?;
        self.restart_node(target).await
    }

    /// Returns the offset, in seconds, that the node measures between its clock and the voters' median.
    async fn clock_offset(&self, target: usize) -> f64 {
        self.read_metric(target, "woad_clock_offset_seconds").await.unwrap_or_default()
    }

    /// Checks that a new token is active at every node, whatever the node's clock says, and that cluster time has
    /// not jumped.
    async fn check_cluster_time(&mut self, before_ms: u64, allowed: Duration) -> Result<()> {
        let participants = self.participants();
        let issuing_node = participants.nodes.first().context("no node is running")?;
        let token = issuing_node
            .https
            .obtain_token(&participants.client)
            .await
            .or_violation(invariant::CLUSTER_TIME, "requesting a token")?;
        for target in &participants.nodes {
            let response = target
                .https
                .introspect(&participants.client, &token)
                .await
                .or_violation(invariant::CLUSTER_TIME, "introspection")?;
            if response.active() == Some(false) {
                let observed = format!("node {} reports a new token as inactive", target.index + 1);
                self.violations.push(Violation::new(invariant::CLUSTER_TIME, observed));
            }
            let now_ms = self.node(target.index)?.status_number("clock_ms").await?;
            let limit = before_ms + u64::try_from(allowed.as_millis())?;
            if now_ms < before_ms || now_ms > limit {
                let observed = format!("cluster time at node {} went from {before_ms} to {now_ms}", target.index + 1);
                self.violations.push(Violation::new(invariant::CLUSTER_TIME, observed));
            }
        }
        Ok(())
    }
}

async fn clock_jump(ctx: &mut ScenarioRun, role: NodeRole) -> Result<()> {
    let target = ctx.fixture.follower().await?;
    let file = ctx.restart_with_fake_clock(target).await?;
    if role == NodeRole::Leader {
        let id = ctx.node(target)?.status_number("node").await?;
        let response = ctx.node(target)?.admin.post("/v1/cluster/transfer", &serde_json::json!({"to": id})).await?;
        response.expect_status(200).or_violation(invariant::RECOVERY_IN_TIME, "transferring leadership to the node")?;
    }
    for offset in [FORWARD_JUMP_SECS, BACKWARD_JUMP_SECS] {
        let before = ctx.node(target)?.status_number("clock_ms").await?;
        fs::write(&file, format!("{offset:+}\n"))?;
        ctx.run_for(Duration::from_millis(2500)).await;
        let observed = ctx.clock_offset(target).await;
        ctx.add_note(format!("the node measures a clock offset of {observed:+.0} s"));
        ctx.record_activations(usize::from(observed.abs() > 1800.0));
        ctx.check_cluster_time(before, Duration::from_secs(60)).await?;
        let ready = ctx.node(target)?.admin.get("/readyz").await.is_ok_and(|response| response.status == 200);
        if ready && observed.abs() > 1800.0 {
            ctx.violations.push(Violation::new(invariant::CLUSTER_TIME, "a node whose clock is off by hours is ready"));
        }
        fs::write(&file, "+0\n")?;
        ctx.run_for(Duration::from_millis(1200)).await;
    }
    ctx.restart_with_real_clock(target).await
}

async fn clock_drift(ctx: &mut ScenarioRun) -> Result<()> {
    let target = ctx.fixture.follower().await?;
    let file = ctx.restart_with_fake_clock(target).await?;
    let before = ctx.node(target)?.status_number("clock_ms").await?;
    for step in 1..=40 {
        fs::write(&file, format!("+{:.3}\n", f64::from(step) * 0.05 * 0.2))?;
        ctx.run_for(Duration::from_millis(200)).await;
    }
    ctx.record_activations(usize::from(ctx.clock_offset(target).await > 0.2));
    ctx.check_cluster_time(before, Duration::from_secs(60)).await?;
    ctx.restart_with_real_clock(target).await
}
