//! Cluster-wide rate limiting: counts each caller's requests in the last minute across all nodes.
//!
//! Each node counts the requests it receives and periodically learns the other nodes' counts ([`Rates::told`],
//! [`Rates::heard`]). Requests that reach other nodes between two exchanges are not seen immediately, but they count as
//! soon as they are reported, so a caller cannot exploit the delay for long.

use std::collections::HashMap;
use std::fmt::Write as _;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;

/// Maximum number of keys that are tracked.
pub const MAX_RATED: usize = 65_536;
/// Maximum number of keys that a node shares with the others. It shares those with the most requests.
const MAX_TOLD: usize = 2_000;
const MINUTE_MS: u64 = 60_000;

/// The key under which requests are counted. It is identical on every node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RateKey(pub u128);

/// Request counts for one wall-clock minute and for the minute before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Counts {
    minute: u64,
    now: u32,
    before: u32,
}

impl Counts {
    /// Returns the counts as seen from a later minute.
    const fn at(self, minute: u64) -> Self {
        match minute.saturating_sub(self.minute) {
            0 => self,
            1 => Self { minute, now: 0, before: self.now },
            _ => Self { minute, now: 0, before: 0 },
        }
    }
}

#[derive(Default)]
struct Usage {
    limit: u32,
    here: Counts,
    /// The counts of the other nodes, by node.
    there: Vec<(u64, Counts)>,
}

impl Usage {
    /// Returns the cluster-wide totals for this minute and for the previous one.
    fn all(&self, minute: u64) -> (u64, u64) {
        let counts = self.there.iter().map(|(_, counts)| counts).chain([&self.here]).map(|counts| counts.at(minute));
        counts.fold((0, 0), |(now, before), one| (now + u64::from(one.now), before + u64::from(one.before)))
    }

    /// Returns how long it takes until one more request is within the limit.
    fn wait(&self, minute: u64, ms: u64) -> Option<Duration> {
        let (now, before) = self.all(minute);
        let most = u64::from(self.limit);
        // Sliding window: the previous minute is weighted by the part of it that falls within the last 60 s.
        let used = |ms: u64| now * MINUTE_MS + before * MINUTE_MS.saturating_sub(ms);
        if most == 0 || used(ms) + MINUTE_MS <= most * MINUTE_MS {
            return None;
        }
        let room = most - 1;
        let later =
            |count: u64, room: u64| MINUTE_MS - (room * MINUTE_MS).checked_div(count).unwrap_or(0).min(MINUTE_MS);
        let wait =
            if now <= room { later(before, room - now).saturating_sub(ms) } else { MINUTE_MS - ms + later(now, room) };
        Some(Duration::from_millis(wait.max(1)))
    }
}

/// Per-key request counters with a limit per minute.
#[derive(Default)]
pub struct Rates(Mutex<HashMap<RateKey, Usage>>);

/// Returns the wall-clock minute and the milliseconds since it began. If the clocks of two nodes differ by a second, so
/// do their counting windows.
fn clock() -> (u64, u64) {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let ms = u64::try_from(now.as_millis()).unwrap_or(u64::MAX);
    (ms / MINUTE_MS, ms % MINUTE_MS)
}

impl Rates {
    /// Returns whether no key is tracked, which is the case when no realm has a limit.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.0.lock().is_empty()
    }

    /// Returns how long the caller must wait before its next request, or `None` if it is within its limit.
    #[must_use]
    pub fn wait(&self, who: RateKey) -> Option<Duration> {
        self.wait_at(who, clock())
    }

    fn wait_at(&self, who: RateKey, (minute, ms): (u64, u64)) -> Option<Duration> {
        self.0.lock().get(&who)?.wait(minute, ms)
    }

    /// Records a request. `limit` is the maximum number of requests per minute; 0 means unlimited, and nothing is
    /// counted.
    pub fn count(&self, who: RateKey, limit: u32) {
        self.count_at(who, limit, clock());
    }

    fn count_at(&self, who: RateKey, limit: u32, (minute, _): (u64, u64)) {
        let mut all = self.0.lock();
        if limit == 0 {
            // Discard any counts recorded under an earlier limit.
            all.remove(&who);
            return;
        }
        make_room(&mut all, who, minute);
        let usage = all.entry(who).or_default();
        usage.limit = limit;
        usage.here = usage.here.at(minute);
        usage.here.now = usage.here.now.saturating_add(1);
    }

    /// Returns whether this node tracks any recent requests, after dropping expired keys. If not, there is no need to
    /// fetch the other nodes' counts.
    #[must_use]
    pub fn is_needed(&self) -> bool {
        let (mut all, (minute, _)) = (self.0.lock(), clock());
        all.retain(|_, usage| usage.all(minute) != (0, 0));
        !all.is_empty()
    }

    /// Returns this node's counts, one line per key, to be sent to the other nodes.
    #[must_use]
    pub fn told(&self) -> String {
        self.told_at(clock())
    }

    fn told_at(&self, (minute, _): (u64, u64)) -> String {
        let all = self.0.lock();
        let mut counted: Vec<_> = all.iter().map(|(who, usage)| (*who, usage.here.at(minute))).collect();
        counted.retain(|(_, counts)| (counts.now, counts.before) != (0, 0));
        counted.sort_unstable_by_key(|(who, counts)| (std::cmp::Reverse(counts.now.max(counts.before)), *who));
        counted.truncate(MAX_TOLD);
        counted.into_iter().fold(String::new(), |mut text, (RateKey(who), Counts { minute, now, before })| {
            // Writing to a `String` cannot fail.
            let _ = writeln!(text, "{who:x} {minute} {now} {before}");
            text
        })
    }

    /// Merges the counts of another node. Keys that this node does not track itself are ignored, because it has no use
    /// for them.
    pub fn heard(&self, node: u64, told: &str) {
        let mut all = self.0.lock();
        for line in told.lines().take(MAX_TOLD) {
            let mut words = line.split(' ');
            let who = words.next().and_then(|word| u128::from_str_radix(word, 16).ok()).map(RateKey);
            let mut number = || words.next()?.parse::<u64>().ok();
            let (Some(who), Some(minute), Some(now), Some(before)) = (who, number(), number(), number()) else {
                continue;
            };
            let Some(usage) = all.get_mut(&who) else { continue };
            let narrow = |count: u64| u32::try_from(count).unwrap_or(u32::MAX);
            let counts = Counts { minute, now: narrow(now), before: narrow(before) };
            usage.there.retain(|(known, _)| *known != node);
            usage.there.push((node, counts));
        }
    }
}

/// Keeps memory bounded. Counts dropped under a flood of keys are dropped in the callers' favour.
fn make_room(all: &mut HashMap<RateKey, Usage>, who: RateKey, minute: u64) {
    if all.len() >= MAX_RATED && !all.contains_key(&who) {
        all.retain(|_, usage| usage.all(minute).0 > u64::from(usage.limit / 2));
        if all.len() >= MAX_RATED {
            all.clear();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WHO: RateKey = RateKey(7);

    const fn at(ms: u64) -> (u64, u64) {
        (ms / MINUTE_MS, ms % MINUTE_MS)
    }

    /// Sends ten times the limit for five minutes, through three nodes that exchange counts every half second.
    #[test]
    fn three_nodes_together_let_pass_what_is_allowed() {
        for (limit, first) in [(60_u32, 0), (600, 17_300), (6_000, 59_900)] {
            let nodes = [Rates::default(), Rates::default(), Rates::default()];
            let gap = MINUTE_MS * 1_000 / u64::from(limit) / 10;
            let (mut passed, mut next_news) = (0_u32, 0);
            for number in 0..u64::from(limit) * 50 {
                let ms = number * gap / 1_000;
                if ms >= next_news {
                    next_news = ms + 500;
                    let told = nodes.each_ref().map(|node| node.told_at(at(first + ms)));
                    for (one, node) in nodes.iter().enumerate() {
                        told.iter().enumerate().filter(|(other, _)| *other != one).for_each(|(other, told)| {
                            node.heard(u64::try_from(other).unwrap(), told);
                        });
                    }
                }
                let node = &nodes[usize::try_from(number % 3).unwrap()];
                if node.wait_at(WHO, at(first + ms)).is_none() {
                    node.count_at(WHO, limit, at(first + ms));
                    passed += 1;
                }
            }
            let allowed = f64::from(limit) * 5.0;
            let ratio = f64::from(passed) / allowed;
            assert!((0.95..=1.1).contains(&ratio), "{limit}: {passed} of {allowed}");
        }
    }

    #[test]
    fn who_has_to_wait_is_let_in_after_that_and_not_before() {
        let rates = Rates::default();
        for start in [0, 30_000, 59_000] {
            let who = RateKey(start.into());
            for _ in 0..10 {
                assert_eq!(rates.wait_at(who, at(start)), None);
                rates.count_at(who, 10, at(start));
            }
            let wait = u64::try_from(rates.wait_at(who, at(start)).unwrap().as_millis()).unwrap();
            assert!(rates.wait_at(who, at(start + wait - 50)).is_some(), "{start}: {wait}");
            assert_eq!(rates.wait_at(who, at(start + wait + 1)), None, "{start}: {wait}");
        }
    }

    #[test]
    fn no_limit_counts_nothing_and_memory_is_bounded() {
        let rates = Rates::default();
        rates.count_at(WHO, 0, at(0));
        assert!(!rates.is_needed());
        for who in 0..=MAX_RATED {
            rates.count_at(RateKey(u128::try_from(who).unwrap()), 5, at(0));
        }
        assert!(rates.0.lock().len() <= MAX_RATED);
        rates.heard(2, "no news\n7 x 1 1\n7\n");
        assert_eq!(rates.wait_at(RateKey(u128::try_from(MAX_RATED).unwrap()), at(1)), None);
        assert_eq!(rates.told_at(at(180_000)), "");
        assert!(!rates.is_needed(), "what is long over is forgotten");
    }
}
