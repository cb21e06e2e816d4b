//! Workloads for the load generator.

use std::cell::{Cell, RefCell};
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::{Response, StatusCode};

use super::{RequestSpec, Workload};

/// Returns whether a response has status 200 and contains `needle`.
fn is_ok_and_contains(response: &Response<Bytes>, needle: &str) -> bool {
    response.status() == StatusCode::OK
        && (needle.is_empty() || response.body().windows(needle.len()).any(|part| part == needle.as_bytes()))
}

/// Sends these requests in rotation until a deadline.
pub(crate) struct RepeatWorkload<'a> {
    requests: &'a [RequestSpec],
    position: Cell<usize>,
    deadline: Instant,
    /// A string that every response must contain.
    needle: &'static str,
}

impl<'a> RepeatWorkload<'a> {
    pub(crate) fn new(requests: &'a [RequestSpec], duration: Duration, needle: &'static str) -> Self {
        Self { requests, position: Cell::new(0), deadline: Instant::now() + duration, needle }
    }

    /// Returns the index of the request that would be sent next.
    pub(crate) const fn position(&self) -> usize {
        self.position.get()
    }
}

impl Workload for RepeatWorkload<'_> {
    fn next_request(&self, _: usize) -> Option<RequestSpec> {
        let position = self.position.get();
        self.position.set((position + 1) % self.requests.len());
        self.requests.get(position).filter(|_| Instant::now() < self.deadline).cloned()
    }

    fn accept(&self, _: usize, response: &Response<Bytes>) -> bool {
        is_ok_and_contains(response, self.needle)
    }
}

/// Sends one request a fixed number of times.
pub(crate) struct CountedWorkload {
    request: RequestSpec,
    remaining: Cell<usize>,
    /// A string that every response must contain.
    needle: &'static str,
}

impl CountedWorkload {
    pub(crate) const fn new(request: RequestSpec, count: usize, needle: &'static str) -> Self {
        Self { request, remaining: Cell::new(count), needle }
    }
}

impl Workload for CountedWorkload {
    fn next_request(&self, _: usize) -> Option<RequestSpec> {
        let remaining = self.remaining.get().checked_sub(1)?;
        self.remaining.set(remaining);
        Some(self.request.clone())
    }

    fn accept(&self, _: usize, response: &Response<Bytes>) -> bool {
        is_ok_and_contains(response, self.needle)
    }
}

/// Sends each request once.
pub(crate) struct OnceWorkload {
    requests: RefCell<Vec<RequestSpec>>,
    /// The status that every response must have.
    status: StatusCode,
}

impl OnceWorkload {
    pub(crate) fn new(requests: Vec<RequestSpec>, status: StatusCode) -> Self {
        Self { requests: RefCell::new(requests), status }
    }
}

impl Workload for OnceWorkload {
    fn next_request(&self, _: usize) -> Option<RequestSpec> {
        self.requests.borrow_mut().pop()
    }

    fn accept(&self, _: usize, response: &Response<Bytes>) -> bool {
        response.status() == self.status
    }
}

/// Requests a fixed number of tokens and collects them.
pub(crate) struct MintWorkload {
    request: RequestSpec,
    remaining: Cell<usize>,
    tokens: RefCell<Vec<String>>,
}

impl MintWorkload {
    pub(crate) fn new(request: RequestSpec, count: usize) -> Self {
        Self { request, remaining: Cell::new(count), tokens: RefCell::default() }
    }

    pub(crate) fn into_tokens(self) -> Vec<String> {
        self.tokens.into_inner()
    }
}

impl Workload for MintWorkload {
    fn next_request(&self, _: usize) -> Option<RequestSpec> {
        let remaining = self.remaining.get().checked_sub(1)?;
        self.remaining.set(remaining);
        Some(self.request.clone())
    }

    fn accept(&self, _: usize, response: &Response<Bytes>) -> bool {
        let body: Option<serde_json::Value> = serde_json::from_slice(response.body()).ok();
        let token = body.and_then(|body| Some(body.get("access_token")?.as_str()?.to_owned()));
        let is_valid = response.status() == StatusCode::OK && token.is_some();
        self.tokens.borrow_mut().extend(token);
        is_valid
    }
}
