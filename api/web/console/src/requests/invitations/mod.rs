//! Invitations to email addresses, and invitation links.

pub(super) mod actions;
pub(crate) mod batch;
mod form;
mod group_field;
pub(super) mod link_actions;
pub(super) mod links;
pub(super) mod list;
pub(crate) mod nonce;
mod result_row;

#[cfg(test)]
mod tests;

use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::pagination::Pagination;

/// The number of invitations or links on a page.
const PAGE_SIZE: usize = 20;

/// Returns the requested page of a list, and the links to the other pages.
fn paginate<T>(request: &AuthenticatedRequest, items: Vec<T>) -> (Vec<T>, Pagination) {
    let page_size = request.page.call.fit_rows(PAGE_SIZE);
    let start = request.query_param("after").parse().ok().filter(|start| *start < items.len()).unwrap_or(0);
    let next = (start + page_size < items.len()).then(|| (start + page_size).to_string());
    let paging = Pagination::from_cursor(&request.page.call, next.as_deref());
    (items.into_iter().skip(start).take(page_size).collect(), paging)
}
