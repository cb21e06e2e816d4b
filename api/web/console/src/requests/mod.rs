//! `/requests`: approvers decide registration requests and invite users, and group managers decide group requests.

mod certificates;
mod deletions;
mod groups;
pub(crate) mod invitations;
mod registrations;
mod tabs;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/requests", registrations::list::show),
        Route::post("/requests", registrations::approve_reject::submit),
        Route::get("/requests/{id}", registrations::detail::show),
        Route::post("/requests/{id}", registrations::detail::submit),
        Route::get(certificates::PATH, certificates::show),
        Route::post(certificates::PATH, certificates::submit),
        Route::get(deletions::PATH, deletions::show),
        Route::post(deletions::PATH, deletions::submit),
        Route::get("/requests/groups", groups::show),
        Route::post("/requests/groups", groups::decide),
        Route::get("/requests/groups/{group}", groups::show_expiring),
        Route::post("/requests/groups/{group}", groups::extend),
        Route::get("/requests/invitations", invitations::list::show),
        Route::post("/requests/invitations", invitations::actions::submit),
        Route::get("/requests/invitation-links", invitations::links::show),
        Route::post("/requests/invitation-links", invitations::link_actions::submit),
    ]
}
