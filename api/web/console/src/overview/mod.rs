//! `/overview`: the admin dashboard, with pending tasks, usage statistics and recent changes.

mod figures;
mod health;
mod needs;
mod run;
mod show;

#[cfg(test)]
mod tests;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/overview", show::show),
        Route::get("/overview/ends", run::show),
        Route::post("/overview/ends", run::submit),
    ]
}
