//! Sends the browser to a SAML IdP, or first to the page on which the user chooses one.

use axum::response::Response;
use raft_store_core::{AbortError, Freshness, Read, View};
use woad_connectors::{ConnectorError, SourceConnector, SourceRequestContext};
use woad_http::page::{PageCall, PageErrorKind, PageRenderer as _};
use woad_http::{Services, WithPath};
use woad_identity::SourceId;
use woad_identity::protocols::oauth::authorize::FormPostResponse;
use woad_identity_sources::oidc_upstream::UpstreamLoginState;
use woad_identity_sources::saml_sp::{self, EncodedRequest, idps, on_demand};
use woad_identity_sources::{SourceConfig, SourceKind, source_setting};
use woad_ui::urls;

use super::parameters::IDP;
use crate::error::{DefaultPageRenderer, PageError};
use crate::login::provider::failure::ProviderFailureReason;
use crate::login::provider::rejection::reject;
use crate::login::provider::start::{LINK, start_path};
use crate::page;
use crate::page_request::PageRequest;
use crate::path::SourcePath;

/// Redirects a user who has chosen no usable IdP: to discovery, or to the sign-in page with the reason.
fn redirect_without_idp(
    page_request: &PageRequest,
    source: &SourceConfig,
    continuation: &str,
    blocked: Option<&str>,
    query_error: Option<ConnectorError>,
) -> Response {
    let query = &page_request.call.query;
    let parameters = [("continue", continuation), (LINK, query.get(LINK).unwrap_or_default())];
    let state = urls::build("", &parameters);
    let external = saml_sp::build_discovery_url(&page_request.call.realm.row, source, state.trim_start_matches('?'));
    let fail = |entity_id, failure, reason: &dyn std::fmt::Display| {
        reject(page_request, source, entity_id, continuation, failure, reason)
    };
    match (blocked.or(query.get(IDP)), query_error, external) {
        (Some(entity_id), ..) if blocked.is_some() => {
            fail(entity_id, ProviderFailureReason::IdpNotAllowed, &"the identity provider is blocked")
        }
        _ if !source.is_on(source_setting::FEDERATION) => {
            ProviderFailureReason::Unavailable.redirect_to_login(source, "", continuation)
        }
        (Some(entity_id), Some(error), _) => fail(entity_id, ProviderFailureReason::Unavailable, &error),
        // The discovery service would offer the same IdP again, or return it without asking.
        (Some(entity_id), None, Some(_)) => fail(
            entity_id,
            ProviderFailureReason::IdpNotAllowed,
            &"the identity provider is not in the metadata, or a filter excludes it",
        ),
        (None, _, Some(url)) => page::see_other(&url),
        (_, _, None) => page::see_other(&urls::build(&format!("{}/institutes", start_path(source)), &parameters)),
    }
}

/// Returns the response that takes an authentication request to the selected IdP, or to the only one. If there is no
/// such IdP, the error is a redirect.
pub(crate) async fn send_request(
    page_request: &PageRequest,
    connector: &SourceConnector,
    login_state: &UpstreamLoginState,
    continuation: &str,
) -> Result<Response, PageError> {
    let source = connector.source();
    let call = &page_request.call;
    let chosen = call.query.get(IDP);
    let context = SourceRequestContext::anonymous(&page_request.services, &call.context);
    let query_error = match connector.refresh_idp(&context, &call.context, chosen.unwrap_or_default()).await {
        Err(error) if error.is_internal() => return Err(page_request.unavailable(error)),
        result => result.err(),
    };
    let load = |view: &View<'_>| {
        let idp = match chosen {
            Some(entity_id) => idps::find(view, source, entity_id)?,
            None => idps::find_single(view, source)?,
        };
        let current = SourceConnector::get(&page_request.services, view, &source.realm, &source.id)?;
        let keys = current.map(|current| current.load_sp_keys(view)).transpose()?.flatten();
        let blocked = if idp.is_none() { idps::find_blocked(view, source, chosen)? } else { None };
        Ok((idp.zip(keys), blocked, view.now().seconds()))
    };
    // This node may not have applied the result of its own query yet.
    let freshness = if on_demand::is_enabled(source) { Freshness::Linearizable } else { Freshness::Local };
    let (found, blocked, now) = page_request.view(freshness, load).await?;
    let Some((idp, keys)) = found else {
        return Err(PageError::from_response(redirect_without_idp(
            page_request,
            source,
            continuation,
            blocked.as_deref(),
            query_error,
        )));
    };
    let with_rules = source.with_idp_rules(&idp.entity_id);
    let source = with_rules.as_ref().unwrap_or(source);
    let service_provider = saml_sp::build_service_provider(&call.realm.row, source, &keys);
    match saml_sp::encode_request(&service_provider, source, &idp, login_state, continuation, now) {
        Ok(EncodedRequest::Redirect(url)) => Ok(page::see_other(&url)),
        Ok(EncodedRequest::Post(action, fields)) => {
            Ok(DefaultPageRenderer.render_form_post(call, &FormPostResponse { action, fields }))
        }
        Err(error) => {
            Ok(reject(page_request, source, &idp.entity_id, continuation, ProviderFailureReason::Unavailable, &error))
        }
    }
}

/// Returns the identity source at which a sign-in at this IdP starts: one that has it, or else one that can query it.
pub(super) fn find_source_of(
    page_request: &PageRequest,
    read: &dyn Read,
    entity_id: &str,
) -> Result<Option<SourceConfig>, AbortError> {
    let realm = &page_request.call.realm.key;
    if let Some((source, _)) = idps::find_in_all_sources(read, realm, entity_id)?.into_iter().next() {
        return Ok(Some(source));
    }
    // Any SAML source tells the user of a block.
    let is_blocked = idps::is_blocked(read, realm, entity_id)?;
    let may_have =
        |source: &SourceConfig| on_demand::is_enabled(source) || (is_blocked && source.kind == SourceKind::Saml);
    Ok(SourceConfig::list_providers(read, realm)?.into_iter().find(may_have).filter(|_| !entity_id.is_empty()))
}

/// Returns a redirect to the IdP with this entity ID, if an identity source has it or can query it.
pub(crate) fn redirect_to_hinted(
    page_request: &PageRequest,
    read: &dyn Read,
    entity_id: &str,
    continuation: &str,
) -> Result<Option<Response>, AbortError> {
    Ok(find_source_of(page_request, read, entity_id)?.map(|source| {
        page::see_other(&urls::build(&start_path(&source), &[(IDP, entity_id), ("continue", continuation)]))
    }))
}

/// Handles `GET /login/with/{id}/discovered`, to which an external discovery service returns the user's choice.
pub(crate) async fn discovery_response(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SourcePath>,
) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let id = SourceId::parse(&path.source).map_err(|_| page_request.fail(PageErrorKind::NotFound))?;
    let param = |name| page_request.call.query.get(name).unwrap_or_default();
    let parameters = [("continue", param("continue")), (LINK, param(LINK)), (IDP, param("entityID"))];
    Ok(page::see_other(&if param("entityID").is_empty() {
        urls::build("/login", &[("continue", param("continue"))])
    } else {
        urls::build(&format!("/login/with/{id}"), &parameters)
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
