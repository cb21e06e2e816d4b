//! Tests scheduled backups to an object store that has outages and whose access keys change.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use axum::http::{HeaderMap, Method, StatusCode};
use axum::response::Response;
use serde_json::json;
use woad_tests::{Cluster, ClusterSetup, Node, Realm, eventually, read_dir_contents};

use crate::fake_s3::{FakeS3, error_response};
use crate::operator::{
    MARKER_FILE, combined_output, import_users, restore, wait_for_new_backup, wait_until_saved, woadctl_ok,
};

const TARGET: &str = "s3://woad/iam";
/// The secret access key, which must appear only in the credentials file.
const SECRET: &str = "s3cret-that-only-this-test-knows";
const TIMEOUT: Duration = Duration::from_secs(30);

/// Injected fault: the upload is cut off before its end, and what was written cannot be deleted.
fn fail_before_manifest(method: &Method, name: &str, _: &HeaderMap) -> Option<Response> {
    let is_denied = method == Method::DELETE || (method == Method::PUT && name.ends_with("/manifest"));
    is_denied.then(|| error_response(StatusCode::FORBIDDEN, "AccessDenied"))
}

/// Injected fault: only the new access keys are accepted.
fn require_new_keys(_: &Method, _: &str, headers: &HeaderMap) -> Option<Response> {
    let signed = headers.get("authorization").and_then(|value| value.to_str().ok()).unwrap_or_default();
    (!signed.contains("Credential=second/")).then(|| error_response(StatusCode::FORBIDDEN, "InvalidAccessKeyId"))
}

/// Injected fault: the store is unavailable.
#[expect(clippy::unnecessary_wraps, reason = "other faults apply only to some requests")]
fn fail_all_requests(_: &Method, _: &str, _: &HeaderMap) -> Option<Response> {
    Some(error_response(StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable"))
}

/// Writes the access keys to the file atomically, because it may be read at any time.
fn write_keys(file: &Path, store: &FakeS3, id: &str) -> Result<()> {
    let new = file.with_extension("new");
    let endpoint = format!("endpoint = http://{}", store.address);
    fs::write(&new, format!("access_key_id = {id}\nsecret_access_key = {SECRET}\n{endpoint}\n"))?;
    fs::set_permissions(&new, Permissions::from_mode(0o600))?;
    Ok(fs::rename(new, file)?)
}

async fn create_client(node: &Node, realm: &Realm, name: &str) -> Result<()> {
    node.admin
        .post(&format!("/v1/realms/{}/clients", realm.id), &Realm::client_body(name))
        .await?
        .expect_status(201)
        .map(drop)
}

/// Waits until the node's log contains this message.
async fn wait_for_log(node: &Node, message: &str) -> Result<()> {
    eventually(message, TIMEOUT, async || node.log().contains(message).then_some(())).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn schedule_survives_cut_off_uploads_new_keys_and_a_store_that_was_away_for_long() -> Result<()> {
    let dir = tempfile::TempDir::with_prefix("woad-bucket-")?;
    let store = FakeS3::start().await;
    let keys = dir.path().join("keys");
    write_keys(&keys, &store, "first")?;
    store.objects.lock().unwrap().insert(format!("iam/{}", MARKER_FILE.0), MARKER_FILE.1.into());
    let path = keys.to_str().context("the path is not UTF-8")?;
    let target = [TARGET, "--credentials", path];
    let mut cluster =
        Cluster::start(ClusterSetup { nodes: 1, spare_nodes: 1, snapshot_bytes: Some(64 * 1024) }).await?;
    cluster.register_secret(SECRET);
    let realm = cluster.create_realm(0, json!({})).await?;

    cluster.hide_info_logs();

    // The first upload is cut off, and the node is killed.
    store.set_fault(Some(fail_before_manifest));
    let schedule = [format!("backup.to={TARGET}"), format!("backup.credentials_file={path}")];
    let settings = ["settings", "update", &schedule[0], &schedule[1], "backup.ship_log=1s", "backup.log_cap=1MiB"];
    woadctl_ok(cluster.node(0)?, &settings).await?;
    wait_for_log(cluster.node(0)?, "a scheduled backup failed").await?;
    cluster.node_mut(0)?.kill().await?;
    let cut_off = store.objects.lock().unwrap().clone();
    ensure!(cut_off.keys().any(|name| name.contains("/full/")), "nothing was written: {:?}", cut_off.keys());
    store.set_fault(None);
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.wait_until_ready().await?;
    let node = cluster.node(0)?;
    let first = wait_for_new_backup(node, &target, 0).await?;
    ensure!(first.len() == 1, "an unfinished backup is listed: {first:?}");
    woadctl_ok(node, &[&["backup", "verify", "--from"], target.as_slice()].concat()).await?;

    // The keys are replaced, and the file is world-readable for a while. Neither requires a restart.
    store.set_fault(Some(require_new_keys));
    create_client(node, &realm, "new-keys").await?;
    wait_for_log(node, "InvalidAccessKeyId").await?;
    write_keys(&keys, &store, "second")?;
    wait_until_saved(node, &target).await?;
    fs::set_permissions(&keys, Permissions::from_mode(0o644))?;
    create_client(node, &realm, "open-keys").await?;
    wait_for_log(node, "chmod 600").await?;
    fs::set_permissions(&keys, Permissions::from_mode(0o600))?;
    let saved = wait_until_saved(node, &target).await?;

    // The store stays down until the log can no longer be retained.
    store.set_fault(Some(fail_all_requests));
    // Import enough to take a few seconds: entries that arrive between two checks of the log can only be purged
    // together.
    import_users(node, &realm, dir.path(), 12_000).await?;
    let poll = async || node.status_number("purged").await.ok().filter(|purged| *purged > saved + 1);
    let (purged, _) = eventually("the log is purged although it was not saved", TIMEOUT, poll).await?;
    store.set_fault(None);
    let backups = wait_for_new_backup(node, &target, first.len()).await?;
    println!("the log after entry {saved} is lost, up to {purged} at least; backups: {backups:?}");

    let bundle = dir.path().join("bundle.json");
    fs::write(&bundle, &cluster.recovery_bundle)?;
    let inside_gap =
        restore(cluster.node(1)?, TARGET, &bundle, &["--credentials", path, "--until", &purged.to_string()])?;
    let text = combined_output(&inside_gap);
    let edges = text.contains("is in a gap") && text.contains(&format!("log entry {saved})"));
    ensure!(!inside_gap.status.success() && edges, "{text}");
    create_client(node, &realm, "behind").await?;
    wait_until_saved(node, &target).await?;
    let restore_output = restore(cluster.node(1)?, TARGET, &bundle, &["--credentials", path])?;
    ensure!(restore_output.status.success(), "{}", combined_output(&restore_output));
    assert_secret_hidden(node).await?;
    cluster.finish().await
}

/// Asserts that the secret key is neither displayed nor stored. The logs are searched when the cluster is shut down.
async fn assert_secret_hidden(node: &Node) -> Result<()> {
    let history = woadctl_ok(node, &["settings", "history"]).await?;
    let events = node.admin.get_json("/v1/cluster/audit").await?;
    let command = fs::read(format!("/proc/{}/cmdline", node.process_id()?))?;
    let texts = [history.to_string().into_bytes(), events.to_string().into_bytes(), command];
    let contains_secret = |text: &[u8]| text.windows(SECRET.len()).any(|window| window == SECRET.as_bytes());
    ensure!(!texts.iter().any(|text| contains_secret(text)), "the secret key is shown");
    let stored = read_dir_contents(&node.data_dir())?;
    let leak = stored.iter().find(|(_, content)| contains_secret(content));
    ensure!(leak.is_none(), "the secret key is stored in {:?}", leak.map(|(path, _)| path));
    Ok(())
}
