//! Identifiers and units of the store.

use std::fmt;
use std::time::Duration;

/// The length of a day in milliseconds, the unit of [`Timestamp`].
pub const DAY_MS: u64 = 86_400_000;
/// The length of a day in seconds.
pub const DAY_SECS: u64 = DAY_MS / 1000;
/// The length of a day.
pub const DAY: Duration = Duration::from_millis(DAY_MS);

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
    /// revisions of different incarnations never overlap.
    Revision,
    u64
);
number!(
    /// Cluster time in milliseconds since the Unix epoch, assigned by the leader. Never a node's own wall clock.
    Timestamp,
    u64
);
number!(
    /// The ID of a cluster member. Never reused.
    NodeId,
    u64
);
number!(
    /// The ID of a table. Never reused.
    TableId,
    u16
);
number!(
    /// The ID of an index. Never reused, and unique across all tables.
    IndexId,
    u16
);
number!(
    /// The ID of a declared set. Never reused, and unique across all tables.
    SetId,
    u16
);
number!(
    /// The ID of a kind of not-before marker. Never reused.
    MarkerId,
    u16
);
number!(
    /// The replicated cluster level, which determines the features whose data may be written.
    ClusterLevel,
    u32
);

impl Revision {
    /// The revision of the rows, markers and epochs that the current transaction has written, until it commits.
    ///
    /// It is greater than every committed revision and the same for all of the transaction's writes, as the revision of
    /// the commit will be. A comparison of two revisions therefore gives the same result inside the transaction as
    /// after it.
    pub const UNCOMMITTED: Self = Self(u64::MAX);

    /// The revisions of incarnation n are between n × 2⁴⁴ and (n + 1) × 2⁴⁴.
    pub const INCARNATION_SHIFT: u32 = 44;

    /// Returns the incarnation of the cluster that this revision belongs to. Each restore and recovery starts a new one.
    #[must_use]
    pub const fn incarnation(self) -> u64 {
        self.0 >> Self::INCARNATION_SHIFT
    }

    /// Returns whether this is the revision of a commit. Only a committed revision identifies a row's content, so a
    /// cache that is keyed by revision must not store any other.
    #[must_use]
    pub const fn is_committed(self) -> bool {
        self.0 != Self::UNCOMMITTED.0
    }
}

impl ClusterLevel {
    /// The level of the first release.
    pub const FIRST: Self = Self(1);
    /// Indexes added to tables that already have records; see [`crate::backfill`].
    pub const LATE_INDEXES: Self = Self(2);
    /// Cluster settings, previous cluster keys, and the records that a restore leaves.
    pub const BACKUPS: Self = Self(2);
    /// Read replicas, which never vote, and members that replace other members.
    pub const READ_REPLICAS: Self = Self(2);
    /// Virtual organisations and their signing keys.
    pub const VOMS: Self = Self(2);
    /// Sessions that were authenticated with a certificate.
    pub const CERTIFICATE_SESSIONS: Self = Self(2);
    /// Scoped roles with an expiry, multi-step sign-ins, and messages that survive a change of leader.
    pub const RELEASE_0_3: Self = Self(3);
    /// Every stored format that is new in release 0.4.
    pub const RELEASE_0_4: Self = Self(4);
    /// The highest level that this binary supports. A new cluster starts at this level. An existing cluster is raised
    /// to it by an operator, once every member supports it.
    pub const SUPPORTED: Self = Self::RELEASE_0_4;

    /// Describes the features that this level enables, for operators.
    #[must_use]
    pub const fn feature_summary(self) -> &'static str {
        match self.0 {
            1 => "all features of the first release",
            2 => {
                "cluster settings with their history, scheduled backups, read replicas, VOMS, sign-in with \
                 certificates, indexes on existing records"
            }
            3 => "scoped roles with an expiry, multi-step sign-ins, messages that survive a change of leader",
            4 => {
                "sign-in rules and hooks, custom claims, deleting and moving realms, the audit archive, outbox budgets \
                 by realm and destination, access reviews that can be cancelled or put on hold"
            }
            _ => "features unknown to this version",
        }
    }
}

impl Timestamp {
    /// Returns this timestamp plus `ms` milliseconds, saturating.
    #[must_use]
    pub const fn plus_ms(self, ms: u64) -> Self {
        Self(self.0.saturating_add(ms))
    }

    /// Returns whole seconds since the Unix epoch.
    #[must_use]
    pub const fn seconds(self) -> u64 {
        self.0 / 1000
    }
}

/// The ID of an attempt: a fixed byte sequence that can be resent until its outcome is known.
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
