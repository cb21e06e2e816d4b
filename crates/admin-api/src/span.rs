//! Spans of time on the command line: `90s`, `30m`, `1h`, `7d`.

use std::time::Duration;

/// Reads a span of time. A number alone is seconds.
///
/// # Errors
/// What would be right, in words.
pub fn span(text: &str) -> Result<Duration, String> {
    let text = text.trim();
    if let Ok(seconds) = text.parse() {
        return Ok(Duration::from_secs(seconds));
    }
    humantime::parse_duration(text).map_err(|_| "a time such as 90s, 30m, 1h or 7d is needed".to_owned())
}

/// Reads a span of whole seconds, for a field that counts them.
///
/// # Errors
/// As [`span`].
pub fn seconds(text: &str) -> Result<u32, String> {
    let span = span(text)?;
    if span.subsec_nanos() != 0 {
        return Err("whole seconds are needed".to_owned());
    }
    u32::try_from(span.as_secs()).map_err(|_| "longer than any such time may be".to_owned())
}

/// Reads a span for a field that counts milliseconds, which a number alone is here.
///
/// # Errors
/// As [`span`].
pub fn millis(text: &str) -> Result<u64, String> {
    if let Ok(millis) = text.trim().parse() {
        return Ok(millis);
    }
    u64::try_from(span(text)?.as_millis()).map_err(|_| "longer than any such time may be".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_have_units_and_numbers_mean_what_they_meant() {
        for (text, expected) in
            [("1h", 3600), ("3600", 3600), ("30m", 1800), ("1h 30m", 5400), ("7d", 604_800), ("0", 0)]
        {
            assert_eq!(seconds(text), Ok(expected), "{text}");
        }
        assert_eq!((millis("10s"), millis("10000")), (Ok(10_000), Ok(10_000)));
        for bad in ["", "h", "1 fortnight", "-1", "500ms", "999y"] {
            assert!(seconds(bad).is_err(), "{bad}");
        }
        assert!(seconds("soon").unwrap_err().contains("1h"));
    }
}
