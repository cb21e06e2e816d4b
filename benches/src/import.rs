//! `woadctl import file` compared with creating the same users over SCIM, each through a follower of a fresh three-node
//! cluster.

use std::fmt::Write as _;
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::ensure;
use tokio::process::Command;
use woad_tests::find_program;

use crate::harness::BenchCluster;
use crate::load;
use crate::report::{Report, ResultRow};
use crate::runner;
use crate::scim::Provisioner;

/// The number of concurrent SCIM creates; more do not increase the rate.
const IN_FLIGHT: usize = 64;
/// How often the progress of an import is checked.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub(crate) fn imported_user_name(number: usize) -> String {
    format!("import{number:07}")
}

fn build_jsonl(count: usize) -> String {
    (0..count).map(imported_user_name).fold(String::new(), |mut lines, name| {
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
pub(crate) async fn import_users(cluster: &BenchCluster, count: usize) -> anyhow::Result<(f64, f64)> {
    let [node, _] = cluster.followers()?;
    let file = node.data_dir().join("import.jsonl");
    std::fs::write(&file, build_jsonl(count))?;
    let mut command = Command::new(find_program("woadctl")?);
    command.arg("--socket").arg(node.data_dir().join("woad.sock"));
    command
        .args(["import", "file", "--realm", &cluster.realm.id])
        .arg(&file)
        .stdout(Stdio::null())
        .stderr(Stdio::null());
    let start = Instant::now();
    let mut child = command.kill_on_drop(true).spawn()?;
    let mut wait_for_user = async |number: usize| {
        let path = format!("/v1/realms/{}/users/name:{}", cluster.realm.id, imported_user_name(number));
        while node.admin.get(&path).await?.status != 200 {
            ensure!(child.try_wait()?.is_none_or(|status| status.success()), "the import failed");
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(start.elapsed().as_secs_f64())
    };
    let mut first = -wait_for_user(0).await?;
    first += wait_for_user(count / 10).await?;
    let mut last = -wait_for_user(count - count / 10 - 1).await?;
    last += wait_for_user(count - 1).await?;
    ensure!(child.wait().await?.success(), "the import failed");
    Ok((f64::from(u32::try_from(count)?) / start.elapsed().as_secs_f64(), last / first))
}

pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    ensure!(count >= 1_000, "an import of fewer than 1000 users is too short to measure");
    runner::run(async |dir, _, report: &mut Report| {
        let cluster = BenchCluster::start(dir).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        let [follower, _] = cluster.followers()?;
        let target = provisioner.target([follower], &cluster)?;
        let by_scim = load::run(&target, IN_FLIGHT, &provisioner.create_workload(count)).await?.per_second;
        cluster.processes.stop().await?;

        let cluster = BenchCluster::start(dir).await?;
        let (rate, slowdown) = import_users(&cluster, count).await?;
        let row =
            ResultRow::new(format!("woadctl import file: {count} users without passwords, one follower"), rate, "/s");
        let peer = format!("SCIM, {IN_FLIGHT} in flight");
        let note = format!("the last tenth took {slowdown:.2} times as long as the first");
        report.add(row.with_peer_rate(&peer, by_scim, rate / by_scim).with_note(note));
        cluster.processes.stop().await
    })
}
