//! `/overview`: the admin dashboard, with pending tasks, usage statistics and recent changes.

mod checklist;
mod expiry_approval;
mod show;
mod stats;
mod tasks;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/overview", show::show),
        Route::post("/overview", checklist::toggle),
        Route::get("/overview/ends", expiry_approval::show),
        Route::post("/overview/ends", expiry_approval::submit),
    ]
}
