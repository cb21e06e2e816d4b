use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tokio::process::{Child, Command};
use woad_tests::{ClusterSetup, Node, eventually, find_program};

use crate::fixture::Fixture;

/// The new node must join and copy the data within this time, and a busy machine may be slow.
const TIMEOUT: Duration = Duration::from_secs(60);

fn spawn_replace_command(node: &Node, old: u64, token: &Path) -> Result<Child> {
    let mut command = Command::new(find_program("woadctl")?);
    command.arg("--socket").arg(node.data_dir().join("woad.sock")).args([
        "cluster",
        "replace",
        &old.to_string(),
        "--yes",
    ]);
    command.arg("--destroyed").arg("--token-file").arg(token);
    Ok(command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true).spawn()?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_lost_node_is_replaced_in_one_step_that_can_be_interrupted() -> Result<()> {
    let mut fixture =
        Fixture::with_setup(ClusterSetup { spare_nodes: 1, ..ClusterSetup::default() }, json!({})).await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let lost = leader;
    let admin_node = (leader + 1) % 3;
    let old = fixture.node(lost).status_number("node").await?;
    fixture.cluster.node_mut(lost)?.kill().await?;
    let survivors: Vec<usize> = (0..3).filter(|index| *index != lost).collect();
    fixture.cluster.wait_for_leader(&survivors).await?;

    let dir = tempfile::tempdir()?;
    let file = dir.path().join("token");
    let mut interrupted = spawn_replace_command(fixture.node(admin_node), old, &file)?;
    let read_token = async || fs::read_to_string(&file).ok().filter(|token| token.ends_with('\n'));
    let token = eventually("the token is in its file", TIMEOUT, read_token).await?.0;
    ensure!(fs::metadata(&file)?.permissions().mode() & 0o777 == 0o600, "other users can read the token file");
    fixture.cluster.register_secret(token.split('.').nth(2).context("no secret")?);
    interrupted.kill().await?;
    let members = fixture.node(admin_node).status().await?["members"].as_array().map_or(0, Vec::len);
    ensure!(members == 3, "the old member was removed before the new one joined");

    fixture.cluster.node_mut(3)?.start(Some(token.trim()))?;
    fixture.cluster.node_mut(3)?.wait_until_ready().await?;
    let output =
        tokio::time::timeout(TIMEOUT, spawn_replace_command(fixture.node(admin_node), old, &file)?.wait_with_output())
            .await??;
    let stderr = String::from_utf8(output.stderr)?;
    ensure!(output.status.success() && stderr.contains("node 4 has taken over"), "{stderr}");
    ensure!(fs::read_to_string(&file)? == token, "another token was created, although the new node had joined");

    // The leader has committed the new membership; this node may be the last to receive it.
    let members_without_old = async || {
        let members = fixture.node(admin_node).status().await.ok()?["members"].as_array()?.clone();
        members.iter().all(|member| member["id"] != old).then_some(members)
    };
    let (members, _) = eventually("the old member is gone", TIMEOUT, members_without_old).await?;
    ensure!(members.len() == 3 && members.iter().all(|member| member["voter"] == true), "{members:?}");
    let retry_output =
        tokio::time::timeout(TIMEOUT, spawn_replace_command(fixture.node(admin_node), old, &file)?.wait_with_output())
            .await??;
    ensure!(
        retry_output.status.success(),
        "repeating the command must succeed: {}",
        String::from_utf8(retry_output.stderr)?
    );
    fixture.cluster.finish().await
}
