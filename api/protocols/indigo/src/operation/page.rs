//! Pagination as in INDIGO IAM. Indexes start at 1, and a page reports how many entries it holds rather than how many
//! were requested.

use std::ops::Range;

use raft_store_core::{Abort, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::{Right, Seen};
use woad_identity::listing::{Found, Id, OfRealm};
use woad_identity::step::Stop;

use super::MemberCall;
use crate::objects::Shown;

/// The page size if the request specifies none.
pub(crate) const USUAL: i64 = 10;
/// The maximum page size.
const MOST: i64 = 100;

/// The part of a list that a request selects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Page {
    /// The number of entries to skip.
    first: usize,
    count: usize,
}

impl Page {
    /// Parses the paging parameters, clamping values that are out of range. Without `count`, the page size is `usual`.
    ///
    /// # Errors
    /// When a parameter is not a number.
    pub(crate) fn lenient(call: &MemberCall, usual: i64) -> Result<Self, IamError> {
        let count = call.number("count")?.map_or(usual, |count| count.max(0));
        Ok(Self::of(call.number("startIndex")?.unwrap_or(1).max(1), count.min(MOST)))
    }

    /// Parses the paging parameters, rejecting a negative count or a start index below 1.
    ///
    /// # Errors
    /// When a parameter is not a number, or is too small.
    pub(crate) fn strict(call: &MemberCall, what: &str) -> Result<Self, IamError> {
        let (start, count) = (call.number("startIndex")?.unwrap_or(1), call.number("count")?.unwrap_or(USUAL));
        let faults = [(count < 0, "must be >=0"), (start < 1, "must be >=1")];
        let faults: Vec<&str> = faults.into_iter().filter(|(is, _)| *is).map(|(_, fault)| fault).collect();
        if faults.is_empty() {
            Ok(Self::of(start, count.min(MOST)))
        } else {
            Err(IamError::bad(format!("{what}: [{}]", faults.join(", "))))
        }
    }

    /// Parses the paging parameters as the search endpoints do: a negative count means the default page size.
    ///
    /// # Errors
    /// When a parameter is not a number.
    pub(crate) fn search(call: &MemberCall) -> Result<Self, IamError> {
        let count = call.number("count")?.filter(|count| *count >= 0).unwrap_or(USUAL);
        Ok(Self::of(call.number("startIndex")?.unwrap_or(1).max(1), count.min(MOST)))
    }

    /// Selects a whole list of `count` entries.
    #[must_use]
    pub(crate) const fn whole(count: usize) -> Self {
        Self { first: 0, count }
    }

    fn of(start: i64, count: i64) -> Self {
        let number = |value: i64| usize::try_from(value).unwrap_or(usize::MAX);
        Self { first: number(start - 1), count: number(count) }
    }

    /// Returns the requested number of entries.
    #[must_use]
    pub(crate) const fn count(self) -> usize {
        self.count
    }

    /// Returns the zero-based index range.
    #[must_use]
    pub(crate) const fn places(self) -> Range<usize> {
        self.first..self.first.saturating_add(self.count)
    }

    /// Returns the length of a complete list, and this page's entries from it.
    #[must_use]
    pub(crate) fn of_all<T>(self, all: Vec<T>) -> (usize, Vec<T>) {
        let total = all.len();
        (total, all.into_iter().skip(self.first).take(self.count).collect())
    }

    /// Builds the response with this page's entries.
    #[must_use]
    pub(crate) fn list<T>(self, total: usize, entries: Vec<T>) -> ListOf<T> {
        let numbers = (self.count > 0).then_some((entries.len(), self.first + 1));
        ListOf {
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
pub(crate) struct ListOf<T> {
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

impl<T> ListOf<T> {
    /// Makes the start index zero-based.
    #[must_use]
    pub(crate) fn counted_from_zero(self) -> Self {
        Self { start_index: self.start_index.map(|start| start.saturating_sub(1)), ..self }
    }

    /// Includes the page size and start index even if only the total was requested.
    #[must_use]
    pub(crate) fn numbered(self) -> Self {
        Self { items_per_page: self.items_per_page.or(Some(0)), start_index: self.start_index.or(Some(1)), ..self }
    }

    /// Marks the list as a SCIM list response.
    #[must_use]
    pub(crate) fn scim(self) -> Self {
        Self { schemas: Some(["urn:ietf:params:scim:api:messages:2.0:ListResponse"]), ..self }
    }

    /// Builds the page for a search by a value that at most one resource has. INDIGO IAM then reports a page size of
    /// 10.
    #[must_use]
    pub(crate) fn only(found: Option<T>) -> Self {
        let is_found = found.is_some();
        let list = Self {
            total_results: usize::from(is_found),
            items_per_page: is_found.then_some(10),
            start_index: is_found.then_some(1),
            schemas: None,
            resources: found.into_iter().collect(),
        };
        list.scim()
    }
}

/// Loads the records with these IDs, in order. None can be missing, since IDs and records come from the same view.
///
/// # Errors
/// When storage fails.
pub(crate) fn each<I, T>(ids: Vec<I>, one: impl Fn(I) -> Result<Option<T>, Abort>) -> Result<Vec<T>, Abort> {
    ids.into_iter().filter_map(|id| one(id).transpose()).collect()
}

impl MemberCall {
    /// Returns a page of the users or groups that `find` selects from the in-memory listings, each rendered by `show`.
    ///
    /// # Errors
    /// As [`Self::view`].
    pub(crate) async fn found<T: Send>(
        &self,
        right: Right,
        page: Page,
        mut find: impl FnMut(Seen<'_, View<'_>>, &OfRealm) -> Result<Found, Stop<IamError>> + Send,
        show: impl Fn(Seen<'_, View<'_>>, &Shown<'_, View<'_>>, Id) -> Result<Option<T>, Abort> + Send + Sync,
    ) -> Result<ListOf<T>, IamError> {
        self.listed(right, |seen, lists| {
            let (found, shown) = (find(seen, lists)?, Shown::new(seen, &self.realm.row));
            Ok(page.list(found.total, each(found.ids, |id| show(seen, &shown, id))?))
        })
        .await
    }
}
