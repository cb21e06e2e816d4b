//! Parses and formats end times, which users enter as the last valid day.

use time::macros::format_description;
use time::{Date, Month, OffsetDateTime, Time};

/// Parses a date such as `2027-01-31`, `31.1.2027` or `31/01/2027` and returns the end of that day, in cluster time in
/// ms. Returns `None` if the text is not a date.
#[must_use]
pub fn parse_end_of_day(text: &str) -> Option<u64> {
    let parts: Vec<&str> = text.split(['-', '.', '/']).map(str::trim).collect();
    let [first, month, last] = parts.as_slice() else { return None };
    let (year, day) = if first.len() == 4 { (first, last) } else { (last, first) };
    if year.len() != 4 {
        return None;
    }
    let month = Month::try_from(month.parse::<u8>().ok()?).ok()?;
    let day = Date::from_calendar_date(year.parse().ok()?, month, day.parse().ok()?).ok()?;
    let end = day.next_day()?.with_time(Time::MIDNIGHT).assume_utc();
    u64::try_from(end.unix_timestamp_nanos() / 1_000_000).ok()
}

/// Formats the last day before an expiry time (cluster time in ms) as users enter it: `2027-01-31`. Zero means no
/// expiry and gives an empty string.
#[must_use]
pub fn format_last_day(expiry_ms: u64) -> String {
    let last = expiry_ms.checked_sub(1).and_then(|ms| i64::try_from(ms / 1000).ok());
    let last = last.and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    last.and_then(|timestamp| timestamp.format(format_description!("[year]-[month]-[day]")).ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_parsed_in_common_formats() {
        for text in ["2027-01-31", "31.1.2027", "31. 01. 2027", "31/01/2027"] {
            assert_eq!(parse_end_of_day(text), Some(1_801_440_000_000), "{text}");
        }
        assert_eq!((format_last_day(1_801_440_000_000), format_last_day(0)), ("2027-01-31".to_owned(), String::new()));
        for text in ["", "tomorrow", "2027-02-30", "31.1.27", "2027-01", "1-2-3-2027"] {
            assert_eq!(parse_end_of_day(text), None, "{text}");
        }
    }
}
