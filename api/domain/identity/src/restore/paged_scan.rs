//! Scans a table of the state at the restore point, page by page.

use raft_store_core::{AbortError, StoredRecord, Table, View};

/// The number of rows read per page. It is small in tests, so that they also read several pages.
const PAGE_SIZE: usize = if cfg!(test) { 50 } else { 1_000 };

pub(super) struct PagedScan<T: Table> {
    after: Option<T::Key>,
    finished: bool,
}

impl<T: Table> PagedScan<T> {
    pub(super) const fn new() -> Self {
        Self { after: None, finished: false }
    }

    /// Creates a scanner that returns no rows.
    pub(super) const fn empty() -> Self {
        Self { after: None, finished: true }
    }

    /// Returns the next page of rows, or `None` after the last page.
    pub(super) fn next_page(&mut self, view: &View<'_>) -> Result<Option<Vec<StoredRecord<T>>>, AbortError> {
        if self.finished {
            return Ok(None);
        }
        let page = view.scan::<T>(&(), self.after.as_ref(), PAGE_SIZE)?;
        self.finished = page.len() < PAGE_SIZE;
        self.after = page.last().map(|last| last.key.clone());
        Ok(Some(page))
    }
}
