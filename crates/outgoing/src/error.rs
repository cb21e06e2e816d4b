//! Errors of outbound requests.

use std::io;
use std::net::IpAddr;

use http::{HeaderValue, StatusCode};

use crate::address::SpecialAddressKind;

/// The reason an outbound request failed. Show it only in logs and to operators: it would reveal the operator's network
/// to the party that specified the server.
#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    /// The URL is not an `https` URL, or contains credentials.
    #[error("must be an https URL without credentials")]
    InvalidUrl,
    /// The host name cannot be resolved.
    #[error("{host} cannot be resolved: {error}")]
    UnresolvedHost {
        /// The host name that was looked up.
        host: String,
        /// The resolver's error.
        error: io::Error,
    },
    /// The host is in a network that requests on behalf of third parties must not reach.
    #[error("{host} is at {address}, an IP address of {kind}; to allow it, add its network to `outgoing.allow`")]
    AddressDenied {
        /// The host that was to be contacted.
        host: String,
        /// One of the host's IP addresses.
        address: IpAddr,
        /// The kind of that address.
        kind: SpecialAddressKind,
    },
    /// The port is not the protocol's standard port.
    #[error(
        "{host} would be contacted on the non-standard port {port}; to allow it, add its network to `outgoing.allow`"
    )]
    PortDenied {
        /// The host that was to be contacted.
        host: String,
        /// The port that is not allowed.
        port: u16,
    },
    /// The connection or the TLS handshake failed.
    #[error("connection failed: {0}")]
    Connection(#[from] io::Error),
    /// The trusted CA certificates cannot be loaded.
    #[error("{0}")]
    CaCertificates(String),
    /// The response was not valid HTTP or was interrupted.
    #[error("no valid response: {0}")]
    Http(#[from] hyper::Error),
    /// The status code indicates a failure. Redirects are not followed.
    #[error("the response status is {0}")]
    Status(StatusCode),
    /// The response exceeds the size limit. The second field is its `Content-Type`.
    #[error("the response is larger than {0} KiB")]
    TooLarge(usize, Option<HeaderValue>),
    /// The URL names a file that this node may not read.
    #[error("only regular files in the node's `outgoing.metadata_dir` can be read")]
    FileDenied,
    /// A file cannot be read.
    #[error("the file cannot be read: {0}")]
    File(io::Error),
    /// The caller cancelled the request before any of it was sent.
    #[error("the request was cancelled before it was sent")]
    Cancelled,
    /// Too many requests are already waiting for this server.
    #[error("too many requests are waiting for this server")]
    Busy,
    /// The request timed out after this many seconds.
    #[error("the request timed out after {0} s")]
    TimedOut(u64),
}
