//! Which faults a seed has. Some need conditions that seldom arise among the others, and get seeds of their own.

/// The faults of one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Focus {
    /// All kinds.
    Mixed,
    /// Only leaders that are stranded with one follower, in a cluster of five.
    Stranded,
    /// Only leaders that are cut off while responses drain to them.
    SlowDrain,
}

impl Focus {
    pub(crate) const fn of_seed(seed: u64) -> Self {
        match seed % 8 {
            6 => Self::SlowDrain,
            7 => Self::Stranded,
            _ => Self::Mixed,
        }
    }
}
