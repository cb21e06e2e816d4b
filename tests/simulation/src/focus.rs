//! Selects the faults of a seed. Some faults need conditions that rarely arise among the others, so they get seeds of
//! their own.

/// The kinds of faults injected in one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultFocus {
    /// All kinds of faults.
    Mixed,
    /// Only leaders that are stranded with one follower, in a cluster of five.
    Stranded,
    /// Only leaders that are cut off while responses drain to them.
    SlowDrain,
}

impl FaultFocus {
    pub(crate) const fn from_seed(seed: u64) -> Self {
        match seed % 8 {
            6 => Self::SlowDrain,
            7 => Self::Stranded,
            _ => Self::Mixed,
        }
    }
}
