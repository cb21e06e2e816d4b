//! Pages in a sort order that the in-memory lists do not maintain, which requires examining every match.

use std::cmp::Ordering;

use woad_identity::listing::{Field, Id, List, Selection, moment};

use super::page::{Entry, Listed, places_among};
use super::query::Page;

const NANOS_OF_A_MS: u64 = 1_000_000;

/// The lists to sort, each with its selected rows (`None` selects all) and its sort field.
pub(super) struct Sorted<'a> {
    pub(super) lists: Vec<(&'a List, Option<Selection>, Option<Field>)>,
    pub(super) descending: bool,
}

/// A matching resource with its sort key.
#[derive(Clone, Copy)]
struct Found<'a> {
    key: Option<&'a [u8]>,
    kind: usize,
    id: Id,
}

impl Found<'_> {
    /// Compares in the same way as [`Entry::order`].
    fn order(&self, other: &Found<'_>, descending: bool) -> Ordering {
        let by_key = self.key.is_none().cmp(&other.key.is_none()).then_with(|| self.key.cmp(&other.key));
        let order = by_key.then_with(|| (self.kind, self.id).cmp(&(other.kind, other.id)));
        if descending { order.reverse() } else { order }
    }
}

impl Sorted<'_> {
    /// Builds the page, sorting only the resources that are on it.
    pub(super) fn page(&self, page: &Page) -> Listed {
        let mut found: Vec<Found<'_>> = Vec::new();
        for (kind, (list, selection, by)) in self.lists.iter().enumerate() {
            let rows = list.rows(selection.as_ref());
            found.extend(rows.map(|(id, fields)| Found { key: by.and_then(|by| fields.first(by)), kind, id }));
        }
        let field = self.lists.iter().find_map(|(_, _, by)| *by);
        let total = found.len();
        let places = places_among(total, page, |place, with_it| {
            let key = place.key.as_deref().map(|text| key_of(field, text));
            let place = Found { key: key.as_deref(), kind: place.kind, id: place.id };
            let is_before = |order: Ordering| order.is_lt() || (with_it && order.is_eq());
            found.iter().filter(|one| is_before(one.order(&place, self.descending))).count()
        });
        let order = |one: &Found<'_>, other: &Found<'_>| one.order(other, self.descending);
        if places.start > 0 && places.start < total {
            found.select_nth_unstable_by(places.start, order);
        }
        let rest = found.get_mut(places.start..).unwrap_or_default();
        if places.len() < rest.len() {
            rest.select_nth_unstable_by(places.len(), order);
        }
        let shown = rest.get_mut(..places.len()).unwrap_or_default();
        shown.sort_unstable_by(order);
        let text = |found: &Found<'_>| found.key.map(|key| text_of(field, key));
        let entry = |found: &Found<'_>| Entry { key: text(found), kind: found.kind, id: found.id };
        Listed::at(places.start, shown.iter().map(entry).collect(), total, page)
    }
}

/// Converts a cursor's sort key to the encoding that rows use.
pub(super) fn key_of(field: Option<Field>, text: &str) -> Vec<u8> {
    match field {
        Some(Field::Created | Field::Modified) => {
            let nanos: u128 = text.parse().unwrap_or_default();
            moment(u64::try_from(nanos / u128::from(NANOS_OF_A_MS)).unwrap_or(u64::MAX)).to_vec()
        }
        _ => text.as_bytes().to_vec(),
    }
}

/// Converts a row's sort key to the encoding that cursors use: see [`super::sort::SortBy::key`].
pub(super) fn text_of(field: Option<Field>, key: &[u8]) -> String {
    match field {
        Some(Field::Created | Field::Modified) => {
            let ms = key.iter().fold(0, |ms, byte| (ms << 8) | u64::from(*byte));
            format!("{:030}", u128::from(ms) * u128::from(NANOS_OF_A_MS))
        }
        _ => String::from_utf8_lossy(key).into_owned(),
    }
}
