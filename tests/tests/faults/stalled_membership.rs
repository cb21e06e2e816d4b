//! Tests of membership changes while a member's disk hangs, starting either before or after the quorum check.

use std::fs;
use std::process::Output;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use woad_tests::{Node, eventually};

use crate::disk::{FlushFault, can_trace};
use crate::fixture::{Fixture, woadctl};

const TIMEOUT: Duration = Duration::from_secs(30);
/// The exit code of `woadctl` for an unknown outcome.
const OUTCOME_UNKNOWN: i32 = 4;
/// Makes strace delay a flush for longer than any test runs.
const HANG: &str = "delay_enter=600000000";
const PROBE_STARTED: &str = "probing a node's disk before its promotion";
const PROBE_FAILED: &str = "a promotion is postponed";

/// Runs `woadctl cluster` on one follower's ID while the other follower's flushes hang, then lets them complete and
/// waits for the change to take effect. Returns the command's output and the index of the follower that it named.
async fn change_during_stall(fixture: &Fixture, arguments: &[&str]) -> Result<(Output, usize)> {
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let target = (leader + 1) % 3;
    let stalled = (leader + 2) % 3;
    let id = fixture.node(target).status_number("node").await?.to_string();
    // The quorum check writes to another file and passes, as if the disk failed just after it.
    let flush_fault = FlushFault::inject_into_log(fixture.node(stalled), HANG).await?;
    let output = run_cluster_command(fixture.node(leader), arguments, &id).await?;
    ensure!(count_voters(fixture.node(leader)).await? == 3, "the change did not stall: {}", stderr(&output));
    drop(flush_fault);
    let is_settled = async || count_voters(fixture.node(stalled)).await.ok().filter(|voters| *voters == 2);
    eventually("two voters remain", TIMEOUT, is_settled).await.with_context(|| stderr(&output))?;
    Ok((output, target))
}

/// Runs and confirms a `woadctl cluster` command on the member `id`.
async fn run_cluster_command(node: &Node, arguments: &[&str], id: &str) -> Result<Output> {
    woadctl(node, &[&["cluster"], arguments, &["--yes", id]].concat()).await
}

async fn count_voters(node: &Node) -> Result<usize> {
    let status = node.status().await?;
    let members = status["members"].as_array().context("the status has no members")?;
    Ok(members.iter().filter(|member| member["voter"] == true).count())
}

async fn wait_for_log(node: &Node, message: &str) -> Result<()> {
    eventually(message, TIMEOUT, async || node.log().contains(message).then_some(())).await.map(drop)
}

/// Runs `disrupt` with the index of a leader that is probing a hung learner, and requires that the leader logs
/// `message` before a probe ends. A busy machine can miss the probe, so the scenario is then repeated. A leader that
/// waits for the probe fails every time.
async fn expect_log_during_probe(
    message: &str,
    disrupt: impl AsyncFn(&mut Fixture, usize) -> Result<()>,
) -> Result<()> {
    for _ in 0..3 {
        let mut fixture = Fixture::new().await?;
        let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
        let node = fixture.node(leader);
        let learner = fixture.node((leader + 1) % 3);
        let id = learner.status_number("node").await?.to_string();
        let demoted = run_cluster_command(node, &["demote"], &id).await?;
        ensure!(demoted.status.success(), "{}", stderr(&demoted));
        let flush_fault = FlushFault::inject_into_sentinel(learner, HANG).await?;

        // The log already has the probes of the cluster's formation.
        let start = node.log().len();
        let is_probing = async || node.log().split_off(start).contains(PROBE_STARTED).then_some(());
        let path = format!("/v1/cluster/members/{id}/promote");
        let promote = async {
            // The request goes to the other voter, because a stopping leader first waits for its own requests.
            fixture.node((leader + 2) % 3).admin.post_empty(&path).await?.expect_status(200)?;
            std::future::pending::<Result<()>>().await
        };
        tokio::select! {
            result = promote => result?,
            result = eventually("the probe starts", TIMEOUT, is_probing) => result.map(drop)?,
        }
        disrupt(&mut fixture, leader).await?;
        let log = fixture.node(leader).log().split_off(start);
        ensure!(count_voters(fixture.node((leader + 2) % 3)).await? == 2, "the learner passed the probe: {log}");
        drop(flush_fault);
        fixture.cluster.finish().await?;
        if log.split_once(message).is_some_and(|(before, _)| before.rfind(PROBE_STARTED) > before.rfind(PROBE_FAILED)) {
            return Ok(());
        }
        println!("{log}");
    }
    bail!("the leader did not log {message:?} during a probe")
}

fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removal_returns_the_new_recovery_bundle_although_a_voters_flush_hangs() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut fixture = Fixture::new().await?;
    let dir = tempfile::tempdir()?;
    let path = dir.path().join("bundle.json").display().to_string();
    let (output, removed) = change_during_stall(&fixture, &["remove", "--bundle", &path]).await?;
    ensure!(output.status.success(), "{}", stderr(&output));

    let bundle: Value = serde_json::from_slice(&fs::read(&path)?)?;
    let key = bundle["cluster_key"].as_str().context("the bundle has no cluster key")?.trim();
    fixture.cluster.register_secret(key);
    for node in fixture.other_nodes(removed) {
        let uses_key =
            async || (fs::read_to_string(node.data_dir().join("cluster.key")).ok()?.trim() == key).then_some(());
        eventually("the bundle's key becomes the cluster key", TIMEOUT, uses_key).await?;
    }
    fixture.cluster.nodes[removed].terminate().await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_demotion_has_an_unknown_outcome_while_a_voters_flush_hangs() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let fixture = Fixture::new().await?;
    let (output, _) = change_during_stall(&fixture, &["demote"]).await?;
    let message = stderr(&output);
    ensure!(output.status.code() == Some(OUTCOME_UNKNOWN), "{}: {message}", output.status);
    ensure!(message.matches("unknown").count() == 1 && message.contains("may still take effect"), "{message}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_that_depends_on_a_hung_disk_is_rejected() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower = (leader + 1) % 3;
    let stalled = (leader + 2) % 3;
    let node_id = async |index| anyhow::Ok(fixture.node(index).status_number("node").await?.to_string());
    let leader_id = node_id(leader).await?;
    let follower_id = node_id(follower).await?;
    let stalled_id = node_id(stalled).await?;
    let flush_fault = FlushFault::inject(fixture.node(stalled), HANG).await?;
    let outputs = tokio::try_join!(
        run_cluster_command(fixture.node(follower), &["remove", "--destroyed"], &follower_id),
        run_cluster_command(fixture.node(follower), &["remove", "--destroyed"], &leader_id),
        run_cluster_command(fixture.node(leader), &["demote"], &follower_id),
        run_cluster_command(fixture.node(stalled), &["demote"], &follower_id),
    )?;
    for output in <[Output; 4]>::from(outputs) {
        let message = stderr(&output);
        let reason = format!("node {stalled_id} did not complete a test write");
        ensure!(!output.status.success() && message.contains(&reason), "{}: {message}", output.status);
    }
    fixture.cluster.create_client(leader, &fixture.realm, "still-writable").await?;
    ensure!(count_voters(fixture.node(leader)).await? == 3, "a rejected change took effect");

    // The other two voters are a quorum without the hung one.
    let demoted = run_cluster_command(fixture.node(leader), &["demote"], &stalled_id).await?;
    ensure!(demoted.status.success(), "{}", stderr(&demoted));
    drop(flush_fault);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leadership_is_not_transferred_to_a_voter_whose_disk_hangs() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    // Of two followers that are caught up, the one with the higher ID is preferred.
    let followers: Vec<&Node> = fixture.other_nodes(leader).collect();
    let flush_fault = FlushFault::inject(followers[1], HANG).await?;
    let response =
        fixture.node(leader).admin.post("/v1/cluster/transfer", &json!({})).await?.expect_status(200)?.json()?;
    ensure!(response["leader"] == followers[0].status_number("node").await?, "{response}");
    drop(flush_fault);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_promotion_waits_for_a_hung_disk_without_blocking_other_promotions() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let fixture = Fixture::new().await?;
    let leader = fixture.node(fixture.cluster.wait_for_leader(&[0, 1, 2]).await?);
    let readers: Vec<&Node> = fixture.other_nodes(leader.index).collect();
    let mut ids = Vec::new();
    for reader in &readers {
        let id = reader.status_number("node").await?.to_string();
        let demoted = run_cluster_command(leader, &["demote"], &id).await?;
        ensure!(demoted.status.success(), "{}", stderr(&demoted));
        ids.push(id);
    }
    let wait_for_voters = async |count| {
        let has_count = async || count_voters(leader).await.ok().filter(|voters| *voters == count);
        eventually("a promotion completes", TIMEOUT, has_count).await
    };
    // The leader promotes the node with the lower ID first.
    let flush_fault = FlushFault::inject_into_sentinel(readers[0], HANG).await?;
    let promote = async |id: &str| woadctl(leader, &["cluster", "promote", id]).await;
    let promote_other = async {
        wait_for_log(leader, PROBE_FAILED).await?;
        promote(&ids[1]).await?;
        wait_for_voters(2).await?;
        fixture.cluster.create_client(leader.index, &fixture.realm, "still-writable").await?;
        ensure!(count_voters(leader).await? == 2, "the node with the hung disk was promoted");
        drop(flush_fault);
        wait_for_voters(3).await
    };
    tokio::try_join!(promote(&ids[0]), promote_other)?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_whose_disk_hangs_is_removed_at_the_first_attempt() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let id = fixture.node(leader).status_number("node").await?.to_string();
    let follower = (leader + 1) % 3;
    let flush_fault = FlushFault::inject(fixture.node(leader), HANG).await?;
    let removed = run_cluster_command(fixture.node(follower), &["remove", "--destroyed"], &id).await?;
    ensure!(removed.status.success(), "{}", stderr(&removed));
    fixture.cluster.create_client(follower, &fixture.realm, "still-writable").await?;
    drop(flush_fault);
    fixture.cluster.nodes[leader].kill().await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_stopping_leader_hands_over_while_it_probes_a_hung_learner() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let restart = async |fixture: &mut Fixture, leader: usize| {
        fixture.cluster.nodes[leader].terminate().await?;
        fixture.cluster.nodes[leader].start(None)
    };
    expect_log_during_probe("leadership transferred", restart).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_whose_disk_hangs_starts_its_handover_while_it_probes_a_hung_learner() -> Result<()> {
    const HANDOVER_STARTED: &str = "transferring leadership";
    if !can_trace()? {
        return Ok(());
    }
    let hang_disk = async |fixture: &mut Fixture, leader: usize| {
        let flush_fault = FlushFault::inject_into_log(fixture.node(leader), HANG).await?;
        let release = async {
            let result = wait_for_log(fixture.node(leader), HANDOVER_STARTED).await;
            drop(flush_fault);
            result
        };
        // The write only makes the leader flush its log; it may succeed or fail.
        let (_, result) = tokio::join!(fixture.cluster.create_client(leader, &fixture.realm, "stalled"), release);
        result
    };
    expect_log_during_probe(HANDOVER_STARTED, hang_disk).await
}
