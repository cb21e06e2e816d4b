//! Executes a query and builds the `ListResponse`.

use raft_store_core::{Abort, View};
use serde_json::{Map, Value, json};
use woad_identity::UserId;
use woad_identity::access::Seen;
use woad_identity::listing::{Found, OfRealm};

use super::known::{self, Plan};
use super::page::{Entry, Listed};
use super::query::{Page, Query};
use super::resources::{Record, Records};
use super::sort::{SortBy, SortError};
use crate::filter::{Filter, FilterError, Lookup, Test, lookups, members_named};
use crate::limits::{MAX_COUNTED, MAX_SCANNED};
use crate::projection::{Projection, ProjectionError};
use crate::render::{Needs, Renderer, TooManyMembers};
use crate::schema::ResourceType;

const MESSAGE: &str = "urn:ietf:params:scim:api:messages:2.0:ListResponse";
/// The number of records read per batch when counting all of them.
const STEP: usize = 1000;

/// The reason that a list request failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ListError {
    /// The filter is invalid.
    #[error(transparent)]
    Filter(#[from] FilterError),
    /// The sort attribute is invalid.
    #[error(transparent)]
    Sort(#[from] SortError),
    /// The attributes to return are invalid.
    #[error(transparent)]
    Projection(#[from] ProjectionError),
    /// More than [`MAX_SCANNED`] records would have to be read.
    #[error(
        "too many resources for this filter or sort order: filter or sort by userName, displayName, name, \
         emails, active or meta, or use a cursor without sortBy"
    )]
    TooManyToScan,
    /// Too many records would have to be read, or more than [`MAX_COUNTED`] counted, because this node is still
    /// building the in-memory lists that would serve the request immediately.
    #[error("this node is still building its user and group lists")]
    NotYet,
    /// A group has too many members.
    #[error(transparent)]
    Members(#[from] TooManyMembers),
}

/// A query, resolved for one resource type.
pub(super) struct Part {
    pub(super) kind: &'static ResourceType,
    pub(super) filter: Option<Filter>,
    pub(super) sort: Option<SortBy>,
    projection: Projection,
}

/// The data that a list response is built from.
#[derive(Clone, Copy)]
pub struct Source<'a> {
    /// The caller's read access to the records.
    pub seen: Seen<'a, View<'a>>,
    /// The in-memory lists as of the same view; `None` if they are not needed or not built yet.
    pub lists: Option<&'a OfRealm>,
    /// The protocol's base URL.
    pub base: &'a str,
}

/// Returns the resources of these types that match the query, as a `ListResponse`.
///
/// # Errors
/// Inner: see [`ListError`]. Outer: when storage fails.
pub fn answer(
    source: Source<'_>,
    kinds: &[&'static ResourceType],
    query: &Query,
) -> Result<Result<Value, ListError>, Abort> {
    answer_within(MAX_SCANNED, source, kinds, query)
}

/// Like [`answer`], with a custom limit on the number of records scanned.
///
/// # Errors
/// As [`answer`].
pub fn answer_within(
    max_scanned: usize,
    source: Source<'_>,
    kinds: &[&'static ResourceType],
    query: &Query,
) -> Result<Result<Value, ListError>, Abort> {
    let parts = match resolve(kinds, query) {
        Ok(parts) => parts,
        Err(error) => return Ok(Err(error)),
    };
    let list = List { source, parts, query, max_scanned };
    let listed = match (list.places()?, &query.page) {
        // There are too many records for a complete list. A cursor without `sortBy` still works, because each page
        // reads only some of them.
        (
            Err(ListError::TooManyToScan | ListError::NotYet | ListError::Members(TooManyMembers::OfAll)),
            Page::Cursor { from, count },
        ) if query.sort_by.is_none() && !from.as_ref().is_some_and(|cursor| cursor.backward) => {
            list.walk(from.as_ref(), *count)?
        }
        (listed, _) => listed,
    };
    match listed {
        Ok(listed) => list.response(listed),
        Err(error) => Ok(Err(error)),
    }
}

/// The estimated cost of a list request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cost {
    /// Whether the in-memory lists help to serve the request.
    pub by_lists: bool,
    /// Whether the request may scan many resources.
    pub is_long: bool,
}

/// Estimates the cost of a query. `are_whole` tells whether the in-memory lists are complete or still being built.
#[must_use]
pub fn cost(kinds: &[&'static ResourceType], query: &Query, are_whole: bool) -> Cost {
    // Looking up a group's members is not cheap, because there may be many.
    let is_short = |all: Vec<Lookup>| !all.iter().any(|one| matches!(one, Lookup::InGroup(_)));
    let by_index = |part: &Part| part.filter.as_ref().and_then(lookups).is_some_and(is_short);
    match resolve(kinds, query) {
        Err(_) => Cost { by_lists: false, is_long: false },
        Ok(_) if query.is_onward() => Cost { by_lists: false, is_long: false },
        Ok(parts) if parts.iter().all(by_index) => Cost { by_lists: false, is_long: false },
        Ok(parts) => {
            let is_short = Plan::of(&parts).is_some_and(|plan| plan.is_short());
            Cost { by_lists: true, is_long: !(is_short && are_whole) }
        }
    }
}

/// Resolves the query for each type. In a search over several types, it may name an attribute that only some of them
/// have.
fn resolve(kinds: &[&'static ResourceType], query: &Query) -> Result<Vec<Part>, ListError> {
    let mut parts = Vec::new();
    let any = |test: &dyn Fn(&'static ResourceType) -> bool| kinds.iter().any(|kind| test(kind));
    for kind in kinds {
        let filter = match &query.filter {
            None => None,
            Some(syntax) if any(&|kind| Filter::resolve(syntax, kind).is_ok()) => {
                Some(Filter::resolve_any(syntax, kind)?)
            }
            Some(syntax) => Some(Filter::resolve(syntax, kind)?),
        };
        let sort = match &query.sort_by {
            // Index pages without `sortBy` may use any stable order. If the filter selects a range of a field's values,
            // sort by that field: the in-memory lists already have that order.
            None if kinds.len() == 1 && matches!(query.page, Page::Index { .. }) => {
                let span = filter.as_ref().and_then(Test::of).and_then(|test| test.span());
                span.and_then(|span| SortBy::of_span(kind, span.field))
            }
            None => None,
            Some(text) => match SortBy::resolve(kind, text, query.descending) {
                Err(SortError::Unknown) if any(&|kind| SortBy::resolve(kind, text, false).is_ok()) => None,
                sort => Some(sort?),
            },
        };
        let projection = Projection::resolve(&query.names, kind, kinds)?;
        parts.push(Part { kind, filter, sort, projection });
    }
    Ok(parts)
}

/// Returns the IDs on one page and the total number of matches. Requires the in-memory lists.
///
/// # Errors
/// As [`answer`].
pub fn found(
    seen: Seen<'_, View<'_>>,
    lists: &OfRealm,
    kind: &'static ResourceType,
    query: &Query,
) -> Result<Result<Found, ListError>, Abort> {
    let parts = match resolve(&[kind], query) {
        Ok(parts) => parts,
        Err(error) => return Ok(Err(error)),
    };
    let list = List { source: Source { seen, lists: Some(lists), base: "" }, parts, query, max_scanned: MAX_SCANNED };
    let found = |listed: Listed| {
        let ids: Vec<_> = listed.entries.iter().map(|entry| entry.id).collect();
        Found { total: listed.total.unwrap_or(ids.len()), ids }
    };
    Ok(list.places()?.map(found))
}

pub(super) struct List<'a> {
    source: Source<'a>,
    pub(super) parts: Vec<Part>,
    query: &'a Query,
    pub(super) max_scanned: usize,
}

impl List<'_> {
    pub(super) fn records(&self, part: &Part) -> Records<'_> {
        Records { seen: self.source.seen, kind: part.kind }
    }

    /// Selects the entries of the page by the fastest available method.
    fn places(&self) -> Result<Result<Listed, ListError>, Abort> {
        let plan = if self.query.is_onward() { None } else { Plan::of(&self.parts) };
        match (plan, self.source.lists) {
            (Some(plan), Some(lists)) => {
                let lists: Vec<_> = self.parts.iter().map(|part| part.list(lists)).collect();
                Ok(Ok(plan.page(&lists, &self.query.page, self.is_descending(), self.max_scanned)))
            }
            _ if self.query.is_plain() => self.plain(),
            _ => self.ordered(),
        }
    }

    fn is_descending(&self) -> bool {
        self.parts.iter().filter_map(|part| part.sort).any(|sort| sort.is_descending)
    }

    /// Builds a page of all resources, sorted by type and ID.
    fn plain(&self) -> Result<Result<Listed, ListError>, Abort> {
        match &self.query.page {
            Page::Cursor { from, count } if !from.as_ref().is_some_and(|cursor| cursor.backward) => {
                self.walk(from.as_ref(), *count)
            }
            page => {
                let mut entries = Vec::new();
                for (kind, part) in self.parts.iter().enumerate() {
                    let (records, mut after) = (self.records(part), None);
                    loop {
                        let step = records.after(after, STEP)?;
                        let Some(last) = step.last() else { break };
                        after = Some(last.id());
                        entries.extend(step.iter().map(|record| Entry { key: None, kind, id: record.id() }));
                        if entries.len() > MAX_COUNTED {
                            return Ok(Err(ListError::NotYet));
                        }
                    }
                }
                Ok(Ok(Listed::cut(&entries, page, false)))
            }
        }
    }

    /// Returns a renderer for only the attributes that the filter and the sort order use.
    pub(super) fn looking(&self, part: &Part) -> Renderer<'_> {
        let mut places = Vec::new();
        if let Some(filter) = &part.filter {
            filter.places(&mut places);
        }
        let named = part.filter.as_ref().and_then(members_named);
        let ordered_by_members = part.sort.is_some_and(|sort| sort.place.is("members"));
        places.extend(part.sort.map(|sort| sort.place));
        let renderer = Renderer::of_places(self.source.seen, self.source.base, &places);
        match named {
            Some(ids) if !ids.is_empty() && !ordered_by_members => {
                renderer.with_members(ids.iter().filter_map(|id| UserId::parse(id).ok()).collect())
            }
            _ => renderer,
        }
    }

    /// Builds a page of the resources that match the filter, in the requested order.
    fn ordered(&self) -> Result<Result<Listed, ListError>, Abort> {
        let mut entries = Vec::new();
        let mut seen = 0;
        for (kind, part) in self.parts.iter().enumerate() {
            let records = self.records(part);
            let candidates = match part.filter.as_ref().and_then(lookups) {
                Some(lookups) => records.found(&lookups)?,
                None => self.candidates(part, self.max_scanned + 1 - seen)?,
            };
            seen += candidates.len();
            if seen > self.max_scanned {
                return Ok(Err(self.too_many()));
            }
            let renderer = self.looking(part);
            for record in candidates {
                let shown = match record.show(&renderer)? {
                    Ok(shown) => shown.body,
                    Err(error) => return Ok(Err(error.into())),
                };
                if part.filter.as_ref().is_none_or(|filter| filter.matches(&shown)) {
                    let key = part.sort.and_then(|sort| sort.key(&shown));
                    entries.push(Entry { key, kind, id: record.id() });
                }
            }
        }
        let descending = self.is_descending();
        entries.sort_by(|one, other| one.order(other, descending));
        Ok(Ok(Listed::cut(&entries, &self.query.page, descending)))
    }

    /// Loads at most `limit` records that may match the filter. If it returns fewer, there are no other candidates.
    fn candidates(&self, part: &Part, limit: usize) -> Result<Vec<Record>, Abort> {
        let records = self.records(part);
        let test = part.filter.as_ref().and_then(Test::of);
        let (Some(lists), Some(test)) = (self.source.lists, test) else { return records.after(None, limit) };
        let list = part.list(lists);
        let ids = list.by_id().only(&known::select(list, &test)).ids(0..limit).into_iter();
        ids.filter_map(|id| records.get(id).transpose()).collect()
    }

    /// Returns the error for exceeding the scan limit: temporary if the in-memory lists will be able to serve the
    /// request, and permanent otherwise.
    fn too_many(&self) -> ListError {
        let by_lists = |part: &Part| part.filter.as_ref().and_then(Test::of).is_some();
        let may_come =
            self.source.lists.is_none() && (Plan::of(&self.parts).is_some() || self.parts.iter().all(by_lists));
        if may_come { ListError::NotYet } else { ListError::TooManyToScan }
    }

    /// Renders the page, ending it early if its resources have too many members for one response. With a cursor, the
    /// next page continues after the last resource returned.
    fn response(&self, mut listed: Listed) -> Result<Result<Value, ListError>, Abort> {
        let Source { seen, base, .. } = self.source;
        let mut resources = Vec::with_capacity(listed.entries.len());
        let renderers: Vec<Renderer<'_>> =
            self.parts.iter().map(|part| Renderer::of_page(seen, base, Needs::of(&part.projection))).collect();
        let mut last: Option<&Entry> = None;
        for entry in &listed.entries {
            let (Some(part), Some(renderer)) = (self.parts.get(entry.kind), renderers.get(entry.kind)) else {
                continue;
            };
            // The record always exists, since the entries come from the same view.
            let Some(record) = self.records(part).get(entry.id)? else { continue };
            match Record::show(&record, renderer)? {
                Ok(mut shown) => {
                    part.projection.apply(part.kind, &mut shown.body);
                    resources.push(Value::Object(shown.body));
                }
                Err(TooManyMembers::OfAll) if !resources.is_empty() => {
                    if matches!(self.query.page, Page::Cursor { .. }) {
                        listed.next = last.map(|last| last.cursor(false));
                    }
                    break;
                }
                Err(error) => return Ok(Err(error.into())),
            }
            last = Some(entry);
        }
        let mut out = Map::new();
        out.insert("schemas".into(), json!([MESSAGE]));
        if let Some(total) = listed.total {
            out.insert("totalResults".into(), total.into());
        }
        if let Page::Index { start, .. } = self.query.page {
            out.insert("startIndex".into(), start.into());
        }
        out.insert("itemsPerPage".into(), resources.len().into());
        for (name, cursor) in [("nextCursor", listed.next), ("previousCursor", listed.previous)] {
            if let Some(cursor) = cursor {
                out.insert(name.into(), cursor.text().into());
            }
        }
        out.insert("Resources".into(), resources.into());
        Ok(Ok(out.into()))
    }
}
