//! Tokens per second from one node, compared with a process that only signs and with npm's `oidc-provider`.

use std::path::Path;
use std::time::Duration;

use anyhow::Context as _;
use tokio::process::Child;
use woad_tests::{Client, Node, Realm, free_address};

use crate::bottleneck;
use crate::compared_systems;
use crate::harness::{ProcessWrapper, create_realm, register_machine_client, token_request};
use crate::load::{self, LoadTarget, RepeatWorkload, RunSeries};
use crate::measure::{READERS, RUNS};
use crate::oidc_provider::OidcProvider;
use crate::pinned::{self, PinnedRun};
use crate::report::{Report, ResultRow};

/// The number of alternating runs per server. These ratios have the widest spread of all: with nine runs, two tables
/// differed by a fifth.
pub(crate) const TOKEN_RUNS: usize = 3 * RUNS;

/// The time that a peer with a JIT compiler needs to warm up.
pub(crate) const PEER_WARM_UP: Duration = Duration::from_secs(4);

async fn measure(target: &LoadTarget, server: u32) -> anyhow::Result<PinnedRun> {
    let requests = [token_request()];
    pinned::measure(target, server, |duration| RepeatWorkload::new(&requests, duration, "access_token")).await
}

/// A node with a realm that signs with one algorithm, and a client that requests tokens from it.
pub(crate) struct TokenIssuer<'a> {
    node: &'a Node,
    realm: Realm,
    client: Client,
    runs: Vec<PinnedRun>,
}

impl<'a> TokenIssuer<'a> {
    pub(crate) async fn new(node: &'a Node, alg: &str) -> anyhow::Result<Self> {
        let realm = create_realm(&node.admin, &alg.to_ascii_lowercase(), alg).await?;
        let client = register_machine_client(&node.admin, &realm).await?;
        Ok(Self { node, realm, client, runs: Vec::new() })
    }

    /// Performs one run.
    pub(crate) async fn run_once(&mut self) -> anyhow::Result<()> {
        let target = LoadTarget::for_client(vec![self.node.https_address], self.realm.host(), &self.client)?;
        self.runs.push(measure(&target, self.node.process_id()?).await?);
        Ok(())
    }

    pub(crate) fn rates(&self) -> RunSeries {
        PinnedRun::to_series(&self.runs)
    }

    /// Builds the result row. `pinned` means that the node has a dedicated CPU.
    pub(crate) fn into_row(self, alg: &str, pinned: bool) -> anyhow::Result<ResultRow> {
        let placement = if pinned { "one node on one core" } else { "one node" };
        let row = ResultRow::from_series(format!("tokens, {alg}, {placement}, {READERS} connections"), &self.rates())?;
        let run = PinnedRun::median(self.runs)?;
        let row = if pinned { row.with_bottleneck(bottleneck::describe_pinned(run.server.percent)) } else { row };
        Ok(row.with_note(format!("{TOKEN_RUNS} runs; node {}; load generator {}", run.server, run.generator)))
    }
}

/// The peers that token issuance is compared with. They run on the node's CPU.
pub(crate) struct TokenPeers {
    signer: Child,
    signer_target: LoadTarget,
    provider: Option<OidcProvider>,
    signer_runs: Vec<PinnedRun>,
    provider_runs: Vec<PinnedRun>,
}

impl TokenPeers {
    /// Starts the peers. The signer gets the same requests as `issuer`, but ignores their content.
    pub(crate) async fn start(
        issuer: &TokenIssuer<'_>,
        dir: &Path,
        alg: &str,
        cpu: Option<usize>,
    ) -> anyhow::Result<Self> {
        let address = free_address()?;
        let mut command = compared_systems::build_command(
            &std::env::current_exe()?,
            ProcessWrapper { cpu, ..ProcessWrapper::default() },
        );
        command.args(["signer", alg, &address.port().to_string()]);
        let signer = compared_systems::start(&mut command, &dir.join("signer.log"))?;
        compared_systems::wait_until_listening(address).await?;
        let signer_target = LoadTarget::for_client(vec![address], issuer.realm.host(), &issuer.client)?;
        let provider = OidcProvider::start(dir, alg, cpu).await?;
        if let Some(provider) = &provider {
            load::run(
                &provider.target,
                READERS,
                &RepeatWorkload::new(&[token_request()], PEER_WARM_UP, "access_token"),
            )
            .await?;
        }
        Ok(Self { signer, signer_target, provider, signer_runs: Vec::new(), provider_runs: Vec::new() })
    }

    /// Performs one run against each peer.
    pub(crate) async fn run_once(&mut self) -> anyhow::Result<()> {
        let signer = self.signer.id().context("the signer has exited")?;
        self.signer_runs.push(measure(&self.signer_target, signer).await?);
        if let Some(provider) = &self.provider {
            self.provider_runs.push(measure(&provider.target, provider.pid()?).await?);
        }
        Ok(())
    }

    /// Stops the peers and adds their results to a row whose runs alternated with theirs.
    pub(crate) async fn finish(mut self, row: ResultRow, rates: &RunSeries) -> anyhow::Result<ResultRow> {
        self.signer.kill().await?;
        let row = row.with_peer("bare signer", &PinnedRun::to_series(&self.signer_runs), rates)?;
        let row = row.with_note(format!("bare signer {}", PinnedRun::median(self.signer_runs)?.server));
        let Some(provider) = self.provider else { return Ok(row) };
        provider.stop().await?;
        let row = row.with_peer("oidc-provider", &PinnedRun::to_series(&self.provider_runs), rates)?;
        Ok(row.with_note(format!("oidc-provider {}", PinnedRun::median(self.provider_runs)?.server)))
    }
}

/// Runs the benchmark for one algorithm and adds its row.
pub(crate) async fn run(
    node: &Node,
    dir: &Path,
    alg: &str,
    cpu: Option<usize>,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut issuer = TokenIssuer::new(node, alg).await?;
    let mut peers = TokenPeers::start(&issuer, dir, alg, cpu).await?;
    for _ in 0..TOKEN_RUNS {
        peers.run_once().await?;
        issuer.run_once().await?;
    }
    let rates = issuer.rates();
    report.add(peers.finish(issuer.into_row(alg, cpu.is_some())?, &rates).await?);
    Ok(())
}
