//! Pagination as in INDIGO IAM. Indexes start at 1, and a page reports how many entries it holds rather than how many
//! were requested.

use std::ops::Range;

use raft_store_core::{AbortError, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::{RealmLists, ResourceId, SearchResults};
use woad_identity::transaction_step::HandlerError;

use super::AuthenticatedCall;
use crate::objects::ObjectRenderer;

/// The page size if the request specifies none.
pub(crate) const DEFAULT_PAGE_SIZE: i64 = 10;
/// The maximum page size.
const MAX_PAGE_SIZE: i64 = 100;

/// The part of a list that a request selects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PageRange {
    /// The number of entries to skip.
    offset: usize,
    count: usize,
}

impl PageRange {
    /// Parses the paging parameters, clamping values that are out of range. Without `count`, the page size is
    /// `default_count`.
    ///
    /// # Errors
    /// When a parameter is not a number.
    pub(crate) fn parse_lenient(call: &AuthenticatedCall, default_count: i64) -> Result<Self, IamError> {
        let count = call.integer_param("count")?.map_or(default_count, |count| count.max(0));
        Ok(Self::from_start_index(call.integer_param("startIndex")?.unwrap_or(1).max(1), count.min(MAX_PAGE_SIZE)))
    }

    /// Parses the paging parameters, rejecting a negative count or a start index below 1.
    ///
    /// # Errors
    /// When a parameter is not a number, or is too small.
    pub(crate) fn parse_strict(call: &AuthenticatedCall, prefix: &str) -> Result<Self, IamError> {
        let start = call.integer_param("startIndex")?.unwrap_or(1);
        let count = call.integer_param("count")?.unwrap_or(DEFAULT_PAGE_SIZE);
        let messages = [(count < 0, "must be >=0"), (start < 1, "must be >=1")];
        let messages: Vec<&str> =
            messages.into_iter().filter(|(is_invalid, _)| *is_invalid).map(|(_, message)| message).collect();
        if messages.is_empty() {
            Ok(Self::from_start_index(start, count.min(MAX_PAGE_SIZE)))
        } else {
            Err(IamError::bad_request(format!("{prefix}: [{}]", messages.join(", "))))
        }
    }

    /// Parses the paging parameters as the search endpoints do: a negative count means the default page size.
    ///
    /// # Errors
    /// When a parameter is not a number.
    pub(crate) fn parse_for_search(call: &AuthenticatedCall) -> Result<Self, IamError> {
        let count = call.integer_param("count")?.filter(|count| *count >= 0).unwrap_or(DEFAULT_PAGE_SIZE);
        Ok(Self::from_start_index(call.integer_param("startIndex")?.unwrap_or(1).max(1), count.min(MAX_PAGE_SIZE)))
    }

    /// Selects a whole list of `count` entries.
    #[must_use]
    pub(crate) const fn all(count: usize) -> Self {
        Self { offset: 0, count }
    }

    fn from_start_index(start: i64, count: i64) -> Self {
        let to_usize = |value: i64| usize::try_from(value).unwrap_or(usize::MAX);
        Self { offset: to_usize(start - 1), count: to_usize(count) }
    }

    /// Returns the requested number of entries.
    #[must_use]
    pub(crate) const fn count(self) -> usize {
        self.count
    }

    /// Returns the zero-based index range.
    #[must_use]
    pub(crate) const fn range(self) -> Range<usize> {
        self.offset..self.offset.saturating_add(self.count)
    }

    /// Returns the length of a complete list, and this page's entries from it.
    #[must_use]
    pub(crate) fn slice<T>(self, items: Vec<T>) -> (usize, Vec<T>) {
        let total = items.len();
        (total, items.into_iter().skip(self.offset).take(self.count).collect())
    }

    /// Builds the response with this page's entries.
    #[must_use]
    pub(crate) fn to_response<T>(self, total: usize, entries: Vec<T>) -> ListResponse<T> {
        let numbers = (self.count > 0).then_some((entries.len(), self.offset + 1));
        ListResponse {
            total_results: total,
            items_per_page: numbers.map(|(items, _)| items),
            start_index: numbers.map(|(_, start)| start),
            schemas: None,
            resources: entries,
        }
    }
}

/// A page of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ListOf{T}")]
pub(crate) struct ListResponse<T> {
    /// The total number of results.
    total_results: usize,
    /// The number of results in this page. Omitted if only the total was requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    items_per_page: Option<usize>,
    /// The index of the first result. Omitted if only the total was requested.
    #[serde(skip_serializing_if = "Option::is_none")]
    start_index: Option<usize>,
    /// Identifies the response as a SCIM list.
    #[serde(skip_serializing_if = "Option::is_none")]
    schemas: Option<[&'static str; 1]>,
    /// The results.
    #[serde(rename = "Resources")]
    resources: Vec<T>,
}

impl<T> ListResponse<T> {
    /// Makes the start index zero-based.
    #[must_use]
    pub(crate) fn with_zero_based_index(self) -> Self {
        Self { start_index: self.start_index.map(|start| start.saturating_sub(1)), ..self }
    }

    /// Includes the page size and start index even if only the total was requested.
    #[must_use]
    pub(crate) fn with_page_numbers(self) -> Self {
        Self { items_per_page: self.items_per_page.or(Some(0)), start_index: self.start_index.or(Some(1)), ..self }
    }

    /// Marks the list as a SCIM list response.
    #[must_use]
    pub(crate) fn with_scim_schema(self) -> Self {
        Self { schemas: Some(["urn:ietf:params:scim:api:messages:2.0:ListResponse"]), ..self }
    }

    /// Builds the page for a search by a value that at most one resource has. INDIGO IAM then reports a page size of
    /// 10.
    #[must_use]
    pub(crate) fn from_single(resource: Option<T>) -> Self {
        let is_found = resource.is_some();
        let list = Self {
            total_results: usize::from(is_found),
            items_per_page: is_found.then_some(10),
            start_index: is_found.then_some(1),
            schemas: None,
            resources: resource.into_iter().collect(),
        };
        list.with_scim_schema()
    }
}

/// Loads the records with these IDs, in order. None can be missing, since IDs and records come from the same view.
///
/// # Errors
/// When storage fails.
pub(crate) fn load_each<I, T>(
    ids: Vec<I>,
    load: impl Fn(I) -> Result<Option<T>, AbortError>,
) -> Result<Vec<T>, AbortError> {
    ids.into_iter().filter_map(|id| load(id).transpose()).collect()
}

impl AuthenticatedCall {
    /// Returns a page of the users or groups that `find` selects from the in-memory listings, each rendered by
    /// `render`.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn find_page<T: Send>(
        &self,
        permission: Permission,
        page: PageRange,
        mut find: impl FnMut(ReadAccess<'_, View<'_>>, &RealmLists) -> Result<SearchResults, HandlerError<IamError>> + Send,
        render: impl Fn(
            ReadAccess<'_, View<'_>>,
            &ObjectRenderer<'_, View<'_>>,
            ResourceId,
        ) -> Result<Option<T>, AbortError>
        + Send
        + Sync,
    ) -> Result<ListResponse<T>, IamError> {
        self.read_listings(permission, |access, lists| {
            let matches = find(access, lists)?;
            let renderer = ObjectRenderer::new(access, &self.realm.row);
            Ok(page.to_response(matches.total, load_each(matches.ids, |id| render(access, &renderer, id))?))
        })
        .await
    }
}
