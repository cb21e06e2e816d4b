//! Extracts a page from a sorted list.

use std::cmp::Ordering;
use std::ops::Range;

use uuid::Uuid;

use super::cursor::Cursor;
use super::query::Pagination;
use super::sort::compare_keys;

/// A resource in a sorted list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ListEntry {
    /// The sort key.
    pub(super) sort_key: Option<String>,
    /// The index of the resource's type among the searched types.
    pub(super) type_index: usize,
    /// The resource's ID.
    pub(super) id: [u8; 16],
}

impl ListEntry {
    /// Compares entries in list order: by key, then by type and ID, all reversed if `descending` is set.
    pub(super) fn compare(&self, other: &Self, descending: bool) -> Ordering {
        let by_key = compare_keys(self.sort_key.as_ref(), other.sort_key.as_ref());
        let ordering = by_key.then_with(|| (self.type_index, self.id).cmp(&(other.type_index, other.id)));
        if descending { ordering.reverse() } else { ordering }
    }

    /// Returns a cursor for the position after this entry.
    pub(super) fn cursor_after(&self) -> Cursor {
        Cursor { key: self.sort_key.clone(), kind: self.type_index, id: Uuid::from_bytes(self.id), backward: false }
    }

    /// Returns a cursor for the position before this entry.
    pub(super) fn cursor_before(&self) -> Cursor {
        Cursor { backward: true, ..self.cursor_after() }
    }
}

impl From<&Cursor> for ListEntry {
    fn from(cursor: &Cursor) -> Self {
        Self { sort_key: cursor.key.clone(), type_index: cursor.kind, id: cursor.id.into_bytes() }
    }
}

/// A page of sorted entries, with the total and the neighbouring cursors where they are known.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ListPage {
    pub(super) entries: Vec<ListEntry>,
    pub(super) total: Option<usize>,
    pub(super) next: Option<Cursor>,
    pub(super) previous: Option<Cursor>,
}

impl ListPage {
    /// Creates a page for which only the end is known: it has no total and no previous cursor.
    pub(super) fn ending_at(entries: Vec<ListEntry>, end: Option<ListEntry>) -> Self {
        Self { entries, total: None, next: end.map(|end| end.cursor_after()), previous: None }
    }

    /// Creates the page that begins at `start` in a list of `total` entries.
    pub(super) fn starting_at(start: usize, entries: Vec<ListEntry>, total: usize, page: &Pagination) -> Self {
        let by_cursor = matches!(page, Pagination::Cursor { .. });
        let end = start + entries.len();
        // An empty page has no entry to anchor a cursor to, so it gets none.
        let next = entries.last().filter(|_| by_cursor && end < total).map(ListEntry::cursor_after);
        let previous = entries.first().filter(|_| by_cursor && start > 0).map(ListEntry::cursor_before);
        Self { entries, total: Some(total), next, previous }
    }

    /// Extracts the requested page from a complete, sorted list.
    pub(super) fn from_sorted(entries: &[ListEntry], page: &Pagination, descending: bool) -> Self {
        let range = page_range_in(entries, page, descending);
        let page_entries = entries.get(range.clone()).unwrap_or_default().to_vec();
        Self::starting_at(range.start, page_entries, entries.len(), page)
    }
}

/// Returns the index range of a page in a list of `total` entries. `count_before` counts the entries that precede a
/// position, optionally including the position itself.
pub(super) fn page_range(
    total: usize,
    page: &Pagination,
    count_before: impl FnOnce(&ListEntry, bool) -> usize,
) -> Range<usize> {
    let (start, count) = match page {
        Pagination::Index { start, count } => ((start - 1).min(total), *count),
        Pagination::Cursor { from: None, count } => (0, *count),
        Pagination::Cursor { from: Some(cursor), count } => {
            // A forward page starts after the cursor's position, and a backward page ends before it.
            let inclusive = !cursor.backward;
            let boundary = count_before(&cursor.into(), inclusive);
            if cursor.backward {
                return boundary.saturating_sub(*count)..boundary;
            }
            (boundary, *count)
        }
    };
    start..start.saturating_add(count).min(total)
}

/// Returns the index range of a page in a sorted slice.
pub(super) fn page_range_in(entries: &[ListEntry], page: &Pagination, descending: bool) -> Range<usize> {
    page_range(entries.len(), page, |position, inclusive| {
        let is_before = |entry: &ListEntry| {
            let ordering = entry.compare(position, descending);
            ordering.is_lt() || (inclusive && ordering.is_eq())
        };
        entries.partition_point(is_before)
    })
}
