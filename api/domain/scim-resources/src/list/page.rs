//! Cuts a page out of an ordered list.

use std::cmp::Ordering;
use std::ops::Range;

use uuid::Uuid;

use super::cursor::Cursor;
use super::query::Page;
use super::sort::compare;

/// A resource in an ordered list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    /// The sort key.
    pub(super) key: Option<String>,
    /// Its type's place among the types.
    pub(super) kind: usize,
    /// Its id.
    pub(super) id: [u8; 16],
}

impl Entry {
    /// The order of the list: by key, then by type and id, or all of that turned round.
    pub(super) fn order(&self, other: &Self, descending: bool) -> Ordering {
        let by_key = compare(self.key.as_ref(), other.key.as_ref());
        let order = by_key.then_with(|| (self.kind, self.id).cmp(&(other.kind, other.id)));
        if descending { order.reverse() } else { order }
    }

    /// The place behind it, or before it.
    pub(super) fn cursor(&self, backward: bool) -> Cursor {
        Cursor { key: self.key.clone(), kind: self.kind, id: Uuid::from_bytes(self.id), backward }
    }
}

impl From<&Cursor> for Entry {
    fn from(cursor: &Cursor) -> Self {
        Self { key: cursor.key.clone(), kind: cursor.kind, id: cursor.id.into_bytes() }
    }
}

/// Some entries in order, and what is known of the others.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Listed {
    pub(super) entries: Vec<Entry>,
    pub(super) total: Option<usize>,
    pub(super) next: Option<Cursor>,
    pub(super) previous: Option<Cursor>,
}

impl Listed {
    /// A page whose end is known, and no more.
    pub(super) fn until(entries: Vec<Entry>, end: Option<Entry>) -> Self {
        Self { entries, total: None, next: end.map(|end| end.cursor(false)), previous: None }
    }

    /// The page that begins at this place of a list with so many entries.
    pub(super) fn at(start: usize, entries: Vec<Entry>, total: usize, page: &Page) -> Self {
        let by_cursor = matches!(page, Page::Cursor { .. });
        let end = start + entries.len();
        // Behind an empty page there is nothing, and before it whatever there is.
        let next = entries.last().filter(|_| by_cursor && end < total).map(|last| last.cursor(false));
        let previous = entries.first().filter(|_| by_cursor && start > 0).map(|first| first.cursor(true));
        Self { entries, total: Some(total), next, previous }
    }

    /// The page of a whole list.
    pub(super) fn cut(entries: &[Entry], page: &Page, descending: bool) -> Self {
        let places = places(entries, page, descending);
        let shown = entries.get(places.clone()).unwrap_or_default().to_vec();
        Self::at(places.start, shown, entries.len(), page)
    }
}

/// The places of a page in a list of so many entries; `before` says how many lie before a place, or up to it.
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

/// The places of a page in an ordered list.
pub(super) fn places(entries: &[Entry], page: &Page, descending: bool) -> Range<usize> {
    places_among(entries.len(), page, |place, with_it| {
        let is_before = |entry: &Entry| {
            let order = entry.order(place, descending);
            order.is_lt() || (with_it && order.is_eq())
        };
        entries.partition_point(is_before)
    })
}
