//! Formats dates for emails.

use time::OffsetDateTime;
use time::macros::format_description;

/// The length of a day in ms.
pub(crate) const DAY_MS: u64 = 86_400_000;

/// Formats the last day before an expiry time (cluster time in ms) as `2027-01-31`. An expiry at midnight is shown as
/// the previous day.
pub(crate) fn last_day(ends_ms: u64) -> String {
    let at = OffsetDateTime::from_unix_timestamp_nanos(i128::from(ends_ms.saturating_sub(1)) * 1_000_000);
    let form = format_description!("[year]-[month]-[day]");
    at.ok().and_then(|at| at.format(form).ok()).unwrap_or_default()
}

/// Formats the last full day before an expiry time, so that a user who is told "until 2027-01-31" has all of that day.
pub(crate) fn last_whole_day(ends_ms: u64) -> String {
    last_day(ends_ms - ends_ms % DAY_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_end_at_midnight_is_that_of_the_day_before() {
        assert_eq!(last_day(1_801_440_000_000), "2027-01-31");
        assert_eq!(last_day(1_801_440_000_001), "2027-02-01");
        assert_eq!([1_801_440_000_000, 1_801_440_000_001].map(last_whole_day), ["2027-01-31"; 2]);
    }
}
