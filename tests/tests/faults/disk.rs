//! Tests with a disk that fails, hangs or is full (F20, F22 to F26).

use std::fs;
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::{Cluster, Node, Realm, Site, SmallDisk, eventually, not_exercised};

use crate::world::World;

const LIMIT: Duration = Duration::from_secs(20);
/// A flush may take 30 s and a shutdown 10 s; the rest is a margin for busy machines.
const ENDS: Duration = Duration::from_secs(70);
/// The exit code of a node whose disk has failed.
const DISK: i32 = 74;
/// The signal with which the process aborts itself when the disk prevents a clean shutdown.
const ABORTED: i32 = 6;

/// An `strace` process that injects a fault into a node's flushes until it is dropped.
pub(crate) struct Injected(Child);

impl Injected {
    /// Injects a fault, given in `strace` syntax, into every later flush of the node.
    pub(crate) async fn into(node: &Node, what: &str) -> Result<Self> {
        Self::attach(Command::new("strace"), node, what).await
    }

    /// Injects a fault only into the flushes of the node's write-ahead log.
    pub(crate) async fn into_log(node: &Node, what: &str) -> Result<Self> {
        let mut command = Command::new("strace");
        for entry in fs::read_dir(node.data().join("db"))? {
            let path = entry?.path();
            if path.extension().is_some_and(|extension| extension == "log") {
                command.arg("-P").arg(path);
            }
        }
        ensure!(command.get_args().next().is_some(), "the node has no write-ahead log");
        Self::attach(command, node, what).await
    }

    /// Injects a fault only into the flushes of the sentinel file. A disk probe writes to that file, and a node does
    /// not exit when those flushes hang.
    pub(crate) async fn into_sentinel(node: &Node, what: &str) -> Result<Self> {
        let mut command = Command::new("strace");
        command.arg("-P").arg(node.data().join("sentinel"));
        Self::attach(command, node, what).await
    }

    async fn attach(mut command: Command, node: &Node, what: &str) -> Result<Self> {
        let process = node.process()?;
        command.args(["-f", "-qq", "-o", "/dev/null", "-e", "trace=fdatasync,fsync", "-e"]);
        command.arg(format!("inject=fdatasync,fsync:{what}")).arg("-p").arg(process.to_string());
        let child = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        let injected = Self(child);
        eventually("strace has attached", LIMIT, async || is_traced(process).then_some(())).await?;
        Ok(injected)
    }
}

/// Returns whether every live thread has a tracer. The first injected error may already have made the process exit.
fn is_traced(process: u32) -> bool {
    let threads = fs::read_dir(format!("/proc/{process}/task")).into_iter().flatten().flatten();
    let mut statuses = threads.filter_map(|thread| fs::read_to_string(thread.path().join("status")).ok());
    statuses.all(|status| !status.contains("TracerPid:\t0\n") || status.contains("State:\tZ"))
}

impl Drop for Injected {
    fn drop(&mut self) {
        drop(self.0.kill());
        drop(self.0.wait());
    }
}

pub(crate) fn can_trace() -> Result<bool> {
    let found = Command::new("strace").arg("-V").stdout(Stdio::null()).stderr(Stdio::null()).status();
    if found.is_ok_and(|status| status.success()) && rustix::process::geteuid().is_root() {
        return Ok(true);
    }
    not_exercised("failing flushes: strace and root are needed")?;
    Ok(false)
}

async fn write(node: &Node, realm: &Realm, name: &str) -> Result<u16> {
    let path = format!("/v1/realms/{}/clients", realm.id);
    Ok(node.admin.post(&path, &Realm::client_body(name)).await?.status)
}

/// Retries a write until it succeeds. After an attempt with an unknown outcome, the next one may find that the name is
/// already taken.
async fn write_until_done(what: &str, node: &Node, realm: &Realm, name: &str) -> Result<()> {
    let look = async || matches!(write(node, realm, name).await, Ok(201 | 409)).then_some(());
    eventually(what, LIMIT, look).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_flush_fails_ends_and_what_it_acknowledged_is_there() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut world = World::new().await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    ensure!(write(world.node(leader), &world.realm, "before").await? == 201, "a write");
    let injected = Injected::into(world.node(leader), "error=EIO").await?;
    let other = (leader + 1) % 3;
    write_until_done("the others go on", world.node(other), &world.realm, "after").await?;
    let status = world.cluster.nodes[leader].exited().await?;
    drop(injected);
    ensure!(status.code() == Some(DISK), "it ended with {status}");
    world.cluster.nodes[leader].start(None)?;
    world.cluster.nodes[leader].ready().await?;
    for name in ["before", "after"] {
        world.node(leader).admin.get(&world.realm.client_path(name)).await?.expect(200)?;
    }
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_whose_flush_hangs_for_ever_hands_over_and_ends() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut world = World::new().await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    let others: Vec<usize> = world.others(leader).map(|node| node.place).collect();
    let injected = Injected::into(world.node(leader), "delay_enter=600000000").await?;
    let look = async || {
        let _ = write(world.node(others[0]), &world.realm, "pushed").await;
        let named = world.node(others[0]).figure("leader").await.ok()?;
        (named != world.node(leader).figure("node").await.ok()?).then_some(())
    };
    let took = eventually("another leads", LIMIT, look).await?.1;
    println!("another leads {took:?} after the flush began to hang");
    ensure!(write(world.node(others[1]), &world.realm, "later").await? == 201, "writes go on");
    let unready = async || world.node(leader).admin.get("/readyz").await.ok().filter(|answer| answer.status == 503);
    eventually("the hung node is unready", LIMIT, unready).await?;
    // The hung thread keeps the process from exiting, as a real disk would. It is released once the rest of the node
    // has shut down.
    let ended = async || {
        let log = world.node(leader).log();
        (log.contains("woad: this node serves no more") || log.contains("the process is aborted")).then_some(())
    };
    eventually("the hung node ends", ENDS, ended).await?;
    drop(injected);
    let status = world.cluster.nodes[leader].exited().await?;
    let aborted = std::os::unix::process::ExitStatusExt::signal(&status) == Some(ABORTED);
    ensure!(status.code() == Some(DISK) || aborted, "it ended with {status}");
    world.cluster.nodes[leader].start(None)?;
    world.cluster.nodes[leader].ready().await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_flush_hangs_while_it_restarts_comes_back() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut world = World::new().await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    let follower = (leader + 1) % 3;
    let (node, id) = (world.node(follower), world.node(follower).figure("node").await?);
    let injected = Injected::into(node, "delay_enter=600000000").await?;
    write_until_done("the others write", world.node(leader), &world.realm, "meanwhile").await?;
    let unready = async || node.admin.get("/readyz").await.ok().filter(|answer| answer.status == 503);
    eventually("its flush hangs", LIMIT, unready).await?;
    // The response may be lost during the shutdown.
    drop(node.admin.order(&format!("/v1/cluster/members/{id}/restart")).await);
    let late = async || node.log().contains("the store did not stop in time").then_some(());
    eventually("the stop gives up on the store", LIMIT, late).await?;
    drop(injected);
    world.cluster.nodes[follower].ready().await?;
    world.node(follower).admin.get(&world.realm.client_path("meanwhile")).await?.expect(200)?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_disks_refuse_growth_and_nothing_else_and_room_heals() -> Result<()> {
    let folder = tempfile::TempDir::with_prefix("woad-disks-")?;
    let places: Vec<_> = (0..3).map(|place| folder.path().join(place.to_string())).collect();
    let mut disks = Vec::new();
    for place in &places {
        match SmallDisk::over(place, "256M")? {
            Some(disk) => disks.push(disk),
            None => return Ok(()),
        }
    }
    let sites = places.iter().map(|place| Ok(Site { data: Some(place.clone()), ..Site::loopback()? }));
    let cluster = Cluster::at(sites.collect::<Result<_>>()?, 3, folder.path()).await?;
    let realm = cluster.realm(1, json!({})).await?;
    let client = cluster.client(2, &realm, "stream").await?;
    let leader = cluster.leader(&[0, 1, 2]).await?;
    let (one, two) = ((leader + 1) % 3, (leader + 2) % 3);
    let token = cluster.node(leader)?.https.token(&client).await?;

    // A follower past its hard watermark leaves service, and the cluster keeps working.
    disks[one].fill(8 * 1024)?;
    let node = cluster.node(one)?;
    let unready = async || node.admin.get("/readyz").await.ok().filter(|answer| answer.status == 503);
    let said = eventually("the full follower is unready", LIMIT, unready).await?.0;
    ensure!(said.body.contains("exhausted"), "{}", said.body);
    ensure!(write(cluster.node(two)?, &realm, "one-full").await? == 201, "one full disk of three refuses nothing");

    // With a majority of disks full, every node rejects writes that create records, but still accepts revocations and
    // deletions.
    disks[two].fill(20 * 1024)?;
    let tried = std::sync::atomic::AtomicU32::new(0);
    let look = async || {
        let name = format!("most-full-{}", tried.fetch_add(1, std::sync::atomic::Ordering::Relaxed));
        (write(cluster.node(leader).ok()?, &realm, &name).await.ok()? == 507).then_some(())
    };
    eventually("growth is refused", LIMIT, look).await?;
    cluster.node(leader)?.https.revoke(&client, &token).await?.expect(200)?;
    let gone = realm.client_path("one-full");
    cluster.node(two)?.admin.send("DELETE", &gone, "", bytes::Bytes::new()).await?.expect(204)?;

    // A leader whose own disk is full gives up leadership.
    disks[two].free();
    disks[leader].fill(8 * 1024)?;
    let look = async || {
        let named = cluster.node(two).ok()?.figure("leader").await.ok()?;
        (named == cluster.node(two).ok()?.figure("node").await.ok()?).then_some(())
    };
    eventually("the only node with room leads", LIMIT, look).await?;

    disks.iter().for_each(SmallDisk::free);
    write_until_done("with room all goes on", cluster.node(leader)?, &realm, "healed").await?;
    cluster.finish().await
}
