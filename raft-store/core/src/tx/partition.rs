//! Removes everything under a [partition key](crate::Key::IS_PARTITIONED), such as a realm's ID, in bounded steps.

use std::ops::RangeInclusive;

use super::Tx;
use crate::audit::{AuditChain, MAX_PRUNED};
use crate::ids::{ClusterLevel, MarkerId, SetId};
use crate::key::Key;
use crate::kv::{Keyspace, prefix_end};
use crate::layout::{self, KeyKind};
use crate::limits::MAX_MUTATIONS;
use crate::read::{AbortCause, AbortError, Read as _};
use crate::table::Table;
use crate::wire::mutation;

/// Maximum number of records, epochs or markers that one call removes.
const KEYS_PER_STEP: usize = 256;
/// A step removes no further record once the transaction has this many mutations. The rest is room for the index
/// entries of one large record.
const MUTATIONS_PER_STEP: usize = MAX_MUTATIONS / 4;
/// Number of mutations with which one call prunes an audit chain.
const PRUNES_PER_STEP: u64 = 4;

impl Tx<'_> {
    /// Returns the number of mutations so far, which must stay within [`MAX_MUTATIONS`].
    #[must_use]
    pub fn mutation_count(&self) -> usize {
        let keys = self.rows.len() + self.index.len() + self.touched_keys.len() + self.forgotten_keys.len();
        keys + self.audit_mutations.len()
    }

    /// Deletes the first records of `T` under a key prefix, whether or not they have expired. Returns their number,
    /// which is zero only if there are none. It does not guard against records that are being added.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn delete_first<T: Table>(&mut self, prefix: &impl Key) -> Result<usize, AbortError> {
        let mut deleted = 0;
        for key in self.first_keys(&layout::row_key(T::ID, &prefix.to_bytes()))? {
            self.delete::<T>(&T::Key::from_bytes(layout::typed_part(&key))?)?;
            deleted += 1;
            if self.mutation_count() >= MUTATIONS_PER_STEP {
                break;
            }
        }
        Ok(deleted)
    }

    /// Removes the first epochs of a set under a key prefix, and returns their number. The caller must have deleted the
    /// records of these sets: a set without an epoch counts as empty.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn forget_first_epochs(&mut self, set: SetId, prefix: &impl Key) -> Result<usize, AbortError> {
        self.forget_first(&layout::epoch_key(set, &prefix.to_bytes()))
    }

    /// Removes the first markers under a key prefix, of any kind in `ids`, and returns their number. Use this only if
    /// their subjects are permanently gone.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn forget_first_markers(&mut self, ids: RangeInclusive<u16>, prefix: &impl Key) -> Result<usize, AbortError> {
        let end = [KeyKind::Expiry as u8];
        let mut from = layout::marker_key(MarkerId(*ids.start()), &[]);
        while let Some((key, _)) = self.view.kv.range(Keyspace::State, &from, &end, 1)?.first()
            && let Some(id) = layout::parse_id(key).filter(|id| ids.contains(id)).map(MarkerId)
        {
            let forgotten = self.forget_first(&layout::marker_key(id, &prefix.to_bytes()))?;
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

    fn first_keys(&self, prefix: &[u8]) -> Result<Vec<Vec<u8>>, AbortError> {
        let pairs = self.view.kv.range(Keyspace::State, prefix, &prefix_end(prefix), KEYS_PER_STEP)?;
        Ok(pairs.into_iter().map(|(key, _)| key).collect())
    }

    fn forget_first(&mut self, prefix: &[u8]) -> Result<usize, AbortError> {
        if self.level() < ClusterLevel::RELEASE_0_3 {
            return Err(AbortCause::LevelTooLow("removing epochs and markers").into());
        }
        let keys = self.first_keys(prefix)?;
        let count = keys.len();
        self.forgotten_keys.extend(keys);
        Ok(count)
    }
}
