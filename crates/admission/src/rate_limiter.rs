//! Cluster-wide rate limiting: counts each caller's requests in the last minute across all nodes.
//!
//! Each node counts the requests it receives and periodically learns the other nodes' counts
//! ([`RateLimiter::export_counts`], [`RateLimiter::merge_counts`]). Requests that reach other nodes between two
//! exchanges are not seen immediately, but they count as soon as they are reported, so a caller cannot exploit the
//! delay for long.

use std::collections::HashMap;
use std::fmt::Write as _;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;

/// Maximum number of keys that are tracked.
pub const MAX_RATE_KEYS: usize = 65_536;
/// Maximum number of keys that a node shares with the others. It shares those with the most requests.
const MAX_SHARED_KEYS: usize = 2_000;
const MINUTE_MS: u64 = 60_000;

/// The key under which requests are counted. It is identical on every node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RateKey(pub u128);

/// Request counts for one wall-clock minute and for the minute before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct MinuteCounts {
    minute: u64,
    current: u32,
    previous: u32,
}

impl MinuteCounts {
    /// Returns the counts as seen from a later minute.
    const fn advance_to(self, minute: u64) -> Self {
        match minute.saturating_sub(self.minute) {
            0 => self,
            1 => Self { minute, current: 0, previous: self.current },
            _ => Self { minute, current: 0, previous: 0 },
        }
    }
}

#[derive(Default)]
struct KeyUsage {
    limit: u32,
    local: MinuteCounts,
    /// The counts of the other nodes, by node.
    remote: Vec<(u64, MinuteCounts)>,
}

impl KeyUsage {
    /// Returns the cluster-wide totals for this minute and for the previous one.
    fn totals(&self, minute: u64) -> (u64, u64) {
        let counts =
            self.remote.iter().map(|(_, counts)| counts).chain([&self.local]).map(|counts| counts.advance_to(minute));
        counts.fold((0, 0), |(now, previous), counts_at_node| {
            (now + u64::from(counts_at_node.current), previous + u64::from(counts_at_node.previous))
        })
    }

    /// Returns how long it takes until one more request is within the limit.
    fn retry_after(&self, minute: u64, ms: u64) -> Option<Duration> {
        let (now, previous) = self.totals(minute);
        let limit = u64::from(self.limit);
        // Sliding window: the previous minute is weighted by the part of it that falls within the last 60 s.
        let weighted_usage = |ms: u64| now * MINUTE_MS + previous * MINUTE_MS.saturating_sub(ms);
        if limit == 0 || weighted_usage(ms) + MINUTE_MS <= limit * MINUTE_MS {
            return None;
        }
        let max_count = limit - 1;
        let time_until_room = |count: u64, allowed_count: u64| {
            MINUTE_MS - (allowed_count * MINUTE_MS).checked_div(count).unwrap_or(0).min(MINUTE_MS)
        };
        let wait = if now <= max_count {
            time_until_room(previous, max_count - now).saturating_sub(ms)
        } else {
            MINUTE_MS - ms + time_until_room(now, max_count)
        };
        Some(Duration::from_millis(wait.max(1)))
    }
}

/// Per-key request counters with a limit per minute.
#[derive(Default)]
pub struct RateLimiter(Mutex<HashMap<RateKey, KeyUsage>>);

/// A wall-clock time, split into its counting window and the offset within it.
#[derive(Clone, Copy)]
struct WindowTime {
    /// Minutes since the Unix epoch.
    minute: u64,
    /// Milliseconds since the minute began.
    ms: u64,
}

/// Returns the wall-clock time. If the clocks of two nodes differ by a second, so do their counting windows.
fn current_time() -> WindowTime {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let ms = u64::try_from(now.as_millis()).unwrap_or(u64::MAX);
    WindowTime { minute: ms / MINUTE_MS, ms: ms % MINUTE_MS }
}

impl RateLimiter {
    /// Returns whether no key is tracked, which is the case when no realm has a limit.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.lock().is_empty()
    }

    /// Returns how long the caller must wait before its next request, or `None` if it is within its limit.
    #[must_use]
    pub fn retry_after(&self, key: RateKey) -> Option<Duration> {
        self.retry_after_at(key, current_time())
    }

    fn retry_after_at(&self, key: RateKey, time: WindowTime) -> Option<Duration> {
        self.0.lock().get(&key)?.retry_after(time.minute, time.ms)
    }

    /// Records a request. `limit` is the maximum number of requests per minute; 0 means unlimited, and nothing is
    /// counted.
    pub fn record(&self, key: RateKey, limit: u32) {
        self.record_at(key, limit, current_time());
    }

    fn record_at(&self, key: RateKey, limit: u32, time: WindowTime) {
        let mut usages = self.0.lock();
        if limit == 0 {
            // Discard any counts recorded under an earlier limit.
            usages.remove(&key);
            return;
        }
        make_room(&mut usages, key, time.minute);
        let usage = usages.entry(key).or_default();
        usage.limit = limit;
        usage.local = usage.local.advance_to(time.minute);
        usage.local.current = usage.local.current.saturating_add(1);
    }

    /// Returns whether this node tracks any recent requests, after dropping expired keys. If not, there is no need to
    /// fetch the other nodes' counts.
    #[must_use]
    pub fn has_recent_requests(&self) -> bool {
        let mut usages = self.0.lock();
        let minute = current_time().minute;
        usages.retain(|_, usage| usage.totals(minute) != (0, 0));
        !usages.is_empty()
    }

    /// Returns this node's counts, one line per key, to be sent to the other nodes.
    #[must_use]
    pub fn export_counts(&self) -> String {
        self.export_counts_at(current_time())
    }

    fn export_counts_at(&self, time: WindowTime) -> String {
        let usages = self.0.lock();
        let mut counted: Vec<_> =
            usages.iter().map(|(key, usage)| (*key, usage.local.advance_to(time.minute))).collect();
        counted.retain(|(_, counts)| (counts.current, counts.previous) != (0, 0));
        counted.sort_unstable_by_key(|(key, counts)| (std::cmp::Reverse(counts.current.max(counts.previous)), *key));
        counted.truncate(MAX_SHARED_KEYS);
        counted.into_iter().fold(
            String::new(),
            |mut text, (RateKey(key), MinuteCounts { minute, current: now, previous })| {
                // Writing to a `String` cannot fail.
                let _ = writeln!(text, "{key:x} {minute} {now} {previous}");
                text
            },
        )
    }

    /// Merges the counts of another node. Keys that this node does not track itself are ignored, because it has no use
    /// for them.
    pub fn merge_counts(&self, node: u64, exported: &str) {
        let mut usages = self.0.lock();
        for line in exported.lines().take(MAX_SHARED_KEYS) {
            let mut fields = line.split(' ');
            let key = fields.next().and_then(|field| u128::from_str_radix(field, 16).ok()).map(RateKey);
            let mut next_number = || fields.next()?.parse::<u64>().ok();
            let (Some(key), Some(minute), Some(now), Some(previous)) =
                (key, next_number(), next_number(), next_number())
            else {
                continue;
            };
            let Some(usage) = usages.get_mut(&key) else { continue };
            let saturate_u32 = |count: u64| u32::try_from(count).unwrap_or(u32::MAX);
            let counts = MinuteCounts { minute, current: saturate_u32(now), previous: saturate_u32(previous) };
            usage.remote.retain(|(peer, _)| *peer != node);
            usage.remote.push((node, counts));
        }
    }
}

/// Keeps memory bounded. Counts dropped under a flood of keys are dropped in the callers' favour.
fn make_room(usages: &mut HashMap<RateKey, KeyUsage>, key: RateKey, minute: u64) {
    if usages.len() >= MAX_RATE_KEYS && !usages.contains_key(&key) {
        usages.retain(|_, usage| usage.totals(minute).0 > u64::from(usage.limit / 2));
        if usages.len() >= MAX_RATE_KEYS {
            usages.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: RateKey = RateKey(7);

    const fn at(ms: u64) -> WindowTime {
        WindowTime { minute: ms / MINUTE_MS, ms: ms % MINUTE_MS }
    }

    /// Sends ten times the limit for five minutes, through three nodes that exchange counts every half second.
    #[test]
    fn three_nodes_together_enforce_the_limit() {
        for (limit, first) in [(60_u32, 0), (600, 17_300), (6_000, 59_900)] {
            let nodes = [RateLimiter::default(), RateLimiter::default(), RateLimiter::default()];
            let gap = MINUTE_MS * 1_000 / u64::from(limit) / 10;
            let mut passed = 0_u32;
            let mut next_news = 0;
            for number in 0..u64::from(limit) * 50 {
                let ms = number * gap / 1_000;
                if ms >= next_news {
                    next_news = ms + 500;
                    let exported = nodes.each_ref().map(|node| node.export_counts_at(at(first + ms)));
                    for (counts_at_node, node) in nodes.iter().enumerate() {
                        exported.iter().enumerate().filter(|(other, _)| *other != counts_at_node).for_each(
                            |(other, exported)| {
                                node.merge_counts(u64::try_from(other).unwrap(), exported);
                            },
                        );
                    }
                }
                let node = &nodes[usize::try_from(number % 3).unwrap()];
                if node.retry_after_at(KEY, at(first + ms)).is_none() {
                    node.record_at(KEY, limit, at(first + ms));
                    passed += 1;
                }
            }
            let allowed = f64::from(limit) * 5.0;
            let ratio = f64::from(passed) / allowed;
            assert!((0.95..=1.1).contains(&ratio), "{limit}: {passed} of {allowed}");
        }
    }

    #[test]
    fn limited_caller_is_admitted_after_the_wait_and_not_before() {
        let rates = RateLimiter::default();
        for start in [0, 30_000, 59_000] {
            let key = RateKey(start.into());
            for _ in 0..10 {
                assert_eq!(rates.retry_after_at(key, at(start)), None);
                rates.record_at(key, 10, at(start));
            }
            let wait = u64::try_from(rates.retry_after_at(key, at(start)).unwrap().as_millis()).unwrap();
            assert!(rates.retry_after_at(key, at(start + wait - 50)).is_some(), "{start}: {wait}");
            assert_eq!(rates.retry_after_at(key, at(start + wait + 1)), None, "{start}: {wait}");
        }
    }

    #[test]
    fn zero_limit_disables_counting_and_memory_is_bounded() {
        let rates = RateLimiter::default();
        rates.record_at(KEY, 0, at(0));
        assert!(!rates.has_recent_requests());
        for key in 0..=MAX_RATE_KEYS {
            rates.record_at(RateKey(u128::try_from(key).unwrap()), 5, at(0));
        }
        assert!(rates.0.lock().len() <= MAX_RATE_KEYS);
        rates.merge_counts(2, "no news\n7 x 1 1\n7\n");
        assert_eq!(rates.retry_after_at(RateKey(u128::try_from(MAX_RATE_KEYS).unwrap()), at(1)), None);
        assert_eq!(rates.export_counts_at(at(180_000)), "");
        assert!(!rates.has_recent_requests(), "expired counts are removed");
    }
}
