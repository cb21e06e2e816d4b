//! `/saml/idp/logout`: handles an application's logout request, and the browser's round of front-channel logouts at the
//! other applications.

use axum::response::Response;
use raft_store_core::{AbortError, Freshness, Read};
use woad_http::page::{SessionlessCall, UploadCall};
use woad_http::{Services, cookie};
use woad_identity::RealmId;
use woad_identity::authentication::session::LiveSession;
use woad_identity::protocols::saml_idp::logout::{self, LogoutRound, LogoutStep};
use woad_identity::protocols::saml_idp::{LOGOUT_PATH, ReceivedMessage, SamlError, SamlRequestError};

use super::metadata::{load_identity_provider, reject};
use crate::error::PageError;
use crate::login::provider::redirect_to_logout;
use crate::page;
use crate::page_request::PageRequest;
use crate::saml::page::{SIGNED_OUT_URL, generate_message_id, render_external_logout};

const REQUEST: &str = "SAMLRequest";
const ROUND: &str = "round";

fn round_url(read: &dyn Read, realm: &RealmId, round: &LogoutRound) -> Result<String, AbortError> {
    Ok(format!("{LOGOUT_PATH}?{ROUND}={}", round.to_continuation(read, realm)?))
}

/// Returns the URL that leads to `next` by way of the applications that only the browser can notify of this session's
/// termination.
pub(crate) fn front_channel_logout_url(
    read: &dyn Read,
    session: &LiveSession,
    next: &str,
) -> Result<String, AbortError> {
    LogoutRound::for_ending_session(read, session, next)?
        .map_or_else(|| Ok(next.to_owned()), |round| round_url(read, &session.user().key.0, &round))
}

async fn handle_logout_request(
    page_request: &PageRequest,
    received: Result<ReceivedMessage, SamlError>,
) -> Result<Response, PageError> {
    let received = match received {
        Ok(received) => received,
        Err(error) => return reject(page_request, &error.into()).await,
    };
    let realm = &page_request.call.realm;
    let identity_provider = load_identity_provider(page_request).await?;
    let result = page_request.transact(|tx| {
        let session_before = page_request.session_to_terminate(tx)?;
        let result = logout::handle_request(
            tx,
            realm,
            &identity_provider,
            &received,
            session_before.as_ref(),
            &page_request.call.caller(None),
        )?;
        let is_terminated = page_request.session_to_terminate(tx)?.is_none();
        Ok(result.map(|result| result.map(|round| (round, session_before.filter(|_| is_terminated)))))
    });
    let (round, terminated) = match result.await? {
        Ok(result) => result,
        // Anyone could have sent it, so the user is asked. Several SAML libraries sign nothing by default.
        Err(SamlRequestError::Message(SamlError::Unsigned)) => return Ok(page::see_other("/logout")),
        Err(reason) => return reject(page_request, &reason).await,
    };
    let next = page_request.view(Freshness::Local, |view| round_url(view, &realm.key, &round)).await?;
    let idp_redirect =
        if let Some(session) = &terminated { redirect_to_logout(page_request, session, &next).await? } else { None };
    Ok(idp_redirect.unwrap_or_else(|| page::see_other(&next)))
}

/// Handles `GET /saml/idp/logout`. An application's logout response is not read: the round continues whatever it says.
pub(super) async fn logout_get(
    services: Services,
    SessionlessCall(call): SessionlessCall,
) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let call = &page_request.call;
    let realm = &page_request.call.realm.key;
    if call.query.has(REQUEST) {
        return handle_logout_request(
            &page_request,
            ReceivedMessage::from_redirect(call.parts.uri.query().unwrap_or_default()),
        )
        .await;
    }
    let text = call.query.get(ROUND).or_else(|| call.cookie(cookie::UPSTREAM_LOGIN)).unwrap_or_default();
    let Some(round) =
        page_request.view(Freshness::Local, |view| LogoutRound::from_continuation(view, realm, text)).await?
    else {
        return Ok(page::see_other(SIGNED_OUT_URL));
    };
    let identity_provider = load_identity_provider(&page_request).await?;
    let id = generate_message_id(&page_request)?;
    match page_request
        .view(Freshness::Local, |view| round.clone().next_step(view, realm, &identity_provider, &id))
        .await?
    {
        LogoutStep::Notify(url, name, rest) => {
            let cookie_value = page_request.view(Freshness::Local, |view| rest.to_continuation(view, realm)).await?;
            render_external_logout(&page_request, &name, url, &cookie_value).await
        }
        LogoutStep::Finish(url) => Ok(page::see_other(url.as_deref().unwrap_or(SIGNED_OUT_URL))),
    }
}

/// Handles `POST /saml/idp/logout`.
pub(super) async fn logout_post(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call.page);
    let form = &page_request.call.form;
    match form.get(REQUEST) {
        Some(request) => {
            handle_logout_request(
                &page_request,
                ReceivedMessage::from_post(request, form.get("RelayState").unwrap_or_default()),
            )
            .await
        }
        // The cookie with the rest of the round arrives with the redirect.
        None => Ok(page::see_other(LOGOUT_PATH)),
    }
}
