//! `/home`: the start page, with the user's pending tasks and the clients that they can open.

mod applications;
mod before;
mod needs;
mod show;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/home", show::show),
        // INDIGO IAM's URLs, which are in users' bookmarks and in emails that it sent.
        Route::get("/dashboard", before::lead_on),
        Route::get("/index", before::lead_on),
        Route::get("/manage", before::lead_on),
        Route::get("/manage/{*page}", before::lead_on),
    ]
}
