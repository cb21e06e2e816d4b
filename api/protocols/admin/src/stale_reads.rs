//! Stale reads (`stale=true`), which are served from this node's local state without contacting other nodes, so that
//! operators can inspect the cluster while it has no quorum. Only endpoints that declare the parameter support them,
//! and none of those reveals whether a token, session or code is still valid.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::response::Response;
use http::HeaderValue;
use http::header::AGE;

/// The name of the query parameter.
pub(crate) const STALE: &str = "stale";
/// The `Age` value for any older state, and for a node that has not heard from a quorum since it started (RFC 9111
/// §1.2.2).
const MAX_AGE_SECONDS: u64 = 1 << 31;

/// The age of the state that a response is based on. Unset if the state is current.
#[derive(Clone, Debug, Default)]
pub(crate) struct ResponseAge(Arc<OnceLock<Duration>>);

impl ResponseAge {
    /// Records the age of a read. If a response needs several reads, the first is kept, because its state is the
    /// oldest.
    pub(crate) fn record(&self, age: Duration) {
        let _ = self.0.set(age);
    }

    /// Adds the `Age` header to the response (RFC 9111 §5.1).
    pub(crate) fn add_header(&self, mut response: Response) -> Response {
        if let Some(age) = self.0.get() {
            response.headers_mut().insert(AGE, HeaderValue::from(age.as_secs().min(MAX_AGE_SECONDS)));
        }
        response
    }
}
