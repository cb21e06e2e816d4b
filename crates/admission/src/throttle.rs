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

use crate::address::SourceAddress;

/// Maximum number of sources whose failures are tracked.
pub const MAX_SOURCES: usize = 65_536;
/// Maximum number of credentials remembered as valid in each of two generations, the current and the previous one.
pub const MAX_CREDENTIALS: usize = 32_768;
/// How long unused credentials are remembered.
const CREDENTIAL_TTL: Duration = Duration::from_secs(600);
/// The weight of one failure. It is large, so that fractions of a failure can expire.
const FAILURE_WEIGHT: u64 = 60_000;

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
pub struct CredentialHash(u64);

/// A hash of the account or client that a credential claims to belong to, keyed with a secret of this process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PrincipalHash(u64);

/// The credential must not be checked now, because there were too many failures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ThrottledError {
    /// How long to wait before trying again.
    pub retry_after: Duration,
    /// Whether the address is throttled only because of failures for names that do not exist. If so, an attempt for an
    /// existing name may proceed.
    pub unknown_principals_only: bool,
}

struct FailureBucket {
    weight: u64,
    updated_at: Instant,
}

#[derive(Default)]
struct ValidCredentials {
    current: HashSet<(SourceAddress, CredentialHash)>,
    previous: HashSet<(SourceAddress, CredentialHash)>,
    rotated_at: Option<Instant>,
}

/// Counts failed authentications and throttles further attempts.
pub struct Throttle {
    limits: ThrottleLimits,
    key: RandomState,
    failures: Mutex<HashMap<(SourceAddress, Option<PrincipalHash>), FailureBucket>>,
    valid_credentials: Mutex<ValidCredentials>,
}

impl Throttle {
    /// Creates a throttle with no recorded failures.
    #[must_use]
    pub fn new(limits: ThrottleLimits) -> Self {
        Self { limits, key: RandomState::new(), failures: Mutex::default(), valid_credentials: Mutex::default() }
    }

    /// Returns a keyed hash of the credential, used to recognise a credential that was valid before.
    #[must_use]
    pub fn hash_credential(&self, name: &[u8], secret: &[u8]) -> CredentialHash {
        CredentialHash(self.key.hash_one((name, secret)))
    }

    /// Returns a keyed hash of the account or client that a credential claims to belong to.
    #[must_use]
    pub fn hash_principal(&self, name: &[u8]) -> PrincipalHash {
        PrincipalHash(self.key.hash_one(name))
    }

    /// Decides whether the credential may be checked now.
    ///
    /// # Errors
    /// See [`ThrottledError`].
    pub fn admit(
        &self,
        source: SourceAddress,
        principal: PrincipalHash,
        credential: CredentialHash,
    ) -> Result<(), ThrottledError> {
        self.admit_at(source, principal, credential, Instant::now())
    }

    fn admit_at(
        &self,
        source: SourceAddress,
        principal: PrincipalHash,
        credential: CredentialHash,
        now: Instant,
    ) -> Result<(), ThrottledError> {
        let max_weight = u64::from(self.limits.burst) * FAILURE_WEIGHT;
        if self.limits.burst == 0 {
            return Ok(());
        }
        let exceeded_bucket = {
            let failures = self.failures.lock();
            let failure_weight = |bucket_key| {
                failures.get(&(source, bucket_key)).map_or(0, |failures| self.remaining_weight(failures, now))
            };
            [(failure_weight(Some(principal)), false), (failure_weight(None), true)]
                .into_iter()
                .find(|(weight, _)| weight + FAILURE_WEIGHT > max_weight)
        };
        let Some((weight, unknown_principals_only)) = exceeded_bucket else { return Ok(()) };
        let valid = self.valid_credentials.lock();
        if valid.current.contains(&(source, credential)) || valid.previous.contains(&(source, credential)) {
            return Ok(());
        }
        let rate = u64::from(self.limits.per_minute).max(1);
        let retry_after = Duration::from_millis((weight + FAILURE_WEIGHT).saturating_sub(max_weight).div_ceil(rate))
            .max(Duration::from_secs(1));
        Err(ThrottledError { retry_after, unknown_principals_only })
    }

    /// Returns the weight of the failures that have not expired at `now`.
    fn remaining_weight(&self, failures: &FailureBucket, now: Instant) -> u64 {
        let elapsed = u64::try_from(now.saturating_duration_since(failures.updated_at).as_millis()).unwrap_or(u64::MAX);
        failures.weight.saturating_sub(elapsed.saturating_mul(u64::from(self.limits.per_minute)))
    }

    /// Records an invalid credential. `principal` is the targeted account or client, or `None` if the name does not
    /// exist.
    pub fn record_failure(&self, source: SourceAddress, principal: Option<PrincipalHash>) {
        self.record_failure_at(source, principal, Instant::now());
    }

    fn record_failure_at(&self, source: SourceAddress, principal: Option<PrincipalHash>, now: Instant) {
        let bucket_key = (source, principal);
        if self.limits.burst == 0 {
            return;
        }
        let max_weight = u64::from(self.limits.burst) * FAILURE_WEIGHT;
        let mut buckets = self.failures.lock();
        if buckets.len() >= MAX_SOURCES && !buckets.contains_key(&bucket_key) {
            buckets.retain(|_, failures| self.remaining_weight(failures, now) > max_weight / 2);
            if buckets.len() >= MAX_SOURCES {
                buckets.clear();
            }
        }
        let failures = buckets.entry(bucket_key).or_insert(FailureBucket { weight: 0, updated_at: now });
        let weight = self.remaining_weight(failures, now).saturating_add(FAILURE_WEIGHT).min(max_weight);
        *failures = FailureBucket { weight, updated_at: now };
    }

    /// Records a valid credential.
    pub fn record_success(&self, source: SourceAddress, credential: CredentialHash) {
        self.record_success_at(source, credential, Instant::now());
    }

    fn record_success_at(&self, source: SourceAddress, credential: CredentialHash, now: Instant) {
        if self.limits.burst == 0 {
            return;
        }
        let mut valid = self.valid_credentials.lock();
        let since = *valid.rotated_at.get_or_insert(now);
        if valid.current.len() >= MAX_CREDENTIALS || now.saturating_duration_since(since) >= CREDENTIAL_TTL {
            valid.previous = std::mem::take(&mut valid.current);
            valid.rotated_at = Some(now);
        }
        valid.current.insert((source, credential));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn new_throttle() -> Throttle {
        Throttle::new(ThrottleLimits { burst: 3, per_minute: 6 })
    }

    #[test]
    fn failures_are_limited_and_the_allowance_recovers_over_time() {
        let throttle = new_throttle();
        let start = Instant::now();
        let source = SourceAddress::V6(1);
        let other_source = SourceAddress::V6(2);
        let principal = throttle.hash_principal(b"unknown");
        let hash_guess = |n: u8| throttle.hash_credential(b"client", &[n]);
        for n in 0..3 {
            assert_eq!(throttle.admit_at(source, principal, hash_guess(n), start), Ok(()));
            throttle.record_failure_at(source, None, start);
        }
        assert_eq!(
            throttle.admit_at(source, principal, hash_guess(3), start),
            Err(ThrottledError { retry_after: Duration::from_secs(10), unknown_principals_only: true })
        );
        assert_eq!(throttle.admit_at(other_source, principal, hash_guess(3), start), Ok(()));
        let later = start + Duration::from_secs(10);
        assert_eq!(throttle.admit_at(source, principal, hash_guess(3), later), Ok(()));
        throttle.record_failure_at(source, None, later);
        assert!(throttle.admit_at(source, principal, hash_guess(4), later).is_err());
        assert_eq!(throttle.admit_at(source, principal, hash_guess(4), start + Duration::from_secs(600)), Ok(()));
    }

    /// One client uses an outdated secret from an address that a whole institution shares.
    #[test]
    fn failures_of_a_known_client_do_not_throttle_other_clients() {
        let throttle = new_throttle();
        let now = Instant::now();
        let source = SourceAddress::V6(1);
        let outdated_principal = throttle.hash_principal(b"outdated");
        let neighbour = throttle.hash_principal(b"neighbour");
        for _ in 0..1_000 {
            throttle.record_failure_at(source, Some(outdated_principal), now);
        }
        let secret = throttle.hash_credential(b"", b"secret");
        assert!(
            throttle
                .admit_at(source, outdated_principal, secret, now)
                .is_err_and(|throttled| !throttled.unknown_principals_only)
        );
        assert_eq!(throttle.admit_at(source, neighbour, secret, now), Ok(()));
    }

    #[test]
    fn recently_valid_credential_is_not_throttled_by_guesses_from_its_address() {
        let throttle = new_throttle();
        let start = Instant::now();
        let source = SourceAddress::V6(1);
        let other_source = SourceAddress::V6(2);
        let principal = throttle.hash_principal(b"robot");
        let valid_credential = throttle.hash_credential(b"robot", b"secret");
        let new = throttle.hash_credential(b"robot", b"guess");
        throttle.record_success_at(source, valid_credential, start);
        for _ in 0..1_000 {
            throttle.record_failure_at(source, None, start);
            throttle.record_failure_at(other_source, None, start);
        }
        assert!(throttle.admit_at(source, principal, valid_credential, start).is_ok());
        assert!(throttle.admit_at(source, principal, new, start).is_err());
        assert!(
            throttle.admit_at(other_source, principal, valid_credential, start).is_err(),
            "a success from one source does not exempt the credential at another"
        );
        let later = start + CREDENTIAL_TTL;
        throttle.record_success_at(other_source, new, later);
        throttle.record_failure_at(source, None, later);
        throttle.record_failure_at(source, None, later);
        throttle.record_failure_at(source, None, later);
        assert!(
            throttle.admit_at(source, principal, valid_credential, later).is_ok(),
            "the credential is still remembered one generation later"
        );
        throttle.record_success_at(other_source, new, later + CREDENTIAL_TTL);
        for _ in 0..3 {
            throttle.record_failure_at(source, None, later + CREDENTIAL_TTL);
        }
        assert!(
            throttle.admit_at(source, principal, valid_credential, later + CREDENTIAL_TTL).is_err(),
            "a credential that is not used for two generations is forgotten"
        );
    }

    #[test]
    fn memory_is_bounded_and_zero_burst_disables_counting() {
        let throttle = new_throttle();
        let start = Instant::now();
        for n in 0..u64::try_from(MAX_SOURCES + 10).unwrap() {
            throttle.record_failure_at(SourceAddress::V6(n), None, start);
            throttle.record_success_at(SourceAddress::V6(n), throttle.hash_credential(b"", b""), start);
        }
        assert!(throttle.failures.lock().len() <= MAX_SOURCES);
        let valid = throttle.valid_credentials.lock();
        assert!(valid.current.len() <= MAX_CREDENTIALS && valid.previous.len() <= MAX_CREDENTIALS);
        let disabled_throttle = Throttle::new(ThrottleLimits { burst: 0, per_minute: 0 });
        disabled_throttle.record_failure(SourceAddress::Local, None);
        assert_eq!(
            disabled_throttle.admit(
                SourceAddress::Local,
                disabled_throttle.hash_principal(b""),
                disabled_throttle.hash_credential(b"", b"")
            ),
            Ok(())
        );
    }
}
