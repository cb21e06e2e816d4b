//! What is known of a request before anybody reads it: its id, and where it comes from.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use raft_store_core::Request;
use uuid::Uuid;

use crate::certificates::ClientChain;
use crate::presentation::Presentation;

/// The client's address, as a trusted proxy reports it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Behind(pub(crate) IpAddr);

/// The other end of the connection, regardless of forwarding headers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Peer {
    /// By TCP.
    Tcp(SocketAddr),
    /// By the operations socket, whose file mode admits the local administrator alone.
    Unix {
        /// The user id of the peer's process, as the kernel reports it.
        uid: Option<u32>,
    },
    /// Not served by [`crate::server::serve`]: a test.
    Unknown,
}

impl Peer {
    /// Its address, if it has one.
    #[must_use]
    pub const fn ip(self) -> Option<IpAddr> {
        match self {
            Self::Tcp(address) => Some(address.ip()),
            Self::Unix { .. } | Self::Unknown => None,
        }
    }
}

/// A request's id and origin.
#[derive(Clone, Debug)]
pub struct RequestContext {
    /// Identifies the request in logs, audit and answer (`X-Request-Id`). Always generated here, never taken from the
    /// client.
    pub id: Arc<str>,
    /// The other end of the connection.
    pub peer: Peer,
    /// The client's address, if a trusted proxy reports one.
    pub(crate) behind: Option<IpAddr>,
    /// What the client presented for a certificate.
    pub(crate) chain: ClientChain,
    pub(crate) presented: Presentation,
}

impl RequestContext {
    /// A new request from this peer.
    #[must_use]
    pub fn new(peer: Peer) -> Self {
        Self {
            id: Uuid::now_v7().to_string().into(),
            peer,
            behind: None,
            chain: ClientChain::default(),
            presented: Presentation::default(),
        }
    }

    /// Notes that the request's credential was for somebody who exists: if it is wrong, it counts for them, and not for all at
    /// their address.
    pub fn names_somebody(&self) {
        self.presented.is_known();
    }

    /// The client's address: the one that a trusted proxy reports, else the peer's.
    #[must_use]
    pub fn client(&self) -> Option<IpAddr> {
        self.behind.or_else(|| self.peer.ip())
    }

    /// The request's id and deadline, as the store takes them.
    #[must_use]
    pub fn request(&self) -> Request {
        Request::new(self.id.as_ref())
    }
}
