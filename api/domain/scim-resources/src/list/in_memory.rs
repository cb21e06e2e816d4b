//! Builds pages from the in-memory lists, reading only the records that are returned.

use std::ops::Range;

use woad_identity::listing::{
    KeyInclusion, ListField, RealmLists, ResourceList, RowFields, RowFilter, RowSelection, SortedView,
};

use super::execute::ResolvedQuery;
use super::page::{ListEntry, ListPage, page_range};
use super::partial_sort::{PartialSort, to_cursor_key, to_row_key};
use super::query::Pagination;
use crate::filter::{KeyBound, KeyRange, Prefilter, index_lookups};
use crate::schema::GROUPS;

impl ResolvedQuery {
    /// Returns the in-memory list for this resource type.
    pub(super) fn list<'a>(&self, lists: &'a RealmLists) -> &'a ResourceList {
        if self.resource_type.name == GROUPS.name { &lists.groups } else { &lists.users }
    }

    /// Returns the filter as a prefilter, if the in-memory lists can evaluate it exactly.
    #[expect(clippy::option_option, reason = "the inner `None` means that there is no filter")]
    fn exact_prefilter(&self) -> Option<Option<Prefilter>> {
        match &self.filter {
            None => Some(None),
            Some(filter) => Prefilter::from_filter(filter).filter(|prefilter| prefilter.is_exact).map(Some),
        }
    }

    /// Returns the field to sort by, if the in-memory lists keep it.
    #[expect(clippy::option_option, reason = "the inner `None` means sorting by ID")]
    fn sort_field(&self) -> Option<Option<ListField>> {
        match &self.sort {
            None => Some(None),
            Some(sort) => sort.field().map(Some),
        }
    }
}

/// The plan for one resource type: the prefilter (`None` matches everything) and the sort field (`None` sorts by ID).
type TypePlan = (Option<Prefilter>, Option<ListField>);

/// A plan for serving a list request from the in-memory lists.
pub(super) enum ListPlan {
    /// The resources whose values lie in a range, sorted by those values.
    KeyRange(KeyRange),
    /// A prefilter and a sort field for each resource type.
    PerType(Vec<TypePlan>),
}

/// Selects the rows that match a prefilter.
pub(super) fn select_rows(list: &ResourceList, prefilter: &Prefilter) -> RowSelection {
    let predicate = |row: RowFields<'_>| prefilter.matches(row);
    list.select(format!("{prefilter:?}").as_bytes(), &build_row_query(prefilter, &predicate))
}

fn build_row_query<'a>(prefilter: &Prefilter, predicate: &'a dyn Fn(RowFields<'_>) -> bool) -> RowFilter<'a> {
    let row_query = RowFilter::new(predicate);
    if let Some(text) = prefilter.required_text() { row_query.with_text(text) } else { row_query }
}

impl ListPlan {
    /// Returns `None` if an index finds fewer candidates, or if the records must be read.
    pub(super) fn from_queries(parts: &[ResolvedQuery]) -> Option<Self> {
        if parts.iter().all(|part| part.filter.as_ref().and_then(index_lookups).is_some()) {
            return None;
        }
        let plans: Vec<TypePlan> =
            parts.iter().map(|part| Some((part.exact_prefilter()?, part.sort_field()?))).collect::<Option<_>>()?;
        if let [(Some(prefilter), Some(field))] = plans.as_slice()
            && let Some(range) = prefilter.key_range().filter(|range| range.field == *field)
        {
            return Some(Self::KeyRange(range));
        }
        Some(Self::PerType(plans))
    }

    /// Returns whether the cost is independent of the number of resources.
    pub(super) fn is_cheap(&self) -> bool {
        match self {
            Self::KeyRange(_) => true,
            Self::PerType(plans) => {
                plans.iter().all(|(prefilter, _)| prefilter.is_none())
                    && (plans.len() == 1 || plans.iter().all(|(_, field)| field.is_none()))
            }
        }
    }

    /// Builds the page. If the lists hold more than `count_limit` resources, an unsorted forward cursor page is built
    /// without examining the resources before it or far after it.
    pub(super) fn build_page(
        self,
        lists: &[&ResourceList],
        page: &Pagination,
        descending: bool,
        count_limit: usize,
    ) -> ListPage {
        let plans = match self {
            Self::KeyRange(range) => {
                let order = lists.first().and_then(|list| list.sorted_by(range.field));
                // A realm that never had any resources has no sort orders.
                return order.map_or_else(
                    || ListPage::starting_at(0, Vec::new(), 0, page),
                    |order| page_in_range(&order, &range, page, descending),
                );
            }
            Self::PerType(plans) => plans,
        };
        let is_ordered = plans.iter().any(|(_, field)| field.is_some());
        if let Pagination::Cursor { from, count } = page
            && !is_ordered
            && !from.as_ref().is_some_and(|from| from.backward)
            && lists.iter().map(|list| list.len()).sum::<usize>() > count_limit
        {
            return page_forward(lists, &plans, from.as_ref().map(ListEntry::from).as_ref(), *count);
        }
        let select_matches = |(list, (prefilter, _)): (&&ResourceList, &TypePlan)| {
            prefilter.as_ref().map(|prefilter| select_rows(list, prefilter))
        };
        let matched: Vec<Option<RowSelection>> = lists.iter().zip(&plans).map(select_matches).collect();
        if !is_ordered {
            let orders = lists.iter().zip(&matched).map(|(list, matched)| restrict_to(list.by_id(), matched.as_ref()));
            return page_by_id(&orders.collect::<Vec<_>>(), page);
        }
        if let ([list], [matched], [(_, Some(field))]) = (lists, matched.as_slice(), plans.as_slice())
            && let Some(order) = list.sorted_by(*field)
        {
            let order = restrict_to(order, matched.as_ref());
            return page_by_field(&order, 0..order.len(), *field, page, descending);
        }
        let matched = lists.iter().zip(matched).zip(plans).map(|((list, matched), (_, field))| (*list, matched, field));
        PartialSort { lists: matched.collect(), descending }.build_page(page)
    }
}

fn restrict_to<'a>(order: SortedView<'a>, matched: Option<&'a RowSelection>) -> SortedView<'a> {
    if let Some(matched) = matched { order.restrict_to(matched) } else { order }
}

/// Builds a page sorted by type and ID.
fn page_by_id(orders: &[SortedView<'_>], page: &Pagination) -> ListPage {
    let total = orders.iter().map(SortedView::len).sum();
    let positions = page_range(total, page, |position, inclusive| {
        let preceding: usize = orders.iter().take(position.type_index).map(SortedView::len).sum();
        let inclusion = KeyInclusion::inclusive_if(inclusive);
        preceding + orders.get(position.type_index).map_or(0, |order| order.count_before(None, position.id, inclusion))
    });
    let mut entries = Vec::with_capacity(positions.len());
    let mut first = 0;
    for (kind, order) in orders.iter().enumerate() {
        let to_local_position = |position: usize| position.saturating_sub(first).min(order.len());
        let ids = order.ids(to_local_position(positions.start)..to_local_position(positions.end));
        entries.extend(ids.into_iter().map(|id| ListEntry { sort_key: None, type_index: kind, id }));
        first += order.len();
    }
    ListPage::starting_at(positions.start, entries, total, page)
}

/// Builds the page after a position, sorted by type and ID, without examining the resources before it or far after it.
fn page_forward(lists: &[&ResourceList], plans: &[TypePlan], from: Option<&ListEntry>, count: usize) -> ListPage {
    let mut entries: Vec<ListEntry> = Vec::with_capacity(count + 1);
    for (kind, (list, (prefilter, _))) in lists.iter().zip(plans).enumerate() {
        let order = list.by_id();
        let start = match from {
            Some(from) if kind < from.type_index => continue,
            Some(from) if kind == from.type_index => order.count_before(None, from.id, KeyInclusion::Inclusive),
            _ => 0,
        };
        let remaining = count + 1 - entries.len();
        let ids = match prefilter {
            None => order.ids(start..start + remaining),
            Some(prefilter) => {
                let predicate = |row: RowFields<'_>| prefilter.matches(row);
                let backward = false;
                list.find_first(&build_row_query(prefilter, &predicate), &order, start..list.len(), remaining, backward)
            }
        };
        entries.extend(ids.into_iter().map(|id| ListEntry { sort_key: None, type_index: kind, id }));
        if entries.len() > count {
            entries.truncate(count);
            let end = entries.last().cloned();
            return ListPage::ending_at(entries, end);
        }
    }
    ListPage::ending_at(entries, None)
}

fn page_in_range(order: &SortedView<'_>, range: &KeyRange, page: &Pagination, descending: bool) -> ListPage {
    let bound_position = |bound: &KeyBound| {
        let id = if bound.is_after { [0xff; 16] } else { [0; 16] };
        order.count_before(bound.value.as_deref(), id, KeyInclusion::inclusive_if(bound.is_after))
    };
    page_by_field(order, bound_position(&range.start)..bound_position(&range.end), range.field, page, descending)
}

/// Builds a page from the resources at the positions `matched`, sorted by a field.
fn page_by_field(
    order: &SortedView<'_>,
    matched: Range<usize>,
    field: ListField,
    page: &Pagination,
    descending: bool,
) -> ListPage {
    let total = matched.len();
    // In descending order, the entries before a position are the greater ones.
    let apply_direction = |position: usize| if descending { total - position } else { position };
    let positions = page_range(total, page, |position, inclusive| {
        let value = position.sort_key.as_deref().map(|text| to_row_key(Some(field), text));
        let inclusion = KeyInclusion::inclusive_if(inclusive != descending);
        let before = order.count_before(value.as_deref(), position.id, inclusion);
        apply_direction(before.clamp(matched.start, matched.end) - matched.start)
    });
    let first_bound = apply_direction(positions.start);
    let second_bound = apply_direction(positions.end);
    let rows = order.rows(matched.start + first_bound.min(second_bound)..matched.start + first_bound.max(second_bound));
    let cursor_key = |row: RowFields<'_>| row.first(field).map(|value| to_cursor_key(Some(field), value));
    let mut entries: Vec<ListEntry> =
        rows.map(|(id, row)| ListEntry { sort_key: cursor_key(row), type_index: 0, id }).collect();
    if descending {
        entries.reverse();
    }
    ListPage::starting_at(positions.start, entries, total, page)
}
