//! Disks that are slow, full, failing or read-only.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::{NodeRole, Scenario};
use crate::scenario_run::{ScenarioRun, recovery_timeout};
use crate::testbed::tracer::SyscallTracer;
use crate::verdict::{OrViolation as _, Violation};
use woad_tests::eventually;
use woad_tests::tools::run;

const FLUSH_SYSCALLS: &str = "fdatasync,fsync";
const FLUSH_DELAY: &str = "delay_enter=300000";
const FAULT_DURATION: Duration = Duration::from_secs(3);
/// The time allowed for a node to exit after its disk has failed.
const EXIT_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F20"],
        name: "each flush of the leader takes 300 ms longer",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(slow_disk(ctx, NodeRole::Leader))),
    },
    Scenario {
        fault_ids: &["F21"],
        name: "each flush of a follower takes 300 ms longer",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(slow_disk(ctx, NodeRole::Follower))),
    },
    Scenario {
        fault_ids: &["F22"],
        name: "a follower's disk is full",
        // Not in the gate profile: `tests/tests/faults/disk.rs` already fills a disk on every change.
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(full_disk(ctx, AffectedNodes::Follower))),
    },
    Scenario {
        fault_ids: &["F23"],
        name: "the leader's disk is full",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(full_disk(ctx, AffectedNodes::Leader))),
    },
    Scenario {
        fault_ids: &["F24"],
        name: "all disks are full",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(full_disk(ctx, AffectedNodes::All))),
    },
    Scenario {
        fault_ids: &["F25"],
        name: "one flush of the leader fails",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(failed_flush(ctx))),
    },
    Scenario {
        fault_ids: &["F26"],
        name: "a follower's file system becomes read-only",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(read_only_disk(ctx))),
    },
];

async fn slow_disk(ctx: &mut ScenarioRun, role: NodeRole) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let follower = ctx.fixture.follower().await?;
    let index = match role {
        NodeRole::Leader => leader,
        NodeRole::Follower => follower,
    };
    let tracer = SyscallTracer::attach(ctx.testbed.dir(), ctx.node(index)?.process_id()?, FLUSH_SYSCALLS, FLUSH_DELAY)?;
    let start = Instant::now();
    ctx.run_for(FAULT_DURATION).await;
    let running = ctx.fixture.running_nodes();
    let gap = ctx.longest_write_gap(&running, start);
    ctx.record_activations(tracer.injection_count());
    drop(tracer);
    ctx.add_note(format!("longest gap between writes: {gap:.2?}"));
    if gap > FAULT_DURATION {
        ctx.violations
            .push(Violation::new(invariant::RECOVERY_IN_TIME, format!("a slow disk stopped all writes for {gap:?}")));
    }
    Ok(())
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum AffectedNodes {
    Follower,
    Leader,
    All,
}

/// Fills disks to the last block. Nodes that exit are restarted once there is free space again.
async fn full_disk(ctx: &mut ScenarioRun, affected: AffectedNodes) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let follower = ctx.fixture.follower().await?;
    let indices = match affected {
        AffectedNodes::Follower => vec![follower],
        AffectedNodes::Leader => vec![leader],
        AffectedNodes::All => ctx.fixture.running_nodes(),
    };
    for index in &indices {
        ctx.fixture.disk(*index)?.fill(0)?;
    }
    let start = Instant::now();
    ctx.run_for(FAULT_DURATION).await;
    for index in &indices {
        let is_running = ctx.node_mut(*index)?.is_running()?;
        let ready = ctx.node(*index)?.admin.get("/readyz").await.is_ok_and(|response| response.status == 200);
        ctx.record_activations(usize::from(!ready));
        ctx.add_note(format!("node {} with a full disk {}", index + 1, if is_running { "runs" } else { "has exited" }));
    }
    if affected != AffectedNodes::All {
        ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "while one disk is full")?;
        let others: Vec<usize> =
            ctx.fixture.running_nodes().into_iter().filter(|index| !indices.contains(index)).collect();
        let gap = ctx.longest_write_gap(&others, start);
        ctx.add_note(format!("writes stalled for {gap:.2?} at the other nodes"));
    }
    for index in &indices {
        ctx.fixture.disk(*index)?.free()?;
    }
    ctx.fault_ended_at = Some(Instant::now());
    // A node may still be exiting, and none becomes ready before a majority runs.
    let are_ready = async || {
        let mut are_ready = true;
        for index in &indices {
            let node = ctx.node_mut(*index).ok()?;
            if !node.is_running().ok()? {
                node.wait_for_exit().await.ok()?;
                node.start(None).ok()?;
            }
            are_ready &= node.admin.get("/readyz").await.is_ok_and(|response| response.status == 200);
        }
        are_ready.then_some(())
    };
    eventually("the nodes are ready", recovery_timeout(), are_ready)
        .await
        .map(drop)
        .or_violation(invariant::RECOVERY_IN_TIME, "after freeing disk space")
}

/// Fails one flush. The contents of the disk are then unknown, so the node must exit and acknowledge nothing more.
async fn failed_flush(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let tracer =
        SyscallTracer::attach(ctx.testbed.dir(), ctx.node(leader)?.process_id()?, FLUSH_SYSCALLS, "error=EIO:when=1")?;
    let exit = tokio::time::timeout(EXIT_TIMEOUT, ctx.node_mut(leader)?.wait_for_exit()).await;
    ctx.record_activations(tracer.injection_count());
    drop(tracer);
    let status = exit
        .map_err(anyhow::Error::from)
        .and_then(|exit| exit)
        .or_violation(invariant::FAIL_STOP, "the node keeps running after EIO")?;
    if status.success() {
        ctx.violations.push(Violation::new(invariant::FAIL_STOP, "the node exited successfully after a failed flush"));
    }
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "without the failed node")?;
    ctx.restart_node(leader).await
}

async fn read_only_disk(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let mount = ctx.fixture.disk(follower)?.mount_point().to_owned();
    run("mount", &["-o".as_ref(), "remount,errors=remount-ro".as_ref(), mount.as_os_str()])?;
    let source = run("findmnt", &["-n".as_ref(), "-o".as_ref(), "SOURCE".as_ref(), mount.as_os_str()])?;
    let device = source.trim().rsplit('/').next().context("no device name")?.to_owned();
    std::fs::write(format!("/sys/fs/ext4/{device}/trigger_fs_error"), "chaos tests")?;
    let exit = tokio::time::timeout(EXIT_TIMEOUT, ctx.node_mut(follower)?.wait_for_exit()).await;
    // Only some kernels show this in the mount flags.
    let error_kind = std::fs::File::create(mount.join("anything")).err().map(|error| error.kind());
    ctx.record_activations(usize::from(error_kind == Some(std::io::ErrorKind::ReadOnlyFilesystem)));
    let status = exit
        .map_err(anyhow::Error::from)
        .and_then(|exit| exit)
        .or_violation(invariant::FAIL_STOP, "the node keeps running on a read-only disk")?;
    if status.success() {
        ctx.violations
            .push(Violation::new(invariant::FAIL_STOP, "the node exited successfully after its disk became read-only"));
    }
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "without the failed node")?;
    ctx.fixture.disk(follower)?.power_on()?;
    ctx.restart_node(follower).await
}
