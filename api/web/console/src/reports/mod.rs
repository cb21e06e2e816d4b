//! Reports on access, usage and security weaknesses, and access review campaigns.

mod access_reviews;
mod catalogue;
mod export;
mod form;
mod rows;
mod show;
mod weaknesses;

#[cfg(test)]
mod show_test;
#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) use access_reviews::held_counts;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/reports", catalogue::show),
        Route::get("/reports/{name}", show::show),
        Route::get("/reviews", access_reviews::show),
        Route::post("/reviews", access_reviews::submit),
    ]
}
