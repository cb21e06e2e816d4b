//! Runs a sequence of transactions on top of a snapshot, without replicating or storing them.

use std::collections::BTreeMap;

use crate::abort::AbortError;
use crate::apply::{self, ApplyVerdict, Overlay};
use crate::ids::{AttemptId, Revision};
use crate::kv::{Keyspace, KvError, KvPair, ReadKv, WriteOp};
use crate::limits::MAX_DEADLINE_MS;
use crate::outcomes::Outcomes;
use crate::read::Read as _;
use crate::store::TxDecision;
use crate::tx::Tx;
use crate::view::View;

/// A private copy of the state in which each transaction sees the earlier ones. Its clock does not advance.
pub struct Sandbox<'a> {
    base: &'a View<'a>,
    writes: BTreeMap<(Keyspace, Vec<u8>), Option<Vec<u8>>>,
}

impl<'a> Sandbox<'a> {
    /// Creates a sandbox on top of a snapshot.
    #[must_use]
    pub const fn new(base: &'a View<'a>) -> Self {
        Self { base, writes: BTreeMap::new() }
    }

    /// Returns a view of the state after the transactions so far.
    ///
    /// # Errors
    /// When storage fails.
    pub fn view(&self) -> Result<View<'_>, AbortError> {
        let mut view = View::open(self, self.base.sealer, self.base.now())?;
        view.is_sandbox = true;
        Ok(view)
    }

    /// Runs a transaction, with the limits of a real one.
    ///
    /// # Errors
    /// When the transaction aborts or is too large. The state is unchanged then.
    pub fn transact<A>(
        &mut self,
        run: impl FnOnce(&mut Tx<'_>) -> Result<TxDecision<A>, AbortError>,
    ) -> Result<A, AbortError> {
        let view = self.view()?;
        let mut position = view.position();
        let now = view.now();
        let mut tx = Tx::new(view);
        let result = match run(&mut tx)? {
            TxDecision::Commit(result) => result,
            TxDecision::NoWrite(result) => return Ok(result),
        };
        let mut entry = tx.finish(AttemptId([0; 16]), now.plus_ms(MAX_DEADLINE_MS))?;
        entry.timestamp_ms = now.0;
        let mut overlay = Overlay::new(self);
        let index = Revision(position.applied.0 + 1);
        let applied = apply::apply(&mut overlay, &mut Outcomes::default(), &mut position, index, &entry);
        if !applied.is_ok_and(|applied| applied.verdict == ApplyVerdict::Committed) {
            return Err(AbortError::corrupt("transaction in a sandbox"));
        }
        overlay.push(position.to_write_op());
        for write in overlay.into_batch().writes {
            match write {
                WriteOp::Set(space, key, value) => drop(self.writes.insert((space, key), value)),
                WriteOp::DeleteRange(space, from, to) => {
                    let deleted = self.range(space, &from, &to, usize::MAX)?;
                    self.writes.extend(deleted.into_iter().map(|(key, _)| ((space, key), None)));
                }
            }
        }
        Ok(result)
    }
}

impl ReadKv for Sandbox<'_> {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        self.writes.get(&(space, key.to_vec())).map_or_else(|| self.base.kv.get(space, key), |value| Ok(value.clone()))
    }

    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, KvError> {
        if from >= to {
            return Ok(Vec::new());
        }
        let writes = self.writes.range((space, from.to_vec())..(space, to.to_vec()));
        let deletions = writes.clone().filter(|(_, value)| value.is_none()).count();
        let mut pairs = BTreeMap::from_iter(self.base.kv.range(space, from, to, limit.saturating_add(deletions))?);
        for ((_, key), value) in writes {
            match value {
                Some(value) => pairs.insert(key.clone(), value.clone()),
                None => pairs.remove(key),
            };
        }
        Ok(pairs.into_iter().take(limit).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::memory::MemoryStore;
    use crate::{Table, TableDescriptor, TableId, Timestamp};

    struct Numbers;

    impl Table for Numbers {
        type Key = u64;
        type Row = String;
        type Indexes = ();
        type Sets = ();
        const ID: TableId = TableId(100);
        const NAME: &'static str = "numbers";
    }

    #[test]
    fn transactions_see_each_other_and_leave_the_store_unchanged() {
        let store = MemoryStore::new(Timestamp(1), [TableDescriptor::for_table::<Numbers>()]);
        for key in [1, 2, 4, 5] {
            store.run(|tx| tx.put::<Numbers>(key, String::new()).map(TxDecision::Commit)).unwrap().unwrap();
        }
        let before = store.kv().dump();
        let keys = store.with_view(|view| {
            let mut sandbox = Sandbox::new(view);
            for key in [3, 9] {
                sandbox.transact(|tx| tx.put::<Numbers>(key, String::new()).map(TxDecision::Commit))?.unwrap();
            }
            for (key, exists) in [(1, true), (2, true), (2, false)] {
                assert_eq!(sandbox.transact(|tx| tx.delete::<Numbers>(&key).map(TxDecision::Commit))?, exists);
            }
            sandbox.transact(|tx| tx.delete::<Numbers>(&4).map(TxDecision::NoWrite))?;
            Ok(sandbox.view()?.scan::<Numbers>(&(), None, 3)?.iter().map(|row| row.key).collect::<Vec<_>>())
        });
        assert_eq!(keys.unwrap(), [3, 4, 5]);
        assert_eq!(store.kv().dump(), before);
    }
}
