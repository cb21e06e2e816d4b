//! Tests clients that refresh their tokens continuously while every node is restarted in turn.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use futures::future::try_join_all;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_tests::{ClientType, HttpsEndpoint, TestApplication, TokenSet, eventually, quick_or_full};

use crate::fixture::Fixture;

/// The pause between two refreshes of a client.
const PAUSE: Duration = Duration::from_millis(30);
/// The maximum number of consecutive connection attempts. Like any HTTP client, these reconnect when a connection is
/// closed.
const MAX_ATTEMPTS: usize = 3;
const TIMEOUT: Duration = Duration::from_secs(30);

/// Returns the number of clients of each type.
fn client_count() -> usize {
    quick_or_full(4, 10)
}

/// A client that fails at the first response that is not a new token.
struct RefreshingClient {
    client: TestApplication,
    endpoint: HttpsEndpoint,
    token: String,
    refreshes: AtomicU64,
}

impl RefreshingClient {
    async fn refresh(&self, token: &str) -> Result<String> {
        for _ in 1..MAX_ATTEMPTS {
            if let Ok(response) = self.client.refresh(&self.endpoint, token).await {
                return Ok(TokenSet::from_response(response)?.refresh_token);
            }
        }
        Ok(TokenSet::from_response(self.client.refresh(&self.endpoint, token).await?)?.refresh_token)
    }

    async fn run(self: Arc<Self>, stop: CancellationToken) -> Result<()> {
        let mut token = self.token.clone();
        while !stop.is_cancelled() {
            let name = &self.client.client.id;
            token = self.refresh(&token).await.with_context(|| format!("a client of {name} gave up"))?;
            self.refreshes.fetch_add(1, Ordering::Relaxed);
            tokio::time::sleep(PAUSE).await;
        }
        Ok(())
    }
}

/// Restarts the nodes one after the other, and checks that all clients are still signed in at the end.
pub(crate) async fn assert_rolling_restart_is_transparent(fixture: &mut Fixture) -> Result<()> {
    let mut all_clients = create_clients(fixture, "service", ClientType::Confidential, client_count()).await?;
    all_clients.extend(create_clients(fixture, "phone", ClientType::Public, client_count()).await?);
    let (stop, mut tasks) = spawn_clients(&all_clients);
    for index in 0..3 {
        wait_for_refreshes(&all_clients, &mut tasks).await.with_context(|| fixture.proxy.log_tail())?;
        fixture.cluster.node_mut(index)?.terminate().await?;
        wait_for_refreshes(&all_clients, &mut tasks).await.with_context(|| fixture.proxy.log_tail())?;
        fixture.cluster.node_mut(index)?.start(None)?;
        fixture.cluster.node_mut(index)?.wait_until_ready().await?;
    }
    wait_for_refreshes(&all_clients, &mut tasks).await?;
    stop.cancel();
    join_clients(tasks).await.with_context(|| fixture.proxy.log_tail())
}

/// Kills nodes while confidential clients refresh. A response may be lost with the node; its request is then retried by
/// the proxy, or by the client if the proxy cannot.
pub(crate) async fn assert_lost_response_signs_no_client_out(fixture: &mut Fixture) -> Result<()> {
    let clients = create_clients(fixture, "server", ClientType::Confidential, 2 * client_count()).await?;
    let (stop, mut tasks) = spawn_clients(&clients);
    for index in 0..2 {
        wait_for_refreshes(&clients, &mut tasks).await.with_context(|| fixture.proxy.log_tail())?;
        fixture.cluster.node_mut(index)?.kill().await?;
        wait_for_refreshes(&clients, &mut tasks).await.with_context(|| fixture.proxy.log_tail())?;
        fixture.cluster.node_mut(index)?.start(None)?;
        fixture.cluster.node_mut(index)?.wait_until_ready().await?;
    }
    stop.cancel();
    join_clients(tasks).await.with_context(|| fixture.proxy.log_tail())
}

/// Registers an application and returns `count` clients of it, each with its own sign-in by the user.
async fn create_clients(
    fixture: &Fixture,
    id: &str,
    kind: ClientType,
    count: usize,
) -> Result<Vec<Arc<RefreshingClient>>> {
    let application = fixture.register_application(id, kind).await?;
    let tokens = fixture.collect_refresh_tokens(&application, count).await?;
    let build_client = |token| {
        let client = application.clone();
        let endpoint = fixture.https.clone();
        let refreshes = AtomicU64::new(0);
        Arc::new(RefreshingClient { client, endpoint, token, refreshes })
    };
    Ok(tokens.into_iter().map(build_client).collect())
}

/// Starts the refresh loop of each client.
fn spawn_clients(clients: &[Arc<RefreshingClient>]) -> (CancellationToken, JoinSet<Result<()>>) {
    let stop = CancellationToken::new();
    let mut tasks = JoinSet::new();
    for client in clients {
        tasks.spawn(Arc::clone(client).run(stop.clone()));
    }
    (stop, tasks)
}

async fn join_clients(mut tasks: JoinSet<Result<()>>) -> Result<()> {
    while let Some(result) = tasks.join_next().await {
        result??;
    }
    Ok(())
}

/// Waits until each client has refreshed twice more.
async fn wait_for_refreshes(clients: &[Arc<RefreshingClient>], tasks: &mut JoinSet<Result<()>>) -> Result<()> {
    let waits = clients.iter().map(|client| async {
        let before = client.refreshes.load(Ordering::Relaxed);
        let has_progressed = async || (client.refreshes.load(Ordering::Relaxed) >= before + 2).then_some(());
        eventually("a client refreshes its token", TIMEOUT, has_progressed).await.map(drop)
    });
    tokio::select! {
        biased;
        Some(result) = tasks.join_next() => {
            result??;
            bail!("a client stopped by itself")
        }
        all = try_join_all(waits) => ensure!(all?.len() == clients.len()),
    }
    Ok(())
}
