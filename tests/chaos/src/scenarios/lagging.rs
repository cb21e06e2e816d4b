//! Followers that lag behind the oldest entry still in the log.

use std::time::Duration;

use anyhow::{Context as _, Result};
use woad_tests::eventually;

use crate::act::Act;
use crate::cli::Profile;
use crate::scenario::Row;
use crate::verdict::Must as _;
use crate::world::Stage;

/// Longer than the keep-alive interval and timeout of a peer connection together.
const DISCONNECTS: Duration = Duration::from_secs(5);
const PURGES: Duration = Duration::from_secs(60);
const INSTALLS: Duration = Duration::from_secs(20);

pub(super) const ROWS: &[Row] = &[Row {
    ids: &["F07", "F60"],
    name: "a follower is paused until the log is purged, then installs a snapshot during revocations",
    profile: Profile::Full,
    stage: Stage::Three,
    play: Ok(|act| Box::pin(paused(act))),
}];

impl Act {
    /// Pauses a follower until the other nodes have purged the entries that it needs. The follower stays paused.
    pub(crate) async fn fall_behind(&mut self, place: usize) -> Result<()> {
        self.node(place)?.pause()?;
        // Entries reach the follower's socket buffer until the leader closes the connection, and it may append them when it wakes.
        tokio::time::sleep(DISCONNECTS).await;
        let (others, mut last) = (self.others(place), 0);
        for other in &others {
            last = last.max(self.node(*other)?.figure("last_log").await?);
        }
        let purged = async || {
            for other in &others {
                self.node(*other).ok()?.figure("purged").await.ok().filter(|purged| *purged > last)?;
            }
            Some(())
        };
        eventually("the logs are purged", PURGES, purged).await.map(drop)
    }

    /// Waits until the node's count of installed snapshots exceeds `before`.
    pub(crate) async fn installed(&mut self, place: usize, before: f64) -> Result<()> {
        let look =
            async || self.metric(place, "woad_snapshot_installs_total").await.ok().filter(|count| *count > before);
        let installed = eventually("a snapshot is installed", INSTALLS, look).await;
        let status = self.node(place)?.status().await.unwrap_or_default();
        installed
            .with_context(|| format!("the follower's status is {status}"))
            .must("I14", "catching up by snapshot")?;
        self.activated(1);
        Ok(())
    }
}

async fn paused(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    let before = act.metric(follower, "woad_snapshot_installs_total").await?;
    act.fall_behind(follower).await?;
    act.node(follower)?.wake()?;
    act.installed(follower, before).await?;
    act.flows().await.must("I14", "after the snapshot is installed").map(drop)
}
