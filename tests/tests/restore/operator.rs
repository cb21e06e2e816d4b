//! Helpers that act as an operator: they run `woad` and `woadctl` commands and inspect backup targets.

use std::fs::{self, File};
use std::io::{BufWriter, Write as _};
use std::path::Path;
use std::process::Output;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tokio::process::Command;
use woad_tests::{Node, Realm, eventually, find_program, quick_or_full};

/// Returns the timeout for a backup. A small cluster takes a second; one with 10⁵ users and concurrent writes took 20 s
/// on two cores.
fn backup_timeout() -> Duration {
    Duration::from_secs(quick_or_full(30, 600))
}

/// The name and content of the marker file that the first backup leaves in a target. A schedule uses it to verify that
/// the right disk is mounted.
pub(crate) const MARKER_FILE: (&str, &str) = ("woad-backups.json", "{\"id\":\"made-by-a-test\"}");

/// Creates an empty directory that a schedule may use as its backup target.
pub(crate) fn create_target(dir: &Path) -> Result<&str> {
    fs::create_dir(dir)?;
    fs::write(dir.join(MARKER_FILE.0), MARKER_FILE.1)?;
    dir.to_str().context("the path is not UTF-8")
}

/// Runs `woadctl` against a node and waits for it to exit.
pub(crate) async fn woadctl(node: &Node, arguments: &[&str]) -> Result<Output> {
    let mut command = Command::new(find_program("woadctl")?);
    // Keep the machine's own `WOAD_` variables out of the test.
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
        command.env_remove(name);
    }
    command.arg("--socket").arg(node.data_dir().join("woad.sock")).args(["-o", "json"]).args(arguments);
    Ok(command.kill_on_drop(true).output().await?)
}

/// Runs a `woadctl` command that must succeed, and returns its JSON output.
pub(crate) async fn woadctl_ok(node: &Node, arguments: &[&str]) -> Result<Value> {
    let output = woadctl(node, arguments).await?;
    ensure!(output.status.success(), "woadctl {}: {}", arguments.join(" "), combined_output(&output));
    Ok(serde_json::from_slice(&output.stdout).unwrap_or_default())
}

/// Imports `count` users, named `p0` and so on. The CSV file is left in `dir`.
pub(crate) async fn import_users(node: &Node, realm: &Realm, dir: &Path, count: usize) -> Result<()> {
    let csv_file = dir.join("users.csv");
    let mut out = BufWriter::new(File::create(&csv_file)?);
    writeln!(out, "user_name,given,family,email")?;
    for number in 0..count {
        writeln!(out, "p{number},Test,User,p{number}@example.org")?;
    }
    out.into_inner()?.sync_all()?;
    woadctl_ok(node, &["import", "--realm", &realm.id, "--file", &csv_file.to_string_lossy()]).await.map(drop)
}

/// Returns a program's standard output and standard error together.
pub(crate) fn combined_output(output: &Output) -> String {
    String::from_utf8_lossy(&[output.stdout.as_slice(), &output.stderr].concat()).into_owned()
}

/// Runs `woad restore --yes` on a node, which must be stopped.
pub(crate) fn restore(node: &Node, from: &str, bundle: &Path, extra_args: &[&str]) -> Result<Output> {
    let bundle = bundle.to_str().context("the path is not UTF-8")?;
    let args = [&["restore", "--yes", "--from", from, "--bundle", bundle], extra_args].concat();
    // The server that holds the backups may be running on this thread.
    tokio::task::block_in_place(|| node.run_command(&args))
}

/// Returns the names of the complete backups of the node's cluster in a target.
pub(crate) async fn list_backups(node: &Node, target: &[&str]) -> Option<Vec<String>> {
    let listing = fetch_listing(node, target).await?;
    let names = listing.pointer("/cluster/backups")?.as_array()?.iter();
    Some(names.filter_map(|backup| Some(backup.get("name")?.as_str()?.to_owned())).collect())
}

async fn fetch_listing(node: &Node, target: &[&str]) -> Option<Value> {
    let cluster = node.status().await.ok()?.get("cluster_id")?.as_str()?.to_owned();
    let args = [&["backup", "list", "--cluster", &cluster, "--from"], target].concat();
    woadctl_ok(node, &args).await.ok()
}

/// Waits until there are more than `before` backups, and returns all their names.
pub(crate) async fn wait_for_new_backup(node: &Node, target: &[&str], before: usize) -> Result<Vec<String>> {
    let poll = async || list_backups(node, target).await.filter(|names| names.len() > before);
    Ok(eventually("there is another backup", backup_timeout(), poll).await?.0)
}

/// Waits until everything that this node has applied so far is backed up, and returns the last saved index.
pub(crate) async fn wait_until_saved(node: &Node, target: &[&str]) -> Result<u64> {
    let applied = node.status_number("applied").await?;
    let poll = async || {
        let listing = fetch_listing(node, target).await?;
        let cluster = listing.get("cluster")?;
        let segments =
            cluster.get("segments")?.as_array()?.iter().filter_map(|entry| entry.get("last_index")?.as_u64());
        let backups = cluster.get("backups")?.as_array()?.iter().filter_map(|entry| entry.get("index")?.as_u64());
        segments.chain(backups).max().filter(|index| *index >= applied)
    };
    Ok(eventually("the log is saved", backup_timeout(), poll).await?.0)
}

/// Returns the log index of the newest backup in a target.
pub(crate) async fn fetch_last_backup_index(node: &Node, target: &str) -> Result<u64> {
    let listing = fetch_listing(node, &[target]).await.context("the backups cannot be listed")?;
    let backups = listing.pointer("/cluster/backups").and_then(Value::as_array).into_iter().flatten();
    backups.filter_map(|entry| entry.get("index")?.as_u64()).max().context("there is no backup")
}
