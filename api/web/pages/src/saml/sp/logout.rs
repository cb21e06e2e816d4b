//! SAML single logout: `/saml/SingleLogout`, and the redirect to the IdP of a user who has signed out here.

use std::time::Duration;

use axum::response::Response;
use raft_store_core::{Freshness, Read as _, View};
use woad_connectors::SourceConnector;
use woad_http::page::{PageCall, UploadCall};
use woad_http::{Services, cookie};
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::authentication::session::LiveSession;
use woad_identity_sources::saml_sp::{self, IdpSummary, LOGOUT_PATH, ReceivedMessage, idps};
use woad_identity_sources::{SourceConfig, source_setting};

use super::rejection::{ClaimedSender, SamlMessageError, reject_logout};
use crate::error::PageError;
use crate::login::provider::callback::clear_login_state;
use crate::page;
use crate::page_request::PageRequest;
use crate::saml::page::{SIGNED_OUT_URL, generate_message_id, render_external_logout};

const REQUEST: &str = "SAMLRequest";
/// How long the user may take at the IdP.
const MAX_LOGOUT_DURATION: Duration = Duration::from_mins(30);

/// Returns the page that leads to the IdP of a terminated session, and from there to `next`; `None` if there is no IdP
/// to notify.
pub(crate) async fn redirect_to_idp_logout(
    page_request: &PageRequest,
    session: &LiveSession,
    next: &str,
) -> Result<Option<Response>, PageError> {
    let Some(idp_session) = session.record().idp_session.as_deref() else { return Ok(None) };
    let realm = &page_request.call.realm;
    let id = generate_message_id(page_request)?;
    let wants_logout =
        |source: &SourceConfig| source.id.as_str() == idp_session.source && source.is_on(source_setting::SINGLE_LOGOUT);
    let load = |view: &View<'_>| {
        let Some(connector) =
            SourceConnector::list_enabled(&page_request.services, view, &realm.key, wants_logout)?.pop()
        else {
            return Ok(None);
        };
        let Some(idp) = idps::find(view, connector.source(), &idp_session.idp_entity_id)? else { return Ok(None) };
        let cookie_value = continuation::sign(view, &realm.key, ContinuationKind::PostLogoutRedirect, next.as_bytes())?;
        Ok(Some((connector.load_sp_keys(view)?, connector, idp, cookie_value, view.now().0 / 1000)))
    };
    let Some((Some(keys), connector, idp, cookie_value, now)) = page_request.view(Freshness::Local, load).await? else {
        return Ok(None);
    };
    let service_provider = saml_sp::build_service_provider(&realm.row, connector.source(), &keys);
    let url = saml_sp::logout::build_request_url(&service_provider, &idp, idp_session, &id, now);
    let Some(url) = url else { return Ok(None) };
    let listed = IdpSummary::from_idp(&idp);
    let name = if connector.source().is_on(source_setting::FEDERATION) {
        listed.name(page_request.lang.tag())
    } else {
        connector.source().display_name()
    };
    render_external_logout(page_request, name, url, &cookie_value).await.map(Some)
}

/// Executes an IdP's logout request, under the first identity source to which it is addressed. Returns the URL to
/// redirect the browser to.
async fn execute_logout_request(
    page_request: &PageRequest,
    received: &ReceivedMessage,
) -> Result<Result<String, SamlMessageError>, PageError> {
    let realm = &page_request.call.realm;
    let load = |view: &View<'_>| {
        let mut candidates = Vec::new();
        for (source, idp) in idps::find_in_all_sources(view, &realm.key, &received.issuer())? {
            if let Some(connector) = SourceConnector::get(&page_request.services, view, &realm.key, &source.id)? {
                candidates.extend(connector.load_sp_keys(view)?.map(|keys| (connector, keys, idp)));
            }
        }
        Ok((candidates, view.now().0 / 1000))
    };
    let (candidates, now) = page_request.view(Freshness::Linearizable, load).await?;
    let mut rejection = SamlMessageError::UnknownIssuer;
    for (connector, keys, idp) in &candidates {
        let service_provider = saml_sp::build_service_provider(&realm.row, connector.source(), keys);
        let request = match service_provider.single_logout(idp).verify_request(received, now) {
            Ok(request) => request,
            Err(error) => {
                rejection = error.into();
                continue;
            }
        };
        let caller = page_request.call.caller(None);
        if !page_request
            .transact(|tx| saml_sp::logout::terminate_sessions(tx, connector.source(), idp, &request, &caller))
            .await?
        {
            return Ok(Err(SamlMessageError::Replayed));
        }
        let url = service_provider.single_logout(idp).build_response_url(
            &request.id,
            &received.relay_state,
            &generate_message_id(page_request)?,
            now,
        );
        return Ok(Ok(url.unwrap_or_else(|| SIGNED_OUT_URL.to_owned())));
    }
    Ok(Err(rejection))
}

async fn handle_logout_request(
    page_request: &PageRequest,
    received: Result<ReceivedMessage, saml_sp::SamlError>,
) -> Result<Response, PageError> {
    let sender = ClaimedSender::new("", &received.as_ref().map_or_default(ReceivedMessage::issuer));
    let result = match received {
        Ok(received) => execute_logout_request(page_request, &received).await?,
        Err(error) => Err(error.into()),
    };
    match result {
        Ok(url) => Ok(page::see_other(&url)),
        Err(rejection) => reject_logout(page_request, &sender, &rejection).await,
    }
}

/// Handles `GET /saml/SingleLogout`. An IdP's logout response is not read: the session here has been terminated
/// whatever it says.
pub(crate) async fn single_logout_get(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    if page_request.call.query.has(REQUEST) {
        return handle_logout_request(
            &page_request,
            ReceivedMessage::from_redirect(page_request.call.parts.uri.query().unwrap_or_default()),
        )
        .await;
    }
    resume_after_logout(&page_request).await
}

/// Redirects a user who returns from signing out at a provider to their destination.
pub(crate) async fn resume_after_logout(page_request: &PageRequest) -> Result<Response, PageError> {
    let realm = &page_request.call.realm.key;
    let cookie_value = page_request.call.cookie(cookie::UPSTREAM_LOGIN).unwrap_or_default();
    let next = page_request
        .view(Freshness::Local, |view| {
            continuation::verify(view, realm, ContinuationKind::PostLogoutRedirect, cookie_value, MAX_LOGOUT_DURATION)
        })
        .await?;
    Ok(match next.and_then(|verified| String::from_utf8(verified.payload).ok()) {
        Some(next) => clear_login_state(page::see_other(&next)),
        None => page::see_other(SIGNED_OUT_URL),
    })
}

/// Handles `POST /saml/SingleLogout`.
pub(crate) async fn single_logout_post(services: Services, call: UploadCall) -> Result<Response, PageError> {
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
        // The cookie that says where to continue arrives with the redirect.
        None => Ok(page::see_other(LOGOUT_PATH)),
    }
}
