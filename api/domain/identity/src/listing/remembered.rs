//! A cache of expensive searches, so that the next page of the same search need not scan all rows again.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;

use super::rows::PieceRows;
use super::slots::PieceSet;

/// The maximum number of cached searches. Each takes 150 KB for 10⁶ users.
const MOST: usize = 16;

/// The result of a search.
#[derive(Debug)]
pub(super) struct Answer {
    /// The versions of the chunks that were scanned.
    pub(super) versions: Vec<u64>,
    /// The matching rows of each chunk.
    pub(super) found: Vec<PieceSet>,
}

impl Answer {
    /// Returns the matching rows of a chunk, or `None` if the chunk is new or has changed since the search.
    pub(super) fn of(&self, at: usize, piece: PieceRows<'_>) -> Option<PieceSet> {
        let is_same = self.versions.get(at) == Some(&piece.version);
        self.found.get(at).filter(|_| is_same).copied()
    }
}

type Named = (Box<[u8]>, Arc<Answer>);

/// The most recent searches that had to scan many rows, by name. All versions of a list share the cache.
#[derive(Debug, Default)]
pub(super) struct Remembered(Mutex<VecDeque<Named>>);

impl Remembered {
    pub(super) fn get(&self, name: &[u8]) -> Option<Arc<Answer>> {
        let mut all = self.0.lock();
        let at = all.iter().position(|(known, _)| **known == *name)?;
        let found = all.remove(at)?;
        let answer = Arc::clone(&found.1);
        all.push_back(found);
        Some(answer)
    }

    pub(super) fn put(&self, name: &[u8], answer: Answer) {
        let mut all = self.0.lock();
        all.retain(|(known, _)| **known != *name);
        if all.len() == MOST {
            all.pop_front();
        }
        all.push_back((name.into(), Arc::new(answer)));
    }
}
