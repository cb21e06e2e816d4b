//! Network faults: packet loss, connection resets, flapping links and low bandwidth.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::testbed::bandwidth::BandwidthLimit;
use crate::verdict::{OrViolation as _, Violation};
use woad_tests::eventually;
use woad_tests::tools::run_line;

/// At this rate a snapshot takes a few seconds, and the link still keeps up with the workload's writes.
const SLOW_LINK_RATE: &str = "600kbit";
/// The time allowed for a follower to catch up over the slow link.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(60);
/// The number of entries that a follower may lag behind at any time while writes continue.
const MAX_LAG_ENTRIES: u64 = 50;

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F11"],
        name: "a follower can receive but not send",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(mute_follower(ctx))),
    },
    Scenario {
        fault_ids: &["F13"],
        name: "a follower's link flaps: one second up, one second down",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(flapping_link(ctx))),
    },
    Scenario {
        fault_ids: &["F14"],
        name: "links are cut one by one and healed in another order",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(staggered_partitions(ctx))),
    },
    Scenario {
        fault_ids: &["F15"],
        name: "5 % and then 30 % of the packets between nodes are lost",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(packet_loss(ctx))),
    },
    Scenario {
        fault_ids: &["F17"],
        name: "a follower catches up by snapshot over a 600 kbit/s link",
        profile: Profile::Full,
        // The link's rate is chosen for the snapshot size of a fresh cluster.
        setup: ClusterSetup::Dedicated,
        run: Ok(|ctx| Box::pin(slow_link(ctx))),
    },
    Scenario {
        fault_ids: &["F18"],
        name: "connections between nodes are killed five times a second",
        profile: Profile::Gate,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(connection_resets(ctx))),
    },
    Scenario {
        fault_ids: &["F19", "F10"],
        name: "a follower can send to the leader but receives nothing from it",
        profile: Profile::Gate,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(lost_responses(ctx))),
    },
    Scenario {
        fault_ids: &["F12"],
        name: "each of five nodes reaches a different majority",
        profile: Profile::Full,
        setup: ClusterSetup::FiveNodes,
        run: Ok(|ctx| Box::pin(overlapping_majorities(ctx))),
    },
];

impl ScenarioRun {
    /// Returns the running nodes except the given one.
    pub(crate) fn other_nodes(&mut self, index: usize) -> Vec<usize> {
        self.fixture.running_nodes().into_iter().filter(|other| *other != index).collect()
    }

    /// Reads a metric from a node's `/metrics`, summed over its labels.
    pub(crate) async fn read_metric(&self, index: usize, name: &str) -> Result<f64> {
        let body = self.node(index)?.admin.get("/metrics").await?.expect_status(200)?.body;
        let is_sample = |line: &&str| line.strip_prefix(name).is_some_and(|rest| rest.starts_with([' ', '{']));
        Ok(body.lines().filter(is_sample).filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).sum())
    }
}

/// A follower that cannot send must not inflate the term, so that the leader stays in place when the follower is
/// back.
async fn mute_follower(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let follower = ctx.fixture.follower().await?;
    let term = ctx.fixture.monitor.highest_term();
    for other in ctx.other_nodes(follower) {
        ctx.testbed.drop_from(other, follower)?;
    }
    ctx.run_for(Duration::from_secs(6)).await;
    ctx.record_dropped_packets()?;
    for other in ctx.other_nodes(follower) {
        if ctx.read_metric(other, "woad_cluster_condition").await? < 1.0 {
            let message = format!(
                "node {} reports a healthy cluster although it receives nothing from node {}",
                other + 1,
                follower + 1
            );
            ctx.violations.push(Violation::new(invariant::RECOVERY_IN_TIME, message));
        }
    }
    ctx.testbed.heal()?;
    ctx.run_for(Duration::from_secs(2)).await;
    let after = ctx.fixture.leader().await.or_violation(invariant::RECOVERY_IN_TIME, "waiting for a leader")?;
    let new_terms = ctx.fixture.monitor.highest_term() - term;
    ctx.add_note(format!("the term grew by {new_terms}"));
    if after != leader || new_terms > 0 {
        ctx.violations.push(Violation::new(
            invariant::RAFT_SAFETY,
            format!("a node that could not send raised the term by {new_terms}"),
        ));
    }
    Ok(())
}

async fn flapping_link(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let start = Instant::now();
    let term = ctx.fixture.monitor.highest_term();
    while start.elapsed() < Duration::from_secs(20) {
        ctx.testbed.isolate(follower)?;
        ctx.run_for(Duration::from_secs(1)).await;
        ctx.record_dropped_packets()?;
        ctx.testbed.heal()?;
        ctx.run_for(Duration::from_secs(1)).await;
    }
    let new_terms = ctx.fixture.monitor.highest_term() - term;
    ctx.add_note(format!("{new_terms} new terms in 20 s"));
    if new_terms > 4 {
        ctx.violations.push(Violation::new(
            invariant::RAFT_SAFETY,
            format!("a flapping follower caused {new_terms} new terms in 20 s"),
        ));
    }
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "while a link flaps").map(drop)
}

async fn staggered_partitions(ctx: &mut ScenarioRun) -> Result<()> {
    let running = ctx.fixture.running_nodes();
    for index in &running {
        ctx.testbed.isolate(*index)?;
        ctx.run_for(Duration::from_millis(700)).await;
    }
    ctx.record_dropped_packets()?;
    for index in running.iter().rev() {
        ctx.testbed.heal_node(*index)?;
        ctx.run_for(Duration::from_millis(700)).await;
    }
    Ok(())
}

async fn packet_loss(ctx: &mut ScenarioRun) -> Result<()> {
    for percent in [5, 30] {
        for index in ctx.fixture.running_nodes() {
            ctx.testbed.add_packet_loss(index, percent)?;
        }
        let start = Instant::now();
        let term = ctx.fixture.monitor.highest_term();
        ctx.run_for(Duration::from_secs(5)).await;
        ctx.record_dropped_packets()?;
        let writes = ctx.recorder().lock().acknowledged_at.iter().filter(|position| **position > start).count();
        let new_terms = ctx.fixture.monitor.highest_term() - term;
        ctx.add_note(format!("{percent} %: {writes} writes in 5 s, {new_terms} new terms"));
        if writes == 0 {
            ctx.violations.push(Violation::new(
                invariant::RECOVERY_IN_TIME,
                format!("no write in 5 s with {percent} % of the packets lost"),
            ));
        }
        ctx.testbed.heal()?;
        ctx.run_for(Duration::from_secs(1)).await;
    }
    Ok(())
}

async fn slow_link(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let leader = ctx.fixture.leader().await?;
    let installs = ctx.read_metric(follower, "woad_snapshot_installs_total").await?;
    ctx.pause_until_log_purged(follower).await?;
    let limit = BandwidthLimit::set(follower, SLOW_LINK_RATE)?;
    ctx.node(follower)?.resume()?;
    let lag = async || -> Result<u64> {
        let last = ctx.node(leader)?.status_number("last_log").await?;
        Ok(last.saturating_sub(ctx.node(follower)?.status_number("applied").await?))
    };
    let has_caught_up = async || lag().await.ok().filter(|lag| *lag <= MAX_LAG_ENTRIES);
    let elapsed = eventually("the follower has caught up", CATCH_UP_TIMEOUT, has_caught_up)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "over a slow link")?
        .1;
    drop(limit);
    let installed = ctx.read_metric(follower, "woad_snapshot_installs_total").await? - installs;
    ctx.add_note(format!("{installed} snapshots in {elapsed:.1?}"));
    ctx.record_activations(usize::from(installed > 0.0));
    Ok(())
}

async fn connection_resets(ctx: &mut ScenarioRun) -> Result<()> {
    let start = Instant::now();
    let mut killed = 0;
    while start.elapsed() < Duration::from_secs(3) {
        for index in ctx.fixture.running_nodes() {
            let output = run_line(&format!("ip netns exec node{} ss -K -t -H dst 10.77.0.0/28", index + 1))?;
            killed += output.lines().count();
        }
        ctx.run_for(Duration::from_millis(200)).await;
    }
    ctx.add_note(format!("{killed} connections killed"));
    ctx.record_activations(killed);
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the resets").map(drop)
}

async fn lost_responses(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let follower = ctx.fixture.follower().await?;
    let before = ctx.dedup_hits().await;
    for _ in 0..3 {
        ctx.testbed.drop_from(follower, leader)?;
        ctx.run_for(Duration::from_millis(900)).await;
        ensure!(ctx.testbed.heal()? > 0, "no packets were dropped");
        ctx.record_activations(1);
        ctx.run_for(Duration::from_millis(500)).await;
    }
    let resent = ctx.dedup_hits().await - before;
    ctx.add_note(format!("{resent} attempts were resent and applied once"));
    Ok(())
}

async fn overlapping_majorities(ctx: &mut ScenarioRun) -> Result<()> {
    let running = ctx.fixture.running_nodes();
    ensure!(running.len() == 5, "five nodes are needed");
    for (position, index) in running.iter().enumerate() {
        // Each node reaches itself and two neighbours, so every node sees a different majority.
        let far_node = running.get((position + 2) % 5).context("no such node")?;
        ctx.testbed.partition(*index, *far_node)?;
    }
    ctx.run_for(Duration::from_secs(6)).await;
    ctx.record_dropped_packets().map(drop)
}
