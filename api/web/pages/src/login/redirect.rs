//! The redirect after a user has authenticated: to their destination or, first, to a required action.

use axum::response::Response;
use http::header::SET_COOKIE;
use woad_http::{cookie, session_cookie};
use woad_identity::authentication::signin::{CompletedSignIn, DEVICE_COOKIE_LIFETIME, SignInProgress};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::users::access_blocker::AccessBlocker;

use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{page, saved_target, start_page};

/// Returns the path of the page on which the user completes a required action.
pub(crate) const fn required_action_path(blocker: AccessBlocker) -> &'static str {
    match blocker {
        AccessBlocker::FactorNotVerified => "/login/factor",
        AccessBlocker::FactorMissing => "/login/factor/new",
        AccessBlocker::TemporaryPassword => "/login/password",
        AccessBlocker::AupUnsigned => "/login/rules",
        AccessBlocker::ProfileIncomplete => "/login/profile",
        AccessBlocker::HookPending | AccessBlocker::DeniedByRule => super::admission::PATH,
        // The user can do nothing about these, and no sign-in is left pending for them.
        AccessBlocker::Suspended | AccessBlocker::Expired | AccessBlocker::Unconfirmed => "/login",
    }
}

/// Redirects the browser, setting the cookies of its new session or the cookie of a pending sign-in. `to_url` turns
/// one of our paths into a URL on the host that the user came from. The token is the session's or the pending
/// sign-in's.
pub(crate) async fn redirect_after_login(
    page_request: &PageRequest,
    token: &OpaqueToken,
    progress: &SignInProgress,
    return_target: Option<&ReturnTarget>,
    to_url: impl Fn(&str) -> String,
) -> Response {
    match progress {
        SignInProgress::SignedIn(signed_in) => {
            let destination = match return_target {
                Some(target) => target.url(),
                None => start_page::find_path(page_request, &signed_in.session).await.to_owned(),
            };
            let mut response = redirect_with_session(page_request, &to_url(&destination), token, signed_in);
            let cleared = return_target.and_then(|target| saved_target::clear_if_reached(page_request, target));
            response.headers_mut().extend(cleared.map(|cookie| (SET_COOKIE, cookie)));
            response
        }
        SignInProgress::ActionRequired(blocker) => {
            let mut response = page::see_other(&to_url(required_action_path(*blocker)));
            if let Some(cookie) = cookie::SIGN_IN.set(token.reveal(), None) {
                response.headers_mut().append(SET_COOKIE, cookie);
            }
            response
        }
    }
}

fn redirect_with_session(
    page_request: &PageRequest,
    location: &str,
    token: &OpaqueToken,
    signed_in: &CompletedSignIn,
) -> Response {
    page_request.services.stats.record_login(&page_request.call.realm.key, signed_in);
    let mut response = page::see_other(location);
    let pending = page_request.call.cookie(cookie::SIGN_IN).and_then(|_| cookie::SIGN_IN.clear());
    let device = cookie::DEVICE.set(signed_in.device.as_str(), Some(DEVICE_COOKIE_LIFETIME));
    let session = session_cookie::set(token, &page_request.call.realm.row);
    for cookie in session.chain([device, cookie::PRE_LOGIN.clear(), pending].into_iter().flatten()) {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    response
}
