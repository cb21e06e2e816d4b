//! Who has access to what, how much is used, what is weak; and campaigns in which access is reviewed.

mod file;
mod one;
mod reviews;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) use reviews::held_counts;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/reports", one::index),
        Route::get("/reports/{name}", one::show),
        Route::get("/reviews", reviews::show),
        Route::post("/reviews", reviews::submit),
    ]
}
