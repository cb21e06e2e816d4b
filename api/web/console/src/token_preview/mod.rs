//! `GET /try`: previews the claims that a client would receive if the current user signed in to it now. No token is
//! issued, so none appears in a page.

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
        // The URL of INDIGO IAM's test client.
        Route::get("/iam-test-client", redirect_test_client),
        Route::get("/iam-test-client/", redirect_test_client),
    ]
}

async fn redirect_test_client(_: Services, _: PageCall) -> Response {
    page::see_other("/try")
}
