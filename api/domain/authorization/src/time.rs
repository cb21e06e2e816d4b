//! Time formatting for reports and events.

use ::time::OffsetDateTime;
use ::time::macros::format_description;
use raft_store_core::DAY_MS;
use serde_json::Value;

/// Formats a timestamp as RFC 3339 in UTC, to the second. Returns null for zero.
#[must_use]
pub fn format_timestamp(ms: u64) -> Value {
    let date_time = i64::try_from(ms / 1000)
        .ok()
        .filter(|_| ms != 0)
        .and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    date_time
        .and_then(|date_time| {
            date_time.format(format_description!("[year]-[month]-[day]T[hour]:[minute]:[second]Z")).ok()
        })
        .into()
}

/// Formats a day number as a date such as `2027-01-31`.
pub(crate) fn format_day(number: u32) -> Value {
    format_timestamp(u64::from(number) * DAY_MS).as_str().and_then(|text| text.split('T').next()).into()
}
