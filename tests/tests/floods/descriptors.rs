//! F54: fewer file descriptors than there are connections.

use std::fs;
use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Resource, Rlimit, setrlimit};
use tokio::process::Command;
use woad_tests::{Writers, eventually, program};

use crate::world::{PATIENCE, World, address, connect};

/// A node needs at least 1,536 file descriptors.
const FILES: u64 = 1_600;
const TOO_FEW: u64 = 512;
/// The number of HTTPS connections that this file limit allows.
const PLACES: f64 = 192.0;

/// Sets the open file limit of this process and its children.
fn limit(files: u64) -> Result<()> {
    Ok(setrlimit(Resource::Nofile, Rlimit { current: Some(files), maximum: Some(files) })?)
}

/// Returns the CPU time that a process has used, in seconds.
fn processor(pid: &str) -> Result<u64> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat"))?;
    let after = stat.rsplit(')').next().context("stat")?;
    let fields: Vec<&str> = after.split_whitespace().collect();
    let ticks = |at: usize| fields.get(at).and_then(|field| field.parse::<u64>().ok()).context("no ticks");
    Ok((ticks(11)? + ticks(12)?) / 100)
}

/// Finds the ID of the process that runs with this configuration file.
fn process_of(config: &std::path::Path) -> Result<String> {
    for entry in fs::read_dir("/proc")? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        let line = fs::read(format!("/proc/{name}/cmdline")).unwrap_or_default();
        if name.bytes().all(|byte| byte.is_ascii_digit())
            && String::from_utf8_lossy(&line).contains(&*config.to_string_lossy())
        {
            return Ok(name);
        }
    }
    anyhow::bail!("no process of {}", config.display())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connections_take_no_descriptor_from_raft_and_too_few_stop_the_start() -> Result<()> {
    limit(FILES)?;
    let world = World::new().await?;
    let writers = Writers::start(&world.cluster.nodes, &world.realm, &world.client, 1);
    let (to, pid) = (world.target().https_address, process_of(&world.target().config())?);
    let worked = processor(&pid)?;

    // Opens more connections than the node has descriptors for. This process keeps as many open as its own limit
    // allows.
    let mut held = std::collections::VecDeque::new();
    for number in 0..3_000u32 {
        held.push_back(connect(address(u8::try_from(number % 200)?), to).await?);
        if held.len() > 1_200 {
            held.pop_front();
        }
    }
    let open = fs::read_dir(format!("/proc/{pid}/fd"))?.count();
    // A connection that is evicted for a new one takes a moment to close.
    let counted = async || world.counted("woad_connections_open", &[("listener", "https")]).await.ok();
    let within = async || counted().await.filter(|open| *open <= PLACES);
    let connections = eventually("connections keep to their places", PATIENCE, within).await?.0;
    println!("{open} of {FILES} files are open, {connections} of them connections at https");
    ensure!(u64::try_from(open)? < FILES - 500, "Raft and the database have no descriptors left: {open}");
    let before = writers.count();
    world.target().https.token(&world.client).await?;
    eventually("writes continue", PATIENCE, async || (writers.count() > before).then_some(())).await?;
    println!("processor time of the node: {} s", processor(&pid)? - worked);
    drop(held);
    drop(writers.stop().await);

    let mut command = Command::new("prlimit");
    command.arg(format!("--nofile={TOO_FEW}:{TOO_FEW}")).arg(program("woad")?).arg("--config");
    command.arg(world.target().config()).env_clear().stdin(Stdio::null());
    let started = command.output().await?;
    let said = String::from_utf8_lossy(&started.stderr).into_owned() + &String::from_utf8_lossy(&started.stdout);
    ensure!(!started.status.success() && said.contains("this process may open 512 files"), "{said}");
    world.finish().await
}
