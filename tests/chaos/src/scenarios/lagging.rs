//! Followers that lag behind the oldest entry still in the log.

use std::time::Duration;

use anyhow::{Context as _, Result};
use woad_tests::eventually;

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::OrViolation as _;

/// Longer than the keep-alive interval and timeout of a peer connection together.
const DISCONNECT_DELAY: Duration = Duration::from_secs(5);
const PURGE_TIMEOUT: Duration = Duration::from_secs(60);
const INSTALL_TIMEOUT: Duration = Duration::from_secs(20);

pub(super) const SCENARIOS: &[Scenario] = &[Scenario {
    fault_ids: &["F07", "F60"],
    name: "a follower is paused until the log is purged, then installs a snapshot during revocations",
    profile: Profile::Full,
    setup: ClusterSetup::ThreeNodes,
    run: Ok(|ctx| Box::pin(catch_up_by_snapshot(ctx))),
}];

impl ScenarioRun {
    /// Pauses a follower until the other nodes have purged the entries that it needs. The follower stays paused.
    pub(crate) async fn pause_until_log_purged(&mut self, index: usize) -> Result<()> {
        self.node(index)?.pause()?;
        // Entries reach the follower's socket buffer until the leader closes the connection, and it may append them
        // when it wakes.
        tokio::time::sleep(DISCONNECT_DELAY).await;
        let others = self.other_nodes(index);
        let mut last = 0;
        for other in &others {
            last = last.max(self.node(*other)?.status_number("last_log").await?);
        }
        let are_logs_purged = async || {
            for other in &others {
                self.node(*other).ok()?.status_number("purged").await.ok().filter(|purged| *purged > last)?;
            }
            Some(())
        };
        eventually("the logs are purged", PURGE_TIMEOUT, are_logs_purged).await.map(drop)
    }

    /// Waits until the node's count of installed snapshots exceeds `before`.
    pub(crate) async fn wait_for_snapshot_install(&mut self, index: usize, before: f64) -> Result<()> {
        let poll =
            async || self.read_metric(index, "woad_snapshot_installs_total").await.ok().filter(|count| *count > before);
        let installed = eventually("a snapshot is installed", INSTALL_TIMEOUT, poll).await;
        let status = self.node(index)?.status().await.unwrap_or_default();
        installed
            .with_context(|| format!("the follower's status is {status}"))
            .or_violation(invariant::RECOVERY_IN_TIME, "catching up by snapshot")?;
        self.record_activations(1);
        Ok(())
    }
}

async fn catch_up_by_snapshot(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let before = ctx.read_metric(follower, "woad_snapshot_installs_total").await?;
    ctx.pause_until_log_purged(follower).await?;
    ctx.node(follower)?.resume()?;
    ctx.wait_for_snapshot_install(follower, before).await?;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the snapshot is installed").map(drop)
}
