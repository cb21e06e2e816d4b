//! Attribute certificates per second with full mutual TLS, compared with Debian's voms-server and with a process that
//! only signs. Also measures the effect on clients when the leader is killed.

pub(crate) mod bare;
mod client;
mod revoked;

use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::ensure;
use serde_json::json;
use tokio::process::Child;
use woad_tests::{Cluster, Person, Realm, Site, TestVo, eventually, free_address};

use crate::limit;
use crate::load::{Rate, Rates};
use crate::machine::{self, cpu_time};
use crate::measure::RUNS;
use crate::peers;
use crate::report::{Report, Row, Share, micros};
use crate::world::Under;
use client::Client;

/// The number of concurrent clients.
const CLIENTS: usize = 4;
/// The duration of a run, and the time that a server may take to start serving.
const RUN: Duration = Duration::from_secs(1);
const OPENS: Duration = Duration::from_secs(20);
/// How long the clients run before and after the leader is killed.
const AROUND: Duration = Duration::from_secs(3);

/// The CPUs of the servers and of the load generator, when each can have its own.
const SERVER_CPU: usize = 0;
const LOAD_CPU: usize = 1;

/// Runs the benchmarks and adds their rows.
pub(crate) async fn run(folder: &Path, report: &mut Report) -> anyhow::Result<()> {
    let cpu = machine::can_pin().then_some(SERVER_CPU);
    machine::pin_self(cpu.map(|_| LOAD_CPU));
    beside_others(folder, cpu, report).await?;
    revoked::run(folder, cpu, report).await?;
    machine::pin_self(None);
    leader_killed(folder, report).await
}

/// Starts a cluster that serves the VO on these ports, with Alice as a member.
async fn serve(vo: &TestVo, ports: &[u16], under: Under, folder: &Path) -> anyhow::Result<(Cluster, Realm, Person)> {
    let site = |port: &u16| Ok(Site { sections: vo.sections(*port), wrapper: under.words(), ..Site::loopback()? });
    let sites = ports.iter().map(site).collect::<anyhow::Result<Vec<_>>>()?;
    let mut cluster = Cluster::at(sites, ports.len(), folder).await?;
    cluster.show_complaints_only();
    let realm = cluster.realm(0, json!({})).await?;
    let alice = vo.create(&cluster.node(0)?.admin, &realm).await?;
    let client = Client::new()?;
    for port in ports {
        eventually("a VO is served", OPENS, async || client.ask(*port).await.ok()).await?;
    }
    Ok((cluster, realm, alice))
}

async fn beside_others(folder: &Path, cpu: Option<usize>, report: &mut Report) -> anyhow::Result<()> {
    let (vo, client, port) = (TestVo::new()?, Client::new()?, free_address()?.port());
    let under = Under { cpu, ..Under::default() };
    let (cluster, ..) = serve(&vo, &[port], under, folder).await?;
    let (mut bare, bare_port) = bare(folder, under).await?;
    let debian = debian(folder, under).await?;
    let (mut ours, mut theirs, mut signed) = (Rates::default(), Rates::default(), Rates::default());
    let (process, mut cpu_used) = (cluster.node(0)?.process()?, Duration::ZERO);
    for _ in 0..RUNS {
        signed.add(client.run(bare_port, CLIENTS, RUN).await?);
        if let Some((_, port)) = &debian {
            theirs.add(client.run(*port, CLIENTS, RUN).await?);
        }
        let before = cpu_time(process);
        ours.add(client.run(port, CLIENTS, RUN).await?);
        cpu_used += cpu_time(process).saturating_sub(before);
    }
    let place = if cpu.is_some() { "one node on one core" } else { "one node" };
    let name = format!("VOMS attribute certificates, mutual TLS, {place}, {CLIENTS} clients");
    let mut row = Row::rates(name, &ours)?.beside("bare handshake and signature", &signed, &ours)?;
    if let Some((mut process, _)) = debian {
        row = row.beside("Debian's voms-server with MariaDB", &theirs, &ours)?;
        // The script stops its servers and waits for them, so that their CPU time is attributed to this benchmark.
        drop(process.stdin.take());
        process.wait().await?;
    }
    if cpu.is_some() {
        let all = Rate { took: ours.middle()?.took * u32::try_from(RUNS)?, ..ours.middle()? };
        row = row.limit(limit::of_pinned(Share::new(cpu_used, &all).percent));
    }
    report.add(row);
    bare.kill().await?;
    cluster.stop().await
}

async fn bare(folder: &Path, under: Under) -> anyhow::Result<(Child, u16)> {
    let address = free_address()?;
    let mut command = peers::command(&std::env::current_exe()?, under);
    command.args(["voms-signer", &address.port().to_string()]);
    let process = peers::start(&mut command, &folder.join("voms-signer.log"))?;
    peers::listens(address).await?;
    Ok((process, address.port()))
}

/// Starts Debian's server, if it is installed.
async fn debian(folder: &Path, under: Under) -> anyhow::Result<Option<(Child, u16)>> {
    let (Some(script), Some(_)) = (peers::find("voms-server.sh"), peers::find("voms")) else { return Ok(None) };
    let (server, database) = (free_address()?, free_address()?);
    let mut command = peers::command(&script, under);
    command.args([server.port().to_string(), database.port().to_string()]);
    command.arg(folder.join("voms-server")).arg(TestVo::vectors());
    let process = peers::start(command.stdin(Stdio::piped()), &folder.join("voms-server.log"))?;
    peers::listens(server).await?;
    let client = Client::new()?;
    eventually("Debian's server responds", OPENS, async || client.ask(server.port()).await.ok()).await?;
    Ok(Some((process, server.port())))
}

/// Requests certificates at a follower while the leader is killed.
async fn leader_killed(folder: &Path, report: &mut Report) -> anyhow::Result<()> {
    let (vo, client) = (TestVo::new()?, Client::new()?);
    let ports = [free_address()?.port(), free_address()?.port(), free_address()?.port()];
    let (cluster, ..) = serve(&vo, &ports, Under::default(), folder).await?;
    let leader = cluster.leader(&[0, 1, 2]).await?;
    let port = ports.iter().enumerate().find(|(place, _)| *place != leader).map_or(0, |(_, port)| *port);
    let (start, mut took, mut failed) = (Instant::now(), Vec::new(), 0_usize);
    let mut killed = false;
    while start.elapsed() < 2 * AROUND {
        if !killed && start.elapsed() >= AROUND {
            cluster.node(leader)?.kill_now()?;
            killed = true;
        }
        let asked = Instant::now();
        failed += usize::from(client.ask(port).await.is_err());
        took.push(asked.elapsed());
    }
    ensure!(killed, "the leader was not killed");
    let longest = took.iter().max().copied().unwrap_or_default();
    let rate = Rate::of(&mut took, start.elapsed());
    let name = "VOMS attribute certificates at a follower while the leader is killed, one client";
    let row = Row::new(name, rate.per_second, "/s").percentiles(&rate);
    report.add(row.beside_text(&format!("{failed} of {} failed, the longest took {}", rate.requests, micros(longest))));
    cluster.stop().await
}
