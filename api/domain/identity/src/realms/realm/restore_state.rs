//! The effects of a realm's own [restore](crate::restore::single_realm) on its service and on its tokens.
//!
//! A token's `jti` and the revocation list carry *token revisions*: the cluster's revisions plus the realm's offset. A
//! restore chooses an offset above every token revision that the realm has used, in whichever cluster. All earlier
//! tokens are then recognised as revoked, also by services that validate them offline.

use raft_store_core::{AbortError, Read, Revision, StoredRecord, Timestamp, Tx};

use super::host::HostName;
use super::record::{Realm, RealmByHost, Realms};
use super::restore_mark::{RestoreMark, RestoreStage};
use crate::ids::RealmId;
use crate::restore::{INCARNATION_SHIFT, incarnation_of};
use crate::tokens::token::Jti;

/// The position of a mark's tag in the random part of a `jti`. It follows the tag of the cluster's incarnation.
const TAG_RANGE: std::ops::Range<usize> = 4..8;

impl RestoreMark {
    /// Creates the mark of a restore at the cluster's revision `current`, for a realm whose tokens are known to have
    /// revisions up to `last_revision`. Returns `None` if revisions would overflow.
    pub(crate) fn after(
        last_revision: u64,
        current: Revision,
        now: Timestamp,
        tag: u32,
        arrived_ms: u64,
    ) -> Option<Self> {
        // The source may have issued tokens that its backups do not show, and may have begun another incarnation. The
        // time puts a later restore of the same backup above an earlier one.
        let incarnation = incarnation_of(Revision(last_revision)) + 2;
        let revision_offset =
            incarnation.checked_mul(1 << INCARNATION_SHIFT).filter(|first| *first < u64::MAX / 4)? + now.0;
        let first_revision = revision_offset + current.0;
        Some(Self { revision_offset, first_revision, tag, restored_ms: now.0, arrived_ms, last_event: 0 })
    }

    /// Converts a `jti` with a revision of the cluster into the one that the realm's token carries.
    pub(crate) fn apply(&self, mut jti: Jti) -> Jti {
        jti.revision.0 = jti.revision.0.saturating_add(self.revision_offset);
        jti.random[TAG_RANGE].copy_from_slice(&self.tag.to_be_bytes());
        jti
    }
}

impl Realm {
    /// Returns whether a restore has taken the realm out of service.
    #[must_use]
    pub fn is_restoring(&self) -> bool {
        self.restore_stage() != RestoreStage::None
    }

    /// Returns whether any of the realm's records may be missing, because it is being purged or replaced.
    #[must_use]
    pub fn is_incomplete(&self) -> bool {
        self.is_purging() || self.restore_stage() == RestoreStage::Replacing
    }

    /// Returns whether two records belong to one realm, which has not left the cluster between them.
    pub(crate) fn is_same_realm(&self, other: &Self) -> bool {
        (self.created_ms, self.arrived_ms()) == (other.created_ms, other.arrived_ms())
    }

    pub(crate) fn arrived_ms(&self) -> u64 {
        self.restore_mark.map_or(0, |mark| mark.arrived_ms)
    }

    /// Returns whether an event of the realm's audit chain precedes the end of its latest restore or move.
    #[must_use]
    pub fn is_event_pre_restore(&self, number: u64) -> bool {
        self.restore_mark.is_some_and(|mark| number <= mark.last_event)
    }

    /// Converts a revision of the cluster into a token revision.
    #[must_use]
    pub fn to_token_revision(&self, revision: Revision) -> u64 {
        revision.0.saturating_add(self.restore_mark.map_or(0, |mark| mark.revision_offset))
    }

    /// Converts a token revision into a revision of the cluster, which is zero if it precedes the latest restore.
    pub(crate) fn to_cluster_revision(&self, token_revision: u64) -> Revision {
        match self.restore_mark {
            None => Revision(token_revision),
            Some(mark) if token_revision < mark.first_revision => Revision(0),
            Some(mark) => Revision(token_revision - mark.revision_offset),
        }
    }

    /// Returns the cluster's revision at which a token was issued, or `None` if it was not issued since the realm's
    /// latest restore or move.
    pub(crate) fn issued_revision(&self, jti: &Jti) -> Option<Revision> {
        let is_current = |mark: RestoreMark| {
            jti.revision.0 >= mark.first_revision && jti.random[TAG_RANGE] == mark.tag.to_be_bytes()
        };
        self.restore_mark.is_none_or(is_current).then(|| self.to_cluster_revision(jti.revision.0))
    }
}

/// Returns the token revision of a state. Unlike the cluster's revision, it never repeats in a realm that was moved.
///
/// # Errors
/// When storage fails.
pub fn token_revision(read: &dyn Read, id: &RealmId) -> Result<u64, AbortError> {
    Ok(read.get::<Realms>(id)?.map_or(read.revision().0, |realm| realm.row.to_token_revision(read.revision())))
}

/// Returns whether a host name belongs to a realm that is out of service only until its restore has finished.
///
/// # Errors
/// When storage fails.
pub fn is_host_restoring(read: &dyn Read, host: &HostName) -> Result<bool, AbortError> {
    let holder = read.find::<RealmByHost>(&host.as_str().to_owned())?;
    Ok(holder.is_some_and(|holder| holder.row.is_restoring() && holder.row.deletion.is_none()))
}

pub(crate) fn set_restore_stage(
    tx: &mut Tx<'_>,
    mut stored: StoredRecord<Realms>,
    stage: RestoreStage,
) -> Result<(), AbortError> {
    stored.row.set_restore_stage(stage);
    tx.put::<Realms>(stored.key, stored.row)?.map_err(|_| AbortError::corrupt("realm index"))
}

/// After a restore of the whole cluster, gives a realm the token revisions that it had in the last known state, so that
/// they do not decrease.
pub(crate) fn keep_token_revisions(tx: &mut Tx<'_>, id: &RealmId, latest: RestoreMark) -> Result<(), AbortError> {
    let Some(mut stored) = tx.get::<Realms>(id)? else { return Ok(()) };
    let RestoreMark { revision_offset, first_revision, tag, .. } = latest;
    let own = stored.row.restore_mark.unwrap_or_default();
    stored.row.restore_mark = Some(RestoreMark { revision_offset, first_revision, tag, ..own });
    tx.put::<Realms>(stored.key, stored.row)?.map_err(|_| AbortError::corrupt("realm index"))
}
