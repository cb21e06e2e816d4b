//! Parsers for the options and settings that take a duration in whole seconds.

use std::time::Duration;

use woad_admin_api::duration::parse_duration;

use crate::units::{DAY_SECS, format_duration};

pub(super) fn parse_duration_up_to_hour(text: &str) -> Result<Duration, String> {
    parse_duration_up_to(Duration::from_secs(3600), text)
}

pub(super) fn parse_duration_up_to_week(text: &str) -> Result<Duration, String> {
    parse_duration_up_to(Duration::from_secs(7 * DAY_SECS), text)
}

/// Parses a duration of whole seconds that is no longer than `max`.
pub(super) fn parse_duration_up_to(max: Duration, text: &str) -> Result<Duration, String> {
    let time = parse_whole_seconds(text)?;
    let format_limit = || format_duration(max.as_secs()).unwrap_or_default();
    if time > max { Err(format!("must be at most {}", format_limit())) } else { Ok(time) }
}

/// Parses a duration of whole seconds, at least one.
pub(super) fn parse_whole_seconds(text: &str) -> Result<Duration, String> {
    let time = parse_duration(text)?;
    if time.as_secs() == 0 || time.subsec_nanos() != 0 {
        return Err("must be a whole number of seconds, at least 1".to_owned());
    }
    Ok(time)
}
