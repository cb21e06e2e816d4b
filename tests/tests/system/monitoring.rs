//! Tests the Prometheus and Grafana files in `deploy`, with a Prometheus that scrapes three nodes.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use regex::Regex;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::Command;
use woad_tests::{Browser, Cluster, NodeSpec, TestUser, eventually, find_program, free_address, skip_test};

use crate::prometheus::{Prometheus, RuleTiming, TIMEOUT, deploy_file};
use crate::slow_alerts;

/// The title of the panel whose series exists only after its event has occurred.
const RARE_PANEL: &str = "Rejected requests";
/// The alerts that this test triggers. The others need more time or more resources ([`slow_alerts`]).
const TRIGGERED_ALERTS: [&str; 6] =
    ["WoadBackupFails", "WoadBackupNotProven", "WoadErrors", "WoadNoBackup", "WoadNoQuorum", "WoadSilent"];

/// Starts three nodes that Prometheus can scrape, and returns their scrape targets.
async fn start_monitored_cluster(dir: &Path) -> Result<(Cluster, Vec<String>)> {
    let mut sites = Vec::new();
    let mut targets = Vec::new();
    for _ in 0..3 {
        let listen = free_address()?.to_string();
        let sections = format!("[operations]\nlisten = \"{listen}\"\n");
        sites.push(NodeSpec { config_sections: sections, ..NodeSpec::loopback()? });
        targets.push(listen);
    }
    let mut cluster = Cluster::start_from_specs(sites, 3, dir).await?;
    cluster.hide_info_logs();
    Ok((cluster, targets))
}

/// Schedules backups and log shipping to a directory.
pub(crate) async fn schedule_backups(cluster: &Cluster, backup_dir: &Path) -> Result<()> {
    fs::create_dir(backup_dir)?;
    let schedule = json!({"backup": {"to": backup_dir, "every_seconds": 3600, "ship_log_seconds": 1}});
    let admin = &cluster.node(0)?.admin;
    let request = admin.send("PATCH", "/v1/cluster/settings", "application/json", schedule.to_string().into());
    request.await?.expect_status(200).map(drop)
}

/// Schedules restore drills at this interval.
async fn schedule_drills(cluster: &Cluster, seconds: u64) -> Result<()> {
    let schedule = json!({"backup": {"drill_every_seconds": seconds}});
    let admin = &cluster.node(0)?.admin;
    let request = admin.send("PATCH", "/v1/cluster/settings", "application/json", schedule.to_string().into());
    request.await?.expect_status(200).map(drop)
}

/// Asserts that every alert is in the runbook, is triggered by a test, and uses only metrics that exist.
async fn assert_alerts_documented(prometheus: &Prometheus) -> Result<()> {
    let runbook = Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("docs").join("operate/runbook.md");
    let runbook = fs::read_to_string(runbook)?;
    let rules = fs::read_to_string(deploy_file("alerts.yml"))?;
    for alert in rules.lines().filter_map(|line| line.trim().strip_prefix("- alert: ")) {
        ensure!(runbook.contains(&format!("| `{alert}` |")), "{alert} is not in the runbook");
        ensure!(
            TRIGGERED_ALERTS.contains(&alert) != slow_alerts::TRIGGERED_ALERTS.contains(&alert),
            "{alert} must be triggered by exactly one test"
        );
    }
    for metric in Regex::new(r"\bwoad_[a-z_]+")?.find_iter(&rules) {
        let has_series = async || prometheus.query(metric.as_str()).await.ok().filter(|series| !series.is_empty());
        eventually(metric.as_str(), TIMEOUT, has_series).await?;
    }
    Ok(())
}

/// Asserts that every panel of the dashboard has data.
async fn assert_panels_have_data(prometheus: &Prometheus) -> Result<()> {
    let dashboard: Value = serde_json::from_str(&fs::read_to_string(deploy_file("dashboard.json"))?)?;
    for panel in dashboard.get("panels").and_then(Value::as_array).context("no panels")? {
        let title = panel.get("title").and_then(Value::as_str).context("no title")?;
        for target in panel.get("targets").and_then(Value::as_array).into_iter().flatten() {
            let expression = target.get("expr").and_then(Value::as_str).context("no expression")?;
            let expression = expression.replace("$job", "woad").replace("$__rate_interval", "10s");
            let has_data = async || prometheus.query(&expression).await.ok().filter(|series| !series.is_empty());
            if title == RARE_PANEL {
                prometheus.query(&expression).await?;
            } else {
                eventually(&format!("{title}: {expression}"), TIMEOUT, has_data).await?;
            }
        }
    }
    Ok(())
}

/// Asserts that an alert keeps firing while the node that detected the problem restarts and another one takes over.
async fn assert_alert_survives_restart(cluster: &mut Cluster, prometheus: &Prometheus) -> Result<()> {
    let since = "ALERTS_FOR_STATE{alertname='WoadBackupFails', what='log'}";
    let before = prometheus.query(since).await?;
    let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
    cluster.node_mut(leader)?.terminate().await?;
    cluster.node_mut(leader)?.start(None)?;
    cluster.node_mut(leader)?.wait_until_ready().await?;
    let all_report_failure = async || {
        let failing = prometheus.query("woad_backup_failing{what='log'} == 1").await.ok()?;
        (failing.len() == 3).then_some(())
    };
    eventually("all nodes know that the log is not saved", TIMEOUT, all_report_failure).await?;
    let after = prometheus.query(since).await?;
    ensure!(before.len() == 1 && before == after, "the alert began at {before:?}, and again at {after:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn alerts_are_silent_while_healthy_and_fire_for_lost_backups_and_nodes() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let (mut cluster, targets) = start_monitored_cluster(dir.path()).await?;
    let Some(prometheus) = Prometheus::start(&targets, RuleTiming::Shortened).await? else {
        skip_test("Prometheus is not installed")?;
        return cluster.finish().await;
    };
    prometheus.wait_for_alerts(&["WoadNoBackup"], TIMEOUT).await?;
    let backup_dir = dir.path().join("backups");
    let unmounted = dir.path().join("away");
    schedule_backups(&cluster, &backup_dir).await?;
    // The first drill runs immediately, so its panel has data.
    schedule_drills(&cluster, 3600).await?;
    let realm = cluster.create_realm(1, json!({})).await?;
    let user = TestUser::create(&cluster.node(0)?.admin, &realm, "alice").await?;
    let client = cluster.create_client(1, &realm, "caller").await?;
    let https = cluster.node(2)?.https.clone();
    let mut browser = Browser::for_node(&https, &realm.issuer);
    let busy = async {
        loop {
            https.obtain_token(&client).await?;
            let page = browser.open("/login").await?;
            browser.log_in(page, &user.user_name, &user.password).await?;
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    };
    let checks = async {
        assert_alerts_documented(&prometheus).await?;
        assert_panels_have_data(&prometheus).await?;
        prometheus.wait_until_no_alerts().await
    };
    tokio::select! {
        load_result = busy => { let never: Result<()> = load_result; never? }
        result = checks => result.context("checking a healthy cluster")?,
    }

    fs::rename(&backup_dir, &unmounted)?;
    schedule_drills(&cluster, 10).await?;
    prometheus.wait_for_alerts(&["WoadBackupFails", "WoadBackupNotProven"], TIMEOUT).await?;
    assert_alert_survives_restart(&mut cluster, &prometheus).await?;
    fs::rename(&unmounted, &backup_dir)?;

    for node in [0, 1] {
        cluster.node_mut(node)?.terminate().await?;
    }
    let failing_requests = async {
        loop {
            drop(https.request_token(&client, "").await);
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::select! {
        () = failing_requests => {}
        fired = prometheus.wait_for_alerts(&["WoadNoQuorum", "WoadErrors"], TIMEOUT) => fired?,
    }
    cluster.node_mut(2)?.terminate().await?;
    prometheus.wait_for_alerts(&["WoadSilent"], TIMEOUT).await?;
    for node in [0, 1, 2] {
        cluster.node_mut(node)?.start(None)?;
    }
    prometheus.wait_until_no_alerts().await.context("waiting for the alerts to resolve")?;
    cluster.finish().await
}

/// Waits until the rules have been evaluated with samples of all three nodes taken after this call, each with a backup.
/// Prometheus scrapes nothing in its first five seconds, and until then no alert can refer to a node.
async fn wait_for_fresh_evaluation(prometheus: &Prometheus) -> Result<()> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs_f64();
    let metric = "woad_backup_verified_timestamp_seconds";
    let fresh = format!("timestamp({metric}) > {now} and {metric} > 0");
    let are_all_scraped = async || prometheus.query(&fresh).await.ok().filter(|series| series.len() == 3);
    eventually("all nodes are scraped, and know of a backup", TIMEOUT, are_all_scraped).await?;
    prometheus.wait_for_evaluation().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rolling_upgrade_raises_no_alert() -> Result<()> {
    let dir = TempDir::with_prefix("woad-upgrade-")?;
    let (cluster, targets) = start_monitored_cluster(dir.path()).await?;
    let Some(prometheus) = Prometheus::start(&targets, RuleTiming::Shipped).await? else {
        skip_test("Prometheus is not installed")?;
        return cluster.finish().await;
    };
    schedule_backups(&cluster, &dir.path().join("backups")).await?;
    wait_for_fresh_evaluation(&prometheus).await?;
    prometheus.wait_until_no_alerts().await?;

    let mut upgrade = Command::new(find_program("woadctl")?);
    upgrade.env_remove("WOAD_OPERATIONS_SOCKET").arg("--socket").arg(cluster.node(1)?.data_dir().join("woad.sock"));
    // With the default of five minutes, the test would be terminated before the command reports why it is waiting.
    let result = upgrade.args(["upgrade", "run", "--all", "--yes", "--timeout", "60s"]).output().await?;
    let stderr = String::from_utf8_lossy(&result.stderr);
    ensure!(result.status.success() && stderr.matches("is back").count() == 3, "{}: {stderr}", result.status);

    wait_for_fresh_evaluation(&prometheus).await?;
    prometheus.wait_until_no_alerts().await?;
    let fired = prometheus.query("count_over_time(ALERTS{alertstate='firing'}[1h])").await?;
    ensure!(fired.is_empty(), "an alert fired meanwhile: {fired:?}");
    cluster.finish().await
}

/// These rule tests cover conditions that take minutes, hours or days to appear.
#[tokio::test]
async fn promtool_accepts_the_alerts_and_their_tests() -> Result<()> {
    for args in [["check", "alerts.yml"], ["test", "alerts_test.yml"], ["test", "alerts_days_test.yml"]] {
        let [verb, file] = args;
        let Ok(result) = Command::new("promtool").args([verb, "rules"]).arg(deploy_file(file)).output().await else {
            return skip_test("promtool is not installed");
        };
        ensure!(result.status.success(), "{}", String::from_utf8_lossy(&result.stdout));
    }
    Ok(())
}
