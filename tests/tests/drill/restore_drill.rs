//! Tests of `woadctl restore drill`.

use std::fs;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use woad_tests::eventually;

use crate::fixture::{Fixture, parse_output, read_all_files, woadctl_command};

/// Enough time for two backups ten seconds apart, on a busy machine.
const TWO_BACKUPS_TIMEOUT: Duration = Duration::from_secs(60);
const RESTORE_TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drill_verifies_two_backups_and_the_log_and_leaves_no_files() -> Result<()> {
    let mut fixture = Fixture::start().await?;
    fixture.create_backup().await?;
    let target = fixture.backup_dir.display().to_string();
    let to = format!("backup.to={target}");
    fixture.woadctl_json(&["settings", "update", &to, "backup.every=10s", "backup.ship_log=1s"]).await?;
    // Writes continue throughout, so that the log has to span a backup.
    let written = std::cell::Cell::new(0);
    let log_spans_backups = async || {
        written.set(written.get() + 1);
        let attribute = format!("visits={}", written.get());
        fixture.woadctl_json(&["user", "attribute", "set", "main", "anna", &attribute]).await.ok()?;
        let cluster = fixture
            .woadctl_json(&["backup", "list", "--from", &target])
            .await
            .inspect_err(|e| eprintln!("{e:#}"))
            .ok()?;
        let u64_field = |value: &Value, name: &str| value.get(name).and_then(Value::as_u64);
        let [.., before, newest] = cluster.pointer("/cluster/backups")?.as_array()?.as_slice() else { return None };
        let mut reached = u64_field(before, "index")?;
        for segment in cluster.pointer("/cluster/segments")?.as_array()? {
            if u64_field(segment, "first_index")? <= reached + 1 {
                reached = reached.max(u64_field(segment, "last_index")?);
            }
        }
        eprintln!("{reached} {newest} {}", cluster.pointer("/cluster/segments")?);
        (reached >= u64_field(newest, "index")?).then_some(())
    };
    eventually("the log leads from one backup to the next", TWO_BACKUPS_TIMEOUT, log_spans_backups).await?;
    // Scheduled backups continue in the original target, so the drill uses a copy.
    let frozen_copy = fixture.dir.path().join("still");
    let copied =
        tokio::process::Command::new("cp").arg("-r").arg(&fixture.backup_dir).arg(&frozen_copy).status().await?;
    ensure!(copied.success());
    fixture.backup_dir = frozen_copy;

    let before = read_all_files(&fixture.backup_dir)?;
    let report = parse_output(&fixture.woadctl_on_backups(&["backup", "drill"], &[]).await?)?;
    ensure!(report["restorable"] == json!(true), "{report:#}");
    for (kind, number) in [("realms", 1), ("people", 3), ("groups", 2), ("memberships", 4), ("clients", 1)] {
        ensure!(report[kind] == json!(number), "{kind}: {report:#}");
    }
    let checks = report["checks"].as_array().context("no checks")?;
    ensure!(checks.len() == 5 && checks.iter().all(|check| check["verdict"] == json!("holds")), "{report:#}");
    ensure!(report["proven"]["digest"].as_str().is_some_and(|digest| digest.len() == 64), "{report:#}");
    ensure!(read_all_files(&fixture.backup_dir)? == before, "the drill has written to the backups");
    ensure!(fs::read_dir(&fixture.temp_dir)?.next().is_none(), "the drill left temporary files");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kept_copy_has_no_backup_schedule_and_interrupted_drill_leaves_no_files() -> Result<()> {
    let fixture = Fixture::start().await?;
    let other_target = fixture.dir.path().join("elsewhere");
    fs::create_dir(&other_target)?;
    let to = format!("backup.to={}", other_target.display());
    fixture.woadctl_json(&["settings", "update", &to, "backup.every=30d"]).await?;
    fixture.create_backup().await?;

    let copy = fixture.dir.path().join("copy");
    let report = parse_output(
        &fixture.woadctl_on_backups(&["backup", "drill"], &["--keep", &copy.display().to_string()]).await?,
    )?;
    let skipped =
        report["checks"].as_array().context("no checks")?.iter().filter(|check| check["verdict"] == "skipped");
    ensure!(report["restorable"] == json!(true) && skipped.count() == 1, "{report:#}");
    ensure!(fs::read(copy.join("woad.log"))?.len() > 100 && copy.join("data/db").is_dir(), "the copy is missing");
    let config = copy.join("woad.toml");
    let mut node = tokio::process::Command::new(woad_tests::find_program("woad")?);
    node.arg("--config").arg(&config).stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
    // The test harness's `WOAD_` variables must not be read as configuration.
    std::env::vars_os().map(|(name, _)| name).filter(|name| name.to_string_lossy().starts_with("WOAD_")).for_each(
        |name| {
            node.env_remove(name);
        },
    );
    let mut node = node.spawn()?;
    let socket = copy.join("woad.sock").display().to_string();
    let fetch = async || {
        let output = woadctl_command(fixture.node().ok()?, &["settings", "show", "--socket", &socket])
            .ok()?
            .output()
            .await
            .ok()?;
        parse_output(&output).ok()
    };
    let (settings, _) = eventually("the copy runs again", RESTORE_TIMEOUT, fetch).await?;
    ensure!(settings["settings"] == json!({ "backup": null }), "{settings}");
    node.kill().await?;

    let source = fixture.source_args();
    let args: Vec<&str> = ["backup", "drill"].into_iter().chain(source.iter().map(String::as_str)).collect();
    let has_leftovers = || Some(fs::read_dir(&fixture.temp_dir).ok()?.next().is_some());
    // A killed process cannot clean up, so another process does.
    for (signal, code) in [(Signal::INT, Some(1)), (Signal::KILL, None)] {
        let mut drill = woadctl_command(fixture.node()?, &args)?;
        let mut drill = drill.env("TMPDIR", &fixture.temp_dir).stderr(Stdio::piped()).spawn()?;
        let has_started = async || {
            let scratch = fs::read_dir(&fixture.temp_dir).ok()?.next()?.ok()?.path();
            // SIGKILL is sent while the database is being written, SIGINT as soon as the scratch directory exists.
            (code.is_some() || scratch.join("data/restore/point").exists()).then_some(())
        };
        eventually("a scratch directory exists", RESTORE_TIMEOUT, has_started).await?;
        let pid = drill
            .id()
            .and_then(|id| i32::try_from(id).ok())
            .and_then(Pid::from_raw)
            .context("the drill has already exited")?;
        kill_process(pid, signal)?;
        ensure!(drill.wait().await?.code() == code);
        ensure!(code.is_none() || has_leftovers() == Some(false), "an interrupted drill left temporary files");
        eventually("nothing is left", RESTORE_TIMEOUT, async || has_leftovers().filter(|has_leftovers| !has_leftovers))
            .await?;
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn drill_fails_and_names_a_damaged_backup() -> Result<()> {
    let fixture = Fixture::start().await?;
    fixture.create_backup().await?;
    let (path, mut content) = read_all_files(&fixture.backup_dir)?
        .into_iter()
        .find(|(path, _)| path.to_string_lossy().contains("state"))
        .context("no part")?;
    let middle = content.len() / 2;
    *content.get_mut(middle).context("the file is empty")? ^= 1;
    fs::write(&path, content)?;
    let output = fixture.woadctl_on_backups(&["backup", "drill"], &[]).await?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    let name = path.file_name().context("no name")?.to_string_lossy();
    ensure!(output.status.code() == Some(1) && stderr.contains(&*name), "{stderr}");
    ensure!(fs::read_dir(&fixture.temp_dir)?.next().is_none(), "a failed drill left temporary files");

    // A time without a time zone is rejected, and the error for a scratch directory that is too small names it.
    let output = fixture.woadctl_on_backups(&["backup", "drill"], &["--until", "2026-12-18 10:00:04"]).await?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1) && stderr.contains("time zone"), "{stderr}");
    let output = fixture.woadctl_on_backups(&["backup", "drill"], &["--scratch", "/proc"]).await?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(2) && stderr.contains("/proc") && stderr.contains("--scratch"), "{stderr}");
    fixture.cluster.finish().await
}

/// systemd signals a node and its drill at the same time. If the drill exited on that signal, the node would record it
/// as failed.
#[tokio::test]
async fn drill_started_by_the_cluster_ignores_termination_signals() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let mut drill = tokio::process::Command::new(woad_tests::find_program("woad")?);
    drill.arg("restore-drill").stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
    let mut drill = drill.spawn()?;
    let id = drill.id().context("the drill has already exited")?;
    let has_started = async || {
        let first_to_end = fs::read_to_string(format!("/proc/{id}/oom_score_adj")).ok()?;
        (first_to_end.trim() == "1000").then_some(())
    };
    eventually("the drill process has started", RESTORE_TIMEOUT, has_started).await?;
    kill_process(Pid::from_raw(i32::try_from(id)?).context("no process")?, Signal::TERM)?;
    let order = json!({
        "to": dir.path(), "credentials_file": "", "mark": "", "cluster": "none",
        "folder": dir.path().join("drill"), "spared": 0, "keys": [vec![7; 32]],
    });
    let mut orders = drill.stdin.take().context("no input")?;
    let mut response = String::new();
    orders.write_all(format!("{order}\n").as_bytes()).await?;
    drill.stdout.take().context("no output")?.read_to_string(&mut response).await?;
    let response: Value = serde_json::from_str(&response).context("the drill's output is not JSON")?;
    ensure!(
        response["fault"].as_str().is_some_and(|error| !error.is_empty()),
        "expected an error, because there is no backup: {response}"
    );
    ensure!(drill.wait().await?.success() && !dir.path().join("drill").exists());
    Ok(())
}
