//! Tests with a disk that fails, hangs or is full (F20, F22 to F26).

use std::fs;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::{Cluster, Node, NodeSpec, Realm, SmallDisk, eventually, skip_test};

use crate::fixture::Fixture;

const TIMEOUT: Duration = Duration::from_secs(20);
/// A flush may take 30 s and a shutdown 10 s; the rest is a margin for busy machines.
const EXIT_TIMEOUT: Duration = Duration::from_secs(70);
/// The exit code of a node whose disk has failed.
const DISK_FAILURE_EXIT_CODE: i32 = 74;
/// The signal with which the process aborts itself when the disk prevents a clean shutdown.
const SIGABRT: i32 = 6;

/// An `strace` process that injects a fault into a node's flushes until it is dropped.
pub(crate) struct FlushFault(Child);

impl FlushFault {
    /// Injects a fault, given in `strace` syntax, into every later flush of the node.
    pub(crate) async fn inject(node: &Node, action: &str) -> Result<Self> {
        Self::attach(Command::new("strace"), node, action).await
    }

    /// Injects a fault only into the flushes of the node's write-ahead log.
    pub(crate) async fn inject_into_log(node: &Node, action: &str) -> Result<Self> {
        let mut command = Command::new("strace");
        for entry in fs::read_dir(node.data_dir().join("db"))? {
            let path = entry?.path();
            if path.extension().is_some_and(|extension| extension == "log") {
                command.arg("-P").arg(path);
            }
        }
        ensure!(command.get_args().next().is_some(), "the node has no write-ahead log");
        Self::attach(command, node, action).await
    }

    /// Injects a fault only into the flushes of the sentinel file. A disk probe writes to that file, and a node does
    /// not exit when those flushes hang.
    pub(crate) async fn inject_into_sentinel(node: &Node, action: &str) -> Result<Self> {
        let mut command = Command::new("strace");
        command.arg("-P").arg(node.data_dir().join("sentinel"));
        Self::attach(command, node, action).await
    }

    async fn attach(mut command: Command, node: &Node, action: &str) -> Result<Self> {
        let pid = node.process_id()?;
        command.args(["-f", "-qq", "-o", "/dev/null", "-e", "trace=fdatasync,fsync", "-e"]);
        command.arg(format!("inject=fdatasync,fsync:{action}")).arg("-p").arg(pid.to_string());
        let child = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        let flush_fault = Self(child);
        eventually("strace has attached", TIMEOUT, async || is_traced(pid).then_some(())).await?;
        Ok(flush_fault)
    }
}

/// Returns whether every live thread has a tracer. The first injected error may already have made the process exit.
fn is_traced(pid: u32) -> bool {
    let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    let mut statuses = threads.filter_map(|thread| fs::read_to_string(thread.path().join("status")).ok());
    statuses.all(|status| !status.contains("TracerPid:\t0\n") || status.contains("State:\tZ"))
}

impl Drop for FlushFault {
    fn drop(&mut self) {
        drop(self.0.kill());
        drop(self.0.wait());
    }
}

pub(crate) fn can_trace() -> Result<bool> {
    let probe = Command::new("strace").arg("-V").stdout(Stdio::null()).stderr(Stdio::null()).status();
    if probe.is_ok_and(|status| status.success()) && rustix::process::geteuid().is_root() {
        return Ok(true);
    }
    skip_test("failing flushes: strace and root are needed")?;
    Ok(false)
}

async fn try_create_client(node: &Node, realm: &Realm, name: &str) -> Result<u16> {
    let path = format!("/v1/realms/{}/clients", realm.id);
    Ok(node.admin.post(&path, &Realm::client_body(name)).await?.status)
}

/// Retries a write until it succeeds. After an attempt with an unknown outcome, the next one may find that the name is
/// already taken.
async fn retry_create_client(action: &str, node: &Node, realm: &Realm, name: &str) -> Result<()> {
    let check = async || matches!(try_create_client(node, realm, name).await, Ok(201 | 409)).then_some(());
    eventually(action, TIMEOUT, check).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_whose_flush_fails_exits_and_keeps_acknowledged_writes() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    ensure!(try_create_client(fixture.node(leader), &fixture.realm, "before").await? == 201, "a write");
    let flush_fault = FlushFault::inject(fixture.node(leader), "error=EIO").await?;
    let other = (leader + 1) % 3;
    retry_create_client("the other nodes accept writes", fixture.node(other), &fixture.realm, "after").await?;
    let status = fixture.cluster.nodes[leader].wait_for_exit().await?;
    drop(flush_fault);
    ensure!(status.code() == Some(DISK_FAILURE_EXIT_CODE), "the node exited with {status}");
    fixture.cluster.nodes[leader].start(None)?;
    fixture.cluster.nodes[leader].wait_until_ready().await?;
    for name in ["before", "after"] {
        fixture.node(leader).admin.get(&fixture.realm.client_path(name)).await?.expect_status(200)?;
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_whose_flush_hangs_forever_hands_over_and_exits() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let others: Vec<usize> = fixture.other_nodes(leader).map(|node| node.index).collect();
    let flush_fault = FlushFault::inject(fixture.node(leader), "delay_enter=600000000").await?;
    let check = async || {
        let _ = try_create_client(fixture.node(others[0]), &fixture.realm, "pushed").await;
        let reported_leader = fixture.node(others[0]).status_number("leader").await.ok()?;
        (reported_leader != fixture.node(leader).status_number("node").await.ok()?).then_some(())
    };
    let elapsed = eventually("another leads", TIMEOUT, check).await?.1;
    println!("another leads {elapsed:?} after the flush began to hang");
    ensure!(try_create_client(fixture.node(others[1]), &fixture.realm, "later").await? == 201, "writes must continue");
    let is_unready =
        async || fixture.node(leader).admin.get("/readyz").await.ok().filter(|response| response.status == 503);
    eventually("the hung node is unready", TIMEOUT, is_unready).await?;
    // The hung thread keeps the process from exiting, as a real disk would. It is released once the rest of the node
    // has shut down.
    let has_exited = async || {
        let log = fixture.node(leader).log();
        (log.contains("woad: this node has stopped serving") || log.contains("aborting the process")).then_some(())
    };
    eventually("the hung node ends", EXIT_TIMEOUT, has_exited).await?;
    drop(flush_fault);
    let status = fixture.cluster.nodes[leader].wait_for_exit().await?;
    let aborted = std::os::unix::process::ExitStatusExt::signal(&status) == Some(SIGABRT);
    ensure!(status.code() == Some(DISK_FAILURE_EXIT_CODE) || aborted, "the node exited with {status}");
    fixture.cluster.nodes[leader].start(None)?;
    fixture.cluster.nodes[leader].wait_until_ready().await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_whose_flush_hangs_during_a_restart_comes_back() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower = (leader + 1) % 3;
    let node = fixture.node(follower);
    let id = fixture.node(follower).status_number("node").await?;
    let flush_fault = FlushFault::inject(node, "delay_enter=600000000").await?;
    retry_create_client("the others write", fixture.node(leader), &fixture.realm, "meanwhile").await?;
    let is_unready = async || node.admin.get("/readyz").await.ok().filter(|response| response.status == 503);
    eventually("the follower with the hanging flush is unready", TIMEOUT, is_unready).await?;
    // The response may be lost during the shutdown.
    drop(node.admin.post_empty(&format!("/v1/cluster/members/{id}/restart")).await);
    let has_stop_timed_out = async || node.log().contains("the store did not stop in time").then_some(());
    eventually("the stop gives up on the store", TIMEOUT, has_stop_timed_out).await?;
    drop(flush_fault);
    fixture.cluster.nodes[follower].wait_until_ready().await?;
    fixture.node(follower).admin.get(&fixture.realm.client_path("meanwhile")).await?.expect_status(200)?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_disks_reject_only_growth_and_recover_when_space_is_freed() -> Result<()> {
    let dir = tempfile::TempDir::with_prefix("woad-disks-")?;
    let data_dirs: Vec<_> = (0..3).map(|index| dir.path().join(index.to_string())).collect();
    let mut disks = Vec::new();
    for index in &data_dirs {
        match SmallDisk::mount(index, "256M")? {
            Some(disk) => disks.push(disk),
            None => return Ok(()),
        }
    }
    let specs = data_dirs.iter().map(|index| Ok(NodeSpec { data_dir: Some(index.clone()), ..NodeSpec::loopback()? }));
    let cluster = Cluster::start_from_specs(specs.collect::<Result<_>>()?, 3, dir.path()).await?;
    let realm = cluster.create_realm(1, json!({})).await?;
    let client = cluster.create_client(2, &realm, "stream").await?;
    let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower1 = (leader + 1) % 3;
    let follower2 = (leader + 2) % 3;
    let token = cluster.node(leader)?.https.obtain_token(&client).await?;

    // A follower past its hard watermark leaves service, and the cluster keeps working.
    disks[follower1].fill(8 * 1024)?;
    let node = cluster.node(follower1)?;
    let unready_response = async || node.admin.get("/readyz").await.ok().filter(|response| response.status == 503);
    let readiness = eventually("the full follower is unready", TIMEOUT, unready_response).await?.0;
    ensure!(readiness.body.contains("exhausted"), "{}", readiness.body);
    ensure!(
        try_create_client(cluster.node(follower2)?, &realm, "one-full").await? == 201,
        "one full disk of three must not block writes"
    );

    // With a majority of disks full, every node rejects writes that create records, but still accepts revocations and
    // deletions.
    disks[follower2].fill(20 * 1024)?;
    let attempts = std::sync::atomic::AtomicU32::new(0);
    let check = async || {
        let name = format!("most-full-{}", attempts.fetch_add(1, std::sync::atomic::Ordering::Relaxed));
        (try_create_client(cluster.node(leader).ok()?, &realm, &name).await.ok()? == 507).then_some(())
    };
    eventually("growth is rejected", TIMEOUT, check).await?;
    cluster.node(leader)?.https.revoke(&client, &token).await?.expect_status(200)?;
    let deleted_path = realm.client_path("one-full");
    cluster.node(follower2)?.admin.send("DELETE", &deleted_path, "", bytes::Bytes::new()).await?.expect_status(204)?;

    // A leader whose own disk is full gives up leadership.
    disks[follower2].free();
    disks[leader].fill(8 * 1024)?;
    let check = async || {
        let reported_leader = cluster.node(follower2).ok()?.status_number("leader").await.ok()?;
        (reported_leader == cluster.node(follower2).ok()?.status_number("node").await.ok()?).then_some(())
    };
    eventually("the only node with room leads", TIMEOUT, check).await?;

    disks.iter().for_each(SmallDisk::free);
    retry_create_client("with room all goes on", cluster.node(leader)?, &realm, "healed").await?;
    cluster.finish().await
}
