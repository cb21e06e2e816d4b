//! Identifiers and units of the store.

use std::fmt;

macro_rules! number {
    ($(#[$doc:meta])* $name:ident, $inner:ty) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub $inner);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

number!(
    /// The log index at which a record was last written. A restored cluster starts its log above incarnation × 2⁴⁴, so
    /// revisions of different lives never meet.
    Revision,
    u64
);
number!(
    /// Cluster time in milliseconds since the Unix epoch, stamped by the leader; never a node's own wall clock.
    Timestamp,
    u64
);
number!(
    /// A member of the cluster. Never reused.
    NodeId,
    u64
);
number!(
    /// A table; never reused.
    TableId,
    u16
);
number!(
    /// An index; never reused, unique over all tables.
    IndexId,
    u16
);
number!(
    /// A declared set; never reused, unique over all tables.
    SetId,
    u16
);
number!(
    /// A not-before marker kind; never reused.
    MarkerId,
    u16
);
number!(
    /// The replicated cluster level: which features may be written.
    Level,
    u32
);

impl Revision {
    /// The revision of the rows, markers and epochs that the current transaction has written, until it commits.
    ///
    /// It is greater than every committed revision and the same for all of the transaction's writes, as the revision of the
    /// commit will be. A comparison of two revisions therefore gives the same result inside the transaction as after it.
    pub const UNCOMMITTED: Self = Self(u64::MAX);

    /// Whether this is the revision of a commit. Only a committed revision identifies a row's content, so a cache that is
    /// keyed by revision must not keep anything else.
    #[must_use]
    pub const fn is_committed(self) -> bool {
        self.0 != Self::UNCOMMITTED.0
    }
}

impl Level {
    /// The level of the first release.
    pub const FIRST: Self = Self(1);
    /// Indexes that come to tables with records: see [`crate::fill`].
    pub const LATE_INDEXES: Self = Self(2);
    /// Cluster settings, earlier cluster keys, and what a restore leaves behind.
    pub const BACKUPS: Self = Self(2);
    /// Members that read and never vote, and members that replace others.
    pub const READERS: Self = Self(2);
    /// Virtual organisations and the keys that sign for them.
    pub const VOMS: Self = Self(2);
    /// Sessions that began with a certificate.
    pub const CERTIFICATE_SESSIONS: Self = Self(2);
    /// Roles with a range and an end, sign-ins of several steps, and messages that outlive the leader that sends them.
    pub const PEOPLE: Self = Self(3);
    /// Every stored format that is new in release 0.4.
    pub const RELEASE_0_4: Self = Self(4);
    /// The highest level this binary understands. A new cluster begins at it; others are raised by their operators, once every
    /// member understands it.
    pub const SUPPORTED: Self = Self::RELEASE_0_4;

    /// What a cluster can do from this level on, for its operators.
    #[must_use]
    pub const fn brings(self) -> &'static str {
        match self.0 {
            1 => "everything of the first release",
            2 => {
                "cluster settings with their history, scheduled backups, read replicas, VOMS, sign-in with certificates, indexes over records that are there already"
            }
            3 => {
                "roles with a range and an end, sign-ins of several steps, messages that outlive the leader that sends them"
            }
            4 => "outbox budgets by realm and destination, access reviews that can be cancelled and held",
            _ => "something that this version does not know",
        }
    }
}

impl Timestamp {
    /// This instant plus `ms` milliseconds, saturating.
    #[must_use]
    pub const fn plus_ms(self, ms: u64) -> Self {
        Self(self.0.saturating_add(ms))
    }

    /// Whole seconds since the Unix epoch.
    #[must_use]
    pub const fn seconds(self) -> u64 {
        self.0 / 1000
    }
}

/// Names one attempt: fixed bytes that may be sent again until its outcome is known.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AttemptId(pub [u8; 16]);

impl fmt::Debug for AttemptId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for AttemptId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}
