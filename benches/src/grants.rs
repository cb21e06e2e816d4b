//! Grants that store nothing: polls by devices whose users have not decided yet, and token exchange. Both are compared
//! with npm's `oidc-provider`, which like the node runs as one process.

use std::path::Path;
use std::time::Instant;

use anyhow::Context as _;
use bytes::Bytes;
use http::{Response, StatusCode};
use serde_json::{Value, json};
use woad_tests::Node;

use crate::limit;
use crate::load::{Ask, Call, Repeat, Work};
use crate::measure::{READERS, RUNS};
use crate::oidc_provider::OidcProvider;
use crate::pinned::{self, Run};
use crate::report::{Report, Row};
use crate::tokens::PEER_WARM_UP;
use crate::world::{SCOPE, ask_token, form, make_realm};

const DEVICE: &str = "urn:ietf:params:oauth:grant-type:device_code";
const EXCHANGE: &str = "urn:ietf:params:oauth:grant-type:token-exchange";
const ACCESS_TOKEN: &str = "urn:ietf:params:oauth:token-type:access_token";
/// The number of pending devices, each of which polls.
const DEVICES: usize = 200;

/// Polls for each device in rotation, more often than a device is allowed to. Woad then responds with `slow_down` and
/// `oidc-provider` with `authorization_pending`; both are accepted.
struct Polls<'a>(Repeat<'a>);

impl Work for Polls<'_> {
    fn next(&self, worker: usize) -> Option<Ask> {
        self.0.next(worker)
    }

    fn accept(&self, _: usize, answer: &Response<Bytes>) -> bool {
        let body: Option<Value> = serde_json::from_slice(answer.body()).ok();
        let error = body.as_ref().and_then(|body| body.get("error")?.as_str());
        answer.status() == StatusCode::BAD_REQUEST && matches!(error, Some("authorization_pending" | "slow_down"))
    }
}

/// Sends a request and returns one field of the JSON response.
async fn ask(call: &Call, ask: &Ask, member: &str) -> anyhow::Result<String> {
    let answer = call.answer(0, ask).await?;
    let body: Value = serde_json::from_slice(answer.body())?;
    let value = body.get(member).and_then(Value::as_str).map(str::to_owned);
    value.with_context(|| format!("no {member} in {body}"))
}

async fn polls(call: &Call, path: &'static str) -> anyhow::Result<Vec<Ask>> {
    let start = Ask::post(path, Bytes::from(form(&[("scope", "openid")])));
    let mut polls = Vec::new();
    for _ in 0..DEVICES {
        let code = ask(call, &start, "device_code").await?;
        polls.push(Ask::post("/token", form(&[("grant_type", DEVICE), ("device_code", &code)]).into()));
    }
    Ok(polls)
}

async fn exchange(call: &Call) -> anyhow::Result<Vec<Ask>> {
    let token = ask(call, &ask_token(), "access_token").await?;
    let asked =
        [("grant_type", EXCHANGE), ("subject_token", &token), ("subject_token_type", ACCESS_TOKEN), ("scope", SCOPE)];
    Ok(vec![Ask::post("/token", form(&asked).into())])
}

/// A server under test and the requests to send to it.
struct Side<'a> {
    call: &'a Call,
    process: u32,
    polls: Vec<Ask>,
    exchange: Vec<Ask>,
}

impl<'a> Side<'a> {
    async fn new(call: &'a Call, process: u32, devices: &'static str) -> anyhow::Result<Self> {
        Ok(Self { call, process, polls: polls(call, devices).await?, exchange: exchange(call).await? })
    }

    async fn measure(&self, what: What) -> anyhow::Result<Run> {
        match what {
            What::Polls => {
                let work = |within| Polls(Repeat::new(&self.polls, within, ""));
                pinned::measure(self.call, self.process, work).await
            }
            What::Exchanges => {
                let work = |within| Repeat::new(&self.exchange, within, "access_token");
                pinned::measure(self.call, self.process, work).await
            }
        }
    }
}

#[derive(Clone, Copy)]
enum What {
    Polls,
    Exchanges,
}

impl What {
    const fn name(self) -> &'static str {
        match self {
            Self::Polls => "polls of devices that wait",
            Self::Exchanges => "exchanges of a token, ES256",
        }
    }
}

/// Runs both scenarios and adds their rows.
pub(crate) async fn run(node: &Node, folder: &Path, cpu: Option<usize>, report: &mut Report) -> anyhow::Result<()> {
    let realm = make_realm(&node.admin, "grants", "ES256").await?;
    let client = json!({
        "client_name": "bench",
        "grant_types": ["client_credentials", DEVICE, EXCHANGE],
        "scope": "openid storage.read:/",
    });
    let client = realm.client_of(&node.admin, &json!({ "client": client })).await?;
    let policy = json!({"rule": "PERMIT", "to": client.id});
    node.admin.post("/v1/realms/grants/exchange-policies", &policy).await?.expect(201)?;
    let call = Call::by_client(vec![node.https_address], realm.host(), &client)?;
    let provider = OidcProvider::start(folder, "ES256", cpu).await?;
    let ours = Side::new(&call, node.process()?, "/devicecode").await?;
    let theirs = match &provider {
        None => None,
        Some(provider) => Some(Side::new(&provider.call, provider.id()?, "/device/auth").await?),
    };
    for what in [What::Polls, What::Exchanges] {
        if let Some(theirs) = &theirs {
            let until = Instant::now() + PEER_WARM_UP;
            while Instant::now() < until {
                theirs.measure(what).await?;
            }
        }
        let (mut own, mut peers) = (Vec::new(), Vec::new());
        for _ in 0..RUNS {
            if let Some(theirs) = &theirs {
                peers.push(theirs.measure(what).await?);
            }
            own.push(ours.measure(what).await?);
        }
        let place = if cpu.is_some() { "one node on one core" } else { "one node" };
        let rates = Run::rates(&own);
        let mut row = Row::rates(format!("{}, {place}, {READERS} connections", what.name()), &rates)?;
        let middle = Run::middle(own)?;
        if cpu.is_some() {
            row = row.limit(limit::of_pinned(middle.server.percent));
        }
        row = row.note(format!("node {}; load {}", middle.server, middle.load));
        if theirs.is_some() {
            row = row.beside("oidc-provider", &Run::rates(&peers), &rates)?;
            row = row.note(format!("oidc-provider {}", Run::middle(peers)?.server));
        }
        report.add(row);
    }
    if let Some(provider) = provider {
        provider.stop().await?;
    }
    Ok(())
}
