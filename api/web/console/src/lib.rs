//! The console: pages for signed-in users, from their own clients to the administration of the whole organisation.
//!
//! Pages call the same domain functions as the API, on behalf of the signed-in user, so authorization is decided in the
//! domain. Code shared by all pages is in `woad-ui`. Everything works without JavaScript.

mod access;
mod audit;
mod client_form;
mod clients;
mod cluster;
mod dashboard;
mod event_subscriptions;
mod federation;
mod groups;
mod highlight;
mod home;
mod identity_sources;
mod logo_form;
mod organisations;
mod own_clients;
mod panel;
mod path;
mod picker;
mod references;
mod reports;
mod requests;
mod scope_input;
mod search;
mod settings;
mod token_preview;
mod users;

#[cfg(test)]
mod page_size_test;
#[cfg(test)]
mod testing;

use woad_http::{ErrorFormat, Route, Routes, Services};

/// Returns all routes, each with its access requirement.
#[must_use]
pub fn routes() -> Routes<Services> {
    let route_sets = [
        home::routes(),
        own_clients::routes(),
        dashboard::routes(),
        cluster::routes(),
        search::routes(),
        picker::routes(),
        requests::routes(),
        users::routes(),
        groups::routes(),
        clients::routes(),
        access::routes(),
        event_subscriptions::routes(),
        organisations::routes(),
        federation::routes(),
        identity_sources::routes(),
        reports::routes(),
        audit::routes(),
        settings::routes(),
        token_preview::routes(),
    ];
    route_sets.into_iter().flatten().map(Route::with_size_limit).fold(Routes::new(ErrorFormat::OAuth), Routes::with)
}
