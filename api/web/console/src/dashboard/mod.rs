//! `/overview`: the admin dashboard, with pending tasks, usage statistics and recent changes.

mod expiry_approval;
mod health;
mod show;
mod stats;
mod tasks;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/overview", show::show),
        Route::get("/overview/ends", expiry_approval::show),
        Route::post("/overview/ends", expiry_approval::submit),
    ]
}
