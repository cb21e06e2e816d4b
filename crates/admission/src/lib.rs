//! Admission control: limits on connections, on failed authentications, and on requests.
//!
//! Nothing here reads or writes a byte. A [`Door`] counts connections by [`Source`] and says which one must go for
//! another; whoever holds the connection closes it. A [`Throttle`] counts wrong credentials by source and by whom they were
//! for, [`Rates`] the requests of whoever was admitted.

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
