//! A read replica behind 300 ms of round trip, with a client that accepts older state. The workload also uses the
//! replica, with clients that do not, so the usual oracles check that those never get a stale answer.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join;
use serde_json::Value;
use woad_tests::{Client, HttpsEndpoint, eventually};

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::testbed::distant_link::{self, REPLICA};
use crate::verdict::OrViolation as _;

pub(super) const SCENARIOS: &[Scenario] = &[Scenario {
    fault_ids: &["F62"],
    name: "a read replica is 300 ms of round trip away, and is then cut off",
    profile: Profile::Full,
    setup: ClusterSetup::DistantReplica,
    run: Ok(|ctx| Box::pin(distant_replica(ctx))),
}];

/// The age of the state that the tolerant client accepts.
const MAX_STALENESS: Duration = Duration::from_secs(5);
/// How long the replica must stay ready and healthy under the workload.
const OBSERVATION: Duration = Duration::from_secs(8);
/// The time allowed for the replica to reconnect and catch up.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The number of requests with which the replica's waits for the leader are counted.
const COUNTED_REQUESTS: u32 = 100;

/// The endpoints and clients of the scenario.
struct Callers {
    voter: HttpsEndpoint,
    replica: HttpsEndpoint,
    /// A client without a maximum staleness.
    strict: Client,
    /// A client that accepts [`MAX_STALENESS`].
    tolerant: Client,
}

impl Callers {
    /// Obtains a token from a voter, and checks that the replica reports it as active immediately.
    async fn obtain_active_token(&self) -> Result<String> {
        let token = self.voter.obtain_token(&self.strict).await?;
        let response = self.replica.introspect(&self.tolerant, &token).await?;
        ensure!(response.active() == Some(true), "a new token got {} {}", response.status, response.body);
        Ok(token)
    }

    /// Revokes a token at a voter, and returns when that was acknowledged.
    async fn revoke(&self, token: &str) -> Result<Instant> {
        self.voter.revoke(&self.strict, token).await?.expect_status(200)?;
        Ok(Instant::now())
    }

    /// Introspects a token as the tolerant client, up to the first request that is sent after `limit`. Returns how
    /// often it was active before, and the last answer, which is `None` for a 503.
    async fn poll_until(&self, token: &str, limit: Instant) -> Result<(usize, Option<bool>)> {
        let mut active_count = 0;
        loop {
            let is_last = Instant::now() > limit;
            let response = self.replica.introspect(&self.tolerant, token).await?;
            let answer = response.active();
            ensure!(answer.is_some() || response.status == 503, "{} {}", response.status, response.body);
            if is_last {
                return Ok((active_count, answer));
            }
            active_count += usize::from(answer == Some(true));
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns how many answers missed the revocation.
    async fn check_revocation_while_connected(&self) -> Result<usize> {
        let token = self.obtain_active_token().await?;
        let revoked_at = self.revoke(&token).await?;
        let (strict, (stale_count, last)) = try_join(
            self.replica.introspect(&self.strict, &token),
            self.poll_until(&token, revoked_at + MAX_STALENESS),
        )
        .await?;
        ensure!(strict.active() == Some(false), "the strict client got {} {}", strict.status, strict.body);
        ensure!(last == Some(false), "the answer is {last:?} more than {MAX_STALENESS:?} after the revocation");
        Ok(stale_count)
    }

    /// Revokes a token after the link was cut. Returns how many answers missed the revocation.
    async fn check_revocation_while_cut_off(&self, token: &str, cut_at: Instant) -> Result<usize> {
        self.revoke(token).await?;
        // The limit counts from the cut, which is earlier than the revocation.
        let (strict, (stale_count, last)) =
            try_join(self.replica.introspect(&self.strict, token), self.poll_until(token, cut_at + MAX_STALENESS))
                .await?;
        ensure!(strict.status == 503, "the strict client got {} {}", strict.status, strict.body);
        ensure!(stale_count > 0, "the tolerant client got no answer within its limit");
        ensure!(last.is_none(), "the answer is {last:?} more than {MAX_STALENESS:?} after the cut");
        Ok(stale_count)
    }
}

/// Checks that the replica is ready, and that a voter and the replica report it as a healthy member.
async fn check_member(ctx: &ScenarioRun) -> Result<()> {
    let replica = ctx.node(REPLICA)?;
    replica.admin.get("/readyz").await?.expect_status(200)?;
    let id = replica.status_number("node").await?;
    for index in [0, REPLICA] {
        let status = ctx.node(index)?.status().await?;
        let members = status.get("members").and_then(Value::as_array).context("no members")?;
        let is_replica = |member: &Value| {
            member.get("id").and_then(Value::as_u64) == Some(id)
                && member.get("reader").and_then(Value::as_bool) == Some(true)
        };
        let is_healthy = status.pointer("/health/condition").and_then(Value::as_str) == Some("healthy");
        ensure!(members.iter().any(is_replica) && is_healthy, "node {} reports {status}", index + 1);
    }
    Ok(())
}

async fn wait_for_member(ctx: &ScenarioRun) -> Result<()> {
    let is_member = async || check_member(ctx).await.ok();
    eventually("the replica is a healthy member", CATCH_UP_TIMEOUT, is_member).await.map(drop)
}

async fn check_stays_member(ctx: &ScenarioRun) -> Result<()> {
    wait_for_member(ctx).await?;
    let start = Instant::now();
    while start.elapsed() < OBSERVATION {
        check_member(ctx).await?;
        ctx.run_for(POLL_INTERVAL * 2).await;
    }
    Ok(())
}

/// Checks that the tolerant client's requests do not wait for the leader. The workload must have stopped.
async fn check_leader_is_not_asked(ctx: &ScenarioRun, callers: &Callers) -> Result<()> {
    let token = callers.obtain_active_token().await?;
    let local_before = ctx.read_metric(REPLICA, "woad_bounded_staleness_reads_total").await?;
    let waits_before = ctx.read_metric(REPLICA, "woad_read_index_seconds_count").await?;
    for _ in 0..COUNTED_REQUESTS {
        ensure!(callers.replica.introspect(&callers.tolerant, &token).await?.active() == Some(true), "not active");
    }
    let local = ctx.read_metric(REPLICA, "woad_bounded_staleness_reads_total").await? - local_before;
    let waits = ctx.read_metric(REPLICA, "woad_read_index_seconds_count").await? - waits_before;
    // The node's own tasks also read now and then.
    let requests = f64::from(COUNTED_REQUESTS);
    ensure!(
        local >= requests && waits < requests / 5.0,
        "of {requests} requests, {local} used local state, and {waits} reads waited for the leader"
    );
    Ok(())
}

async fn distant_replica(ctx: &mut ScenarioRun) -> Result<()> {
    let voter = ctx.node(0)?;
    let callers = Callers {
        voter: voter.https.clone(),
        replica: ctx.node(REPLICA)?.https.clone(),
        strict: ctx.fixture.client.clone(),
        tolerant: ctx.fixture.realm.create_client_with_staleness(&voter.admin, "far-service", MAX_STALENESS).await?,
    };
    ctx.fixture.cluster.register_secret(&callers.tolerant.secret);
    let term = ctx.fixture.monitor.highest_term();
    check_stays_member(ctx).await.or_violation(invariant::RECOVERY_IN_TIME, "at a distance")?;
    let connected = callers.check_revocation_while_connected().await;
    let connected = connected.or_violation(invariant::BOUNDED_STALENESS, "while connected")?;

    let token = callers.obtain_active_token().await.or_violation(invariant::BOUNDED_STALENESS, "before the cut")?;
    distant_link::cut(&ctx.fixture.proxies);
    let cut_off = callers.check_revocation_while_cut_off(&token, Instant::now()).await;
    let cut_off = cut_off.or_violation(invariant::BOUNDED_STALENESS, "while cut off")?;
    ctx.record_activations(cut_off);
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "while the replica is cut off")?;
    let new_terms = ctx.fixture.monitor.highest_term() - term;
    ctx.add_note(format!("{connected} stale answers while connected, {cut_off} while cut off, {new_terms} new terms"));

    distant_link::connect(&ctx.fixture.proxies);
    wait_for_member(ctx).await.or_violation(invariant::RECOVERY_IN_TIME, "after the cut")?;
    ctx.stop_traffic().await;
    check_leader_is_not_asked(ctx, &callers).await.or_violation(invariant::BOUNDED_STALENESS, "after the cut")?;
    // Every acknowledged write is read back from every node, which would take minutes at this distance.
    distant_link::remove(&ctx.fixture.proxies);
    Ok(())
}
