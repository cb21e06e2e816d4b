//! Attribute certificates per second with full mutual TLS, compared with Debian's voms-server and with a process that
//! only signs. Also measures the effect on clients when the leader is killed.

pub(crate) mod bare_signer;
mod client;
mod large_crl;

use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::ensure;
use serde_json::json;
use tokio::process::Child;
use woad_tests::{Cluster, NodeSpec, Realm, TestUser, TestVo, eventually, free_address};

use crate::bottleneck;
use crate::compared_systems;
use crate::harness::ProcessWrapper;
use crate::load::{RunSeries, RunStats};
use crate::machine::{self, cpu_time};
use crate::measure::RUNS;
use crate::report::{CpuShare, Report, ResultRow, format_duration};
use client::VomsClient;

/// The number of concurrent clients.
const CLIENTS: usize = 4;
/// The duration of a run.
const RUN_DURATION: Duration = Duration::from_secs(1);
/// The time that a server may take to start serving.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(20);
/// How long the clients run before and after the leader is killed.
const MARGIN: Duration = Duration::from_secs(3);

/// The servers' CPU, when they can have their own.
const SERVER_CPU: usize = 0;
/// The load generator's CPU, when it can have its own.
const LOAD_CPU: usize = 1;

/// Runs the benchmarks and adds their rows.
pub(crate) async fn run(dir: &Path, report: &mut Report) -> anyhow::Result<()> {
    let cpu = machine::can_pin().then_some(SERVER_CPU);
    machine::pin_self(cpu.map(|_| LOAD_CPU));
    compare_with_peers(dir, cpu, report).await?;
    large_crl::run(dir, cpu, report).await?;
    machine::pin_self(None);
    measure_leader_loss(dir, report).await
}

/// Starts a cluster that serves the VO on these ports, with Alice as a member.
async fn start_vo_cluster(
    vo: &TestVo,
    ports: &[u16],
    wrapper: ProcessWrapper,
    dir: &Path,
) -> anyhow::Result<(Cluster, Realm, TestUser)> {
    let build_spec = |port: &u16| {
        Ok(NodeSpec { config_sections: vo.config_sections(*port), wrapper: wrapper.args(), ..NodeSpec::loopback()? })
    };
    let sites = ports.iter().map(build_spec).collect::<anyhow::Result<Vec<_>>>()?;
    let mut cluster = Cluster::start_from_specs(sites, ports.len(), dir).await?;
    cluster.hide_info_logs();
    let realm = cluster.create_realm(0, json!({})).await?;
    let alice = vo.create_with_member(&cluster.node(0)?.admin, &realm).await?;
    let client = VomsClient::new()?;
    for port in ports {
        eventually("a VO is served", STARTUP_TIMEOUT, async || client.request_certificate(*port).await.ok()).await?;
    }
    Ok((cluster, realm, alice))
}

async fn compare_with_peers(dir: &Path, cpu: Option<usize>, report: &mut Report) -> anyhow::Result<()> {
    let vo = TestVo::new()?;
    let client = VomsClient::new()?;
    let port = free_address()?.port();
    let wrapper = ProcessWrapper { cpu, ..ProcessWrapper::default() };
    let (cluster, ..) = start_vo_cluster(&vo, &[port], wrapper, dir).await?;
    let (mut bare, bare_port) = start_bare_signer(dir, wrapper).await?;
    let debian = start_debian_server(dir, wrapper).await?;
    let mut ours = RunSeries::default();
    let mut theirs = RunSeries::default();
    let mut signer_runs = RunSeries::default();
    let process = cluster.node(0)?.process_id()?;
    let mut cpu_used = Duration::ZERO;
    for _ in 0..RUNS {
        signer_runs.add(client.run(bare_port, CLIENTS, RUN_DURATION).await?);
        if let Some((_, port)) = &debian {
            theirs.add(client.run(*port, CLIENTS, RUN_DURATION).await?);
        }
        let before = cpu_time(process);
        ours.add(client.run(port, CLIENTS, RUN_DURATION).await?);
        cpu_used += cpu_time(process).saturating_sub(before);
    }
    let placement = if cpu.is_some() { "one node on one core" } else { "one node" };
    let name = format!("VOMS attribute certificates, mutual TLS, {placement}, {CLIENTS} clients");
    let mut row =
        ResultRow::from_series(name, &ours)?.with_peer("bare handshake and signature", &signer_runs, &ours)?;
    if let Some((mut process, _)) = debian {
        row = row.with_peer("Debian's voms-server with MariaDB", &theirs, &ours)?;
        // The script stops its servers and waits for them, so that their CPU time is attributed to this benchmark.
        drop(process.stdin.take());
        process.wait().await?;
    }
    if cpu.is_some() {
        let total = RunStats { elapsed: ours.median()?.elapsed * u32::try_from(RUNS)?, ..ours.median()? };
        row = row.with_bottleneck(bottleneck::describe_pinned(CpuShare::new(cpu_used, &total).percent));
    }
    report.add(row);
    bare.kill().await?;
    cluster.stop().await
}

async fn start_bare_signer(dir: &Path, wrapper: ProcessWrapper) -> anyhow::Result<(Child, u16)> {
    let address = free_address()?;
    let mut command = compared_systems::build_command(&std::env::current_exe()?, wrapper);
    command.args(["voms-signer", &address.port().to_string()]);
    let process = compared_systems::start(&mut command, &dir.join("voms-signer.log"))?;
    compared_systems::wait_until_listening(address).await?;
    Ok((process, address.port()))
}

/// Starts Debian's server, if it is installed.
async fn start_debian_server(dir: &Path, wrapper: ProcessWrapper) -> anyhow::Result<Option<(Child, u16)>> {
    let (Some(script), Some(_)) = (compared_systems::find("voms-server.sh"), compared_systems::find("voms")) else {
        return Ok(None);
    };
    let server = free_address()?;
    let database = free_address()?;
    let mut command = compared_systems::build_command(&script, wrapper);
    command.args([server.port().to_string(), database.port().to_string()]);
    command.arg(dir.join("voms-server")).arg(TestVo::test_data_dir());
    let process = compared_systems::start(command.stdin(Stdio::piped()), &dir.join("voms-server.log"))?;
    compared_systems::wait_until_listening(server).await?;
    let client = VomsClient::new()?;
    eventually("Debian's server responds", STARTUP_TIMEOUT, async || {
        client.request_certificate(server.port()).await.ok()
    })
    .await?;
    Ok(Some((process, server.port())))
}

/// Requests certificates at a follower while the leader is killed.
async fn measure_leader_loss(dir: &Path, report: &mut Report) -> anyhow::Result<()> {
    let vo = TestVo::new()?;
    let client = VomsClient::new()?;
    let ports = [free_address()?.port(), free_address()?.port(), free_address()?.port()];
    let (cluster, ..) = start_vo_cluster(&vo, &ports, ProcessWrapper::default(), dir).await?;
    let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
    let port = ports.iter().enumerate().find(|(placement, _)| *placement != leader).map_or(0, |(_, port)| *port);
    let start = Instant::now();
    let mut latencies = Vec::new();
    let mut failed = 0_usize;
    let mut killed = false;
    while start.elapsed() < 2 * MARGIN {
        if !killed && start.elapsed() >= MARGIN {
            cluster.node(leader)?.send_sigkill()?;
            killed = true;
        }
        let sent_at = Instant::now();
        failed += usize::from(client.request_certificate(port).await.is_err());
        latencies.push(sent_at.elapsed());
    }
    ensure!(killed, "the leader was not killed");
    let longest = latencies.iter().max().copied().unwrap_or_default();
    let rate = RunStats::from_latencies(&mut latencies, start.elapsed());
    let name = "VOMS attribute certificates at a follower while the leader is killed, one client";
    let row = ResultRow::new(name, rate.per_second, "/s").with_percentiles(&rate);
    report.add(row.with_comparison(&format!(
        "{failed} of {} failed, the longest took {}",
        rate.requests,
        format_duration(longest)
    )));
    cluster.stop().await
}
