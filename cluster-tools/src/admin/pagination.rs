//! Paginated lists of the admin API.

use serde_json::Value;

use super::{AdminClient, ApiCall};
use crate::error::CliError;

/// The largest page size that is requested. No list of the API has larger pages.
const MAX_PAGE_SIZE: u32 = 500;

/// A consecutive part of a list.
pub(crate) struct PartialList {
    pub(crate) entries: Vec<Value>,
    /// The cursor of the following entries; `None` if these are the last.
    pub(crate) next_cursor: Option<String>,
    /// The total number of entries, if the node reports it.
    pub(crate) total: Option<u64>,
}

/// Reads a list page by page.
pub(crate) struct Paginator<'a, F> {
    admin: &'a AdminClient,
    /// Builds the request for the first page.
    build_call: F,
    list_key: &'static str,
    /// The cursor after which the next page begins; `None` for the first page.
    after: Option<String>,
    finished: bool,
    total: Option<u64>,
    /// Whether pages are requested with [`AdminClient::call_with_retries`].
    retry: bool,
}

impl<'a, F: Fn() -> ApiCall> Paginator<'a, F> {
    /// Creates a paginator. `build_call` builds the request for the first page, and `list_key` is the key of the
    /// entries in each response.
    pub(crate) const fn new(admin: &'a AdminClient, list_key: &'static str, build_call: F) -> Self {
        Self { admin, build_call, list_key, after: None, finished: false, total: None, retry: false }
    }

    /// Starts after a cursor that an earlier page returned.
    pub(crate) fn starting_after(self, cursor: Option<String>) -> Self {
        Self { after: cursor, ..self }
    }

    /// Retries failed page requests, for a list that is part of a longer operation. See
    /// [`AdminClient::call_with_retries`].
    pub(crate) fn with_retries(self) -> Self {
        Self { retry: true, ..self }
    }

    /// Returns the entries of the next page, or `None` after the last page.
    pub(crate) async fn next_page(&mut self) -> Result<Option<Vec<Value>>, CliError> {
        self.fetch_page(None).await
    }

    async fn fetch_page(&mut self, count: Option<u32>) -> Result<Option<Vec<Value>>, CliError> {
        if self.finished {
            return Ok(None);
        }
        let build_page_call = || {
            let call = count.iter().fold((self.build_call)(), |call, count| call.query("count", &count.to_string()));
            self.after.iter().fold(call, |call, after| call.query("after", after))
        };
        let response = if self.retry {
            self.admin.call_with_retries(build_page_call).await
        } else {
            self.admin.call(build_page_call()).await
        };
        let mut response = response?;
        let Some(Value::Array(entries)) = response.get_mut(self.list_key).map(Value::take) else {
            return Err(CliError::InvalidResponse);
        };
        // Stop at an empty page even if it has a cursor: following it could loop forever.
        let next = response.get("next").and_then(Value::as_str).filter(|_| !entries.is_empty());
        self.after = next.map(str::to_owned);
        self.finished = self.after.is_none();
        self.total = response.get("total").and_then(Value::as_u64);
        Ok(Some(entries))
    }

    /// Returns the first `limit` entries, or all of them if there is no limit. Requests no more than that from the
    /// node.
    pub(crate) async fn fetch_up_to(mut self, limit: Option<u32>) -> Result<PartialList, CliError> {
        let mut entries = Vec::new();
        loop {
            let remaining = limit.map(|limit| limit.saturating_sub(u32::try_from(entries.len()).unwrap_or(u32::MAX)));
            if remaining == Some(0) {
                break;
            }
            let Some(page) = self.fetch_page(remaining.map(|remaining| remaining.min(MAX_PAGE_SIZE))).await? else {
                break;
            };
            entries.extend(page);
        }
        Ok(PartialList { entries, next_cursor: self.after, total: self.total })
    }

    /// Returns the entries of all pages.
    pub(crate) async fn fetch_all(mut self) -> Result<Vec<Value>, CliError> {
        let mut all_entries = Vec::new();
        while let Some(entries) = self.next_page().await? {
            all_entries.extend(entries);
        }
        Ok(all_entries)
    }
}
