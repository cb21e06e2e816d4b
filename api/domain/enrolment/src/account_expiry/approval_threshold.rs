//! Decides when a run is too large to proceed without approval.

/// The number of suspensions or removals that never needs approval.
const ALWAYS_ALLOWED: usize = 10;
/// Above that, the limit is one in this many: 5 %.
const THRESHOLD_DIVISOR: usize = 20;

/// The number of users or clients, and how many of them are due to be suspended or removed within a day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ExpiryTally {
    /// The total number.
    pub total: usize,
    /// The number affected, excluding those already approved.
    pub affected: usize,
}

impl ExpiryTally {
    /// Counts one user or client.
    pub(super) fn count(&mut self, is_affected: bool) {
        self.total += 1;
        self.affected += usize::from(is_affected);
    }

    /// Adds the counts of another page.
    pub fn merge(&mut self, other: Self) {
        self.total += other.total;
        self.affected += other.affected;
    }

    /// Returns whether an administrator must approve first. A directory that returns an empty list must not expire
    /// every account.
    #[must_use]
    pub const fn needs_approval(self) -> bool {
        self.affected > ALWAYS_ALLOWED && self.affected * THRESHOLD_DIVISOR > self.total
    }

    /// Returns the number that await an administrator's approval.
    #[must_use]
    pub const fn awaiting_approval(self) -> usize {
        if self.needs_approval() { self.affected } else { 0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn more_than_ten_and_more_than_five_percent_need_approval() {
        for (affected, total, expected) in
            [(10, 10, false), (11, 11, true), (50, 1_000, false), (51, 1_000, true), (11, 220, false)]
        {
            assert_eq!(ExpiryTally { total, affected }.needs_approval(), expected, "{affected} of {total}");
        }
    }
}
