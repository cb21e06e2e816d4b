//! Deliberate bugs for test-only builds, one per process, which prove that the fault-injection tests can fail.
//!
//! A build without the `mutants` feature contains none of them: [`Mutant::is_active`] is then `false` at compile time.
//! With the feature, the environment variable [`MUTANT_ENV_VAR`] selects the mutant; if it is unset, the build behaves
//! normally. `tests/simulation/mutants.txt` and `tests/chaos/mutants.txt` list the scenario or seed that catches each
//! mutant.

/// The environment variable that selects the process's mutant by its [`Mutant::name`].
pub const MUTANT_ENV_VAR: &str = "RAFT_STORE_MUTANT";

/// Declares a crate's `Mutant` enum. The crate needs a feature `mutants`, and a constant `MUTANT_ENV_VAR` in scope.
#[macro_export]
macro_rules! mutants {
    ($($(#[doc = $doc:literal])+ $variant:ident = $name:literal,)+) => {
        /// A deliberate bug.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Mutant {
            $($(#[doc = $doc])+ $variant,)+
        }

        impl Mutant {
            /// All mutants.
            pub const ALL: &'static [Self] = &[$(Self::$variant,)+];

            /// Returns the name used in [`MUTANT_ENV_VAR`] and in the mutant lists.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)+
                }
            }

            /// Returns whether this bug is enabled in the current process.
            #[cfg(not(feature = "mutants"))]
            #[must_use]
            #[inline(always)]
            #[allow(clippy::inline_always, reason = "release builds must contain no trace of a mutant")]
            pub const fn is_active(self) -> bool {
                false
            }

            /// Returns whether this bug is enabled in the current process.
            #[cfg(feature = "mutants")]
            #[must_use]
            pub fn is_active(self) -> bool {
                static CHOSEN: std::sync::LazyLock<Option<String>> =
                    std::sync::LazyLock::new(|| std::env::var(MUTANT_ENV_VAR).ok());
                CHOSEN.as_deref() == Some(self.name())
            }
        }
    };
}

mutants! {
    /// An append is acknowledged before it is synced.
    AcknowledgeEarly = "acknowledge-before-fsync",
    /// A transaction's reads are not guarded, so single-use items are read and then written non-atomically.
    ReadThenWrite = "read-then-write-consume",
    /// A follower serves linearizable reads from its local state.
    StaleIntrospection = "stale-introspection",
    /// A read joins a `ReadIndex` request that is already in flight.
    JoinedInFlight = "read-index-joined-in-flight",
    /// A read opens its view before waiting for the read index.
    ViewBeforeWait = "view-opened-before-wait",
    /// A put or delete does not touch the epochs of its sets.
    EpochUntouched = "epoch-not-touched",
    /// The result of a read-only transaction is returned although its view was never confirmed.
    UnconfirmedAnswer = "answer-from-stale-view",
    /// A conflict is not recorded as an outcome.
    ConflictForgotten = "conflict-forgotten",
    /// After an unknown outcome, the transaction is re-evaluated under a new attempt ID.
    UnknownReevaluated = "unknown-reevaluated",
    /// An entry that openraft discarded is treated as definitely not appended.
    DiscardedRejected = "discarded-taken-as-rejected",
    /// Expiry is checked against the node's own wall clock.
    LocalClock = "expiry-by-local-clock",
    /// RocksDB's default WAL recovery mode is used, which rolls back past a corrupt record.
    DefaultRecovery = "default-wal-recovery",
    /// The sentinel is written but never compared.
    SentinelIgnored = "sentinel-ignored",
    /// A snapshot that a member has just installed counts as held only once its log is purged.
    InstalledForgotten = "installed-snapshot-forgotten",
    /// A received snapshot's checksums are not verified.
    ChecksumSkipped = "snapshot-checksum-skipped",
    /// An attempt that was already applied is applied again.
    Undeduplicated = "missing-dedup",
    /// The leader responds to a resend with an early conflict.
    EarlyConflict = "early-conflict-to-resend",
    /// A vote is granted before it is synced.
    VoteUnsynced = "vote-not-synced",
    /// The log is purged beyond what the snapshot holds.
    EarlyPurge = "early-purge",
    /// The age of a read is measured from the `ReadIndex` response instead of the request.
    GraceFromReceipt = "grace-from-receipt",
    /// A heartbeat is acknowledged without checking which leader Raft knows.
    HeartbeatUnasked = "heartbeat-answered-unasked",
    /// A late response to an append counts as the response to a newer heartbeat, and so confirms a read.
    ConfirmedByAppends = "read-confirmed-by-appends",
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_distinct_and_no_mutant_is_active_by_default() {
        let mut names: Vec<&str> = Mutant::ALL.iter().map(|mutant| mutant.name()).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), Mutant::ALL.len());
        assert!(Mutant::ALL.iter().all(|mutant| !mutant.is_active()));
    }
}
