//! F34 and F32: a data directory that was rolled back to an older state, including its sentinel file.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Node, Realm, eventually, find_program};

use crate::fixture::Fixture;

const TIMEOUT: Duration = Duration::from_secs(20);
/// The exit code which signals that the node must join the cluster again.
const REJOIN_EXIT_CODE: i32 = 65;

fn copy_dir(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let path = entry?.path();
        let target = to.join(path.file_name().context("a name")?);
        match fs::symlink_metadata(&path)?.file_type() {
            kind if kind.is_dir() => copy_dir(&path, &target)?,
            kind if kind.is_file() => drop(fs::copy(&path, &target)?),
            _ => {}
        }
    }
    Ok(())
}

/// Returns a member's entry in the cluster status of `node`.
async fn find_member(node: &Node, id: u64) -> Option<Value> {
    let status = node.status().await.ok()?;
    status.get("members")?.as_array()?.iter().find(|member| member["id"] == id).cloned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rolled_back_data_directory_is_rejected_by_the_leader_and_the_node_rejoins_with_one_command() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower = (leader + 1) % 3;
    let id = fixture.node(follower).status_number("node").await?;
    let token = fixture.node(leader).https.obtain_token(&fixture.client).await?;
    fixture.cluster.nodes[follower].terminate().await?;
    let data = fixture.node(follower).data_dir();
    let older = fixture.node(follower).data_dir().with_extension("older");
    copy_dir(&data, &older)?;

    fixture.cluster.nodes[follower].start(None)?;
    fixture.cluster.nodes[follower].wait_until_ready().await?;
    fixture.node(leader).https.revoke(&fixture.client, &token).await?.expect_status(200)?;
    for number in 0..20 {
        let path = format!("/v1/realms/{}/clients", fixture.realm.id);
        fixture
            .node(leader)
            .admin
            .post(&path, &Realm::client_body(&format!("later-{number}")))
            .await?
            .expect_status(201)?;
    }
    let last = fixture.node(leader).status_number("last_log").await?;
    let is_caught_up =
        async || (find_member(fixture.node(leader), id).await?["matched"].as_u64()? >= last).then_some(());
    eventually("the leader knows that the follower has it all", TIMEOUT, is_caught_up).await?;
    fixture.cluster.nodes[follower].terminate().await?;
    ensure!(
        fixture.cluster.wait_for_leader(&[leader, (leader + 2) % 3]).await? == leader,
        "the leader must not change"
    );
    fs::remove_dir_all(&data)?;
    fs::rename(&older, &data)?;

    fixture.cluster.nodes[follower].start(None)?;
    let node = fixture.node(follower);
    let rejection_reason = async || {
        let readiness = node.admin.get("/readyz").await.ok().filter(|response| response.status == 503)?.json().ok()?;
        readiness.pointer("/checks/data/seen")?.as_str().map(str::to_owned)
    };
    let message = eventually("the node reports that it was rejected", TIMEOUT, rejection_reason).await?.0;
    ensure!(message.contains("join again"), "{message}");
    let is_behind = async || find_member(fixture.node(leader), id).await.filter(|member| member["behind"] == true);
    eventually("the leader shows that the node is behind", TIMEOUT, is_behind).await?;
    ensure!(
        node.status().await?["fault"].as_str().is_some_and(|error| error.contains("join again")),
        "the status must show the fatal error"
    );
    let response = node.https.introspect(&fixture.client, &token).await?;
    ensure!(response.active().is_none(), "the node still serves introspection: {}", response.body);

    fixture.cluster.nodes[follower].terminate().await?;
    fixture.cluster.nodes[follower].start(None)?;
    let status = fixture.cluster.nodes[follower].wait_for_exit().await?;
    ensure!(status.code() == Some(REJOIN_EXIT_CODE), "unexpected exit status after a restart: {status}");
    ensure!(fixture.node(follower).log().contains("woad rejoin"), "the log must name the remedy");

    let path = format!("/v1/cluster/members/{id}?destroyed=true");
    fixture.node(leader).admin.send("DELETE", &path, "", bytes::Bytes::new()).await?.expect_status(204)?;
    let token = fixture.cluster.create_join_token(leader).await?;
    let mut command = tokio::process::Command::new(find_program("woad")?);
    command.arg("--config").arg(fixture.node(follower).config_path()).arg("rejoin").stdin(std::process::Stdio::piped());
    // The test run's environment variables must not reach the program.
    command.env_clear().stdout(std::process::Stdio::piped()).stderr(std::process::Stdio::piped());
    let mut child = command.spawn()?;
    let mut child_stdin = child.stdin.take().context("no standard input")?;
    tokio::io::AsyncWriteExt::write_all(&mut child_stdin, token.as_bytes()).await?;
    drop(child_stdin);
    let output = child.wait_with_output().await?;
    let message = String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success() && message.contains(", a voter") && message.contains("damaged-"), "{message}");

    fixture.cluster.nodes[follower].start(None)?;
    fixture.cluster.nodes[follower].wait_until_ready().await?;
    ensure!(fixture.node(follower).status_number("node").await? != id, "the node must have a new ID");
    fixture.cluster.finish().await
}
