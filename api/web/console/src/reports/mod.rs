//! Reports on access, usage and security weaknesses, and access review campaigns.

mod export;
mod reviews;
mod show;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) use reviews::held_counts;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/reports", show::index),
        Route::get("/reports/{name}", show::show),
        Route::get("/reviews", reviews::show),
        Route::post("/reviews", reviews::submit),
    ]
}
