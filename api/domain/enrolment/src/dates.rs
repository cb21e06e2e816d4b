//! Formats dates for emails.

use raft_store_core::DAY_MS;
use time::OffsetDateTime;
use time::format_description::BorrowedFormatItem;
use time::macros::format_description;

/// Formats the last day before an expiry time (cluster time in ms) as `2027-01-31`. An expiry at midnight is shown as
/// the previous day.
pub(crate) fn format_last_day(expiry_ms: u64) -> String {
    format_utc(expiry_ms.saturating_sub(1), format_description!("[year]-[month]-[day]"))
}

/// Formats the last full day before an expiry time, so that a user who is told "until 2027-01-31" has all of that day.
pub(crate) fn format_last_full_day(expiry_ms: u64) -> String {
    format_last_day(expiry_ms - expiry_ms % DAY_MS)
}

/// Formats a time (cluster time in ms) as `2027-01-31 09:28 UTC`.
pub(crate) fn format_time(time_ms: u64) -> String {
    format_utc(time_ms, format_description!("[year]-[month]-[day] [hour]:[minute] UTC"))
}

fn format_utc(time_ms: u64, format: &[BorrowedFormatItem<'_>]) -> String {
    let timestamp = OffsetDateTime::from_unix_timestamp_nanos(i128::from(time_ms) * 1_000_000);
    timestamp.ok().and_then(|timestamp| timestamp.format(format).ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expiry_at_midnight_is_shown_as_the_previous_day() {
        assert_eq!(format_last_day(1_801_440_000_000), "2027-01-31");
        assert_eq!(format_last_day(1_801_440_000_001), "2027-02-01");
        assert_eq!([1_801_440_000_000, 1_801_440_000_001].map(format_last_full_day), ["2027-01-31"; 2]);
    }
}
