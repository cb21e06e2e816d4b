//! Rotation of the cluster key and CA, expiry of all peer certificates, and recovery from the loss of a quorum.

use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::eventually;

use super::corruption::copy_dir;
use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};
use woad_tests::tools::run_line;

/// Short, but long enough for the nodes to renew their certificates in time.
const CERTIFICATE_LIFETIME: Duration = Duration::from_secs(15);
/// The time allowed for the nodes to renew expired certificates and reconnect.
const RENEWAL_TIMEOUT: Duration = Duration::from_secs(15);
/// A rotation waits for every member, and each member checks about once a second.
const ROTATION_TIMEOUT: Duration = Duration::from_secs(40);

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F48"],
        name: "the cluster key and the CA are rotated under load",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(rotate_key_and_ca(ctx))),
    },
    Scenario {
        fault_ids: &["F36"],
        name: "two of three nodes are lost for good, and the cluster is recovered from the third",
        profile: Profile::Full,
        setup: ClusterSetup::Dedicated,
        run: Ok(|ctx| Box::pin(recover_from_quorum_loss(ctx))),
    },
    Scenario {
        fault_ids: &["F47"],
        name: "all peer certificates expire while all nodes are paused",
        profile: Profile::Full,
        setup: ClusterSetup::Dedicated,
        run: Ok(|ctx| Box::pin(expire_all_certificates(ctx))),
    },
];

impl ScenarioRun {
    /// Registers the secrets of a recovery bundle, none of which may appear in a log.
    fn register_bundle_secrets(&self, response: &Value) {
        for part in ["/recovery_bundle/cluster_key", "/recovery_bundle/ca_private_key"] {
            self.fixture.cluster.register_secret(response.pointer(part).and_then(Value::as_str).unwrap_or_default());
        }
    }

    /// Returns `Some` if no rotation is in progress at the node.
    async fn poll_rotation_finished(&self, index: usize) -> Option<()> {
        let status = self.node(index).ok()?.status().await.ok()?;
        status.get("rotations")?.as_array()?.is_empty().then_some(())
    }

    /// Waits until no rotation is in progress at the node.
    async fn wait_for_rotation(&self, index: usize) -> Result<()> {
        eventually("the rotation has finished", ROTATION_TIMEOUT, async || self.poll_rotation_finished(index).await)
            .await
            .map(drop)
    }

    /// Starts a member of the previous incarnation with its old data. Checks that it does not become ready, and that
    /// `survivor` remains the only member of its cluster.
    pub(super) async fn check_old_member_excluded(&mut self, survivor: usize, old: usize) -> Result<()> {
        self.node_mut(old)?.start(None)?;
        self.run_for(Duration::from_secs(3)).await;
        let ready = self.node(old)?.admin.get("/readyz").await.is_ok_and(|response| response.status == 200);
        if ready {
            self.violations
                .push(Violation::new(invariant::FAIL_CLOSED, "a member of the previous incarnation is ready"));
        }
        let members = self.node(survivor)?.status().await?;
        ensure!(members.get("members").and_then(Value::as_array).is_some_and(|all| all.len() == 1), "{members}");
        if self.node_mut(old)?.is_running()? {
            self.node_mut(old)?.kill().await
        } else {
            self.node_mut(old)?.wait_for_exit().await.map(drop)
        }
    }
}

async fn rotate_key_and_ca(ctx: &mut ScenarioRun) -> Result<()> {
    for operation in ["rotate-key", "rotate-ca"] {
        let index = ctx.fixture.follower().await?;
        let start = Instant::now();
        let response =
            ctx.node(index)?.admin.post_empty(&format!("/v1/cluster/{operation}")).await?.expect_status(202)?.json()?;
        ctx.register_bundle_secrets(&response);
        ctx.record_activations(1);
        for index in ctx.fixture.running_nodes() {
            ctx.wait_for_rotation(index).await.or_violation(invariant::ROTATION_WITHOUT_OUTAGE, operation)?;
        }
        let running = ctx.fixture.running_nodes();
        let gap = ctx.longest_write_gap(&running, start);
        ctx.add_note(format!("{operation} took {:.2?}; longest gap between writes: {gap:.2?}", start.elapsed()));
        if gap > super::kills::MAX_WRITE_GAP {
            ctx.violations.push(Violation::new(
                invariant::ROTATION_WITHOUT_OUTAGE,
                format!("no write for {gap:?} during {operation}"),
            ));
        }
        ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after a rotation")?;
    }
    // A node must be able to start with the rotated key and CA.
    let index = ctx.fixture.follower().await?;
    ctx.node_mut(index)?.terminate().await?;
    ctx.restart_node(index).await
}

/// Pauses all nodes until every peer certificate has expired, so that no node can renew one in time.
async fn expire_all_certificates(ctx: &mut ScenarioRun) -> Result<()> {
    let running = ctx.fixture.running_nodes();
    for index in &running {
        let lifetime = ("WOAD_NODE_DEBUG_CERTIFICATE_LIFE".to_owned(), format!("{}s", CERTIFICATE_LIFETIME.as_secs()));
        ctx.node_mut(*index)?.terminate().await?;
        ctx.node_mut(*index)?.spec.environment.push(lifetime);
        ctx.restart_node(*index).await?;
    }
    // The new CA's certificates are the first ones with the short lifetime.
    let follower = ctx.fixture.follower().await?;
    let response = ctx.node(follower)?.admin.post_empty("/v1/cluster/rotate-ca").await?;
    ctx.register_bundle_secrets(&response.expect_status(202)?.json()?);
    for index in &running {
        ctx.wait_for_rotation(*index).await.or_violation(invariant::ROTATION_WITHOUT_OUTAGE, "rotate-ca")?;
    }
    let mut remaining_secs = 0.0_f64;
    for index in &running {
        remaining_secs = remaining_secs.max(ctx.read_metric(*index, "woad_peer_certificate_expiry_seconds").await?);
        ctx.node(*index)?.pause()?;
    }
    ctx.run_for(CERTIFICATE_LIFETIME + Duration::from_secs(1)).await;
    ctx.record_activations(usize::from(remaining_secs > 0.0 && remaining_secs <= CERTIFICATE_LIFETIME.as_secs_f64()));
    let since = Instant::now();
    for index in &running {
        run_line(&format!("ip netns exec node{} ss -K -t -H dst 10.77.0.0/28", index + 1))?;
        ctx.node(*index)?.resume()?;
    }
    for index in &running {
        let node = ctx.node(*index)?;
        let poll = async || node.admin.get("/readyz").await.ok().filter(|response| response.status == 200).map(drop);
        eventually("the node is ready again", RENEWAL_TIMEOUT, poll)
            .await
            .or_violation(invariant::PEER_CERTIFICATE_EXPIRY, "renewing certificates without a restart")?;
    }
    ctx.add_note(format!("all nodes ready {:.2?} after they resumed", since.elapsed()));
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "with new certificates").map(drop)
}

async fn recover_from_quorum_loss(ctx: &mut ScenarioRun) -> Result<()> {
    // Make sure that the survivor has every acknowledged write: anything it lacked would be lost for good.
    ctx.stop_traffic().await;
    ctx.check_replicas_equal().await?;
    let survivor = ctx.fixture.follower().await?;
    let lost_nodes = ctx.other_nodes(survivor);
    let status = ctx.node(survivor)?.status().await?;
    let cluster = status.get("cluster_id").and_then(Value::as_str).context("no cluster ID")?.to_owned();
    for index in &lost_nodes {
        ctx.node_mut(*index)?.kill().await?;
    }
    ctx.node_mut(survivor)?.terminate().await?;
    let old = *lost_nodes.first().context("no other node")?;
    let saved_dir = ctx.testbed.dir().join("kept");
    copy_dir(&ctx.node(old)?.data_dir(), &saved_dir)?;
    let bundle = ctx.testbed.dir().join("bundle.json");
    let output = ctx.node(survivor)?.run_command(&[
        "recover",
        "--yes",
        &cluster,
        "--keep-tokens",
        "--bundle",
        &bundle.to_string_lossy(),
    ])?;
    ensure!(output.status.success(), "recover: {}: {}", output.status, String::from_utf8_lossy(&output.stderr));
    ctx.register_bundle_secrets(
        &serde_json::json!({"recovery_bundle": serde_json::from_slice::<Value>(&fs::read(&bundle)?)?}),
    );
    ctx.fixture.monitor.reset();
    ctx.record_activations(1);
    ctx.restart_node(survivor).await?;
    ctx.check_old_member_excluded(survivor, old).await?;
    fs::remove_dir_all(&saved_dir)?;
    for index in lost_nodes {
        ctx.wipe_data_dir(index)?;
        ctx.fixture
            .cluster
            .join(index)
            .await
            .or_violation(invariant::RECOVERY_IN_TIME, "joining the recovered cluster")?;
    }
    ctx.fixture.monitor.reset();
    Ok(())
}
