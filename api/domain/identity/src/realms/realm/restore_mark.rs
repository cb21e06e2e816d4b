//! The parts of a realm's record that describe its own restore: the stage of a running one, and the mark that the latest
//! one has left.

/// The effect of a running restore on a realm. The numbers are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
pub enum RestoreStage {
    /// The realm is not being restored.
    None = 0,
    /// The realm is out of service, and its data is unchanged.
    Paused = 1,
    /// The realm is out of service, and any of its records may be missing.
    Replacing = 2,
}

/// The result of a realm's latest restore or move. Times are cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RestoreMark {
    /// The difference between the realm's token revisions and the cluster's revisions.
    #[prost(uint64, tag = "1")]
    pub revision_offset: u64,
    /// The lowest token revision that is not revoked.
    #[prost(uint64, tag = "2")]
    pub first_revision: u64,
    /// Random bytes in each `jti`, which distinguish restores of the same backup into different clusters.
    #[prost(fixed32, tag = "3")]
    pub tag: u32,
    /// When the restore finished.
    #[prost(uint64, tag = "4")]
    pub restored_ms: u64,
    /// When the realm was last imported into a cluster that did not have it; zero if it never was.
    #[prost(uint64, tag = "5")]
    pub arrived_ms: u64,
    /// The number of the restore's last audit event. Events up to it may have the log indexes of another cluster.
    #[prost(uint64, tag = "6")]
    pub last_event: u64,
}
