//! Grants that store nothing: polls by devices whose users have not decided yet, and token exchange. Both are compared
//! with npm's `oidc-provider`, which like the node runs as one process.

use std::path::Path;
use std::time::Instant;

use anyhow::Context as _;
use bytes::Bytes;
use http::{Response, StatusCode};
use serde_json::{Value, json};
use woad_tests::Node;

use crate::bottleneck;
use crate::harness::{SCOPE, create_realm, encode_form, token_request};
use crate::load::{LoadTarget, RepeatWorkload, RequestSpec, Workload};
use crate::measure::{READERS, RUNS};
use crate::oidc_provider::OidcProvider;
use crate::pinned::{self, PinnedRun};
use crate::report::{Report, ResultRow};
use crate::tokens::PEER_WARM_UP;

const DEVICE_CODE_GRANT: &str = "urn:ietf:params:oauth:grant-type:device_code";
const TOKEN_EXCHANGE_GRANT: &str = "urn:ietf:params:oauth:grant-type:token-exchange";
const ACCESS_TOKEN_TYPE: &str = "urn:ietf:params:oauth:token-type:access_token";
/// The number of pending devices, each of which polls.
const DEVICES: usize = 200;

/// Polls for each device in rotation, more often than a device is allowed to. Woad then responds with `slow_down` and
/// `oidc-provider` with `authorization_pending`; both are accepted.
struct PollWorkload<'a>(RepeatWorkload<'a>);

impl Workload for PollWorkload<'_> {
    fn next_request(&self, worker: usize) -> Option<RequestSpec> {
        self.0.next_request(worker)
    }

    fn accept(&self, _: usize, response: &Response<Bytes>) -> bool {
        let body: Option<Value> = serde_json::from_slice(response.body()).ok();
        let error = body.as_ref().and_then(|body| body.get("error")?.as_str());
        response.status() == StatusCode::BAD_REQUEST && matches!(error, Some("authorization_pending" | "slow_down"))
    }
}

/// Sends a request and returns one field of the JSON response.
async fn fetch_field(target: &LoadTarget, request: &RequestSpec, field: &str) -> anyhow::Result<String> {
    let response = target.send(0, request).await?;
    let body: Value = serde_json::from_slice(response.body())?;
    let value = body.get(field).and_then(Value::as_str).map(str::to_owned);
    value.with_context(|| format!("no {field} in {body}"))
}

async fn build_poll_requests(target: &LoadTarget, path: &'static str) -> anyhow::Result<Vec<RequestSpec>> {
    let start = RequestSpec::post(path, Bytes::from(encode_form(&[("scope", "openid")])));
    let mut polls = Vec::new();
    for _ in 0..DEVICES {
        let code = fetch_field(target, &start, "device_code").await?;
        polls.push(RequestSpec::post(
            "/token",
            encode_form(&[("grant_type", DEVICE_CODE_GRANT), ("device_code", &code)]).into(),
        ));
    }
    Ok(polls)
}

async fn build_exchange_requests(target: &LoadTarget) -> anyhow::Result<Vec<RequestSpec>> {
    let token = fetch_field(target, &token_request(), "access_token").await?;
    let params = [
        ("grant_type", TOKEN_EXCHANGE_GRANT),
        ("subject_token", &token),
        ("subject_token_type", ACCESS_TOKEN_TYPE),
        ("scope", SCOPE),
    ];
    Ok(vec![RequestSpec::post("/token", encode_form(&params).into())])
}

/// A server under test and the requests to send to it.
struct GrantServer<'a> {
    target: &'a LoadTarget,
    pid: u32,
    polls: Vec<RequestSpec>,
    exchange: Vec<RequestSpec>,
}

impl<'a> GrantServer<'a> {
    async fn new(target: &'a LoadTarget, process: u32, device_path: &'static str) -> anyhow::Result<Self> {
        Ok(Self {
            target,
            pid: process,
            polls: build_poll_requests(target, device_path).await?,
            exchange: build_exchange_requests(target).await?,
        })
    }

    async fn measure(&self, scenario: GrantScenario) -> anyhow::Result<PinnedRun> {
        match scenario {
            GrantScenario::Polls => {
                let build_workload = |duration| PollWorkload(RepeatWorkload::new(&self.polls, duration, ""));
                pinned::measure(self.target, self.pid, build_workload).await
            }
            GrantScenario::Exchanges => {
                let build_workload = |duration| RepeatWorkload::new(&self.exchange, duration, "access_token");
                pinned::measure(self.target, self.pid, build_workload).await
            }
        }
    }
}

#[derive(Clone, Copy)]
enum GrantScenario {
    Polls,
    Exchanges,
}

impl GrantScenario {
    const fn name(self) -> &'static str {
        match self {
            Self::Polls => "device polling",
            Self::Exchanges => "token exchange, ES256",
        }
    }
}

/// Runs both scenarios and adds their rows.
pub(crate) async fn run(node: &Node, dir: &Path, cpu: Option<usize>, report: &mut Report) -> anyhow::Result<()> {
    let realm = create_realm(&node.admin, "grants", "ES256").await?;
    let client = json!({
        "client_name": "bench",
        "grant_types": ["client_credentials", DEVICE_CODE_GRANT, TOKEN_EXCHANGE_GRANT],
        "scope": "openid storage.read:/",
    });
    let client = realm.create_client_from(&node.admin, &json!({ "client": client })).await?;
    let policy = json!({"rule": "PERMIT", "to": client.id});
    node.admin.post("/v1/realms/grants/exchange-policies", &policy).await?.expect_status(201)?;
    let target = LoadTarget::for_client(vec![node.https_address], realm.host(), &client)?;
    let provider = OidcProvider::start(dir, "ES256", cpu).await?;
    let ours = GrantServer::new(&target, node.process_id()?, "/devicecode").await?;
    let theirs = match &provider {
        None => None,
        Some(provider) => Some(GrantServer::new(&provider.target, provider.pid()?, "/device/auth").await?),
    };
    for scenario in [GrantScenario::Polls, GrantScenario::Exchanges] {
        if let Some(theirs) = &theirs {
            let until = Instant::now() + PEER_WARM_UP;
            while Instant::now() < until {
                theirs.measure(scenario).await?;
            }
        }
        let mut our_runs = Vec::new();
        let mut peer_runs = Vec::new();
        for _ in 0..RUNS {
            if let Some(theirs) = &theirs {
                peer_runs.push(theirs.measure(scenario).await?);
            }
            our_runs.push(ours.measure(scenario).await?);
        }
        let placement = if cpu.is_some() { "one node on one core" } else { "one node" };
        let rates = PinnedRun::to_series(&our_runs);
        let mut row =
            ResultRow::from_series(format!("{}, {placement}, {READERS} connections", scenario.name()), &rates)?;
        let median_run = PinnedRun::median(our_runs)?;
        if cpu.is_some() {
            row = row.with_bottleneck(bottleneck::describe_pinned(median_run.server.percent));
        }
        row = row.with_note(format!("node {}; load generator {}", median_run.server, median_run.generator));
        if theirs.is_some() {
            row = row.with_peer("oidc-provider", &PinnedRun::to_series(&peer_runs), &rates)?;
            row = row.with_note(format!("oidc-provider {}", PinnedRun::median(peer_runs)?.server));
        }
        report.add(row);
    }
    if let Some(provider) = provider {
        provider.stop().await?;
    }
    Ok(())
}
