//! Parses dates as spreadsheets write them.

/// The order of day and month in dates that end with the year.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Order {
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
pub(super) fn normal(text: &str, order: Option<Order>) -> Result<String, String> {
    let (day, time) = text.split_at(text.find([' ', 'T']).unwrap_or(text.len()));
    let parts: Vec<&str> = day.split(['.', '/', '-']).collect();
    let numbers: Option<Vec<u16>> = parts.iter().map(|part| part.parse().ok()).collect();
    let (Some(&[first, second, third]), [start, _, end]) = (numbers.as_deref(), parts.as_slice()) else {
        return Ok(text.to_owned());
    };
    let (year, month, day) = match order {
        _ if start.len() == 4 => (first, second, third),
        _ if end.len() != 4 => return Err(format!("the year of {day} needs four digits")),
        Some(Order::Mdy) => (third, first, second),
        Some(Order::Dmy) => (third, second, first),
        None if day.contains('.') || first > 12 || first == second => (third, second, first),
        None if second > 12 => (third, first, second),
        None => return Err(format!("{day} is ambiguous: pass --dates dmy or --dates mdy")),
    };
    Ok(format!("{year:04}-{month:02}-{day:02}{time}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_is_read_in_one_way_or_not_at_all() {
        for text in ["2027-03-14", "2027/3/14", "14.3.2027", "14/03/2027", "3/14/2027", "14-03-2027"] {
            assert_eq!(normal(text, None).as_deref(), Ok("2027-03-14"), "{text}");
        }
        assert_eq!(normal("01/02/2027 12:00", Some(Order::Mdy)).as_deref(), Ok("2027-01-02 12:00"));
        assert_eq!(normal("2027-01-31T12:00:00+01:00", None).as_deref(), Ok("2027-01-31T12:00:00+01:00"));
        assert!(normal("01/02/2027", None).unwrap_err().contains("--dates"));
        assert!(normal("1.2.27", None).unwrap_err().contains("four digits"));
    }
}
