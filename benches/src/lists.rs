//! Lists on a single node: every way to get, list, search and sort users and groups, over SCIM and in the console, with
//! few users and with many.

mod groups;
mod kinds;
mod pages;

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use http::StatusCode;

use self::groups::{Groups, MEMBERS};
use self::kinds::{Kind, kinds};
use crate::bench;
use crate::limit::{Meter, Waits};
use crate::load::{self, Ask, Call, Rates, Repeat};
use crate::machine::{cpu_time, memory_mib};
use crate::measure::{RUNS, TIMES};
use crate::report::{Report, Row, progress};
use crate::scim::{Provisioner, USERS};
use crate::world::{Cluster, START_WITHIN, ready_within};

/// The number of users to compare with.
const FEW: usize = 1_000;
/// The number of clients, each with one request in flight. It equals the number of full scans that a node runs
/// concurrently.
const CLIENTS: usize = 4;
/// The number of concurrent creates, and the number of creates between two progress messages.
const CREATES: (usize, usize) = (64, 20_000);
/// The time within which the in-memory lists must be complete after a start, and a node must be idle after many writes.
const WHOLE_WITHIN: Duration = Duration::from_secs(120);

/// Creates users until there are `count`.
pub(crate) async fn load(call: &Call, by: &Provisioner, count: usize) -> anyhow::Result<()> {
    let (in_flight, at_once) = CREATES;
    while by.made() < count {
        load::run(call, in_flight, &by.creates(at_once.min(count - by.made()))).await?;
        progress(&format!("{} users", by.made()));
    }
    Ok(())
}

/// Waits until the node is idle. The database is still compacting what was written, which would take a CPU away from
/// the lists.
pub(crate) async fn idle(cluster: &Cluster) -> anyhow::Result<()> {
    let process = cluster.leader()?.process()?;
    let start = Instant::now();
    loop {
        let (before, second) = (cpu_time(process), Duration::from_secs(1));
        tokio::time::sleep(second).await;
        if cpu_time(process).saturating_sub(before) < second / 10 {
            return Ok(());
        }
        ensure!(start.elapsed() < WHOLE_WITHIN, "the node is still busy after {WHOLE_WITHIN:?}");
    }
}

/// A node with users, each in a group of a hundred, and one of them in many more groups.
struct Loaded {
    cluster: Cluster,
    provisioner: Provisioner,
    groups: Groups,
    /// The ID of the user who is in many groups.
    busy: String,
}

impl Loaded {
    async fn new(folder: &Path, count: usize) -> anyhow::Result<Self> {
        std::fs::create_dir(folder)?;
        let cluster = Cluster::alone(folder).await?;
        let (provisioner, groups) = (Provisioner::register(&cluster).await?, Groups::default());
        let call = provisioner.call([cluster.leader()?], &cluster)?;
        load(&call, &provisioner, count).await?;
        groups.load(&call, count / MEMBERS).await?;
        let busy = Groups::busy_person(&call).await?;
        Ok(Self { cluster, provisioner, groups, busy })
    }

    fn call(&self) -> anyhow::Result<Call> {
        self.provisioner.call([self.cluster.leader()?], &self.cluster)
    }

    async fn kinds(&self) -> anyhow::Result<Vec<Kind>> {
        let users = self.provisioner.made();
        let mut all = pages::kinds(&self.cluster, users, &self.groups, &self.busy).await?;
        all.extend(kinds(&self.call()?, users, &self.groups, &self.busy).await?);
        Ok(all)
    }

    fn memory(&self) -> anyhow::Result<f64> {
        memory_mib(self.cluster.leader()?.process()?, "VmRSS")
    }
}

/// Adds a row for each scenario, alternating between the node with many users and the one with few.
async fn measure(few: &Loaded, many: &Loaded, report: &mut Report) -> anyhow::Result<()> {
    let users = many.provisioner.made();
    for (fewer, more) in few.kinds().await?.iter().zip(&many.kinds().await?) {
        let (warm_up, run) = TIMES;
        let bytes = more.call.answer(0, more.asks.first().context("the scenario has no requests")?).await?.body().len();
        load::run(&fewer.call, CLIENTS, &Repeat::new(&fewer.asks, warm_up, fewer.needle)).await?;
        load::run(&more.call, CLIENTS, &Repeat::new(&more.asks, warm_up, more.needle)).await?;
        let (mut theirs, mut ours, meter) = (Rates::default(), Rates::default(), Meter::start());
        for _ in 0..RUNS {
            theirs.add(load::run(&fewer.call, CLIENTS, &Repeat::new(&fewer.asks, run, fewer.needle)).await?);
            ours.add(load::run(&more.call, CLIENTS, &Repeat::new(&more.asks, run, more.needle)).await?);
        }
        let limit = meter.stop().limit(Waits::Peers);
        let row = Row::rates(format!("{}, {CLIENTS} clients, {users} users", more.name), &ours)?.limit(limit);
        let row = row.beside_p50(&format!("with {} users", few.provisioner.made()), &theirs, &ours)?;
        report.add(row.beside_text(&format!("{} KiB", bytes.div_ceil(1024))));
    }
    Ok(())
}

/// Returns the time from a node's start until a search over all users succeeds again.
async fn whole_after_start(cluster: &mut Cluster, by: &Provisioner) -> anyhow::Result<Duration> {
    let node = cluster.leader_mut()?;
    node.terminate().await?;
    let start = Instant::now();
    node.start(None)?;
    ready_within(node, START_WITHIN).await?;
    let call = by.call([cluster.leader()?], cluster)?;
    let everybody = Ask::get(format!("{USERS}?count=0&filter={}", crate::world::encoded("userName co \"user\"")));
    while call.once(&everybody).await? != StatusCode::OK {
        ensure!(start.elapsed() < WHOLE_WITHIN, "the lists are not complete within {WHOLE_WITHIN:?}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    Ok(start.elapsed())
}

/// Builds a row that reports how many items were created per second.
fn made(what: String, count: usize, since: Instant) -> anyhow::Result<Row> {
    Ok(Row::new(what, f64::from(u32::try_from(count)?) / since.elapsed().as_secs_f64(), "/s"))
}

/// Runs all list benchmarks with this many users.
pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    bench::run(async |folder, _, report: &mut Report| {
        let few = Loaded::new(&folder.join("few"), FEW).await?;
        let mut many = Loaded::new(&folder.join("many"), FEW).await?;
        let (call, start) = (many.call()?, Instant::now());
        load(&call, &many.provisioner, count).await?;
        report.add(made(format!("{count} users made by SCIM at one node"), count.saturating_sub(FEW), start)?);
        let start = Instant::now();
        many.groups.load(&call, count / MEMBERS).await?;
        let name = format!("{} groups of {MEMBERS} made, their members", count / MEMBERS);
        report.add(made(name, count.saturating_sub(FEW), start)?);
        idle(&many.cluster).await?;
        measure(&few, &many, report).await?;
        report.add(Row::new(format!("memory (RSS) with {count} users, after these lists"), many.memory()?, "MiB"));
        let whole = whole_after_start(&mut many.cluster, &many.provisioner).await?;
        let name = format!("start of a node with {count} users until its lists are whole");
        report.add(Row::new(name, whole.as_secs_f64() * 1e3, "ms"));
        report.add(Row::new(format!("memory (RSS) with {count} users, then"), many.memory()?, "MiB"));
        few.cluster.processes.stop().await?;
        many.cluster.processes.stop().await
    })
}
