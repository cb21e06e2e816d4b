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
use woad_tests::{AdminClient, Client, Cluster, ClusterSetup, FakeClock, HttpsEndpoint, Realm, eventually, skip_test};

/// How long services cache the key set, in hours.
const CACHE_HOURS: u64 = 24;
/// The hours that the clocks step through, most closely spaced around the time at which the next key starts signing.
/// That key is published 48 hours earlier, and the previous key stays published for 31 more days.
const HOURS: [u64; 15] = [0, 6, 12, 24, 36, 47, 50, 51, 60, 72, 96, 120, 144, 168, 192];
const LAST_HOUR: u64 = 35 * 24;
/// The hour at which the next key starts signing.
const ACTIVATION_HOUR: u64 = 48;
/// The number of tokens that each node issues in every step.
const TOKENS_PER_STEP: usize = 100;
/// The maximum token lifetime, in hours. A token must verify until it expires.
const MONTH_HOURS: u64 = 30 * 24;
/// The time limit for a step, which normally takes a second.
const STEP_TIMEOUT: Duration = Duration::from_secs(40);
/// The leader checks the keys when its wall clock has advanced by a minute. After a step, cluster time may not have
/// followed the wall clocks yet, and the keys then change only at the next check, a real minute later.
const ROTATION_TIMEOUT: Duration = STEP_TIMEOUT.saturating_add(Duration::from_mins(1));

fn decode_part(part: Option<&str>) -> Result<Vec<u8>> {
    Ok(BASE64_URL_SAFE_NO_PAD.decode(part.context("a part is missing")?)?)
}

fn parse_kid(token: &str) -> Result<String> {
    let header: Value = serde_json::from_slice(&decode_part(token.split('.').next())?)?;
    Ok(header.get("kid").and_then(Value::as_str).context("no kid")?.to_owned())
}

/// The keys that a node publishes, by key ID.
type KeySet = BTreeMap<String, Vec<u8>>;

async fn fetch_keys(node: &HttpsEndpoint) -> Result<KeySet> {
    let set = node.get("/jwk").await?.expect_status(200)?.json()?;
    let keys = set.get("keys").and_then(Value::as_array).context("no keys")?.iter().filter(|key| key["crv"] == "P-256");
    let decode_point =
        |key: &Value| anyhow::Ok([vec![4], decode_part(key["x"].as_str())?, decode_part(key["y"].as_str())?].concat());
    keys.map(|key| Ok((key["kid"].as_str().context("no kid")?.to_owned(), decode_point(key)?))).collect()
}

/// A service that verifies tokens with the keys that it fetched last.
struct ResourceServer {
    fetched_at_hour: u64,
    keys: KeySet,
}

impl ResourceServer {
    fn verify(&self, token: &str) -> Result<()> {
        let kid = parse_kid(token)?;
        let key = self.keys.get(&kid).with_context(|| format!("{kid} is not among {:?}", self.keys.keys()))?;
        let (signed, signature) = token.rsplit_once('.').context("no signature")?;
        let checked = UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, key)
            .verify(signed.as_bytes(), &decode_part(Some(signature))?);
        ensure!(checked.is_ok(), "the token was not signed by {kid}");
        Ok(())
    }
}

/// A node, the service that fetches its keys, and the number of tokens that it has issued.
struct NodeState {
    endpoint: HttpsEndpoint,
    resource_server: Mutex<ResourceServer>,
    issued_count: AtomicUsize,
}

impl NodeState {
    async fn new(node: &HttpsEndpoint) -> Result<Self> {
        let service = Mutex::new(ResourceServer { fetched_at_hour: 0, keys: fetch_keys(node).await? });
        Ok(Self { endpoint: node.clone(), resource_server: service, issued_count: AtomicUsize::new(0) })
    }
}

/// One client on each node that requests tokens without pause. Every service verifies every token.
struct LoadGenerator {
    nodes: [NodeState; 3],
    client: Client,
    stopped: AtomicBool,
}

impl LoadGenerator {
    async fn verify_everywhere(&self, token: &str) -> Result<()> {
        for state in &self.nodes {
            state.resource_server.lock().await.verify(token)?;
        }
        Ok(())
    }

    async fn run(&self, state: &NodeState) -> Result<()> {
        while !self.stopped.load(Ordering::Relaxed) {
            self.verify_everywhere(&state.endpoint.obtain_token(&self.client).await?).await?;
            state.issued_count.fetch_add(1, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Waits until each node has issued its tokens for one step.
    async fn wait_for_step(&self) -> Result<()> {
        let before = self.nodes.each_ref().map(|state| state.issued_count.load(Ordering::Relaxed));
        let has_issued_enough = |(state, before): (&NodeState, usize)| {
            state.issued_count.load(Ordering::Relaxed) >= before + TOKENS_PER_STEP
        };
        let poll = async || self.nodes.iter().zip(before).all(has_issued_enough).then_some(());
        eventually("tokens are issued", STEP_TIMEOUT, poll).await.map(drop)
    }

    /// Refetches the keys of each service whose cache has expired.
    async fn refresh_keys(&self, hour: u64) -> Result<()> {
        for NodeState { endpoint: node, resource_server: service, .. } in &self.nodes {
            if service.lock().await.fetched_at_hour + CACHE_HOURS <= hour {
                let keys = fetch_keys(node).await?;
                *service.lock().await = ResourceServer { fetched_at_hour: hour, keys };
            }
        }
        Ok(())
    }

    /// Starts a rotation and steps the clocks through five weeks.
    async fn simulate_weeks(&self, clock: &Path, admin: &AdminClient, realm: &Realm) -> Result<()> {
        let [first_node, second_node, third_node] = &self.nodes;
        let rotate = format!("/v1/realms/{}/keys", realm.id);
        admin.post(&rotate, &json!({"alg": "ES256"})).await?.expect_status(200)?;
        let first = parse_kid(&first_node.endpoint.obtain_token(&self.client).await?)?;
        let mut earlier_tokens = Vec::new();
        for hour in HOURS.into_iter().chain((216..=LAST_HOUR).step_by(24)) {
            set_clock(clock, hour)?;
            self.refresh_keys(hour).await?;
            self.wait_for_step().await?;
            let is_key_replaced =
                async || Some(parse_kid(&second_node.endpoint.obtain_token(&self.client).await.ok()?).ok()? != first);
            if hour < ACTIVATION_HOUR {
                ensure!(is_key_replaced().await == Some(false), "the next key is already signing in hour {hour}");
            } else {
                eventually("the next key signs", ROTATION_TIMEOUT, async || {
                    is_key_replaced().await.filter(|is_replaced| *is_replaced)
                })
                .await?;
            }
            earlier_tokens.push((hour + MONTH_HOURS, third_node.endpoint.obtain_token(&self.client).await?));
            earlier_tokens.retain(|(expiry, _)| *expiry > hour);
            for (_, token) in &earlier_tokens {
                self.verify_everywhere(token).await.with_context(|| format!("in hour {hour}"))?;
            }
        }
        let is_unpublished =
            async || fetch_keys(&first_node.endpoint).await.ok().filter(|keys| !keys.contains_key(&first));
        eventually("the first key is published no more", ROTATION_TIMEOUT, is_unpublished).await.map(drop)
    }
}

/// Sets the clocks of all nodes to this hour at the same time.
fn set_clock(file: &Path, hour: u64) -> Result<()> {
    let next = file.with_extension("next");
    fs::write(&next, format!("+{}\n", hour * 3600))?;
    Ok(fs::rename(next, file)?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "five weeks take about a minute; the same is tested without processes for a year and a half"]
async fn services_that_fetch_the_keys_once_a_day_reject_no_token() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let clock = dir.path().join("clock");
    set_clock(&clock, 0)?;
    let mut cluster = Cluster::start(ClusterSetup::default()).await?;
    for node in &mut cluster.nodes {
        if !node.spec.use_fake_clock(&FakeClock::FromFile(clock.clone())) {
            skip_test("no libfaketime")?;
            return cluster.finish().await;
        }
        node.terminate().await?;
        node.start(None)?;
        node.wait_until_ready().await?;
    }
    let realm = cluster
        .create_realm(0, json!({"access_token_alg": "ES256", "max_access_token_seconds": MONTH_HOURS * 3600}))
        .await?;
    let mut body = Realm::client_body("transfers");
    body["client"]["access_token_validity_seconds"] = json!(MONTH_HOURS * 3600);
    let client = realm.create_client_from(&cluster.nodes[0].admin, &body).await?;
    cluster.register_secret(&client.secret);
    let [first_node, second_node, third_node] = &cluster.nodes[..] else { return Err(anyhow!("expected three nodes")) };
    let nodes = [
        NodeState::new(&first_node.https).await?,
        NodeState::new(&second_node.https).await?,
        NodeState::new(&third_node.https).await?,
    ];
    let load = LoadGenerator { nodes, client, stopped: AtomicBool::new(false) };
    let [first_state, second_state, third_state] = &load.nodes;
    let weeks = async {
        let result = load.simulate_weeks(&clock, &cluster.nodes[0].admin, &realm).await;
        load.stopped.store(true, Ordering::Relaxed);
        result
    };
    tokio::try_join!(weeks, load.run(first_state), load.run(second_state), load.run(third_state))?;
    cluster.finish().await
}
