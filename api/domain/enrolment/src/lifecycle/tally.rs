//! Decides when a run is too large to proceed without approval.

/// This many may always be suspended or removed at once.
const FEW: usize = 10;
/// Above that, the limit is one in this many: 5 %.
const ONE_IN: usize = 20;

/// The number of users or clients, and how many of them are due to be suspended or removed within a day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// The total number.
    pub all: usize,
    /// The number affected, excluding those already approved.
    pub hit: usize,
}

impl Tally {
    /// Counts one user or client.
    pub(super) fn count(&mut self, is_hit: bool) {
        self.all += 1;
        self.hit += usize::from(is_hit);
    }

    /// Adds the counts of another page.
    pub fn add(&mut self, other: Self) {
        self.all += other.all;
        self.hit += other.hit;
    }

    /// Returns whether an administrator must approve first. A directory that returns an empty list must not expire
    /// every account.
    #[must_use]
    pub const fn is_too_many(self) -> bool {
        self.hit > FEW && self.hit * ONE_IN > self.all
    }

    /// Returns the number that await an administrator's approval.
    #[must_use]
    pub const fn waiting(self) -> usize {
        if self.is_too_many() { self.hit } else { 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_than_ten_and_a_twentieth_are_too_many() {
        for (hit, all, too_many) in
            [(10, 10, false), (11, 11, true), (50, 1_000, false), (51, 1_000, true), (11, 220, false)]
        {
            assert_eq!(Tally { all, hit }.is_too_many(), too_many, "{hit} of {all}");
        }
    }
}
