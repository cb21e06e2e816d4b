//! Formats durations, timestamps and sizes for display.

use jiff::fmt::friendly::{Designator, Direction, Spacing, SpanPrinter};
use jiff::tz::TimeZone;
use jiff::{Span, SpanRound, Timestamp, Unit};

/// One day in milliseconds.
pub(crate) const DAY_MS: u64 = 86_400_000;
/// One day in seconds.
pub(crate) const DAY_SECS: u64 = DAY_MS / 1000;

const PRINTER: SpanPrinter = SpanPrinter::new()
    .designator(Designator::Verbose)
    .spacing(Spacing::BetweenUnitsAndDesignators)
    .direction(Direction::Suffix);

/// Formats a duration, such as `1 hour 30 minutes`. Returns `None` if it is out of range.
pub(crate) fn format_duration(seconds: u64) -> Option<String> {
    let span = Span::new().try_seconds(i64::try_from(seconds).ok()?).ok()?;
    let span = span.round(SpanRound::new().largest(Unit::Day).days_are_24_hours()).ok()?;
    Some(PRINTER.span_to_string(&span).replace(", ", " "))
}

/// Formats a timestamp, given in ms since 1970, in this machine's time zone: `2026-12-18 02:23:45+01:00`. Commands
/// accept this format as input too.
pub(crate) fn format_timestamp(ms: u64) -> Option<String> {
    format_timestamp_in(ms, &TimeZone::system())
}

fn format_timestamp_in(ms: u64, zone: &TimeZone) -> Option<String> {
    let timestamp = Timestamp::from_millisecond(i64::try_from(ms).ok()?).ok()?;
    Some(timestamp.to_zoned_datetime(zone.clone()).strftime("%Y-%m-%d %H:%M:%S%:z").to_string())
}

/// Formats a timestamp relative to now: `3 minutes ago`, `in 2 hours`.
pub(crate) fn format_relative_time(ms: u64) -> Option<String> {
    format_offset(Timestamp::now().as_millisecond(), i64::try_from(ms).ok()?)
}

fn format_offset(now_ms: i64, timestamp_ms: i64) -> Option<String> {
    let seconds = timestamp_ms.checked_sub(now_ms)? / 1000;
    let span = match seconds.unsigned_abs() {
        0 => return Some("now".to_owned()),
        1..60 => Span::new().try_seconds(seconds),
        60..3600 => Span::new().try_minutes(seconds / 60),
        3600..172_800 => Span::new().try_hours(seconds / 3600),
        _ => Span::new().try_days(seconds / DAY_SECS.cast_signed()),
    };
    let text = PRINTER.span_to_string(&span.ok()?);
    Some(if seconds > 0 { format!("in {text}") } else { text })
}

/// Formats a count with its noun, which must have a regular plural: `1 user`, `2 users`.
pub(crate) fn pluralise(count: impl std::fmt::Display, noun: &str) -> String {
    let count = count.to_string();
    let suffix = if count == "1" { "" } else { "s" };
    format!("{count} {noun}{suffix}")
}

/// Formats a size in binary units, such as `75.8 GiB`.
pub(crate) fn format_bytes(count: u64) -> String {
    let units = ["KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
    let Some((unit, name)) = (1_u32..).zip(units).take_while(|(power, _)| count >> (10 * power) > 0).last() else {
        return format!("{count} bytes");
    };
    let tenths = u128::from(count) * 10 / (1_u128 << (10 * unit));
    format!("{}.{} {name}", tenths / 10, tenths % 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_are_formatted_with_units() {
        for (seconds, text) in [
            (0, "0 seconds"),
            (1, "1 second"),
            (600, "10 minutes"),
            (5400, "1 hour 30 minutes"),
            (43_200, "12 hours"),
            (2_592_000, "30 days"),
        ] {
            assert_eq!(format_duration(seconds).as_deref(), Some(text));
        }
        assert_eq!(format_duration(u64::MAX), None);
        for (count, text) in [
            (0, "0 bytes"),
            (1023, "1023 bytes"),
            (1024, "1.0 KiB"),
            (81_449_381_888, "75.8 GiB"),
            (u64::MAX, "15.9 EiB"),
        ] {
            assert_eq!(format_bytes(count), text);
        }
    }

    #[test]
    fn timestamps_are_formatted_as_local_or_relative_time() {
        let zone = TimeZone::get("Europe/Zurich").unwrap();
        assert_eq!(format_timestamp_in(1_797_556_225_000, &zone).unwrap(), "2026-12-18 02:10:25+01:00");
        assert_eq!(format_timestamp_in(0, &TimeZone::UTC).unwrap(), "1970-01-01 00:00:00+00:00");
        assert_eq!(format_timestamp(u64::MAX), None);
        for (timestamp_ms, text) in [
            (1_000_000, "now"),
            (970_000, "30 seconds ago"),
            (820_000, "3 minutes ago"),
            (1_000_000 + 7_300_000, "in 2 hours"),
            (1_000_000 + 864_000_000, "in 10 days"),
        ] {
            assert_eq!(format_offset(1_000_000, timestamp_ms).unwrap(), text);
        }
    }
}
