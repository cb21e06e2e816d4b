//! A cache of long searches, so that the next page of the same search need not look at everybody again.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;

use super::rows::PieceRows;
use super::slots::PieceSet;

/// Searches remembered at once: each takes 150 KB for 10⁶ people.
const MOST: usize = 16;

/// The result of a search.
#[derive(Debug)]
pub(super) struct Answer {
    /// The versions of the pieces that were looked at.
    pub(super) versions: Vec<u64>,
    /// The matching rows of each piece.
    pub(super) found: Vec<PieceSet>,
}

impl Answer {
    /// The matching rows of a piece; `None`: it is new, or has changed since.
    pub(super) fn of(&self, at: usize, piece: PieceRows<'_>) -> Option<PieceSet> {
        let is_same = self.versions.get(at) == Some(&piece.version);
        self.found.get(at).filter(|_| is_same).copied()
    }
}

type Named = (Box<[u8]>, Arc<Answer>);

/// The last searches that had to look at many rows, by name. All versions of a list share them.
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
