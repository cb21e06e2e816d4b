//! The environment of a simulated member: the clocks, randomness and network of one host.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use raft_store::dial::{BoxedPeerIo, PeerAcceptor, PeerDialer};
use raft_store::env::Env;
use raft_store_core::store::BoxFuture;
use rand::rngs::SmallRng;
use rand::{Rng, SeedableRng};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use turmoil::net::{TcpListener, TcpStream};

use crate::connections::{Connections, SocketRole};
use crate::sync::SyncCell;

/// The port of every member.
pub(crate) const PORT: u16 = 7000;
/// The true time at the start of the simulation, in milliseconds since 1970.
pub(crate) const EPOCH_MS: i64 = 1_900_000_000_000;
/// The uptime of every host at the start of the simulation.
const UPTIME: Duration = Duration::from_secs(1000);

/// The clocks and the randomness of one host.
pub(crate) struct HostEnv {
    rng: SyncCell<SmallRng>,
    /// The offset of the wall clock from true time, in milliseconds.
    pub(crate) skew_ms: SyncCell<i64>,
    /// The last clock reading, used between two steps, when there is no current host to query.
    last_elapsed: SyncCell<Duration>,
}

impl HostEnv {
    pub(crate) fn new(seed: u64) -> Arc<Self> {
        Arc::new(Self {
            rng: SyncCell::new(SmallRng::seed_from_u64(seed)),
            skew_ms: SyncCell::new(0),
            last_elapsed: SyncCell::new(Duration::ZERO),
        })
    }

    /// Returns the simulated time since the start.
    fn elapsed(&self) -> Duration {
        let now = turmoil::sim_elapsed().unwrap_or_default().max(self.last_elapsed.get());
        self.last_elapsed.set(now);
        now
    }
}

impl Env for HostEnv {
    fn has_threads(&self) -> bool {
        false
    }

    fn wall_ms(&self) -> i64 {
        let true_ms = EPOCH_MS + i64::try_from(self.elapsed().as_millis()).unwrap();
        true_ms + self.skew_ms.get()
    }

    fn boot_time(&self) -> Duration {
        UPTIME + self.elapsed()
    }

    fn fill_random(&self, buffer: &mut [u8]) {
        self.rng.with(|rng| rng.fill_bytes(buffer));
    }

    fn run_blocking(&self, work: Box<dyn FnOnce() + Send>) {
        work();
    }
}

/// Opens connections over turmoil's TCP. Instead of a certificate, the caller sends its node ID as a preamble.
pub(crate) struct SimulatedDialer {
    pub(crate) node: u64,
    /// The index of the host.
    pub(crate) host: usize,
    pub(crate) connections: Connections,
}

impl PeerDialer for SimulatedDialer {
    fn dial<'a>(&'a self, _: u64, address: &'a str) -> BoxFuture<'a, io::Result<BoxedPeerIo>> {
        Box::pin(async move {
            let mut stream = TcpStream::connect(address).await?;
            stream.write_all(&self.node.to_be_bytes()).await?;
            Ok(Box::new(self.connections.register(stream, self.host, SocketRole::Client)?) as BoxedPeerIo)
        })
    }
}

/// Accepts connections over turmoil's TCP.
pub(crate) struct SimulatedListener {
    pub(crate) listener: TcpListener,
    /// The index of the host.
    pub(crate) host: usize,
    pub(crate) connections: Connections,
}

impl PeerAcceptor for SimulatedListener {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<(BoxedPeerIo, u64)>> {
        Box::pin(async move {
            loop {
                let (mut stream, _) = self.listener.accept().await?;
                let mut preamble = [0; 8];
                // Skip a caller that disconnects before it has sent its node ID.
                if let Ok(Ok(_)) =
                    tokio::time::timeout(Duration::from_millis(500), stream.read_exact(&mut preamble)).await
                {
                    let stream = self.connections.register(stream, self.host, SocketRole::Server)?;
                    return Ok((Box::new(stream) as BoxedPeerIo, u64::from_be_bytes(preamble)));
                }
            }
        })
    }
}
