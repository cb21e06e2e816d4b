//! The paths that a browser opens: the end of a sign-in, its error page, and sign-out.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::{LOCATION, SET_COOKIE};
use raft_store_core::{Freshness, View};
use url::form_urlencoded;
use woad_connectors::hooks::{HookClient, HookRejection};
use woad_http::page::SessionlessCall;
use woad_http::{PageCall, PageErrorKind, Services, cookie, render_error_page};
use woad_identity::clients::client::is_forward_auth_origin;
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::protocols::forward_auth::{self, CompletedSignIn, ForwardAuthDenial};
use woad_identity::realms::realm;
use woad_identity::tokens::discovery::{END_SESSION_PATH, endpoint_url};
use woad_identity::tokens::token::IssueTokenError;
use woad_identity::{ClientId, RealmId, UserId, fail};

use super::original_request::to_origin;

/// The error page. It is opened on the realm's host, because its style sheet and links do not work on an application's.
pub(crate) const ERROR_PATH: &str = "/forward-auth/error";
/// Maximum length of a query parameter in the log.
const MAX_LOGGED_CHARS: usize = 200;

/// The content of the error page for a failed sign-in.
struct SignInError {
    kind: PageErrorKind,
    /// The encrypted message of the hook that denied the user.
    message: Option<String>,
}

impl From<PageErrorKind> for SignInError {
    fn from(kind: PageErrorKind) -> Self {
        Self { kind, message: None }
    }
}

impl SignInError {
    async fn from_rejection(services: &Services, call: &PageCall, rejection: HookRejection) -> Self {
        let message = match rejection {
            HookRejection::Denied(message) => message,
            HookRejection::BrowserRequired => String::new(),
            HookRejection::Failed | HookRejection::Store(_) => return PageErrorKind::Unavailable.into(),
        };
        let Some(nonce) = services.random().ok().filter(|_| !message.is_empty()) else {
            return PageErrorKind::Forbidden.into();
        };
        let encrypt = |view: &View<'_>| forward_auth::encrypt_denial_message(view, &call.realm.key, &message, nonce);
        let encrypted = services.store.view(&call.context.store_request(), Freshness::Local, encrypt).await;
        Self { kind: PageErrorKind::Forbidden, message: encrypted.ok().map(|encrypted| encrypted.value) }
    }
}

/// Redeems the code, sets the application's cookie and returns to the page that the user had requested.
pub(crate) async fn handle_callback(services: Services, SessionlessCall(call): SessionlessCall) -> Response {
    let signed_in = match redeem(&services, &call).await {
        Ok(signed_in) => signed_in,
        Err(error) => return redirect_to_error_page(&call, &error),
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

async fn redeem(services: &Services, call: &PageCall) -> Result<CompletedSignIn, SignInError> {
    let Some(code) = call.query.get("code") else {
        let error = truncate_parameter(call, "error");
        let reason = truncate_parameter(call, "error_description");
        let origin = read_origin(call);
        tracing::info!(
            origin,
            error = error.as_str(),
            reason = reason.as_str(),
            "forward authentication received no code"
        );
        return Err(SignInError::from(match error.as_str() {
            "access_denied" => PageErrorKind::Forbidden,
            "server_error" | "temporarily_unavailable" => PageErrorKind::Unavailable,
            _ => PageErrorKind::BadRequest,
        }));
    };
    let verifiers: Vec<&str> = cookie::APPLICATION_VERIFIER.list(&call.parts.headers).map(|(_, value)| value).collect();
    let nonce: [u8; 12] = services.random().map_err(|_| PageErrorKind::Unavailable)?;
    let request = call.context.store_request();
    let mut hooks = HookClient::new(services, &call.context);
    let denial = loop {
        let redeemed = services.store.transact(&request, |tx| match realm::get(tx, &call.realm.key)? {
            Some(realm) => forward_auth::redeem_code(tx, &realm, code, &verifiers, nonce, hooks.answers()),
            None => fail(ForwardAuthDenial::InvalidCode),
        });
        let outcome = redeemed.await.map_err(|error| {
            tracing::info!(reason = %error, "forward authentication unavailable");
            PageErrorKind::Unavailable
        })?;
        match outcome.value {
            Ok(signed_in) => return Ok(signed_in),
            Err(ForwardAuthDenial::Admission(IssueTokenError::HooksPending(query))) => {
                if let Err(rejection) = hooks.ask(&query).await {
                    return Err(SignInError::from_rejection(services, call, rejection).await);
                }
            }
            Err(denial) => break denial,
        }
    };
    let query = |view: &View<'_>| forward_auth::find_code_parties(view, &call.realm.key, code);
    let parties = services.store.view(&request, Freshness::Local, query).await.ok().and_then(|found| found.value);
    let (client, user) = parties.unzip();
    let client_id = client.as_ref().map(ClientId::as_str);
    tracing::info!(client_id, sub = user.map(tracing::field::display), reason = %denial, "forward authentication denied");
    Err(SignInError::from(if denial.needs_sign_in() { PageErrorKind::Stale } else { PageErrorKind::Forbidden }))
}

fn truncate_parameter(call: &PageCall, name: &'static str) -> String {
    let text = call.query.get(name).unwrap_or_default();
    text.chars().filter(|character| !character.is_control()).take(MAX_LOGGED_CHARS).collect()
}

/// Returns the application's origin as the proxy reports it. It is not verified.
fn read_origin(call: &PageCall) -> Option<String> {
    let host = call.parts.headers.get("x-forwarded-host").filter(|host| host.len() <= MAX_LOGGED_CHARS)?;
    Some(to_origin(host.as_bytes()))
}

fn redirect_to_error_page(call: &PageCall, error: &SignInError) -> Response {
    let mut query = form_urlencoded::Serializer::new(String::new());
    query.append_pair("reason", error.kind.name()).append_pair("request", call.context.id.as_ref());
    query.extend_pairs(error.message.as_ref().map(|message| ("message", message)));
    if let Some(origin) = read_origin(call) {
        query.append_pair("origin", &origin);
    }
    redirect_to_realm(call, &format!("{ERROR_PATH}?{}", query.finish()))
}

/// Returns the origin in the query. Any site can link to the error page, so the origin must be registered.
async fn find_application_url(services: &Services, call: &PageCall) -> Option<String> {
    let origin = call.query.get("origin")?;
    let query = |view: &View<'_>| is_forward_auth_origin(view, &call.realm.key, origin);
    let is_registered = services.store.view(&call.context.store_request(), Freshness::Local, query).await.ok()?.value;
    is_registered.then(|| format!("{origin}/"))
}

async fn find_denial_message(services: &Services, call: &PageCall) -> Option<String> {
    let text = call.query.get("message")?;
    let decrypt = |view: &View<'_>| forward_auth::decrypt_denial_message(view, &call.realm.key, text);
    services.store.view(&call.context.store_request(), Freshness::Local, decrypt).await.ok()?.value
}

/// Shows why a sign-in failed.
pub(crate) async fn handle_error(services: Services, SessionlessCall(call): SessionlessCall) -> Response {
    let kind = [PageErrorKind::Forbidden, PageErrorKind::Unavailable, PageErrorKind::BadRequest]
        .into_iter()
        .find(|kind| call.query.get("reason") == Some(kind.name()));
    let mut page = call.error_page(kind.unwrap_or(PageErrorKind::Stale));
    // Leads from the page's reference to the request that logged the cause.
    let callback = truncate_parameter(&call, "request");
    tracing::info!(reason = page.kind.name(), callback_request_id = callback.as_str(), "sign-in at a proxy failed");
    page.retry_url = None;
    // The application would send a denied user straight back here. They get the link to their account instead.
    if page.kind == PageErrorKind::Forbidden {
        page.message = find_denial_message(&services, &call).await;
    } else {
        page.application_url = find_application_url(&services, &call).await;
    }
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
