//! Tests the Prometheus and Grafana files in `deploy`, with a Prometheus that scrapes three nodes.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use regex::Regex;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::Command;
use woad_tests::{Browser, Cluster, Person, Site, eventually, free_address, not_exercised, program};

use crate::every_alert;
use crate::prometheus::{PATIENCE, Prometheus, Waits, deployed};

/// The title of the panel whose series exists only after its event has occurred.
const RARE: &str = "Refused";
/// The alerts that this test triggers. The others need more time or more resources ([`every_alert`]).
const CAUSED: [&str; 6] =
    ["WoadBackupFails", "WoadBackupNotProven", "WoadErrors", "WoadNoBackup", "WoadNoQuorum", "WoadSilent"];

/// Starts three nodes that Prometheus can scrape, and returns their scrape targets.
async fn watched(folder: &Path) -> Result<(Cluster, Vec<String>)> {
    let (mut sites, mut targets) = (Vec::new(), Vec::new());
    for _ in 0..3 {
        let listen = free_address()?.to_string();
        let sections = format!("[operations]\nlisten = \"{listen}\"\n");
        sites.push(Site { sections, ..Site::loopback()? });
        targets.push(listen);
    }
    let mut cluster = Cluster::at(sites, 3, folder).await?;
    cluster.show_complaints_only();
    Ok((cluster, targets))
}

/// Schedules backups and log shipping to a directory.
pub(crate) async fn save_in(cluster: &Cluster, place: &Path) -> Result<()> {
    fs::create_dir(place)?;
    let schedule = json!({"backup": {"to": place, "every_seconds": 3600, "ship_log_seconds": 1}});
    let admin = &cluster.node(0)?.admin;
    let set = admin.send("PATCH", "/v1/cluster/settings", "application/json", schedule.to_string().into());
    set.await?.expect(200).map(drop)
}

/// Schedules restore drills at this interval.
async fn drill_every(cluster: &Cluster, seconds: u64) -> Result<()> {
    let schedule = json!({"backup": {"drill_every_seconds": seconds}});
    let admin = &cluster.node(0)?.admin;
    let set = admin.send("PATCH", "/v1/cluster/settings", "application/json", schedule.to_string().into());
    set.await?.expect(200).map(drop)
}

/// Asserts that every alert is in the runbook, is triggered by a test, and uses only metrics that exist.
async fn are_explained(prometheus: &Prometheus) -> Result<()> {
    let runbook = Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("docs").join("runbook.md");
    let (runbook, rules) = (fs::read_to_string(runbook)?, fs::read_to_string(deployed("alerts.yml"))?);
    for alert in rules.lines().filter_map(|line| line.trim().strip_prefix("- alert: ")) {
        ensure!(runbook.contains(&format!("| `{alert}` |")), "{alert} is not in the runbook");
        ensure!(CAUSED.contains(&alert) != every_alert::CAUSED.contains(&alert), "{alert} is not caused by one test");
    }
    for metric in Regex::new(r"\bwoad_[a-z_]+")?.find_iter(&rules) {
        let shown = async || prometheus.query(metric.as_str()).await.ok().filter(|series| !series.is_empty());
        eventually(metric.as_str(), PATIENCE, shown).await?;
    }
    Ok(())
}

/// Asserts that every panel of the dashboard has data.
async fn are_drawn(prometheus: &Prometheus) -> Result<()> {
    let dashboard: Value = serde_json::from_str(&fs::read_to_string(deployed("dashboard.json"))?)?;
    for panel in dashboard.get("panels").and_then(Value::as_array).context("no panels")? {
        let title = panel.get("title").and_then(Value::as_str).context("no title")?;
        for target in panel.get("targets").and_then(Value::as_array).into_iter().flatten() {
            let expression = target.get("expr").and_then(Value::as_str).context("no expression")?;
            let expression = expression.replace("$job", "woad").replace("$__rate_interval", "10s");
            let drawn = async || prometheus.query(&expression).await.ok().filter(|series| !series.is_empty());
            if title == RARE {
                prometheus.query(&expression).await?;
            } else {
                eventually(&format!("{title}: {expression}"), PATIENCE, drawn).await?;
            }
        }
    }
    Ok(())
}

/// Asserts that an alert keeps firing while the node that detected the problem restarts and another one takes over.
async fn outlives_a_restart(cluster: &mut Cluster, prometheus: &Prometheus) -> Result<()> {
    let since = "ALERTS_FOR_STATE{alertname='WoadBackupFails', what='log'}";
    let before = prometheus.query(since).await?;
    let leader = cluster.leader(&[0, 1, 2]).await?;
    cluster.node_mut(leader)?.terminate().await?;
    cluster.node_mut(leader)?.start(None)?;
    cluster.node_mut(leader)?.ready().await?;
    let all = async || {
        let told = prometheus.query("woad_backup_failing{what='log'} == 1").await.ok()?;
        (told.len() == 3).then_some(())
    };
    eventually("all nodes know that the log is not saved", PATIENCE, all).await?;
    let after = prometheus.query(since).await?;
    ensure!(before.len() == 1 && before == after, "the alert began at {before:?}, and again at {after:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn alerts_are_silent_while_all_is_well_and_fire_for_lost_backups_and_nodes() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let (mut cluster, targets) = watched(folder.path()).await?;
    let Some(prometheus) = Prometheus::start(&targets, Waits::Seconds).await? else {
        not_exercised("Prometheus is not installed")?;
        return cluster.finish().await;
    };
    prometheus.fires(&["WoadNoBackup"], PATIENCE).await?;
    let (place, away) = (folder.path().join("backups"), folder.path().join("away"));
    save_in(&cluster, &place).await?;
    // The first drill runs immediately, so its panel has data.
    drill_every(&cluster, 3600).await?;
    let realm = cluster.realm(1, json!({})).await?;
    let person = Person::create(&cluster.node(0)?.admin, &realm, "alice").await?;
    let client = cluster.client(1, &realm, "caller").await?;
    let https = cluster.node(2)?.https.clone();
    let mut browser = Browser::at(&https, &realm.issuer);
    let busy = async {
        loop {
            https.token(&client).await?;
            let page = browser.open("/login").await?;
            browser.log_in(page, &person.user_name, &person.password).await?;
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    };
    let looked = async {
        are_explained(&prometheus).await?;
        are_drawn(&prometheus).await?;
        prometheus.is_silent().await
    };
    tokio::select! {
        ended = busy => { let never: Result<()> = ended; never? }
        done = looked => done.context("a healthy cluster")?,
    }

    fs::rename(&place, &away)?;
    drill_every(&cluster, 10).await?;
    prometheus.fires(&["WoadBackupFails", "WoadBackupNotProven"], PATIENCE).await?;
    outlives_a_restart(&mut cluster, &prometheus).await?;
    fs::rename(&away, &place)?;

    for node in [0, 1] {
        cluster.node_mut(node)?.terminate().await?;
    }
    let refused = async {
        loop {
            drop(https.ask_token(&client, "").await);
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::select! {
        () = refused => {}
        fired = prometheus.fires(&["WoadNoQuorum", "WoadErrors"], PATIENCE) => fired?,
    }
    cluster.node_mut(2)?.terminate().await?;
    prometheus.fires(&["WoadSilent"], PATIENCE).await?;
    for node in [0, 1, 2] {
        cluster.node_mut(node)?.start(None)?;
    }
    prometheus.is_silent().await.context("all is well again")?;
    cluster.finish().await
}

/// Waits until the rules have been evaluated with samples of all three nodes taken after this call, each with a backup.
/// Prometheus scrapes nothing in its first five seconds, and until then no alert can refer to a node.
async fn all_are_evaluated(prometheus: &Prometheus) -> Result<()> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs_f64();
    let metric = "woad_backup_verified_timestamp_seconds";
    let fresh = format!("timestamp({metric}) > {now} and {metric} > 0");
    let scraped = async || prometheus.query(&fresh).await.ok().filter(|series| series.len() == 3);
    eventually("all nodes are scraped, and know of a backup", PATIENCE, scraped).await?;
    prometheus.evaluates().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upgrade_node_by_node_raises_no_alert() -> Result<()> {
    let folder = TempDir::with_prefix("woad-upgrade-")?;
    let (cluster, targets) = watched(folder.path()).await?;
    let Some(prometheus) = Prometheus::start(&targets, Waits::Shipped).await? else {
        not_exercised("Prometheus is not installed")?;
        return cluster.finish().await;
    };
    save_in(&cluster, &folder.path().join("backups")).await?;
    all_are_evaluated(&prometheus).await?;
    prometheus.is_silent().await?;

    let mut upgrade = Command::new(program("woadctl")?);
    upgrade.env_remove("WOAD_OPERATIONS_SOCKET").arg("--socket").arg(cluster.node(1)?.data().join("woad.sock"));
    // With the default of five minutes, the test would be terminated before the command reports why it is waiting.
    let done = upgrade.args(["upgrade", "run", "--all", "--yes", "--patience", "60s"]).output().await?;
    let said = String::from_utf8_lossy(&done.stderr);
    ensure!(done.status.success() && said.matches("is back").count() == 3, "{}: {said}", done.status);

    all_are_evaluated(&prometheus).await?;
    prometheus.is_silent().await?;
    let fired = prometheus.query("count_over_time(ALERTS{alertstate='firing'}[1h])").await?;
    ensure!(fired.is_empty(), "an alert fired meanwhile: {fired:?}");
    cluster.finish().await
}

/// These rule tests cover conditions that take minutes, hours or days to appear.
#[tokio::test]
async fn promtool_accepts_the_alerts_and_their_tests() -> Result<()> {
    for words in [["check", "alerts.yml"], ["test", "alerts_test.yml"], ["test", "alerts_days_test.yml"]] {
        let [verb, file] = words;
        let Ok(done) = Command::new("promtool").args([verb, "rules"]).arg(deployed(file)).output().await else {
            return not_exercised("promtool is not installed");
        };
        ensure!(done.status.success(), "{}", String::from_utf8_lossy(&done.stdout));
    }
    Ok(())
}
