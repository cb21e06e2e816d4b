//! Executes a query and builds the `ListResponse`.

use raft_store_core::{AbortError, View};
use serde_json::{Map, Value, json};
use woad_identity::UserId;
use woad_identity::access::ReadAccess;
use woad_identity::listing::{RealmLists, SearchResults};

use super::in_memory::{self, ListPlan};
use super::page::{ListEntry, ListPage};
use super::query::{ListQuery, Pagination};
use super::records::{RecordReader, ResourceRecord};
use super::sort::{SortBy, SortError};
use crate::filter::{Filter, FilterError, IndexLookup, Prefilter, index_lookups, referenced_member_ids};
use crate::limits::{MAX_COUNTED, MAX_SCANNED};
use crate::projection::{Projection, ProjectionError};
use crate::render::{RelatedData, Renderer, TooManyMembersError};
use crate::schema::ResourceType;

const LIST_RESPONSE_SCHEMA: &str = "urn:ietf:params:scim:api:messages:2.0:ListResponse";
/// The number of records read per batch when counting all of them.
const COUNT_BATCH_SIZE: usize = 1000;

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
    ListsNotReady,
    /// A group has too many members.
    #[error(transparent)]
    Members(#[from] TooManyMembersError),
}

/// A query, resolved for one resource type.
pub(super) struct ResolvedQuery {
    pub(super) resource_type: &'static ResourceType,
    pub(super) filter: Option<Filter>,
    pub(super) sort: Option<SortBy>,
    projection: Projection,
}

/// The data that a list response is built from.
#[derive(Clone, Copy)]
pub struct ListContext<'a> {
    /// The caller's read access to the records.
    pub access: ReadAccess<'a, View<'a>>,
    /// The in-memory lists as of the same view; `None` if they are not needed or not built yet.
    pub lists: Option<&'a RealmLists>,
    /// The protocol's base URL.
    pub base_url: &'a str,
}

/// Returns the resources of these types that match the query, as a `ListResponse`.
///
/// # Errors
/// Inner error: see [`ListError`]. Outer error: when storage fails.
pub fn execute_query(
    context: ListContext<'_>,
    kinds: &[&'static ResourceType],
    query: &ListQuery,
) -> Result<Result<Value, ListError>, AbortError> {
    execute_query_with_limit(MAX_SCANNED, context, kinds, query)
}

/// Like [`execute_query`], with a custom limit on the number of records scanned.
///
/// # Errors
/// As [`execute_query`].
pub fn execute_query_with_limit(
    max_scanned: usize,
    context: ListContext<'_>,
    kinds: &[&'static ResourceType],
    query: &ListQuery,
) -> Result<Result<Value, ListError>, AbortError> {
    let parts = match resolve_query(kinds, query) {
        Ok(parts) => parts,
        Err(error) => return Ok(Err(error)),
    };
    let list = ListExecutor { context, resolved_queries: parts, query, max_scanned };
    let list_page = match (list.select_page()?, &query.page) {
        // There are too many records for a complete list. A cursor without `sortBy` still works, because each page
        // reads only some of them.
        (
            Err(
                ListError::TooManyToScan
                | ListError::ListsNotReady
                | ListError::Members(TooManyMembersError::BudgetExhausted),
            ),
            Pagination::Cursor { from, count },
        ) if query.sort_by.is_none() && !from.as_ref().is_some_and(|cursor| cursor.backward) => {
            list.scan_forward(from.as_ref(), *count)?
        }
        (list_page, _) => list_page,
    };
    match list_page {
        Ok(list_page) => list.build_response(list_page),
        Err(error) => Ok(Err(error)),
    }
}

/// The estimated cost of a list request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueryCost {
    /// Whether the in-memory lists help to serve the request.
    pub uses_lists: bool,
    /// Whether the request may scan many resources.
    pub is_expensive: bool,
}

/// Estimates the cost of a query. `lists_complete` tells whether the in-memory lists are complete or still being built.
#[must_use]
pub fn estimate_cost(kinds: &[&'static ResourceType], query: &ListQuery, lists_complete: bool) -> QueryCost {
    // Looking up a group's members is not cheap, because there may be many.
    let is_cheap = |lookups: Vec<IndexLookup>| !lookups.iter().any(|lookup| matches!(lookup, IndexLookup::InGroup(_)));
    let uses_index = |part: &ResolvedQuery| part.filter.as_ref().and_then(index_lookups).is_some_and(is_cheap);
    match resolve_query(kinds, query) {
        Err(_) => QueryCost { uses_lists: false, is_expensive: false },
        Ok(_) if query.is_forward_scan() => QueryCost { uses_lists: false, is_expensive: false },
        Ok(parts) if parts.iter().all(uses_index) => QueryCost { uses_lists: false, is_expensive: false },
        Ok(parts) => {
            let is_cheap = ListPlan::from_queries(&parts).is_some_and(|plan| plan.is_cheap());
            QueryCost { uses_lists: true, is_expensive: !(is_cheap && lists_complete) }
        }
    }
}

/// Resolves the query for each type. In a search over several types, it may name an attribute that only some of them
/// have.
fn resolve_query(kinds: &[&'static ResourceType], query: &ListQuery) -> Result<Vec<ResolvedQuery>, ListError> {
    let mut parts = Vec::new();
    let holds_for_any_type =
        |predicate: &dyn Fn(&'static ResourceType) -> bool| kinds.iter().any(|kind| predicate(kind));
    for kind in kinds {
        let filter = match &query.filter {
            None => None,
            Some(syntax) if holds_for_any_type(&|kind| Filter::resolve(syntax, kind).is_ok()) => {
                Some(Filter::resolve_lenient(syntax, kind)?)
            }
            Some(syntax) => Some(Filter::resolve(syntax, kind)?),
        };
        let sort = match &query.sort_by {
            // Index pages without `sortBy` may use any stable order. If the filter selects a range of a field's values,
            // sort by that field: the in-memory lists already have that order.
            None if kinds.len() == 1 && matches!(query.page, Pagination::Index { .. }) => {
                let range =
                    filter.as_ref().and_then(Prefilter::from_filter).and_then(|predicate| predicate.key_range());
                range.and_then(|range| SortBy::for_range_filter(kind, range.field))
            }
            None => None,
            Some(text) => match SortBy::resolve(kind, text, query.descending) {
                Err(SortError::UnknownAttribute)
                    if holds_for_any_type(&|kind| SortBy::resolve(kind, text, query.descending).is_ok()) =>
                {
                    None
                }
                sort => Some(sort?),
            },
        };
        let projection = Projection::resolve(&query.projection, kind, kinds)?;
        parts.push(ResolvedQuery { resource_type: kind, filter, sort, projection });
    }
    Ok(parts)
}

/// Returns the IDs on one page and the total number of matches. Requires the in-memory lists.
///
/// # Errors
/// As [`execute_query`].
pub fn find_ids(
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
    kind: &'static ResourceType,
    query: &ListQuery,
) -> Result<Result<SearchResults, ListError>, AbortError> {
    let parts = match resolve_query(&[kind], query) {
        Ok(parts) => parts,
        Err(error) => return Ok(Err(error)),
    };
    let list = ListExecutor {
        context: ListContext { access: reader, lists: Some(lists), base_url: "" },
        resolved_queries: parts,
        query,
        max_scanned: MAX_SCANNED,
    };
    let to_result = |list_page: ListPage| {
        let ids: Vec<_> = list_page.entries.iter().map(|entry| entry.id).collect();
        SearchResults { total: list_page.total.unwrap_or(ids.len()), ids }
    };
    Ok(list.select_page()?.map(to_result))
}

pub(super) struct ListExecutor<'a> {
    context: ListContext<'a>,
    pub(super) resolved_queries: Vec<ResolvedQuery>,
    query: &'a ListQuery,
    pub(super) max_scanned: usize,
}

impl ListExecutor<'_> {
    pub(super) fn records(&self, part: &ResolvedQuery) -> RecordReader<'_> {
        RecordReader { access: self.context.access, resource_type: part.resource_type }
    }

    /// Selects the entries of the page by the fastest available method.
    fn select_page(&self) -> Result<Result<ListPage, ListError>, AbortError> {
        let plan = if self.query.is_forward_scan() { None } else { ListPlan::from_queries(&self.resolved_queries) };
        match (plan, self.context.lists) {
            (Some(plan), Some(lists)) => {
                let lists: Vec<_> = self.resolved_queries.iter().map(|part| part.list(lists)).collect();
                Ok(Ok(plan.build_page(&lists, &self.query.page, self.is_descending(), self.max_scanned)))
            }
            _ if self.query.is_plain() => self.page_unfiltered(),
            _ => self.page_by_scan(),
        }
    }

    fn is_descending(&self) -> bool {
        self.resolved_queries.iter().filter_map(|part| part.sort).any(|sort| sort.is_descending)
    }

    /// Builds a page of all resources, sorted by type and ID.
    fn page_unfiltered(&self) -> Result<Result<ListPage, ListError>, AbortError> {
        match &self.query.page {
            Pagination::Cursor { from, count } if !from.as_ref().is_some_and(|cursor| cursor.backward) => {
                self.scan_forward(from.as_ref(), *count)
            }
            page => {
                let mut entries = Vec::new();
                for (kind, part) in self.resolved_queries.iter().enumerate() {
                    let records = self.records(part);
                    let mut after = None;
                    loop {
                        let batch = records.list_after(after, COUNT_BATCH_SIZE)?;
                        let Some(last) = batch.last() else { break };
                        after = Some(last.id());
                        entries.extend(batch.iter().map(|record| ListEntry {
                            sort_key: None,
                            type_index: kind,
                            id: record.id(),
                        }));
                        if entries.len() > MAX_COUNTED {
                            return Ok(Err(ListError::ListsNotReady));
                        }
                    }
                }
                let descending = false;
                Ok(Ok(ListPage::from_sorted(&entries, page, descending)))
            }
        }
    }

    /// Returns a renderer for only the attributes that the filter and the sort order use.
    pub(super) fn scan_renderer(&self, part: &ResolvedQuery) -> Renderer<'_> {
        let mut slots = Vec::new();
        if let Some(filter) = &part.filter {
            filter.collect_slots(&mut slots);
        }
        let member_ids = part.filter.as_ref().and_then(referenced_member_ids);
        let ordered_by_members = part.sort.is_some_and(|sort| sort.slot.is_core("members"));
        slots.extend(part.sort.map(|sort| sort.slot));
        let renderer = Renderer::for_scan(self.context.access, self.context.base_url, &slots);
        match member_ids {
            Some(ids) if !ids.is_empty() && !ordered_by_members => {
                renderer.with_members(ids.iter().filter_map(|id| UserId::parse(id).ok()).collect())
            }
            _ => renderer,
        }
    }

    /// Builds a page of the resources that match the filter, in the requested order.
    fn page_by_scan(&self) -> Result<Result<ListPage, ListError>, AbortError> {
        let mut entries = Vec::new();
        let mut reader = 0;
        for (kind, part) in self.resolved_queries.iter().enumerate() {
            let records = self.records(part);
            let candidates = match part.filter.as_ref().and_then(index_lookups) {
                Some(lookups) => records.find_by_lookups(&lookups)?,
                None => self.load_candidates(part, self.max_scanned + 1 - reader)?,
            };
            reader += candidates.len();
            if reader > self.max_scanned {
                return Ok(Err(self.scan_limit_error()));
            }
            let renderer = self.scan_renderer(part);
            for record in candidates {
                let rendered = match record.render(&renderer)? {
                    Ok(rendered) => rendered.body,
                    Err(error) => return Ok(Err(error.into())),
                };
                if part.filter.as_ref().is_none_or(|filter| filter.matches(&rendered)) {
                    let key = part.sort.and_then(|sort| sort.sort_key(&rendered));
                    entries.push(ListEntry { sort_key: key, type_index: kind, id: record.id() });
                }
            }
        }
        let descending = self.is_descending();
        entries.sort_by(|left, right| left.compare(right, descending));
        Ok(Ok(ListPage::from_sorted(&entries, &self.query.page, descending)))
    }

    /// Loads at most `limit` records that may match the filter. If it returns fewer, there are no other candidates.
    fn load_candidates(&self, part: &ResolvedQuery, limit: usize) -> Result<Vec<ResourceRecord>, AbortError> {
        let records = self.records(part);
        let predicate = part.filter.as_ref().and_then(Prefilter::from_filter);
        let (Some(lists), Some(predicate)) = (self.context.lists, predicate) else {
            return records.list_after(None, limit);
        };
        let list = part.list(lists);
        let ids = list.by_id().restrict_to(&in_memory::select_rows(list, &predicate)).ids(0..limit).into_iter();
        ids.filter_map(|id| records.get(id).transpose()).collect()
    }

    /// Returns the error for exceeding the scan limit: temporary if the in-memory lists will be able to serve the
    /// request, and permanent otherwise.
    fn scan_limit_error(&self) -> ListError {
        let has_prefilter = |part: &ResolvedQuery| part.filter.as_ref().and_then(Prefilter::from_filter).is_some();
        let may_succeed_later = self.context.lists.is_none()
            && (ListPlan::from_queries(&self.resolved_queries).is_some()
                || self.resolved_queries.iter().all(has_prefilter));
        if may_succeed_later { ListError::ListsNotReady } else { ListError::TooManyToScan }
    }

    /// Renders the page, ending it early if its resources have too many members for one response. With a cursor, the
    /// next page continues after the last resource returned.
    fn build_response(&self, mut list_page: ListPage) -> Result<Result<Value, ListError>, AbortError> {
        let ListContext { access: reader, base_url: base, .. } = self.context;
        let mut resources = Vec::with_capacity(list_page.entries.len());
        let renderers: Vec<Renderer<'_>> = self
            .resolved_queries
            .iter()
            .map(|part| Renderer::for_page(reader, base, RelatedData::from_projection(&part.projection)))
            .collect();
        let mut last: Option<&ListEntry> = None;
        for entry in &list_page.entries {
            let (Some(part), Some(renderer)) =
                (self.resolved_queries.get(entry.type_index), renderers.get(entry.type_index))
            else {
                continue;
            };
            // The record always exists, since the entries come from the same view.
            let Some(record) = self.records(part).get(entry.id)? else { continue };
            match ResourceRecord::render(&record, renderer)? {
                Ok(mut rendered) => {
                    part.projection.apply(part.resource_type, &mut rendered.body);
                    resources.push(Value::Object(rendered.body));
                }
                Err(TooManyMembersError::BudgetExhausted) if !resources.is_empty() => {
                    if matches!(self.query.page, Pagination::Cursor { .. }) {
                        list_page.next = last.map(ListEntry::cursor_after);
                    }
                    break;
                }
                Err(error) => return Ok(Err(error.into())),
            }
            last = Some(entry);
        }
        let mut out = Map::new();
        out.insert("schemas".into(), json!([LIST_RESPONSE_SCHEMA]));
        if let Some(total) = list_page.total {
            out.insert("totalResults".into(), total.into());
        }
        if let Pagination::Index { start, .. } = self.query.page {
            out.insert("startIndex".into(), start.into());
        }
        out.insert("itemsPerPage".into(), resources.len().into());
        for (name, cursor) in [("nextCursor", list_page.next), ("previousCursor", list_page.previous)] {
            if let Some(cursor) = cursor {
                out.insert(name.into(), cursor.encode().into());
            }
        }
        out.insert("Resources".into(), resources.into());
        Ok(Ok(out.into()))
    }
}
