//! A leader that is cut off while a backlog of its followers' responses still drains to it.
//!
//! The responses are older than the next election, so they must not confirm any read. The workload is stopped: an entry
//! appended after the cut would never be acknowledged, and the leader would have nothing to misattribute.

use std::time::Duration;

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
const WRITES: u32 = 30;
/// Time between two of them, so that each is appended on its own.
const WRITE_INTERVAL: Duration = Duration::from_millis(15);
/// Time between two responses until the token is revoked: less than a heartbeat's time limit, so that the leader keeps
/// its lease until the cut.
const SLOW_GAP: Duration = Duration::from_millis(200);
/// The same afterwards: one `ReadIndex` then waits for several responses.
const FAST_GAP: Duration = Duration::from_millis(40);
/// Time between two introspections at the old leader.
const READ_INTERVAL: Duration = Duration::from_millis(50);
/// Introspections after which the backlog must have been lost with its connection.
const MOST_READS: usize = 100;
/// Rounds in which to produce the fault. One fails if a job of the leader writes just after the cut, or if the election
/// outlasts the backlog.
const ROUNDS: usize = 5;

async fn play(act: &mut Act) -> Result<()> {
    act.pause_traffic().await;
    for round in 1..=ROUNDS {
        let was_exercised = play_round(act).await?;
        act.world.middles.iter().for_each(Middle::restore_callers);
        if was_exercised {
            act.activated(1);
            act.note(format!("in round {round}"));
            break;
        }
    }
    Ok(())
}

/// Returns whether the response to the old leader's last entry reached it after its successor had revoked a token.
async fn play_round(act: &mut Act) -> Result<bool> {
    let leader = act.world.leader().await?;
    let followers = act.others(leader);
    let follower = *followers.first().context("no follower")?;
    let (at_leader, at_follower) = (endpoint(act, leader)?, endpoint(act, follower)?);
    let client = act.world.client.clone();
    let issue = async || at_follower.token(&client).await.ok();
    let token = eventually("a token is issued", heals(), issue).await.must("I14", "before the fault")?.0;
    let fillers = try_join_all((0..WRITES).map(|_| at_follower.token(&client))).await?;

    throttle(act, leader, &followers, SLOW_GAP)?;
    // They go through a follower, which cannot send them to the old leader again after the cut.
    let mut writes = JoinSet::new();
    for filler in fillers {
        let (https, client) = (at_follower.clone(), client.clone());
        writes.spawn(async move { drop(https.revoke(&client, &filler).await) });
        act.hold(WRITE_INTERVAL).await;
    }
    let last_entry = cut_off(act, leader, &followers).await?;

    let revoke = async || {
        let (span, response) = timed(at_follower.revoke(&client, &token)).await;
        (act.book().wrote(follower, span, &response) == Known::Done).then_some(span)
    };
    let revoked = eventually("the token is revoked", heals(), revoke).await.must("I14", "without the old leader")?.0;
    let old_leader = act.node(leader)?;
    let had_backlog = old_leader.figure("applied").await? < last_entry;

    throttle(act, leader, &followers, FAST_GAP)?;
    let (mut reads, mut has_drained) = (JoinSet::new(), false);
    while !has_drained && reads.len() < MOST_READS {
        let (https, client, token) = (at_leader.clone(), client.clone(), token.clone());
        reads.spawn(async move { timed(https.introspect(&client, &token)).await });
        act.hold(READ_INTERVAL).await;
        has_drained = old_leader.figure("applied").await? >= last_entry;
    }
    let has_appended = old_leader.figure("last_log").await? > last_entry;
    let mut life = Life { token, revoked: vec![(revoked, Known::Done)], seen: Vec::new() };
    for (span, response) in reads.join_all().await {
        act.book().read(&response);
        life.seen.extend(response.ok().and_then(|response| response.active()).map(|active| (leader, span, active)));
    }
    act.book().open().lives.push(life);
    Ok(had_backlog && has_drained && !has_appended)
}

/// Cuts the leader off in both directions, except for the backlog. Returns the index of its last entry, which the
/// followers have received.
async fn cut_off(act: &Act, leader: usize, followers: &[usize]) -> Result<u64> {
    for follower in followers {
        proxy(act, leader)?.drop_requests(address(*follower).into());
    }
    let replicated = async || {
        let last = act.node(leader).ok()?.figure("last_log").await.ok()?;
        for follower in followers {
            if act.node(*follower).ok()?.figure("last_log").await.ok()? < last {
                return None;
            }
        }
        Some(last)
    };
    let (last_entry, _) = eventually("the followers have the leader's last entry", heals(), replicated).await?;
    for follower in followers {
        proxy(act, *follower)?.drop_requests(address(leader).into());
    }
    Ok(last_entry)
}

fn throttle(act: &Act, leader: usize, followers: &[usize], gap: Duration) -> Result<()> {
    for follower in followers {
        proxy(act, *follower)?.throttle_responses(address(leader).into(), gap);
    }
    Ok(())
}

/// The proxy in front of a node's peer listener.
fn proxy(act: &Act, place: usize) -> Result<&Middle> {
    act.world.middles.get(place).context("no proxy in front of the node")
}

fn endpoint(act: &Act, place: usize) -> Result<Endpoint> {
    let parties = act.parties();
    let found = parties.places.iter().find(|it| it.number == place);
    Ok(found.context("the node takes no part")?.https.clone())
}
