//! Rotates the signing keys while tokens are issued and the clocks of all nodes advance through five weeks. Services
//! that fetch the key set once every 24 hours, as FTS does, must reject no token.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, ensure};
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use tokio::sync::Mutex;
use woad_tests::{Admin, Client, Cluster, Endpoint, FalseClock, Realm, Setup, eventually, not_exercised};

/// How long services cache the key set, in hours.
const READ_EVERY: u64 = 24;
/// The hours that the clocks step through, most closely spaced around the time at which the next key starts signing.
/// That key is published 48 hours earlier, and the previous key stays published for 31 more days.
const HOURS: [u64; 15] = [0, 6, 12, 24, 36, 47, 50, 51, 60, 72, 96, 120, 144, 168, 192];
const LAST_HOUR: u64 = 35 * 24;
/// The hour at which the next key starts signing.
const SIGNS_AT: u64 = 48;
/// The number of tokens that each node issues in every step.
const TOKENS: usize = 100;
/// The maximum token lifetime, in hours. A token must verify until it expires.
const MONTH: u64 = 30 * 24;
/// A step takes a second, and the leader checks for due work every two seconds.
const PATIENCE: Duration = Duration::from_secs(40);

fn decoded(part: Option<&str>) -> Result<Vec<u8>> {
    Ok(BASE64_URL_SAFE_NO_PAD.decode(part.context("a part is missing")?)?)
}

fn kid(token: &str) -> Result<String> {
    let header: Value = serde_json::from_slice(&decoded(token.split('.').next())?)?;
    Ok(header.get("kid").and_then(Value::as_str).context("no kid")?.to_owned())
}

/// The keys that a node publishes, by key ID.
type Keys = BTreeMap<String, Vec<u8>>;

async fn published(node: &Endpoint) -> Result<Keys> {
    let set = node.get("/jwk").await?.expect(200)?.json()?;
    let keys = set.get("keys").and_then(Value::as_array).context("no keys")?.iter().filter(|key| key["crv"] == "P-256");
    let point = |key: &Value| anyhow::Ok([vec![4], decoded(key["x"].as_str())?, decoded(key["y"].as_str())?].concat());
    keys.map(|key| Ok((key["kid"].as_str().context("no kid")?.to_owned(), point(key)?))).collect()
}

/// A service that verifies tokens with the keys that it fetched last.
struct Service {
    read_at: u64,
    keys: Keys,
}

impl Service {
    fn check(&self, token: &str) -> Result<()> {
        let kid = kid(token)?;
        let key = self.keys.get(&kid).with_context(|| format!("{kid} is not among {:?}", self.keys.keys()))?;
        let (signed, signature) = token.rsplit_once('.').context("no signature")?;
        let checked =
            UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, key).verify(signed.as_bytes(), &decoded(Some(signature))?);
        ensure!(checked.is_ok(), "{kid} did not sign it");
        Ok(())
    }
}

/// A node, the service that fetches its keys, and the number of tokens that it has issued.
struct Place {
    node: Endpoint,
    service: Mutex<Service>,
    issued: AtomicUsize,
}

impl Place {
    async fn new(node: &Endpoint) -> Result<Self> {
        let service = Mutex::new(Service { read_at: 0, keys: published(node).await? });
        Ok(Self { node: node.clone(), service, issued: AtomicUsize::new(0) })
    }
}

/// One client on each node that requests tokens without pause. Every service verifies every token.
struct Load {
    places: [Place; 3],
    client: Client,
    over: AtomicBool,
}

impl Load {
    async fn check(&self, token: &str) -> Result<()> {
        for place in &self.places {
            place.service.lock().await.check(token)?;
        }
        Ok(())
    }

    async fn run(&self, place: &Place) -> Result<()> {
        while !self.over.load(Ordering::Relaxed) {
            self.check(&place.node.token(&self.client).await?).await?;
            place.issued.fetch_add(1, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Waits until each node has issued its tokens for one step.
    async fn goes_on(&self) -> Result<()> {
        let before = self.places.each_ref().map(|place| place.issued.load(Ordering::Relaxed));
        let enough = |(place, before): (&Place, usize)| place.issued.load(Ordering::Relaxed) >= before + TOKENS;
        let look = async || self.places.iter().zip(before).all(enough).then_some(());
        eventually("tokens are issued", PATIENCE, look).await.map(drop)
    }

    /// Refetches the keys of each service whose cache has expired.
    async fn read_keys(&self, hour: u64) -> Result<()> {
        for Place { node, service, .. } in &self.places {
            if service.lock().await.read_at + READ_EVERY <= hour {
                let keys = published(node).await?;
                *service.lock().await = Service { read_at: hour, keys };
            }
        }
        Ok(())
    }

    /// Starts a rotation and steps the clocks through five weeks.
    async fn weeks(&self, clock: &Path, admin: &Admin, realm: &Realm) -> Result<()> {
        let [one, two, three] = &self.places;
        let rotate = format!("/v1/realms/{}/keys", realm.id);
        admin.post(&rotate, &json!({"alg": "ES256"})).await?.expect(200)?;
        let first = kid(&one.node.token(&self.client).await?)?;
        let mut kept = Vec::new();
        for hour in HOURS.into_iter().chain((216..=LAST_HOUR).step_by(24)) {
            set_clock(clock, hour)?;
            self.read_keys(hour).await?;
            self.goes_on().await?;
            let replaced = async || Some(kid(&two.node.token(&self.client).await.ok()?).ok()? != first);
            if hour < SIGNS_AT {
                ensure!(replaced().await == Some(false), "the next key signs in hour {hour} already");
            } else {
                eventually("the next key signs", PATIENCE, async || replaced().await.filter(|it| *it)).await?;
            }
            kept.push((hour + MONTH, three.node.token(&self.client).await?));
            kept.retain(|(ends, _)| *ends > hour);
            for (_, token) in &kept {
                self.check(token).await.with_context(|| format!("in hour {hour}"))?;
            }
        }
        let gone = async || published(&one.node).await.ok().filter(|keys| !keys.contains_key(&first));
        eventually("the first key is published no more", PATIENCE, gone).await.map(drop)
    }
}

/// Sets the clocks of all nodes to this hour at the same time.
fn set_clock(file: &Path, hour: u64) -> Result<()> {
    let next = file.with_extension("next");
    fs::write(&next, format!("+{}\n", hour * 3600))?;
    Ok(fs::rename(next, file)?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "five weeks take half a minute; the same is tested without processes for a year and a half"]
async fn no_service_that_reads_the_keys_once_a_day_refuses_a_token() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let clock = folder.path().join("clock");
    set_clock(&clock, 0)?;
    let mut cluster = Cluster::start(Setup::default()).await?;
    for node in &mut cluster.nodes {
        if !node.site.behind_false_clock(&FalseClock::OfFile(clock.clone())) {
            not_exercised("no libfaketime")?;
            return cluster.finish().await;
        }
        node.terminate().await?;
        node.start(None)?;
        node.ready().await?;
    }
    let realm =
        cluster.realm(0, json!({"access_token_alg": "ES256", "max_access_token_seconds": MONTH * 3600})).await?;
    let mut body = Realm::client_body("transfers");
    body["client"]["access_token_validity_seconds"] = json!(MONTH * 3600);
    let client = realm.client_of(&cluster.nodes[0].admin, &body).await?;
    cluster.secret(&client.secret);
    let [one, two, three] = &cluster.nodes[..] else { return Err(anyhow!("not three nodes")) };
    let places = [Place::new(&one.https).await?, Place::new(&two.https).await?, Place::new(&three.https).await?];
    let load = Load { places, client, over: AtomicBool::new(false) };
    let [one, two, three] = &load.places;
    let weeks = async {
        let done = load.weeks(&clock, &cluster.nodes[0].admin, &realm).await;
        load.over.store(true, Ordering::Relaxed);
        done
    };
    tokio::try_join!(weeks, load.run(one), load.run(two), load.run(three))?;
    cluster.finish().await
}
