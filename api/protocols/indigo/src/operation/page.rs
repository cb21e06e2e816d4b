//! Pages of lists as INDIGO IAM has them. They count from 1, and say how many they hold rather than how many were asked for.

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

/// Entries of a page that names no number.
pub(crate) const USUAL: i64 = 10;
/// Entries of a page at most.
const MOST: i64 = 100;

/// The part of a list that a request asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Page {
    /// How many come before, from 0.
    first: usize,
    count: usize,
}

impl Page {
    /// Numbers that make no sense are read as the nearest that do. Without `count` there are `usual`.
    ///
    /// # Errors
    /// When one of them is no number.
    pub(crate) fn lenient(call: &MemberCall, usual: i64) -> Result<Self, IamError> {
        let count = call.number("count")?.map_or(usual, |count| count.max(0));
        Ok(Self::of(call.number("startIndex")?.unwrap_or(1).max(1), count.min(MOST)))
    }

    /// Numbers that make no sense are refused.
    ///
    /// # Errors
    /// When one of them makes none.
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

    /// The search's own rule: what is no number of entries is the usual one.
    ///
    /// # Errors
    /// When one of them is no number.
    pub(crate) fn search(call: &MemberCall) -> Result<Self, IamError> {
        let count = call.number("count")?.filter(|count| *count >= 0).unwrap_or(USUAL);
        Ok(Self::of(call.number("startIndex")?.unwrap_or(1).max(1), count.min(MOST)))
    }

    /// All of a list with so many entries.
    #[must_use]
    pub(crate) const fn whole(count: usize) -> Self {
        Self { first: 0, count }
    }

    fn of(start: i64, count: i64) -> Self {
        let number = |value: i64| usize::try_from(value).unwrap_or(usize::MAX);
        Self { first: number(start - 1), count: number(count) }
    }

    /// How many entries are wanted.
    #[must_use]
    pub(crate) const fn count(self) -> usize {
        self.count
    }

    /// The places from 0 on.
    #[must_use]
    pub(crate) const fn places(self) -> Range<usize> {
        self.first..self.first.saturating_add(self.count)
    }

    /// This part of a whole list.
    #[must_use]
    pub(crate) fn of_all<T>(self, all: Vec<T>) -> (usize, Vec<T>) {
        let total = all.len();
        (total, all.into_iter().skip(self.first).take(self.count).collect())
    }

    /// The answer with this part's entries.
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

/// A part of a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ListOf{T}")]
pub(crate) struct ListOf<T> {
    /// How many there are in all.
    total_results: usize,
    /// How many this part holds; left out if only their number was asked for.
    #[serde(skip_serializing_if = "Option::is_none")]
    items_per_page: Option<usize>,
    /// The place of the first one; left out if only their number was asked for.
    #[serde(skip_serializing_if = "Option::is_none")]
    start_index: Option<usize>,
    /// Names the answer as SCIM's.
    #[serde(skip_serializing_if = "Option::is_none")]
    schemas: Option<[&'static str; 1]>,
    /// The entries.
    #[serde(rename = "Resources")]
    resources: Vec<T>,
}

impl<T> ListOf<T> {
    /// The same counted from 0.
    #[must_use]
    pub(crate) fn counted_from_zero(self) -> Self {
        Self { start_index: self.start_index.map(|start| start.saturating_sub(1)), ..self }
    }

    /// The same with its numbers, also where only the total was asked for.
    #[must_use]
    pub(crate) fn numbered(self) -> Self {
        Self { items_per_page: self.items_per_page.or(Some(0)), start_index: self.start_index.or(Some(1)), ..self }
    }

    /// The same as a list of SCIM.
    #[must_use]
    pub(crate) fn scim(self) -> Self {
        Self { schemas: Some(["urn:ietf:params:scim:api:messages:2.0:ListResponse"]), ..self }
    }

    /// The page for a search by a value that at most one resource has. INDIGO IAM then says that the page holds 10.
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

/// The records of these ids, in their order. None can be missing, since both come from one view.
///
/// # Errors
/// When storage fails.
pub(crate) fn each<I, T>(ids: Vec<I>, one: impl Fn(I) -> Result<Option<T>, Abort>) -> Result<Vec<T>, Abort> {
    ids.into_iter().filter_map(|id| one(id).transpose()).collect()
}

impl MemberCall {
    /// A page of the people or groups that the lists in memory find, each as `show` has it.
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
