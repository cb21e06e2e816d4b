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
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity_sources::oidc_upstream::{CallbackError, UpstreamLoginState};
use woad_identity_sources::saml_sp::response::{self, VerifiedResponse};
use woad_identity_sources::saml_sp::{ACS_PATH, ReceivedMessage, SamlError, idps};
use woad_identity_sources::{SourceKind, source_setting};
use woad_ui::urls;

use super::{SamlMessageError, discovery, reject_sign_in};
use crate::error::PageError;
use crate::login::provider::callback::{self, clear_login_state, complete_sign_in, load_login_state};
use crate::login::provider::failure::ProviderFailureReason;
use crate::login::provider::start::{FORCE_LOGIN, repeat_url};
use crate::page;
use crate::page_request::PageRequest;

/// The query parameter with the token of a stored response.
const RESPONSE_PARAM: &str = "answer";
/// The query parameter with the status that an IdP returned instead of signing the user in.
const DECLINED_PARAM: &str = "declined";

async fn verify_response(page_request: &PageRequest) -> Result<Result<VerifiedResponse, SamlMessageError>, PageError> {
    let form = &page_request.call.form;
    let realm = &page_request.call.realm;
    let received = match ReceivedMessage::from_post(
        form.get("SAMLResponse").unwrap_or_default(),
        form.get("RelayState").unwrap_or_default(),
    ) {
        Ok(received) => received,
        Err(error) => return Ok(Err(error.into())),
    };
    let Some(source_id) = UpstreamLoginState::parse_source_id(received.in_response_to()) else {
        return Ok(Err(SamlError::Unsolicited.into()));
    };
    let load = |view: &View<'_>| {
        let connector = SourceConnector::get(&page_request.services, view, &realm.key, &source_id)?
            .filter(|connector| connector.source().is_on(source_setting::ENABLED));
        let idp =
            connector.as_ref().map(|connector| idps::find(view, connector.source(), &received.issuer())).transpose()?;
        Ok((connector.zip(idp.flatten()), view.now().0 / 1000))
    };
    // Read linearizably: a key that was removed from the metadata must not be accepted by a lagging replica.
    let (Some((connector, idp)), now) = page_request.view(Freshness::Linearizable, load).await? else {
        return Ok(Err(SamlMessageError::UnknownIssuer));
    };
    let Some(service_provider) = connector.service_provider(&realm.row) else {
        return Ok(Err(SamlMessageError::UnknownIssuer));
    };
    let assertion = service_provider.verify_response(&received, &idp, now);
    Ok(assertion
        .map(|assertion| VerifiedResponse { assertion, relay_state: received.relay_state })
        .map_err(SamlMessageError::from))
}

/// Handles `POST /saml/SSO`. Nothing is written for a response that no IdP has signed.
pub(crate) async fn acs_post(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call.page);
    let verified = match verify_response(&page_request).await? {
        Ok(verified) => verified,
        Err(SamlMessageError::Invalid(SamlError::FailureStatus(status))) => {
            return Ok(page::see_other(&urls::build(ACS_PATH, &[(DECLINED_PARAM, &status)])));
        }
        Err(error) => return reject_sign_in(&page_request, &error).await,
    };
    let token = OpaqueToken::from_random(&page_request.random()?);
    if !page_request.transact(|tx| response::store(tx, &page_request.call.realm.key, &verified, token.hash())).await? {
        return reject_sign_in(&page_request, &SamlMessageError::Replayed).await;
    }
    Ok(page::see_other(&urls::build(ACS_PATH, &[(RESPONSE_PARAM, token.reveal())])))
}

async fn consume_response(
    page_request: &PageRequest,
    connector: &Arc<SourceConnector>,
    login_state: &UpstreamLoginState,
) -> Result<Response, PageError> {
    let source = connector.source();
    let realm = &page_request.call.realm;
    let query = &page_request.call.query;
    let Some(token) = query.get(RESPONSE_PARAM).and_then(TokenHash::from_presented) else {
        let status = woad_identity::text::to_single_line(query.get(DECLINED_PARAM).unwrap_or("no response"), 80);
        return Ok(callback::reject(
            page_request,
            source,
            login_state.continuation(""),
            ProviderFailureReason::Declined,
            &status,
        ));
    };
    let verified = page_request
        .transact(|tx| response::redeem(tx, &realm.key, token))
        .await?
        .ok_or_else(|| page_request.fail(PageErrorKind::Stale))?;
    let outcome = saml_sp::handle_response(
        &SourceRequestContext::anonymous(&page_request.services, &page_request.call.context),
        connector,
        &realm.row,
        login_state,
        &verified,
    )
    .await;
    if matches!(outcome, Err(UpstreamLoginError::InvalidCallback(CallbackError::StateMismatch))) {
        return reject_sign_in(page_request, &SamlMessageError::WrongBrowser).await;
    }
    // SAML has no equivalent of `max_age`, so a new sign-in is forced once the existing one has proved too old.
    if !login_state.forces_login
        && matches!(outcome, Err(UpstreamLoginError::InvalidCallback(CallbackError::NotReauthenticated)))
    {
        let continuation = login_state.continuation(&verified.relay_state);
        return Ok(page::see_other(&repeat_url(source, &verified.assertion.issuer, continuation, &[FORCE_LOGIN])));
    }
    let should_remember = matches!(outcome, Ok(UpstreamLoginOutcome::Linked(_) | UpstreamLoginOutcome::Unlinked(_)))
        && source.is_on(source_setting::FEDERATION);
    let mut response =
        complete_sign_in(page_request, source, login_state, login_state.continuation(&verified.relay_state), outcome)
            .await?;
    let idp_cookie = should_remember.then(|| discovery::remember_idp_cookie(&verified.assertion.issuer)).flatten();
    response.headers_mut().extend(idp_cookie.map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}

/// Handles `GET /saml/SSO`. A response is valid only in the browser that started the sign-in, and only once.
pub(crate) async fn acs_get(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    if page_request.call.cookie(cookie::UPSTREAM_LOGIN).is_none() {
        return reject_sign_in(&page_request, &SamlMessageError::WrongBrowser).await;
    }
    let (login_state, connector) = load_login_state(&page_request, |kind| kind == SourceKind::Saml).await?;
    Ok(clear_login_state(Box::pin(consume_response(&page_request, &connector, &login_state)).await?))
}
