//! A leader that is cut off while a backlog of its followers' responses still drains to it.
//!
//! The responses are older than the next election, so they must not confirm any read. The workload is stopped: an entry
//! appended after the cut would never be acknowledged, and the leader would have nothing to misattribute.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use futures::future::try_join_all;
use tokio::task::JoinSet;
use woad_tests::{Endpoint, Middle, eventually};

use crate::act::{Act, heals};
use crate::cli::Profile;
use crate::field::address;
use crate::oracle::Known;
use crate::oracle::tokens::Life;
use crate::scenario::Row;
use crate::traffic::timed;
use crate::verdict::Must as _;
use crate::world::Stage;

pub(super) const ROWS: &[Row] = &[Row {
    ids: &["F61"],
    name: "responses to appends drain slowly to a leader that is cut off",
    profile: Profile::Gate,
    stage: Stage::Between,
    play: Ok(|act| Box::pin(play(act))),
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
const MOST_READS: usize = 100;
/// Time without a new entry before a round begins.
const IDLE: Duration = Duration::from_secs(1);
/// Earliest starts of the drain, counted from the cut. A leader that has lost its quorum sends no heartbeats from 0.8 s to 2.4 s
/// (openraft's `quorum_loss_probe_interval`), so only the later drain meets heartbeats to which it could be misattributed.
const DRAIN_STARTS: [Duration; 2] = [Duration::ZERO, Duration::from_millis(2_500)];
/// Rounds in which to produce the fault. One fails if the leader changes before the cut, or appends an entry that no follower
/// accepts any more.
const ROUNDS: usize = 5;

async fn play(act: &mut Act) -> Result<()> {
    act.pause_traffic().await;
    for drain_start in DRAIN_STARTS {
        if !play_until_exercised(act, drain_start).await? {
            return Ok(());
        }
    }
    act.activated(1);
    Ok(())
}

async fn play_until_exercised(act: &mut Act, drain_start: Duration) -> Result<bool> {
    for round in 1..=ROUNDS {
        wait_until_idle(act).await?;
        let was_exercised = play_round(act, drain_start).await?;
        act.world.middles.iter().for_each(Middle::restore_callers);
        if was_exercised {
            act.note(format!("in round {round}"));
            return Ok(true);
        }
    }
    Ok(false)
}

/// Waits until all nodes have applied the same entry and no other has followed. A job whose write spoiled one round repeats it at
/// the next leader, and would spoil the next round too.
async fn wait_until_idle(act: &mut Act) -> Result<()> {
    let places = act.world.running();
    let is_idle = async || {
        let applied = act.node(*places.first()?).ok()?.figure("applied").await.ok()?;
        act.hold(IDLE).await;
        for place in &places {
            if act.node(*place).ok()?.figure("applied").await.ok()? != applied {
                return None;
            }
        }
        Some(())
    };
    eventually("the cluster is idle", heals(), is_idle).await.map(drop)
}

/// Returns whether the response to the old leader's last entry reached it after its successor had revoked a token.
async fn play_round(act: &mut Act, drain_start: Duration) -> Result<bool> {
    let leader = act.world.leader().await?;
    let followers = act.others(leader);
    let follower = *followers.first().context("no follower")?;
    let (at_leader, at_follower) = (endpoint(act, leader)?, endpoint(act, follower)?);
    let client = act.world.client.clone();
    let issue = async || at_follower.token(&client).await.ok();
    let token = eventually("a token is issued", heals(), issue).await.must("I14", "before the fault")?.0;
    let fillers = try_join_all((0..WRITES).map(|_| at_follower.token(&client))).await?;

    // Only appends name the realm, so heartbeats still pass and the leader keeps accepting writes.
    for follower in &followers {
        proxy(act, *follower)?.hold_responses(address(leader).into(), act.world.realm.id.as_bytes());
    }
    // They go through a follower, which cannot send them to the old leader again after the cut.
    let mut writes = JoinSet::new();
    for filler in fillers {
        let before = act.node(leader)?.figure("last_log").await?;
        let (https, client) = (at_follower.clone(), client.clone());
        writes.spawn(async move { drop(https.revoke(&client, &filler).await) });
        // One at a time, so that each gets a response of its own.
        let is_replicated = async || (act.node(follower).ok()?.figure("last_log").await.ok()? > before).then_some(());
        if let Err(error) = eventually("a write is replicated", REPLICATION_LIMIT, is_replicated).await {
            act.note(error.to_string());
            return Ok(false);
        }
    }
    // Appends pass until the backlog drains, so that entries of the leader's jobs get a response too.
    for follower in &followers {
        proxy(act, leader)?.drop_requests(address(*follower).into());
        proxy(act, *follower)?.drop_requests(address(leader).into());
    }
    let cut = Instant::now();
    act.world.cluster.leader(&followers).await.must("I14", "electing a new leader")?;

    let revoke = async || {
        let (span, response) = timed(at_follower.revoke(&client, &token)).await;
        (act.book().wrote(follower, span, &response) == Known::Done).then_some(span)
    };
    let revoked = eventually("the token is revoked", heals(), revoke).await.must("I14", "without the old leader")?.0;
    act.hold(drain_start.saturating_sub(cut.elapsed())).await;
    let old_leader = act.node(leader)?;
    let last_entry = old_leader.figure("last_log").await?;
    let had_backlog = old_leader.figure("applied").await? < last_entry;

    for follower in &followers {
        proxy(act, *follower)?.drain_responses(address(leader).into(), DRAIN_GAP);
    }
    let (mut reads, mut has_drained, mut has_appended) = (JoinSet::new(), false, false);
    while !has_drained && reads.len() < MOST_READS {
        let (https, client, token) = (at_leader.clone(), client.clone(), token.clone());
        reads.spawn(async move { timed(https.introspect(&client, &token)).await });
        act.hold(READ_INTERVAL).await;
        let last_log = old_leader.figure("last_log").await?;
        has_drained = old_leader.figure("applied").await? >= last_entry;
        // The last response renews the leader's lease, so waiting jobs may append after it. Only an earlier entry spoils the round.
        has_appended |= !has_drained && last_log > last_entry;
    }
    let mut life = Life { token, revoked: vec![(revoked, Known::Done)], seen: Vec::new() };
    for (span, response) in reads.join_all().await {
        act.book().read(&response);
        life.seen.extend(response.ok().and_then(|response| response.active()).map(|active| (leader, span, active)));
    }
    act.book().open().lives.push(life);
    let was_exercised = had_backlog && has_drained && !has_appended;
    if !was_exercised {
        act.note(format!("backlog: {had_backlog}; drained: {has_drained}; appended meanwhile: {has_appended}"));
    }
    Ok(was_exercised)
}

/// Returns the proxy in front of a node's peer listener.
fn proxy(act: &Act, place: usize) -> Result<&Middle> {
    act.world.middles.get(place).context("no proxy in front of the node")
}

fn endpoint(act: &Act, place: usize) -> Result<Endpoint> {
    let parties = act.parties();
    let found = parties.places.iter().find(|it| it.number == place);
    Ok(found.context("the node is not part of the workload")?.https.clone())
}
