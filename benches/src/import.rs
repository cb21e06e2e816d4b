//! `woadctl import file` compared with creating the same users over SCIM, each through a follower of a fresh three-node
//! cluster.

use std::fmt::Write as _;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::ensure;
use tokio::process::Command;
use woad_tests::program;

use crate::bench;
use crate::load;
use crate::report::{Report, Row};
use crate::scim::Provisioner;
use crate::world::Cluster;

/// The number of concurrent SCIM creates; more do not increase the rate.
const IN_FLIGHT: usize = 64;
/// How often the progress of an import is checked.
const LOOK: Duration = Duration::from_millis(50);

pub(crate) fn name(number: usize) -> String {
    format!("import{number:07}")
}

fn lines(count: usize) -> String {
    (0..count).map(name).fold(String::new(), |mut lines, name| {
        // Writing to a string cannot fail.
        let _ = writeln!(
            lines,
            "{{\"kind\":\"user\",\"user_name\":\"{name}\",\"name\":{{\"given\":\"Test\",\"family\":\"{name}\"}},\
             \"display_name\":\"Test {name}\",\"emails\":[{{\"value\":\"{name}@example.org\",\"primary\":true}}]}}"
        );
        lines
    })
}

/// Imports `count` users. Returns the users per second, and the ratio of the time for the last tenth to that for the
/// first.
pub(crate) async fn import(cluster: &Cluster, count: usize) -> anyhow::Result<(f64, f64)> {
    let [node, _] = cluster.followers()?;
    let file = node.data().join("import.jsonl");
    std::fs::write(&file, lines(count))?;
    let mut command = Command::new(program("woadctl")?);
    command.arg("--socket").arg(node.data().join("woad.sock"));
    command
        .args(["import", "file", "--realm", &cluster.realm.id])
        .arg(&file)
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    let (start, mut child) = (Instant::now(), command.kill_on_drop(true).spawn()?);
    let mut arrival = async |number: usize| {
        let path = format!("/v1/realms/{}/users/name:{}", cluster.realm.id, name(number));
        while node.admin.get(&path).await?.status != 200 {
            ensure!(child.try_wait()?.is_none_or(|status| status.success()), "the import failed");
            tokio::time::sleep(LOOK).await;
        }
        Ok(start.elapsed().as_secs_f64())
    };
    let mut first = -arrival(0).await?;
    first += arrival(count / 10).await?;
    let mut last = -arrival(count - count / 10 - 1).await?;
    last += arrival(count - 1).await?;
    ensure!(child.wait().await?.success(), "the import failed");
    Ok((f64::from(u32::try_from(count)?) / start.elapsed().as_secs_f64(), last / first))
}

pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    ensure!(count >= 1_000, "an import of fewer than 1000 users is too short to measure");
    bench::run(async |folder, _, report: &mut Report| {
        let cluster = Cluster::form(folder).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        let [follower, _] = cluster.followers()?;
        let call = provisioner.call([follower], &cluster)?;
        let by_scim = load::run(&call, IN_FLIGHT, &provisioner.creates(count)).await?.per_second;
        cluster.processes.stop().await?;

        let cluster = Cluster::form(folder).await?;
        let (rate, slowing) = import(&cluster, count).await?;
        let row =
            Row::new(format!("woadctl import file: {count} people without passwords, follower of three"), rate, "/s");
        let beside = format!("the same by SCIM, {IN_FLIGHT} in flight");
        let pace = format!("the last tenth took {slowing:.2} times as long as the first");
        report.add(row.beside_figure(&beside, by_scim, rate / by_scim).note(pace));
        cluster.processes.stop().await
    })
}
