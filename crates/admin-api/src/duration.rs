//! Durations on the command line: `90s`, `30m`, `1h`, `7d`.

use std::time::Duration;

/// Parses a duration. A bare number is in seconds.
///
/// # Errors
/// When the text is not a duration. The message describes the expected format.
pub fn parse_duration(text: &str) -> Result<Duration, String> {
    let text = text.trim();
    if let Ok(seconds) = text.parse() {
        return Ok(Duration::from_secs(seconds));
    }
    humantime::parse_duration(text).map_err(|_| "expected a duration such as 90s, 30m, 1h or 7d".to_owned())
}

/// Parses a duration in whole seconds, for a field that holds seconds.
///
/// # Errors
/// As for [`parse_duration`], and when the duration is too long or not a whole number of seconds.
pub fn parse_seconds(text: &str) -> Result<u32, String> {
    let duration = parse_duration(text)?;
    if duration.subsec_nanos() != 0 {
        return Err("expected a whole number of seconds".to_owned());
    }
    u32::try_from(duration.as_secs()).map_err(|_| "the duration is too long".to_owned())
}

/// Parses a duration for a field that holds milliseconds. A bare number is in milliseconds.
///
/// # Errors
/// As for [`parse_duration`], and when the duration is too long.
pub fn parse_millis(text: &str) -> Result<u64, String> {
    if let Ok(millis) = text.trim().parse() {
        return Ok(millis);
    }
    u64::try_from(parse_duration(text)?.as_millis()).map_err(|_| "the duration is too long".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_accept_units_and_bare_numbers() {
        for (text, expected) in
            [("1h", 3600), ("3600", 3600), ("30m", 1800), ("1h 30m", 5400), ("7d", 604_800), ("0", 0)]
        {
            assert_eq!(parse_seconds(text), Ok(expected), "{text}");
        }
        assert_eq!((parse_millis("10s"), parse_millis("10000")), (Ok(10_000), Ok(10_000)));
        for bad in ["", "h", "1 fortnight", "-1", "500ms", "999y"] {
            assert!(parse_seconds(bad).is_err(), "{bad}");
        }
        assert!(parse_seconds("soon").unwrap_err().contains("1h"));
    }
}
