//! Builds pages from the in-memory lists, reading only the records that are returned.

use std::ops::Range;

use woad_identity::listing::{Field, Fields, InOrder, List, OfRealm, Question, Selection};

use super::page::{Entry, Listed, places_among};
use super::query::Page;
use super::select::Part;
use super::sorted::{Sorted, key_of, text_of};
use crate::filter::{Limit, Span, Test, lookups};
use crate::schema::GROUPS;

impl Part {
    /// Returns the in-memory list for this resource type.
    pub(super) fn list<'a>(&self, lists: &'a OfRealm) -> &'a List {
        if self.kind.name == GROUPS.name { &lists.groups } else { &lists.users }
    }

    /// Returns the filter as a prefilter, if the in-memory lists can evaluate it exactly.
    #[expect(clippy::option_option, reason = "the inner `None` means that there is no filter")]
    fn test(&self) -> Option<Option<Test>> {
        match &self.filter {
            None => Some(None),
            Some(filter) => Test::of(filter).filter(|test| test.is_exact).map(Some),
        }
    }

    /// Returns the field to sort by, if the in-memory lists keep it.
    #[expect(clippy::option_option, reason = "the inner `None` means sorting by ID")]
    fn order(&self) -> Option<Option<Field>> {
        match &self.sort {
            None => Some(None),
            Some(sort) => sort.field().map(Some),
        }
    }
}

/// The plan for one resource type: the prefilter (`None` matches everything) and the sort field (`None` sorts by ID).
type Asked = (Option<Test>, Option<Field>);

/// A plan for answering a list request from the in-memory lists.
pub(super) enum Plan {
    /// The resources whose values lie in a range, sorted by those values.
    Span(Span),
    /// A prefilter and a sort field for each resource type.
    All(Vec<Asked>),
}

/// Selects the rows that match a prefilter.
pub(super) fn select(list: &List, test: &Test) -> Selection {
    let holds = |row: Fields<'_>| test.holds(row);
    list.select(format!("{test:?}").as_bytes(), &question(test, &holds))
}

fn question<'a>(test: &Test, holds: &'a dyn Fn(Fields<'_>) -> bool) -> Question<'a> {
    let question = Question::new(holds);
    if let Some(text) = test.text() { question.with_text(text) } else { question }
}

impl Plan {
    /// Returns `None` if an index finds fewer candidates, or if the records must be read.
    pub(super) fn of(parts: &[Part]) -> Option<Self> {
        if parts.iter().all(|part| part.filter.as_ref().and_then(lookups).is_some()) {
            return None;
        }
        let all: Vec<Asked> = parts.iter().map(|part| Some((part.test()?, part.order()?))).collect::<Option<_>>()?;
        if let [(Some(test), Some(by))] = all.as_slice()
            && let Some(span) = test.span().filter(|span| span.field == *by)
        {
            return Some(Self::Span(span));
        }
        Some(Self::All(all))
    }

    /// Returns whether the cost is independent of the number of resources.
    pub(super) fn is_short(&self) -> bool {
        match self {
            Self::Span(_) => true,
            Self::All(all) => {
                all.iter().all(|(test, _)| test.is_none()) && (all.len() == 1 || all.iter().all(|(_, by)| by.is_none()))
            }
        }
    }

    /// Builds the page. If the lists hold more than `long` resources, an unsorted forward cursor page is built without
    /// examining the resources before it or far after it.
    pub(super) fn page(self, lists: &[&List], page: &Page, descending: bool, long: usize) -> Listed {
        let all = match self {
            Self::Span(span) => {
                let order = lists.first().and_then(|list| list.ordered(span.field));
                // A realm that never had any resources has no sort orders.
                return order.map_or_else(
                    || Listed::at(0, Vec::new(), 0, page),
                    |order| of_span(&order, &span, page, descending),
                );
            }
            Self::All(all) => all,
        };
        let is_ordered = all.iter().any(|(_, by)| by.is_some());
        if let Page::Cursor { from, count } = page
            && !is_ordered
            && !from.as_ref().is_some_and(|from| from.backward)
            && lists.iter().map(|list| list.len()).sum::<usize>() > long
        {
            return onward(lists, &all, from.as_ref().map(Entry::from).as_ref(), *count);
        }
        let found = |(list, (test, _)): (&&List, &Asked)| test.as_ref().map(|test| select(list, test));
        let found: Vec<Option<Selection>> = lists.iter().zip(&all).map(found).collect();
        if !is_ordered {
            let orders = lists.iter().zip(&found).map(|(list, found)| only(list.by_id(), found.as_ref()));
            return by_id(&orders.collect::<Vec<_>>(), page);
        }
        if let ([list], [found], [(_, Some(by))]) = (lists, found.as_slice(), all.as_slice())
            && let Some(order) = list.ordered(*by)
        {
            let order = only(order, found.as_ref());
            return in_order(&order, 0..order.len(), *by, page, descending);
        }
        let found = lists.iter().zip(found).zip(all).map(|((list, found), (_, by))| (*list, found, by));
        Sorted { lists: found.collect(), descending }.page(page)
    }
}

fn only<'a>(order: InOrder<'a>, found: Option<&'a Selection>) -> InOrder<'a> {
    if let Some(found) = found { order.only(found) } else { order }
}

/// Builds a page sorted by type and ID.
fn by_id(orders: &[InOrder<'_>], page: &Page) -> Listed {
    let total = orders.iter().map(InOrder::len).sum();
    let places = places_among(total, page, |place, with_it| {
        let whole: usize = orders.iter().take(place.kind).map(InOrder::len).sum();
        whole + orders.get(place.kind).map_or(0, |order| order.before(None, place.id, with_it))
    });
    let (mut entries, mut first) = (Vec::with_capacity(places.len()), 0);
    for (kind, order) in orders.iter().enumerate() {
        let within = |place: usize| place.saturating_sub(first).min(order.len());
        let ids = order.ids(within(places.start)..within(places.end));
        entries.extend(ids.into_iter().map(|id| Entry { key: None, kind, id }));
        first += order.len();
    }
    Listed::at(places.start, entries, total, page)
}

/// Builds the page after a position, sorted by type and ID, without examining the resources before it or far after it.
fn onward(lists: &[&List], all: &[Asked], from: Option<&Entry>, count: usize) -> Listed {
    let mut entries: Vec<Entry> = Vec::with_capacity(count + 1);
    for (kind, (list, (test, _))) in lists.iter().zip(all).enumerate() {
        let order = list.by_id();
        let start = match from {
            Some(from) if kind < from.kind => continue,
            Some(from) if kind == from.kind => order.before(None, from.id, true),
            _ => 0,
        };
        let wanted = count + 1 - entries.len();
        let ids = match test {
            None => order.ids(start..start + wanted),
            Some(test) => {
                let holds = |row: Fields<'_>| test.holds(row);
                list.first(&question(test, &holds), &order, start..list.len(), (wanted, false))
            }
        };
        entries.extend(ids.into_iter().map(|id| Entry { key: None, kind, id }));
        if entries.len() > count {
            entries.truncate(count);
            let end = entries.last().cloned();
            return Listed::until(entries, end);
        }
    }
    Listed::until(entries, None)
}

fn of_span(order: &InOrder<'_>, span: &Span, page: &Page, descending: bool) -> Listed {
    let place = |limit: &Limit| {
        let id = if limit.is_behind { [0xff; 16] } else { [0; 16] };
        order.before(limit.value.as_deref(), id, limit.is_behind)
    };
    in_order(order, place(&span.start)..place(&span.end), span.field, page, descending)
}

/// Builds a page from the resources at the positions `found`, sorted by a field.
fn in_order(order: &InOrder<'_>, found: Range<usize>, by: Field, page: &Page, descending: bool) -> Listed {
    let total = found.len();
    // In descending order, the entries before a position are the greater ones.
    let turned = |place: usize| if descending { total - place } else { place };
    let places = places_among(total, page, |place, with_it| {
        let value = place.key.as_deref().map(|text| key_of(Some(by), text));
        let before = order.before(value.as_deref(), place.id, with_it != descending);
        turned(before.clamp(found.start, found.end) - found.start)
    });
    let (one, other) = (turned(places.start), turned(places.end));
    let rows = order.rows(found.start + one.min(other)..found.start + one.max(other));
    let text = |row: Fields<'_>| row.first(by).map(|value| text_of(Some(by), value));
    let mut entries: Vec<Entry> = rows.map(|(id, row)| Entry { key: text(row), kind: 0, id }).collect();
    if descending {
        entries.reverse();
    }
    Listed::at(places.start, entries, total, page)
}
