//! The check that a proxy requests before it passes a request on, `GET /forward-auth/{proxy}/{client}`.

use std::sync::Arc;

use axum::response::{AppendHeaders, IntoResponse, Response};
use http::StatusCode;
use http::header::{LOCATION, SET_COOKIE};
use raft_store_core::{AbortError, Freshness, Read as _, StoreError, View};
use serde::Deserialize;
use woad_connectors::{UserRefreshError, is_refresh_due, refresh_user};
use woad_http::services::RandomError;
use woad_http::{PublicCall, Services, WithPath, cookie};
use woad_identity::ClientId;
use woad_identity::authentication::session::{self, InvalidSessionError, LiveSession};
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::protocols::forward_auth::{
    self, AdmittedRequest, ForwardAuthDenial, IDENTITY_HEADERS, ProtectedOrigin,
};
use woad_identity::protocols::oauth::authorize::REQUEST_LIFETIME;
use woad_identity::realms::realm;
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::users::access_blocker::AccessBlocker;

use super::browser::record_activity;
use super::original_request::{OriginalRequest, ProxyRequestError, check_header_names};

/// The path parameters of a check. They are not in the query, because Caddy can pass on the visitor's.
#[derive(Deserialize)]
pub(crate) struct CheckPath {
    proxy: String,
    client: String,
}

/// The reason a request is not admitted.
#[derive(Debug, thiserror::Error)]
enum CheckError {
    #[error(transparent)]
    Request(#[from] ProxyRequestError),
    #[error(transparent)]
    Denied(#[from] ForwardAuthDenial),
    #[error(transparent)]
    IdentitySource(UserRefreshError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] RandomError),
}

/// An admitted request, with the work that is only occasionally due.
struct CheckOutcome {
    admitted: Arc<AdmittedRequest>,
    is_refresh_due: bool,
    is_touch_due: bool,
}

/// Responds with 200 and the identity headers if the request may reach the application.
pub(crate) async fn handle(services: Services, WithPath(call, path): WithPath<PublicCall, CheckPath>) -> Response {
    let (outcome, response) = match respond(&services, &call, &path).await {
        Ok(response) if response.status() == StatusCode::OK => ("allowed", response),
        Ok(response) => ("sign_in", response),
        Err(error @ (CheckError::Request(_) | CheckError::Denied(_))) => {
            Box::pin(log_denial(&services, &call, &path, &error)).await;
            ("denied", (StatusCode::FORBIDDEN, format!("Access denied: {error}.\n")).into_response())
        }
        Err(error) => {
            tracing::info!(client_id = path.client.as_str(), reason = %error, "forward authentication unavailable");
            let text = "Access cannot be checked at the moment. Try again shortly.\n";
            ("unavailable", (StatusCode::SERVICE_UNAVAILABLE, text).into_response())
        }
    };
    services.metrics.record_forward_auth_check(outcome);
    response
}

/// Logs a denial. The request is parsed again, so that an admitted request does no work for the log.
async fn log_denial(services: &Services, call: &PublicCall, path: &CheckPath, error: &CheckError) {
    let original = OriginalRequest::parse(&path.proxy, &call.parts.headers).ok();
    let origin = original.as_ref().map(|original| original.origin.as_str());
    let find_user = async {
        let target = ProtectedOrigin { client: ClientId::parse(&path.client).ok()?, origin: origin?.to_owned() };
        let presented = cookie::APPLICATION.get(&call.parts.headers, &target.cookie_suffix())?;
        let query = |view: &View<'_>| forward_auth::find_cookie_user(view, &call.realm.key, &target, presented);
        services.store.view(&call.context.store_request(), Freshness::Local, query).await.ok()?.value
    };
    let sub = find_user.await.map(tracing::field::display);
    tracing::info!(client_id = path.client.as_str(), origin, sub, reason = %error, "forward authentication denied");
}

async fn respond(services: &Services, call: &PublicCall, path: &CheckPath) -> Result<Response, CheckError> {
    check_header_names(&call.parts.headers)?;
    let original = OriginalRequest::parse(&path.proxy, &call.parts.headers)?;
    let client = ClientId::parse(&path.client).map_err(|_| ForwardAuthDenial::UnknownOrigin)?;
    let target = ProtectedOrigin { client, origin: original.origin.clone() };
    match admit(services, call, &target).await {
        Ok(admitted) => {
            let values = admitted.header_values.iter().map(String::as_str);
            Ok(AppendHeaders(IDENTITY_HEADERS.into_iter().zip(values)).into_response())
        }
        Err(CheckError::Denied(denial)) if denial.needs_sign_in() => {
            tracing::debug!(reason = %denial, "forward authentication requires a sign-in");
            Ok(start_sign_in(services, call, &target, &original)?)
        }
        Err(error) => Err(error),
    }
}

async fn admit(
    services: &Services,
    call: &PublicCall,
    target: &ProtectedOrigin,
) -> Result<Arc<AdmittedRequest>, CheckError> {
    let mut outcome = read_decision(services, call, target).await?;
    if outcome.is_refresh_due {
        let presented = PresentedCredential::Session(outcome.admitted.session.hash());
        let refreshed = Box::pin(refresh_user(services, &call.context, &call.realm, presented)).await;
        if matches!(refreshed, Err(UserRefreshError::UserNotListed)) {
            return Err(ForwardAuthDenial::Session(InvalidSessionError::UserBlocked(AccessBlocker::Unconfirmed)).into());
        }
        refreshed.map_err(CheckError::IdentitySource)?;
        // The source may have changed the user's status or groups.
        outcome = read_decision(services, call, target).await?;
    }
    if outcome.is_touch_due {
        Box::pin(keep_alive(services, call, target, &outcome.admitted.session)).await;
    }
    Ok(outcome.admitted)
}

async fn read_decision(
    services: &Services,
    call: &PublicCall,
    target: &ProtectedOrigin,
) -> Result<CheckOutcome, CheckError> {
    let presented = cookie::APPLICATION.get(&call.parts.headers, &target.cookie_suffix());
    let query = |view: &View<'_>| -> Result<Result<CheckOutcome, ForwardAuthDenial>, AbortError> {
        let Some(realm) = realm::get_cached(view, &services.query_cache, &call.realm.key)? else {
            return Ok(Err(ForwardAuthDenial::UnknownOrigin));
        };
        Ok(match forward_auth::check_cached(view, &services.query_cache, &realm, target, presented)? {
            Ok(admitted) => Ok(CheckOutcome {
                is_refresh_due: is_refresh_due(services, view, admitted.session.user())?,
                is_touch_due: session::is_touch_due(&admitted.session, &realm, view.now()),
                admitted,
            }),
            Err(denial) => Err(denial),
        })
    };
    let request = call.context.store_request();
    Ok(services.store.view(&request, Freshness::Linearizable, query).await?.value?)
}

/// Records that the session is in use. If that fails, the request is still admitted and the next one tries again.
async fn keep_alive(services: &Services, call: &PublicCall, target: &ProtectedOrigin, live: &LiveSession) {
    record_activity(services, &call.realm.key, &target.client, live.user().key.1);
    let request = call.context.store_request();
    let touched = services.store.transact(&request, |tx| session::touch(tx, &call.realm, live.hash())).await;
    if let Err(error) = touched {
        tracing::debug!(%error, "failed to record the use of a session");
    }
}

fn start_sign_in(
    services: &Services,
    call: &PublicCall,
    target: &ProtectedOrigin,
    original: &OriginalRequest<'_>,
) -> Result<Response, RandomError> {
    let Some(status) = original.redirect_status else {
        return Ok((StatusCode::UNAUTHORIZED, "Open the application in a browser to sign in.\n").into_response());
    };
    // Tabs that start at the same time each get a cookie with its own name. Later ones reuse one, so that cookies
    // neither overwrite each other nor accumulate.
    let fresh_suffix = u32::from_be_bytes(services.random()?).to_string();
    let fresh_verifier = OpaqueToken::from_random(&services.random()?);
    let (suffix, verifier) = cookie::APPLICATION_VERIFIER
        .list(&call.parts.headers)
        .find(|(_, value)| TokenHash::from_presented(value).is_some())
        .unwrap_or((fresh_suffix.as_str(), fresh_verifier.reveal()));
    let url = forward_auth::authorization_url(&call.realm.row.issuer, target, original.path, verifier);
    let header = cookie::APPLICATION_VERIFIER.set(suffix, verifier, Some(REQUEST_LIFETIME));
    Ok((status, [(LOCATION, url.as_str())], AppendHeaders(header.map(|value| (SET_COOKIE, value)))).into_response())
}
