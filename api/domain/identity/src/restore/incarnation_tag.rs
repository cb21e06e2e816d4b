//! Distinguishes the access tokens of clusters that have the same signing keys and the same incarnation: two restores
//! of one backup, or two recoveries from different survivors (ADR 0058).

use raft_store_core::{AbortError, ClusterLevel, Read, Revision, Table, TableId, Tx};

use super::pre_restore::incarnation_of;
use crate::tables;
use crate::tokens::token::Jti;

/// The number of revisions by which a token may be ahead of the state that checks it, in an incarnation without a tag.
/// A transaction may run on a lagging follower.
const MAX_LAG: u64 = 16_000;

/// Random bytes that a restore or recovery generates. The random part of each `jti` that the new cluster issues begins
/// with them.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct IncarnationTag {
    /// Four bytes. They are not secret: the signature protects the `jti`.
    #[prost(bytes = "vec", tag = "1")]
    pub prefix: Vec<u8>,
}

impl IncarnationTag {
    /// Generates a tag with a source of random bytes.
    pub fn generate(fill_random: impl FnOnce(&mut [u8])) -> Self {
        let mut prefix = vec![0; 4];
        fill_random(&mut prefix);
        Self { prefix }
    }

    /// Overwrites the first bytes of the random part of a `jti`.
    pub(crate) fn apply(&self, mut random: [u8; 16]) -> [u8; 16] {
        for (byte, tag) in random.iter_mut().zip(&self.prefix) {
            *byte = *tag;
        }
        random
    }
}

/// Tags by incarnation. The first incarnation has no tag, nor does an incarnation that began below this table's cluster
/// level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IncarnationTags;

impl Table for IncarnationTags {
    type Key = u64;
    type Row = IncarnationTag;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::INCARNATION_TAGS;
    const NAME: &'static str = "incarnation tags";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// Stores the tag of an incarnation that has not issued any token yet. Does nothing at a cluster level at which nodes
/// of release 0.3 may join, because their tokens would lack the tag.
///
/// # Errors
/// When storage fails.
pub fn tag_incarnation(tx: &mut Tx<'_>, incarnation: u64, tag: &IncarnationTag) -> Result<(), AbortError> {
    if tx.level() >= IncarnationTags::SINCE {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<IncarnationTags>(incarnation, tag.clone())?;
    }
    Ok(())
}

/// Loads the tag of an incarnation. Reads nothing for the first incarnation, so there is no cost for a cluster that was
/// never restored or recovered.
fn load_tag(read: &dyn Read, incarnation: u64) -> Result<Option<IncarnationTag>, AbortError> {
    if incarnation == 0 || read.level() < IncarnationTags::SINCE {
        return Ok(None);
    }
    Ok(read.get::<IncarnationTags>(&incarnation)?.map(|stored| stored.row))
}

/// Returns the tag for a token that is issued now.
pub(crate) fn current_tag(read: &dyn Read) -> Result<Option<IncarnationTag>, AbortError> {
    load_tag(read, read.incarnation())
}

/// Returns whether a token was issued by another restore or recovery of this cluster's data.
pub(crate) fn is_from_other_cluster(read: &dyn Read, jti: &Jti) -> Result<bool, AbortError> {
    let incarnation = incarnation_of(jti.revision);
    if incarnation > read.incarnation() {
        return Ok(true);
    }
    Ok(match load_tag(read, incarnation)? {
        Some(tag) => !jti.random.starts_with(&tag.prefix),
        None => incarnation > 0 && !read.has_applied(Revision(jti.revision.0.saturating_sub(MAX_LAG))),
    })
}
