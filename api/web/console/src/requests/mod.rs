//! `/requests`: whoever may decide on registrations does so, singly or many at once, and invites people.

mod decide;
mod groups;
mod invitations;
mod invite;
mod line;
mod one;
mod outcome;
mod show;
mod tabs;

use woad_http::{Route, Services};

/// How many registrations a page shows: so many can be decided on at once.
const LISTED: usize = 50;

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/requests", show::show),
        Route::post("/requests", decide::submit),
        Route::get("/requests/{id}", one::show),
        Route::post("/requests/{id}", one::submit),
        Route::get("/requests/groups", groups::show),
        Route::post("/requests/groups", groups::decide),
        Route::get("/requests/groups/{group}", groups::show_ends),
        Route::post("/requests/groups/{group}", groups::extend),
        Route::get("/requests/invitations", invitations::show),
        Route::post("/requests/invitations", invite::submit),
    ]
}
