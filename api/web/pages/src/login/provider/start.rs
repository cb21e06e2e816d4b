//! `GET /login/with/{id}`: redirects the browser to an identity provider.

use std::sync::Arc;

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, Freshness, Read, View};
use woad_connectors::SourceConnector;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath, cookie};
use woad_identity_sources::oidc_upstream::{UpstreamLoginState, is_accepted_issuer};
use woad_identity_sources::{SourceConfig, source_setting};
use woad_ui::urls;

use super::failure::ProviderFailureReason;
use crate::error::PageError;
use crate::page;
use crate::page_request::PageRequest;
use crate::path::SourcePath;
use crate::return_target::ReturnTarget;

/// The parameter that requests linking the provider's account to the signed-in user.
pub(crate) const LINK: &str = "link";

/// A button that leads to an identity provider.
pub(crate) struct ProviderButton {
    pub(crate) href: String,
    pub(crate) text: String,
    /// A warning that the provider is unreachable.
    pub(crate) warning: Option<String>,
}

pub(crate) fn start_path(source: &SourceConfig) -> String {
    format!("/login/with/{}", source.id)
}

/// Lists the provider buttons of the sign-in page for `continuation` or, if that is `None`, the buttons for
/// linking an account. `first` is the provider of the user's organisation, which is offered even if it has no button
/// for other users.
pub(crate) fn list_buttons(
    page_request: &PageRequest,
    read: &impl Read,
    continuation: Option<&str>,
    first: Option<&str>,
) -> Result<Vec<ProviderButton>, AbortError> {
    let is_visible = |source: &SourceConfig| {
        source.kind.is_provider() && (source.is_on(source_setting::BUTTON) || first == Some(source.id.as_str()))
    };
    let build_button = |connector: &Arc<SourceConnector>| {
        let source = connector.source();
        let lang = page_request.lang;
        let (key, parameter) = continuation
            .map_or(("provider-link", (LINK, "true")), |continuation| ("provider-sign-in", ("continue", continuation)));
        ProviderButton {
            href: urls::build(&start_path(source), &[parameter]),
            text: lang.with(key, "provider", source.display_name()),
            warning: connector
                .is_probably_down()
                .then(|| lang.with("provider-down", "provider", source.display_name())),
        }
    };
    let mut connectors =
        SourceConnector::list_enabled(&page_request.services, read, &page_request.call.realm.key, is_visible)?;
    connectors.sort_by_key(|connector| first != Some(connector.source().id.as_str()));
    Ok(connectors.iter().map(build_button).collect())
}

/// Returns a redirect to the provider with this issuer or entity ID, if there is one.
pub(in crate::login) fn redirect_to_hinted(
    page_request: &PageRequest,
    read: &impl Read,
    issuer: Option<&str>,
    continuation: &str,
) -> Result<Option<Response>, AbortError> {
    let Some(issuer) = issuer else { return Ok(None) };
    let source = SourceConfig::list_providers(read, &page_request.call.realm.key)?
        .into_iter()
        .find(|source| is_accepted_issuer(source, issuer));
    match source {
        Some(source) => Ok(Some(page::see_other(&urls::build(&start_path(&source), &[("continue", continuation)])))),
        None => crate::saml::sp::redirect_to_hinted(page_request, read, issuer, continuation),
    }
}

/// Starts a sign-in at a provider. Nothing is stored: the state that the callback needs is in a cookie.
pub(crate) async fn start_sign_in(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SourcePath>,
) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let realm = &page_request.call.realm;
    let continuation = page_request.call.query.get("continue").unwrap_or_default();
    let is_requested = |source: &SourceConfig| source.kind.is_provider() && source.id.as_str() == path.source;
    let load = |view: &View<'_>| {
        let connector = SourceConnector::list_enabled(&page_request.services, view, &realm.key, is_requested)?.pop();
        Ok((
            connector,
            ReturnTarget::open(view, realm, continuation)?,
            page_request.session(view)?.is_some(),
            view.now().seconds(),
        ))
    };
    let (connector, return_target, is_signed_in, now) = page_request.view(Freshness::Linearizable, load).await?;
    let connector = connector.ok_or_else(|| page_request.fail(PageErrorKind::NotFound))?;
    if return_target.is_none() && !continuation.is_empty() {
        return Err(page_request.fail(PageErrorKind::Stale));
    }
    // A signed-in user is sent to the sign-in page only to re-authenticate.
    let needs_reauthentication = |return_target: &ReturnTarget| {
        is_signed_in || return_target.request().is_some_and(|pending| pending.request.requires_recent_login())
    };
    let reauthenticate_since = return_target.as_ref().is_some_and(needs_reauthentication).then_some(now);
    let login_state = UpstreamLoginState::new(
        connector.source(),
        &page_request.random()?,
        page_request.call.query.has(LINK),
        reauthenticate_since,
        continuation,
    );
    let location = if connector.source().kind.is_oauth() {
        let Ok(metadata) = connector.metadata().await else {
            return Ok(ProviderFailureReason::Unavailable.redirect_to_login(connector.source(), continuation));
        };
        login_state.authorization_url(&realm.row, connector.source(), &metadata, continuation, now)
    } else {
        crate::saml::sp::build_sign_in_url(&page_request, &connector, &login_state, continuation).await?
    };
    let cookie_value = page_request.view(Freshness::Local, |view| login_state.to_cookie(view, &realm.key)).await?;
    let mut response = page::see_other(&location);
    response.headers_mut().extend(cookie::UPSTREAM_LOGIN.set(&cookie_value, None).map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}
