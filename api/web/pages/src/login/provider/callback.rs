//! `/login/with/{id}/back` and `/openid_connect_login`: the callback with a provider's authorization response.

use std::sync::Arc;

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, Read as _, TxDecision, View};
use woad_connectors::oidc_upstream::{UpstreamLoginError, UpstreamLoginOutcome, handle_callback};
use woad_connectors::{SourceConnector, SourceRequestContext};
use woad_http::metrics::SignInOutcome;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, cookie};
use woad_identity::authentication::session::Amr;
use woad_identity::authentication::signin::SignInProgress;
use woad_identity::realms::realm;
use woad_identity::text::to_single_line;
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::users::access_blocker::AccessBlocker;
use woad_identity_sources::oidc_upstream::{
    self, CallbackError, CallbackParams, UnlinkedIdentity, UpstreamIdTokenError, UpstreamIdentity, UpstreamLoginState,
};
use woad_identity_sources::{MappingError, SourceConfig, SourceKind, source_setting};
use woad_ui::urls;

use super::failure::ProviderFailureReason;
use super::rejection::{log_and_redirect, reject};
use super::start::{FORCE_LOGIN, MFA, redirect_to_hinted, repeat_url};
use crate::error::PageError;
use crate::login::{new_session, record_credential_failure, redirect_after_login, render_hook_rejection};
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{page, saved_target};

/// Redirects a posted response to `GET`. A cross-site post arrives without our cookies; the browser sends them when it
/// follows this redirect.
pub(crate) async fn callback_post(_: Services, call: PageCall) -> Response {
    let parameters = ["code", "state", "iss", "error"].map(|name| (name, call.form.get(name).unwrap_or_default()));
    page::see_other(&urls::build(call.parts.uri.path(), &parameters))
}

/// Handles INDIGO IAM's callback path. With only `iss`, it starts a sign-in at that provider instead (OpenID Connect
/// Core §4).
pub(crate) async fn indigo_callback(services: Services, call: PageCall) -> Result<Response, PageError> {
    if call.query.has("state") {
        return callback_get(services, call).await;
    }
    let page_request = PageRequest::new(services, call);
    let redirect = page_request
        .view(Freshness::Local, |view| redirect_to_hinted(&page_request, view, page_request.call.query.get("iss"), ""))
        .await?;
    Ok(redirect.unwrap_or_else(|| page::see_other("/login")))
}

async fn sign_in_user(
    page_request: &PageRequest,
    source: &SourceConfig,
    identity: &UpstreamIdentity,
    continuation: &str,
) -> Result<Response, PageError> {
    let return_target = page_request
        .view(Freshness::Local, |view| ReturnTarget::open(view, &page_request.call.realm, continuation))
        .await?;
    let amr = [Amr::External].into_iter().chain(identity.used_mfa.then_some(Amr::MultiFactor)).collect();
    let (token, session) = new_session(page_request, amr, return_target.as_ref())?;
    let caller = page_request.call.caller(None);
    let device = page_request.call.cookie(cookie::DEVICE);
    let result = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
            return Ok(TxDecision::NoWrite(Ok(None)));
        };
        oidc_upstream::complete_login(tx, &realm, source, identity, &session, device, &caller)
    });
    let progress = match result.await? {
        Ok(progress) => progress.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?,
        Err(blocker) => {
            let credential = PresentedCredential::LinkedAccount(&identity.account);
            record_credential_failure(page_request, credential, blocker.into(), return_target.as_ref()).await?;
            return Ok(log_and_redirect(
                page_request,
                source,
                &identity.account.issuer,
                continuation,
                ProviderFailureReason::AccountInactive,
                &blocker.name(),
            ));
        }
    };
    page_request.services.metrics.record_sign_in(match progress {
        SignInProgress::SignedIn(_) => SignInOutcome::SignedIn,
        SignInProgress::ActionRequired(_) => SignInOutcome::Incomplete,
    });
    // Only now is it known that this user needs a second factor. The provider may have one; and to add one here, the
    // sign-in there must be recent. Until then the browser does not get the pending sign-in.
    if progress == SignInProgress::ActionRequired(AccessBlocker::FactorMissing) {
        let now = page_request.view(Freshness::Local, |view| Ok(view.now().seconds())).await?;
        let repeat =
            |demands| page::see_other(&repeat_url(source, &identity.account.issuer, &session.return_to, demands));
        if oidc_upstream::can_request_mfa(source) && !identity.authentication.mfa_requested {
            return Ok(repeat(&[MFA]));
        }
        if !identity.authentication.is_recent(source, now) {
            return Ok(repeat(&[MFA, FORCE_LOGIN]));
        }
    }
    Ok(redirect_after_login(page_request, &token, &progress, return_target.as_ref(), str::to_owned).await)
}

/// Redirects a user whose upstream account is not linked to the page where they link it or create an account.
async fn redirect_unlinked(
    page_request: &PageRequest,
    unlinked: &UnlinkedIdentity,
    is_linking: bool,
    continuation: &str,
) -> Result<Response, PageError> {
    let realm = &page_request.call.realm;
    let load =
        |view: &View<'_>| Ok((unlinked.to_cookie(view, &realm.key)?, ReturnTarget::open(view, realm, continuation)?));
    let (cookie_value, return_target) = page_request.view(Freshness::Local, load).await?;
    let mut response = match return_target.map(|target| target.url()) {
        _ if is_linking => page::see_other("/account/logins/link"),
        Some(url) if unlinked.can_register && url.starts_with("/invitation/") => page::see_other(&url),
        _ => saved_target::save(page::see_other("/login/welcome"), continuation),
    };
    response
        .headers_mut()
        .extend(cookie::UNLINKED_IDENTITY.set(&cookie_value, None).map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}

async fn process_response(
    page_request: &PageRequest,
    connector: &Arc<SourceConnector>,
    login_state: &UpstreamLoginState,
) -> Result<Response, PageError> {
    let source = connector.source();
    let issuer = source.text(source_setting::ISSUER);
    let query = &page_request.call.query;
    let realm = &page_request.call.realm;
    let path = page_request.call.parts.uri.path();
    let state = query.get("state").unwrap_or_default();
    let callback_params = CallbackParams { path, state, issuer: query.get("iss") };
    let continuation = match login_state.validate_callback(source, callback_params) {
        Ok(continuation) => continuation,
        Err(error) => {
            return Ok(reject(page_request, source, issuer, "", ProviderFailureReason::InvalidResponse, &error));
        }
    };
    let Some(code) = query.get("code") else {
        return Ok(reject(
            page_request,
            source,
            issuer,
            continuation,
            ProviderFailureReason::Declined,
            &to_single_line(query.get("error").unwrap_or("no code"), 80),
        ));
    };
    let source_context = SourceRequestContext::anonymous(&page_request.services, &page_request.call.context);
    complete_sign_in(
        page_request,
        source,
        issuer,
        login_state,
        continuation,
        handle_callback(&source_context, connector, &realm.row, login_state, callback_params, code).await,
    )
    .await
}

/// Completes a sign-in at an identity provider: creates a session, redirects an unlinked identity to linking or
/// registration, or redirects to the sign-in page with an error. `issuer` is the provider's issuer or entity ID.
pub(crate) async fn complete_sign_in(
    page_request: &PageRequest,
    source: &SourceConfig,
    issuer: &str,
    login_state: &UpstreamLoginState,
    continuation: &str,
    outcome: Result<UpstreamLoginOutcome, UpstreamLoginError>,
) -> Result<Response, PageError> {
    let rejection = match outcome {
        Ok(UpstreamLoginOutcome::Linked(identity)) => {
            return sign_in_user(page_request, source, &identity, continuation).await;
        }
        Ok(UpstreamLoginOutcome::Unlinked(unlinked)) => {
            return redirect_unlinked(page_request, &unlinked, login_state.is_linking, continuation).await;
        }
        Err(UpstreamLoginError::Connector(error)) if error.is_internal() => return Err(page_request.unavailable(error)),
        Err(UpstreamLoginError::Hook(rejection)) => {
            return render_hook_rejection(
                page_request,
                rejection,
                urls::build("/login", &[("continue", continuation)]),
            )
            .await;
        }
        Err(rejection) => rejection,
    };
    let failure = match rejection {
        UpstreamLoginError::Connector(_) | UpstreamLoginError::Hook(_) => ProviderFailureReason::Unavailable,
        UpstreamLoginError::NotListed => ProviderFailureReason::AccountInactive,
        UpstreamLoginError::AdmissionRuleNotMet => ProviderFailureReason::RuleNotMet,
        UpstreamLoginError::InsufficientClaims(MappingError::GroupOverage(_)) => ProviderFailureReason::GroupsOmitted,
        UpstreamLoginError::InsufficientClaims(MappingError::MissingId(_)) if source.kind == SourceKind::Saml => {
            ProviderFailureReason::NoIdentifier
        }
        UpstreamLoginError::InsufficientClaims(MappingError::IdOutOfScope { .. }) => {
            ProviderFailureReason::IdentifierOutOfScope
        }
        UpstreamLoginError::InvalidIdToken(UpstreamIdTokenError::InvalidClaim("auth_time"))
        | UpstreamLoginError::InvalidCallback(CallbackError::NotReauthenticated) => {
            ProviderFailureReason::NotReauthenticated
        }
        UpstreamLoginError::AmbiguousIdentity => ProviderFailureReason::Ambiguous,
        UpstreamLoginError::InvalidIdToken(UpstreamIdTokenError::UnexpectedIssuer(_)) => {
            ProviderFailureReason::TenantNotAllowed
        }
        UpstreamLoginError::InvalidCallback(_)
        | UpstreamLoginError::InvalidIdToken(_)
        | UpstreamLoginError::InsufficientClaims(_) => ProviderFailureReason::InvalidResponse,
    };
    Ok(reject(page_request, source, issuer, continuation, failure, &rejection))
}

/// Loads the upstream sign-in state from this browser's cookie, for a provider of one of these kinds.
pub(crate) async fn load_login_state(
    page_request: &PageRequest,
    accepts_kind: fn(SourceKind) -> bool,
) -> Result<(UpstreamLoginState, Arc<SourceConnector>), PageError> {
    let realm = &page_request.call.realm.key;
    let cookie_value = page_request.call.cookie(cookie::UPSTREAM_LOGIN).unwrap_or_default();
    let load = |view: &View<'_>| {
        let Some((login_state, source)) =
            UpstreamLoginState::from_cookie(view, realm, cookie_value)?.filter(|(_, source)| accepts_kind(source.kind))
        else {
            return Ok(None);
        };
        Ok(SourceConnector::get(&page_request.services, view, realm, &source.id)?
            .map(|connector| (login_state, connector)))
    };
    page_request.view(Freshness::Linearizable, load).await?.ok_or_else(|| page_request.fail(PageErrorKind::Stale))
}

/// Makes the response also clear the cookie with the upstream sign-in state.
pub(crate) fn clear_login_state(mut response: Response) -> Response {
    response.headers_mut().extend(cookie::UPSTREAM_LOGIN.clear().map(|cookie| (SET_COOKIE, cookie)));
    response
}

/// Handles the callback. A response is valid only in the browser that started the sign-in, and only once.
pub(crate) async fn callback_get(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let (login_state, connector) = load_login_state(&page_request, SourceKind::is_oauth).await?;
    Ok(clear_login_state(Box::pin(process_response(&page_request, &connector, &login_state)).await?))
}
