//! A directory sync compared with creating as many users over SCIM, each in a fresh three-node cluster.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use serde_json::{Value, json};
use woad_tests::{Slapd, eventually};

use crate::harness::BenchCluster;
use crate::machine::{memory_mib, reset_peak_memory};
use crate::report::{Report, ResultRow};
use crate::scim::{Provisioner, user_name};
use crate::{load, runner};

/// The number of concurrent SCIM creates; more do not increase the rate.
const IN_FLIGHT: usize = 64;
/// The number of groups. Each user is in one of them.
const GROUPS: usize = 50;
const SYNC_TIMEOUT: Duration = Duration::from_mins(30);

/// The measurements of one sync.
struct SyncRun {
    per_second: f64,
    /// The number of Raft log entries written.
    log_entries: u64,
    /// The leader's memory before the sync, and its peak during it.
    memory_mib: (f64, f64),
    report: Value,
}

async fn run_sync(cluster: &BenchCluster, count: usize) -> anyhow::Result<SyncRun> {
    let leader = cluster.leader()?;
    let path = format!("/v1/realms/{}/identity-managers/lab", cluster.realm.id);
    reset_peak_memory(leader.process_id()?)?;
    let applied = leader.status_number("applied").await?;
    let before = memory_mib(leader.process_id()?, "VmRSS")?;
    let start = Instant::now();
    let requested = leader.admin.post_empty(&format!("{path}/sync")).await?.expect_status(200)?.json()?;
    let poll_report = async || {
        tokio::time::sleep(Duration::from_millis(100)).await;
        let source = leader.admin.get_json(&path).await.ok()?;
        source.pointer("/sync/last").filter(|_| source.pointer("/sync/answered") == requested.get("run")).cloned()
    };
    let (report, _) = eventually("the sync has finished", SYNC_TIMEOUT, poll_report).await?;
    ensure!(report.get("read").and_then(Value::as_u64) == Some(count as u64), "{report}");
    Ok(SyncRun {
        per_second: f64::from(u32::try_from(count)?) / start.elapsed().as_secs_f64(),
        log_entries: leader.status_number("applied").await? - applied,
        memory_mib: (before, memory_mib(leader.process_id()?, "VmHWM")?),
        report,
    })
}

pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    ensure!(Slapd::is_installed(), "slapd and ldap-utils are required: run scripts/setup.sh bench");
    runner::run(async |dir, _, report: &mut Report| {
        let cluster = BenchCluster::start(dir).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        let target = provisioner.target([cluster.leader()?], &cluster)?;
        let by_scim = load::run(&target, IN_FLIGHT, &provisioner.create_workload(count)).await?.per_second;
        let scim_mib = memory_mib(cluster.leader()?.process_id()?, "VmHWM")?;
        cluster.processes.stop().await?;

        let mut cluster = BenchCluster::start(dir).await?;
        cluster.restart(|site| site.config_sections.push_str("\n[outgoing]\nallow = ['127.0.0.0/8']\n")).await?;
        let member_dns = |group: usize| (group..count).step_by(GROUPS).map(|number| Slapd::user_dn(&user_name(number)));
        let groups = (0..GROUPS).map(|group| Slapd::group_entry(&format!("group{group}"), member_dns(group)));
        let entries: String = (0..count).map(|number| Slapd::user_entry(&user_name(number))).chain(groups).collect();
        let slapd = Slapd::start(&entries, &cluster.processes.ca).await?;
        let mut settings = slapd.source_settings();
        settings
            .as_object_mut()
            .context("no settings")?
            .extend([("sync_every".to_owned(), "0".into()), ("group_filter".to_owned(), "".into())]);
        let sources_path = format!("/v1/realms/{}/identity-managers", cluster.realm.id);
        let body = json!({ "id": "lab", "preset": "openldap", "settings": settings });
        cluster.admin()?.post(&sources_path, &body).await?.expect_status(201)?;

        let row = |name: &str, run: &SyncRun| {
            let note = format!(
                "{} log entries; leader memory {:.0} MiB before, {:.0} at peak",
                run.log_entries, run.memory_mib.0, run.memory_mib.1
            );
            ResultRow::new(format!("LDAP sync of {count} users from slapd at the leader: {name}"), run.per_second, "/s")
                .with_note(note)
        };
        let first = run_sync(&cluster, count).await?;
        let peer = format!("SCIM, {IN_FLIGHT} in flight (peak memory {scim_mib:.0} MiB)");
        report.add(row("first sync", &first).with_peer_rate(&peer, by_scim, first.per_second / by_scim));
        let change = json!({ "settings": { "group_filter": "(objectClass=groupOfNames)" } }).to_string();
        cluster
            .admin()?
            .send("PATCH", &format!("{sources_path}/lab"), "application/json", change.into())
            .await?
            .expect_status(200)?;
        report.add(row(&format!("each user joins one of {GROUPS} groups"), &run_sync(&cluster, count).await?));
        let unchanged = run_sync(&cluster, count).await?;
        ensure!(unchanged.report.get("changed").and_then(Value::as_u64) == Some(0), "{}", unchanged.report);
        report.add(row("no changes", &unchanged));
        cluster.processes.stop().await
    })
}
