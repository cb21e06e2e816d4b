//! Tests of `woadctl restore drill`.

use std::fs;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use woad_tests::eventually;

use crate::world::{World, answer, files, woadctl};

/// Enough time for two backups ten seconds apart, on a busy machine.
const TWO_BACKUPS: Duration = Duration::from_secs(60);
const RESTORE: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_backups_and_the_log_are_proven_and_nothing_is_left() -> Result<()> {
    let mut world = World::start().await?;
    world.back_up().await?;
    let place = world.place.display().to_string();
    let to = format!("backup.to={place}");
    world.realm_call(&["settings", "set", &to, "backup.every=10s", "backup.ship_log=1s"]).await?;
    // Writes continue throughout, so that the log has to span a backup.
    let written = std::cell::Cell::new(0);
    let leads = async || {
        written.set(written.get() + 1);
        let attribute = format!("visits={}", written.get());
        world.realm_call(&["user", "attribute", "set", "main", "anna", &attribute]).await.ok()?;
        let cluster =
            world.realm_call(&["backup", "list", "--from", &place]).await.inspect_err(|e| eprintln!("{e:#}")).ok()?;
        let number = |value: &Value, name: &str| value.get(name).and_then(Value::as_u64);
        let [.., before, newest] = cluster.pointer("/cluster/backups")?.as_array()?.as_slice() else { return None };
        let mut reached = number(before, "index")?;
        for segment in cluster.pointer("/cluster/segments")?.as_array()? {
            if number(segment, "first_index")? <= reached + 1 {
                reached = reached.max(number(segment, "last_index")?);
            }
        }
        eprintln!("{reached} {newest} {}", cluster.pointer("/cluster/segments")?);
        (reached >= number(newest, "index")?).then_some(())
    };
    eventually("the log leads from one backup to the next", TWO_BACKUPS, leads).await?;
    // Scheduled backups continue in the original target, so the drill uses a copy.
    let still = world.folder.path().join("still");
    let copied = tokio::process::Command::new("cp").arg("-r").arg(&world.place).arg(&still).status().await?;
    ensure!(copied.success());
    world.place = still;

    let before = files(&world.place)?;
    let report = answer(&world.on_backups(&["restore", "drill"], &[]).await?)?;
    ensure!(report["restorable"] == json!(true), "{report:#}");
    for (what, number) in [("realms", 1), ("people", 3), ("groups", 2), ("memberships", 4), ("clients", 1)] {
        ensure!(report[what] == json!(number), "{what}: {report:#}");
    }
    let checks = report["checks"].as_array().context("no checks")?;
    ensure!(checks.len() == 5 && checks.iter().all(|check| check["verdict"] == json!("holds")), "{report:#}");
    ensure!(report["proven"]["digest"].as_str().is_some_and(|digest| digest.len() == 64), "{report:#}");
    ensure!(files(&world.place)? == before, "the drill has written to the backups");
    ensure!(fs::read_dir(&world.temporary)?.next().is_none(), "the drill has left something");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_kept_copy_has_no_schedule_and_an_interrupted_one_leaves_nothing() -> Result<()> {
    let world = World::start().await?;
    let elsewhere = world.folder.path().join("elsewhere");
    fs::create_dir(&elsewhere)?;
    let to = format!("backup.to={}", elsewhere.display());
    world.realm_call(&["settings", "set", &to, "backup.every=30d"]).await?;
    world.back_up().await?;

    let copy = world.folder.path().join("copy");
    let report = answer(&world.on_backups(&["restore", "drill"], &["--keep", &copy.display().to_string()]).await?)?;
    let skipped =
        report["checks"].as_array().context("no checks")?.iter().filter(|check| check["verdict"] == "skipped");
    ensure!(report["restorable"] == json!(true) && skipped.count() == 1, "{report:#}");
    ensure!(fs::read(copy.join("woad.log"))?.len() > 100 && copy.join("data/db").is_dir(), "the copy is not there");
    let config = copy.join("woad.toml");
    let mut node = tokio::process::Command::new(woad_tests::program("woad")?);
    node.arg("--config").arg(&config).stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
    // The test harness's `WOAD_` variables must not be read as configuration.
    std::env::vars_os().map(|(name, _)| name).filter(|name| name.to_string_lossy().starts_with("WOAD_")).for_each(
        |name| {
            node.env_remove(name);
        },
    );
    let mut node = node.spawn()?;
    let socket = copy.join("woad.sock").display().to_string();
    let shown = async || {
        let output =
            woadctl(world.node().ok()?, &["settings", "show", "--socket", &socket]).ok()?.output().await.ok()?;
        answer(&output).ok()
    };
    let (settings, _) = eventually("the copy runs again", RESTORE, shown).await?;
    ensure!(settings["settings"] == json!({ "backup": null }), "{settings}");
    node.kill().await?;

    let source = world.source();
    let words: Vec<&str> = ["restore", "drill"].into_iter().chain(source.iter().map(String::as_str)).collect();
    let left = || Some(fs::read_dir(&world.temporary).ok()?.next().is_some());
    // A killed process can't clean up, so another process does.
    for (signal, code) in [(Signal::INT, Some(1)), (Signal::KILL, None)] {
        let mut drill = woadctl(world.node()?, &words)?;
        let mut drill = drill.env("TMPDIR", &world.temporary).stderr(Stdio::piped()).spawn()?;
        let begun = async || {
            let scratch = fs::read_dir(&world.temporary).ok()?.next()?.ok()?.path();
            // SIGKILL is sent while the database is being written, SIGINT as soon as the scratch directory exists.
            (code.is_some() || scratch.join("data/restore/point").exists()).then_some(())
        };
        eventually("a scratch folder is there", RESTORE, begun).await?;
        let pid = drill.id().and_then(|id| i32::try_from(id).ok()).and_then(Pid::from_raw).context("it has ended")?;
        kill_process(pid, signal)?;
        ensure!(drill.wait().await?.code() == code);
        ensure!(code.is_none() || left() == Some(false), "an interrupted drill has left something");
        eventually("nothing is left", RESTORE, async || left().filter(|left| !left)).await?;
    }
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_damaged_backup_fails_the_drill_by_name() -> Result<()> {
    let world = World::start().await?;
    world.back_up().await?;
    let (path, mut content) = files(&world.place)?
        .into_iter()
        .find(|(path, _)| path.to_string_lossy().contains("state"))
        .context("no part")?;
    let middle = content.len() / 2;
    *content.get_mut(middle).context("it is empty")? ^= 1;
    fs::write(&path, content)?;
    let output = world.on_backups(&["restore", "drill"], &[]).await?;
    let told = String::from_utf8_lossy(&output.stderr);
    let name = path.file_name().context("no name")?.to_string_lossy();
    ensure!(output.status.code() == Some(1) && told.contains(&*name), "{told}");
    ensure!(fs::read_dir(&world.temporary)?.next().is_none(), "a failed drill has left something");

    // A time without a time zone is rejected, and the error for a scratch directory that is too small names it.
    let output = world.on_backups(&["restore", "drill"], &["--until", "2026-12-18 10:00:04"]).await?;
    let told = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(1) && told.contains("time zone"), "{told}");
    let output = world.on_backups(&["restore", "drill"], &["--scratch", "/proc"]).await?;
    let told = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.code() == Some(2) && told.contains("/proc") && told.contains("--scratch"), "{told}");
    world.cluster.finish().await
}

/// systemd signals a node and its drill at the same time. If the drill exited on that signal, the node would record it
/// as failed.
#[tokio::test]
async fn a_drill_that_the_cluster_makes_is_not_ended_by_a_signal() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut drill = tokio::process::Command::new(woad_tests::program("woad")?);
    drill.arg("restore-drill").stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
    let mut drill = drill.spawn()?;
    let id = drill.id().context("it has ended")?;
    let begun = async || {
        let first_to_end = fs::read_to_string(format!("/proc/{id}/oom_score_adj")).ok()?;
        (first_to_end.trim() == "1000").then_some(())
    };
    eventually("it waits for its order", RESTORE, begun).await?;
    kill_process(Pid::from_raw(i32::try_from(id)?).context("no process")?, Signal::TERM)?;
    let order = json!({
        "to": folder.path(), "credentials_file": "", "mark": "", "cluster": "none",
        "folder": folder.path().join("drill"), "spared": 0, "keys": [vec![7; 32]],
    });
    let (mut orders, mut answer) = (drill.stdin.take().context("no input")?, String::new());
    orders.write_all(format!("{order}\n").as_bytes()).await?;
    drill.stdout.take().context("no output")?.read_to_string(&mut answer).await?;
    let answer: Value = serde_json::from_str(&answer).context("it gave no answer")?;
    ensure!(answer["fault"].as_str().is_some_and(|fault| !fault.is_empty()), "there is no backup: {answer}");
    ensure!(drill.wait().await?.success() && !folder.path().join("drill").exists());
    Ok(())
}
