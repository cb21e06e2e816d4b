//! Clock jumps and clock drift, injected by running one node's wall clock under libfaketime.

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use woad_tests::{FalseClock, eventually};

use crate::act::Act;
use crate::cli::Profile;
use crate::scenario::Row;
use crate::verdict::{Must as _, Violation};
use crate::world::Stage;
use woad_tests::tools::line;

/// Longer than the lifetime of any token in the workload: a node that trusted this clock would consider the records
/// expired.
const ON: i64 = 3 * 3600;
/// Peer certificates are backdated by more than this.
const BACK: i64 = -3600;
/// Past the expiry of every peer certificate, but not of the CA certificate.
const ENDED: i64 = 120 * 86_400;
/// The time allowed for a node to reconnect to its peers.
const BACK_IN: Duration = Duration::from_secs(10);

pub(super) const ROWS: &[Row] = &[
    Row {
        ids: &["F37"],
        name: "a follower's clock jumps three hours forward, then one hour back",
        profile: Profile::Quick,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(jumps(act, false))),
    },
    Row {
        ids: &["F38"],
        name: "the leader's clock jumps three hours forward, then one hour back",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(jumps(act, true))),
    },
    Row {
        ids: &["F39"],
        name: "a follower's clock drifts by 5 %",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(drifts(act))),
    },
    Row {
        ids: &["F47"],
        name: "one node considers all peer certificates expired",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(expired(act))),
    },
];

/// Advances one node's clock until it considers all peer certificates expired, including its own.
async fn expired(act: &mut Act) -> Result<()> {
    let place = act.world.follower().await?;
    let file = act.behind_false_clock(place).await?;
    fs::write(&file, format!("+{ENDED}\n"))?;
    // Certificates are only checked when a connection is established.
    let others = act.others(place);
    for _ in 0..6 {
        for node in std::iter::once(place).chain(others.clone()) {
            line(&format!("ip netns exec node{} ss -K -t -H dst 10.77.0.0/28", node + 1))?;
        }
        act.hold(Duration::from_millis(500)).await;
    }
    act.flows().await.must("I14", "at the other nodes")?;
    let ready = act.node(place)?.admin.get("/readyz").await.is_ok_and(|answer| answer.status == 200);
    act.activated(usize::from(act.offset(place).await.abs() > 1e6 || !ready));
    if ready {
        act.found.push(Violation::new("F47", "a node that considers all certificates expired is ready"));
    }
    fs::write(&file, "+0\n")?;
    let node = act.node(place)?;
    let look = async || node.admin.get("/readyz").await.ok().filter(|answer| answer.status == 200).map(drop);
    let back = eventually("the node is ready again", BACK_IN, look).await.must("F47", "with the correct clock, without a restart")?;
    act.note(format!("ready {:.2?} after its clock was corrected", back.1));
    act.behind_true_clock(place).await
}

impl Act {
    /// Restarts a node with a fake clock. Returns the file that sets the clock's offset.
    async fn behind_false_clock(&mut self, place: usize) -> Result<PathBuf> {
        let file = self.field.folder().join(format!("clock-{place}"));
        fs::write(&file, "+0\n")?;
        self.node_mut(place)?.terminate().await?;
        let faked = self.node_mut(place)?.site.behind_false_clock(&FalseClock::OfFile(file.clone()));
        ensure!(faked, "libfaketime is missing");
        self.restart(place).await?;
        Ok(file)
    }

    /// Restarts a node with the machine's real clock.
    async fn behind_true_clock(&mut self, place: usize) -> Result<()> {
        self.node_mut(place)?.site.behind_true_clock();
        self.node_mut(place)?.terminate().await?;
        self.restart(place).await
    }

    /// Returns the offset, in seconds, that the node measures between its clock and the voters' median.
    async fn offset(&self, place: usize) -> f64 {
        self.metric(place, "woad_clock_offset_seconds").await.unwrap_or_default()
    }

    /// I20: checks that a new token is active at every node, whatever the node's clock says, and that cluster time has
    /// not jumped.
    async fn judged_by_cluster_time(&mut self, before_ms: u64, allowed: Duration) -> Result<()> {
        let parties = self.parties();
        let giver = parties.places.first().context("no node is running")?;
        let token = giver.https.token(&parties.client).await.must("I20", "requesting a token")?;
        for place in &parties.places {
            let answer = place.https.introspect(&parties.client, &token).await.must("I20", "introspection")?;
            if answer.active() == Some(false) {
                let seen = format!("node {} reports a new token as inactive", place.number + 1);
                self.found.push(Violation::new("I20", seen));
            }
            let now = self.node(place.number)?.figure("clock_ms").await?;
            let limit = before_ms + u64::try_from(allowed.as_millis())?;
            if now < before_ms || now > limit {
                let seen = format!("cluster time at node {} went from {before_ms} to {now}", place.number + 1);
                self.found.push(Violation::new("I20", seen));
            }
        }
        Ok(())
    }
}

async fn jumps(act: &mut Act, leading: bool) -> Result<()> {
    let place = act.world.follower().await?;
    let file = act.behind_false_clock(place).await?;
    if leading {
        let id = act.node(place)?.figure("node").await?;
        let answer = act.node(place)?.admin.post("/v1/cluster/transfer", &serde_json::json!({"to": id})).await?;
        answer.expect(200).must("I14", "transferring leadership to the node")?;
    }
    for offset in [ON, BACK] {
        let before = act.node(place)?.figure("clock_ms").await?;
        fs::write(&file, format!("{offset:+}\n"))?;
        act.hold(Duration::from_millis(2500)).await;
        let seen = act.offset(place).await;
        act.note(format!("the node measures a clock offset of {seen:+.0} s"));
        act.activated(usize::from(seen.abs() > 1800.0));
        act.judged_by_cluster_time(before, Duration::from_secs(60)).await?;
        let ready = act.node(place)?.admin.get("/readyz").await.is_ok_and(|answer| answer.status == 200);
        if ready && seen.abs() > 1800.0 {
            act.found.push(Violation::new("I20", "a node whose clock is off by hours is ready"));
        }
        fs::write(&file, "+0\n")?;
        act.hold(Duration::from_millis(1200)).await;
    }
    act.behind_true_clock(place).await
}

async fn drifts(act: &mut Act) -> Result<()> {
    let place = act.world.follower().await?;
    let file = act.behind_false_clock(place).await?;
    let before = act.node(place)?.figure("clock_ms").await?;
    for step in 1..=40 {
        fs::write(&file, format!("+{:.3}\n", f64::from(step) * 0.05 * 0.2))?;
        act.hold(Duration::from_millis(200)).await;
    }
    act.activated(usize::from(act.offset(place).await > 0.2));
    act.judged_by_cluster_time(before, Duration::from_secs(60)).await?;
    act.behind_true_clock(place).await
}
