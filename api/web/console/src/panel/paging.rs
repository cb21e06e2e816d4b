//! Splits the table of a panel into pages.

use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::pagination::PageSelector;
use woad_ui::urls;

/// A row can have two forms, so more would make a page too large.
const PAGE: PageSelector = PageSelector { parameter: "from", size: 40 };

/// Returns the rows of the requested page, and the URL and label of the previous and the next page. `query` identifies
/// the list.
pub(crate) fn paginate<'a, T>(
    request: &AuthenticatedRequest,
    query: &[(&str, &str)],
    rows: &'a [T],
) -> (&'a [T], Vec<(String, String)>) {
    let call = &request.page.call;
    let range = PAGE.range(call, rows.len());
    let (start, end) = (range.start, range.end.min(rows.len()));
    let build_link = |position: usize, key: &str| {
        let from = position.to_string();
        let mut parameters = query.to_vec();
        parameters.push((PAGE.parameter, from.as_str()));
        (urls::build(call.parts.uri.path(), &parameters), request.lang().text(key))
    };
    let previous = (start > 0).then(|| build_link(start.saturating_sub(range.len()), "paging-before"));
    let next = (end < rows.len()).then(|| build_link(end, "paging-next"));
    (rows.get(start..end).unwrap_or_default(), previous.into_iter().chain(next).collect())
}
