//! `/requests`: approvers decide registration requests and invite users, and group managers decide group requests.

mod deletions;
mod groups;
mod invitation_actions;
mod invitation_list;
mod registrations;
mod tabs;

use woad_http::{Route, Services};

pub(crate) fn routes() -> Vec<Route<Services>> {
    vec![
        Route::get("/requests", registrations::list::show),
        Route::post("/requests", registrations::approve_reject::submit),
        Route::get("/requests/{id}", registrations::detail::show),
        Route::post("/requests/{id}", registrations::detail::submit),
        Route::get(deletions::PATH, deletions::show),
        Route::post(deletions::PATH, deletions::submit),
        Route::get("/requests/groups", groups::show),
        Route::post("/requests/groups", groups::decide),
        Route::get("/requests/groups/{group}", groups::show_expiring),
        Route::post("/requests/groups/{group}", groups::extend),
        Route::get("/requests/invitations", invitation_list::show),
        Route::post("/requests/invitations", invitation_actions::submit),
    ]
}
