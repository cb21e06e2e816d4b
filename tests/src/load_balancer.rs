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
pub struct LoadBalancer {
    address: SocketAddr,
    connection_counts: Arc<[AtomicUsize]>,
    resets: watch::Sender<u64>,
    task: JoinHandle<()>,
}

struct Backends {
    addresses: Vec<SocketAddr>,
    connection_counts: Arc<[AtomicUsize]>,
    next: AtomicUsize,
}

impl Backends {
    /// Connects to the next node that accepts a connection.
    async fn connect(&self) -> Option<TcpStream> {
        for _ in &self.addresses {
            let index = self.next.fetch_add(1, Ordering::Relaxed) % self.addresses.len();
            let (Some(address), Some(connection_counts)) =
                (self.addresses.get(index), self.connection_counts.get(index))
            else {
                continue;
            };
            if let Ok(stream) = TcpStream::connect(address).await {
                connection_counts.fetch_add(1, Ordering::Relaxed);
                return Some(stream);
            }
        }
        None
    }
}

async fn proxy_connection(mut client: TcpStream, backends: Arc<Backends>, mut reset: watch::Receiver<u64>) {
    reset.mark_unchanged();
    let Some(mut backend) = backends.connect().await else { return };
    let _ = (client.set_nodelay(true), backend.set_nodelay(true));
    tokio::select! {
        _ = copy_bidirectional(&mut client, &mut backend) => {}
        _ = reset.changed() => {}
    }
}

impl LoadBalancer {
    /// Starts a load balancer in front of these listeners.
    ///
    /// # Errors
    /// When there is no free port.
    pub async fn start(addresses: Vec<SocketAddr>) -> Result<Self> {
        let listener = TcpListener::bind(ports::free()?).await?;
        let address = listener.local_addr()?;
        let connection_counts: Arc<[AtomicUsize]> = addresses.iter().map(|_| AtomicUsize::new(0)).collect();
        let backends = Arc::new(Backends {
            addresses,
            connection_counts: Arc::clone(&connection_counts),
            next: AtomicUsize::new(0),
        });
        let (resets, reset) = watch::channel(0);
        let task = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((client, _)) = listener.accept().await {
                connections.spawn(proxy_connection(client, Arc::clone(&backends), reset.clone()));
                while connections.try_join_next().is_some() {}
            }
        });
        Ok(Self { address, connection_counts, resets, task })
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
    pub fn reset_connections(&self) {
        self.resets.send_modify(|reset| *reset += 1);
    }

    /// Returns the number of connections forwarded to each node.
    #[must_use]
    pub fn connection_counts(&self) -> Vec<usize> {
        self.connection_counts.iter().map(|count| count.load(Ordering::Relaxed)).collect()
    }
}

impl Drop for LoadBalancer {
    fn drop(&mut self) {
        self.task.abort();
    }
}
