//! `/requests`: approvers decide registration requests, individually or in bulk, and invite users.

mod decide;
mod detail;
mod groups;
mod invitations;
mod invite;
mod outcome;
mod row;
mod show;
mod tabs;

use woad_http::{Route, Services};

/// The number of registration requests on a page, which is also how many can be decided at once.
const PAGE_SIZE: usize = 50;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/requests", show::show),
        Route::post("/requests", decide::submit),
        Route::get("/requests/{id}", detail::show),
        Route::post("/requests/{id}", detail::submit),
        Route::get("/requests/groups", groups::show),
        Route::post("/requests/groups", groups::decide),
        Route::get("/requests/groups/{group}", groups::show_expiring),
        Route::post("/requests/groups/{group}", groups::extend),
        Route::get("/requests/invitations", invitations::show),
        Route::post("/requests/invitations", invite::submit),
    ]
}
