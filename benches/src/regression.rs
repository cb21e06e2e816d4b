//! Detects performance regressions by running the current binaries and those of an earlier release alternately, against
//! the same peers.

mod users;

use std::path::Path;
use std::time::Duration;

use anyhow::bail;
use woad_tests::{Cluster, NodeSpec, find_program};

use crate::durable_writes::{self, PUT_BYTES};
use crate::etcd::{KEYS, KvCluster, KvWorkload};
use crate::harness::{BenchCluster, ProcessWrapper, plain_site};
use crate::load::RunSeries;
use crate::measure::{READERS, RUNS};
use crate::quick::{LOAD_CPU, SERVER_CPU};
use crate::report::{Report, ResultRow, print_progress};
use crate::suites::{Suite, SuiteSelection};
use crate::tokens::{TOKEN_RUNS, TokenIssuer, TokenPeers};
use crate::{machine, runner, store};

/// The suites that can be compared.
pub(crate) const DEFAULT_SUITES: &str = "tokens,store,durable,scim";
/// The duration of a run of reads against the bare store.
const READ_DURATION: Duration = Duration::from_millis(1_100);

/// The binaries of an earlier release.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EarlierRelease<'a> {
    /// The release's name.
    pub(crate) name: &'a str,
    /// The directory that contains its `woad` and `woad-bench-store`, built like the current ones.
    pub(crate) bin_dir: &'a Path,
}

/// Runs the comparison and prints the table.
///
/// # Errors
/// When a benchmark fails, or when rows have become slower; the error lists those rows.
pub(crate) fn run(release: EarlierRelease<'_>, suites: &SuiteSelection) -> anyhow::Result<()> {
    let mut regressions = Vec::new();
    runner::run(async |dir, _, report| {
        if suites.contains(Suite::Tokens) {
            Box::pin(compare_tokens(release, dir, report)).await?;
        }
        if suites.contains(Suite::Store) {
            Box::pin(compare_store(release, dir, report)).await?;
        }
        if suites.contains(Suite::Durable) {
            Box::pin(compare_revocations(release, dir, report)).await?;
        }
        if suites.contains(Suite::Scim) {
            Box::pin(users::run(release, dir, report)).await?;
        }
        regressions = report.regressions();
        Ok(())
    })?;
    if !regressions.is_empty() {
        bail!("slower than {}: {}", release.name, regressions.join("; "));
    }
    print_progress(&format!("no row is slower than {} by more than the variation between runs", release.name));
    Ok(())
}

async fn compare_tokens(release: EarlierRelease<'_>, dir: &Path, report: &mut Report) -> anyhow::Result<()> {
    let cpu = machine::can_pin().then_some(SERVER_CPU);
    let start = async |binary| {
        let wrapper = ProcessWrapper { cpu, ..ProcessWrapper::default() }.args();
        let mut cluster =
            Cluster::start_from_specs(vec![NodeSpec { binary, wrapper, ..plain_site()? }], 1, dir).await?;
        cluster.hide_info_logs();
        anyhow::Ok(cluster)
    };
    let ours = start(None).await?;
    let theirs = start(Some(release.bin_dir.join("woad"))).await?;
    machine::pin_self(cpu.map(|_| LOAD_CPU));
    for alg in ["ES256", "RS256"] {
        let mut issuer = TokenIssuer::new(ours.node(0)?, alg).await?;
        let mut before = TokenIssuer::new(theirs.node(0)?, alg).await?;
        let mut peers = TokenPeers::start(&issuer, dir, alg, cpu).await?;
        for _ in 0..TOKEN_RUNS {
            peers.run_once().await?;
            before.run_once().await?;
            issuer.run_once().await?;
        }
        let rates = issuer.rates();
        let row = issuer.into_row(alg, cpu.is_some())?.with_earlier_release(release.name, &before.rates(), &rates)?;
        report.add(peers.finish(row, &rates).await?);
    }
    machine::pin_self(None);
    ours.stop().await?;
    theirs.stop().await
}

async fn compare_store(release: EarlierRelease<'_>, dir: &Path, report: &mut Report) -> anyhow::Result<()> {
    let name = "woad-bench-store";
    let wrapper = ProcessWrapper::default();
    let mut ours = KvCluster::start_store(&find_program(name)?, &dir.join("today"), wrapper, None).await?;
    let mut theirs = KvCluster::start_store(&release.bin_dir.join(name), &dir.join("earlier"), wrapper, None).await?;
    let mut etcd = KvCluster::start_etcd(&dir.join("alone"), wrapper, None).await?;
    for cluster in [&ours, &theirs].into_iter().chain(&etcd) {
        cluster.run(KvWorkload::Puts { count: KEYS, bytes: store::VALUE_BYTES }, READERS).await?;
    }
    let put_workloads = store::PLANS.map(|(in_flight, count)| {
        (store::write_row_name(in_flight), in_flight, KvWorkload::Puts { count, bytes: store::VALUE_BYTES })
    });
    for (name, in_flight, workload) in
        put_workloads.into_iter().chain([(store::read_row_name(), READERS, KvWorkload::Gets(READ_DURATION))])
    {
        let mut current = RunSeries::default();
        let mut before = RunSeries::default();
        let mut etcd_runs = RunSeries::default();
        for _ in 0..RUNS {
            current.add(ours.run(workload, in_flight).await?);
            before.add(theirs.run(workload, in_flight).await?);
            if let Some(etcd) = &etcd {
                etcd_runs.add(etcd.run(workload, in_flight).await?);
            }
        }
        let row = ResultRow::from_series(name, &current)?.with_earlier_release(release.name, &before, &current)?;
        report.add(if etcd.is_some() { row.with_peer("etcd", &etcd_runs, &current)? } else { row });
    }
    for cluster in [&mut ours, &mut theirs].into_iter().chain(&mut etcd) {
        cluster.stop().await?;
    }
    Ok(())
}

async fn compare_revocations(release: EarlierRelease<'_>, dir: &Path, report: &mut Report) -> anyhow::Result<()> {
    let ours = BenchCluster::start(dir).await?;
    let theirs = BenchCluster::start_with_binary(Some(&release.bin_dir.join("woad")), dir).await?;
    let mut etcd = KvCluster::start_etcd(&dir.join("beside"), ProcessWrapper::default(), None).await?;
    for plan in durable_writes::PLANS {
        let mut current = RunSeries::default();
        let mut before = RunSeries::default();
        let mut etcd_runs = RunSeries::default();
        for _ in 0..RUNS {
            current.add(durable_writes::measure(&ours, plan).await?.stats);
            before.add(durable_writes::measure(&theirs, plan).await?.stats);
            if let Some(etcd) = &etcd {
                let workload = KvWorkload::Puts { count: plan.transactions, bytes: PUT_BYTES };
                etcd_runs.add(etcd.run(workload, plan.in_flight).await?);
            }
        }
        let name = format!("durable transactions, {} in flight, one follower", plan.in_flight);
        let row = ResultRow::from_series(name, &current)?.with_earlier_release(release.name, &before, &current)?;
        report.add(if etcd.is_some() { row.with_peer("etcd", &etcd_runs, &current)? } else { row });
    }
    if let Some(etcd) = &mut etcd {
        etcd.stop().await?;
    }
    ours.processes.stop().await?;
    theirs.processes.stop().await
}
