//! Faults injected by a proxy between the members: traffic that is delayed, dropped, or modified in a way that TLS does
//! not detect.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use serde_json::json;
use woad_tests::{Realm, eventually};

use crate::agreement;
use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F16"],
        name: "all traffic between nodes is delayed by 40 to 120 ms",
        profile: Profile::Full,
        setup: ClusterSetup::Proxied,
        run: Ok(|ctx| Box::pin(delayed_traffic(ctx))),
    },
    Scenario {
        fault_ids: &["F19"],
        name: "the leader's responses are dropped, and their connections closed",
        profile: Profile::Full,
        setup: ClusterSetup::Proxied,
        run: Ok(|ctx| Box::pin(dropped_responses(ctx))),
    },
    Scenario {
        fault_ids: &["F31"],
        name: "a byte of a snapshot is changed in transit",
        profile: Profile::Full,
        setup: ClusterSetup::Proxied,
        run: Ok(|ctx| Box::pin(corrupted_snapshot(ctx))),
    },
];

/// A marker in the name of a client that the workload never changes.
const MARKER: &str = "never written twice";
/// The sender of a snapshot logs this when the receiver finds a wrong checksum
/// (raft-store/src/machine/snapshot_stream.rs).
const CHECKSUM_ERROR: &str = "a run is damaged";
/// Time for a snapshot to reach a follower that has just resumed.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(30);

async fn delayed_traffic(ctx: &mut ScenarioRun) -> Result<()> {
    let term = ctx.fixture.monitor.highest_term();
    let start = Instant::now();
    for proxy in &ctx.fixture.proxies {
        proxy.set_delay(Duration::from_millis(80));
    }
    ctx.record_activations(1);
    ctx.run_for(Duration::from_secs(6)).await;
    let new_terms = ctx.fixture.monitor.highest_term() - term;
    let writes =
        ctx.recorder().lock().acknowledged_at.iter().filter(|acknowledged_at| **acknowledged_at > start).count();
    ctx.add_note(format!("{writes} writes in 6 s, {new_terms} new terms"));
    if new_terms > 0 || writes == 0 {
        ctx.violations.push(Violation::new(
            invariant::RECOVERY_IN_TIME,
            format!("80 ms of delay resulted in {new_terms} new terms and {writes} writes"),
        ));
    }
    for proxy in &ctx.fixture.proxies {
        proxy.set_delay(Duration::ZERO);
    }
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the delay").map(drop)
}

async fn dropped_responses(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let before = ctx.dedup_hits().await;
    for _ in 0..3 {
        let proxy = ctx.fixture.proxies.get(leader).context("no proxy in front of the node")?;
        proxy.discard_responses();
        ctx.run_for(Duration::from_millis(600)).await;
        let proxy = ctx.fixture.proxies.get(leader).context("no proxy in front of the node")?;
        let count = proxy.discarded_frames();
        proxy.stop_discarding_responses();
        ctx.record_activations(usize::from(count > 0));
        ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after responses were lost")?;
    }
    let hits = ctx.dedup_hits().await - before;
    ctx.add_note(format!("{hits} attempts arrived twice and were applied once"));
    Ok(())
}

async fn corrupted_snapshot(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    // The client's name is never written again, so it appears in snapshots but in no log entry that is still in flight.
    let mut unchanged = Realm::client_body(&format!("unchanged-{}", ctx.participants().run_number));
    if let Some(name) = unchanged.pointer_mut("/client/client_name") {
        // A frame boundary can split only one of the two copies.
        *name = json!(format!("{MARKER}, {MARKER}"));
    }
    ctx.fixture
        .realm
        .create_client_from(&ctx.node(follower)?.admin, &unchanged)
        .await
        .or_violation(invariant::REQUESTS_SUCCEED, "creating a client")?;
    let before = ctx.read_metric(follower, "woad_snapshot_installs_total").await?;
    ctx.pause_until_log_purged(follower).await?;
    let proxy = ctx.fixture.proxies.get(follower).context("no proxy in front of the node")?;
    // Only the checksum reveals a changed value. Every transfer is corrupted, because the first ones to arrive may be
    // those that the leader abandoned while the follower was paused.
    proxy.corrupt(MARKER.as_bytes());
    ctx.node(follower)?.resume()?;
    let transfer_outcome = async || {
        if ctx.read_metric(follower, "woad_snapshot_installs_total").await.ok()? > before {
            return Some(false);
        }
        ctx.fixture.cluster.nodes.iter().any(|node| node.log().contains(CHECKSUM_ERROR)).then_some(true)
    };
    let outcome = eventually("a snapshot is rejected or installed", TRANSFER_TIMEOUT, transfer_outcome).await;
    let (is_rejected, _) = outcome.or_violation(invariant::RECOVERY_IN_TIME, "catching up by snapshot")?;
    if !is_rejected {
        // If the replicas are equal, the corruption missed and the scenario was not exercised.
        return ctx.check_replicas_equal().await;
    }
    proxy.stop_corrupting();
    ctx.add_note("a corrupted snapshot was rejected".to_owned());
    ctx.wait_for_snapshot_install(follower, before).await?;
    // A corrupted byte that got through would show in this comparison, not in the data that the scenario wrote itself.
    ctx.check_replicas_equal().await?;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the snapshot is installed").map(drop)
}

impl ScenarioRun {
    /// Checks that all replicas are equal at one log index, during a scenario and under load.
    pub(crate) async fn check_replicas_equal(&mut self) -> Result<()> {
        let index = self.fixture.leader().await?;
        agreement::check_replicas_equal(self.node(index)?).await.or_violation(invariant::REPLICAS_EQUAL, "digests")
    }

    /// Returns the number of duplicate attempts detected, summed over all nodes.
    pub(crate) async fn dedup_hits(&mut self) -> f64 {
        let mut sum = 0.0;
        for index in self.fixture.running_nodes() {
            sum += self.read_metric(index, "woad_dedup_hits_total").await.unwrap_or_default();
        }
        sum
    }
}
