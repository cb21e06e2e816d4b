//! Checks whether a node's wall clock is plausible.

/// 2026-01-01: before this software existed.
const EARLIEST_MS: u64 = 1_767_225_600_000;
/// 2100-01-01: no node built today will still be running then, and ten-year certificates must expire before X.509's
/// short year format ends.
const LATEST_MS: u64 = 4_102_444_800_000;

/// Returns whether a wall clock reading of `now_ms` (milliseconds since the Unix epoch) is plausible. A cluster is not
/// created under an implausible clock, because its certificates and its cluster time would start from there.
#[must_use]
pub const fn is_clock_plausible(now_ms: u64) -> bool {
    EARLIEST_MS <= now_ms && now_ms < LATEST_MS
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clocks_before_2026_or_from_2100_are_implausible() {
        for (now, plausible) in [
            (0, false),
            (EARLIEST_MS - 1, false),
            (EARLIEST_MS, true),
            (1_795_000_000_000, true),
            (LATEST_MS, false),
            (u64::MAX, false),
        ] {
            assert_eq!(is_clock_plausible(now), plausible, "{now}");
        }
    }
}
