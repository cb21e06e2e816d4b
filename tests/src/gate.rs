//! A plain TCP load balancer that puts all nodes behind one address and distributes connections in round-robin order.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::Result;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::{JoinHandle, JoinSet};

use crate::ports;

/// A listener on loopback that forwards each new connection to the next node.
pub struct Gate {
    address: SocketAddr,
    carried: Arc<[AtomicUsize]>,
    turns: watch::Sender<u64>,
    task: JoinHandle<()>,
}

struct Nodes {
    addresses: Vec<SocketAddr>,
    carried: Arc<[AtomicUsize]>,
    next: AtomicUsize,
}

impl Nodes {
    /// Connects to the next node that accepts a connection.
    async fn connect(&self) -> Option<TcpStream> {
        for _ in &self.addresses {
            let place = self.next.fetch_add(1, Ordering::Relaxed) % self.addresses.len();
            let (Some(address), Some(carried)) = (self.addresses.get(place), self.carried.get(place)) else { continue };
            if let Ok(stream) = TcpStream::connect(address).await {
                carried.fetch_add(1, Ordering::Relaxed);
                return Some(stream);
            }
        }
        None
    }
}

async fn carry(mut from: TcpStream, nodes: Arc<Nodes>, mut turn: watch::Receiver<u64>) {
    turn.mark_unchanged();
    let Some(mut to) = nodes.connect().await else { return };
    let _ = (from.set_nodelay(true), to.set_nodelay(true));
    tokio::select! {
        _ = copy_bidirectional(&mut from, &mut to) => {}
        _ = turn.changed() => {}
    }
}

impl Gate {
    /// Starts a load balancer in front of these listeners.
    ///
    /// # Errors
    /// When there is no free port.
    pub async fn open(addresses: Vec<SocketAddr>) -> Result<Self> {
        let listener = TcpListener::bind(ports::free()?).await?;
        let address = listener.local_addr()?;
        let carried: Arc<[AtomicUsize]> = addresses.iter().map(|_| AtomicUsize::new(0)).collect();
        let nodes = Arc::new(Nodes { addresses, carried: Arc::clone(&carried), next: AtomicUsize::new(0) });
        let (turns, turn) = watch::channel(0);
        let task = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((from, _)) = listener.accept().await {
                connections.spawn(carry(from, Arc::clone(&nodes), turn.clone()));
                while connections.try_join_next().is_some() {}
            }
        });
        Ok(Self { address, carried, turns, task })
    }

    /// Returns the listening address.
    #[must_use]
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns `localhost` with the port, which programs can resolve with the system resolver.
    #[must_use]
    pub fn authority(&self) -> String {
        format!("localhost:{}", self.address.port())
    }

    /// Returns the origin that browsers and clients use.
    #[must_use]
    pub fn origin(&self) -> String {
        format!("https://{}", self.authority())
    }

    /// Closes all connections, so that a client that kept one open reaches another node.
    pub fn turn(&self) {
        self.turns.send_modify(|turn| *turn += 1);
    }

    /// Returns the number of connections forwarded to each node.
    #[must_use]
    pub fn carried(&self) -> Vec<usize> {
        self.carried.iter().map(|count| count.load(Ordering::Relaxed)).collect()
    }
}

impl Drop for Gate {
    fn drop(&mut self) {
        self.task.abort();
    }
}
