//! Faults injected by a proxy between the members: traffic that is delayed, dropped, or modified in a way that TLS does
//! not detect.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use serde_json::json;
use woad_tests::{Realm, eventually};

use crate::act::Act;
use crate::agreement;
use crate::cli::Profile;
use crate::scenario::Row;
use crate::verdict::{Must as _, Violation};
use crate::world::Stage;

pub(super) const ROWS: &[Row] = &[
    Row {
        ids: &["F16"],
        name: "all traffic between nodes is delayed by 40 to 120 ms",
        profile: Profile::Full,
        stage: Stage::Between,
        play: Ok(|act| Box::pin(delay(act))),
    },
    Row {
        ids: &["F19"],
        name: "the leader's responses are dropped, and their connections closed",
        profile: Profile::Full,
        stage: Stage::Between,
        play: Ok(|act| Box::pin(swallowed(act))),
    },
    Row {
        ids: &["F31"],
        name: "a byte of a snapshot is changed in transit",
        profile: Profile::Full,
        stage: Stage::Between,
        play: Ok(|act| Box::pin(changed(act))),
    },
];

/// A marker in the name of a client that the workload never changes.
const NAME: &str = "never written twice";
/// The sender of a snapshot logs this when the receiver finds a wrong checksum (raft-store/src/machine/stream.rs).
const CHECKSUM_ERROR: &str = "a run is damaged";
/// Time for a snapshot to reach a follower that has just resumed.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(30);

async fn delay(act: &mut Act) -> Result<()> {
    let term = act.world.monitor.term();
    let start = Instant::now();
    for middle in &act.world.middles {
        middle.hold(Duration::from_millis(80));
    }
    act.activated(1);
    act.hold(Duration::from_secs(6)).await;
    let grown = act.world.monitor.term() - term;
    let writes = act.book().open().acknowledged.iter().filter(|at| **at > start).count();
    act.note(format!("{writes} writes in 6 s, {grown} new terms"));
    if grown > 0 || writes == 0 {
        act.found.push(Violation::new("I14", format!("80 ms of delay resulted in {grown} new terms and {writes} writes")));
    }
    for middle in &act.world.middles {
        middle.hold(Duration::ZERO);
    }
    act.flows().await.must("I14", "after the delay").map(drop)
}

async fn swallowed(act: &mut Act) -> Result<()> {
    let leader = act.world.leader().await?;
    let before = act.dedup_hits().await;
    for _ in 0..3 {
        let middle = act.world.middles.get(leader).context("no proxy in front of the node")?;
        middle.swallow(true);
        act.hold(Duration::from_millis(600)).await;
        let middle = act.world.middles.get(leader).context("no proxy in front of the node")?;
        let count = middle.swallowed();
        middle.swallow(false);
        act.activated(usize::from(count > 0));
        act.flows().await.must("I14", "after responses were lost")?;
    }
    let hits = act.dedup_hits().await - before;
    act.note(format!("{hits} attempts arrived twice and were applied once"));
    Ok(())
}

async fn changed(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    // The client's name is never written again, so it appears in snapshots but in no log entry that is still in flight.
    let mut unchanged = Realm::client_body(&format!("unchanged-{}", act.parties().run));
    if let Some(name) = unchanged.pointer_mut("/client/client_name") {
        // A frame boundary can split only one of the two copies.
        *name = json!(format!("{NAME}, {NAME}"));
    }
    act.world.realm.client_of(&act.node(follower)?.admin, &unchanged).await.must("F31", "creating a client")?;
    let before = act.metric(follower, "woad_snapshot_installs_total").await?;
    act.fall_behind(follower).await?;
    let middle = act.world.middles.get(follower).context("no proxy in front of the node")?;
    // Only the checksum reveals a changed value. Every transfer is corrupted, because the first ones to arrive may be those
    // that the leader abandoned while the follower was paused.
    middle.corrupt(NAME.as_bytes());
    act.node(follower)?.wake()?;
    let outcome = async || {
        if act.metric(follower, "woad_snapshot_installs_total").await.ok()? > before {
            return Some(false);
        }
        act.world.cluster.nodes.iter().any(|node| node.log().contains(CHECKSUM_ERROR)).then_some(true)
    };
    let outcome = eventually("a snapshot is rejected or installed", TRANSFER_TIMEOUT, outcome).await;
    let (is_rejected, _) = outcome.must("I14", "catching up by snapshot")?;
    if !is_rejected {
        // If the replicas are equal, the corruption missed and the scenario was not exercised.
        return act.agrees().await;
    }
    middle.stop_corrupting();
    act.note("a corrupted snapshot was rejected".to_owned());
    act.installed(follower, before).await?;
    // A corrupted byte that got through would show in this comparison, not in the data that the scenario wrote itself.
    act.agrees().await?;
    act.flows().await.must("I14", "after the snapshot is installed").map(drop)
}

impl Act {
    /// I12: checks that all replicas are equal at one log index, during a scenario and under load.
    pub(crate) async fn agrees(&mut self) -> Result<()> {
        let place = self.world.leader().await?;
        agreement::equal(self.node(place)?).await.must("I12", "digests")
    }

    /// Returns the number of duplicate attempts detected, summed over all nodes.
    pub(crate) async fn dedup_hits(&mut self) -> f64 {
        let mut sum = 0.0;
        for place in self.world.running() {
            sum += self.metric(place, "woad_dedup_hits_total").await.unwrap_or_default();
        }
        sum
    }
}
