//! Three realms under load: one is restored to an earlier second and one is moved to a second cluster, with a leader
//! killed during each. The third must not notice.

use std::fs;
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context as _, Result, ensure};
use http::Method;
use serde_json::{Value, json};
use tokio::process::{Child, Command};
use woad_tests::{Cluster, ClusterSetup, HOST, Node, OTHER_HOST, THIRD_HOST, eventually, find_program, quick_or_full};

use crate::load::LoadGenerator;
use crate::observer::Observer;
use crate::operator::{self, combined_output, import_users, wait_for_new_backup, wait_until_saved, woadctl_ok};
use crate::point_in_time::{check_restore_point, format_timestamp, now_seconds};
use crate::tenant::Tenant;

const ALL_NODES: [usize; 3] = [0, 1, 2];

fn timeout() -> Duration {
    Duration::from_secs(quick_or_full(120, 900))
}

/// Starts `woad restore` beside a running node, with its temporary files in `dir`.
fn start_restore(node: &Node, dir: &Path, options: &[&str]) -> Result<Child> {
    let mut command = Command::new(find_program("woad")?);
    command.env_clear().env("TMPDIR", dir.join("tmp")).arg("--config").arg(node.config_path()).arg("restore");
    command.arg("--from").arg(dir.join("backups")).arg("--bundle").arg(dir.join("bundle.json")).args(options);
    Ok(command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true).spawn()?)
}

/// Waits for the command, and expects this outcome and a text in its output.
async fn expect_outcome(restore: Child, is_success: bool, text: &str) -> Result<()> {
    let output = tokio::time::timeout(timeout(), restore.wait_with_output()).await??;
    let printed = combined_output(&output);
    println!("{printed}");
    ensure!(output.status.success() == is_success && printed.contains(text), "expected {text:?}: {printed}");
    Ok(())
}

async fn wait_for_phase(node: &Node, realm: &str, phase: &str) -> Result<()> {
    let (path, started) = (format!("/v1/realms/{realm}/restore"), Instant::now());
    // Without a pause, because the import of a small realm is short.
    loop {
        let status = node.admin.get_json(&path).await.unwrap_or_default();
        if status["phase"] == phase {
            return Ok(());
        }
        ensure!(status["phase"] != "completed" && started.elapsed() < timeout(), "not in phase {phase}: {status}");
    }
}

/// Kills the leader, and restarts it once another has taken over.
async fn kill_leader(cluster: &mut Cluster, observer: Option<&Observer>) -> Result<()> {
    let leader = cluster.wait_for_leader(&ALL_NODES).await?;
    if let Some(observer) = observer {
        observer.exclude(leader).await;
    }
    cluster.node_mut(leader)?.kill().await?;
    if let Some(observer) = observer {
        let gap = observer.wait_until_served().await?;
        println!("the third realm serves everything again {gap:?} after the leader was killed");
        // Only a full-size run has the machine to itself.
        ensure!(quick_or_full(true, gap < Duration::from_secs(2)), "the third realm was away for {gap:?}");
    }
    let survivors = cluster.running_nodes();
    cluster.wait_for_leader(&survivors).await?;
    cluster.node_mut(leader)?.start(None)?;
    cluster.node_mut(leader)?.wait_until_ready().await?;
    if let Some(observer) = observer {
        observer.include_all().await;
    }
    Ok(())
}

/// Restores a realm to the second before a group was deleted by mistake.
async fn restore_to_an_earlier_second(
    cluster: &mut Cluster,
    dir: &Path,
    tenant: &Tenant,
    observer: &Observer,
) -> Result<()> {
    let load = LoadGenerator::start(&tenant.scim, &tenant.endpoints, 10);
    let group = tenant.scim.create_group("physics").await?;
    tenant.scim.add_member(&group, &tenant.user).await?;
    let leaver = tenant.scim.create_user("leaver").await?;
    load.wait_for_progress(5).await?;
    let until = now_seconds()? + 1;
    eventually("the second is over", timeout(), async || (now_seconds().ok()? > until + 1).then_some(())).await?;
    tenant.scim.send(Method::DELETE, &format!("/Groups/{group}"), None).await?.expect_status(204)?;
    wait_until_saved(cluster.node(0)?, &[&dir.join("backups").to_string_lossy()]).await?;

    let until_text = format_timestamp(until)?;
    let options = ["--realm", &tenant.realm.id, "--until", &until_text, "--yes"];
    expect_outcome(start_restore(cluster.node(0)?, dir, &options[..4])?, false, "Nothing was changed").await?;
    // This suspension is in no backup yet.
    woadctl_ok(cluster.node(0)?, &["settings", "update", "backup.ship_log=1h"]).await?;
    tenant.scim.set_active(&leaver, false).await?;
    let restore = start_restore(cluster.node(0)?, dir, &options)?;
    wait_for_phase(cluster.node(1)?, &tenant.realm.id, "removing").await?;
    tenant.endpoints[2].request_token(&tenant.robot, "storage.read:/").await?.expect_status(503)?;
    let created = load.stop().await;
    wait_for_phase(cluster.node(1)?, &tenant.realm.id, "importing").await?;
    kill_leader(cluster, Some(observer)).await?;
    expect_outcome(restore, true, "is restored and in service").await?;

    let existing = tenant.list_user_names(cluster.node(1)?).await?;
    let (kept, lost) = check_restore_point(&created, &existing, until)?;
    ensure!(kept > 0 && lost > 0, "too few users: {kept} kept and {lost} lost");
    let scim = tenant.connect_scim(&tenant.endpoints[2]).await?;
    let get = async |path: String| scim.send(Method::GET, &path, None).await?.expect_status(200)?.json();
    let restored_group: Value = get(format!("/Groups/{group}")).await?;
    ensure!(restored_group.pointer("/members/0/value") == Some(&json!(tenant.user.id)), "{restored_group}");
    ensure!(get(format!("/Users/{}", leaver.id)).await?["active"] == false, "a suspension was lost");
    tenant.assert_credentials_work(&tenant.endpoints).await
}

/// Moves a realm to another cluster, and purges it from the source.
async fn move_to_second_cluster(source: &mut Cluster, dir: &Path, tenant: &Tenant, observer: &Observer) -> Result<()> {
    let mut destination = Cluster::start_beside(ClusterSetup::default()).await?;
    destination.hide_info_logs();
    let id = tenant.realm.id.as_str();
    let options = ["--realm", id, "--move", "--yes"];
    expect_outcome(start_restore(destination.node(0)?, dir, &options)?, false, "is still in service").await?;
    let load = LoadGenerator::start(&tenant.scim, &tenant.endpoints, 10);
    load.wait_for_progress(5).await?;
    let has_parts = async || {
        let chains = source.node(0).ok()?.admin.get_json("/v1/cluster/audit/chains").await.ok()?;
        chains["chains"].as_array()?.iter().any(|chain| chain["parts"].as_u64() > Some(0)).then_some(())
    };
    eventually("a part of the audit log is archived", timeout(), has_parts).await?;
    woadctl_ok(source.node(0)?, &["realm", "delete", id, "--yes"]).await?;
    let created = load.stop().await;
    woadctl_ok(source.node(0)?, &["backup", "create"]).await?;
    expect_outcome(start_restore(source.node(0)?, dir, &options)?, false, "already has a realm").await?;

    // The command's own node is the one that is killed.
    let leader = destination.wait_for_leader(&ALL_NODES).await?;
    let restore = start_restore(destination.node(leader)?, dir, &options)?;
    wait_for_phase(destination.node(leader)?, id, "uploading").await?;
    let (at_destination, at_source) =
        tokio::join!(kill_leader(&mut destination, None), kill_leader(source, Some(observer)));
    at_destination.and(at_source)?;
    expect_outcome(restore, true, "is in service").await?;

    let hosts = destination.realm_hosts(OTHER_HOST);
    let path = format!("/v1/realms/{id}");
    let body = json!({ "hosts": hosts }).to_string();
    destination.node(0)?.admin.send("PATCH", &path, "application/json", body.into()).await?.expect_status(200)?;
    let endpoints: Vec<_> = destination.endpoints().iter().map(|node| node.with_host(OTHER_HOST)).collect();
    tenant.assert_credentials_work(&endpoints).await?;
    let existing = tenant.list_user_names(destination.node(1)?).await?;
    ensure!(created.iter().all(|user| existing.contains(&user.user_name)), "the move lost an acknowledged write");
    woadctl_ok(destination.node(2)?, &["audit", "verify", id]).await?;
    let search = ["audit", "list", id, "--user", &tenant.user.id, "--event", "user.create"];
    let found = woadctl_ok(destination.node(2)?, &search).await?;
    ensure!(found["events"].as_array().is_some_and(|events| events.len() == 1), "an archived event was lost: {found}");
    woadctl_ok(destination.node(2)?, &["cluster", "verify"]).await?;
    destination.assert_logs_clean()?;
    destination.stop().await?;

    ensure!(!tenant.find_traces(source.node(0)?)?.is_empty(), "the search finds no traces even before the purge");
    woadctl_ok(source.node(0)?, &["settings", "update", "backup.ship_log=1s"]).await?;
    woadctl_ok(source.node(0)?, &["realm", "purge", id, "--yes"]).await?;
    woadctl_ok(source.node(0)?, &["cluster", "compact", "--timeout", "10m"]).await?;
    for node in &source.nodes {
        let traces = tenant.find_traces(node)?;
        ensure!(traces.is_empty(), "traces remain: {traces:?}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_realm_is_restored_and_one_is_moved_while_a_third_keeps_serving() -> Result<()> {
    let dir = tempfile::TempDir::with_prefix("woad-single-realm-")?;
    let dir = dir.path();
    let target = dir.join("backups");
    let from = operator::create_target(&target)?;
    fs::create_dir(dir.join("tmp"))?;
    let mut cluster = Cluster::start_three_nodes().await?;
    cluster.hide_info_logs();
    fs::write(dir.join("bundle.json"), &cluster.recovery_bundle)?;
    let restored = Tenant::create(&cluster, "main", HOST).await?;
    let moved = Tenant::create(&cluster, "other", OTHER_HOST).await?;
    let third = Tenant::create(&cluster, "third", THIRD_HOST).await?;
    for tenant in [&restored, &moved] {
        import_users(cluster.node(0)?, &tenant.realm, dir, quick_or_full(500, 10_000)).await?;
    }
    woadctl_ok(cluster.node(1)?, &["settings", "update", &format!("backup.to={from}"), "backup.ship_log=1s"]).await?;
    wait_for_new_backup(cluster.node(2)?, &[from], 0).await?;

    woadctl_ok(cluster.node(1)?, &["audit", "archive", &moved.realm.id, "--after", "1s"]).await?;

    let started = SystemTime::now();
    let load = LoadGenerator::start(&third.scim, &third.endpoints, quick_or_full(5, 50));
    let observer = Observer::start(&third);
    restore_to_an_earlier_second(&mut cluster, dir, &restored, &observer).await?;
    move_to_second_cluster(&mut cluster, dir, &moved, &observer).await?;
    let issued_tokens = observer.stop().await?;
    let created = load.stop().await;
    let existing = third.list_user_names(cluster.node(0)?).await?;
    let lost = created.iter().find(|user| !existing.contains(&user.user_name));
    ensure!(lost.is_none() && !created.is_empty(), "the third realm lost {lost:?}");
    println!(
        "in {:?}, the third realm issued {issued_tokens} tokens and kept {} writes",
        started.elapsed()?,
        created.len()
    );
    let introspection = third.endpoints[0].introspect(&third.robot, &third.tokens.access_token).await?;
    ensure!(introspection.active() == Some(true), "a token of the third realm was revoked");

    ensure!(fs::read_dir(dir.join("tmp"))?.next().is_none(), "a copy of the cluster's data was left behind");
    woadctl_ok(cluster.node(0)?, &["audit", "verify", &restored.realm.id]).await?;
    woadctl_ok(cluster.node(0)?, &["cluster", "verify"]).await.context("the replicas differ")?;
    cluster.assert_logs_clean()?;
    cluster.stop().await
}

async fn start_single_node(dir: &Path) -> Result<Cluster> {
    fs::create_dir(dir.join("tmp"))?;
    let cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
    fs::write(dir.join("bundle.json"), &cluster.recovery_bundle)?;
    Ok(cluster)
}

async fn create_first_backup(node: &Node, dir: &Path) -> Result<()> {
    woadctl_ok(node, &["backup", "create", "--new", "--to", &dir.join("backups").to_string_lossy()]).await.map(drop)
}

async fn delete_and_purge(node: &Node, realm: &str) -> Result<()> {
    woadctl_ok(node, &["realm", "delete", realm, "--yes"]).await?;
    woadctl_ok(node, &["realm", "purge", realm, "--yes"]).await.map(drop)
}

async fn wait_until_purged(node: &Node) -> Result<()> {
    let is_gone = async || node.admin.get_json("/v1/realms").await.ok()?.get("deleted").is_none().then_some(());
    eventually("the realm is purged", timeout(), is_gone).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn realm_that_was_purged_after_its_backup_returns_as_deleted() -> Result<()> {
    let dir = tempfile::TempDir::with_prefix("woad-single-realm-")?;
    let dir = dir.path();
    let cluster = start_single_node(dir).await?;
    let (node, realm) = (cluster.node(0)?, cluster.create_realm(0, json!({})).await?);
    let robot = cluster.create_client(0, &realm, "robot").await?;
    create_first_backup(node, dir).await?;
    woadctl_ok(node, &["realm", "set-issuer", &realm.id, &format!("{}/new", realm.issuer), "--yes"]).await?;
    delete_and_purge(node, &realm.id).await?;
    let options = ["--realm", &realm.id, "--yes"];
    expect_outcome(start_restore(node, dir, &options)?, false, "is being purged or restored").await?;
    wait_until_purged(node).await?;

    expect_outcome(start_restore(node, dir, &options)?, true, "Realm main is restored as deleted. To put").await?;
    let listed = woadctl_ok(node, &["cluster", "reverted-restriction", "list"]).await?;
    ensure!(listed.to_string().contains("all its tokens are revoked"), "{listed}");
    woadctl_ok(node, &["realm", "recover", &realm.id]).await?;
    node.https.obtain_token(&robot).await?;
    cluster.stop().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn move_is_rejected_if_the_destination_has_served_the_realm_since_the_backup() -> Result<()> {
    let dir = tempfile::TempDir::with_prefix("woad-single-realm-")?;
    let dir = dir.path();
    let cluster = start_single_node(dir).await?;
    let (node, realm) = (cluster.node(0)?, cluster.create_realm(0, json!({})).await?);
    woadctl_ok(node, &["realm", "delete", &realm.id, "--yes"]).await?;
    create_first_backup(node, dir).await?;
    woadctl_ok(node, &["realm", "recover", &realm.id]).await?;
    delete_and_purge(node, &realm.id).await?;
    wait_until_purged(node).await?;

    let restore = start_restore(node, dir, &["--realm", &realm.id, "--move", "--yes"])?;
    expect_outcome(restore, false, "a move would undo its later revocations").await?;
    let realms = node.admin.get_json("/v1/realms").await?;
    ensure!(realms["realms"] == json!([]), "the realm returned: {realms}");
    cluster.stop().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn realm_that_was_served_after_the_purge_in_its_backups_returns_without_tokens() -> Result<()> {
    let dir = tempfile::TempDir::with_prefix("woad-single-realm-")?;
    let dir = dir.path();
    let cluster = start_single_node(dir).await?;
    let (node, realm) = (cluster.node(0)?, cluster.create_realm(0, json!({})).await?);
    let target = dir.join("backups").to_string_lossy().into_owned();
    woadctl_ok(node, &["realm", "delete", &realm.id, "--yes"]).await?;
    create_first_backup(node, dir).await?;
    let while_deleted = operator::fetch_last_backup_index(node, &target).await?.to_string();
    woadctl_ok(node, &["realm", "purge", &realm.id, "--yes"]).await?;
    wait_until_purged(node).await?;
    woadctl_ok(node, &["backup", "create", "--to", &target]).await?;

    let options = ["--realm", &realm.id, "--until", &while_deleted, "--yes"];
    expect_outcome(start_restore(node, dir, &options)?, true, "is restored as deleted").await?;
    let list_reverted = async || woadctl_ok(node, &["cluster", "reverted-restriction", "list"]).await;
    ensure!(!list_reverted().await?.to_string().contains("all its tokens are revoked"), "nothing was lost yet");
    woadctl_ok(node, &["realm", "recover", &realm.id]).await?;
    delete_and_purge(node, &realm.id).await?;
    wait_until_purged(node).await?;

    expect_outcome(start_restore(node, dir, &options)?, true, "is restored as deleted").await?;
    let listed = list_reverted().await?;
    ensure!(listed.to_string().contains("all its tokens are revoked"), "{listed}");
    cluster.stop().await
}
