//! F57: crashes at chosen points. Instead of using fail-points in the code, strace kills a node as it enters a chosen
//! system call: before a flush, between a write and its flush, or before a rename. This reaches the same points in the
//! binary that operators run.

use std::time::Duration;

use anyhow::Result;

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::testbed::tracer::SyscallTracer;
use crate::verdict::OrViolation as _;

/// A node under load makes the system call within this time. The scenario does not wait for a later one.
const SYSCALL_TIMEOUT: Duration = Duration::from_secs(8);
/// A sample of crash points: the system calls, and the occurrence at which the node is killed.
const SAMPLE_CRASH_POINTS: [(&str, u32); 3] =
    [("fdatasync,fsync", 2), ("write,pwrite64,writev", 40), ("rename,renameat,renameat2", 1)];
const ALL_CRASH_POINTS: [(&str, u32); 10] = [
    ("fdatasync,fsync", 1),
    ("fdatasync,fsync", 7),
    ("write,pwrite64,writev", 3),
    ("write,pwrite64,writev", 111),
    ("rename,renameat,renameat2", 1),
    ("unlink,unlinkat", 1),
    ("link,linkat", 1),
    ("mkdir,mkdirat", 1),
    ("rmdir", 1),
    ("sendto,sendmsg", 33),
];

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F57"],
        name: "nodes crash as they enter a flush, a write or a rename",
        profile: Profile::Gate,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(crash_at_points(ctx, &SAMPLE_CRASH_POINTS))),
    },
    Scenario {
        fault_ids: &["F57"],
        name: "the leader and followers crash at ten crash points",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(crash_at_points(ctx, &ALL_CRASH_POINTS))),
    },
    // A separate scenario: twenty crashes, some of them awaited in vain, would exceed the timeout of one scenario.
    Scenario {
        fault_ids: &["F57"],
        name: "the same ten crash points, with the roles swapped",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(crash_with_roles_swapped(ctx))),
    },
    Scenario {
        fault_ids: &["F01", "F02"],
        name: "twelve nodes are killed at random times",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(kill_at_random_times(ctx))),
    },
];

async fn crash_at_points(ctx: &mut ScenarioRun, crash_points: &[(&str, u32)]) -> Result<()> {
    let mut reached = Vec::new();
    for (number, (syscalls, occurrence)) in crash_points.iter().enumerate() {
        let index = if number % 2 == 0 { ctx.fixture.leader().await? } else { ctx.fixture.follower().await? };
        if ctx.crash_at_syscall(index, syscalls, *occurrence).await? {
            reached.push(format!("{syscalls} {occurrence}"));
        }
        ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after a crash")?;
    }
    ctx.add_note(format!("reached {} of {} crash points: {}", reached.len(), crash_points.len(), reached.join("; ")));
    Ok(())
}

async fn crash_with_roles_swapped(ctx: &mut ScenarioRun) -> Result<()> {
    let mut rotated = ALL_CRASH_POINTS;
    rotated.rotate_left(1);
    crash_at_points(ctx, &rotated).await
}

async fn kill_at_random_times(ctx: &mut ScenarioRun) -> Result<()> {
    for number in 0_u64..12 {
        let running = ctx.fixture.running_nodes();
        let seed = number.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let position = usize::try_from(seed >> 33)? % running.len();
        let Some(index) = running.get(position).copied() else { continue };
        ctx.run_for(Duration::from_millis(seed >> 40 & 0x1ff)).await;
        ctx.node_mut(index)?.kill().await?;
        ctx.record_activations(1);
        ctx.restart_node(index).await?;
    }
    Ok(())
}

impl ScenarioRun {
    /// Kills a node when it reaches the crash point, and returns whether it did reach it. The node is running again on
    /// return.
    async fn crash_at_syscall(&mut self, index: usize, syscalls: &str, occurrence: u32) -> Result<bool> {
        let pid = self.node(index)?.process_id()?;
        let tracer =
            SyscallTracer::attach(self.testbed.dir(), pid, syscalls, &format!("signal=KILL:when={occurrence}"))?;
        let exit = tokio::time::timeout(SYSCALL_TIMEOUT, self.node_mut(index)?.wait_for_exit()).await;
        drop(tracer);
        let has_crashed = exit.is_ok();
        if !has_crashed {
            self.node_mut(index)?.kill().await?;
        }
        self.record_activations(usize::from(has_crashed));
        self.restart_node(index).await?;
        Ok(has_crashed)
    }
}
