//! Paginated lists of the admin API.

use serde_json::Value;

use super::{Admin, Call};
use crate::failure::Failure;

/// The largest page size that is requested. No list of the API has larger pages.
const MAX_PAGE: u32 = 500;

/// A consecutive part of a list.
pub(crate) struct Found {
    pub(crate) entries: Vec<Value>,
    /// The cursor of the following entries; `None` if these are the last.
    pub(crate) next: Option<String>,
    /// The total number of entries, if the node reports it.
    pub(crate) total: Option<u64>,
}

/// Reads a list page by page.
pub(crate) struct Pages<'a, F> {
    admin: &'a Admin,
    /// Builds the request for the first page.
    first: F,
    member: &'static str,
    /// The cursor after which the next page begins; `None` for the first page.
    after: Option<String>,
    ended: bool,
    total: Option<u64>,
    /// Whether pages are requested with [`Admin::insist`].
    patient: bool,
}

impl<'a, F: Fn() -> Call> Pages<'a, F> {
    /// Creates a paginator. `first` builds the request for the first page, and `member` is the key of the entries in
    /// each response.
    pub(crate) const fn new(admin: &'a Admin, member: &'static str, first: F) -> Self {
        Self { admin, first, member, after: None, ended: false, total: None, patient: false }
    }

    /// Starts after a cursor that an earlier page returned.
    pub(crate) fn behind(self, place: Option<String>) -> Self {
        Self { after: place, ..self }
    }

    /// Retries failed page requests, for a list that is part of a longer operation. See [`Admin::insist`].
    pub(crate) fn patient(self) -> Self {
        Self { patient: true, ..self }
    }

    /// Returns the entries of the next page, or `None` after the last page.
    pub(crate) async fn next(&mut self) -> Result<Option<Vec<Value>>, Failure> {
        self.page(None).await
    }

    async fn page(&mut self, count: Option<u32>) -> Result<Option<Vec<Value>>, Failure> {
        if self.ended {
            return Ok(None);
        }
        let call = || {
            let call = count.iter().fold((self.first)(), |call, count| call.with("count", &count.to_string()));
            self.after.iter().fold(call, |call, after| call.with("after", after))
        };
        let answer = if self.patient { self.admin.insist(call).await } else { self.admin.call(call()).await };
        let mut answer = answer?;
        let Some(Value::Array(entries)) = answer.get_mut(self.member).map(Value::take) else {
            return Err(Failure::Answer);
        };
        // Stop at an empty page even if it has a cursor: following it could loop forever.
        let next = answer.get("next").and_then(Value::as_str).filter(|_| !entries.is_empty());
        self.after = next.map(str::to_owned);
        self.ended = self.after.is_none();
        self.total = answer.get("total").and_then(Value::as_u64);
        Ok(Some(entries))
    }

    /// Returns the first `limit` entries, or all of them if there is no limit. Requests no more than that from the
    /// node.
    pub(crate) async fn at_most(mut self, limit: Option<u32>) -> Result<Found, Failure> {
        let mut entries = Vec::new();
        loop {
            let left = limit.map(|limit| limit.saturating_sub(u32::try_from(entries.len()).unwrap_or(u32::MAX)));
            if left == Some(0) {
                break;
            }
            let Some(page) = self.page(left.map(|left| left.min(MAX_PAGE))).await? else { break };
            entries.extend(page);
        }
        Ok(Found { entries, next: self.after, total: self.total })
    }

    /// Returns the entries of all pages.
    pub(crate) async fn all(mut self) -> Result<Vec<Value>, Failure> {
        let mut all = Vec::new();
        while let Some(entries) = self.next().await? {
            all.extend(entries);
        }
        Ok(all)
    }
}
