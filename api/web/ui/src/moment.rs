//! Formats times in the reader's language. Times are in UTC, because a page without scripts does not know the reader's
//! time zone.

use fluent_bundle::FluentArgs;
use time::format_description::well_known::Rfc3339;
use time::{Duration, OffsetDateTime};

use crate::page;
use crate::text::Lang;

/// A time for a `<time datetime>` element.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Moment {
    /// The machine-readable time (RFC 3339); empty if the time is out of range.
    pub datetime: String,
    /// The human-readable time.
    pub words: String,
}

/// Formats a cluster time in ms as a date.
#[must_use]
pub fn day(lang: Lang, ms: u64) -> Moment {
    written(lang, "moment-day", ms)
}

/// Formats a cluster time in ms as a date and time, to the minute.
#[must_use]
pub fn minute(lang: Lang, ms: u64) -> Moment {
    written(lang, "moment-minute", ms)
}

fn written(lang: Lang, key: &str, ms: u64) -> Moment {
    let since = i64::try_from(ms).map_or(Duration::MAX, Duration::milliseconds);
    let Some(at) = OffsetDateTime::UNIX_EPOCH.checked_add(since) else { return Moment::default() };
    let at = at.replace_millisecond(0).unwrap_or(at);
    let mut args = FluentArgs::new();
    args.set("year", at.year().to_string());
    args.set("month", lang.with("moment-month", "month", u8::from(at.month())));
    args.set("day", at.day());
    args.set("time", format!("{:02}:{:02}", at.hour(), at.minute()));
    Moment { datetime: at.format(&Rfc3339).unwrap_or_default(), words: lang.format(key, &args) }
}

/// Formats a duration, rounded up to a suitable unit: "8 seconds", "3 minutes".
#[must_use]
pub fn span(lang: Lang, seconds: u64) -> String {
    const MINUTE: u64 = 60;
    const HOUR: u64 = 60 * MINUTE;
    const DAY: u64 = 24 * HOUR;
    let (key, unit) = match seconds {
        0..=90 => ("span-seconds", 1),
        91..=5400 => ("span-minutes", MINUTE),
        5401..=129_600 => ("span-hours", HOUR),
        _ => ("span-days", DAY),
    };
    lang.with(key, "count", seconds.div_ceil(unit))
}

/// Returns the message shown after too many attempts.
#[must_use]
pub fn try_later(lang: Lang, retry_after: std::time::Duration) -> String {
    lang.with("shell-try-later", "span", span(lang, page::seconds(retry_after)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_written_as_the_reader_does() {
        let at = 1_700_000_000_123;
        let expected = |words: &str| Moment { datetime: "2023-11-14T22:13:20Z".to_owned(), words: words.to_owned() };
        assert_eq!(minute(Lang::En, at), expected("14 November 2023, 22:13 UTC"));
        assert_eq!(day(Lang::De, at), expected("14. November 2023"));
        assert_eq!(minute(Lang::De, 1_772_600_700_000).words, "4. März 2026, 05:05 Uhr (UTC)");
        assert_eq!(minute(Lang::Fr, 1_772_600_700_000).words, "4 mars 2026 à 05:05 UTC");
        let first = 1_772_323_200_000;
        assert_eq!(
            (day(Lang::Fr, first).words.as_str(), day(Lang::It, first).words.as_str()),
            ("1er mars 2026", "1º marzo 2026")
        );
        assert_eq!(day(Lang::En, u64::MAX), Moment::default());
    }

    #[test]
    fn spans_are_said_in_their_unit() {
        for (seconds, english, german) in [
            (1, "1 second", "1 Sekunde"),
            (8, "8 seconds", "8 Sekunden"),
            (91, "2 minutes", "2 Minuten"),
            (3600, "60 minutes", "60 Minuten"),
            (5401, "2 hours", "2 Stunden"),
            (200_000, "3 days", "3 Tagen"),
        ] {
            assert_eq!((span(Lang::En, seconds).as_str(), span(Lang::De, seconds).as_str()), (english, german));
        }
    }
}
