//! Triggers, on real nodes, the alerts that take too long for the gate.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::raw::Raw;
use woad_tests::{
    Browser, Client, Cluster, FalseClock, HOST, Realm, Site, SmallDisk, Writers, eventually, free_address,
    not_exercised, sized,
};

use crate::monitoring::save_in;
use crate::prometheus::{PATIENCE, Prometheus, Waits};

/// The alerts that this test triggers.
pub(crate) const CAUSED: [&str; 18] = [
    "WoadBackupOld",
    "WoadCertificateEnds",
    "WoadClockWrong",
    "WoadDegraded",
    "WoadDiskFull",
    "WoadDiskShort",
    "WoadEndsWait",
    "WoadIdentityManagerNeedsAttention",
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
const DAY: i64 = 24 * 3600;
/// How far all clocks are set back at first. As soon as they are corrected, the backups and any certificate that was
/// not renewed are old.
const BACK: i64 = 70 * DAY;
/// The number of requests that a node handles concurrently.
const REQUESTS: usize = 32;
/// A member has to be unresponsive for a minute, and 10,000 writes take as long.
const LONG: Duration = Duration::from_secs(150);

struct World {
    cluster: Cluster,
    prometheus: Prometheus,
    disk: SmallDisk,
    clocks: Vec<PathBuf>,
    realm: Realm,
    client: Client,
    folder: TempDir,
}

impl World {
    /// Starts three nodes with their clocks set back; the last one has a small disk. Returns `None` if this machine
    /// cannot run the test.
    async fn new() -> Result<Option<Self>> {
        let folder = TempDir::with_prefix("woad-alerts-")?;
        let Some(disk) = SmallDisk::over(&folder.path().join("disk"), "512M")? else { return Ok(None) };
        let (mut sites, mut targets, mut clocks) = (Vec::new(), Vec::new(), Vec::new());
        for place in 0..3 {
            let listen = free_address()?.to_string();
            let sections = format!("[operations]\nlisten = \"{listen}\"\n[limits]\nrequests = {REQUESTS}\n");
            let data = (place == 2).then(|| folder.path().join("disk"));
            let mut site = Site { sections, data, ..Site::loopback()? };
            let clock = folder.path().join(format!("clock-{place}"));
            fs::write(&clock, format!("{:+}\n", -BACK))?;
            if !site.behind_false_clock(&FalseClock::OfFile(clock.clone())) {
                not_exercised("no libfaketime")?;
                return Ok(None);
            }
            sites.push(site);
            targets.push(listen);
            clocks.push(clock);
        }
        let mut cluster = Cluster::at(sites, 3, folder.path()).await?;
        cluster.show_complaints_only();
        let Some(prometheus) = Prometheus::start(&targets, Waits::Seconds).await? else {
            not_exercised("Prometheus is not installed")?;
            cluster.finish().await?;
            return Ok(None);
        };
        let realm = cluster.realm(1, json!({ "end_grace_days": 1 })).await?;
        let client = cluster.client(1, &realm, "caller").await?;
        Ok(Some(Self { cluster, prometheus, disk, clocks, realm, client, folder }))
    }

    async fn restart(&mut self, place: usize) -> Result<()> {
        self.cluster.node_mut(place)?.terminate().await?;
        self.cluster.node_mut(place)?.start(None)
    }

    /// Creates more users than may be suspended without confirmation, each with one day left.
    async fn end_many(&self) -> Result<()> {
        let (admin, realm) = (&self.cluster.node(0)?.admin, &self.realm.id);
        let roles = format!("/v1/realms/{realm}/application-roles");
        admin.send("PUT", &format!("{roles}?role=leaver"), "application/json", "{}".into()).await?.expect(204)?;
        for number in 0..11 {
            let person = json!({ "user_name": format!("leaver-{number}"), "end_time_ms": 1 });
            admin.post(&format!("/v1/realms/{realm}/users"), &person).await?.expect(201)?;
            let grant = json!({ "role": "leaver", "user": format!("leaver-{number}") });
            admin.post(&format!("{roles}/assignments"), &grant).await?.expect(200)?;
        }
        // This access review of their role stays unanswered, and has expired once the clocks are corrected.
        let now_ms = self.cluster.node(0)?.figure("clock_ms").await?;
        let review = json!({ "name": "leavers", "ends_ms": now_ms + 86_400_000, "withdraw_unanswered": true });
        admin.post(&format!("/v1/realms/{realm}/reviews"), &review).await?.expect(201)?;
        let warned = async || {
            let answer = admin.get(&format!("/v1/realms/{realm}/lifecycle")).await.ok()?.json().ok()?;
            let ends = answer.get("ends")?.as_array()?;
            (ends.len() == 11 && ends.iter().all(|one| one.get("until_ms").is_some())).then_some(())
        };
        eventually("all are warned", 2 * PATIENCE, warned).await.map(drop)
    }

    /// Requires more users to sign a new AUP than the outbox accepts reminders for, while there is no mail server.
    async fn remind_many(&self) -> Result<()> {
        let admin = &self.cluster.node(0)?.admin;
        let at = format!("/v1/realms/{}", self.cluster.other_realm(0).await?.id);
        let user = |number: usize| json!({ "user_name": format!("u{number}"), "emails": [{ "value": format!("u{number}@woad.test"), "primary": true }] });
        for first in (0..2_700).step_by(10) {
            let users: Vec<_> = (first..first + 10).map(user).collect();
            let status = admin.post(&format!("{at}/users/batch"), &json!({ "users": users })).await?.status;
            ensure!(status < 300, "{status}");
        }
        let send = async |method, path: &str, body: Value| {
            admin.send(method, path, "application/json", body.to_string().into()).await
        };
        send("PATCH", &at, json!({ "settings": { "mail_language": "en" } })).await?.expect(200)?;
        let status = send("PATCH", &format!("{at}/rules"), json!({ "text": "Be kind." })).await?.status;
        ensure!(status < 300, "{status}");
        self.prometheus.fires(&["WoadJobHeld"], LONG).await
    }

    /// Guesses passwords until the alert fires.
    async fn guess(&self) -> Result<()> {
        let guesses = async {
            let mut browser = Browser::at(&self.cluster.node(0)?.https, &self.realm.issuer);
            let mut page = browser.open("/login").await?;
            loop {
                page = browser.log_in(page, "alice", "a guess").await?;
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::select! {
            failed = guesses => failed,
            fired = self.prometheus.fires(&["WoadSignInsRefused"], PATIENCE) => fired,
        }
    }

    /// Sends more requests than a node handles concurrently, each without its last byte.
    async fn flood(&self) -> Result<()> {
        let (to, authority) = (self.cluster.node(0)?.https_address, self.cluster.authority.pem());
        let mut held = Vec::new();
        for _ in 0..2 * REQUESTS {
            let mut raw = Raw::connect(to, authority, b"http/1.1").await?;
            let form = "content-type: application/x-www-form-urlencoded\r\ncontent-length: 9\r\n\r\n12345678";
            raw.send(format!("POST /token HTTP/1.1\r\nhost: {HOST}\r\n{form}").as_bytes()).await?;
            held.push(raw);
        }
        Ok(())
    }

    /// Causes the problems of a neglected cluster: a node without its key, whose peer certificate cannot be renewed; a
    /// server certificate valid for two weeks; wrong clocks; old backups; too many requests; and a disk that fills up.
    async fn neglect(&mut self) -> Result<()> {
        self.end_many().await?;
        let (managers, keyless) =
            (format!("/v1/realms/{}/identity-managers", self.realm.id), json!({ "id": "hr", "preset": "scim" }));
        self.cluster.node(0)?.admin.post(&managers, &keyless).await?.expect(201)?;
        let (place, away) = (self.folder.path().join("backups"), self.folder.path().join("away"));
        save_in(&self.cluster, &place).await?;
        let saved = async || {
            let saved = self.prometheus.query("woad_backup_verified_timestamp_seconds > 0").await.ok()?;
            (saved.len() == 3).then_some(())
        };
        eventually("there is a backup", PATIENCE, saved).await?;
        fs::rename(&place, &away)?;

        let key = self.cluster.node(1)?.data().join("cluster.key");
        fs::rename(&key, key.with_extension("away"))?;
        self.restart(1).await?;
        self.cluster.node(1)?.listens().await?;
        self.prometheus.fires(&["WoadNodeSealed", "WoadDegraded"], PATIENCE).await?;

        for (clock, seconds) in self.clocks.iter().zip([0, 0, 100]) {
            fs::write(clock, format!("{seconds:+}\n"))?;
        }
        // An email that is stamped before cluster time has followed the clocks is too old to be sent, and does not wait.
        let has_followed = async || {
            let cluster_time =
                UNIX_EPOCH + Duration::from_millis(self.cluster.node(0).ok()?.figure("clock_ms").await.ok()?);
            (cluster_time + Duration::from_secs(60) > SystemTime::now()).then_some(())
        };
        eventually("cluster time follows the clocks", PATIENCE, has_followed).await?;
        // There is no mail server.
        let mail = json!({ "kind": "mail", "to": "ann@woad.test" });
        self.cluster.node(0)?.admin.post("/v1/cluster/messages", &mail).await?.expect(201)?;
        let folder = self.cluster.node(0)?.config();
        let folder = folder.parent().context("a folder")?;
        self.cluster.authority.issue_for(&[HOST, "localhost"], folder, Duration::from_secs(13 * 86_400))?;
        let old = ["WoadBackupOld", "WoadCertificateEnds", "WoadClockWrong", "WoadPeerCertificateEnds"];
        self.prometheus.fires(&old, PATIENCE).await?;
        self.flood().await?;
        self.disk.fill(40 * 1024)?;
        self.prometheus.fires(&["WoadDiskShort", "WoadOverloaded"], PATIENCE).await?;
        self.disk.fill(16 * 1024)?;
        self.prometheus.fires(&["WoadDiskFull"], PATIENCE).await?;

        self.disk.free();
        for clock in &self.clocks {
            fs::write(clock, "+400\n")?;
        }
        fs::rename(key.with_extension("away"), &key)?;
        fs::rename(&away, &place)?;
        self.restart(1).await?;
        for node in &mut self.cluster.nodes {
            node.ready().await?;
        }
        self.prometheus
            .fires(
                &["WoadMailStuck", "WoadEndsWait", "WoadIdentityManagerNeedsAttention", "WoadReviewHeld"],
                2 * PATIENCE,
            )
            .await
    }

    /// Kills the leader under a heavy write load.
    async fn lose_the_leader(&mut self, leader: usize) -> Result<()> {
        self.cluster.node_mut(leader)?.kill().await?;
        let others: Vec<usize> = (0..3).filter(|place| *place != leader).collect();
        self.cluster.leader(&others).await?;
        let nodes = self.cluster.nodes.iter().filter(|node| node.place != leader);
        let writers = Writers::start(nodes, &self.realm, &self.client, 12);
        let fired = self.prometheus.fires(&["WoadMemberSilent", "WoadMemberBehind"], LONG).await;
        let written = writers.stop().await.at.len();
        fired.with_context(|| format!("{written} writes"))?;
        self.cluster.node_mut(leader)?.start(None)?;
        self.cluster.node_mut(leader)?.ready().await.map(drop)
    }
}

fn copy(from: &std::path::Path, to: &std::path::Path) -> Result<()> {
    let done = Command::new("cp").arg("-a").arg(from).arg(to).status()?;
    ensure!(done.success(), "{} can't be copied", from.display());
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_other_alert_fires_for_what_it_is_named_after() -> Result<()> {
    if !sized(false, true) {
        return Ok(());
    }
    let Some(mut world) = World::new().await? else { return Ok(()) };
    world.guess().await?;
    world.neglect().await?;
    world.remind_many().await?;

    // Roll a data directory back to its state from before the other nodes moved on.
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    let damaged = usize::from(leader == 0);
    let data = world.cluster.node(damaged)?.data();
    let older = data.with_extension("older");
    world.cluster.node_mut(damaged)?.terminate().await?;
    copy(&data, &older)?;
    world.cluster.node_mut(damaged)?.start(None)?;
    world.cluster.node_mut(damaged)?.ready().await?;
    world.lose_the_leader(leader).await?;
    world.cluster.agree().await?;
    world.cluster.node_mut(damaged)?.terminate().await?;
    fs::remove_dir_all(&data)?;
    fs::rename(&older, &data)?;
    world.cluster.node_mut(damaged)?.start(None)?;
    world.prometheus.fires(&["WoadNodeDamaged"], PATIENCE).await?;
    world.cluster.logs_are_clean()?;
    world.cluster.stop().await
}
