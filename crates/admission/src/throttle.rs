//! Throttles failed authentications: a burst is allowed, then a fixed number per minute.
//!
//! A whole institution may share one IP address. Failures therefore count against the pair of address and targeted
//! client, and only failures for names that do not exist count against the address itself. Credentials that were valid
//! recently are still admitted. Memory is bounded: counts dropped under a flood of sources are dropped in the callers'
//! favour.

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher as _, RandomState};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::source::Source;

/// Maximum number of sources whose failures are tracked.
pub const MAX_SOURCES: usize = 65_536;
/// Maximum number of credentials remembered as valid in each of two generations, the current and the previous one.
pub const MAX_CREDENTIALS: usize = 32_768;
/// How long unused credentials are remembered.
const REMEMBERED: Duration = Duration::from_secs(600);
/// The weight of one failure. It is large, so that fractions of a failure can expire.
const ONE: u64 = 60_000;

/// The number of failures that are tolerated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ThrottleLimits {
    /// Failures allowed in a burst. 0 disables throttling.
    pub burst: u32,
    /// Failures allowed per minute after the burst.
    pub per_minute: u32,
}

/// An irreversible hash of a credential, keyed with a secret of this process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Credential(u64);

/// A hash of the account or client that a credential claims to belong to, keyed with a secret of this process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Named(u64);

/// The credential must not be checked now, because there were too many failures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Throttled {
    /// How long to wait before trying again.
    pub wait: Duration,
    /// Whether the address is throttled only because of failures for names that do not exist. If so, an attempt for an
    /// existing name may proceed.
    pub unless_known: bool,
}

struct Failures {
    weight: u64,
    at: Instant,
}

#[derive(Default)]
struct Known {
    now: HashSet<(Source, Credential)>,
    before: HashSet<(Source, Credential)>,
    since: Option<Instant>,
}

/// Counts failed authentications and throttles further attempts.
pub struct Throttle {
    limits: ThrottleLimits,
    key: RandomState,
    failures: Mutex<HashMap<(Source, Option<Named>), Failures>>,
    known: Mutex<Known>,
}

impl Throttle {
    /// Creates a throttle with no recorded failures.
    #[must_use]
    pub fn new(limits: ThrottleLimits) -> Self {
        Self { limits, key: RandomState::new(), failures: Mutex::default(), known: Mutex::default() }
    }

    /// Returns a keyed hash of the credential, used to recognise a credential that was valid before.
    #[must_use]
    pub fn credential(&self, who: &[u8], secret: &[u8]) -> Credential {
        Credential(self.key.hash_one((who, secret)))
    }

    /// Returns a keyed hash of the account or client that a credential claims to belong to.
    #[must_use]
    pub fn named(&self, who: &[u8]) -> Named {
        Named(self.key.hash_one(who))
    }

    /// Decides whether the credential may be checked now.
    ///
    /// # Errors
    /// See [`Throttled`].
    pub fn admit(&self, source: Source, named: Named, credential: Credential) -> Result<(), Throttled> {
        self.admit_at(source, named, credential, Instant::now())
    }

    fn admit_at(&self, source: Source, named: Named, credential: Credential, now: Instant) -> Result<(), Throttled> {
        let most = u64::from(self.limits.burst) * ONE;
        if self.limits.burst == 0 {
            return Ok(());
        }
        let over = {
            let failures = self.failures.lock();
            let weight = |of| failures.get(&(source, of)).map_or(0, |failures| self.left(failures, now));
            [(weight(Some(named)), false), (weight(None), true)].into_iter().find(|(weight, _)| weight + ONE > most)
        };
        let Some((weight, unless_known)) = over else { return Ok(()) };
        let known = self.known.lock();
        if known.now.contains(&(source, credential)) || known.before.contains(&(source, credential)) {
            return Ok(());
        }
        let rate = u64::from(self.limits.per_minute).max(1);
        let wait =
            Duration::from_millis((weight + ONE).saturating_sub(most).div_ceil(rate)).max(Duration::from_secs(1));
        Err(Throttled { wait, unless_known })
    }

    /// Returns the weight of the failures that have not expired at `now`.
    fn left(&self, failures: &Failures, now: Instant) -> u64 {
        let elapsed = u64::try_from(now.saturating_duration_since(failures.at).as_millis()).unwrap_or(u64::MAX);
        failures.weight.saturating_sub(elapsed.saturating_mul(u64::from(self.limits.per_minute)))
    }

    /// Records an invalid credential. `named` is the targeted account or client, or `None` if the name does not exist.
    pub fn failed(&self, source: Source, named: Option<Named>) {
        self.failed_at(source, named, Instant::now());
    }

    fn failed_at(&self, source: Source, named: Option<Named>, now: Instant) {
        let of = (source, named);
        if self.limits.burst == 0 {
            return;
        }
        let most = u64::from(self.limits.burst) * ONE;
        let mut all = self.failures.lock();
        if all.len() >= MAX_SOURCES && !all.contains_key(&of) {
            all.retain(|_, failures| self.left(failures, now) > most / 2);
            if all.len() >= MAX_SOURCES {
                all.clear();
            }
        }
        let failures = all.entry(of).or_insert(Failures { weight: 0, at: now });
        let weight = self.left(failures, now).saturating_add(ONE).min(most);
        *failures = Failures { weight, at: now };
    }

    /// Records a valid credential.
    pub fn proved(&self, source: Source, credential: Credential) {
        self.proved_at(source, credential, Instant::now());
    }

    fn proved_at(&self, source: Source, credential: Credential, now: Instant) {
        if self.limits.burst == 0 {
            return;
        }
        let mut known = self.known.lock();
        let since = *known.since.get_or_insert(now);
        if known.now.len() >= MAX_CREDENTIALS || now.saturating_duration_since(since) >= REMEMBERED {
            known.before = std::mem::take(&mut known.now);
            known.since = Some(now);
        }
        known.now.insert((source, credential));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn throttle() -> Throttle {
        Throttle::new(ThrottleLimits { burst: 3, per_minute: 6 })
    }

    #[test]
    fn failures_are_limited_and_come_back_by_and_by() {
        let (throttle, start) = (throttle(), Instant::now());
        let (one, other, whom) = (Source::V6(1), Source::V6(2), throttle.named(b"nobody"));
        let guess = |n: u8| throttle.credential(b"client", &[n]);
        for n in 0..3 {
            assert_eq!(throttle.admit_at(one, whom, guess(n), start), Ok(()));
            throttle.failed_at(one, None, start);
        }
        assert_eq!(
            throttle.admit_at(one, whom, guess(3), start),
            Err(Throttled { wait: Duration::from_secs(10), unless_known: true })
        );
        assert_eq!(throttle.admit_at(other, whom, guess(3), start), Ok(()));
        let later = start + Duration::from_secs(10);
        assert_eq!(throttle.admit_at(one, whom, guess(3), later), Ok(()));
        throttle.failed_at(one, None, later);
        assert!(throttle.admit_at(one, whom, guess(4), later).is_err());
        assert_eq!(throttle.admit_at(one, whom, guess(4), start + Duration::from_secs(600)), Ok(()));
    }

    /// One client uses an outdated secret from an address that a whole institution shares.
    #[test]
    fn who_fails_by_name_stops_nobody_else() {
        let (throttle, now, here) = (throttle(), Instant::now(), Source::V6(1));
        let (wrong, neighbour) = (throttle.named(b"outdated"), throttle.named(b"neighbour"));
        for _ in 0..1_000 {
            throttle.failed_at(here, Some(wrong), now);
        }
        let secret = throttle.credential(b"", b"secret");
        assert!(throttle.admit_at(here, wrong, secret, now).is_err_and(|throttled| !throttled.unless_known));
        assert_eq!(throttle.admit_at(here, neighbour, secret, now), Ok(()));
    }

    #[test]
    fn what_was_right_lately_is_not_stopped_by_a_neighbours_guesses() {
        let (throttle, start) = (throttle(), Instant::now());
        let (here, elsewhere, whom) = (Source::V6(1), Source::V6(2), throttle.named(b"robot"));
        let (good, new) = (throttle.credential(b"robot", b"secret"), throttle.credential(b"robot", b"guess"));
        throttle.proved_at(here, good, start);
        for _ in 0..1_000 {
            throttle.failed_at(here, None, start);
            throttle.failed_at(elsewhere, None, start);
        }
        assert!(throttle.admit_at(here, whom, good, start).is_ok());
        assert!(throttle.admit_at(here, whom, new, start).is_err());
        assert!(throttle.admit_at(elsewhere, whom, good, start).is_err(), "right somewhere else is not right here");
        let later = start + REMEMBERED;
        throttle.proved_at(elsewhere, new, later);
        throttle.failed_at(here, None, later);
        throttle.failed_at(here, None, later);
        throttle.failed_at(here, None, later);
        assert!(throttle.admit_at(here, whom, good, later).is_ok(), "one generation later");
        throttle.proved_at(elsewhere, new, later + REMEMBERED);
        for _ in 0..3 {
            throttle.failed_at(here, None, later + REMEMBERED);
        }
        assert!(throttle.admit_at(here, whom, good, later + REMEMBERED).is_err(), "not used for long");
    }

    #[test]
    fn memory_is_bounded_and_zero_counts_nothing() {
        let (throttle, start) = (throttle(), Instant::now());
        for n in 0..u64::try_from(MAX_SOURCES + 10).unwrap() {
            throttle.failed_at(Source::V6(n), None, start);
            throttle.proved_at(Source::V6(n), throttle.credential(b"", b""), start);
        }
        assert!(throttle.failures.lock().len() <= MAX_SOURCES);
        let known = throttle.known.lock();
        assert!(known.now.len() <= MAX_CREDENTIALS && known.before.len() <= MAX_CREDENTIALS);
        let off = Throttle::new(ThrottleLimits { burst: 0, per_minute: 0 });
        off.failed(Source::Local, None);
        assert_eq!(off.admit(Source::Local, off.named(b""), off.credential(b"", b"")), Ok(()));
    }
}
