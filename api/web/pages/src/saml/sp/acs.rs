//! The assertion consumer service, `/saml/SSO`. A SAML IdP's response is posted cross-site and therefore without our
//! cookies; they arrive with the redirect that follows.

use std::sync::Arc;

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, Read as _, View};
use woad_connectors::oidc_upstream::{UpstreamLoginError, UpstreamLoginOutcome};
use woad_connectors::{SourceConnector, SourceRequestContext, saml_sp};
use woad_http::page::{PageCall, PageErrorKind, UploadCall};
use woad_http::{Services, cookie};
use woad_identity::SourceId;
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::text::to_single_line;
use woad_identity_sources::oidc_upstream::{CallbackError, UpstreamLoginState};
use woad_identity_sources::saml_sp::response::{self, VerifiedResponse};
use woad_identity_sources::saml_sp::{ACS_PATH, ReceivedMessage, SamlError, build_service_provider, idps};
use woad_identity_sources::{SourceConfig, SourceKind, source_setting};
use woad_ui::urls;

use super::discovery;
use super::parameters::{IDP, UNSOLICITED};
use super::rejection::{ClaimedSender, SamlMessageError, reject_sign_in};
use super::unsolicited::restart_sign_in;
use crate::error::PageError;
use crate::factor::fall_back_to_enrolment;
use crate::login::provider::callback::{clear_login_state, complete_sign_in, load_login_state};
use crate::login::provider::start::{FORCE_LOGIN, MFA, MFA_UNSUPPORTED, repeat_url};
use crate::page;
use crate::page_request::PageRequest;

/// The query parameter with the token of a stored response.
const RESPONSE_PARAM: &str = "answer";
/// The query parameter with the status that an IdP returned instead of signing the user in.
const DECLINED_PARAM: &str = "declined";
/// The query parameter with the ID of the request that the IdP declined.
const REQUEST_PARAM: &str = "request";
/// The parameter with the user's destination, if that was too long for the cookie.
const RELAY_STATE: &str = "RelayState";
/// The maximum number of characters of a status or a request ID. Neither is signed.
const MAX_PARAM_CHARS: usize = 200;
const MAX_ENTITY_ID_CHARS: usize = 1024;

async fn verify_response(
    page_request: &PageRequest,
    received: &ReceivedMessage,
    source_id: Option<&SourceId>,
) -> Result<Result<VerifiedResponse, SamlMessageError>, PageError> {
    let realm = &page_request.call.realm;
    let Some(source_id) = source_id else { return Ok(Err(SamlError::Unsolicited.into())) };
    let load = |view: &View<'_>| {
        let connector = SourceConnector::get(&page_request.services, view, &realm.key, source_id)?
            .filter(|connector| connector.source().is_on(source_setting::ENABLED));
        let is_blocked = idps::is_blocked(view, &realm.key, &received.issuer())?;
        let Some(connector) = connector.filter(|_| !is_blocked) else { return Ok((None, is_blocked, 0)) };
        let found = idps::find(view, connector.source(), &received.issuer())?.zip(connector.load_sp_keys(view)?);
        Ok((Some((connector, found)), is_blocked, view.now().seconds()))
    };
    // Read linearizably: a key that was removed from the metadata must not be accepted by a lagging replica.
    let (connector, idp, keys, now) = match page_request.view(Freshness::Linearizable, load).await? {
        (Some((connector, Some((idp, keys)))), _, now) => (connector, idp, keys, now),
        (_, true, _) => return Ok(Err(SamlMessageError::Blocked)),
        _ => return Ok(Err(SamlMessageError::UnknownIssuer)),
    };
    let service_provider = build_service_provider(&realm.row, connector.source(), &keys);
    let assertion = service_provider.verify_response(received, &idp, now);
    Ok(assertion
        .map(|assertion| VerifiedResponse { assertion, relay_state: received.relay_state.clone() })
        .map_err(SamlMessageError::from))
}

/// Handles `POST /saml/SSO`. Nothing is written for a response that no IdP has signed.
pub(crate) async fn acs_post(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call.page);
    let field = |name| page_request.call.form.get(name).unwrap_or_default();
    let received = match ReceivedMessage::from_post(field("SAMLResponse"), field(RELAY_STATE)) {
        Ok(received) => received,
        Err(error) => return reject_sign_in(&page_request, &ClaimedSender::default(), &error.into(), "").await,
    };
    let source_id = UpstreamLoginState::parse_source_id(received.in_response_to());
    let issuer = received.issuer();
    if received.is_unsolicited_sign_in() {
        let parameters = [(UNSOLICITED, "true"), (IDP, &to_single_line(&issuer, MAX_ENTITY_ID_CHARS))];
        return Ok(page::see_other(&urls::build(ACS_PATH, &parameters)));
    }
    let sender = ClaimedSender::new(source_id.as_ref().map_or("", SourceId::as_str), &issuer);
    let verified = match verify_response(&page_request, &received, source_id.as_ref()).await? {
        Ok(verified) => verified,
        Err(SamlMessageError::Invalid(SamlError::FailureStatus(status))) => {
            let request_id = to_single_line(received.in_response_to(), MAX_PARAM_CHARS);
            let parameters = [
                (DECLINED_PARAM, status.as_str()),
                (IDP, &issuer),
                (REQUEST_PARAM, &request_id),
                (RELAY_STATE, &received.relay_state),
            ];
            return Ok(page::see_other(&urls::build(ACS_PATH, &parameters)));
        }
        Err(error) => return reject_sign_in(&page_request, &sender, &error, "").await,
    };
    let token = OpaqueToken::from_random(&page_request.random()?);
    if !page_request.transact(|tx| response::store(tx, &page_request.call.realm.key, &verified, token.hash())).await? {
        return reject_sign_in(&page_request, &sender, &SamlMessageError::Replayed, "").await;
    }
    Ok(page::see_other(&urls::build(ACS_PATH, &[(RESPONSE_PARAM, token.reveal())])))
}

/// Shows the status with which an IdP declined this browser's request. A request for a second factor is first
/// repeated without it, whatever the status, because IdPs differ in how they report a class that they do not know.
async fn handle_failure_status(
    page_request: &PageRequest,
    source: &SourceConfig,
    login_state: &UpstreamLoginState,
) -> Result<Response, PageError> {
    let param = |name| page_request.call.query.get(name).unwrap_or_default();
    let sender = ClaimedSender::new(source.id.as_str(), param(IDP));
    let continuation = login_state.continuation(param(RELAY_STATE));
    if !login_state.is_own_request(param(REQUEST_PARAM), param(IDP)) {
        return reject_sign_in(page_request, &sender, &SamlMessageError::WrongBrowser, continuation).await;
    }
    let status = to_single_line(param(DECLINED_PARAM), MAX_PARAM_CHARS);
    if login_state.suggests_mfa(source.with_idp_rules(param(IDP)).as_ref().unwrap_or(source)) {
        tracing::info!(manager = %source.id, idp = param(IDP), reason = status, "a SAML IdP declined a request for MFA");
        let demands: Vec<&str> =
            [MFA, MFA_UNSUPPORTED].into_iter().chain(login_state.forces_login.then_some(FORCE_LOGIN)).collect();
        return Ok(page::see_other(&repeat_url(source, param(IDP), continuation, &demands)));
    }
    reject_sign_in(page_request, &sender, &SamlError::FailureStatus(status).into(), continuation).await
}

async fn consume_response(
    page_request: &PageRequest,
    connector: &Arc<SourceConnector>,
    login_state: &UpstreamLoginState,
) -> Result<Response, PageError> {
    let realm = &page_request.call.realm;
    let query = &page_request.call.query;
    let Some(token) = query.get(RESPONSE_PARAM).and_then(TokenHash::from_presented) else {
        return handle_failure_status(page_request, connector.source(), login_state).await;
    };
    let verified = page_request
        .transact(|tx| response::redeem(tx, &realm.key, token))
        .await?
        .ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    let issuer = &verified.assertion.issuer;
    let connector = &connector.for_idp(issuer).map_err(|error| page_request.unavailable(error))?;
    let source = connector.source();
    let continuation = login_state.continuation(&verified.relay_state);
    let outcome = saml_sp::handle_response(
        &SourceRequestContext::anonymous(&page_request.services, &page_request.call.context),
        connector,
        &realm.row,
        login_state,
        &verified,
    )
    .await;
    if matches!(outcome, Err(UpstreamLoginError::InvalidCallback(CallbackError::StateMismatch))) {
        let sender = ClaimedSender::new(source.id.as_str(), issuer);
        return reject_sign_in(page_request, &sender, &SamlMessageError::WrongBrowser, "").await;
    }
    if matches!(outcome, Err(UpstreamLoginError::InvalidCallback(CallbackError::NotReauthenticated))) {
        // SAML has no equivalent of `max_age`, so a new sign-in is forced once the existing one has proved too old.
        if !login_state.forces_login {
            return Ok(page::see_other(&repeat_url(source, issuer, continuation, &[FORCE_LOGIN])));
        }
        // The IdP ignores `ForceAuthn` or its clock is behind, so asking it again would fail in the same way.
        if login_state.mfa_requested
            && let Some(enrolment) = fall_back_to_enrolment(page_request, continuation).await?
        {
            tracing::info!(manager = %source.id, idp = issuer, "a SAML IdP did not reauthenticate a user for MFA");
            return Ok(enrolment);
        }
    }
    let should_remember = matches!(outcome, Ok(UpstreamLoginOutcome::Linked(_) | UpstreamLoginOutcome::Unlinked(_)))
        && source.is_on(source_setting::FEDERATION);
    let mut response = complete_sign_in(page_request, source, issuer, login_state, continuation, outcome).await?;
    let idp_cookie = should_remember.then(|| discovery::remember_idp_cookie(issuer)).flatten();
    response.headers_mut().extend(idp_cookie.map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}

/// Handles `GET /saml/SSO`. A response is valid only in the browser that started the sign-in, and only once.
pub(crate) async fn acs_get(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    if page_request.call.query.has(UNSOLICITED) {
        return restart_sign_in(&page_request).await;
    }
    if page_request.call.cookie(cookie::UPSTREAM_LOGIN).is_none() {
        return reject_sign_in(&page_request, &ClaimedSender::default(), &SamlMessageError::WrongBrowser, "").await;
    }
    let (login_state, connector) = load_login_state(&page_request, |kind| kind == SourceKind::Saml).await?;
    Ok(clear_login_state(Box::pin(consume_response(&page_request, &connector, &login_state)).await?))
}
