//! Tests a large import during which the leader and `woadctl` are killed.

use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result};
use rustix::process::{Pid, Signal, kill_process};
use woad_tests::{eventually, sized};

use crate::world::World;

/// Lets the importer run until the user with this number exists, and leaves it paused. It is also paused during each check,
/// so that a slow response cannot give it the time to finish.
async fn run_until(world: &World, importer: Pid, number: u64) -> Result<()> {
    let is_imported = async || {
        kill_process(importer, Signal::STOP).ok()?;
        let user = world.user(&format!("p{number}")).await.ok();
        if user.is_none() {
            kill_process(importer, Signal::CONT).ok()?;
        }
        user
    };
    eventually("the user is imported", Duration::from_secs(sized(60, 600)), is_imported).await.map(drop)
}

#[tokio::test]
async fn an_import_goes_on_after_the_leader_and_woadctl_are_killed() -> Result<()> {
    let (mut world, count) = (World::new(3).await?, sized(800, 100_000));
    let rows = (0..count).map(|number| format!("p{number}\n"));
    world.write("many.csv", ["user_name\n".to_owned()].into_iter().chain(rows).collect::<String>())?;
    let mut command = tokio::process::Command::from(world.command("import file many.csv --realm main --parallel 1")?);
    let mut first = command.stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true).spawn()?;
    let importer = first.id().and_then(|id| Pid::from_raw(id.try_into().ok()?)).context("woadctl has exited")?;
    run_until(&world, importer, 0).await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    assert!(world.user(&format!("p{}", count / 2)).await.is_err(), "the leader dies too late");
    kill_process(importer, Signal::CONT)?;
    world.cluster.nodes[leader].kill().await?;
    run_until(&world, importer, count / 2).await?;
    first.kill().await?;
    let report = world.import("file many.csv").await?;
    let (carried, there) = (report.count("people", "carried"), report.count("people", "there"));
    assert!(report.succeeded && carried > 0 && there > count / 2 && carried + there == count, "{report:?}");
    assert_eq!(world.import("file many.csv").await?.count("people", "there"), count);
    world.cluster.finish().await
}
