//! Rotation of the cluster key and CA, expiry of all peer certificates, and recovery from the loss of a quorum.

use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::eventually;

use super::damaged::copy;
use crate::act::Act;
use crate::cli::Profile;
use crate::scenario::Row;
use crate::verdict::{Must as _, Violation};
use crate::world::Stage;
use woad_tests::tools::line;

/// Short, but long enough for the nodes to renew their certificates in time.
const CERTIFICATE_LIFE: Duration = Duration::from_secs(15);
/// The time allowed for the nodes to renew expired certificates and reconnect.
const RENEWS: Duration = Duration::from_secs(15);
/// A rotation waits for every member, and each member checks about once a second.
const ROTATES: Duration = Duration::from_secs(40);

pub(super) const ROWS: &[Row] = &[
    Row {
        ids: &["F48"],
        name: "the cluster key and the CA are rotated under load",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(rotation(act))),
    },
    Row {
        ids: &["F36"],
        name: "two of three nodes are lost for good, and the cluster is recovered from the third",
        profile: Profile::Full,
        stage: Stage::Alone,
        play: Ok(|act| Box::pin(lost_quorum(act))),
    },
    Row {
        ids: &["F47"],
        name: "all peer certificates expire while all nodes are paused",
        profile: Profile::Full,
        stage: Stage::Alone,
        play: Ok(|act| Box::pin(all_expired(act))),
    },
];

impl Act {
    /// Registers the secrets of a recovery bundle, none of which may appear in a log.
    fn keep_secret(&self, answer: &Value) {
        for part in ["/recovery_bundle/cluster_key", "/recovery_bundle/ca_private_key"] {
            self.world.cluster.secret(answer.pointer(part).and_then(Value::as_str).unwrap_or_default());
        }
    }

    /// Returns `Some` if no rotation is in progress at the node.
    async fn rotated(&self, place: usize) -> Option<()> {
        let status = self.node(place).ok()?.status().await.ok()?;
        status.get("rotations")?.as_array()?.is_empty().then_some(())
    }

    /// Waits until no rotation is in progress at the node.
    async fn ends_rotation(&self, place: usize) -> Result<()> {
        eventually("the rotation has finished", ROTATES, async || self.rotated(place).await).await.map(drop)
    }

    /// Starts a member of the previous incarnation with its old data. Checks that it does not become ready, and that
    /// `only` remains the only member of its cluster.
    pub(super) async fn stays_alone(&mut self, only: usize, old: usize) -> Result<()> {
        self.node_mut(old)?.start(None)?;
        self.hold(Duration::from_secs(3)).await;
        let ready = self.node(old)?.admin.get("/readyz").await.is_ok_and(|answer| answer.status == 200);
        if ready {
            self.found.push(Violation::new("I15", "a member of the previous incarnation is ready"));
        }
        let members = self.node(only)?.status().await?;
        ensure!(members.get("members").and_then(Value::as_array).is_some_and(|all| all.len() == 1), "{members}");
        if self.node_mut(old)?.runs()? {
            self.node_mut(old)?.kill().await
        } else {
            self.node_mut(old)?.exited().await.map(drop)
        }
    }
}

async fn rotation(act: &mut Act) -> Result<()> {
    for what in ["rotate-key", "rotate-ca"] {
        let place = act.world.follower().await?;
        let start = Instant::now();
        let answer = act.node(place)?.admin.order(&format!("/v1/cluster/{what}")).await?.expect(202)?.json()?;
        act.keep_secret(&answer);
        act.activated(1);
        for place in act.world.running() {
            act.ends_rotation(place).await.must("F48", what)?;
        }
        let running = act.world.running();
        let gap = act.gap(&running, start);
        act.note(format!("{what} took {:.2?}; longest gap between writes: {gap:.2?}", start.elapsed()));
        if gap > super::killed::WRITES_RESUME {
            act.found.push(Violation::new("F48", format!("no write for {gap:?} during {what}")));
        }
        act.flows().await.must("I14", "after a rotation")?;
    }
    // A node must be able to start with the rotated key and CA.
    let place = act.world.follower().await?;
    act.node_mut(place)?.terminate().await?;
    act.restart(place).await
}

/// Pauses all nodes until every peer certificate has expired, so that no node can renew one in time.
async fn all_expired(act: &mut Act) -> Result<()> {
    let places = act.world.running();
    for place in &places {
        let life = ("WOAD_NODE_DEBUG_CERTIFICATE_LIFE".to_owned(), format!("{}s", CERTIFICATE_LIFE.as_secs()));
        act.node_mut(*place)?.terminate().await?;
        act.node_mut(*place)?.site.environment.push(life);
        act.restart(*place).await?;
    }
    // The new CA's certificates are the first ones with the short lifetime.
    let asked = act.world.follower().await?;
    let answer = act.node(asked)?.admin.order("/v1/cluster/rotate-ca").await?;
    act.keep_secret(&answer.expect(202)?.json()?);
    for place in &places {
        act.ends_rotation(*place).await.must("F47", "rotate-ca")?;
    }
    let mut left = 0.0_f64;
    for place in &places {
        left = left.max(act.metric(*place, "woad_peer_certificate_expiry_seconds").await?);
        act.node(*place)?.pause()?;
    }
    act.hold(CERTIFICATE_LIFE + Duration::from_secs(1)).await;
    act.activated(usize::from(left > 0.0 && left <= CERTIFICATE_LIFE.as_secs_f64()));
    let since = Instant::now();
    for place in &places {
        line(&format!("ip netns exec node{} ss -K -t -H dst 10.77.0.0/28", place + 1))?;
        act.node(*place)?.wake()?;
    }
    for place in &places {
        let node = act.node(*place)?;
        let look = async || node.admin.get("/readyz").await.ok().filter(|answer| answer.status == 200).map(drop);
        eventually("the node is ready again", RENEWS, look).await.must("F47", "renewing certificates without a restart")?;
    }
    act.note(format!("all nodes ready {:.2?} after they resumed", since.elapsed()));
    act.flows().await.must("I14", "with new certificates").map(drop)
}

async fn lost_quorum(act: &mut Act) -> Result<()> {
    // Make sure that the survivor has every acknowledged write: anything it lacked would be lost for good.
    act.pause_traffic().await;
    act.agrees().await?;
    let survivor = act.world.follower().await?;
    let gone = act.others(survivor);
    let status = act.node(survivor)?.status().await?;
    let cluster = status.get("cluster_id").and_then(Value::as_str).context("no cluster ID")?.to_owned();
    for place in &gone {
        act.node_mut(*place)?.kill().await?;
    }
    act.node_mut(survivor)?.terminate().await?;
    let old = *gone.first().context("no other node")?;
    let kept = act.field.folder().join("kept");
    copy(&act.node(old)?.data(), &kept)?;
    let bundle = act.field.folder().join("bundle.json");
    let done = act.node(survivor)?.run(&[
        "recover",
        "--yes",
        &cluster,
        "--keep-tokens",
        "--bundle",
        &bundle.to_string_lossy(),
    ])?;
    ensure!(done.status.success(), "recover: {}: {}", done.status, String::from_utf8_lossy(&done.stderr));
    act.keep_secret(&serde_json::json!({"recovery_bundle": serde_json::from_slice::<Value>(&fs::read(&bundle)?)?}));
    act.world.monitor.forget();
    act.activated(1);
    act.restart(survivor).await?;
    act.stays_alone(survivor, old).await?;
    fs::remove_dir_all(&kept)?;
    for place in gone {
        act.wipe(place)?;
        act.world.cluster.join(place).await.must("I14", "joining the recovered cluster")?;
    }
    act.world.monitor.forget();
    Ok(())
}
