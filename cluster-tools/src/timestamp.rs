//! Parses dates and times on the command line.

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};

use crate::units;

/// A timestamp in milliseconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EpochMillis(pub(crate) u64);

/// An end time, or none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EndTime {
    At(EpochMillis),
    Never,
}

/// Parses a timestamp in RFC 3339 or in this program's output format. Without an offset, it is in this machine's time
/// zone.
pub(crate) fn parse_timestamp(text: &str) -> Result<EpochMillis, String> {
    let invalid = || {
        "expected a date such as 2027-01-31, or a time such as \"2027-01-31 12:00\" (local) or 2027-01-31T12:00:00Z"
            .to_owned()
    };
    let text = text.trim();
    // A date without a time is left to `parse_start` and `parse_end`, because it could mean the beginning or the end of
    // that day.
    let parse_local =
        || DateTime::strptime("%Y-%m-%d %H:%M", text).ok().or_else(|| text.parse().ok().filter(|_| text.contains(':')));
    let parsed = text.parse::<Timestamp>().ok();
    let parsed = parsed
        .or_else(|| Some(parse_local()?.to_zoned_datetime(TimeZone::system()).ok()?.timestamp()))
        .ok_or_else(invalid)?;
    // Zero means "not set" in stored records.
    u64::try_from(parsed.as_millisecond()).ok().filter(|millis| *millis > 0).map(EpochMillis).ok_or_else(invalid)
}

/// Parses a start time. A date means the beginning of that day, in this machine's time zone.
pub(crate) fn parse_start(text: &str) -> Result<EpochMillis, String> {
    parse_day_boundary(text, Some).map_or_else(|| parse_timestamp(text), to_epoch_millis)
}

/// Parses an end time. A date includes that whole day.
pub(crate) fn parse_end(text: &str) -> Result<EpochMillis, String> {
    parse_day_boundary(text, next_day).map_or_else(|| parse_timestamp(text), to_epoch_millis)
}

/// Parses an end time, or `never`.
pub(crate) fn parse_end_or_never(text: &str) -> Result<EndTime, String> {
    if text.trim().eq_ignore_ascii_case("never") { Ok(EndTime::Never) } else { parse_end(text).map(EndTime::At) }
}

/// Parses the start of a time range: a timestamp, a date in this machine's time zone, or a duration ago, such as `2h`.
pub(crate) fn parse_since(text: &str) -> Result<EpochMillis, String> {
    parse_range_bound(text, Some)
}

/// Parses the end of a time range, in the same formats. A date includes that whole day.
pub(crate) fn parse_until(text: &str) -> Result<EpochMillis, String> {
    parse_range_bound(text, next_day)
}

fn parse_range_bound(text: &str, pick_day: fn(Date) -> Option<Date>) -> Result<EpochMillis, String> {
    let parse_ago = || Timestamp::now().checked_sub(humantime::parse_duration(text.trim()).ok()?).ok();
    let timestamp = parse_day_boundary(text, pick_day).or_else(parse_ago);
    timestamp.map_or_else(
        || parse_timestamp(text).map_err(|invalid| format!("{invalid}; or a duration ago, such as 2h")),
        to_epoch_millis,
    )
}

fn next_day(day: Date) -> Option<Date> {
    day.checked_add(1.day()).ok()
}

/// Parses a date and returns the beginning of the day that `pick_day` selects for it, in this machine's time zone.
/// Returns `None` if the text is not a date.
fn parse_day_boundary(text: &str, pick_day: fn(Date) -> Option<Date>) -> Option<Timestamp> {
    let day = Date::strptime("%Y-%m-%d", text.trim()).ok()?;
    Some(pick_day(day)?.to_zoned_datetime(TimeZone::system()).ok()?.timestamp())
}

/// Formats the last second of a date with this machine's offset, for a program that does not accept dates. Returns
/// `None` if the text is not a date.
pub(crate) fn format_end_of_day(text: &str) -> Option<String> {
    let next = parse_day_boundary(text, next_day)?.as_millisecond();
    units::format_timestamp(u64::try_from(next).ok()?.checked_sub(1000)?)
}

fn to_epoch_millis(timestamp: Timestamp) -> Result<EpochMillis, String> {
    u64::try_from(timestamp.as_millisecond()).map(EpochMillis).map_err(|_| format!("{timestamp} is before 1970"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn range_bounds_accept_dates_and_durations_ago() {
        let day_start = parse_since("2027-01-31").unwrap().0;
        let ends = parse_until("2027-01-31").unwrap().0;
        assert_eq!(ends - day_start, units::DAY_MS);
        assert_eq!(parse_until("2027-01-30"), Ok(EpochMillis(day_start)));
        assert_eq!(parse_since("1970-01-01T00:00:01Z"), Ok(EpochMillis(1000)));
        let hour_ago = parse_since("1h").unwrap().0;
        let now = u64::try_from(Timestamp::now().as_millisecond()).unwrap();
        assert!((3_600_000..3_700_000).contains(&(now - hour_ago)));
        for bad in ["", "yesterday", "2027-13-01", "2027-01", "1969-01-01", "12"] {
            assert!(parse_since(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn timestamps_are_rfc_3339() {
        assert_eq!(parse_timestamp("1970-01-01T00:00:01.5Z"), Ok(EpochMillis(1500)));
        assert_eq!(parse_timestamp("1970-01-01T01:00:01+01:00"), Ok(EpochMillis(1000)));
        for bad in ["", "never", "1969-12-31T00:00:00Z", "1970-01-01T00:00:00Z", "12"] {
            assert!(parse_start(bad).is_err() && parse_end(bad).is_err(), "{bad}");
        }
        assert_eq!(parse_end_or_never("never"), Ok(EndTime::Never));
    }

    #[test]
    fn end_time_includes_the_whole_day() {
        assert_eq!(parse_start("2027-01-31"), parse_since("2027-01-31"));
        assert_eq!(parse_end("2027-01-31"), parse_start("2027-02-01"));
        assert_eq!(parse_end_or_never("2027-01-31"), parse_end("2027-01-31").map(EndTime::At));
        let last = format_end_of_day("2027-01-31").unwrap();
        assert_eq!(parse_timestamp(&last).unwrap().0 + 1000, parse_end("2027-01-31").unwrap().0);
        assert_eq!(format_end_of_day("17"), None);
    }

    #[test]
    fn printed_timestamps_can_be_parsed() {
        let printed = crate::units::format_timestamp(1_801_396_800_000).unwrap();
        assert_eq!(parse_timestamp(&printed), Ok(EpochMillis(1_801_396_800_000)));
        // Local time: as printed, without the offset.
        let local = printed.get(..16).unwrap();
        assert_eq!(parse_timestamp(local), Ok(EpochMillis(1_801_396_800_000)), "{local}");
        assert_eq!(parse_timestamp(&local.replace(' ', "T")), parse_timestamp(local));
    }
}
