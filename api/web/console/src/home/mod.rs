//! `/home`: the start page, with the user's pending tasks and the clients that they can open.

mod clients;
mod commands;
mod groups;
mod indigo_redirects;
mod show;
mod tasks;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/home", show::show),
        // INDIGO IAM's URLs, which are in users' bookmarks and in emails that it sent.
        Route::get("/dashboard", indigo_redirects::redirect),
        Route::get("/index", indigo_redirects::redirect),
        Route::get("/manage", indigo_redirects::redirect),
        Route::get("/manage/{*page}", indigo_redirects::redirect),
    ]
}
