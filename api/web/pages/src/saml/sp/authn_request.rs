//! The redirect to a SAML IdP.

use axum::response::Response;
use raft_store_core::{AbortError, Freshness, Read, View};
use woad_connectors::SourceConnector;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity_sources::oidc_upstream::UpstreamLoginState;
use woad_identity_sources::saml_sp::{self, idps};
use woad_identity_sources::source_setting;
use woad_ui::urls;

use crate::error::PageError;
use crate::login::provider::failure::ProviderFailureReason;
use crate::login::provider::start::{LINK, start_path};
use crate::page;
use crate::page_request::PageRequest;

/// The parameter with an IdP's entity ID, named as in INDIGO IAM.
pub(super) const IDP: &str = "idp";

/// Returns the sign-in URL at the selected IdP, or at the only one. Otherwise, the error is a redirect to the discovery
/// page.
pub(crate) async fn build_sign_in_url(
    page_request: &PageRequest,
    connector: &SourceConnector,
    login_state: &UpstreamLoginState,
    continuation: &str,
) -> Result<String, PageError> {
    let source = connector.source();
    let query = &page_request.call.query;
    let load = |view: &View<'_>| {
        let idp = match query.get(IDP) {
            Some(entity_id) => idps::find(view, source, entity_id)?,
            None => idps::find_single(view, source)?,
        };
        Ok((idp, view.now().0 / 1000))
    };
    let (idp, now) = page_request.view(Freshness::Local, load).await?;
    let Some((idp, service_provider)) = idp.zip(connector.service_provider(&page_request.call.realm.row)) else {
        let parameters = [("continue", continuation), (LINK, query.get(LINK).unwrap_or_default())];
        let discovery_redirect =
            page::see_other(&urls::build(&format!("{}/institutes", start_path(source)), &parameters));
        return Err(PageError::from_response(if source.is_on(source_setting::FEDERATION) {
            discovery_redirect
        } else {
            ProviderFailureReason::Unavailable.redirect_to_login(source, continuation)
        }));
    };
    Ok(saml_sp::build_sign_in_url(&service_provider, source, &idp, login_state, continuation, now))
}

/// Returns a redirect to the IdP with this entity ID, if an identity source has it.
pub(crate) fn redirect_to_hinted(
    page_request: &PageRequest,
    read: &impl Read,
    entity_id: &str,
    continuation: &str,
) -> Result<Option<Response>, AbortError> {
    let idp = idps::find_in_all_sources(read, &page_request.call.realm.key, entity_id)?.into_iter().next();
    Ok(idp.map(|(source, _)| {
        page::see_other(&urls::build(&start_path(&source), &[(IDP, entity_id), ("continue", continuation)]))
    }))
}

/// Handles `GET /saml/login` and `GET /saml/discovery`.
pub(crate) async fn indigo_login(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let load = |view: &View<'_>| {
        let hinted = redirect_to_hinted(&page_request, view, page_request.call.query.get(IDP).unwrap_or_default(), "")?;
        Ok(hinted.or(super::find_source(&page_request, None, view)?
            .map(|connector| page::see_other(&start_path(connector.source())))))
    };
    page_request.view(Freshness::Local, load).await?.ok_or_else(|| page_request.fail(PageErrorKind::NotFound))
}
