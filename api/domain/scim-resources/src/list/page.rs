//! Extracts a page from a sorted list.

use std::cmp::Ordering;
use std::ops::Range;

use uuid::Uuid;

use super::cursor::Cursor;
use super::query::Page;
use super::sort::compare;

/// A resource in a sorted list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    /// The sort key.
    pub(super) key: Option<String>,
    /// The index of the resource's type among the searched types.
    pub(super) kind: usize,
    /// The resource's ID.
    pub(super) id: [u8; 16],
}

impl Entry {
    /// Compares entries in list order: by key, then by type and ID, all reversed if `descending` is set.
    pub(super) fn order(&self, other: &Self, descending: bool) -> Ordering {
        let by_key = compare(self.key.as_ref(), other.key.as_ref());
        let order = by_key.then_with(|| (self.kind, self.id).cmp(&(other.kind, other.id)));
        if descending { order.reverse() } else { order }
    }

    /// Returns a cursor for the position after this entry, or before it if `backward` is set.
    pub(super) fn cursor(&self, backward: bool) -> Cursor {
        Cursor { key: self.key.clone(), kind: self.kind, id: Uuid::from_bytes(self.id), backward }
    }
}

impl From<&Cursor> for Entry {
    fn from(cursor: &Cursor) -> Self {
        Self { key: cursor.key.clone(), kind: cursor.kind, id: cursor.id.into_bytes() }
    }
}

/// A page of sorted entries, with the total and the neighbouring cursors where they are known.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Listed {
    pub(super) entries: Vec<Entry>,
    pub(super) total: Option<usize>,
    pub(super) next: Option<Cursor>,
    pub(super) previous: Option<Cursor>,
}

impl Listed {
    /// Creates a page for which only the end is known: it has no total and no previous cursor.
    pub(super) fn until(entries: Vec<Entry>, end: Option<Entry>) -> Self {
        Self { entries, total: None, next: end.map(|end| end.cursor(false)), previous: None }
    }

    /// Creates the page that begins at `start` in a list of `total` entries.
    pub(super) fn at(start: usize, entries: Vec<Entry>, total: usize, page: &Page) -> Self {
        let by_cursor = matches!(page, Page::Cursor { .. });
        let end = start + entries.len();
        // An empty page has no entry to anchor a cursor to, so it gets none.
        let next = entries.last().filter(|_| by_cursor && end < total).map(|last| last.cursor(false));
        let previous = entries.first().filter(|_| by_cursor && start > 0).map(|first| first.cursor(true));
        Self { entries, total: Some(total), next, previous }
    }

    /// Extracts the requested page from a complete, sorted list.
    pub(super) fn cut(entries: &[Entry], page: &Page, descending: bool) -> Self {
        let places = places(entries, page, descending);
        let shown = entries.get(places.clone()).unwrap_or_default().to_vec();
        Self::at(places.start, shown, entries.len(), page)
    }
}

/// Returns the index range of a page in a list of `total` entries. `before` counts the entries that precede a position,
/// optionally including the position itself.
pub(super) fn places_among(total: usize, page: &Page, before: impl FnOnce(&Entry, bool) -> usize) -> Range<usize> {
    let (start, count) = match page {
        Page::Index { start, count } => ((start - 1).min(total), *count),
        Page::Cursor { from: None, count } => (0, *count),
        Page::Cursor { from: Some(cursor), count } if cursor.backward => {
            let end = before(&cursor.into(), false);
            return end.saturating_sub(*count)..end;
        }
        Page::Cursor { from: Some(cursor), count } => (before(&cursor.into(), true), *count),
    };
    start..start.saturating_add(count).min(total)
}

/// Returns the index range of a page in a sorted slice.
pub(super) fn places(entries: &[Entry], page: &Page, descending: bool) -> Range<usize> {
    places_among(entries.len(), page, |place, with_it| {
        let is_before = |entry: &Entry| {
            let order = entry.order(place, descending);
            order.is_lt() || (with_it && order.is_eq())
        };
        entries.partition_point(is_before)
    })
}
