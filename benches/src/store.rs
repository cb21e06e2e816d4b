//! The bare store compared with etcd, using the same calls, payload, connections and loop. Puts go to a follower of the
//! store, and to etcd's leader.

use std::path::{Path, PathBuf};
use std::time::Duration;

use woad_tests::program;

use crate::disk::Flush;
use crate::etcd::{Ask, Etcd, KEYS};
use crate::limit::{Meter, Waits};
use crate::load::Rates;
use crate::measure::{READERS, RUNS};
use crate::report::{Report, Row, micros};
use crate::world::Under;

/// The number of concurrent puts, and the total per run.
pub(crate) const PLANS: [(usize, usize); 3] = [(1, 600), (64, 11_000), (256, 22_000)];
const SLOW_PLANS: [(usize, usize); 3] = [(1, 40), (64, 2_500), (256, 7_000)];
pub(crate) const BYTES: usize = 750;
const READ: Duration = Duration::from_millis(1_100);

/// Returns the name of the row for writes.
pub(crate) fn row_of_writes(in_flight: usize) -> String {
    format!("store: transactions of {BYTES} bytes, {in_flight} in flight, follower of three")
}

/// Returns the name of the row for reads.
pub(crate) fn row_of_reads() -> String {
    format!("store: linearizable reads of a record, {READERS} clients, follower of three")
}

fn today() -> anyhow::Result<PathBuf> {
    program("woad-bench-store")
}

/// A series of runs, and the bottleneck of the last one.
#[derive(Default)]
struct Held {
    rates: Rates,
    limit: String,
}

impl Held {
    async fn ask(&mut self, of: &Etcd, ask: Ask, in_flight: usize, waits: Waits) -> anyhow::Result<()> {
        let meter = Meter::start();
        self.rates.add(of.run(ask, in_flight).await?);
        self.limit = meter.stop().limit(waits);
        Ok(())
    }

    fn row(&self, name: String) -> anyhow::Result<Row> {
        Ok(Row::rates(name, &self.rates)?.limit(&self.limit))
    }

    fn beside(&self, row: Row, peer: &str, theirs: &Self) -> anyhow::Result<Row> {
        Ok(row.beside(peer, &theirs.rates, &self.rates)?.note(format!("etcd: {}", theirs.limit)))
    }
}

async fn writes(
    ours: &Etcd,
    etcd: Option<&Etcd>,
    plans: &[(usize, usize)],
    flush: Flush,
    added: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    for (in_flight, count) in plans {
        let (ask, waits) = (Ask::Puts { count: *count, bytes: BYTES }, Waits::durable(*in_flight));
        let (mut own, mut theirs) = (Held::default(), Held::default());
        for _ in 0..RUNS {
            own.ask(ours, ask, *in_flight, waits).await?;
            if let Some(etcd) = etcd {
                theirs.ask(etcd, ask, *in_flight, waits).await?;
            }
        }
        let name = row_of_writes(*in_flight) + added;
        let cost = format!("fdatasync p50 {} p99 {}", micros(flush.p50), micros(flush.p99));
        let mut row = own.row(name)?.beside_text(&format!("{cost}{added}"));
        if etcd.is_some() {
            row = own.beside(row, "etcd, puts to its leader", &theirs)?;
        }
        report.add(row);
    }
    Ok(())
}

async fn reads(ours: &Etcd, etcd: Option<&Etcd>, report: &mut Report) -> anyhow::Result<()> {
    for cluster in std::iter::once(ours).chain(etcd) {
        cluster.run(Ask::Puts { count: KEYS, bytes: BYTES }, READERS).await?;
    }
    let (ask, waits) = (Ask::Gets(READ), Waits::reads(READERS));
    let (mut linearizable, mut local, mut theirs) = (Held::default(), Held::default(), Held::default());
    for _ in 0..RUNS {
        local.ask(ours, Ask::LocalGets(READ), READERS, waits).await?;
        linearizable.ask(ours, ask, READERS, waits).await?;
        if let Some(etcd) = etcd {
            theirs.ask(etcd, ask, READERS, waits).await?;
        }
    }
    let mut row = linearizable.row(row_of_reads())?.beside("own local reads", &local.rates, &linearizable.rates)?;
    if etcd.is_some() {
        row = linearizable.beside(row, "etcd, linearizable gets at a follower", &theirs)?;
    }
    report.add(row);
    Ok(())
}

/// Runs the benchmarks on two dedicated clusters, so that there is no other load on the machine.
pub(crate) async fn run(folder: &Path, flush: Flush, report: &mut Report) -> anyhow::Result<()> {
    let folder = folder.join("alone");
    let mut ours = Etcd::store(&today()?, &folder, Under::default(), None).await?;
    let mut etcd = Etcd::form(&folder, Under::default(), None).await?;
    writes(&ours, etcd.as_ref(), &PLANS, flush, "", report).await?;
    reads(&ours, etcd.as_ref(), report).await?;
    ours.stop().await?;
    match &mut etcd {
        Some(etcd) => etcd.stop().await,
        None => Ok(()),
    }
}

/// Repeats the writes with slower flushes, delayed by the same means for both systems.
pub(crate) async fn slow(
    folder: &Path,
    etcd: Option<&Etcd>,
    delay: Duration,
    flush: Flush,
    report: &mut Report,
) -> anyhow::Result<()> {
    let under = Under { flush_delay: Some(delay), ..Under::default() };
    let mut ours = Etcd::store(&today()?, &folder.join("slow-store"), under, None).await?;
    writes(&ours, etcd, &SLOW_PLANS, flush, &format!(", flush + {}", micros(delay)), report).await?;
    ours.stop().await
}

/// Repeats the writes for the store only, which itself sleeps after each flush. This shows the cost without a tracer.
pub(crate) async fn slow_by_itself(
    folder: &Path,
    delay: Duration,
    flush: Flush,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut ours = Etcd::store(&today()?, &folder.join("sleeping-store"), Under::default(), Some(delay)).await?;
    writes(&ours, None, &SLOW_PLANS, flush, &format!(", sleeps {} after a flush", micros(delay)), report).await?;
    ours.stop().await
}
