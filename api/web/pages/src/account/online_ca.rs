//! `/rcauth/getcert` and `/rcauth/cb`: a user obtains a certificate from an online CA, which Woad links to their account
//! and stores as their proxy.

use std::sync::Arc;

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, Read, TxDecision};
use woad_connectors::SourceConnector;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, VerifiedProxy, cookie};
use woad_identity::access;
use woad_identity::protocols::oauth::authorize::LoginRequirements;
use woad_identity::users::user::{self, stored_proxy};
use woad_identity_sources::oidc_upstream::{self, CallbackParams, UpstreamLoginState};
use woad_identity_sources::{SourceConfig, SourceKind};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::flash::FlashMessage;

use super::recent_login;
use crate::error::PageError;
use crate::login::provider::callback::{clear_login_state, load_login_state};
use crate::page;

const CERTIFICATES_PATH: &str = "/account/certificates";

/// Returns the realm's online CA, if it has one and stores proxies.
pub(super) fn find_connector(
    request: &AuthenticatedRequest,
    read: &dyn Read,
) -> Result<Option<Arc<SourceConnector>>, AbortError> {
    if request.page.call.realm.row.proxy_certificate_seconds == 0 {
        return Ok(None);
    }
    Ok(SourceConnector::list_enabled(&request.page.services, read, request.realm(), SourceConfig::is_online_ca)?
        .into_iter()
        .next())
}

/// Handles `GET /rcauth/getcert`.
pub(crate) async fn start(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let (connector, now) = request.read(|view| Ok((find_connector(&request, view)?, view.now().seconds()))).await?;
    let connector = connector.ok_or_else(|| request.page.fail(PageErrorKind::NotFound))?;
    recent_login::require(&request).await?;
    let metadata = connector.metadata().await.map_err(|_| request.page.fail(PageErrorKind::Unavailable))?;
    // The state names the user, so that the certificate cannot go to another one who signs in meanwhile.
    let (source, user, is_linking) = (connector.source(), request.user_id().to_string(), true);
    let state =
        UpstreamLoginState::new(source, &request.page.random()?, is_linking, LoginRequirements::default(), now, &user);
    let mut response =
        page::see_other(&state.authorization_url(&request.page.call.realm.row, source, &metadata, &user, now));
    let value = request.read(|view| state.to_cookie(view, request.realm())).await?;
    response.headers_mut().extend(cookie::UPSTREAM_LOGIN.set(&value, None).map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}

/// Returns the verified certificate with its key, or the reason for the log.
async fn obtain_certificate(
    request: &AuthenticatedRequest,
    connector: &SourceConnector,
    state: &UpstreamLoginState,
    now_secs: u64,
) -> Result<VerifiedProxy, String> {
    let (call, source) = (&request.page.call, connector.source());
    let params = CallbackParams {
        path: call.parts.uri.path(),
        state: request.query_param("state"),
        issuer: call.query.get("iss"),
    };
    state.validate_callback(source, params).map_err(|error| error.to_string())?;
    let code = call.query.get("code").ok_or("the user or the CA declined")?;
    let key = Services::generate_certificate_key().await.map_err(|error| error.to_string())?;
    let redirect_uri = oidc_upstream::redirect_uri(&call.realm.row, source);
    let issued = Box::pin(connector.request_certificate(state, (params, code), &redirect_uri, &key, now_secs)).await;
    let (pem, subject) = issued.map_err(|error| error.to_string())?;
    request.page.services.verify_issued_certificate(&pem, key, subject).map_err(|error| error.to_string())
}

/// Links the certificate and stores its key, or does neither.
async fn link_and_store(
    request: &AuthenticatedRequest,
    proxy: &VerifiedProxy,
) -> Result<Result<(), String>, PageError> {
    let (realm, id, caller) = (&request.page.call.realm, request.user_id(), &request.caller);
    let stored = request.transact(|tx| {
        access::authorize_new_credential(tx, &realm.key, caller, id)?;
        if let Err(error) = user::link_issued_certificate(tx, &realm.key, id, &proxy.identity, caller)?.into_inner() {
            return Ok(TxDecision::NoWrite(Err(error.to_string())));
        }
        let stored = stored_proxy::store(tx, realm, id, (&proxy.identity, &proxy.pem, proxy.expires), caller)?;
        Ok(stored.map(|result| result.map_err(|error| error.to_string())))
    });
    stored.await
}

/// Handles `GET /rcauth/cb`.
pub(crate) async fn finish(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let (state, connector) = load_login_state(&request.page, SourceKind::is_oauth).await?;
    if !connector.source().is_online_ca() || state.continuation("") != request.user_id().to_string() {
        return Err(request.page.fail(PageErrorKind::Stale));
    }
    let now_secs = request.read(|view| Ok(view.now().seconds())).await?;
    let result = match obtain_certificate(&request, &connector, &state, now_secs).await {
        Ok(proxy) => link_and_store(&request, &proxy).await?,
        Err(reason) => Err(reason),
    };
    let outcome = match result {
        Ok(()) => FlashMessage::success(request.lang().text("online-ca-done")),
        Err(reason) => {
            tracing::warn!(realm = %request.realm(), sub = %request.user_id(), reason, "no certificate was obtained from the online CA");
            FlashMessage::failure(request.lang().text("online-ca-failed"))
        }
    };
    request.redirect_with_outcome(CERTIFICATES_PATH, outcome).await.map(clear_login_state)
}
