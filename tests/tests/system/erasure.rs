//! Checks that no trace of an erased user remains in a data directory once the log and the tables are compacted.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use http::header::{COOKIE, USER_AGENT};
use rocksdb::{BottommostLevelCompaction, CompactOptions, DB, DBCompressionType, Options};
use serde_json::{Value, json};
use woad_tests::{
    Browser, BrowserTransport, Cluster, ClusterSetup, HttpResponse, HttpsEndpoint, Node, Realm, TestUser, eventually,
};

use crate::audit_archive::expect_one_redacted_creation;
use crate::secrets_at_rest::collect_files;

const TIMEOUT: Duration = Duration::from_secs(30);
/// The user's IP address.
const USER_IP: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 9);
/// The user's user agent.
const RARE_USER_AGENT: &str = "Zeppelin/7.3";
/// The log size, in bytes, after which a snapshot is built. A quarter of that size is retained behind the snapshot.
const SNAPSHOT_BYTES: u64 = 64 * 1024;

/// A transport that sends a `User-Agent` header.
struct UserAgentTransport(HttpsEndpoint, &'static str);

impl BrowserTransport for UserAgentTransport {
    async fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        form: Option<&[(String, String)]>,
    ) -> Result<HttpResponse> {
        let mut request = self.0.request(method, path).header(USER_AGENT, self.1);
        if !cookies.is_empty() {
            request = request.header(COOKIE, cookies);
        }
        if let Some(form) = form {
            request = request.form(form);
        }
        self.0.send(request).await
    }
}

/// Signs a user in and downloads their data export.
async fn download_own_data(
    cluster: &Cluster,
    realm: &Realm,
    user: &TestUser,
    ip: Ipv4Addr,
    browser: &'static str,
) -> Result<Value> {
    let node = cluster.node(0)?;
    let endpoint = HttpsEndpoint::with_source_ip(IpAddr::V4(ip), node.https_address, cluster.ca.pem(), None)?;
    let mut browser = Browser::with_transport(UserAgentTransport(endpoint, browser), &realm.issuer);
    let page = browser.open("/login").await?;
    browser.log_in(page, &user.user_name, &user.password).await?;
    browser.fetch(Method::GET, "/account/data", None).await?.expect_status(200)?.json()
}

/// Writes until a snapshot covers everything that exists now and the log before it is purged.
async fn write_until_purged(node: &Node, realm: &Realm, round: &str) -> Result<()> {
    let applied = node.status_number("applied").await?;
    let write = async |number: u32| {
        let attributes: Vec<Value> =
            (0..8).map(|index| json!({ "name": format!("a{index}"), "value": "x".repeat(100) })).collect();
        let body = json!({ "user_name": format!("filler-{round}-{number}"), "attributes": attributes });
        node.admin.post(&format!("/v1/realms/{}/users", realm.id), &body).await?.expect_status(201)
    };
    let mut number = 0;
    while number < 200 {
        write(number).await?;
        number += 1;
    }
    // The log is purged after the snapshot is built, and only up to it.
    let is_log_purged = async || {
        number += 1;
        write(number).await.ok()?;
        node.status_number("purged").await.ok().filter(|index| *index > applied)
    };
    eventually("a newer snapshot replaces the log", TIMEOUT, is_log_purged).await?;
    Ok(())
}

/// Compacts immediately, as RocksDB does within 30 days, and leaves the tables uncompressed so that a search finds
/// everything.
fn compact(dir: &Path) -> Result<()> {
    let mut options = Options::default();
    options.set_track_and_verify_wals_in_manifest(true);
    options.set_compression_type(DBCompressionType::None);
    let families = DB::list_cf(&options, dir)?;
    let family_options = families.iter().map(|name| (name.as_str(), options.clone()));
    let db = DB::open_cf_with_opts(&options, dir, family_options)?;
    let mut compact_options = CompactOptions::default();
    compact_options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
    for name in &families {
        let family = db.cf_handle(name).context("a family")?;
        db.flush_cf(family)?;
        db.compact_range_cf_opt(family, None::<&[u8]>, None::<&[u8]>, &compact_options);
    }
    db.cancel_all_background_work(true);
    Ok(())
}

/// Returns which of these traces occur in which files of a directory.
fn find_traces<'a>(dir: &Path, traces: &[(&'a str, Vec<u8>)]) -> Result<BTreeSet<(&'a str, PathBuf)>> {
    let mut files = Vec::new();
    collect_files(dir, &mut files)?;
    let mut matches = BTreeSet::new();
    for (path, content) in &files {
        for (label, bytes) in traces {
            if memchr::memmem::find(content, bytes).is_some() {
                matches.insert((*label, path.strip_prefix(dir)?.to_owned()));
            }
        }
    }
    Ok(matches)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn compacted_data_directory_holds_no_trace_of_an_erased_user() -> Result<()> {
    let mut cluster =
        Cluster::start(ClusterSetup { nodes: 1, snapshot_bytes: Some(SNAPSHOT_BYTES), ..ClusterSetup::default() })
            .await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let [mira, bert] = [
        TestUser::create(&cluster.node(0)?.admin, &realm, "quirinia-vogt").await?,
        TestUser::create(&cluster.node(0)?.admin, &realm, "berthold-meier").await?,
    ];
    let export = download_own_data(&cluster, &realm, &mira, USER_IP, RARE_USER_AGENT).await?;
    ensure!(
        export.to_string().contains(RARE_USER_AGENT) && export.to_string().contains(&USER_IP.to_string()),
        "{export}"
    );
    download_own_data(&cluster, &realm, &bert, Ipv4Addr::new(127, 0, 0, 10), "Balloon/1.0").await?;
    let to_bytes = |text: &str| text.as_bytes().to_vec();
    let raw = to_bytes(&mira.id.replace('-', ""));
    let raw: Vec<u8> =
        raw.chunks(2).map(|pair| Ok(u8::from_str_radix(std::str::from_utf8(pair)?, 16)?)).collect::<Result<_>>()?;
    let traces = [
        ("name and address", to_bytes(&mira.user_name)),
        ("id", to_bytes(&mira.id)),
        ("id in keys", raw),
        ("place", to_bytes(&USER_IP.to_string())),
        ("browser", to_bytes(RARE_USER_AGENT)),
    ];

    let node = cluster.node(0)?;
    let path = format!("/v1/realms/{}/users/{}?erase=true", realm.id, mira.id);
    let started = node.admin.send("DELETE", &path, "", bytes::Bytes::new()).await?.expect_status(200)?.json()?;
    let erasure = format!("/v1/realms/{}/erasures/{}", realm.id, started["id"].as_str().context("no id")?);
    let finished_erasure =
        async || node.admin.get_json(&erasure).await.ok().filter(|erasure| erasure["done_ms"].is_u64());
    let (completed, _) = eventually("the erasure is done", TIMEOUT, finished_erasure).await?;
    ensure!(completed["removed"].as_array().is_some_and(|removed| removed.len() > 3), "{completed}");
    expect_one_redacted_creation(node)?;
    write_until_purged(node, &realm, "one").await?;
    let data = node.data_dir();
    cluster.node_mut(0)?.terminate().await?;
    ensure!(!find_traces(&data, &traces)?.is_empty(), "the search finds no traces even before the erasure");
    compact(&data.join("db"))?;

    // The next snapshot is built from the compacted tables.
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.wait_until_ready().await?;
    write_until_purged(cluster.node(0)?, &realm, "two").await?;
    cluster.node_mut(0)?.terminate().await?;
    compact(&data.join("db"))?;
    let remaining = find_traces(&data, &traces)?;
    ensure!(remaining.is_empty(), "traces remain: {remaining:?}");
    ensure!(
        !find_traces(&data, &[("another user", to_bytes(&bert.user_name))])?.is_empty(),
        "the search finds no traces even before the erasure"
    );
    cluster.assert_logs_clean()
}
