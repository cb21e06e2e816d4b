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
use woad_ui::pagination::{PageSelector, Pagination};

const PAGE: PageSelector = PageSelector { parameter: "after", size: 20 };

/// Returns the requested page of a list, and the links to the other pages.
fn paginate<T>(request: &AuthenticatedRequest, items: Vec<T>) -> (Vec<T>, Pagination) {
    let range = PAGE.range(&request.page.call, items.len());
    let paging = Pagination::new(request.lang(), &request.page.call, PAGE, items.len());
    (items.into_iter().skip(range.start).take(range.len()).collect(), paging)
}
