//! Failures of requests.

use std::io;
use std::net::IpAddr;

use http::StatusCode;

use crate::address::Place;

/// Why a request came to nothing. For logs and operators: whoever named the server would learn from it what is in the
/// operator's network.
#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    /// Not an `https` URL, or one with credentials in it.
    #[error("not an https address without credentials")]
    Address,
    /// No name server knows the host.
    #[error("{host} can't be resolved: {error}")]
    Unknown {
        /// The host.
        host: String,
        /// What the resolver says.
        error: io::Error,
    },
    /// The host is in a network to which nothing is sent for others.
    #[error("{host} is at {address}, an address of {place}; `outgoing.allow` can name its network")]
    Denied {
        /// The host.
        host: String,
        /// One of its addresses.
        address: IpAddr,
        /// What that is for.
        place: Place,
    },
    /// Another port than the protocol's usual one.
    #[error("{host} is to be asked at port {port}, which is not the usual one; `outgoing.allow` can name its network")]
    Port {
        /// The host.
        host: String,
        /// The port.
        port: u16,
    },
    /// No connection, or no TLS.
    #[error("no connection: {0}")]
    Connection(#[from] io::Error),
    /// This machine's authorities can't be read.
    #[error("{0}")]
    Authorities(String),
    /// No HTTP, or it broke off.
    #[error("no answer: {0}")]
    Http(#[from] hyper::Error),
    /// The status says that it failed. Redirects are not followed.
    #[error("the answer is {0}")]
    Status(StatusCode),
    /// The answer is longer than allowed.
    #[error("the answer is larger than {0} KiB")]
    TooLarge(usize),
    /// The caller cancelled the request before any of it was sent.
    #[error("the request was cancelled before it was sent")]
    Cancelled,
    /// It took longer than so many seconds.
    #[error("it took longer than {0} s")]
    TimedOut(u64),
}
