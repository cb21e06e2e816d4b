//! A directory sync compared with creating as many users over SCIM, each in a fresh three-node cluster.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use serde_json::{Value, json};
use woad_tests::{Slapd, eventually};

use crate::machine::{memory_mib, reset_peak_memory};
use crate::report::{Report, Row};
use crate::scim::{Provisioner, user_name};
use crate::world::Cluster;
use crate::{bench, load};

/// The number of concurrent SCIM creates; more do not increase the rate.
const IN_FLIGHT: usize = 64;
/// The number of groups. Each user is in one of them.
const GROUPS: usize = 50;
const PATIENCE: Duration = Duration::from_secs(1800);

/// The measurements of one sync.
struct Run {
    per_second: f64,
    /// The number of Raft log entries written.
    entries: u64,
    /// The leader's memory before the sync, and its peak during it.
    mib: (f64, f64),
    report: Value,
}

async fn synchronise(cluster: &Cluster, count: usize) -> anyhow::Result<Run> {
    let (leader, path) = (cluster.leader()?, format!("/v1/realms/{}/identity-managers/lab", cluster.realm.id));
    reset_peak_memory(leader.process()?)?;
    let (applied, before, start) =
        (leader.figure("applied").await?, memory_mib(leader.process()?, "VmRSS")?, Instant::now());
    let asked = leader.admin.order(&format!("{path}/sync")).await?.expect(200)?.json()?;
    let ended = async || {
        tokio::time::sleep(Duration::from_millis(100)).await;
        let shown = leader.admin.show(&path).await.ok()?;
        shown.pointer("/sync/last").filter(|_| shown.pointer("/sync/answered") == asked.get("run")).cloned()
    };
    let (report, _) = eventually("the directory is read", PATIENCE, ended).await?;
    ensure!(report.get("read").and_then(Value::as_u64) == Some(count as u64), "{report}");
    Ok(Run {
        per_second: f64::from(u32::try_from(count)?) / start.elapsed().as_secs_f64(),
        entries: leader.figure("applied").await? - applied,
        mib: (before, memory_mib(leader.process()?, "VmHWM")?),
        report,
    })
}

pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    ensure!(Slapd::is_installed(), "slapd and ldap-utils are required: run scripts/setup.sh bench");
    bench::run(async |folder, _, report: &mut Report| {
        let cluster = Cluster::form(folder).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        let call = provisioner.call([cluster.leader()?], &cluster)?;
        let by_scim = load::run(&call, IN_FLIGHT, &provisioner.creates(count)).await?.per_second;
        let scim_mib = memory_mib(cluster.leader()?.process()?, "VmHWM")?;
        cluster.processes.stop().await?;

        let mut cluster = Cluster::form(folder).await?;
        cluster.restart(|site| site.sections.push_str("\n[outgoing]\nallow = ['127.0.0.0/8']\n")).await?;
        let members = |group: usize| (group..count).step_by(GROUPS).map(|number| Slapd::dn(&user_name(number)));
        let groups = (0..GROUPS).map(|group| Slapd::group(&format!("group{group}"), members(group)));
        let entries: String = (0..count).map(|number| Slapd::person(&user_name(number))).chain(groups).collect();
        let slapd = Slapd::start(&entries, &cluster.processes.authority).await?;
        let mut settings = slapd.settings();
        settings
            .as_object_mut()
            .context("no settings")?
            .extend([("sync_every".to_owned(), "0".into()), ("group_filter".to_owned(), "".into())]);
        let managers = format!("/v1/realms/{}/identity-managers", cluster.realm.id);
        let body = json!({ "id": "lab", "preset": "openldap", "settings": settings });
        cluster.admin()?.post(&managers, &body).await?.expect(201)?;

        let row = |name: &str, run: &Run| {
            let note = format!(
                "{} log entries; leader memory {:.0} MiB before, {:.0} at peak",
                run.entries, run.mib.0, run.mib.1
            );
            Row::new(format!("directory: {count} people from slapd, {name}, leader of three"), run.per_second, "/s")
                .note(note)
        };
        let first = synchronise(&cluster, count).await?;
        let beside = format!("as many by SCIM, {IN_FLIGHT} in flight ({scim_mib:.0} MiB at most)");
        report.add(row("made", &first).beside_figure(&beside, by_scim, first.per_second / by_scim));
        let change = json!({ "settings": { "group_filter": "(objectClass=groupOfNames)" } }).to_string();
        cluster
            .admin()?
            .send("PATCH", &format!("{managers}/lab"), "application/json", change.into())
            .await?
            .expect(200)?;
        report.add(row(&format!("each joins one of {GROUPS} groups"), &synchronise(&cluster, count).await?));
        let again = synchronise(&cluster, count).await?;
        ensure!(again.report.get("changed").and_then(Value::as_u64) == Some(0), "{}", again.report);
        report.add(row("nothing changed", &again));
        cluster.processes.stop().await
    })
}
