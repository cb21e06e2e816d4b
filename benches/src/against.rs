//! Detects performance regressions by running the current binaries and those of an earlier release alternately, against
//! the same peers.

mod people;

use std::path::Path;
use std::time::Duration;

use anyhow::bail;
use woad_tests::{Cluster as Processes, Site, program};

use crate::durable::{self, PUT_BYTES};
use crate::etcd::{Ask, Etcd, KEYS};
use crate::load::Rates;
use crate::measure::{READERS, RUNS};
use crate::parts::{Part, Parts};
use crate::quick::{LOAD_CPU, SERVER_CPU};
use crate::report::{Report, Row, progress};
use crate::tokens::{Issuer, Peers, TURNS};
use crate::world::{Cluster, Under, plain_site};
use crate::{bench, machine, store};

/// The suites that can be compared.
pub(crate) const PARTS: &str = "tokens,store,durable,scim";
/// The duration of a run of reads against the bare store.
const READ: Duration = Duration::from_millis(1_100);

/// The binaries of an earlier release.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Earlier<'a> {
    /// The release's name.
    pub(crate) name: &'a str,
    /// The directory that contains its `woad` and `woad-bench-store`, built like the current ones.
    pub(crate) programs: &'a Path,
}

/// Runs the comparison and prints the table.
///
/// # Errors
/// When a benchmark fails, or when rows have become slower; the error lists those rows.
pub(crate) fn run(earlier: Earlier<'_>, parts: &Parts) -> anyhow::Result<()> {
    let mut slower = Vec::new();
    bench::run(async |folder, _, report| {
        if parts.have(Part::Tokens) {
            Box::pin(tokens(earlier, folder, report)).await?;
        }
        if parts.have(Part::Store) {
            Box::pin(of_store(earlier, folder, report)).await?;
        }
        if parts.have(Part::Durable) {
            Box::pin(revocations(earlier, folder, report)).await?;
        }
        if parts.have(Part::Scim) {
            Box::pin(people::run(earlier, folder, report)).await?;
        }
        slower = report.slower();
        Ok(())
    })?;
    if !slower.is_empty() {
        bail!("slower than {}: {}", earlier.name, slower.join("; "));
    }
    progress(&format!("no row is slower than {} by more than the variation between runs", earlier.name));
    Ok(())
}

async fn tokens(earlier: Earlier<'_>, folder: &Path, report: &mut Report) -> anyhow::Result<()> {
    let cpu = machine::can_pin().then_some(SERVER_CPU);
    let start = async |program| {
        let wrapper = Under { cpu, ..Under::default() }.words();
        let mut cluster = Processes::at(vec![Site { program, wrapper, ..plain_site()? }], 1, folder).await?;
        cluster.show_complaints_only();
        anyhow::Ok(cluster)
    };
    let (ours, theirs) = (start(None).await?, start(Some(earlier.programs.join("woad"))).await?);
    machine::pin_self(cpu.map(|_| LOAD_CPU));
    for alg in ["ES256", "RS256"] {
        let mut issuer = Issuer::new(ours.node(0)?, alg).await?;
        let mut before = Issuer::new(theirs.node(0)?, alg).await?;
        let mut peers = Peers::start(&issuer, folder, alg, cpu).await?;
        for _ in 0..TURNS {
            peers.turn().await?;
            before.turn().await?;
            issuer.turn().await?;
        }
        let rates = issuer.rates();
        let row = issuer.row(alg, cpu.is_some())?.against(earlier.name, &before.rates(), &rates)?;
        report.add(peers.beside(row, &rates).await?);
    }
    machine::pin_self(None);
    ours.stop().await?;
    theirs.stop().await
}

async fn of_store(earlier: Earlier<'_>, folder: &Path, report: &mut Report) -> anyhow::Result<()> {
    let (name, under) = ("woad-bench-store", Under::default());
    let mut ours = Etcd::store(&program(name)?, &folder.join("today"), under, None).await?;
    let mut theirs = Etcd::store(&earlier.programs.join(name), &folder.join("earlier"), under, None).await?;
    let mut etcd = Etcd::form(&folder.join("alone"), under, None).await?;
    for cluster in [&ours, &theirs].into_iter().chain(&etcd) {
        cluster.run(Ask::Puts { count: KEYS, bytes: store::BYTES }, READERS).await?;
    }
    let puts = store::PLANS.map(|(in_flight, count)| {
        (store::row_of_writes(in_flight), in_flight, Ask::Puts { count, bytes: store::BYTES })
    });
    for (name, in_flight, ask) in puts.into_iter().chain([(store::row_of_reads(), READERS, Ask::Gets(READ))]) {
        let (mut own, mut before, mut of_etcd) = (Rates::default(), Rates::default(), Rates::default());
        for _ in 0..RUNS {
            own.add(ours.run(ask, in_flight).await?);
            before.add(theirs.run(ask, in_flight).await?);
            if let Some(etcd) = &etcd {
                of_etcd.add(etcd.run(ask, in_flight).await?);
            }
        }
        let row = Row::rates(name, &own)?.against(earlier.name, &before, &own)?;
        report.add(if etcd.is_some() { row.beside("etcd", &of_etcd, &own)? } else { row });
    }
    for cluster in [&mut ours, &mut theirs].into_iter().chain(&mut etcd) {
        cluster.stop().await?;
    }
    Ok(())
}

async fn revocations(earlier: Earlier<'_>, folder: &Path, report: &mut Report) -> anyhow::Result<()> {
    let ours = Cluster::form(folder).await?;
    let theirs = Cluster::form_by(Some(&earlier.programs.join("woad")), folder).await?;
    let mut etcd = Etcd::form(&folder.join("beside"), Under::default(), None).await?;
    for plan in durable::PLANS {
        let (mut own, mut before, mut of_etcd) = (Rates::default(), Rates::default(), Rates::default());
        for _ in 0..RUNS {
            own.add(durable::measure(&ours, plan).await?.rate);
            before.add(durable::measure(&theirs, plan).await?.rate);
            if let Some(etcd) = &etcd {
                let ask = Ask::Puts { count: plan.transactions, bytes: PUT_BYTES };
                of_etcd.add(etcd.run(ask, plan.in_flight).await?);
            }
        }
        let name = format!("durable transactions, {} in flight, follower of three", plan.in_flight);
        let row = Row::rates(name, &own)?.against(earlier.name, &before, &own)?;
        report.add(if etcd.is_some() { row.beside("etcd", &of_etcd, &own)? } else { row });
    }
    if let Some(etcd) = &mut etcd {
        etcd.stop().await?;
    }
    ours.processes.stop().await?;
    theirs.processes.stop().await
}
