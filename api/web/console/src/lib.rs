//! The console: pages for signed-in users, from their own clients to the administration of the whole organisation.
//!
//! Pages call the same domain functions as the API, on behalf of the signed-in user, so authorization is decided in the
//! domain. Code shared by all pages is in `woad-ui`. Everything works without JavaScript.

mod access;
mod applications;
mod client_form;
mod groups;
mod history;
mod home;
mod identity_managers;
mod overview;
mod own_applications;
mod panel;
mod people;
mod referrers;
mod reports;
mod requests;
mod search;
mod settings;
mod try_it;

#[cfg(test)]
mod testing;

use woad_http::{Routes, Services, Shape};

/// Returns all routes, each with its access requirement.
#[must_use]
pub fn routes() -> Routes<Services> {
    let all = [
        home::routes(),
        own_applications::routes(),
        overview::routes(),
        search::routes(),
        requests::routes(),
        people::routes(),
        groups::routes(),
        applications::routes(),
        access::routes(),
        identity_managers::routes(),
        reports::routes(),
        history::routes(),
        settings::routes(),
        try_it::routes(),
    ];
    all.into_iter().flatten().fold(Routes::new(Shape::OAuth), Routes::with)
}
