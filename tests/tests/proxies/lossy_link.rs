//! A network link between the proxy and a node that can drop responses.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use anyhow::Result;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::{JoinHandle, JoinSet};

#[derive(Default)]
struct LinkState {
    is_dropping: AtomicBool,
    dropped_count: AtomicUsize,
}

/// Forwards connections to a node. It does not parse TLS: everything that the node sends after the handshake is treated
/// as the response.
pub(crate) struct LossyLink {
    pub(crate) address: SocketAddr,
    state: Arc<LinkState>,
    task: JoinHandle<()>,
}

impl LossyLink {
    pub(crate) async fn open(node: SocketAddr) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?;
        let state = Arc::<LinkState>::default();
        let shared = Arc::clone(&state);
        let task = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((proxy, _)) = listener.accept().await {
                let state = Arc::clone(&shared);
                connections.spawn(async move { forward(proxy, node, &state).await });
                while connections.try_join_next().is_some() {}
            }
        });
        Ok(Self { address, state, task })
    }

    /// Sets whether all responses on new connections are dropped.
    pub(crate) fn set_dropping(&self, enabled: bool) {
        self.state.is_dropping.store(enabled, Ordering::Relaxed);
    }

    /// Returns the number of dropped responses.
    pub(crate) fn dropped_count(&self) -> usize {
        self.state.dropped_count.load(Ordering::Relaxed)
    }
}

impl Drop for LossyLink {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn forward(mut proxy: TcpStream, node: SocketAddr, state: &LinkState) -> io::Result<()> {
    let mut node = TcpStream::connect(node).await?;
    if !state.is_dropping.load(Ordering::Relaxed) {
        return copy_bidirectional(&mut proxy, &mut node).await.map(drop);
    }
    let mut request_buf = vec![0; 64 * 1024];
    let mut response_buf = vec![0; 64 * 1024];
    // The handshake is complete once the proxy has sent, then the node, then the proxy again.
    let mut request_count = 0;
    loop {
        tokio::select! {
            read = proxy.read(&mut request_buf) => match read? {
                0 => return Ok(()),
                length => {
                    request_count += 1;
                    node.write_all(&request_buf[..length]).await?;
                }
            },
            read = node.read(&mut response_buf) => match read? {
                // The node has responded and closed the connection.
                0 => break,
                length if request_count < 2 => proxy.write_all(&response_buf[..length]).await?,
                _ => {}
            },
        }
    }
    state.dropped_count.fetch_add(1, Ordering::Relaxed);
    Ok(())
}
