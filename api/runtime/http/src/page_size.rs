//! Keeps a page under 100 KiB, however long the values in its rows are, by serving it again with fewer rows.

use std::sync::atomic::{AtomicUsize, Ordering};

use axum::body::{Body, HttpBody as _};
use axum::extract::Request;
use axum::response::Response;
use http::header::CONTENT_TYPE;
use http::request::Parts;

const MAX_PAGE_BYTES: u64 = 100 * 1024;
/// The percentage of its usual rows that a page shows in each further attempt.
const ROW_PERCENTAGES: [usize; 5] = [70, 45, 25, 12, 0];

/// A request extension with one of [`ROW_PERCENTAGES`].
#[derive(Clone, Copy)]
struct RowPercentage(usize);

/// The percentage of its usual rows that a page shows in the current attempt.
pub(crate) struct RowLimit(AtomicUsize);

impl RowLimit {
    pub(crate) fn for_request(request: &Parts) -> Self {
        Self(request.extensions.get::<RowPercentage>().map_or(100, |percentage| percentage.0).into())
    }

    /// Returns the number of rows to show instead of `usual_rows`.
    pub(crate) fn apply(&self, usual_rows: usize) -> usize {
        (usual_rows.saturating_mul(self.0.load(Ordering::Relaxed)) / 100).max(1)
    }

    /// Renders a page, and repeats that with a lower limit while the page is too large.
    pub(crate) async fn render<E, F>(&self, render: impl Fn() -> F) -> Result<Response, E>
    where
        F: Future<Output = Result<Response, E>>,
    {
        let mut percentages = ROW_PERCENTAGES.into_iter();
        loop {
            let response = render().await?;
            match percentages.next() {
                Some(percentage) if is_too_large(&response) => self.0.store(percentage, Ordering::Relaxed),
                _ => return Ok(response),
            }
        }
    }
}

fn is_too_large(response: &Response) -> bool {
    let is_html = response.headers().get(CONTENT_TYPE).is_some_and(|value| value.as_bytes().starts_with(b"text/html"));
    is_html && response.body().size_hint().lower() >= MAX_PAGE_BYTES
}

/// Serves a request that has no body and changes nothing, and repeats it with fewer rows while the page is too large.
pub(crate) async fn serve_within_limit<F>(request: Request, serve: impl Fn(Request) -> F) -> Response
where
    F: Future<Output = Response>,
{
    let (mut parts, body) = request.into_parts();
    let mut response = serve(Request::from_parts(parts.clone(), body)).await;
    for percentage in ROW_PERCENTAGES {
        if !is_too_large(&response) {
            break;
        }
        parts.extensions.insert(RowPercentage(percentage));
        response = serve(Request::from_parts(parts.clone(), Body::empty())).await;
    }
    response
}
