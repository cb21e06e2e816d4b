//! Scans a table of the state at the restore point, page by page.

use raft_store_core::{Abort, Stored, Table, View};

/// The number of rows read at once. It is small in tests, so that they also read several pages.
const PIECE: usize = if cfg!(test) { 50 } else { 1_000 };

pub(super) struct Walk<T: Table> {
    after: Option<T::Key>,
    ended: bool,
}

impl<T: Table> Walk<T> {
    pub(super) const fn new() -> Self {
        Self { after: None, ended: false }
    }

    /// Creates a scanner that returns no rows.
    pub(super) const fn skipped() -> Self {
        Self { after: None, ended: true }
    }

    /// Returns the next page of rows, or `None` after the last page.
    pub(super) fn next(&mut self, view: &View<'_>) -> Result<Option<Vec<Stored<T>>>, Abort> {
        if self.ended {
            return Ok(None);
        }
        let piece = view.scan::<T>(&(), self.after.as_ref(), PIECE)?;
        self.ended = piece.len() < PIECE;
        self.after = piece.last().map(|last| last.key.clone());
        Ok(Some(piece))
    }
}
