//! Triggers, on real nodes, the alerts that take too long for the gate.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use raft_store_core::{DAY_MS, DAY_SECS};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::raw_connection::RawConnection;
use woad_tests::{
    BackgroundWriters, Browser, Client, Cluster, FakeClock, HOST, NodeSpec, Realm, SmallDisk, eventually, free_address,
    is_full_run, skip_test,
};

use crate::monitoring::schedule_backups;
use crate::prometheus::{Prometheus, RuleTiming, TIMEOUT};

/// The alerts that this test triggers.
pub(crate) const TRIGGERED_ALERTS: [&str; 19] = [
    "WoadBackupOld",
    "WoadCertificateEnds",
    "WoadClockWrong",
    "WoadDegraded",
    "WoadDiskFull",
    "WoadDiskShort",
    "WoadEndsWait",
    "WoadIdentityManagerNeedsAttention",
    "WoadSamlNeedsAttention",
    "WoadJobHeld",
    "WoadMailStuck",
    "WoadMemberBehind",
    "WoadMemberSilent",
    "WoadNodeDamaged",
    "WoadNodeSealed",
    "WoadOverloaded",
    "WoadPeerCertificateEnds",
    "WoadReviewHeld",
    "WoadSignInsRefused",
];
/// How far all clocks are set back at first. As soon as they are corrected, the backups and any certificate that was
/// not renewed are old.
const CLOCK_SETBACK: i64 = 70 * DAY_SECS.cast_signed();
/// The number of requests that a node handles concurrently.
const MAX_REQUESTS: usize = 32;
/// A member has to be unresponsive for a minute, and 10,000 writes take as long.
const LONG_TIMEOUT: Duration = Duration::from_secs(150);

struct Fixture {
    cluster: Cluster,
    prometheus: Prometheus,
    disk: SmallDisk,
    clock_files: Vec<PathBuf>,
    realm: Realm,
    client: Client,
    dir: TempDir,
}

impl Fixture {
    /// Starts three nodes with their clocks set back; the last one has a small disk. Returns `None` if this machine
    /// cannot run the test.
    async fn new() -> Result<Option<Self>> {
        let dir = TempDir::with_prefix("woad-alerts-")?;
        let Some(disk) = SmallDisk::mount(&dir.path().join("disk"), "512M")? else { return Ok(None) };
        let mut sites = Vec::new();
        let mut targets = Vec::new();
        let mut clock_files = Vec::new();
        for target in 0..3 {
            let listen = free_address()?.to_string();
            let sections = format!("[operations]\nlisten = \"{listen}\"\n[limits]\nrequests = {MAX_REQUESTS}\n");
            let data = (target == 2).then(|| dir.path().join("disk"));
            let mut site = NodeSpec { config_sections: sections, data_dir: data, ..NodeSpec::loopback()? };
            let clock = dir.path().join(format!("clock-{target}"));
            fs::write(&clock, format!("{:+}\n", -CLOCK_SETBACK))?;
            if !site.use_fake_clock(&FakeClock::FromFile(clock.clone())) {
                skip_test("no libfaketime")?;
                return Ok(None);
            }
            sites.push(site);
            targets.push(listen);
            clock_files.push(clock);
        }
        let mut cluster = Cluster::start_from_specs(sites, 3, dir.path()).await?;
        cluster.hide_info_logs();
        let Some(prometheus) = Prometheus::start(&targets, RuleTiming::Shortened).await? else {
            skip_test("Prometheus is not installed")?;
            cluster.finish().await?;
            return Ok(None);
        };
        let realm = cluster.create_realm(1, json!({ "end_grace_days": 1 })).await?;
        let client = cluster.create_client(1, &realm, "caller").await?;
        Ok(Some(Self { cluster, prometheus, disk, clock_files, realm, client, dir }))
    }

    async fn restart(&mut self, target: usize) -> Result<()> {
        self.cluster.node_mut(target)?.terminate().await?;
        self.cluster.node_mut(target)?.start(None)
    }

    /// Creates more users than may be suspended without confirmation, each with one day left.
    async fn expire_many_users(&self) -> Result<()> {
        let admin = &self.cluster.node(0)?.admin;
        let realm = &self.realm.id;
        let roles = format!("/v1/realms/{realm}/application-roles");
        admin
            .send("PUT", &format!("{roles}?role=leaver"), "application/json", "{}".into())
            .await?
            .expect_status(204)?;
        for number in 0..11 {
            let user = json!({ "user_name": format!("leaver-{number}"), "end_time_ms": 1 });
            admin.post(&format!("/v1/realms/{realm}/users"), &user).await?.expect_status(201)?;
            let grant = json!({ "role": "leaver", "user": format!("leaver-{number}") });
            admin.post(&format!("{roles}/assignments"), &grant).await?.expect_status(200)?;
        }
        // This access review of their role stays unanswered, and has expired once the clocks are corrected.
        let now_ms = self.cluster.node(0)?.status_number("clock_ms").await?;
        let review = json!({ "name": "leavers", "ends_ms": now_ms + DAY_MS, "withdraw_unanswered": true });
        admin.post(&format!("/v1/realms/{realm}/reviews"), &review).await?.expect_status(201)?;
        let are_all_warned = async || {
            let response = admin.get(&format!("/v1/realms/{realm}/lifecycle")).await.ok()?.json().ok()?;
            let ends = response.get("ends")?.as_array()?;
            (ends.len() == 11 && ends.iter().all(|entry| entry.get("until_ms").is_some())).then_some(())
        };
        eventually("all are warned", 2 * TIMEOUT, are_all_warned).await.map(drop)
    }

    /// Requires more users to sign a new AUP than the outbox accepts reminders for, while there is no mail server.
    async fn overflow_reminders(&self) -> Result<()> {
        let admin = &self.cluster.node(0)?.admin;
        let realm_path = format!("/v1/realms/{}", self.cluster.create_other_realm(0).await?.id);
        let user_body = |number: usize| json!({ "user_name": format!("u{number}"), "emails": [{ "value": format!("u{number}@woad.test"), "primary": true }] });
        for first in (0..2_700).step_by(10) {
            let users: Vec<_> = (first..first + 10).map(user_body).collect();
            let status = admin.post(&format!("{realm_path}/users/batch"), &json!({ "users": users })).await?.status;
            ensure!(status < 300, "{status}");
        }
        let send = async |method, path: &str, body: Value| {
            admin.send(method, path, "application/json", body.to_string().into()).await
        };
        send("PATCH", &realm_path, json!({ "settings": { "mail_language": "en" } })).await?.expect_status(200)?;
        let status = send("PATCH", &format!("{realm_path}/rules"), json!({ "text": "Be kind." })).await?.status;
        ensure!(status < 300, "{status}");
        self.prometheus.wait_for_alerts(&["WoadJobHeld"], LONG_TIMEOUT).await
    }

    /// Guesses passwords until the alert fires.
    async fn guess_passwords(&self) -> Result<()> {
        let guesses = async {
            let mut browser = Browser::for_node(&self.cluster.node(0)?.https, &self.realm.issuer);
            let mut page = browser.open("/login").await?;
            loop {
                page = browser.log_in(page, "alice", "a guess").await?;
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::select! {
            failed = guesses => failed,
            fired = self.prometheus.wait_for_alerts(&["WoadSignInsRefused"], TIMEOUT) => fired,
        }
    }

    /// Sends more requests than a node handles concurrently, each without its last byte.
    async fn flood(&self) -> Result<()> {
        let to = self.cluster.node(0)?.https_address;
        let ca = self.cluster.ca.pem();
        let mut open_connections = Vec::new();
        for _ in 0..2 * MAX_REQUESTS {
            let mut raw = RawConnection::connect(to, ca, b"http/1.1").await?;
            let form = "content-type: application/x-www-form-urlencoded\r\ncontent-length: 9\r\n\r\n12345678";
            raw.send(format!("POST /token HTTP/1.1\r\nhost: {HOST}\r\n{form}").as_bytes()).await?;
            open_connections.push(raw);
        }
        Ok(())
    }

    /// Causes the problems of a neglected cluster: a node without its key, whose peer certificate cannot be renewed; a
    /// server certificate valid for two weeks; wrong clocks; old backups; too many requests; and a disk that fills up.
    async fn simulate_neglect(&mut self) -> Result<()> {
        self.expire_many_users().await?;
        let sources_path = format!("/v1/realms/{}/identity-managers", self.realm.id);
        let keyless = json!({ "id": "hr", "preset": "scim" });
        self.cluster.node(0)?.admin.post(&sources_path, &keyless).await?.expect_status(201)?;
        let expired_key =
            json!({ "pem": woad_tests::saml::SamlKey::generate(&rcgen::PKCS_RSA_SHA256, 2020)?.combined_pem() });
        let keys_path = format!("/v1/realms/{}/federation/keys/saml-idp", self.realm.id);
        self.cluster.node(0)?.admin.post(&keys_path, &expired_key).await?.expect_status(200)?;
        let target = self.dir.path().join("backups");
        let unmounted = self.dir.path().join("away");
        schedule_backups(&self.cluster, &target).await?;
        let has_backup = async || {
            let saved = self.prometheus.query("woad_backup_verified_timestamp_seconds > 0").await.ok()?;
            (saved.len() == 3).then_some(())
        };
        eventually("there is a backup", TIMEOUT, has_backup).await?;
        fs::rename(&target, &unmounted)?;

        let key = self.cluster.node(1)?.data_dir().join("cluster.key");
        fs::rename(&key, key.with_extension("away"))?;
        self.restart(1).await?;
        self.cluster.node(1)?.wait_until_listening().await?;
        self.prometheus.wait_for_alerts(&["WoadNodeSealed", "WoadDegraded"], TIMEOUT).await?;

        for (clock, seconds) in self.clock_files.iter().zip([0, 0, 100]) {
            fs::write(clock, format!("{seconds:+}\n"))?;
        }
        // An email that is stamped before cluster time has followed the clocks is too old to be sent, and does not
        // wait.
        let has_followed = async || {
            let cluster_time =
                UNIX_EPOCH + Duration::from_millis(self.cluster.node(0).ok()?.status_number("clock_ms").await.ok()?);
            (cluster_time + Duration::from_secs(60) > SystemTime::now()).then_some(())
        };
        eventually("cluster time follows the clocks", TIMEOUT, has_followed).await?;
        // There is no mail server.
        let email = json!({ "kind": "mail", "to": "ann@woad.test" });
        self.cluster.node(0)?.admin.post("/v1/cluster/messages", &email).await?.expect_status(201)?;
        let dir = self.cluster.node(0)?.config_path();
        let dir = dir.parent().context("no directory")?;
        self.cluster.ca.issue_for(&[HOST, "localhost"], dir, Duration::from_secs(13 * DAY_SECS))?;
        let old = ["WoadBackupOld", "WoadCertificateEnds", "WoadClockWrong", "WoadPeerCertificateEnds"];
        self.prometheus.wait_for_alerts(&old, TIMEOUT).await?;
        self.flood().await?;
        self.disk.fill(40 * 1024)?;
        self.prometheus.wait_for_alerts(&["WoadDiskShort", "WoadOverloaded"], TIMEOUT).await?;
        self.disk.fill(16 * 1024)?;
        self.prometheus.wait_for_alerts(&["WoadDiskFull"], TIMEOUT).await?;

        self.disk.free();
        for clock in &self.clock_files {
            fs::write(clock, "+400\n")?;
        }
        fs::rename(key.with_extension("away"), &key)?;
        fs::rename(&unmounted, &target)?;
        self.restart(1).await?;
        for node in &mut self.cluster.nodes {
            node.wait_until_ready().await?;
        }
        self.prometheus
            .wait_for_alerts(
                &[
                    "WoadMailStuck",
                    "WoadEndsWait",
                    "WoadIdentityManagerNeedsAttention",
                    "WoadSamlNeedsAttention",
                    "WoadReviewHeld",
                ],
                2 * TIMEOUT,
            )
            .await
    }

    /// Kills the leader under a heavy write load.
    async fn kill_leader_under_load(&mut self, leader: usize) -> Result<()> {
        self.cluster.node_mut(leader)?.kill().await?;
        let others: Vec<usize> = (0..3).filter(|target| *target != leader).collect();
        self.cluster.wait_for_leader(&others).await?;
        let nodes = self.cluster.nodes.iter().filter(|node| node.index != leader);
        let writers = BackgroundWriters::start(nodes, &self.realm, &self.client, 12);
        let fired = self.prometheus.wait_for_alerts(&["WoadMemberSilent", "WoadMemberBehind"], LONG_TIMEOUT).await;
        let written = writers.stop().await.timestamps.len();
        fired.with_context(|| format!("{written} writes"))?;
        self.cluster.node_mut(leader)?.start(None)?;
        self.cluster.node_mut(leader)?.wait_until_ready().await.map(drop)
    }
}

fn copy_dir(from: &std::path::Path, to: &std::path::Path) -> Result<()> {
    let status = Command::new("cp").arg("-a").arg(from).arg(to).status()?;
    ensure!(status.success(), "cannot copy {}", from.display());
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_remaining_alert_fires_for_its_condition() -> Result<()> {
    if !is_full_run() {
        return Ok(());
    }
    let Some(mut fixture) = Fixture::new().await? else { return Ok(()) };
    fixture.guess_passwords().await?;
    fixture.simulate_neglect().await?;
    fixture.overflow_reminders().await?;

    // Roll a data directory back to its state from before the other nodes moved on.
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let damaged = usize::from(leader == 0);
    let data = fixture.cluster.node(damaged)?.data_dir();
    let older = data.with_extension("older");
    fixture.cluster.node_mut(damaged)?.terminate().await?;
    copy_dir(&data, &older)?;
    fixture.cluster.node_mut(damaged)?.start(None)?;
    fixture.cluster.node_mut(damaged)?.wait_until_ready().await?;
    fixture.kill_leader_under_load(leader).await?;
    // Only a leader that has seen the node acknowledge later entries detects the rollback, so that node must not lead.
    let transfer = json!({ "to": fixture.cluster.node(leader)?.status_number("node").await? });
    let admin = &fixture.cluster.node(leader)?.admin;
    let transfer_back = async || (admin.post("/v1/cluster/transfer", &transfer).await.ok()?.status < 300).then_some(());
    eventually("the former leader leads again", TIMEOUT, transfer_back).await?;
    fixture.cluster.assert_replicas_equal().await?;
    fixture.cluster.node_mut(damaged)?.terminate().await?;
    fs::remove_dir_all(&data)?;
    fs::rename(&older, &data)?;
    fixture.cluster.node_mut(damaged)?.start(None)?;
    fixture.prometheus.wait_for_alerts(&["WoadNodeDamaged"], TIMEOUT).await?;
    fixture.cluster.assert_logs_clean()?;
    fixture.cluster.stop().await
}
