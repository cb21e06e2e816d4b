//! F54: fewer file descriptors than there are connections.

use std::fs;
use std::process::Stdio;

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Resource, Rlimit, setrlimit};
use tokio::process::Command;
use woad_tests::{BackgroundWriters, eventually, find_program};

use crate::fixture::{Fixture, TIMEOUT, connect_from, source_ip};

/// A node needs at least 1,536 file descriptors.
const FILE_LIMIT: u64 = 1_600;
const INSUFFICIENT_FILE_LIMIT: u64 = 512;
/// The number of HTTPS connections that this file limit allows.
const HTTPS_CONNECTION_SLOTS: f64 = 192.0;

/// Sets the open file limit of this process and its children.
fn set_file_limit(files: u64) -> Result<()> {
    Ok(setrlimit(Resource::Nofile, Rlimit { current: Some(files), maximum: Some(files) })?)
}

/// Returns the CPU time that a process has used, in seconds.
fn cpu_seconds(pid: &str) -> Result<u64> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat"))?;
    let after = stat.rsplit(')').next().context("cannot parse the process status")?;
    let fields: Vec<&str> = after.split_whitespace().collect();
    let parse_ticks = |index: usize| fields.get(index).and_then(|field| field.parse::<u64>().ok()).context("no ticks");
    Ok((parse_ticks(11)? + parse_ticks(12)?) / 100)
}

/// Finds the ID of the process that runs with this configuration file.
fn find_pid_by_config(config: &std::path::Path) -> Result<String> {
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
async fn connections_do_not_starve_raft_of_descriptors_and_a_low_limit_fails_startup() -> Result<()> {
    set_file_limit(FILE_LIMIT)?;
    let fixture = Fixture::new().await?;
    let writers = BackgroundWriters::start(&fixture.cluster.nodes, &fixture.realm, &fixture.client, 1);
    let target_address = fixture.target().https_address;
    let pid = find_pid_by_config(&fixture.target().config_path())?;
    let cpu_before = cpu_seconds(&pid)?;

    // Opens more connections than the node has descriptors for. This process keeps as many open as its own limit
    // allows.
    let mut held_streams = std::collections::VecDeque::new();
    for number in 0..3_000u32 {
        held_streams.push_back(connect_from(source_ip(u8::try_from(number % 200)?), target_address).await?);
        if held_streams.len() > 1_200 {
            held_streams.pop_front();
        }
    }
    let open = fs::read_dir(format!("/proc/{pid}/fd"))?.count();
    // A connection that is evicted for a new one takes a moment to close.
    let open_connections = async || fixture.metric("woad_connections_open", &[("listener", "https")]).await.ok();
    let count_within_limit = async || open_connections().await.filter(|open| *open <= HTTPS_CONNECTION_SLOTS);
    let connections = eventually("connections keep to their places", TIMEOUT, count_within_limit).await?.0;
    println!("{open} of {FILE_LIMIT} files are open, {connections} of them connections at https");
    ensure!(u64::try_from(open)? < FILE_LIMIT - 500, "Raft and the database have no descriptors left: {open}");
    let before = writers.count();
    fixture.target().https.obtain_token(&fixture.client).await?;
    eventually("writes continue", TIMEOUT, async || (writers.count() > before).then_some(())).await?;
    println!("processor time of the node: {} s", cpu_seconds(&pid)? - cpu_before);
    drop(held_streams);
    drop(writers.stop().await);

    let mut command = Command::new("prlimit");
    command
        .arg(format!("--nofile={INSUFFICIENT_FILE_LIMIT}:{INSUFFICIENT_FILE_LIMIT}"))
        .arg(find_program("woad")?)
        .arg("--config");
    command.arg(fixture.target().config_path()).env_clear().stdin(Stdio::null());
    let started = command.output().await?;
    let output = String::from_utf8_lossy(&started.stderr).into_owned() + &String::from_utf8_lossy(&started.stdout);
    ensure!(!started.status.success() && output.contains("this process may open 512 files"), "{output}");
    fixture.finish().await
}
