//! Tokens per second from one node, compared with a process that only signs and with npm's `oidc-provider`.

use std::path::Path;
use std::time::Duration;

use anyhow::Context as _;
use tokio::process::Child;
use woad_tests::{Client, Node, Realm, free_address};

use crate::limit;
use crate::load::{self, Call, Rates, Repeat};
use crate::measure::{READERS, RUNS};
use crate::oidc_provider::OidcProvider;
use crate::peers;
use crate::pinned::{self, Run};
use crate::report::{Report, Row};
use crate::world::{Under, ask_token, machine, make_realm};

/// The number of alternating runs per server. These ratios have the widest spread of all: with nine runs, two tables
/// differed by a fifth.
pub(crate) const TURNS: usize = 3 * RUNS;

/// The time that a peer with a JIT compiler needs to warm up.
pub(crate) const PEER_WARM_UP: Duration = Duration::from_secs(4);

async fn measure(call: &Call, server: u32) -> anyhow::Result<Run> {
    let asks = [ask_token()];
    pinned::measure(call, server, |within| Repeat::new(&asks, within, "access_token")).await
}

/// A node with a realm that signs with one algorithm, and a client that requests tokens from it.
pub(crate) struct Issuer<'a> {
    node: &'a Node,
    realm: Realm,
    client: Client,
    runs: Vec<Run>,
}

impl<'a> Issuer<'a> {
    pub(crate) async fn new(node: &'a Node, alg: &str) -> anyhow::Result<Self> {
        let realm = make_realm(&node.admin, &alg.to_ascii_lowercase(), alg).await?;
        let client = machine(&node.admin, &realm).await?;
        Ok(Self { node, realm, client, runs: Vec::new() })
    }

    /// Performs one run.
    pub(crate) async fn turn(&mut self) -> anyhow::Result<()> {
        let call = Call::by_client(vec![self.node.https_address], self.realm.host(), &self.client)?;
        self.runs.push(measure(&call, self.node.process()?).await?);
        Ok(())
    }

    pub(crate) fn rates(&self) -> Rates {
        Run::rates(&self.runs)
    }

    /// Builds the result row. `pinned` means that the node has a dedicated CPU.
    pub(crate) fn row(self, alg: &str, pinned: bool) -> anyhow::Result<Row> {
        let place = if pinned { "one node on one core" } else { "one node" };
        let row = Row::rates(format!("tokens, {alg}, {place}, {READERS} connections"), &self.rates())?;
        let run = Run::middle(self.runs)?;
        let row = if pinned { row.limit(limit::of_pinned(run.server.percent)) } else { row };
        Ok(row.note(format!("{TURNS} runs; node {}; load {}", run.server, run.load)))
    }
}

/// The peers that token issuance is compared with. They run on the node's CPU.
pub(crate) struct Peers {
    signer: Child,
    ask_signer: Call,
    provider: Option<OidcProvider>,
    signed: Vec<Run>,
    provided: Vec<Run>,
}

impl Peers {
    /// Starts the peers. The signer gets the same requests as `issuer`, but ignores their content.
    pub(crate) async fn start(
        issuer: &Issuer<'_>,
        folder: &Path,
        alg: &str,
        cpu: Option<usize>,
    ) -> anyhow::Result<Self> {
        let address = free_address()?;
        let mut command = peers::command(&std::env::current_exe()?, Under { cpu, ..Under::default() });
        command.args(["signer", alg, &address.port().to_string()]);
        let signer = peers::start(&mut command, &folder.join("signer.log"))?;
        peers::listens(address).await?;
        let ask_signer = Call::by_client(vec![address], issuer.realm.host(), &issuer.client)?;
        let provider = OidcProvider::start(folder, alg, cpu).await?;
        if let Some(provider) = &provider {
            load::run(&provider.call, READERS, &Repeat::new(&[ask_token()], PEER_WARM_UP, "access_token")).await?;
        }
        Ok(Self { signer, ask_signer, provider, signed: Vec::new(), provided: Vec::new() })
    }

    /// Performs one run against each peer.
    pub(crate) async fn turn(&mut self) -> anyhow::Result<()> {
        let signer = self.signer.id().context("the signer has exited")?;
        self.signed.push(measure(&self.ask_signer, signer).await?);
        if let Some(provider) = &self.provider {
            self.provided.push(measure(&provider.call, provider.id()?).await?);
        }
        Ok(())
    }

    /// Stops the peers and adds their results to a row whose runs alternated with theirs.
    pub(crate) async fn beside(mut self, row: Row, rates: &Rates) -> anyhow::Result<Row> {
        self.signer.kill().await?;
        let row = row.beside("bare signer", &Run::rates(&self.signed), rates)?;
        let row = row.note(format!("bare signer {}", Run::middle(self.signed)?.server));
        let Some(provider) = self.provider else { return Ok(row) };
        provider.stop().await?;
        let row = row.beside("oidc-provider", &Run::rates(&self.provided), rates)?;
        Ok(row.note(format!("oidc-provider {}", Run::middle(self.provided)?.server)))
    }
}

/// Runs the benchmark for one algorithm and adds its row.
pub(crate) async fn run(
    node: &Node,
    folder: &Path,
    alg: &str,
    cpu: Option<usize>,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut issuer = Issuer::new(node, alg).await?;
    let mut peers = Peers::start(&issuer, folder, alg, cpu).await?;
    for _ in 0..TURNS {
        peers.turn().await?;
        issuer.turn().await?;
    }
    let rates = issuer.rates();
    report.add(peers.beside(issuer.row(alg, cpu.is_some())?, &rates).await?);
    Ok(())
}
