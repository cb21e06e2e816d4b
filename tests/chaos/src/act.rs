//! One run of a scenario from the fault matrix: the workload runs, a fault is injected and removed, and all data is
//! read back.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use http::Method;
use serde_json::Value;
use woad_tests::{Node, eventually};

use crate::field::Field;
use crate::oracle::{linearizable, single_use, unavailable, unique};
use crate::readback::{self, Owed};
use crate::traffic::{Book, Parties, Traffic};
use crate::verdict::{Must as _, Violation};
use crate::world::World;

/// Number of writes that must be acknowledged before a fault is meaningful.
const UNDER_WAY: usize = 25;
/// The timeout for those writes. A healthy cluster acknowledges them far sooner.
const FLOWS: Duration = Duration::from_secs(20);
/// I14: the cluster recovers within this time after the last fault, on a machine that is not overloaded.
const HEALS: Duration = Duration::from_secs(10);
/// Number of runnable tasks per core above which the machine counts as overloaded by other work. Timings then say
/// little about Woad.
const OVERLOADED: f64 = 2.5;

/// Returns how long a cluster may take to recover: 10 s, or twice that if the machine is overloaded.
pub(crate) fn heals() -> Duration {
    let load = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    let load = load.split(' ').next().and_then(|load| load.parse::<f64>().ok()).unwrap_or_default();
    let cores = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
    if load > OVERLOADED * f64::from(u32::try_from(cores).unwrap_or(1)) { HEALS * 2 } else { HEALS }
}

/// The measurements of one scenario.
#[derive(Clone, Debug, Default)]
pub(crate) struct Figures {
    /// How many times the fault was active.
    pub(crate) activated: usize,
    /// The number of acknowledged writes.
    pub(crate) acknowledged: usize,
    /// The number of acknowledged writes that were missing on some node at the end.
    pub(crate) lost: usize,
    /// The number of operations of all kinds.
    pub(crate) operations: usize,
    /// The number of operations with an unknown outcome.
    pub(crate) unknown: usize,
    /// The number of histories of contended keys that were checked.
    pub(crate) histories: usize,
    /// The kind of each single-use credential that was presented several times and accepted.
    pub(crate) taken: Vec<single_use::Kind>,
    /// The longest time without an acknowledged write.
    pub(crate) unavailable: Duration,
    /// The time from the end of the last fault until the cluster had recovered.
    pub(crate) healed: Duration,
    /// Further measurements, as text.
    pub(crate) notes: Vec<String>,
}

/// A running scenario: its cluster, its workload and its results.
pub(crate) struct Act {
    pub(crate) field: Arc<Field>,
    pub(crate) world: World,
    pub(crate) figures: Figures,
    pub(crate) found: Vec<Violation>,
    /// The nodes that are expected to be out of the cluster at the end.
    pub(crate) gone: BTreeSet<usize>,
    /// When the fault ended, if the scenario continues after that. The recovery time is measured from here.
    pub(crate) fault_ended: Option<Instant>,
    traffic: Traffic,
    began: Instant,
}

impl Act {
    /// Starts the workload, and waits until writes are being acknowledged.
    pub(crate) async fn begin(field: Arc<Field>, mut world: World) -> Result<Self> {
        let traffic = Traffic::start(world.parties()?);
        let (figures, found, gone) = (Figures::default(), Vec::new(), BTreeSet::new());
        let mut act = Self { field, world, figures, found, gone, fault_ended: None, traffic, began: Instant::now() };
        act.flows().await.context("before the fault")?;
        act.began = Instant::now();
        Ok(act)
    }

    /// Returns the operations recorded so far.
    pub(crate) fn book(&self) -> &Book {
        &self.traffic.book
    }

    /// Returns the participants of the workload.
    pub(crate) fn parties(&self) -> Arc<Parties> {
        Arc::clone(&self.traffic.parties)
    }

    /// Returns a node.
    pub(crate) fn node(&self, place: usize) -> Result<&Node> {
        self.world.node(place)
    }

    /// Returns a node mutably, to start or stop it.
    pub(crate) fn node_mut(&mut self, place: usize) -> Result<&mut Node> {
        self.world.cluster.node_mut(place)
    }

    /// Records that the fault was active.
    pub(crate) fn activated(&mut self, times: usize) {
        self.figures.activated += times;
    }

    /// Adds a note that is printed with the scenario's result.
    pub(crate) fn note(&mut self, text: String) {
        self.figures.notes.push(text);
    }

    /// Waits until more writes have been acknowledged.
    pub(crate) async fn flows(&self) -> Result<Duration> {
        let goal = self.traffic.acknowledged() + UNDER_WAY;
        let look = async || (self.traffic.acknowledged() >= goal).then_some(());
        Ok(eventually("writes are acknowledged", FLOWS, look).await?.1)
    }

    /// Lets the workload run for the given time.
    pub(crate) async fn hold(&self, long: Duration) {
        tokio::time::sleep(long).await;
    }

    /// Returns the longest time without an acknowledged write on these nodes since the given instant.
    pub(crate) fn gap(&self, places: &[usize], since: Instant) -> Duration {
        let book = self.traffic.book.open();
        let moments: Vec<Instant> =
            book.at.iter().filter(|(place, _)| places.contains(place)).flat_map(|(_, at)| at.iter().copied()).collect();
        unavailable::longest(&moments, since, Instant::now())
    }

    /// Returns the results of the token requests on these nodes that started since the given instant: the number that
    /// succeeded, and the statuses of the others.
    pub(crate) fn issues(&self, places: &[usize], since: Instant) -> (usize, Vec<u16>) {
        let book = self.traffic.book.open();
        let asked = book.issues.iter().filter(|asked| places.contains(&asked.node) && asked.span.start >= since);
        let (given, failed): (Vec<u16>, Vec<u16>) = asked.map(|asked| asked.status).partition(|status| *status == 200);
        (given.len(), failed)
    }

    /// Ends all faults, and verifies that the cluster recovers and that all acknowledged data is present.
    pub(crate) async fn settle(&mut self) -> Result<()> {
        self.field.heal()?;
        let over = self.fault_ended.unwrap_or_else(Instant::now);
        let whole = self.whole(over + heals()).await;
        self.figures.healed = over.elapsed();
        self.traffic.stop().await;
        whole.must("I14", "after the fault")?;
        self.judge();
        let owed = Owed::of(&mut self.book().open());
        self.figures.lost =
            readback::read(&self.traffic.parties, &owed, &mut self.found).await.must("I14", "reading back")?;
        let names: Vec<String> = self.book().open().names.keys().cloned().collect();
        self.world.names.extend(names);
        Ok(())
    }

    /// I14: waits until every node is ready, accepts a write and reads the other nodes' writes.
    async fn whole(&mut self, until: Instant) -> Result<()> {
        let places: Vec<usize> = self.world.running().into_iter().filter(|place| !self.gone.contains(place)).collect();
        for place in &places {
            let node = self.world.node(*place)?;
            let look = async || node.admin.get("/readyz").await.ok().filter(|answer| answer.status == 200).map(drop);
            eventually(&format!("node {} is ready", place + 1), until.saturating_duration_since(Instant::now()), look)
                .await?;
        }
        let fresh = places.iter().map(|place| fresh_at(&self.traffic, *place, &places, until));
        try_join_all(fresh).await?;
        Ok(())
    }

    /// Stops the workload. Its records are checked later.
    pub(crate) async fn pause_traffic(&mut self) {
        self.traffic.stop().await;
    }

    /// Stops the workload, and returns the cluster.
    pub(crate) async fn into_world(mut self) -> World {
        self.traffic.stop().await;
        self.world
    }

    /// Runs the oracles on the recorded operations.
    fn judge(&mut self) {
        self.found.extend(self.world.monitor.found());
        let book = Arc::clone(&self.traffic.book);
        let mut book = book.open();
        self.found.append(&mut book.found);
        self.found.extend(book.lives.iter().enumerate().filter_map(|(name, life)| life.check(name)));
        self.found.extend(book.presented.values().filter_map(single_use::Presented::check));
        self.found.extend(book.suspensions.iter().filter_map(super::oracle::suspension::Suspension::check));
        self.found.extend(unique::check(&book.names));
        self.found.extend(book.registers.iter().filter_map(|(name, accesses)| linearizable::check(name, accesses)));
        let contended = book.presented.values().filter(|presented| presented.contended()).count();
        self.figures.histories = book.registers.len() + contended + book.suspensions.len();
        let taken = book.presented.values().filter(|presented| presented.contended() && presented.was_taken());
        self.figures.taken = taken.map(|presented| presented.kind).collect();
        self.figures.operations = book.operations;
        self.figures.unknown = book.unknown;
        self.figures.acknowledged = book.acknowledged.len();
        self.figures.unavailable = unavailable::longest(&book.acknowledged, self.began, Instant::now());
    }
}

/// Writes on one node, and checks that every node reads the write.
async fn fresh_at(traffic: &Traffic, place: usize, places: &[usize], until: Instant) -> Result<()> {
    let (parties, book) = (&traffic.parties, &traffic.book);
    let here = parties.places.iter().find(|it| it.number == place).context("unknown node")?;
    let mut number = 0;
    let write = async || {
        number += 1;
        let name = format!("fresh{}-{place}-{number}", parties.run);
        book.open().names.entry(name.clone()).or_default();
        let body = crate::traffic::person(&name, "fresh");
        let answer = here.scim.send(Method::POST, "/Users", Some(&body)).await.ok()?.expect(201).ok()?;
        answer.json().ok()?.get("id").and_then(Value::as_str).map(str::to_owned)
    };
    let limit = until.saturating_duration_since(Instant::now());
    let (id, _) = eventually(&format!("node {} accepts a write", place + 1), limit, write).await?;
    for there in parties.places.iter().filter(|it| places.contains(&it.number)) {
        let read = async || {
            let answer = there.scim.send(Method::GET, &format!("/Users/{id}"), None).await.ok()?;
            (answer.status < 500).then_some(answer.status)
        };
        let limit = until.saturating_duration_since(Instant::now());
        let (status, _) = eventually(&format!("node {} reads", there.number + 1), limit, read).await?;
        ensure!(status == 200, "node {} responds with {status} for a user that was just created", there.number + 1);
    }
    Ok(())
}
