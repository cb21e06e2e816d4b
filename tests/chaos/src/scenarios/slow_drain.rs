//! A leader that is cut off while a backlog of its followers' responses still drains to it.
//!
//! The responses are older than the next election, so they must not confirm any read. The workload is stopped: an entry
//! appended after the cut would never be acknowledged, and the leader would have nothing to misattribute.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use futures::future::try_join_all;
use tokio::task::JoinSet;
use woad_tests::{HttpsEndpoint, PeerProxy, eventually};

use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::oracle::WriteOutcome;
use crate::oracle::revocation::TokenHistory;
use crate::scenario::Scenario;
use crate::scenario_run::{ScenarioRun, recovery_timeout};
use crate::testbed::node_ip;
use crate::traffic::timed;
use crate::verdict::OrViolation as _;

pub(super) const SCENARIOS: &[Scenario] = &[Scenario {
    fault_ids: &["F61"],
    name: "responses to appends drain slowly to a leader that is cut off",
    profile: Profile::Gate,
    setup: ClusterSetup::Proxied,
    run: Ok(|ctx| Box::pin(slow_drain(ctx))),
}];

/// Writes whose responses form the backlog.
const WRITES: u32 = 15;
/// Time between two responses of the backlog: one `ReadIndex` waits for several of them.
const DRAIN_GAP: Duration = Duration::from_millis(60);
/// How long a write may take to reach the followers' logs before the round is given up.
const REPLICATION_LIMIT: Duration = Duration::from_secs(3);
/// Time between two introspections at the old leader.
const READ_INTERVAL: Duration = Duration::from_millis(50);
/// Introspections after which the backlog must have been lost with its connection.
const MAX_READS: usize = 100;
/// Time without a new entry before a round begins.
const IDLE_PERIOD: Duration = Duration::from_secs(1);
/// Earliest starts of the drain, counted from the cut. A leader that has lost its quorum sends no heartbeats from 0.8 s
/// to 2.4 s (openraft's `quorum_loss_probe_interval`), so only the later drain meets heartbeats to which it could be
/// misattributed.
const DRAIN_STARTS: [Duration; 2] = [Duration::ZERO, Duration::from_millis(2_500)];
/// Rounds in which to produce the fault. One fails if the leader changes before the cut, or appends an entry that no
/// follower accepts any more.
const MAX_ROUNDS: usize = 5;

async fn slow_drain(ctx: &mut ScenarioRun) -> Result<()> {
    ctx.stop_traffic().await;
    for drain_start in DRAIN_STARTS {
        if !run_until_exercised(ctx, drain_start).await? {
            return Ok(());
        }
    }
    ctx.record_activations(1);
    Ok(())
}

async fn run_until_exercised(ctx: &mut ScenarioRun, drain_start: Duration) -> Result<bool> {
    for round in 1..=MAX_ROUNDS {
        wait_until_idle(ctx).await?;
        let was_exercised = run_round(ctx, drain_start).await?;
        ctx.fixture.proxies.iter().for_each(PeerProxy::restore_callers);
        if was_exercised {
            ctx.add_note(format!("in round {round}"));
            return Ok(true);
        }
    }
    Ok(false)
}

/// Waits until all nodes have applied the same entry and no other has followed. A job whose write spoiled one round
/// repeats it at the next leader, and would spoil the next round too.
async fn wait_until_idle(ctx: &mut ScenarioRun) -> Result<()> {
    let running = ctx.fixture.running_nodes();
    let is_idle = async || {
        let applied = ctx.node(*running.first()?).ok()?.status_number("applied").await.ok()?;
        ctx.run_for(IDLE_PERIOD).await;
        for index in &running {
            if ctx.node(*index).ok()?.status_number("applied").await.ok()? != applied {
                return None;
            }
        }
        Some(())
    };
    eventually("the cluster is idle", recovery_timeout(), is_idle).await.map(drop)
}

/// Returns whether the response to the old leader's last entry reached it after its successor had revoked a token.
async fn run_round(ctx: &mut ScenarioRun, drain_start: Duration) -> Result<bool> {
    let leader = ctx.fixture.leader().await?;
    let followers = ctx.other_nodes(leader);
    let follower = *followers.first().context("no follower")?;
    let at_leader = endpoint(ctx, leader)?;
    let at_follower = endpoint(ctx, follower)?;
    let client = ctx.fixture.client.clone();
    let issue = async || at_follower.obtain_token(&client).await.ok();
    let token = eventually("a token is issued", recovery_timeout(), issue)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "before the fault")?
        .0;
    let fillers = try_join_all((0..WRITES).map(|_| at_follower.obtain_token(&client))).await?;

    // Only appends name the realm, so heartbeats still pass and the leader keeps accepting writes.
    for follower in &followers {
        proxy(ctx, *follower)?.hold_responses(node_ip(leader).into(), ctx.fixture.realm.id.as_bytes());
    }
    // They go through a follower, which cannot send them to the old leader again after the cut.
    let mut writes = JoinSet::new();
    for filler in fillers {
        let before = ctx.node(leader)?.status_number("last_log").await?;
        let https = at_follower.clone();
        let client = client.clone();
        writes.spawn(async move { drop(https.revoke(&client, &filler).await) });
        // One at a time, so that each gets a response of its own.
        let is_replicated =
            async || (ctx.node(follower).ok()?.status_number("last_log").await.ok()? > before).then_some(());
        if let Err(error) = eventually("a write is replicated", REPLICATION_LIMIT, is_replicated).await {
            ctx.add_note(error.to_string());
            return Ok(false);
        }
    }
    // Appends pass until the backlog drains, so that entries of the leader's jobs get a response too.
    for follower in &followers {
        proxy(ctx, leader)?.drop_requests(node_ip(*follower).into());
        proxy(ctx, *follower)?.drop_requests(node_ip(leader).into());
    }
    let partitioned_at = Instant::now();
    ctx.fixture
        .cluster
        .wait_for_leader(&followers)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "electing a new leader")?;

    let revoke = async || {
        let (interval, response) = timed(at_follower.revoke(&client, &token)).await;
        (ctx.recorder().record_write(follower, interval, &response) == WriteOutcome::Succeeded).then_some(interval)
    };
    let revoked = eventually("the token is revoked", recovery_timeout(), revoke)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "without the old leader")?
        .0;
    ctx.run_for(drain_start.saturating_sub(partitioned_at.elapsed())).await;
    let old_leader = ctx.node(leader)?;
    let last_entry = old_leader.status_number("last_log").await?;
    let had_backlog = old_leader.status_number("applied").await? < last_entry;

    for follower in &followers {
        proxy(ctx, *follower)?.drain_responses(node_ip(leader).into(), DRAIN_GAP);
    }
    let mut reads = JoinSet::new();
    let mut has_drained = false;
    let mut has_appended = false;
    while !has_drained && reads.len() < MAX_READS {
        let https = at_leader.clone();
        let client = client.clone();
        let token = token.clone();
        reads.spawn(async move { timed(https.introspect(&client, &token)).await });
        ctx.run_for(READ_INTERVAL).await;
        let last_log = old_leader.status_number("last_log").await?;
        has_drained = old_leader.status_number("applied").await? >= last_entry;
        // The last response renews the leader's lease, so waiting jobs may append after it. Only an earlier entry
        // spoils the round.
        has_appended |= !has_drained && last_log > last_entry;
    }
    let mut history =
        TokenHistory { token, revocations: vec![(revoked, WriteOutcome::Succeeded)], introspections: Vec::new() };
    for (interval, response) in reads.join_all().await {
        ctx.recorder().record_read(&response);
        history
            .introspections
            .extend(response.ok().and_then(|response| response.active()).map(|active| (leader, interval, active)));
    }
    ctx.recorder().lock().token_histories.push(history);
    let was_exercised = had_backlog && has_drained && !has_appended;
    if !was_exercised {
        ctx.add_note(format!("backlog: {had_backlog}; drained: {has_drained}; appended meanwhile: {has_appended}"));
    }
    Ok(was_exercised)
}

/// Returns the proxy in front of a node's peer listener.
fn proxy(ctx: &ScenarioRun, index: usize) -> Result<&PeerProxy> {
    ctx.fixture.proxies.get(index).context("no proxy in front of the node")
}

fn endpoint(ctx: &ScenarioRun, index: usize) -> Result<HttpsEndpoint> {
    let participants = ctx.participants();
    let node = participants.nodes.iter().find(|participant| participant.index == index);
    Ok(node.context("the node is not part of the workload")?.https.clone())
}
