//! Helpers that act as an operator: they run `woad` and `woadctl` commands and inspect backup targets.

use std::fs::{self, File};
use std::io::{BufWriter, Write as _};
use std::path::Path;
use std::process::Output;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tokio::process::Command;
use woad_tests::{Node, Realm, eventually, program, sized};

/// Returns the timeout for a backup. A small cluster takes a second; one with 10⁵ users and concurrent writes took 20 s
/// on two cores.
fn patience() -> Duration {
    Duration::from_secs(sized(30, 600))
}

/// The name and content of the marker file that the first backup leaves in a target. A schedule uses it to verify that
/// the right disk is mounted.
pub(crate) const MARK: (&str, &str) = ("woad-backups.json", "{\"id\":\"made-by-a-test\"}");

/// Creates an empty directory that a schedule may use as its backup target.
pub(crate) fn place(folder: &Path) -> Result<&str> {
    fs::create_dir(folder)?;
    fs::write(folder.join(MARK.0), MARK.1)?;
    folder.to_str().context("a path in UTF-8")
}

/// Runs `woadctl` against a node and waits for it to exit.
pub(crate) async fn woadctl(node: &Node, arguments: &[&str]) -> Result<Output> {
    let mut command = Command::new(program("woadctl")?);
    // Keep the machine's own `WOAD_` variables out of the test.
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("WOAD_")) {
        command.env_remove(name);
    }
    command.arg("--socket").arg(node.data().join("woad.sock")).args(["-o", "json"]).args(arguments);
    Ok(command.kill_on_drop(true).output().await?)
}

/// Runs a `woadctl` command that must succeed, and returns its JSON output.
pub(crate) async fn done(node: &Node, arguments: &[&str]) -> Result<Value> {
    let output = woadctl(node, arguments).await?;
    ensure!(output.status.success(), "woadctl {}: {}", arguments.join(" "), said(&output));
    Ok(serde_json::from_slice(&output.stdout).unwrap_or_default())
}

/// Imports `count` users, named `p0` and so on. The CSV file is left in `folder`.
pub(crate) async fn import_people(node: &Node, realm: &Realm, folder: &Path, count: usize) -> Result<()> {
    let sheet = folder.join("people.csv");
    let mut out = BufWriter::new(File::create(&sheet)?);
    writeln!(out, "user_name,given,family,email")?;
    for number in 0..count {
        writeln!(out, "p{number},Test,Person,p{number}@example.org")?;
    }
    out.into_inner()?.sync_all()?;
    done(node, &["import", "--realm", &realm.id, "--file", &sheet.to_string_lossy()]).await.map(drop)
}

/// Returns a program's standard output and standard error together.
pub(crate) fn said(output: &Output) -> String {
    String::from_utf8_lossy(&[output.stdout.as_slice(), &output.stderr].concat()).into_owned()
}

/// Runs `woad restore --yes` on a node, which must be stopped.
pub(crate) fn restore(node: &Node, from: &str, bundle: &Path, further: &[&str]) -> Result<Output> {
    let bundle = bundle.to_str().context("a path in UTF-8")?;
    let words = [&["restore", "--yes", "--from", from, "--bundle", bundle], further].concat();
    // The server that holds the backups may be running on this thread.
    tokio::task::block_in_place(|| node.run(&words))
}

/// Returns the names of the complete backups of the node's cluster in a target.
pub(crate) async fn backups(node: &Node, place: &[&str]) -> Option<Vec<String>> {
    let listed = listed(node, place).await?;
    let names = listed.pointer("/cluster/backups")?.as_array()?.iter();
    Some(names.filter_map(|backup| Some(backup.get("name")?.as_str()?.to_owned())).collect())
}

async fn listed(node: &Node, place: &[&str]) -> Option<Value> {
    let cluster = node.status().await.ok()?.get("cluster_id")?.as_str()?.to_owned();
    let words = [&["backup", "list", "--cluster", &cluster, "--from"], place].concat();
    done(node, &words).await.ok()
}

/// Waits until there are more than `before` backups, and returns all their names.
pub(crate) async fn another_backup(node: &Node, place: &[&str], before: usize) -> Result<Vec<String>> {
    let look = async || backups(node, place).await.filter(|names| names.len() > before);
    Ok(eventually("there is another backup", patience(), look).await?.0)
}

/// Waits until everything that this node has applied so far is backed up, and returns the last saved index.
pub(crate) async fn all_saved(node: &Node, place: &[&str]) -> Result<u64> {
    let applied = node.figure("applied").await?;
    let look = async || {
        let listed = listed(node, place).await?;
        let cluster = listed.get("cluster")?;
        let segments = cluster.get("segments")?.as_array()?.iter().filter_map(|one| one.get("last_index")?.as_u64());
        let backups = cluster.get("backups")?.as_array()?.iter().filter_map(|one| one.get("index")?.as_u64());
        segments.chain(backups).max().filter(|index| *index >= applied)
    };
    Ok(eventually("the log is saved", patience(), look).await?.0)
}
