//! `/overview`: what needs whoever looks after the organisation, how much it is used, and what changed lately.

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
