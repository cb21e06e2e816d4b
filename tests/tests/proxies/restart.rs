//! Tests clients that refresh their tokens continuously while every node is restarted in turn.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use futures::future::try_join_all;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_tests::{Application, Endpoint, Kind, Tokens, eventually, sized};

use crate::world::World;

/// The pause between two refreshes of a client.
const PAUSE: Duration = Duration::from_millis(30);
/// The maximum number of consecutive connection attempts. Like any HTTP client, these reconnect when a connection is
/// closed.
const CONNECTIONS: usize = 3;
const PATIENCE: Duration = Duration::from_secs(30);

/// Returns the number of clients of each type.
fn count() -> usize {
    sized(4, 10)
}

/// A client that fails at the first response that is not a new token.
struct Refreshing {
    application: Application,
    at: Endpoint,
    token: String,
    done: AtomicU64,
}

impl Refreshing {
    async fn refresh(&self, token: &str) -> Result<String> {
        for _ in 1..CONNECTIONS {
            if let Ok(answer) = self.application.refresh(&self.at, token).await {
                return Ok(Tokens::of(answer)?.refresh);
            }
        }
        Ok(Tokens::of(self.application.refresh(&self.at, token).await?)?.refresh)
    }

    async fn run(self: Arc<Self>, stop: CancellationToken) -> Result<()> {
        let mut token = self.token.clone();
        while !stop.is_cancelled() {
            let name = &self.application.client.id;
            token = self.refresh(&token).await.with_context(|| format!("a client of {name} gave up"))?;
            self.done.fetch_add(1, Ordering::Relaxed);
            tokio::time::sleep(PAUSE).await;
        }
        Ok(())
    }
}

/// Restarts the nodes one after the other, and checks that all clients are still signed in at the end.
pub(crate) async fn nobody_notices(world: &mut World) -> Result<()> {
    let mut all = clients(world, "service", Kind::Confidential, count()).await?;
    all.extend(clients(world, "phone", Kind::Public, count()).await?);
    let (stop, mut tasks) = start(&all);
    for place in 0..3 {
        all_refresh(&all, &mut tasks).await.with_context(|| world.proxy.said())?;
        world.cluster.node_mut(place)?.terminate().await?;
        all_refresh(&all, &mut tasks).await.with_context(|| world.proxy.said())?;
        world.cluster.node_mut(place)?.start(None)?;
        world.cluster.node_mut(place)?.ready().await?;
    }
    all_refresh(&all, &mut tasks).await?;
    stop.cancel();
    ended(tasks).await.with_context(|| world.proxy.said())
}

/// Kills nodes while confidential clients refresh. A response may be lost with the node; its request is then retried by
/// the proxy, or by the client if the proxy cannot.
pub(crate) async fn a_lost_answer_signs_nobody_out(world: &mut World) -> Result<()> {
    let clients = clients(world, "server", Kind::Confidential, 2 * count()).await?;
    let (stop, mut tasks) = start(&clients);
    for place in 0..2 {
        all_refresh(&clients, &mut tasks).await.with_context(|| world.proxy.said())?;
        world.cluster.node_mut(place)?.kill().await?;
        all_refresh(&clients, &mut tasks).await.with_context(|| world.proxy.said())?;
        world.cluster.node_mut(place)?.start(None)?;
        world.cluster.node_mut(place)?.ready().await?;
    }
    stop.cancel();
    ended(tasks).await.with_context(|| world.proxy.said())
}

/// Registers an application and returns `count` clients of it, each with its own sign-in by the user.
async fn clients(world: &World, id: &str, kind: Kind, count: usize) -> Result<Vec<Arc<Refreshing>>> {
    let application = world.application(id, kind).await?;
    let tokens = world.sign_ins(&application, count).await?;
    let client = |token| {
        let (application, at, done) = (application.clone(), world.https.clone(), AtomicU64::new(0));
        Arc::new(Refreshing { application, at, token, done })
    };
    Ok(tokens.into_iter().map(client).collect())
}

/// Starts the refresh loop of each client.
fn start(clients: &[Arc<Refreshing>]) -> (CancellationToken, JoinSet<Result<()>>) {
    let (stop, mut tasks) = (CancellationToken::new(), JoinSet::new());
    for client in clients {
        tasks.spawn(Arc::clone(client).run(stop.clone()));
    }
    (stop, tasks)
}

async fn ended(mut tasks: JoinSet<Result<()>>) -> Result<()> {
    while let Some(ended) = tasks.join_next().await {
        ended??;
    }
    Ok(())
}

/// Waits until each client has refreshed twice more.
async fn all_refresh(clients: &[Arc<Refreshing>], tasks: &mut JoinSet<Result<()>>) -> Result<()> {
    let each = clients.iter().map(|client| async {
        let before = client.done.load(Ordering::Relaxed);
        let more = async || (client.done.load(Ordering::Relaxed) >= before + 2).then_some(());
        eventually("a client refreshes its token", PATIENCE, more).await.map(drop)
    });
    tokio::select! {
        biased;
        Some(ended) = tasks.join_next() => {
            ended??;
            bail!("a client stopped by itself")
        }
        all = try_join_all(each) => ensure!(all?.len() == clients.len()),
    }
    Ok(())
}
