//! Membership changes that are recorded but cannot commit, because a remaining voter fails after the quorum check.

use std::fs;
use std::process::Output;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Node, eventually};

use crate::disk::{Injected, can_trace};
use crate::world::{World, woadctl};

const LIMIT: Duration = Duration::from_secs(30);
/// The exit code of `woadctl` for an unknown outcome.
const OUTCOME_UNKNOWN: i32 = 4;

/// Runs `woadctl cluster` on one follower's id while the other follower's flushes hang, then lets them complete and waits
/// for the change to take effect. Returns the command's output and the index of the follower that it named.
async fn change_during_stall(world: &World, arguments: &[&str]) -> Result<(Output, usize)> {
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    let (target, stalled) = ((leader + 1) % 3, (leader + 2) % 3);
    let id = world.node(target).figure("node").await?.to_string();
    // It still responds to greetings, so the quorum check passes.
    let injected = Injected::into(world.node(stalled), "delay_enter=600000000").await?;
    let output = woadctl(world.node(leader), &[&["cluster"], arguments, &[&id]].concat()).await?;
    ensure!(voters(world.node(leader)).await? == 3, "the change did not stall: {}", stderr(&output));
    drop(injected);
    let is_settled = async || voters(world.node(stalled)).await.ok().filter(|voters| *voters == 2);
    eventually("two voters remain", LIMIT, is_settled).await.with_context(|| stderr(&output))?;
    Ok((output, target))
}

async fn voters(node: &Node) -> Result<usize> {
    let status = node.status().await?;
    let members = status["members"].as_array().context("the status has no members")?;
    Ok(members.iter().filter(|member| member["voter"] == true).count())
}

fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removal_returns_the_new_recovery_bundle_although_a_voters_flush_hangs() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let mut world = World::new().await?;
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("bundle.json").display().to_string();
    let (output, removed) = change_during_stall(&world, &["remove", "--yes", "--bundle", &path]).await?;
    ensure!(output.status.success(), "{}", stderr(&output));

    let bundle: Value = serde_json::from_slice(&fs::read(&path)?)?;
    let key = bundle["cluster_key"].as_str().context("the bundle has no cluster key")?.trim();
    world.cluster.secret(key);
    for node in world.others(removed) {
        let uses_key = async || (fs::read_to_string(node.data().join("cluster.key")).ok()?.trim() == key).then_some(());
        eventually("the bundle's key becomes the cluster key", LIMIT, uses_key).await?;
    }
    world.cluster.nodes[removed].terminate().await?;
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_demotion_has_an_unknown_outcome_while_a_voters_flush_hangs() -> Result<()> {
    if !can_trace()? {
        return Ok(());
    }
    let world = World::new().await?;
    let (output, _) = change_during_stall(&world, &["demote", "--yes"]).await?;
    let message = stderr(&output);
    ensure!(output.status.code() == Some(OUTCOME_UNKNOWN), "{}: {message}", output.status);
    ensure!(message.matches("not known").count() == 1 && message.contains("may still take effect"), "{message}");
    world.cluster.finish().await
}
