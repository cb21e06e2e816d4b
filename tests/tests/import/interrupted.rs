//! Tests a large import during which the leader and `woadctl` are killed.

use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result};
use rustix::process::{Pid, Signal, kill_process};
use woad_tests::{eventually, quick_or_full};

use crate::fixture::Fixture;

/// Lets the importer run until the user with this number exists, and leaves it paused. It is also paused during each
/// check, so that a slow response cannot give it the time to finish.
async fn run_until(fixture: &Fixture, importer: Pid, number: u64) -> Result<()> {
    let is_imported = async || {
        kill_process(importer, Signal::STOP).ok()?;
        let user = fixture.get_user(&format!("p{number}")).await.ok();
        if user.is_none() {
            kill_process(importer, Signal::CONT).ok()?;
        }
        user
    };
    eventually("the user is imported", Duration::from_secs(quick_or_full(60, 600)), is_imported).await.map(drop)
}

#[tokio::test]
async fn import_continues_after_the_leader_and_woadctl_are_killed() -> Result<()> {
    let mut fixture = Fixture::new(3).await?;
    let count = quick_or_full(800, 100_000);
    let rows = (0..count).map(|number| format!("p{number}\n"));
    fixture.write_file("many.csv", ["user_name\n".to_owned()].into_iter().chain(rows).collect::<String>())?;
    let mut command =
        tokio::process::Command::from(fixture.woadctl_command("import file many.csv --realm main --parallel 1")?);
    let mut first = command.stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true).spawn()?;
    let importer = first.id().and_then(|id| Pid::from_raw(id.try_into().ok()?)).context("woadctl has exited")?;
    run_until(&fixture, importer, 0).await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    assert!(fixture.get_user(&format!("p{}", count / 2)).await.is_err(), "the leader was killed too late");
    kill_process(importer, Signal::CONT)?;
    fixture.cluster.nodes[leader].kill().await?;
    run_until(&fixture, importer, count / 2).await?;
    first.kill().await?;
    let report = fixture.import("file many.csv").await?;
    let imported = report.count("people", "carried");
    let existing = report.count("people", "there");
    assert!(report.succeeded && imported > 0 && existing > count / 2 && imported + existing == count, "{report:?}");
    assert_eq!(fixture.import("file many.csv").await?.count("people", "there"), count);
    fixture.cluster.finish().await
}
