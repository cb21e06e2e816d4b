//! Brute-force protection: how attempts are counted, and the delays that result. The functions are pure.

use super::counters::AttemptCounter;

/// The number of attempts on one user name or email address from one network before a delay applies. This allows for
/// typing errors.
pub const FREE_ATTEMPTS_PER_NAME_AND_NETWORK: u32 = 5;
/// The number of attempts before a delay applies in a browser that has signed in to the account before.
pub const FREE_ATTEMPTS_PER_DEVICE: u32 = 5;
/// The number of attempts on one account from all unknown browsers together before a delay applies. With the maximum
/// delay, this allows at most a hundred attempts in twelve hours (NIST SP 800-63B-4 §3.2.2).
pub const FREE_ATTEMPTS_PER_ACCOUNT: u32 = 20;
/// The number of attempts on one account that are exempt from the account's delay because their networks are within
/// [`FREE_ATTEMPTS_PER_NAME_AND_NETWORK`]. Attackers must use these up, which takes several networks, before they can
/// lock the owner out of another network.
pub const EXEMPT_ATTEMPTS_PER_ACCOUNT: u32 = 20;
/// The number of attempts from one network on all accounts before a delay applies. A whole institution may share one IP
/// address.
pub const FREE_ATTEMPTS_PER_NETWORK: u32 = 100;
/// The interval after which one attempt of a network is forgotten, in ms. An institution's daily typing errors leave no
/// trace, while a list of stolen passwords can be tried at only two per minute.
pub const NETWORK_DECAY_MS: u64 = 30_000;
/// The number of wrong device user codes that one user may enter before a delay applies. Networks are limited by
/// [`FREE_ATTEMPTS_PER_NETWORK`].
pub const FREE_USER_CODE_ATTEMPTS: u32 = 5;
/// The number of wrong second-factor codes before a delay applies.
pub const FREE_FACTOR_CODE_ATTEMPTS: u32 = 5;
/// The first delay, in ms. Each further attempt doubles it.
pub(super) const FIRST_DELAY_MS: u64 = 1_000;
/// The maximum delay, in ms, so that no user is locked out permanently.
pub const MAX_DELAY_MS: u64 = 15 * 60 * 1000;
/// How long after the last attempt a counter expires, in ms.
pub const COUNTER_LIFETIME_MS: u64 = 12 * 3600 * 1000;

/// The kind of an attempt counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CounterKind {
    /// Attempts on a name, as typed, from one network. It does not count by account, because a delay must not reveal
    /// that a user name and an email address belong to the same account.
    NameAndNetwork,
    /// Attempts on an account in one browser that has signed in to it before.
    Device,
    /// Attempts on an account in all other browsers.
    Account,
    /// Attempts from one network on all accounts.
    Network,
    /// Unknown device user codes that one user has entered.
    UserCodes,
    /// Unknown device user codes that were entered from one network.
    UserCodesByNetwork,
    /// Wrong codes for a user's second factors.
    FactorCodes,
}

impl CounterKind {
    /// Returns whether counted attempts are forgotten one by one over time.
    const fn decays(self) -> bool {
        matches!(self, Self::Network | Self::UserCodesByNetwork)
    }

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::NameAndNetwork => "name and network",
            Self::Device => "device",
            Self::Account => "account",
            Self::Network => "network",
            Self::UserCodes => "user codes",
            Self::UserCodesByNetwork => "user codes of a network",
            Self::FactorCodes => "second factor",
        }
    }

    const fn free_attempts(self) -> u32 {
        match self {
            Self::NameAndNetwork => FREE_ATTEMPTS_PER_NAME_AND_NETWORK,
            Self::Device => FREE_ATTEMPTS_PER_DEVICE,
            Self::Account => FREE_ATTEMPTS_PER_ACCOUNT,
            Self::Network | Self::UserCodesByNetwork => FREE_ATTEMPTS_PER_NETWORK,
            Self::UserCodes => FREE_USER_CODE_ATTEMPTS,
            Self::FactorCodes => FREE_FACTOR_CODE_ATTEMPTS,
        }
    }

    /// Returns the delay after this many attempts, in ms.
    pub(super) const fn delay_ms(self, count: u32) -> u64 {
        match count.checked_sub(self.free_attempts()) {
            None | Some(0) => 0,
            // Ten doublings exceed the maximum delay.
            Some(excess @ 1..=10) => {
                let delay = FIRST_DELAY_MS << (excess - 1);
                if delay < MAX_DELAY_MS { delay } else { MAX_DELAY_MS }
            }
            Some(_) => MAX_DELAY_MS,
        }
    }

    /// Returns the counter as of `now_ms`, without the attempts that have been forgotten by then.
    pub(super) fn apply_decay(self, mut row: AttemptCounter, now_ms: u64) -> AttemptCounter {
        if self.decays() {
            let decayed = now_ms.saturating_sub(row.counted_ms) / NETWORK_DECAY_MS;
            row.count = row.count.saturating_sub(u32::try_from(decayed).unwrap_or(u32::MAX));
            row.counted_ms = row.counted_ms.saturating_add(decayed.saturating_mul(NETWORK_DECAY_MS)).min(now_ms);
        }
        row
    }

    /// Counts one attempt. Returns whether it is the first one that causes a delay.
    pub(crate) fn count_attempt(self, row: &mut AttemptCounter, now_ms: u64) -> bool {
        if !self.decays() || row.count == 0 {
            row.counted_ms = now_ms;
        }
        row.count = row.count.saturating_add(1);
        let delay = self.delay_ms(row.count);
        row.blocked_until_ms = if delay == 0 { 0 } else { now_ms.saturating_add(delay) };
        row.expires_ms = now_ms.saturating_add(COUNTER_LIFETIME_MS);
        let is_first_delay = delay > 0 && !row.reported;
        row.reported |= is_first_delay;
        is_first_delay
    }

    /// Refunds an attempt that turned out to be the owner's.
    pub(super) fn refund_attempt(self, row: &mut AttemptCounter) {
        row.count = row.count.saturating_sub(1);
        if self.delay_ms(row.count) == 0 {
            row.blocked_until_ms = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_double_from_a_second_to_a_quarter_of_an_hour() {
        let delays: Vec<u64> = (0..18).map(|count| CounterKind::NameAndNetwork.delay_ms(count) / 1000).collect();
        assert_eq!(delays, [0, 0, 0, 0, 0, 0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 900, 900]);
        for kind in [
            CounterKind::NameAndNetwork,
            CounterKind::Device,
            CounterKind::Account,
            CounterKind::Network,
            CounterKind::UserCodes,
            CounterKind::UserCodesByNetwork,
        ] {
            assert_eq!(kind.delay_ms(kind.free_attempts()), 0);
            assert_eq!(kind.delay_ms(kind.free_attempts() + 1), FIRST_DELAY_MS);
            assert_eq!(kind.delay_ms(u32::MAX), MAX_DELAY_MS);
        }
    }

    #[test]
    fn network_counter_decays_and_account_counter_does_not() {
        let row = AttemptCounter { count: 10, counted_ms: 1_000, ..AttemptCounter::default() };
        let decayed_row = CounterKind::Network.apply_decay(row.clone(), 1_000 + 3 * NETWORK_DECAY_MS + 7);
        assert_eq!((decayed_row.count, decayed_row.counted_ms), (7, 1_000 + 3 * NETWORK_DECAY_MS));
        assert_eq!(CounterKind::Network.apply_decay(row.clone(), u64::MAX).count, 0);
        assert_eq!(CounterKind::Account.apply_decay(row.clone(), u64::MAX), row);
    }

    #[test]
    fn first_delay_is_reported_once() {
        let mut row = AttemptCounter::default();
        let reported: Vec<bool> = (0..9).map(|_| CounterKind::NameAndNetwork.count_attempt(&mut row, 1)).collect();
        assert_eq!(reported.iter().filter(|reported| **reported).count(), 1);
        assert!(reported[usize::try_from(FREE_ATTEMPTS_PER_NAME_AND_NETWORK).unwrap()]);
        CounterKind::NameAndNetwork.refund_attempt(&mut row);
        assert!(!CounterKind::NameAndNetwork.count_attempt(&mut row, 1));
    }
}
