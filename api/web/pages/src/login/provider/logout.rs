//! Signing out at an OpenID provider, and the return from there.

use axum::response::Response;
use raft_store_core::{Freshness, View};
use woad_connectors::SourceConnector;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::authentication::session::LiveSession;
use woad_identity_sources::oidc_upstream::build_logout_url;
use woad_identity_sources::{SourceConfig, source_setting};

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::saml::page::render_external_logout;
use crate::saml::sp::{redirect_to_idp_logout, resume_after_logout};

/// Returns the page that leads to the provider of a terminated session, and from there to `next`; `None` if there is no
/// provider to notify.
pub(crate) async fn redirect_to_logout(
    page_request: &PageRequest,
    session: &LiveSession,
    next: &str,
) -> Result<Option<Response>, PageError> {
    if let Some(response) = redirect_to_idp_logout(page_request, session, next).await? {
        return Ok(Some(response));
    }
    let Some(upstream) = session.upstream() else { return Ok(None) };
    let realm = &page_request.call.realm;
    let wants_logout =
        |source: &SourceConfig| source.id.as_str() == upstream.source && source.is_on(source_setting::PROVIDER_LOGOUT);
    let list = |view: &View<'_>| SourceConnector::list_enabled(&page_request.services, view, &realm.key, wants_logout);
    let Some(connector) = page_request.view(Freshness::Local, list).await?.pop() else { return Ok(None) };
    let Ok(metadata) = connector.metadata().await else { return Ok(None) };
    let build = |view: &View<'_>| {
        Ok((
            build_logout_url(view, &realm.row, connector.source(), &metadata, session)?,
            continuation::sign(view, &realm.key, ContinuationKind::PostLogoutRedirect, next.as_bytes())?,
        ))
    };
    let (Some(url), cookie_value) = page_request.view(Freshness::Local, build).await? else { return Ok(None) };
    render_external_logout(page_request, connector.source().display_name(), url, &cookie_value).await.map(Some)
}

/// Handles `GET /login/with/{id}/signed-out`.
pub(crate) async fn logout_callback(services: Services, call: PageCall) -> Result<Response, PageError> {
    resume_after_logout(&PageRequest::new(services, call)).await
}
