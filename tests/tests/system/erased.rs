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
use woad_tests::{Answer, Browser, Cluster, Endpoint, Node, Person, Realm, Setup, Transport, eventually};

use crate::secrets_at_rest::files;

const PATIENCE: Duration = Duration::from_secs(30);
/// The user's IP address and user agent.
const HOME: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 9);
const RARE: &str = "Zeppelin/7.3";
/// The log size, in bytes, after which a snapshot is built. A quarter of that size is retained behind the snapshot.
const SNAPSHOT: u64 = 64 * 1024;

/// A transport that sends a `User-Agent` header.
struct Named(Endpoint, &'static str);

impl Transport for Named {
    async fn exchange(
        &mut self,
        method: Method,
        path: &str,
        cookies: &str,
        form: Option<&[(String, String)]>,
    ) -> Result<Answer> {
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
async fn visit(
    cluster: &Cluster,
    realm: &Realm,
    person: &Person,
    home: Ipv4Addr,
    browser: &'static str,
) -> Result<Value> {
    let node = cluster.node(0)?;
    let endpoint = Endpoint::called_from(IpAddr::V4(home), node.https_address, cluster.authority.pem(), None)?;
    let mut browser = Browser::over(Named(endpoint, browser), &realm.issuer);
    let page = browser.open("/login").await?;
    browser.log_in(page, &person.user_name, &person.password).await?;
    browser.fetch(Method::GET, "/account/data", None).await?.expect(200)?.json()
}

/// Writes until a snapshot covers everything that exists now and the log before it is purged.
async fn write_on(node: &Node, realm: &Realm, round: &str) -> Result<()> {
    let applied = node.figure("applied").await?;
    let write = async |number: u32| {
        let attributes: Vec<Value> =
            (0..8).map(|at| json!({ "name": format!("a{at}"), "value": "x".repeat(100) })).collect();
        let body = json!({ "user_name": format!("filler-{round}-{number}"), "attributes": attributes });
        node.admin.post(&format!("/v1/realms/{}/users", realm.id), &body).await?.expect(201)
    };
    let mut number = 0;
    while number < 200 {
        write(number).await?;
        number += 1;
    }
    // The log is purged after the snapshot is built, and only up to it.
    let purged = async || {
        number += 1;
        write(number).await.ok()?;
        node.figure("purged").await.ok().filter(|index| *index > applied)
    };
    eventually("a newer snapshot replaces the log", PATIENCE, purged).await?;
    Ok(())
}

/// Compacts immediately, as RocksDB does within 30 days, and leaves the tables uncompressed so that a search finds
/// everything.
fn compact(folder: &Path) -> Result<()> {
    let mut options = Options::default();
    options.set_track_and_verify_wals_in_manifest(true);
    options.set_compression_type(DBCompressionType::None);
    let families = DB::list_cf(&options, folder)?;
    let named = families.iter().map(|name| (name.as_str(), options.clone()));
    let db = DB::open_cf_with_opts(&options, folder, named)?;
    let mut whole = CompactOptions::default();
    whole.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
    for name in &families {
        let family = db.cf_handle(name).context("a family")?;
        db.flush_cf(family)?;
        db.compact_range_cf_opt(family, None::<&[u8]>, None::<&[u8]>, &whole);
    }
    db.cancel_all_background_work(true);
    Ok(())
}

/// Returns which of these traces occur in which files of a directory.
fn found<'a>(folder: &Path, traces: &[(&'a str, Vec<u8>)]) -> Result<BTreeSet<(&'a str, PathBuf)>> {
    let mut all = Vec::new();
    files(folder, &mut all)?;
    let mut found = BTreeSet::new();
    for (path, content) in &all {
        for (what, bytes) in traces {
            if memchr::memmem::find(content, bytes).is_some() {
                found.insert((*what, path.strip_prefix(folder)?.to_owned()));
            }
        }
    }
    Ok(found)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_data_folder_holds_nothing_of_somebody_erased_once_it_is_compacted() -> Result<()> {
    let mut cluster = Cluster::start(Setup { nodes: 1, snapshot_bytes: Some(SNAPSHOT), ..Setup::default() }).await?;
    let realm = cluster.realm(0, json!({})).await?;
    let [mira, bert] = [
        Person::create(&cluster.node(0)?.admin, &realm, "quirinia-vogt").await?,
        Person::create(&cluster.node(0)?.admin, &realm, "berthold-meier").await?,
    ];
    let held = visit(&cluster, &realm, &mira, HOME, RARE).await?;
    ensure!(held.to_string().contains(RARE) && held.to_string().contains(&HOME.to_string()), "{held}");
    visit(&cluster, &realm, &bert, Ipv4Addr::new(127, 0, 0, 10), "Balloon/1.0").await?;
    let text = |text: &str| text.as_bytes().to_vec();
    let raw = text(&mira.id.replace('-', ""));
    let raw: Vec<u8> =
        raw.chunks(2).map(|pair| Ok(u8::from_str_radix(std::str::from_utf8(pair)?, 16)?)).collect::<Result<_>>()?;
    let traces = [
        ("name and address", text(&mira.user_name)),
        ("id", text(&mira.id)),
        ("id in keys", raw),
        ("place", text(&HOME.to_string())),
        ("browser", text(RARE)),
    ];

    let node = cluster.node(0)?;
    let path = format!("/v1/realms/{}/users/{}?erase=true", realm.id, mira.id);
    let begun = node.admin.send("DELETE", &path, "", bytes::Bytes::new()).await?.expect(200)?.json()?;
    let erasure = format!("/v1/realms/{}/erasures/{}", realm.id, begun["id"].as_str().context("no id")?);
    let done = async || node.admin.show(&erasure).await.ok().filter(|erasure| erasure["done_ms"].is_u64());
    let (went, _) = eventually("the erasure is done", PATIENCE, done).await?;
    ensure!(went["removed"].as_array().is_some_and(|removed| removed.len() > 3), "{went}");
    write_on(node, &realm, "one").await?;
    let data = node.data();
    cluster.node_mut(0)?.terminate().await?;
    ensure!(!found(&data, &traces)?.is_empty(), "this search finds nothing");
    compact(&data.join("db"))?;

    // The next snapshot is built from the compacted tables.
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.ready().await?;
    write_on(cluster.node(0)?, &realm, "two").await?;
    cluster.node_mut(0)?.terminate().await?;
    compact(&data.join("db"))?;
    let left = found(&data, &traces)?;
    ensure!(left.is_empty(), "still there: {left:?}");
    ensure!(!found(&data, &[("another person", text(&bert.user_name))])?.is_empty(), "this search finds nothing");
    cluster.logs_are_clean()
}
