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
struct Will {
    loses: AtomicBool,
    lost: AtomicUsize,
}

/// Forwards connections to a node. It does not parse TLS: everything that the node sends after the handshake is treated
/// as the response.
pub(crate) struct Lossy {
    pub(crate) address: SocketAddr,
    will: Arc<Will>,
    task: JoinHandle<()>,
}

impl Lossy {
    pub(crate) async fn open(node: SocketAddr) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let (address, will) = (listener.local_addr()?, Arc::<Will>::default());
        let shared = Arc::clone(&will);
        let task = tokio::spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((proxy, _)) = listener.accept().await {
                let will = Arc::clone(&shared);
                connections.spawn(async move { carry(proxy, node, &will).await });
                while connections.try_join_next().is_some() {}
            }
        });
        Ok(Self { address, will, task })
    }

    /// Sets whether all responses on new connections are dropped.
    pub(crate) fn lose(&self, on: bool) {
        self.will.loses.store(on, Ordering::Relaxed);
    }

    /// Returns the number of dropped responses.
    pub(crate) fn lost(&self) -> usize {
        self.will.lost.load(Ordering::Relaxed)
    }
}

impl Drop for Lossy {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn carry(mut proxy: TcpStream, node: SocketAddr, will: &Will) -> io::Result<()> {
    let mut node = TcpStream::connect(node).await?;
    if !will.loses.load(Ordering::Relaxed) {
        return copy_bidirectional(&mut proxy, &mut node).await.map(drop);
    }
    let (mut asked, mut answered) = (vec![0; 64 * 1024], vec![0; 64 * 1024]);
    // The handshake is complete once the proxy has sent, then the node, then the proxy again.
    let mut turns = 0;
    loop {
        tokio::select! {
            read = proxy.read(&mut asked) => match read? {
                0 => return Ok(()),
                length => {
                    turns += 1;
                    node.write_all(&asked[..length]).await?;
                }
            },
            read = node.read(&mut answered) => match read? {
                // The node has responded and closed the connection.
                0 => break,
                length if turns < 2 => proxy.write_all(&answered[..length]).await?,
                _ => {}
            },
        }
    }
    will.lost.fetch_add(1, Ordering::Relaxed);
    Ok(())
}
