//! Pages in a sort order that the in-memory lists do not maintain, which requires examining every match.

use std::cmp::Ordering;

use woad_identity::listing::{ListField, ResourceId, ResourceList, RowSelection, encode_timestamp};

use super::page::{ListEntry, ListPage, page_range};
use super::query::Pagination;

const NANOS_PER_MS: u64 = 1_000_000;

/// The lists to sort, each with its selected rows (`None` selects all) and its sort field.
pub(super) struct PartialSort<'a> {
    pub(super) lists: Vec<(&'a ResourceList, Option<RowSelection>, Option<ListField>)>,
    pub(super) descending: bool,
}

/// A matching resource with its sort key.
#[derive(Clone, Copy)]
struct SortItem<'a> {
    sort_key: Option<&'a [u8]>,
    type_index: usize,
    id: ResourceId,
}

impl SortItem<'_> {
    /// Compares in the same way as [`ListEntry::compare`].
    fn compare(&self, other: &SortItem<'_>, descending: bool) -> Ordering {
        let by_key =
            self.sort_key.is_none().cmp(&other.sort_key.is_none()).then_with(|| self.sort_key.cmp(&other.sort_key));
        let order = by_key.then_with(|| (self.type_index, self.id).cmp(&(other.type_index, other.id)));
        if descending { order.reverse() } else { order }
    }
}

impl PartialSort<'_> {
    /// Builds the page, sorting only the resources that are on it.
    pub(super) fn build_page(&self, page: &Pagination) -> ListPage {
        let mut items: Vec<SortItem<'_>> = Vec::new();
        for (kind, (list, selection, sort_field)) in self.lists.iter().enumerate() {
            let rows = list.rows(selection.as_ref());
            items.extend(rows.map(|(id, fields)| SortItem {
                sort_key: sort_field.and_then(|sort_field| fields.first(sort_field)),
                type_index: kind,
                id,
            }));
        }
        let field = self.lists.iter().find_map(|(_, _, sort_field)| *sort_field);
        let total = items.len();
        let range = page_range(total, page, |position, inclusive| {
            let key = position.sort_key.as_deref().map(|text| to_row_key(field, text));
            let position = SortItem { sort_key: key.as_deref(), type_index: position.type_index, id: position.id };
            let is_before = |order: Ordering| order.is_lt() || (inclusive && order.is_eq());
            items.iter().filter(|item| is_before(item.compare(&position, self.descending))).count()
        });
        let compare_items = |left: &SortItem<'_>, other: &SortItem<'_>| left.compare(other, self.descending);
        if range.start > 0 && range.start < total {
            items.select_nth_unstable_by(range.start, compare_items);
        }
        let rest = items.get_mut(range.start..).unwrap_or_default();
        if range.len() < rest.len() {
            rest.select_nth_unstable_by(range.len(), compare_items);
        }
        let page_items = rest.get_mut(..range.len()).unwrap_or_default();
        page_items.sort_unstable_by(compare_items);
        let cursor_key = |items: &SortItem<'_>| items.sort_key.map(|key| to_cursor_key(field, key));
        let to_entry = |items: &SortItem<'_>| ListEntry {
            sort_key: cursor_key(items),
            type_index: items.type_index,
            id: items.id,
        };
        ListPage::starting_at(range.start, page_items.iter().map(to_entry).collect(), total, page)
    }
}

/// Converts a cursor's sort key to the encoding that rows use.
pub(super) fn to_row_key(field: Option<ListField>, text: &str) -> Vec<u8> {
    match field {
        Some(ListField::Created | ListField::Modified) => {
            let nanos: u128 = text.parse().unwrap_or_default();
            encode_timestamp(u64::try_from(nanos / u128::from(NANOS_PER_MS)).unwrap_or(u64::MAX)).to_vec()
        }
        _ => text.as_bytes().to_vec(),
    }
}

/// Converts a row's sort key to the encoding that cursors use: see [`super::sort::SortBy::sort_key`].
pub(super) fn to_cursor_key(field: Option<ListField>, key: &[u8]) -> String {
    match field {
        Some(ListField::Created | ListField::Modified) => {
            let ms = key.iter().fold(0, |ms, byte| (ms << 8) | u64::from(*byte));
            format!("{:030}", u128::from(ms) * u128::from(NANOS_PER_MS))
        }
        _ => String::from_utf8_lossy(key).into_owned(),
    }
}
