use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tokio::process::{Child, Command};
use woad_tests::{Node, Setup, eventually, program};

use crate::world::World;

/// The new node must join and copy the data within this time, and a busy machine may be slow.
const LIMIT: Duration = Duration::from_secs(60);

fn replace(at: &Node, old: u64, token: &Path) -> Result<Child> {
    let mut command = Command::new(program("woadctl")?);
    command.arg("--socket").arg(at.data().join("woad.sock")).args(["cluster", "replace", &old.to_string(), "--yes"]);
    command.arg("--destroyed").arg("--token-file").arg(token);
    Ok(command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true).spawn()?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_node_is_replaced_in_one_step_that_can_be_interrupted() -> Result<()> {
    let mut world = World::with(Setup { spare: 1, ..Setup::default() }, json!({})).await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    let (lost, asked) = (leader, (leader + 1) % 3);
    let old = world.node(lost).figure("node").await?;
    world.cluster.node_mut(lost)?.kill().await?;
    let left: Vec<usize> = (0..3).filter(|place| *place != lost).collect();
    world.cluster.leader(&left).await?;

    let folder = tempfile::tempdir()?;
    let file = folder.path().join("token");
    let mut interrupted = replace(world.node(asked), old, &file)?;
    let written = async || fs::read_to_string(&file).ok().filter(|token| token.ends_with('\n'));
    let token = eventually("the token is in its file", LIMIT, written).await?.0;
    ensure!(fs::metadata(&file)?.permissions().mode() & 0o777 == 0o600, "others can read the token");
    world.cluster.secret(token.split('.').nth(2).context("no secret")?);
    interrupted.kill().await?;
    let members = world.node(asked).status().await?["members"].as_array().map_or(0, Vec::len);
    ensure!(members == 3, "the old member was given up before there was a new one");

    world.cluster.node_mut(3)?.start(Some(token.trim()))?;
    world.cluster.node_mut(3)?.ready().await?;
    let ended = tokio::time::timeout(LIMIT, replace(world.node(asked), old, &file)?.wait_with_output()).await??;
    let told = String::from_utf8(ended.stderr)?;
    ensure!(ended.status.success() && told.contains("node 4 has taken over"), "{told}");
    ensure!(fs::read_to_string(&file)? == token, "another token was made, although the new node had joined");

    // The leader has committed the new membership; this node may be the last to receive it.
    let without_old = async || {
        let members = world.node(asked).status().await.ok()?["members"].as_array()?.clone();
        members.iter().all(|member| member["id"] != old).then_some(members)
    };
    let (members, _) = eventually("the old member is gone", LIMIT, without_old).await?;
    ensure!(members.len() == 3 && members.iter().all(|member| member["voter"] == true), "{members:?}");
    let again = tokio::time::timeout(LIMIT, replace(world.node(asked), old, &file)?.wait_with_output()).await??;
    ensure!(again.status.success(), "said again, it is done: {}", String::from_utf8(again.stderr)?);
    world.cluster.finish().await
}
