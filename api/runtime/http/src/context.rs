//! The context of a request, known before it is read: its ID and where it comes from.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use raft_store_core::StoreRequest;
use uuid::Uuid;

use crate::auth_attempt::AuthAttempt;
use crate::certificates::ClientCertChain;

/// The client's IP address, as reported by a trusted proxy.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ForwardedClientIp(pub(crate) IpAddr);

/// The other end of the connection, regardless of forwarding headers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Peer {
    /// A TCP connection.
    Tcp(SocketAddr),
    /// A connection on the operations socket, whose file mode admits only the local administrator.
    Unix {
        /// The user ID of the peer's process, as reported by the kernel.
        uid: Option<u32>,
    },
    /// A request that was not served by [`crate::server::serve`], as in tests.
    Unknown,
}

impl Peer {
    /// Returns the peer's IP address, if it has one.
    #[must_use]
    pub const fn ip(self) -> Option<IpAddr> {
        match self {
            Self::Tcp(address) => Some(address.ip()),
            Self::Unix { .. } | Self::Unknown => None,
        }
    }
}

/// A request's ID and origin.
#[derive(Clone, Debug)]
pub struct RequestContext {
    /// Identifies the request in logs, the audit log and the response (`X-Request-Id`). Always generated here, never
    /// taken from the client.
    pub id: Arc<str>,
    /// The other end of the connection.
    pub peer: Peer,
    /// The client's IP address, if a trusted proxy reports one.
    pub(crate) forwarded_ip: Option<IpAddr>,
    /// The certificate chain that the client presented.
    pub(crate) cert_chain: ClientCertChain,
    pub(crate) auth_attempt: AuthAttempt,
    started: Instant,
}

impl RequestContext {
    /// Creates the context for a new request from this peer.
    #[must_use]
    pub fn new(peer: Peer) -> Self {
        Self {
            id: Arc::from(&*Uuid::now_v7().hyphenated().encode_lower(&mut Uuid::encode_buffer())),
            peer,
            forwarded_ip: None,
            cert_chain: ClientCertChain::default(),
            auth_attempt: AuthAttempt::default(),
            started: Instant::now(),
        }
    }

    /// Records that the request's credential is for an existing user or client. A failure then counts against that
    /// subject, not against everyone at the same IP address.
    pub fn mark_subject_known(&self) {
        self.auth_attempt.mark_subject_known();
    }

    /// Returns the client's IP address: the one that a trusted proxy reports, or else the peer's.
    #[must_use]
    pub fn client_ip(&self) -> Option<IpAddr> {
        self.forwarded_ip.or_else(|| self.peer.ip())
    }

    /// Returns the time since the request's head was received.
    #[must_use]
    pub fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }

    /// Returns the request's ID and deadline, for calls to the store.
    #[must_use]
    pub fn store_request(&self) -> StoreRequest {
        StoreRequest::new(self.id.as_ref())
    }
}
