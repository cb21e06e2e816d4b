//! Formats durations and sizes for the value column.

use std::time::Duration;

use raft_store_core::DAY_SECS;

/// Formats a duration in the largest unit of which it is a whole number, such as `90 s`, `1 min` or `180 days`.
pub(super) fn format_duration(duration: Duration) -> String {
    if duration.subsec_nanos() != 0 {
        return format!("{} s", duration.as_secs_f64());
    }
    match duration.as_secs() {
        DAY_SECS => "1 day".to_owned(),
        seconds => format_in_largest_unit(seconds, &[(DAY_SECS, "days"), (3600, "h"), (60, "min")], "s"),
    }
}

pub(super) fn format_millis(millis: u64) -> String {
    format_duration(Duration::from_millis(millis))
}

pub(super) fn format_bytes(bytes: usize) -> String {
    format_in_largest_unit(bytes as u64, &[(1024 * 1024, "MiB"), (1024, "KiB")], "bytes")
}

/// Formats an amount in the first of `units` that divides it, or else in `base_unit`.
fn format_in_largest_unit(amount: u64, units: &[(u64, &str)], base_unit: &str) -> String {
    match units.iter().find(|(size, _)| amount.is_multiple_of(*size)) {
        Some((size, unit)) => format!("{} {unit}", amount / *size),
        None => format!("{amount} {base_unit}"),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn values_are_formatted_in_the_largest_whole_unit() {
        let durations = [1500, 90_000, 60_000, 43_200_000, 86_400_000, 180 * 86_400_000].map(super::format_millis);
        assert_eq!(durations, ["1.5 s", "90 s", "1 min", "12 h", "1 day", "180 days"]);
        assert_eq!([1000, 65_536, 1_048_576].map(super::format_bytes), ["1000 bytes", "64 KiB", "1 MiB"]);
    }
}
