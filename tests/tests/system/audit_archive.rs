//! Archives a realm's audit log on three nodes, and then searches, verifies, damages and erases the archived events.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, Node, TestUser, eventually};

use crate::realm_deletion::{expect_failure, woadctl};
use crate::secrets_at_rest::collect_files;

/// Longer than several backups at the shortest interval.
const TIMEOUT: Duration = Duration::from_secs(120);

async fn load_status(node: &Node) -> Option<Value> {
    node.admin.get_json("/v1/cluster/audit/chains").await.ok()?.pointer("/chains/1").cloned()
}

async fn wait_until_all_is_archived(node: &Node) -> Result<()> {
    let is_archived = async || (load_status(node).await?.get("stored_events")?.as_u64()? == 0).then_some(());
    eventually("all events are archived", TIMEOUT, is_archived).await.map(drop)
}

/// Returns the path and the content of each object in the archive.
fn read_objects(target: &Path) -> Result<Vec<(PathBuf, Vec<u8>)>> {
    let mut objects = Vec::new();
    collect_files(&target.join("audit"), &mut objects)?;
    Ok(objects)
}

fn list_events(node: &Node, options: &str) -> Result<Vec<Value>> {
    let response: Value = serde_json::from_str(&woadctl(node, &format!("-o json audit list main {options}"))?)?;
    response.get("events").and_then(Value::as_array).cloned().context("no events")
}

/// Checks that the unfiltered list and a valid export each have one `user.create` event with only a redacted copy.
pub(crate) fn expect_one_redacted_creation(node: &Node) -> Result<()> {
    let dir = tempfile::tempdir()?;
    let export = dir.path().join("export.jsonl");
    woadctl(node, &format!("audit export main --out {}", export.display()))?;
    ensure!(woadctl(node, &format!("audit verify --file {}", export.display()))?.contains("the chain is valid"));
    let exported = fs::read_to_string(export)?.lines().map(serde_json::from_str).collect::<Result<Vec<Value>, _>>()?;
    ensure!(exported.iter().all(|line| line["body"].is_null() || line.get("event").is_none()));
    for events in [list_events(node, "--from 1 --limit 100")?, exported] {
        let is_redacted = |event: &&Value| event["body"].is_null() && event["event"]["what"] == "user.create";
        ensure!(events.iter().filter(is_redacted).count() == 1, "{events:?}");
    }
    Ok(())
}

/// Alters every object, and checks that reading fails and that an erasure waits until the objects are intact again.
async fn erase_user_while_damaged(node: &Node, target: &Path, user: &TestUser) -> Result<()> {
    let objects = read_objects(target)?;
    for (path, content) in &objects {
        let mut altered = content.clone();
        *altered.last_mut().context("an empty object")? ^= 1;
        fs::write(path, altered)?;
    }
    expect_failure(node, "audit verify main", "/realm-main/000000000001-")?;
    let export = target.join("export.jsonl");
    expect_failure(node, &format!("audit export main --out {}", export.display()), "was modified")?;
    ensure!(!export.exists(), "an incomplete export was left behind");
    expect_failure(node, &format!("audit list main --user {}", user.id), "was modified")?;

    let path = format!("/v1/realms/main/users/{}?erase=true", user.id);
    let erasure = node.admin.send("DELETE", &path, "application/json", String::new().into()).await?.json()?;
    let path = format!("/v1/realms/main/erasures/{}", erasure.get("id").and_then(Value::as_str).context("no erasure")?);
    let is_reported = async || {
        let status = node.status().await.ok()?;
        status.pointer("/audit_chains/0/failures/0")?.as_str()?.contains("an erasure cannot be").then_some(())
    };
    eventually("the failure is reported", TIMEOUT, is_reported).await?;
    ensure!(
        !node.admin.get_json(&path).await?.get("done_ms").is_some_and(Value::is_u64),
        "the erasure has skipped a damaged part"
    );

    for (path, content) in &objects {
        fs::write(path, content)?;
    }
    let is_done = async || node.admin.get_json(&path).await.ok()?.get("done_ms")?.as_u64();
    eventually("the erasure is complete", TIMEOUT, is_done).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn archived_events_are_searched_verified_and_erased() -> Result<()> {
    let mut cluster = Cluster::start_three_nodes().await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower = (leader + 1) % 3;
    let node = cluster.node(follower)?;
    let alice = TestUser::create(&node.admin, &realm, "alice").await?;
    let bob = TestUser::create(&node.admin, &realm, "bob").await?;
    cluster.create_client(follower, &realm, "job").await?;
    let configuration = tempfile::Builder::new().suffix(".yaml").tempfile()?;
    fs::write(configuration.path(), woadctl(node, "config export main")?)?;
    woadctl(node, "client update main job --name renamed")?;
    let original = list_events(node, "--limit 100")?;

    expect_failure(node, "audit archive main --after 1s", "backup.to")?;
    let dir = tempfile::tempdir()?;
    let target = dir.path();
    woadctl(node, &format!("settings update backup.to={} backup.every=10s backup.keep=1", target.display()))?;
    woadctl(node, "audit archive main --after 1s")?;
    cluster.node_mut(leader)?.kill().await?;
    let survivors = cluster.running_nodes();
    cluster.wait_for_leader(&survivors).await?;
    cluster.node_mut(leader)?.start(None)?;
    cluster.node_mut(leader)?.wait_until_ready().await?;
    let node = cluster.node(follower)?;
    wait_until_all_is_archived(node).await?;

    ensure!(list_events(node, "--limit 100")?.starts_with(&original));
    expect_failure(node, &format!("config apply main --file {}", configuration.path().display()), "manual changes")?;
    ensure!(list_events(node, "--user alice --event user.create")?.len() == 1);
    ensure!(woadctl(node, "audit verify main")?.contains("the chain is valid"));
    ensure!(woadctl(node, "audit export main --out -")?.contains(&alice.id));
    ensure!(read_objects(target)?.iter().all(|(_, content)| !String::from_utf8_lossy(content).contains(&alice.id)));

    erase_user_while_damaged(node, target, &alice).await?;
    let created = list_events(node, "--user bob --event user.create")?;
    let number = created.first().and_then(|event| event["number"].as_u64()).context("bob's event is lost")?;
    woadctl(node, &format!("audit erase main {number} --yes"))?;
    wait_until_all_is_archived(node).await?;
    ensure!(list_events(node, &format!("--user {} --event user.create", bob.id))?.is_empty());
    ensure!(list_events(node, "--event user.create")?.len() == 1, "the redacted copy of alice's event is lost");
    ensure!(!woadctl(node, "audit export main --out -")?.contains(&alice.id));
    expect_one_redacted_creation(node)?;

    let is_swept = async || {
        let parts = load_status(node).await?["parts"].as_u64()?;
        (read_objects(target).ok()?.len() as u64 == parts).then_some(())
    };
    eventually("the replaced objects are deleted", TIMEOUT, is_swept).await?;
    ensure!(woadctl(cluster.node(leader)?, "audit verify main")?.contains("the chain is valid"));
    ensure!(node.status().await?.get("audit_chains").is_none());
    cluster.finish().await
}
