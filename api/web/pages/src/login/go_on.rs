//! The redirect after a user has authenticated: to their destination or, first, to a required action.

use axum::response::Response;
use http::header::SET_COOKIE;
use woad_http::{cookie, session_cookie};
use woad_identity::obstacle::Obstacle;
use woad_identity::opaque::OpaqueToken;
use woad_identity::signin::{DEVICE_REMEMBERED, Progress, SignedIn};

use crate::page;
use crate::pending::Onwards;
use crate::visit::Visit;

/// Returns the path of the page on which the user completes a required action.
pub(crate) const fn page_of(missing: Obstacle) -> &'static str {
    match missing {
        Obstacle::FactorNotShown => "/login/factor",
        Obstacle::FactorMissing => "/login/factor/new",
        Obstacle::TemporaryPassword => "/login/password",
        Obstacle::RulesUnsigned => "/login/rules",
        Obstacle::ProfileIncomplete => "/login/profile",
        // The user can do nothing about these, and no sign-in is left pending for them.
        Obstacle::Suspended | Obstacle::Ended | Obstacle::Unconfirmed => "/login",
    }
}

/// Redirects the browser, setting the cookies of its new session or the cookie of a pending sign-in. `address` turns
/// one of our paths into a URL on the host that the user came from. The token is the session's or the pending
/// sign-in's.
pub(crate) fn go_on(
    visit: &Visit,
    token: &OpaqueToken,
    progress: &Progress,
    onwards: Option<&Onwards>,
    address: impl Fn(&str) -> String,
) -> Response {
    match progress {
        Progress::SignedIn(signed_in) => {
            let there = onwards.map_or_else(|| "/home".to_owned(), Onwards::there);
            enter(visit, &address(&there), token, signed_in)
        }
        Progress::Missing(missing) => {
            let mut response = page::see_other(&address(page_of(*missing)));
            if let Some(cookie) = cookie::SIGN_IN.set(token.reveal(), None) {
                response.headers_mut().append(SET_COOKIE, cookie);
            }
            response
        }
    }
}

fn enter(visit: &Visit, location: &str, token: &OpaqueToken, signed_in: &SignedIn) -> Response {
    visit.services.figures.sign_in(&visit.call.realm.key, signed_in);
    let mut response = page::see_other(location);
    let pending = visit.call.cookie(cookie::SIGN_IN).and_then(|_| cookie::SIGN_IN.clear());
    let device = cookie::DEVICE.set(signed_in.device.as_str(), Some(DEVICE_REMEMBERED));
    let session = session_cookie::set(token, &visit.call.realm.row);
    for cookie in session.chain([device, cookie::PRE_LOGIN.clear(), pending].into_iter().flatten()) {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    response
}
