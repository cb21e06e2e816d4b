//! Where somebody goes who has proved who they are: to what they wanted or, first, to what is missing.

use axum::response::Response;
use http::header::SET_COOKIE;
use woad_http::{cookie, session_cookie};
use woad_identity::obstacle::Obstacle;
use woad_identity::opaque::OpaqueToken;
use woad_identity::signin::{DEVICE_REMEMBERED, Progress, SignedIn};

use crate::page;
use crate::pending::Onwards;
use crate::visit::Visit;

/// Where people do what is missing.
pub(crate) const fn page_of(missing: Obstacle) -> &'static str {
    match missing {
        Obstacle::FactorNotShown => "/login/factor",
        Obstacle::FactorMissing => "/login/factor/new",
        Obstacle::TemporaryPassword => "/login/password",
        Obstacle::RulesUnsigned => "/login/rules",
        Obstacle::ProfileIncomplete => "/login/profile",
        // There is nothing that they could do, and no sign-in waits for it.
        Obstacle::Suspended | Obstacle::Ended | Obstacle::Unconfirmed => "/login",
    }
}

/// Sends the browser on with the cookies of its new session, or with that of a sign-in that waits. `address` is that of one of our
/// paths, where the person came from. The token is the session's or the pending sign-in's.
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
