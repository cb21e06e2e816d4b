//! Keeps a page under 100 KiB, however long the values in its rows are.

use axum::body::HttpBody as _;
use axum::response::Response;
use woad_ui::error::PageError;

const MAX_PAGE_BYTES: u64 = 100 * 1024;

/// Renders a page with at most `max_rows` rows, and again with fewer while it is too large. The page must link to the
/// rows that it leaves out.
pub(crate) async fn render_within_limit<F>(
    mut max_rows: usize,
    render: impl Fn(usize) -> F + Send,
) -> Result<Response, PageError>
where
    F: Future<Output = Result<Response, PageError>> + Send,
{
    loop {
        let rendering = render(max_rows);
        let response = rendering.await?;
        if max_rows <= 1 || response.body().size_hint().lower() < MAX_PAGE_BYTES {
            return Ok(response);
        }
        max_rows = max_rows * 2 / 3;
    }
}
