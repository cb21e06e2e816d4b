//! Traits for outgoing and incoming peer connections (docs/internals/store.md, rule 16), which the simulator replaces.

use std::io;

use raft_store_core::store::BoxFuture;
use tokio::io::{AsyncRead, AsyncWrite};

/// A connection to a peer.
pub trait PeerIo: AsyncRead + AsyncWrite + Send + Unpin + 'static {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin + 'static> PeerIo for T {}

/// A type-erased connection to a peer.
pub type BoxedPeerIo = Box<dyn PeerIo>;

/// Opens authenticated connections to members.
pub trait PeerDialer: Send + Sync {
    /// Connects to the member `node` at `address` and verifies that the peer is that member.
    fn dial<'a>(&'a self, node: u64, address: &'a str) -> BoxFuture<'a, io::Result<BoxedPeerIo>>;
}

/// Accepts connections from members.
pub trait PeerAcceptor: Send {
    /// Returns the next connection and the authenticated ID of the node at its other end.
    fn accept(&mut self) -> BoxFuture<'_, io::Result<(BoxedPeerIo, u64)>>;
}
