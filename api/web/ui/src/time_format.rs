//! Formats times in the reader's language. Times are in UTC, because a page without scripts does not know the reader's
//! time zone.

use fluent_bundle::FluentArgs;
use raft_store_core::DAY_SECS;
use time::format_description::well_known::Rfc3339;
use time::{Duration, OffsetDateTime};

use crate::i18n::Lang;
use crate::page;

/// A time for a `<time datetime>` element.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FormattedTime {
    /// The machine-readable time (RFC 3339); empty if the time is out of range.
    pub datetime: String,
    /// The human-readable time.
    pub text: String,
}

/// Formats a cluster time in ms as a date.
#[must_use]
pub fn format_date(lang: Lang, ms: u64) -> FormattedTime {
    format_timestamp(lang, "time-day", ms)
}

/// Formats a past time as "10 minutes ago", or as a date if it is more than 36 hours ago.
#[must_use]
pub fn format_age(lang: Lang, now_ms: u64, ms: u64) -> FormattedTime {
    let date = format_date(lang, ms);
    let text = match now_ms.saturating_sub(ms) / 1000 {
        0..60 => lang.text("overview-just-now"),
        seconds @ 60..=129_600 => lang.with("overview-ago", "duration", format_duration(lang, seconds)),
        _ => return date,
    };
    FormattedTime { text, ..date }
}

/// Formats a cluster time in ms as a day and an abbreviated month: "15 Feb".
#[must_use]
pub fn format_short_date(lang: Lang, ms: u64) -> FormattedTime {
    format_timestamp(lang, "time-short-day", ms)
}

/// Formats an expiry (cluster time in ms) as the last day of validity. The expiry is the first instant that is no
/// longer valid, so an expiry at midnight is shown as the day before.
#[must_use]
pub fn format_expiry_date(lang: Lang, expiry_ms: u64) -> FormattedTime {
    format_date(lang, expiry_ms.saturating_sub(1))
}

/// Formats a cluster time in ms as a date and time, to the minute.
#[must_use]
pub fn format_date_time(lang: Lang, ms: u64) -> FormattedTime {
    format_timestamp(lang, "time-minute", ms)
}

fn format_timestamp(lang: Lang, key: &str, ms: u64) -> FormattedTime {
    let since_epoch = i64::try_from(ms).map_or(Duration::MAX, Duration::milliseconds);
    let Some(timestamp) = OffsetDateTime::UNIX_EPOCH.checked_add(since_epoch) else { return FormattedTime::default() };
    let timestamp = timestamp.replace_millisecond(0).unwrap_or(timestamp);
    let mut args = FluentArgs::new();
    args.set("year", timestamp.year().to_string());
    args.set("month", lang.with("time-month", "month", u8::from(timestamp.month())));
    args.set("number", u8::from(timestamp.month()));
    args.set("day", timestamp.day());
    args.set("time", format!("{:02}:{:02}", timestamp.hour(), timestamp.minute()));
    FormattedTime { datetime: timestamp.format(&Rfc3339).unwrap_or_default(), text: lang.format(key, &args) }
}

/// Formats a duration, rounded up to a suitable unit: "8 seconds", "3 minutes".
#[must_use]
pub fn format_duration(lang: Lang, seconds: u64) -> String {
    const MINUTE: u64 = 60;
    const HOUR: u64 = 60 * MINUTE;
    let (key, unit) = match seconds {
        0..=90 => ("duration-seconds", 1),
        91..=5400 => ("duration-minutes", MINUTE),
        5401..=129_600 => ("duration-hours", HOUR),
        _ => ("duration-days", DAY_SECS),
    };
    lang.with(key, "count", seconds.div_ceil(unit))
}

/// Returns the message shown after too many attempts.
#[must_use]
pub fn try_later_message(lang: Lang, retry_after: std::time::Duration) -> String {
    lang.with("common-try-later", "duration", format_duration(lang, page::retry_after_seconds(retry_after)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_formatted_in_the_readers_language() {
        let timestamp = 1_700_000_000_123;
        let expected =
            |text: &str| FormattedTime { datetime: "2023-11-14T22:13:20Z".to_owned(), text: text.to_owned() };
        assert_eq!(format_date_time(Lang::En, timestamp), expected("14 November 2023, 22:13 UTC"));
        assert_eq!(format_date(Lang::De, timestamp), expected("14. November 2023"));
        assert_eq!(format_date_time(Lang::De, 1_772_600_700_000).text, "4. März 2026, 05:05 Uhr (UTC)");
        assert_eq!(format_date_time(Lang::Fr, 1_772_600_700_000).text, "4 mars 2026 à 05:05 UTC");
        let first = 1_772_323_200_000;
        assert_eq!(
            (format_date(Lang::Fr, first).text.as_str(), format_date(Lang::It, first).text.as_str()),
            ("1er mars 2026", "1º marzo 2026")
        );
        assert_eq!(format_date(Lang::En, u64::MAX), FormattedTime::default());
    }

    #[test]
    fn durations_are_formatted_in_a_suitable_unit() {
        for (seconds, english, german) in [
            (1, "1 second", "1 Sekunde"),
            (8, "8 seconds", "8 Sekunden"),
            (91, "2 minutes", "2 Minuten"),
            (3600, "60 minutes", "60 Minuten"),
            (5401, "2 hours", "2 Stunden"),
            (200_000, "3 days", "3 Tagen"),
        ] {
            assert_eq!(
                (format_duration(Lang::En, seconds).as_str(), format_duration(Lang::De, seconds).as_str()),
                (english, german)
            );
        }
    }
}
