//! A large import, of which the leader and `woadctl` die.

use std::process::Stdio;
use std::time::Duration;

use anyhow::Result;
use woad_tests::{eventually, sized};

use crate::world::World;

#[tokio::test]
async fn an_import_goes_on_after_the_leader_and_woadctl_are_killed() -> Result<()> {
    let (mut world, count) = (World::new(3).await?, sized(800, 100_000));
    let rows = (0..count).map(|number| format!("p{number}\n"));
    world.write("many.csv", ["user_name\n".to_owned()].into_iter().chain(rows).collect::<String>())?;
    let mut command = tokio::process::Command::from(world.command("import file many.csv --realm main --parallel 1")?);
    let mut first = command.stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true).spawn()?;
    let arrives = async |world: &World, number: u64| {
        eventually("somebody arrives", Duration::from_secs(sized(60, 600)), async || {
            world.user(&format!("p{number}")).await.ok()
        })
        .await
    };
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    arrives(&world, 0).await?;
    world.cluster.nodes[leader].kill().await?;
    assert!(world.user(&format!("p{}", count / 2)).await.is_err(), "the leader died too late");
    arrives(&world, count / 2).await?;
    first.kill().await?;
    let report = world.import("file many.csv").await?;
    let (carried, there) = (report.count("people", "carried"), report.count("people", "there"));
    assert!(report.succeeded && carried > 0 && there > count / 2 && carried + there == count, "{report:?}");
    assert_eq!(world.import("file many.csv").await?.count("people", "there"), count);
    world.cluster.finish().await
}
