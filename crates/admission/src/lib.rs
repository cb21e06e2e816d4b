//! Admission control: limits on connections, on failed authentications, and on requests.
//!
//! This crate does no I/O. A [`Door`] counts connections by [`Source`] and selects the connection to evict for a new
//! one; the owner of that connection closes it. A [`Throttle`] counts failed authentications by source address and by
//! the account or client they targeted. [`Rates`] counts the requests of admitted callers.

mod door;
mod ledger;
mod metrics;
mod rates;
mod source;
mod throttle;

pub use door::{Caps, Door, MAX_CLOSING, Place, Refusal, RequestUnderWay};
pub use metrics::DoorMetrics;
pub use rates::{MAX_RATED, RateKey, Rates};
pub use source::{Network, Source};
pub use throttle::{Credential, MAX_CREDENTIALS, MAX_SOURCES, Named, Throttle, ThrottleLimits, Throttled};
