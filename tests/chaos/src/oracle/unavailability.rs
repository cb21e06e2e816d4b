//! Measures how long no write was acknowledged.

use std::time::{Duration, Instant};

/// Returns the longest gap between consecutive acknowledgements. The start and end of the window count as
/// acknowledgements.
pub(crate) fn longest_gap(acknowledged: &[Instant], from: Instant, to: Instant) -> Duration {
    let mut timestamps: Vec<Instant> =
        acknowledged.iter().copied().filter(|acknowledged_at| (from..to).contains(acknowledged_at)).collect();
    timestamps.push(to);
    timestamps.sort_unstable();
    let mut last = from;
    let mut longest = Duration::ZERO;
    for timestamp in timestamps {
        longest = longest.max(timestamp.saturating_duration_since(last));
        last = timestamp;
    }
    longest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn longest_gap_includes_the_window_boundaries() {
        let zero = Instant::now();
        let instant_at = |ms| zero + Duration::from_millis(ms);
        let longest_gap_ms = |timestamps: &[u64]| {
            longest_gap(&timestamps.iter().map(|ms| instant_at(*ms)).collect::<Vec<_>>(), zero, instant_at(100))
                .as_millis()
        };
        assert_eq!(longest_gap_ms(&[]), 100);
        assert_eq!(longest_gap_ms(&[30, 40, 95]), 55);
        assert_eq!(longest_gap_ms(&[10]), 90);
    }
}
