//! Splits the table of a panel into pages.

use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::{pagination, urls};

/// A row can have two forms, so more would make a page too large.
const ROWS_PER_PAGE: usize = 40;

/// Returns the rows of the requested page, and the URL and label of the previous and the next page. `query` identifies
/// the list.
pub(crate) fn paginate<'a, T>(
    request: &AuthenticatedRequest,
    query: &[(&str, &str)],
    rows: &'a [T],
) -> (&'a [T], Vec<(String, String)>) {
    let call = &request.page.call;
    let start = pagination::row_range(call).start.min(rows.len());
    let page_size = call.fit_rows(ROWS_PER_PAGE);
    let end = rows.len().min(start + page_size);
    let build_link = |position: usize, key: &str| {
        let from = position.to_string();
        let mut parameters = query.to_vec();
        parameters.push(("from", from.as_str()));
        (urls::build(call.parts.uri.path(), &parameters), request.lang().text(key))
    };
    let previous = (start > 0).then(|| build_link(start.saturating_sub(page_size), "paging-before"));
    let next = (end < rows.len()).then(|| build_link(end, "paging-next"));
    (rows.get(start..end).unwrap_or_default(), previous.into_iter().chain(next).collect())
}
