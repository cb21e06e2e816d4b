//! Tests scheduled backups to an object store that has outages and whose access keys change.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use axum::http::{HeaderMap, Method, StatusCode};
use axum::response::Response;
use serde_json::json;
use woad_tests::{Cluster, Node, Realm, Setup, content_of, eventually};

use crate::operator::{MARK, all_saved, another_backup, done, import_people, restore, said};
use crate::store::{Store, error};

const PLACE: &str = "s3://woad/iam";
/// The secret access key, which must appear only in the credentials file.
const SECRET: &str = "s3cret-that-only-this-test-knows";
const LIMIT: Duration = Duration::from_secs(30);

/// Injected fault: the upload is cut off before its end, and what was written cannot be deleted.
fn ends_early(method: &Method, name: &str, _: &HeaderMap) -> Option<Response> {
    let is_refused = method == Method::DELETE || (method == Method::PUT && name.ends_with("/manifest"));
    is_refused.then(|| error(StatusCode::FORBIDDEN, "AccessDenied"))
}

/// Injected fault: only the new access keys are accepted.
fn has_new_keys(_: &Method, _: &str, headers: &HeaderMap) -> Option<Response> {
    let signed = headers.get("authorization").and_then(|value| value.to_str().ok()).unwrap_or_default();
    (!signed.contains("Credential=second/")).then(|| error(StatusCode::FORBIDDEN, "InvalidAccessKeyId"))
}

/// Injected fault: the store is unavailable.
#[expect(clippy::unnecessary_wraps, reason = "others answer now and then")]
fn is_down(_: &Method, _: &str, _: &HeaderMap) -> Option<Response> {
    Some(error(StatusCode::SERVICE_UNAVAILABLE, "ServiceUnavailable"))
}

/// Writes the access keys to the file atomically, because it may be read at any time.
fn write_keys(file: &Path, store: &Store, id: &str) -> Result<()> {
    let new = file.with_extension("new");
    let endpoint = format!("endpoint = http://{}", store.address);
    fs::write(&new, format!("access_key_id = {id}\nsecret_access_key = {SECRET}\n{endpoint}\n"))?;
    fs::set_permissions(&new, Permissions::from_mode(0o600))?;
    Ok(fs::rename(new, file)?)
}

async fn write(node: &Node, realm: &Realm, name: &str) -> Result<()> {
    node.admin.post(&format!("/v1/realms/{}/clients", realm.id), &Realm::client_body(name)).await?.expect(201).map(drop)
}

/// Waits until the node's log contains this message.
async fn complains(node: &Node, words: &str) -> Result<()> {
    eventually(words, LIMIT, async || node.log().contains(words).then_some(())).await.map(drop)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_schedule_survives_cut_off_uploads_new_keys_and_a_store_that_was_away_for_long() -> Result<()> {
    let folder = tempfile::TempDir::with_prefix("woad-bucket-")?;
    let (store, keys) = (Store::start().await, folder.path().join("keys"));
    write_keys(&keys, &store, "first")?;
    store.objects.lock().unwrap().insert(format!("iam/{}", MARK.0), MARK.1.into());
    let path = keys.to_str().context("a path in UTF-8")?;
    let place = [PLACE, "--credentials", path];
    let mut cluster = Cluster::start(Setup { nodes: 1, spare: 1, snapshot_bytes: Some(64 * 1024) }).await?;
    cluster.secret(SECRET);
    let realm = cluster.realm(0, json!({})).await?;

    cluster.show_complaints_only();

    // The first upload is cut off, and the node is killed.
    store.fault(Some(ends_early));
    let schedule = [format!("backup.to={PLACE}"), format!("backup.credentials_file={path}")];
    let settings = ["settings", "set", &schedule[0], &schedule[1], "backup.ship_log=1s", "backup.log_cap=1MiB"];
    done(cluster.node(0)?, &settings).await?;
    complains(cluster.node(0)?, "a scheduled backup failed").await?;
    cluster.node_mut(0)?.kill().await?;
    let cut_off = store.objects.lock().unwrap().clone();
    ensure!(cut_off.keys().any(|name| name.contains("/full/")), "nothing was written: {:?}", cut_off.keys());
    store.fault(None);
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.ready().await?;
    let node = cluster.node(0)?;
    let first = another_backup(node, &place, 0).await?;
    ensure!(first.len() == 1, "a backup without its end counts: {first:?}");
    done(node, &[&["backup", "verify", "--from"], place.as_slice()].concat()).await?;

    // The keys are replaced, and the file is world-readable for a while. Neither requires a restart.
    store.fault(Some(has_new_keys));
    write(node, &realm, "new-keys").await?;
    complains(node, "InvalidAccessKeyId").await?;
    write_keys(&keys, &store, "second")?;
    all_saved(node, &place).await?;
    fs::set_permissions(&keys, Permissions::from_mode(0o644))?;
    write(node, &realm, "open-keys").await?;
    complains(node, "chmod 600").await?;
    fs::set_permissions(&keys, Permissions::from_mode(0o600))?;
    let saved = all_saved(node, &place).await?;

    // The store stays down until the log can no longer be retained.
    store.fault(Some(is_down));
    // Import enough to take a few seconds: entries that arrive between two checks of the log can only be purged
    // together.
    import_people(node, &realm, folder.path(), 12_000).await?;
    let look = async || node.figure("purged").await.ok().filter(|purged| *purged > saved + 1);
    let (purged, _) = eventually("the log is purged although it was not saved", LIMIT, look).await?;
    store.fault(None);
    let all = another_backup(node, &place, first.len()).await?;
    println!("the log after entry {saved} is lost, up to {purged} at least; backups: {all:?}");

    let bundle = folder.path().join("bundle.json");
    fs::write(&bundle, &cluster.bundle)?;
    let within = restore(cluster.node(1)?, PLACE, &bundle, &["--credentials", path, "--until", &purged.to_string()])?;
    let text = said(&within);
    let edges = text.contains("lies in a hole") && text.contains(&format!("log entry {saved})"));
    ensure!(!within.status.success() && edges, "{text}");
    write(node, &realm, "behind").await?;
    all_saved(node, &place).await?;
    let whole = restore(cluster.node(1)?, PLACE, &bundle, &["--credentials", path])?;
    ensure!(whole.status.success(), "{}", said(&whole));
    keeps_secret(node).await?;
    cluster.finish().await
}

/// Asserts that the secret key is neither displayed nor stored. The logs are searched when the cluster is shut down.
async fn keeps_secret(node: &Node) -> Result<()> {
    let history = done(node, &["settings", "history"]).await?;
    let events = node.admin.show("/v1/cluster/audit").await?;
    let command = fs::read(format!("/proc/{}/cmdline", node.process()?))?;
    let texts = [history.to_string().into_bytes(), events.to_string().into_bytes(), command];
    let is_there = |text: &[u8]| text.windows(SECRET.len()).any(|window| window == SECRET.as_bytes());
    ensure!(!texts.iter().any(|text| is_there(text)), "the secret key is shown");
    let stored = content_of(&node.data())?;
    let found = stored.iter().find(|(_, content)| is_there(content));
    ensure!(found.is_none(), "the secret key is stored in {:?}", found.map(|(path, _)| path));
    Ok(())
}
