//! `GET /login/with/{id}`: redirects the browser to an identity provider.

use std::sync::Arc;

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, Freshness, Read, View};
use woad_connectors::SourceConnector;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath, cookie};
use woad_identity::protocols::oauth::authorize::LoginRequirements;
use woad_identity::users::user::LinkedIdentity;
use woad_identity_sources::oidc_upstream::{UnlinkedIdentity, UpstreamLoginState, is_accepted_issuer};
use woad_identity_sources::{SourceConfig, source_setting};
use woad_ui::urls;

use super::failure::ProviderFailureReason;
use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::path::SourcePath;
use crate::return_target::ReturnTarget;
use crate::{page, saved_target};

/// The parameter that requests linking the provider's account to the signed-in user.
pub(crate) const LINK: &str = "link";

/// The parameter that asks the provider for a second factor.
pub(crate) const MFA: &str = "mfa";
/// The parameter that reports that a SAML IdP has declined the request for a second factor.
pub(crate) const MFA_UNSUPPORTED: &str = "mfa_unsupported";
/// The parameter that asks the provider for a new sign-in.
pub(crate) const FORCE_LOGIN: &str = "again";

/// A button that leads to an identity provider.
pub(crate) struct ProviderButton {
    pub(crate) href: String,
    pub(crate) text: String,
    /// A warning that the provider is unreachable.
    pub(crate) warning: Option<String>,
    /// Whether a user without an account can get one after signing in there.
    pub(crate) accepts_new_users: bool,
}

pub(crate) fn start_path(source: &SourceConfig) -> String {
    format!("/login/with/{}", source.id)
}

/// Returns the URL that repeats a sign-in at the provider with this issuer, with parameters such as [`MFA`] set.
pub(crate) fn repeat_url(source: &SourceConfig, issuer: &str, continuation: &str, demands: &[&str]) -> String {
    let demands = demands.iter().map(|name| (*name, "true"));
    urls::build(
        &start_path(source),
        &[("continue", continuation), ("idp", issuer)].into_iter().chain(demands).collect::<Vec<_>>(),
    )
}

/// Returns the sign-in URL for a user who has this account at a provider.
pub(crate) fn sign_in_url_for(
    page_request: &PageRequest,
    read: &dyn Read,
    account: Option<&LinkedIdentity>,
) -> Result<String, AbortError> {
    let continuation = saved_target::load_continuation(page_request, read)?;
    Ok(urls::build(
        "/login",
        &[("continue", &continuation), ("aarc_idp_hint", account.map_or("", |account| &account.issuer))],
    ))
}

/// Lists the provider buttons of the sign-in page for `continuation` or, if that is `None`, the buttons for
/// linking an account. `first` is the provider of the user's organisation, which is offered even if it has no button
/// for other users.
pub(crate) fn list_buttons(
    page_request: &PageRequest,
    read: &dyn Read,
    continuation: Option<&str>,
    first: Option<&str>,
) -> Result<Vec<ProviderButton>, AbortError> {
    let is_visible = |source: &SourceConfig| {
        source.is_sign_in_provider() && (source.is_on(source_setting::BUTTON) || first == Some(source.id.as_str()))
    };
    let build_button = |connector: &Arc<SourceConnector>| {
        let source = connector.source();
        let lang = page_request.lang;
        let (key, parameter) = continuation
            .map_or(("provider-link", (LINK, "true")), |continuation| ("provider-sign-in", ("continue", continuation)));
        ProviderButton {
            accepts_new_users: UnlinkedIdentity::can_register_through(source),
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
    read: &dyn Read,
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

fn load_requirements(
    page_request: &PageRequest,
    read: &dyn Read,
    return_target: Option<&ReturnTarget>,
) -> Result<LoginRequirements, AbortError> {
    let mut requirements = match return_target.and_then(ReturnTarget::request) {
        Some(pending) => LoginRequirements::from_request(read, &page_request.call.realm.key, &pending.request)?,
        None => LoginRequirements::default(),
    };
    requirements.needs_mfa |= page_request.call.query.has(MFA);
    // A signed-in user is sent to the sign-in page only to re-authenticate. But if the time of their sign-in is
    // unknown, their session at the provider may be recent enough.
    let is_too_old = page_request
        .session(read)?
        .is_some_and(|session| session.auth_time_ms() != 0 || requirements.max_age.is_none());
    if page_request.call.query.has(FORCE_LOGIN) || (return_target.is_some() && is_too_old) {
        requirements.max_age = Some(0);
    }
    Ok(requirements)
}

/// Starts a sign-in at a provider. Nothing is stored: the state that the callback needs is in a cookie.
pub(crate) async fn start_sign_in(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SourcePath>,
) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let realm = &page_request.call.realm;
    let continuation = page_request.call.query.get("continue").unwrap_or_default();
    let is_requested = |source: &SourceConfig| source.is_sign_in_provider() && source.id.as_str() == path.source;
    let load = |view: &View<'_>| {
        let connector = SourceConnector::list_enabled(&page_request.services, view, &realm.key, is_requested)?.pop();
        let return_target = ReturnTarget::open(view, realm, continuation)?;
        let requirements = load_requirements(&page_request, view, return_target.as_ref())?;
        Ok((connector, return_target, requirements, view.now().seconds()))
    };
    let (connector, return_target, requirements, now) = page_request.view(Freshness::Linearizable, load).await?;
    let connector = connector.ok_or_else(|| page_request.fail(PageErrorKind::NotFound))?;
    if return_target.is_none() && !continuation.is_empty() {
        return Err(page_request.fail(PageErrorKind::Stale));
    }
    let mut login_state = UpstreamLoginState::new(
        connector.source(),
        &page_request.random()?,
        page_request.call.query.has(LINK),
        requirements,
        now,
        continuation,
    );
    login_state.is_mfa_unsupported = page_request.call.query.has(MFA_UNSUPPORTED);
    login_state.follows_unsolicited = page_request.call.query.has(crate::saml::sp::UNSOLICITED);
    let mut response = if connector.source().kind.is_oauth() {
        let Ok(metadata) = connector.metadata().await else {
            return Ok(ProviderFailureReason::Unavailable.redirect_to_login(connector.source(), "", continuation));
        };
        page::see_other(&login_state.authorization_url(&realm.row, connector.source(), &metadata, continuation, now))
    } else {
        crate::saml::sp::send_request(&page_request, &connector, &login_state, continuation).await?
    };
    let cookie_value = page_request.view(Freshness::Local, |view| login_state.to_cookie(view, &realm.key)).await?;
    response.headers_mut().extend(cookie::UPSTREAM_LOGIN.set(&cookie_value, None).map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}
