//! Parses dates and times on the command line.

use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};

use crate::units;

/// A timestamp in milliseconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Moment(pub(crate) u64);

/// An end time, or none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    At(Moment),
    Never,
}

/// Parses a timestamp in RFC 3339 or in this program's output format. Without an offset, it is in this machine's time
/// zone.
pub(crate) fn moment(text: &str) -> Result<Moment, String> {
    let wrong = || {
        "expected a date such as 2027-01-31, or a time such as \"2027-01-31 12:00\" (local) or 2027-01-31T12:00:00Z"
            .to_owned()
    };
    let text = text.trim();
    // A date without a time is left to `start` and `end`, because it could mean the beginning or the end of that day.
    let local =
        || DateTime::strptime("%Y-%m-%d %H:%M", text).ok().or_else(|| text.parse().ok().filter(|_| text.contains(':')));
    let read = text.parse::<Timestamp>().ok();
    let read =
        read.or_else(|| Some(local()?.to_zoned_datetime(TimeZone::system()).ok()?.timestamp())).ok_or_else(wrong)?;
    // Zero means "not set" in stored records.
    u64::try_from(read.as_millisecond()).ok().filter(|millis| *millis > 0).map(Moment).ok_or_else(wrong)
}

/// Parses a start time. A date means the beginning of that day, in this machine's time zone.
pub(crate) fn start(text: &str) -> Result<Moment, String> {
    in_day(text, Some).map_or_else(|| moment(text), of)
}

/// Parses an end time. A date includes that whole day.
pub(crate) fn end(text: &str) -> Result<Moment, String> {
    in_day(text, next_day).map_or_else(|| moment(text), of)
}

/// Parses an end time, or `never`.
pub(crate) fn end_or_never(text: &str) -> Result<End, String> {
    if text.trim().eq_ignore_ascii_case("never") { Ok(End::Never) } else { end(text).map(End::At) }
}

/// Parses the start of a time range: a timestamp, a date in this machine's time zone, or a duration ago, such as `2h`.
pub(crate) fn since(text: &str) -> Result<Moment, String> {
    bound(text, Some)
}

/// Parses the end of a time range, in the same formats. A date includes that whole day.
pub(crate) fn until(text: &str) -> Result<Moment, String> {
    bound(text, next_day)
}

fn bound(text: &str, midnight: fn(Date) -> Option<Date>) -> Result<Moment, String> {
    let ago = || Timestamp::now().checked_sub(humantime::parse_duration(text.trim()).ok()?).ok();
    let at = in_day(text, midnight).or_else(ago);
    at.map_or_else(|| moment(text).map_err(|wrong| format!("{wrong}; or a duration ago, such as 2h")), of)
}

fn next_day(day: Date) -> Option<Date> {
    day.checked_add(1.day()).ok()
}

/// Parses a date and returns the beginning of the day that `midnight` selects for it, in this machine's time zone.
/// Returns `None` if the text is not a date.
fn in_day(text: &str, midnight: fn(Date) -> Option<Date>) -> Option<Timestamp> {
    let day = Date::strptime("%Y-%m-%d", text.trim()).ok()?;
    Some(midnight(day)?.to_zoned_datetime(TimeZone::system()).ok()?.timestamp())
}

/// Formats the last second of a date with this machine's offset, for a program that does not accept dates. Returns
/// `None` if the text is not a date.
pub(crate) fn last_second(text: &str) -> Option<String> {
    let next = in_day(text, next_day)?.as_millisecond();
    units::moment(u64::try_from(next).ok()?.checked_sub(1000)?)
}

fn of(at: Timestamp) -> Result<Moment, String> {
    u64::try_from(at.as_millisecond()).map(Moment).map_err(|_| format!("{at} is before 1970"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_has_days_and_reaches_back() {
        const DAY: u64 = 86_400_000;
        let (begins, ends) = (since("2027-01-31").unwrap().0, until("2027-01-31").unwrap().0);
        assert_eq!(ends - begins, DAY);
        assert_eq!(until("2027-01-30"), Ok(Moment(begins)));
        assert_eq!(since("1970-01-01T00:00:01Z"), Ok(Moment(1000)));
        let hour_ago = since("1h").unwrap().0;
        let now = u64::try_from(Timestamp::now().as_millisecond()).unwrap();
        assert!((3_600_000..3_700_000).contains(&(now - hour_ago)));
        for bad in ["", "yesterday", "2027-13-01", "2027-01", "1969-01-01", "12"] {
            assert!(since(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn moments_are_rfc_3339() {
        assert_eq!(moment("1970-01-01T00:00:01.5Z"), Ok(Moment(1500)));
        assert_eq!(moment("1970-01-01T01:00:01+01:00"), Ok(Moment(1000)));
        for bad in ["", "never", "1969-12-31T00:00:00Z", "1970-01-01T00:00:00Z", "12"] {
            assert!(start(bad).is_err() && end(bad).is_err(), "{bad}");
        }
        assert_eq!(end_or_never("never"), Ok(End::Never));
    }

    #[test]
    fn a_day_is_meant_with_all_of_it() {
        assert_eq!(start("2027-01-31"), since("2027-01-31"));
        assert_eq!(end("2027-01-31"), start("2027-02-01"));
        assert_eq!(end_or_never("2027-01-31"), end("2027-01-31").map(End::At));
        let last = last_second("2027-01-31").unwrap();
        assert_eq!(moment(&last).unwrap().0 + 1000, end("2027-01-31").unwrap().0);
        assert_eq!(last_second("17"), None);
    }

    #[test]
    fn what_is_shown_can_be_given() {
        let shown = crate::units::moment(1_801_396_800_000).unwrap();
        assert_eq!(moment(&shown), Ok(Moment(1_801_396_800_000)));
        // Local time: as printed, without the offset.
        let local = shown.get(..16).unwrap();
        assert_eq!(moment(local), Ok(Moment(1_801_396_800_000)), "{local}");
        assert_eq!(moment(&local.replace(' ', "T")), moment(local));
    }
}
