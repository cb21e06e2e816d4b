//! `/people`: the user list, bulk actions, and a page for each user.

mod bulk;
mod create;
pub(crate) mod detail;
mod export;
pub(crate) mod filter;
mod group_filter;
mod group_input;
mod import;
mod list;
mod list_row;
mod profile;
mod role_labels;
mod status;
mod view;
#[cfg(test)]
mod view_test;

#[cfg(test)]
mod list_test;
#[cfg(test)]
mod sign_in_test;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;

use raft_store_core::Read as _;
use woad_http::{Route, Services};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/people", list::show),
        Route::post("/people", bulk::submit),
        Route::get("/people/import", import::show),
        Route::post("/people/import", import::submit),
        Route::get("/people/new", create::show),
        Route::post("/people/new", create::submit),
        Route::get("/people/{id}", detail::show),
        Route::post("/people/{id}", detail::submit),
        Route::get("/people/{id}/profile", profile::show),
        Route::post("/people/{id}/profile", profile::submit),
        Route::post("/people/{id}/view", view::start),
        Route::post(woad_http::page::STOP_USER_VIEW_PATH, view::stop),
    ]
}

/// Returns the cluster time in ms.
async fn cluster_time_ms(request: &AuthenticatedRequest) -> Result<u64, PageError> {
    request.read(|view| Ok(view.now().0)).await
}
