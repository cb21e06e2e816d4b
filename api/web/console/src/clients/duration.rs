//! Parses and formats durations as users type them.

/// The time units, by the prefix of their name in any supported language. Longer prefixes come first.
const UNITS: [(&str, u32); 14] = [
    ("mo", 30 * DAY),
    ("me", 30 * DAY),
    ("sem", 7 * DAY),
    ("set", 7 * DAY),
    ("st", HOUR),
    ("s", 1),
    ("m", MINUTE),
    ("h", HOUR),
    ("o", HOUR),
    ("d", DAY),
    ("t", DAY),
    ("j", DAY),
    ("g", DAY),
    ("w", 7 * DAY),
];
const MINUTE: u32 = 60;
const HOUR: u32 = 60 * MINUTE;
const DAY: u32 = 24 * HOUR;

/// Parses a duration such as "1h", "30 days" or "2 Stunden" into seconds. Empty text yields zero, which means the
/// default.
pub(crate) fn parse_duration(text: &str) -> Option<u32> {
    let text = text.trim().to_lowercase();
    if text.is_empty() {
        return Some(0);
    }
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit())?);
    let unit = unit.trim();
    let (_, length) = UNITS.into_iter().find(|(prefix, _)| unit.starts_with(prefix))?;
    number.parse::<u32>().ok()?.checked_mul(length)
}

/// Formats a duration in the largest unit that divides it evenly. Returns an empty string for zero.
pub(crate) fn format_duration(seconds: u32) -> String {
    let largest_unit = [(DAY, 'd'), (HOUR, 'h'), (MINUTE, 'm'), (1, 's')]
        .into_iter()
        .find(|(length, _)| seconds.is_multiple_of(*length));
    match largest_unit {
        Some((length, unit)) if seconds != 0 => format!("{}{unit}", seconds / length),
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_parsed_and_formatted() {
        for (entered_text, expected, formatted) in [
            ("1h", 3600, "1h"),
            ("90 min", 5400, "90m"),
            ("30 Tage", 2_592_000, "30d"),
            ("2 Stunden", 7200, "2h"),
            ("24 heures", 86_400, "1d"),
            ("3 giorni", 259_200, "3d"),
            ("2 semaines", 1_209_600, "14d"),
            ("1 mese", 2_592_000, "30d"),
            ("", 0, ""),
            ("0s", 0, ""),
        ] {
            assert_eq!(
                (parse_duration(entered_text), format_duration(expected).as_str()),
                (Some(expected), formatted),
                "{entered_text}"
            );
        }
        for bad in ["soon", "5", "-1h", "99999999999d", "1 x"] {
            assert_eq!(parse_duration(bad), None, "{bad}");
        }
    }
}
