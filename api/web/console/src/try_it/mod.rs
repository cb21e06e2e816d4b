//! `GET /try`: what an application would be told if its visitor signed in there now. Nothing is issued, so that no token stands in
//! a page.

mod claims;
mod show;

#[cfg(test)]
mod tests;

use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::{Route, Services};
use woad_ui::page;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/try", show::show),
        // Where INDIGO IAM's test client was.
        Route::get("/iam-test-client", from_before),
        Route::get("/iam-test-client/", from_before),
    ]
}

async fn from_before(_: Services, _: PageCall) -> Response {
    page::see_other("/try")
}
