//! Parses the point to which a cluster is restored.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use time::macros::format_description;

/// The point at which the restored state ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RestorePoint {
    /// After this log entry.
    Index(u64),
    /// At this cluster time, inclusive, in ms since the Unix epoch.
    Time(u64),
}

/// Formats milliseconds since the Unix epoch as a UTC time, to the second.
pub(super) fn format_utc(ms: u64) -> String {
    let format = format_description!("[year]-[month]-[day] [hour]:[minute]:[second]Z");
    let date_time = i64::try_from(ms / 1000).ok().and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    date_time.and_then(|date_time| date_time.format(format).ok()).unwrap_or_else(|| format!("{ms} ms after 1970"))
}

/// Parses a log index, or a time with its UTC offset. Without an offset, the time would differ from machine to machine.
pub(super) fn parse_restore_point(text: &str) -> Result<RestorePoint, String> {
    let text = text.trim();
    if let Ok(index) = text.parse() {
        return Ok(RestorePoint::Index(index));
    }
    // Accept common variants: a space instead of the `T`, an optional space before the offset, and any letter case.
    let mut normalized = text.to_ascii_uppercase().replacen(" UTC", "Z", 1).replacen(' ', "T", 1).replace(' ', "");
    let after_day = normalized.get(10..).unwrap_or_default();
    if !after_day.contains(['Z', '+', '-']) {
        let example = "such as \"2026-12-18 10:00:04+01:00\", or with Z for UTC";
        return Err(format!("the time zone is missing: expected a time {example}, or the index of a log entry"));
    }
    // Accept a time without seconds, and an offset without its colon or minutes.
    if let Some(zone_start) = after_day.find(['Z', '+', '-']).map(|zone_start| zone_start + 10) {
        let (local_time, offset) = normalized.split_at(zone_start);
        let local_time =
            if local_time.matches(':').count() == 1 { format!("{local_time}:00") } else { local_time.to_owned() };
        let offset = match offset.len() {
            3 => format!("{offset}:00"),
            5 if !offset.contains(':') => format!("{}:{}", &offset[..3], &offset[3..]),
            _ => offset.to_owned(),
        };
        normalized = local_time + &offset;
    }
    let date_time = OffsetDateTime::parse(&normalized, &Rfc3339);
    let ms = date_time.ok().and_then(|date_time| u64::try_from(date_time.unix_timestamp_nanos() / 1_000_000).ok());
    // A time in whole seconds includes everything that happened during that second.
    let is_whole_second = !normalized.contains('.');
    let ms = ms.map(|ms| if is_whole_second { ms + 999 } else { ms });
    ms.map(RestorePoint::Time)
        .ok_or_else(|| "expected a time such as 2026-12-18T10:00:04Z, or the index of a log entry".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_requires_a_zone_and_accepts_equivalent_formats() {
        let expected = Ok(RestorePoint::Time(1_797_555_604_999));
        for text in [
            "2026-12-18T01:00:04Z",
            "2026-12-18 10:00:04+09:00",
            "2026-12-18 10:00:04 +0900",
            "2026-12-18t10:00:04+09",
            " 2026-12-18 01:00:04z ",
            "2026-12-18 01:00:04 UTC",
        ] {
            assert_eq!(parse_restore_point(text), expected, "{text}");
        }
        assert_eq!(parse_restore_point("2026-12-18 01:00Z"), Ok(RestorePoint::Time(1_797_555_600_999)));
        assert_eq!(parse_restore_point("2026-12-18T01:00:04.250Z"), Ok(RestorePoint::Time(1_797_555_604_250)));
        assert_eq!(parse_restore_point("17592186044416"), Ok(RestorePoint::Index(1 << 44)));
        assert!(parse_restore_point("2026-12-18 10:00:04").unwrap_err().contains("time zone"));
        for wrong in
            ["", "yesterday", "2026-12-18", "2026-13-18T01:00:04Z", "-1", "2026-12-18Z", "é+", "2026-12-18T01:00:04+é"]
        {
            assert!(parse_restore_point(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn time_is_formatted_in_utc() {
        assert_eq!(format_utc(1_797_555_604_250), "2026-12-18 01:00:04Z");
    }
}
