//! Parses dates as spreadsheets write them.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

/// The order of day and month in dates that end with the year.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum DateOrder {
    /// Day first: 31/12/2027.
    Dmy,
    /// Month first: 12/31/2027.
    Mdy,
}

/// Rewrites a leading date as `2027-12-31`, keeping any time that follows it. Text that does not start with a date is
/// returned unchanged.
///
/// # Errors
/// When the date is ambiguous, or its year has two digits.
pub fn normalise(text: &str, order: Option<DateOrder>) -> Result<String, String> {
    let (day, time) = text.split_at(text.find([' ', 'T']).unwrap_or(text.len()));
    let parts: Vec<&str> = day.split(['.', '/', '-']).collect();
    let numbers: Option<Vec<u16>> = parts.iter().map(|part| part.parse().ok()).collect();
    let (Some(&[first, second, third]), [start, _, end]) = (numbers.as_deref(), parts.as_slice()) else {
        return Ok(text.to_owned());
    };
    let (year, month, day) = match order {
        _ if start.len() == 4 => (first, second, third),
        _ if end.len() != 4 => return Err(format!("the year of {day} needs four digits")),
        Some(DateOrder::Mdy) => (third, first, second),
        Some(DateOrder::Dmy) => (third, second, first),
        None if day.contains('.') || first > 12 || first == second => (third, second, first),
        None if second > 12 => (third, first, second),
        None => return Err(format!("{day} is ambiguous: pass --dates dmy or --dates mdy")),
    };
    Ok(format!("{year:04}-{month:02}-{day:02}{}", to_24_hours(time).as_deref().unwrap_or(time)))
}

/// Returns whether a text starts with a date, in any order.
pub(crate) fn is_date(text: &str) -> bool {
    let day = text.split([' ', 'T']).next().unwrap_or_default();
    let parts = day.split(['.', '/', '-']);
    parts.clone().count() == 3 && parts.clone().all(|part| part.len() <= 4 && part.parse::<u16>().is_ok())
}

/// Converts a time in Active Directory's format, 100 ns since 1601, to RFC 3339. Returns an empty text for "never", and
/// `None` for any other format.
pub(crate) fn convert_file_time(text: &str) -> Option<String> {
    const UNIX_EPOCH_SECONDS: i64 = 11_644_473_600;
    const NEVER: [i64; 2] = [0, i64::MAX];
    let ticks = text.parse::<i64>().ok()?;
    if NEVER.contains(&ticks) {
        return Some(String::new());
    }
    let seconds = Some(ticks / 10_000_000 - UNIX_EPOCH_SECONDS).filter(|seconds| *seconds > 0)?;
    OffsetDateTime::from_unix_timestamp(seconds).ok()?.format(&Rfc3339).ok()
}

/// Rewrites a time such as ` 1:25:31 PM` as ` 13:25:31`. Returns `None` for any other form.
fn to_24_hours(time: &str) -> Option<String> {
    let (clock, half) = time.trim().split_once(char::is_whitespace)?;
    let (hour, rest) = clock.split_once(':')?;
    let hour = hour.parse::<usize>().ok().filter(|hour| (1..=12).contains(hour))?;
    let halves = ["AM", "PM"].iter().position(|name| name.eq_ignore_ascii_case(half))?;
    Some(format!(" {:02}:{rest}", hour % 12 + 12 * halves))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn date_is_parsed_only_if_unambiguous() {
        for text in ["2027-03-14", "2027/3/14", "14.3.2027", "14/03/2027", "3/14/2027", "14-03-2027"] {
            assert_eq!(normalise(text, None).as_deref(), Ok("2027-03-14"), "{text}");
        }
        assert_eq!(normalise("01/02/2027 12:00", Some(DateOrder::Mdy)).as_deref(), Ok("2027-01-02 12:00"));
        assert_eq!(normalise("2027-01-31T12:00:00+01:00", None).as_deref(), Ok("2027-01-31T12:00:00+01:00"));
        for (time, expected) in [("12:00:00 AM", "00:00:00"), ("12:30 pm", "12:30"), ("1:25:31\u{202f}PM", "13:25:31")]
        {
            assert_eq!(normalise(&format!("8/19/2027 {time}"), None), Ok(format!("2027-08-19 {expected}")));
        }
        assert!(normalise("01/02/2027", None).unwrap_err().contains("--dates"));
        assert!(normalise("1.2.27", None).unwrap_err().contains("four digits"));
    }
}
