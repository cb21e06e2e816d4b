//! Brute-force protection: how attempts are counted, and the delays that result. The functions are pure.

use super::counters::LoginAttempt;

/// The number of attempts on one user name or email address from one network before a delay applies. This allows for
/// typing errors.
pub const PAIR_FREE: u32 = 5;
/// The number of attempts before a delay applies in a browser that has signed in to the account before.
pub const DEVICE_FREE: u32 = 5;
/// The number of attempts on one account from all unknown browsers together before a delay applies. With the maximum
/// delay, this allows at most a hundred attempts in twelve hours (NIST SP 800-63B-4 §3.2.2).
pub const ACCOUNT_FREE: u32 = 20;
/// The number of attempts on one account that are exempt from the account's delay because their networks are within
/// [`PAIR_FREE`]. Attackers must use these up, which takes several networks, before they can lock the owner out of
/// another network.
pub const ACCOUNT_FRESH: u32 = 20;
/// The number of attempts from one network on all accounts before a delay applies. A whole institution may share one IP
/// address.
pub const SOURCE_FREE: u32 = 100;
/// The interval after which one attempt of a network is forgotten, in ms. An institution's daily typing errors leave no
/// trace, while a list of stolen passwords can be tried at only two per minute.
pub const SOURCE_FORGIVES_MS: u64 = 30_000;
/// The number of wrong device user codes that one user may enter before a delay applies. Networks are limited by
/// [`SOURCE_FREE`].
pub const USER_CODES_FREE: u32 = 5;
/// The number of wrong second-factor codes before a delay applies.
pub const CODES_FREE: u32 = 5;
/// The first delay, in ms. Each further attempt doubles it.
pub(super) const FIRST_DELAY_MS: u64 = 1_000;
/// The maximum delay, in ms, so that no user is locked out permanently.
pub const LONGEST_DELAY_MS: u64 = 15 * 60 * 1000;
/// How long after the last attempt a counter expires, in ms.
pub const REMEMBERED_MS: u64 = 12 * 3600 * 1000;

/// The kind of an attempt counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Attempts on a name, as typed, from one network. It does not count by account, because a delay must not reveal
    /// that a user name and an email address belong to the same account.
    Pair,
    /// Attempts on an account in one browser that has signed in to it before.
    Device,
    /// Attempts on an account in all other browsers.
    Account,
    /// Attempts from one network on all accounts.
    Source,
    /// Unknown device user codes that one user has entered.
    UserCodes,
    /// Unknown device user codes that were entered from one network.
    UserCodesOfSource,
    /// Wrong codes for a user's second factors.
    Codes,
}

impl Kind {
    /// Returns whether counted attempts are forgotten one by one over time.
    const fn forgives(self) -> bool {
        matches!(self, Self::Source | Self::UserCodesOfSource)
    }

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Pair => "name and network",
            Self::Device => "device",
            Self::Account => "account",
            Self::Source => "network",
            Self::UserCodes => "user codes",
            Self::UserCodesOfSource => "user codes of a network",
            Self::Codes => "second factor",
        }
    }

    const fn free(self) -> u32 {
        match self {
            Self::Pair => PAIR_FREE,
            Self::Device => DEVICE_FREE,
            Self::Account => ACCOUNT_FREE,
            Self::Source | Self::UserCodesOfSource => SOURCE_FREE,
            Self::UserCodes => USER_CODES_FREE,
            Self::Codes => CODES_FREE,
        }
    }

    /// Returns the delay after this many attempts, in ms.
    pub(super) const fn delay_ms(self, count: u32) -> u64 {
        match count.checked_sub(self.free()) {
            None | Some(0) => 0,
            // Ten doublings exceed the maximum delay.
            Some(beyond @ 1..=10) => {
                let delay = FIRST_DELAY_MS << (beyond - 1);
                if delay < LONGEST_DELAY_MS { delay } else { LONGEST_DELAY_MS }
            }
            Some(_) => LONGEST_DELAY_MS,
        }
    }

    /// Returns the counter as of `now_ms`, without the attempts that have been forgotten by then.
    pub(super) fn at(self, mut row: LoginAttempt, now_ms: u64) -> LoginAttempt {
        if self.forgives() {
            let forgiven = now_ms.saturating_sub(row.counted_ms) / SOURCE_FORGIVES_MS;
            row.count = row.count.saturating_sub(u32::try_from(forgiven).unwrap_or(u32::MAX));
            row.counted_ms = row.counted_ms.saturating_add(forgiven.saturating_mul(SOURCE_FORGIVES_MS)).min(now_ms);
        }
        row
    }

    /// Counts one attempt. Returns whether it is the first one that causes a delay.
    pub(crate) fn count(self, row: &mut LoginAttempt, now_ms: u64) -> bool {
        if !self.forgives() || row.count == 0 {
            row.counted_ms = now_ms;
        }
        row.count = row.count.saturating_add(1);
        let delay = self.delay_ms(row.count);
        row.next_ms = if delay == 0 { 0 } else { now_ms.saturating_add(delay) };
        row.expires_ms = now_ms.saturating_add(REMEMBERED_MS);
        let crosses = delay > 0 && !row.reported;
        row.reported |= crosses;
        crosses
    }

    /// Refunds an attempt that turned out to be the owner's.
    pub(super) fn take_back(self, row: &mut LoginAttempt) {
        row.count = row.count.saturating_sub(1);
        if self.delay_ms(row.count) == 0 {
            row.next_ms = 0;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_double_from_a_second_to_a_quarter_of_an_hour() {
        let delays: Vec<u64> = (0..18).map(|count| Kind::Pair.delay_ms(count) / 1000).collect();
        assert_eq!(delays, [0, 0, 0, 0, 0, 0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 900, 900]);
        for kind in [Kind::Pair, Kind::Device, Kind::Account, Kind::Source, Kind::UserCodes, Kind::UserCodesOfSource] {
            assert_eq!(kind.delay_ms(kind.free()), 0);
            assert_eq!(kind.delay_ms(kind.free() + 1), FIRST_DELAY_MS);
            assert_eq!(kind.delay_ms(u32::MAX), LONGEST_DELAY_MS);
        }
    }

    #[test]
    fn a_network_is_forgiven_by_and_by_and_an_account_is_not() {
        let row = LoginAttempt { count: 10, counted_ms: 1_000, ..LoginAttempt::default() };
        let later = Kind::Source.at(row.clone(), 1_000 + 3 * SOURCE_FORGIVES_MS + 7);
        assert_eq!((later.count, later.counted_ms), (7, 1_000 + 3 * SOURCE_FORGIVES_MS));
        assert_eq!(Kind::Source.at(row.clone(), u64::MAX).count, 0);
        assert_eq!(Kind::Account.at(row.clone(), u64::MAX), row);
    }

    #[test]
    fn the_first_delay_is_told_once() {
        let mut row = LoginAttempt::default();
        let told: Vec<bool> = (0..9).map(|_| Kind::Pair.count(&mut row, 1)).collect();
        assert_eq!(told.iter().filter(|told| **told).count(), 1);
        assert!(told[usize::try_from(PAIR_FREE).unwrap()]);
        Kind::Pair.take_back(&mut row);
        assert!(!Kind::Pair.count(&mut row, 1));
    }
}
