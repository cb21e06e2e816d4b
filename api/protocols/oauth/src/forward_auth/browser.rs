//! The paths that a browser opens: the end of a sign-in, its error page, and sign-out.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::{LOCATION, SET_COOKIE};
use woad_http::page::SessionlessCall;
use woad_http::{PageCall, PageErrorKind, Services, cookie, render_error_page};
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::protocols::forward_auth::{self, CompletedSignIn, ForwardAuthDenial};
use woad_identity::realms::realm;
use woad_identity::tokens::discovery::{END_SESSION_PATH, endpoint_url};
use woad_identity::{ClientId, RealmId, UserId, fail};

/// The error page. It is opened on the realm's host, because its style sheet and links do not work on an application's.
pub(crate) const ERROR_PATH: &str = "/forward-auth/error";

/// Redeems the code, sets the application's cookie and returns to the page that the user had requested.
pub(crate) async fn handle_callback(services: Services, SessionlessCall(call): SessionlessCall) -> Response {
    let signed_in = match redeem(&services, &call).await {
        Ok(signed_in) => signed_in,
        Err(kind) => return redirect_to_realm(&call, &format!("{ERROR_PATH}?reason={}", kind.name())),
    };
    let target = &signed_in.target;
    record_activity(&services, &call.realm.key, &target.client, signed_in.user);
    tracing::info!(client_id = %target.client, origin = %target.origin, sub = %signed_in.user, "signed in at a proxy");
    let url = signed_in.return_url(call.query.get("state").unwrap_or_default());
    let mut response = (StatusCode::SEE_OTHER, [(LOCATION, url)]).into_response();
    if let Some(header) = cookie::APPLICATION.set(&target.cookie_suffix(), &signed_in.cookie, None) {
        response.headers_mut().append(SET_COOKIE, header);
    }
    response
}

async fn redeem(services: &Services, call: &PageCall) -> Result<CompletedSignIn, PageErrorKind> {
    // The authorization endpoint has logged its own errors.
    let code = call.query.get("code").ok_or(PageErrorKind::Forbidden)?;
    let verifiers: Vec<&str> = cookie::APPLICATION_VERIFIER.list(&call.parts.headers).map(|(_, value)| value).collect();
    let nonce: [u8; 12] = services.random().map_err(|_| PageErrorKind::Unavailable)?;
    let request = call.context.store_request();
    let redeemed = services.store.transact(&request, |tx| match realm::get(tx, &call.realm.key)? {
        Some(realm) => forward_auth::redeem_code(tx, &realm, code, &verifiers, nonce),
        None => fail(ForwardAuthDenial::InvalidCode),
    });
    let outcome = redeemed.await.map_err(|error| {
        tracing::info!(reason = %error, "forward authentication unavailable");
        PageErrorKind::Unavailable
    })?;
    outcome.value.map_err(|denial| {
        tracing::info!(reason = %denial, "forward authentication denied");
        if denial.needs_sign_in() { PageErrorKind::Stale } else { PageErrorKind::Forbidden }
    })
}

/// Shows why a sign-in failed.
pub(crate) async fn handle_error(services: Services, SessionlessCall(call): SessionlessCall) -> Response {
    let kind = [PageErrorKind::Forbidden, PageErrorKind::Unavailable]
        .into_iter()
        .find(|kind| call.query.get("reason") == Some(kind.name()));
    let mut page = call.error_page(kind.unwrap_or(PageErrorKind::Stale));
    page.retry_url = None;
    render_error_page(services.page_renderer.as_ref(), &page)
}

/// Leads to the realm's sign-out page, which asks for confirmation. The application's cookie ends with the session.
pub(crate) async fn handle_logout(_: Services, SessionlessCall(call): SessionlessCall) -> Response {
    redirect_to_realm(&call, END_SESSION_PATH)
}

fn redirect_to_realm(call: &PageCall, path: &str) -> Response {
    (StatusCode::SEE_OTHER, [(LOCATION, endpoint_url(&call.realm.row.issuer, path))]).into_response()
}

/// Keeps the client and the user from expiring as unused.
pub(super) fn record_activity(services: &Services, realm: &RealmId, client: &ClientId, user: UserId) {
    services.activity.record(realm, LifecycleSubject::Client(client.clone()));
    services.activity.record(realm, LifecycleSubject::User(user));
}
