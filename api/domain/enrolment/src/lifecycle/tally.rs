//! When a run is too large to go on by itself.

/// So many may always be suspended or removed at once.
const FEW: usize = 10;
/// Beyond that, one in so many: 5 %.
const ONE_IN: usize = 20;

/// How many people or clients there are, and how many of them are to be suspended or removed within a day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// All.
    pub all: usize,
    /// Those whom it would hit, without those for whom it is approved.
    pub hit: usize,
}

impl Tally {
    /// Counts one.
    pub(super) fn count(&mut self, is_hit: bool) {
        self.all += 1;
        self.hit += usize::from(is_hit);
    }

    /// Adds those of another page.
    pub fn add(&mut self, other: Self) {
        self.all += other.all;
        self.hit += other.hit;
    }

    /// Whether somebody has to agree first: a directory that answers with an empty list must not end everybody's account.
    #[must_use]
    pub const fn is_too_many(self) -> bool {
        self.hit > FEW && self.hit * ONE_IN > self.all
    }

    /// How many wait for somebody's agreement.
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
