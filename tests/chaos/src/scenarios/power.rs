//! Power cuts, which lose all data that was not synced.

use std::time::Duration;

use anyhow::Result;
use woad_tests::eventually;

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::testbed::boot_id::BootIdOverride;
use crate::testbed::disk::LoopDisk;
use crate::testbed::tracer::SyscallTracer;
use crate::verdict::OrViolation as _;

/// Slow flushes let the cut fall between the write of an entry and its flush, while writes are still acknowledged.
const SLOW_FLUSH: &str = "delay_enter=100000";
/// No flush completes before the cut, so a node that does not wait for its flushes loses every write since they began
/// to hang.
const HANGING_FLUSH: &str = "delay_enter=60000000";
const FLUSH_SYSCALLS: &str = "fdatasync,fsync";
const DELAY_BEFORE_CUT: Duration = Duration::from_millis(700);
const FIRST_FLUSH_TIMEOUT: Duration = Duration::from_secs(20);

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F04"],
        name: "power cut of one node, then the leader is killed",
        profile: Profile::Gate,
        setup: ClusterSetup::Dedicated,
        run: Ok(|ctx| Box::pin(power_cut_of_one_node(ctx))),
    },
    Scenario {
        fault_ids: &["F05"],
        name: "simultaneous power cut of all nodes: while flushes are slow, then while they hang",
        profile: Profile::Gate,
        setup: ClusterSetup::Dedicated,
        run: Ok(|ctx| Box::pin(power_cut_of_all_nodes(ctx))),
    },
];

impl ScenarioRun {
    /// Cuts the power of these nodes simultaneously, under load and with slow flushes, and restarts them.
    pub(crate) async fn cut_power(&mut self, indices: &[usize]) -> Result<()> {
        self.cut_power_during(indices, SLOW_FLUSH).await
    }

    async fn cut_power_during(&mut self, indices: &[usize], flush_delay: &str) -> Result<()> {
        let mut tracers = Vec::new();
        for index in indices {
            tracers.push(SyscallTracer::attach(
                self.testbed.dir(),
                self.node(*index)?.process_id()?,
                FLUSH_SYSCALLS,
                flush_delay,
            )?);
        }
        let is_flushing = async || tracers.iter().any(SyscallTracer::has_seen_call).then_some(());
        eventually("a flush is delayed", FIRST_FLUSH_TIMEOUT, is_flushing).await?;
        self.run_for(DELAY_BEFORE_CUT).await;
        let disks = indices.iter().map(|index| self.fixture.disk(*index)).collect::<Result<Vec<&LoopDisk>>>()?;
        LoopDisk::cut_power(&disks)?;
        for index in indices {
            // The node may already have exited, because its disk is gone.
            let _ = self.node(*index)?.send_sigkill();
        }
        // A killed process does not exit while strace delays one of its calls.
        tracers.into_iter().for_each(SyscallTracer::kill);
        for index in indices {
            self.node_mut(*index)?.wait_for_exit().await?;
        }
        self.record_activations(indices.len());
        let _boot_id = BootIdOverride::mount(self.testbed.dir())?;
        for index in indices {
            self.fixture.disk(*index)?.power_on()?;
            self.node_mut(*index)?.start(None)?;
        }
        for index in indices {
            self.node_mut(*index)?
                .wait_until_ready()
                .await
                .or_violation(invariant::RECOVERY_IN_TIME, "after the power cut")?;
        }
        Ok(())
    }
}

async fn power_cut_of_one_node(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    ctx.cut_power(&[follower]).await?;
    // Kill the leader, so that the restarted node has to take part in decisions despite anything that it has lost.
    let leader = ctx.fixture.leader().await?;
    ctx.node_mut(leader)?.kill().await?;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "without the old leader")?;
    ctx.restart_node(leader).await?;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the old leader is back")?;
    let leader = ctx.fixture.leader().await?;
    ctx.cut_power(&[leader]).await
}

async fn power_cut_of_all_nodes(ctx: &mut ScenarioRun) -> Result<()> {
    let indices = ctx.fixture.running_nodes();
    ctx.cut_power(&indices).await?;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the first power cut")?;
    ctx.cut_power_during(&indices, HANGING_FLUSH).await
}
