//! `/home`: where people begin. What needs them, and the applications that they can go on to.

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
        // INDIGO IAM's addresses, which stand in people's bookmarks and in its mails.
        Route::get("/dashboard", before::lead_on),
        Route::get("/index", before::lead_on),
        Route::get("/manage", before::lead_on),
        Route::get("/manage/{*page}", before::lead_on),
    ]
}
