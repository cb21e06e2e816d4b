//! Traits for outgoing and incoming peer connections (store.md 16), which the simulator replaces.

use std::io;

use raft_store_core::store::BoxFuture;
use tokio::io::{AsyncRead, AsyncWrite};

/// A connection to a peer.
pub trait Io: AsyncRead + AsyncWrite + Send + Unpin + 'static {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin + 'static> Io for T {}

/// A type-erased connection to a peer.
pub type BoxedIo = Box<dyn Io>;

/// Opens authenticated connections to members.
pub trait Net: Send + Sync {
    /// Connects to the member `node` at `address` and verifies that the peer is that member.
    fn dial<'a>(&'a self, node: u64, address: &'a str) -> BoxFuture<'a, io::Result<BoxedIo>>;
}

/// Accepts connections from members.
pub trait Incoming: Send {
    /// Returns the next connection and the authenticated ID of the node at its other end.
    fn accept(&mut self) -> BoxFuture<'_, io::Result<(BoxedIo, u64)>>;
}
