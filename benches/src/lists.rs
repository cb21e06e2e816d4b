//! People, groups and lists alone, at one node: every way in which they are got, listed, searched and ordered, by SCIM
//! and in the console, with few people and with many.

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

/// What the others are compared with.
const FEW: usize = 1_000;
/// Clients, each with one request under way: as many as lists that look at everybody are made at once.
const CLIENTS: usize = 4;
/// Creates under way, and between two lines that tell how far it is.
const CREATES: (usize, usize) = (64, 20_000);
/// Lists are whole again after a start, and a node is idle after many writes, within this.
const WHOLE_WITHIN: Duration = Duration::from_secs(120);

/// Makes people until there are so many.
pub(crate) async fn load(call: &Call, by: &Provisioner, count: usize) -> anyhow::Result<()> {
    let (in_flight, at_once) = CREATES;
    while by.made() < count {
        load::run(call, in_flight, &by.creates(at_once.min(count - by.made()))).await?;
        progress(&format!("{} users", by.made()));
    }
    Ok(())
}

/// Waits until the node is idle: the database still merges what was written, which takes a processor from the lists.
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

/// A node with people, each in a group of a hundred, and one of them in many more.
struct Loaded {
    cluster: Cluster,
    provisioner: Provisioner,
    groups: Groups,
    /// The id of the person who is in many groups.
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

/// A row for each kind of request: with many people, beside the same with few in turn.
async fn measure(few: &Loaded, many: &Loaded, report: &mut Report) -> anyhow::Result<()> {
    let users = many.provisioner.made();
    for (fewer, more) in few.kinds().await?.iter().zip(&many.kinds().await?) {
        let (warm_up, run) = TIMES;
        let bytes = more.call.answer(0, more.asks.first().context("nothing is asked")?).await?.body().len();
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

/// How long after a start it takes until everybody is found again.
async fn whole_after_start(cluster: &mut Cluster, by: &Provisioner) -> anyhow::Result<Duration> {
    let node = cluster.leader_mut()?;
    node.terminate().await?;
    let start = Instant::now();
    node.start(None)?;
    ready_within(node, START_WITHIN).await?;
    let call = by.call([cluster.leader()?], cluster)?;
    let everybody = Ask::get(format!("{USERS}?count=0&filter={}", crate::world::encoded("userName co \"user\"")));
    while call.once(&everybody).await? != StatusCode::OK {
        ensure!(start.elapsed() < WHOLE_WITHIN, "the lists are not whole within {WHOLE_WITHIN:?}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    Ok(start.elapsed())
}

/// A row that says how many were made a second.
fn made(what: String, count: usize, since: Instant) -> anyhow::Result<Row> {
    Ok(Row::new(what, f64::from(u32::try_from(count)?) / since.elapsed().as_secs_f64(), "/s"))
}

/// All rows, with so many people.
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
