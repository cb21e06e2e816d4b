//! Removes everything under a [partition key](crate::Key::IS_PARTITIONED), such as a realm's ID, in bounded steps.

use std::ops::RangeInclusive;

use super::Tx;
use crate::abort::{AbortCause, AbortError};
use crate::audit::{AuditChain, MAX_PRUNED};
use crate::ids::{ClusterLevel, MarkerId, SetId};
use crate::key::Key;
use crate::kv::{Keyspace, prefix_end};
use crate::layout::{self, KeyKind};
use crate::limits::MAX_MUTATIONS;
use crate::read::Read as _;
use crate::table::Table;
use crate::wire::mutation;

/// Maximum number of records, epochs or markers that one call removes.
const KEYS_PER_STEP: usize = 256;
/// A step removes no further record once the transaction has this many mutations. The rest is room for the index
/// entries of one large record.
const MUTATIONS_PER_STEP: usize = MAX_MUTATIONS / 4;
/// Number of mutations with which one call prunes an audit chain.
const PRUNES_PER_STEP: u64 = 4;

/// The last key that a removal in steps has removed; initially none.
///
/// The storage engine keeps a tombstone for each removed key until it is compacted, and a range read visits them all.
/// If each step read from the start of the range, the cost of the removal would be quadratic.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RemovalPosition(Vec<u8>);

impl RemovalPosition {
    /// Returns the first key to read under `prefix`. A position outside the prefix has no effect.
    fn resume_in(&self, prefix: &[u8]) -> Vec<u8> {
        if self.0.starts_with(prefix) { [self.0.as_slice(), &[0]].concat() } else { prefix.to_vec() }
    }
}

impl Tx<'_> {
    /// Returns the number of mutations so far, which must stay within [`MAX_MUTATIONS`].
    #[must_use]
    pub fn mutation_count(&self) -> usize {
        let keys = self.rows.len() + self.index.len() + self.touched_keys.len() + self.forgotten_keys.len();
        keys + self.audit_mutations.len()
    }

    /// Deletes the next records of `T` under a key prefix, whether or not they have expired, and advances `position`.
    /// Returns their number, which is zero only if none follows the position. It does not guard against records that
    /// are being added.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn delete_next<T: Table>(
        &mut self,
        prefix: &impl Key,
        position: &mut RemovalPosition,
    ) -> Result<usize, AbortError> {
        let mut deleted = 0;
        for key in self.next_keys(&layout::row_key(T::ID, &prefix.to_bytes()), position)? {
            self.delete::<T>(&T::Key::from_bytes(layout::typed_part(&key))?)?;
            position.0 = key;
            deleted += 1;
            if self.mutation_count() >= MUTATIONS_PER_STEP {
                break;
            }
        }
        Ok(deleted)
    }

    /// Removes the next epochs of a set under a key prefix, advances `position`, and returns their number. A set
    /// without an epoch counts as empty, so use this only on sets whose records are deleted or will never be read.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn forget_next_epochs(
        &mut self,
        set: SetId,
        prefix: &impl Key,
        position: &mut RemovalPosition,
    ) -> Result<usize, AbortError> {
        self.forget_next(&layout::epoch_key(set, &prefix.to_bytes()), position)
    }

    /// Removes the next markers under a key prefix, of any kind in `ids`, advances `position`, and returns their
    /// number. Use this only if their subjects are permanently gone.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn forget_next_markers(
        &mut self,
        ids: RangeInclusive<u16>,
        prefix: &impl Key,
        position: &mut RemovalPosition,
    ) -> Result<usize, AbortError> {
        let end = [KeyKind::Expiry as u8];
        let mut from =
            layout::marker_key(MarkerId(*ids.start()), &[]).max(position.resume_in(&[KeyKind::Marker as u8]));
        while let Some((key, _)) = self.view.kv.range(Keyspace::State, &from, &end, 1)?.first()
            && let Some(id) = layout::parse_id(key).filter(|id| ids.contains(id)).map(MarkerId)
        {
            let forgotten = self.forget_next(&layout::marker_key(id, &prefix.to_bytes()), position)?;
            if forgotten > 0 {
                return Ok(forgotten);
            }
            from = prefix_end(&layout::marker_key(id, &[]));
        }
        Ok(0)
    }

    /// Removes the oldest events of a chain or, if it has none, its head and base. Returns `false` if nothing of the
    /// chain is left.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn remove_audit_chain_step(&mut self, chain: &AuditChain) -> Result<bool, AbortError> {
        if self.level() < ClusterLevel::RELEASE_0_4 {
            return Err(AbortCause::LevelTooLow("removing an audit chain").into());
        }
        let pruned = self.view.audit_base(chain.name())?.head.count;
        let end = self.view.audit_head(chain.name())?.count;
        if end == 0 {
            return Ok(false);
        }
        if pruned == end {
            self.audit_mutations.push(mutation::Kind::AuditRemove(chain.name().to_owned()));
        }
        for first in (0..PRUNES_PER_STEP).map(|step| pruned + step * MAX_PRUNED + 1).filter(|first| *first <= end) {
            self.prune_audit(chain, first, end.min(first + MAX_PRUNED - 1), Vec::new());
        }
        Ok(true)
    }

    fn next_keys(&self, prefix: &[u8], position: &RemovalPosition) -> Result<Vec<Vec<u8>>, AbortError> {
        let from = position.resume_in(prefix);
        let pairs = self.view.kv.range(Keyspace::State, &from, &prefix_end(prefix), KEYS_PER_STEP)?;
        Ok(pairs.into_iter().map(|(key, _)| key).collect())
    }

    fn forget_next(&mut self, prefix: &[u8], position: &mut RemovalPosition) -> Result<usize, AbortError> {
        if self.level() < ClusterLevel::RELEASE_0_3 {
            return Err(AbortCause::LevelTooLow("removing epochs and markers").into());
        }
        let keys = self.next_keys(prefix, position)?;
        if let Some(last) = keys.last() {
            position.0.clone_from(last);
        }
        let count = keys.len();
        self.forgotten_keys.extend(keys);
        Ok(count)
    }
}
