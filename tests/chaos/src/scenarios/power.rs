//! Power cuts, which lose all data that was not synced.

use std::time::Duration;

use anyhow::Result;
use woad_tests::eventually;

use crate::act::Act;
use crate::cli::Profile;
use crate::field::boot_id::BootIdOverride;
use crate::field::disk::Disk;
use crate::field::tracer::Tracer;
use crate::scenario::Row;
use crate::verdict::Must as _;
use crate::world::Stage;

/// Slow flushes let the cut fall between the write of an entry and its flush, while writes are still acknowledged.
const SLOW: &str = "delay_enter=100000";
/// No flush completes before the cut, so a node that does not wait for its flushes loses every write since they began to hang.
const HANGING: &str = "delay_enter=60000000";
const FLUSHES: &str = "fdatasync,fsync";
const UNDER_WAY: Duration = Duration::from_millis(700);
const FIRST_FLUSH: Duration = Duration::from_secs(20);

pub(super) const ROWS: &[Row] = &[
    Row {
        ids: &["F04"],
        name: "power cut of one node, then the leader is killed",
        profile: Profile::Gate,
        stage: Stage::Alone,
        play: Ok(|act| Box::pin(one(act))),
    },
    Row {
        ids: &["F05"],
        name: "power cut of all nodes at once: while flushes are slow, then while they hang",
        profile: Profile::Gate,
        stage: Stage::Alone,
        play: Ok(|act| Box::pin(all(act))),
    },
];

impl Act {
    /// Cuts the power of these nodes simultaneously, under load and with slow flushes, and restarts them.
    pub(crate) async fn cut_power(&mut self, places: &[usize]) -> Result<()> {
        self.cut_power_during(places, SLOW).await
    }

    async fn cut_power_during(&mut self, places: &[usize], flush_delay: &str) -> Result<()> {
        let mut tracers = Vec::new();
        for place in places {
            tracers.push(Tracer::attach(self.field.folder(), self.node(*place)?.process()?, FLUSHES, flush_delay)?);
        }
        let is_flushing = async || tracers.iter().any(Tracer::has_seen_call).then_some(());
        eventually("a flush is delayed", FIRST_FLUSH, is_flushing).await?;
        self.hold(UNDER_WAY).await;
        let disks = places.iter().map(|place| self.world.disk(*place)).collect::<Result<Vec<&Disk>>>()?;
        Disk::cut_power(&disks)?;
        for place in places {
            // The node may already have exited, because its disk is gone.
            let _ = self.node(*place)?.kill_now();
        }
        // A killed process does not exit while strace delays one of its calls.
        tracers.into_iter().for_each(Tracer::kill);
        for place in places {
            self.node_mut(*place)?.exited().await?;
        }
        self.activated(places.len());
        let _boot_id = BootIdOverride::mount(self.field.folder())?;
        for place in places {
            self.world.disk(*place)?.power_on()?;
            self.node_mut(*place)?.start(None)?;
        }
        for place in places {
            self.node_mut(*place)?.ready().await.must("I14", "after the power cut")?;
        }
        Ok(())
    }
}

async fn one(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    act.cut_power(&[follower]).await?;
    // Kill the leader, so that the restarted node has to take part in decisions despite anything that it has lost.
    let leader = act.world.leader().await?;
    act.node_mut(leader)?.kill().await?;
    act.flows().await.must("I14", "without the old leader")?;
    act.restart(leader).await?;
    act.flows().await.must("I14", "after the old leader is back")?;
    let leader = act.world.leader().await?;
    act.cut_power(&[leader]).await
}

async fn all(act: &mut Act) -> Result<()> {
    let places = act.world.running();
    act.cut_power(&places).await?;
    act.flows().await.must("I14", "after the first power cut")?;
    act.cut_power_during(&places, HANGING).await
}
