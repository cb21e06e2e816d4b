//! `/people`: the user list, bulk actions, and a page for each user.

mod act;
mod ask;
mod file;
pub(crate) mod filter;
mod list;
mod new;
mod person;
mod profile;
mod roles;
mod run;
mod several;

#[cfg(test)]
mod tests;

use raft_store_core::Read as _;
use woad_http::{Route, Services};
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/people", list::show),
        Route::post("/people", several::submit),
        Route::get("/people/new", new::show),
        Route::post("/people/new", new::submit),
        Route::get("/people/{id}", person::show),
        Route::post("/people/{id}", person::submit),
        Route::get("/people/{id}/profile", profile::show),
        Route::post("/people/{id}/profile", profile::submit),
    ]
}

/// Returns the cluster time in ms.
async fn now(visitor: &Visitor) -> Result<u64, PageError> {
    visitor.read(|view| Ok(view.now().0)).await
}
