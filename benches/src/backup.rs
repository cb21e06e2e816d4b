//! Backup and restore of many users, compared with `tar | zstd | age` on the same checkpoint, and the effect of a
//! backup on requests.

mod archive;
mod place;
mod under_load;

use std::path::Path;
use std::time::Duration;

use anyhow::Context as _;
use bytes::Bytes;
use serde_json::Value;
use woad_tests::{Node, eventually};

use crate::lists::{idle, load};
use crate::load::{Rate, Rates};
use crate::machine::{memory_mib, reset_peak_memory};
use crate::report::{Report, Row};
use crate::scim::Provisioner;
use crate::world::{Cluster, START_WITHIN, ready_within};
use crate::{bench, peers};

use archive::Archive;
use place::Place;

/// The number of runs, alternating with the peer's. With many users, each takes several seconds.
const RUNS: usize = 3;
/// The time within which a single node rotates its cluster key.
const ROTATES_WITHIN: Duration = Duration::from_secs(30);

/// Alternating runs of Woad and of the archive tools.
struct Turns {
    people: u32,
    ours: Rates,
    theirs: Rates,
}

impl Turns {
    fn of(people: usize) -> anyhow::Result<Self> {
        Ok(Self { people: u32::try_from(people)?, ours: Rates::default(), theirs: Rates::default() })
    }

    /// Returns the statistics of a run that processed all users in the given time.
    fn rate(&self, took: Duration) -> Rate {
        let per_second = f64::from(self.people) / took.as_secs_f64();
        Rate { per_second, requests: self.people, took, p50: Duration::ZERO, p99: Duration::ZERO }
    }

    fn add(&mut self, ours: Duration, theirs: Option<Duration>) {
        self.ours.add(self.rate(ours));
        if let Some(theirs) = theirs {
            self.theirs.add(self.rate(theirs));
        }
    }

    fn row(&self, name: String) -> anyhow::Result<Row> {
        let ours = self.ours.middle()?;
        let row = Row::new(name, ours.per_second, "people/s").note(format!("{:.2} s", ours.took.as_secs_f64()));
        Ok(match self.theirs.middle() {
            Ok(theirs) => row.beside_figure(archive::NAME, theirs.per_second, self.ours.over(&self.theirs)?),
            // The archive tools are missing, which has already been reported.
            Err(_) => row,
        })
    }
}

/// Obtains a recovery bundle by rotating the cluster key, since each bundle is handed out only once.
async fn new_bundle(node: &Node, to: &Path) -> anyhow::Result<()> {
    let answer = node.admin.send("POST", "/v1/cluster/rotate-key", "", Bytes::new()).await?.expect(202)?.json()?;
    let bundle = answer.get("recovery_bundle").context("no recovery bundle")?;
    std::fs::write(to, bundle.to_string())?;
    let ended = async || {
        let status = node.status().await.ok()?;
        status.get("rotations").and_then(Value::as_array).filter(|under_way| under_way.is_empty()).map(drop)
    };
    eventually("the cluster key is replaced", ROTATES_WITHIN, ended).await.map(drop)
}

/// Runs all backup benchmarks with this many users on one node.
pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    bench::run(async |folder, _, report: &mut Report| {
        let mut cluster = Cluster::alone(folder).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        load(&provisioner.call([cluster.leader()?], &cluster)?, &provisioner, count).await?;
        let place = Place::new(folder)?;
        new_bundle(cluster.leader()?, &place.bundle).await?;
        place.create(cluster.leader()?)?;
        // Restore first, so that the node's database holds only the state, as a backup does, and not the log of the
        // initial load.
        restore(&mut cluster, &place).await?;
        idle(&cluster).await?;

        let archive = peers::find("age").map(|age| Archive::new(&age, folder)).transpose()?;
        backups(cluster.leader()?, &place, archive.as_ref(), count, report)?;
        under_load::run(&cluster, &place, report).await?;
        restores(&mut cluster, &place, archive.as_ref(), count, report).await?;
        cluster.processes.stop().await
    })
}

/// Restores the newest backup and returns how long the command took.
async fn restore(cluster: &mut Cluster, place: &Place) -> anyhow::Result<Duration> {
    let node = cluster.leader_mut()?;
    node.terminate().await?;
    let took = place.restore(node)?;
    node.start(None)?;
    ready_within(node, START_WITHIN).await?;
    Ok(took)
}

fn backups(
    node: &Node,
    place: &Place,
    archive: Option<&Archive>,
    count: usize,
    report: &mut Report,
) -> anyhow::Result<()> {
    let process = node.process()?;
    let (mut turns, mut copies) = (Turns::of(count)?, Turns::of(count)?);
    let (mut memory, mut sizes) = ((0.0, 0.0), String::new());
    for _ in 0..RUNS {
        reset_peak_memory(process)?;
        let before = memory_mib(process, "VmRSS")?;
        let made = place.create(node)?;
        let most = memory_mib(process, "VmHWM")?;
        if most - before > memory.1 - memory.0 {
            memory = (before, most);
        }
        let checkpoint = place::checkpoint(node)?;
        turns.add(made.took, archive.map(|archive| archive.pack(&checkpoint)).transpose()?);
        let mib = |bytes: u64| bytes >> 20;
        sizes = format!("{} MiB sealed, of {} MiB of state", mib(made.sealed_bytes), mib(made.plain_bytes));
        if let Some(archive) = archive {
            copies.add(archive.copy(&checkpoint)?, None);
            sizes = format!("{sizes}; the archive {} MiB", mib(archive.size()?));
        }
    }
    report.add(turns.row(format!("backup of {count} people into a folder, one node"))?.note(sizes));
    if archive.is_some() {
        report.add(copies.row("the limit: cp and sync of that checkpoint".to_owned())?);
    }
    let (before, most) = memory;
    let row = Row::new("memory of the node (RSS) during a backup, at most", most, "MiB");
    report.add(row.beside_text(&format!("before it {before:.0} MiB, ratio {:.2}", most / before)));
    Ok(())
}

async fn restores(
    cluster: &mut Cluster,
    place: &Place,
    archive: Option<&Archive>,
    count: usize,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut turns = Turns::of(count)?;
    for _ in 0..RUNS {
        let took = restore(cluster, place).await?;
        turns.add(took, archive.map(Archive::unpack).transpose()?);
    }
    report.add(turns.row(format!("restore of {count} people from a folder, until the node can start"))?);
    Ok(())
}
