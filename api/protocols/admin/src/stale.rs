//! Answers from what this node knows, without asking the others (`stale=true`): for operators who look while there is no
//! quorum. Only the endpoints that declare the parameter give them; none of these tells whether a token, a session or a code
//! is still good.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::response::Response;
use http::HeaderValue;
use http::header::AGE;

/// The parameter's name.
pub(crate) const STALE: &str = "stale";
/// What `Age` says of anything older, or of a node that has heard of no quorum since its start (RFC 9111 §1.2.2).
const MOST: u64 = 1 << 31;

/// How old the state is that an answer comes from. Unset: it is current.
#[derive(Clone, Debug, Default)]
pub(crate) struct Age(Arc<OnceLock<Duration>>);

impl Age {
    /// Of several reads for one answer the first counts, whose state is the oldest.
    pub(crate) fn note(&self, age: Duration) {
        let _ = self.0.set(age);
    }

    /// Says it in the answer (RFC 9111 §5.1).
    pub(crate) fn tell(&self, mut response: Response) -> Response {
        if let Some(age) = self.0.get() {
            response.headers_mut().insert(AGE, HeaderValue::from(age.as_secs().min(MOST)));
        }
        response
    }
}
