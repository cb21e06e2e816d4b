//! Admission control: limits on connections, on failed authentications, and on requests.
//!
//! This crate does no I/O. A [`ConnectionLimiter`] counts connections by [`SourceAddress`] and selects the connection
//! to evict for a new one; the owner of that connection closes it. A [`Throttle`] counts failed authentications by
//! source address and by the account or client they targeted. [`RateLimiter`] counts the requests of admitted callers.

mod address;
mod connection_limiter;
mod connection_table;
mod metrics;
mod rate_limiter;
mod throttle;

pub use address::{IpNetwork, SourceAddress};
pub use connection_limiter::{
    AdmissionError, ConnectionCaps, ConnectionLimiter, ConnectionSlot, InFlightRequest, MAX_CLOSING,
};
pub use metrics::ConnectionMetrics;
pub use rate_limiter::{MAX_RATE_KEYS, RateKey, RateLimiter};
pub use throttle::{
    CredentialHash, MAX_CREDENTIALS, MAX_SOURCES, PrincipalHash, Throttle, ThrottleLimits, ThrottledError,
};
