//! Converts between `UnixTime` and the signed seconds since the Unix epoch that certificates use.

use std::time::Duration;

use rustls_pki_types::UnixTime;

pub(crate) fn to_seconds(time: UnixTime) -> i64 {
    i64::try_from(time.as_secs()).unwrap_or(i64::MAX)
}

/// Converts seconds to a `UnixTime`. Times before 1970 are clamped to the epoch.
pub(crate) fn to_unix_time(seconds: i64) -> UnixTime {
    UnixTime::since_unix_epoch(Duration::from_secs(u64::try_from(seconds).unwrap_or_default()))
}
