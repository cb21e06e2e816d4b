//! `GET /login/with/{id}`: redirects the browser to an identity provider.

use std::sync::Arc;

use axum::response::Response;
use http::header::SET_COOKIE;
use raft_store_core::{Abort, Freshness, Read, View};
use woad_connectors::Remote;
use woad_http::page::{PageCall, PageFault};
use woad_http::{Services, cookie};
use woad_identity_sources::provider::{Departure, accepts_issuer};
use woad_identity_sources::{Source, setting};
use woad_ui::address;

use super::failure::Failure;
use crate::error::PageError;
use crate::page;
use crate::pending::Onwards;
use crate::visit::Visit;

/// The parameter that requests linking the provider's account to the signed-in user.
pub(crate) const LINK: &str = "link";

/// A button that leads to an identity provider.
pub(crate) struct Button {
    pub(crate) href: String,
    pub(crate) words: String,
    /// A warning that the provider is unreachable.
    pub(crate) warning: Option<String>,
}

pub(crate) fn path(source: &Source) -> String {
    format!("/login/with/{}", source.id)
}

/// Lists the provider buttons of the sign-in page for the continuation `going` or, if that is `None`, the buttons for
/// linking an account. `first` is the provider of the user's organisation, which is offered even if it has no button
/// for other users.
pub(crate) fn buttons(
    visit: &Visit,
    read: &impl Read,
    going: Option<&str>,
    first: Option<&str>,
) -> Result<Vec<Button>, Abort> {
    let shown = |source: &Source| {
        source.kind.is_provider() && (source.is_on(setting::BUTTON) || first == Some(source.id.as_str()))
    };
    let button = |remote: &Arc<Remote>| {
        let (source, lang) = (remote.source(), visit.lang);
        let (key, parameter) =
            going.map_or(("provider-link", (LINK, "true")), |going| ("provider-sign-in", ("continue", going)));
        Button {
            href: address::of(&path(source), &[parameter]),
            words: lang.with(key, "provider", source.name()),
            warning: remote.seems_down().then(|| lang.with("provider-down", "provider", source.name())),
        }
    };
    let mut all = Remote::enabled(&visit.services, read, &visit.call.realm.key, shown)?;
    all.sort_by_key(|remote| first != Some(remote.source().id.as_str()));
    Ok(all.iter().map(button).collect())
}

/// Returns a redirect to the provider with this issuer or entity ID, if there is one.
pub(in crate::login) fn hinted(
    visit: &Visit,
    read: &impl Read,
    issuer: Option<&str>,
    going: &str,
) -> Result<Option<Response>, Abort> {
    let Some(issuer) = issuer else { return Ok(None) };
    let source =
        Source::providers(read, &visit.call.realm.key)?.into_iter().find(|source| accepts_issuer(source, issuer));
    match source {
        Some(source) => Ok(Some(page::see_other(&address::of(&path(&source), &[("continue", going)])))),
        None => crate::saml::sp::hinted(visit, read, issuer, going),
    }
}

/// Starts a sign-in at a provider. Nothing is stored: the state that the callback needs is in a cookie.
pub(crate) async fn depart(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (realm, going) = (&visit.call.realm, visit.call.query.get("continue").unwrap_or_default());
    let named = |source: &Source| {
        source.kind.is_provider() && visit.call.path.first().is_some_and(|id| id == source.id.as_str())
    };
    let look = |view: &View<'_>| {
        let remote = Remote::enabled(&visit.services, view, &realm.key, named)?.pop();
        Ok((remote, Onwards::open(view, realm, going)?, visit.session(view)?.is_some(), view.now().seconds()))
    };
    let (remote, onwards, is_signed_in, now) = visit.view(Freshness::Linearizable, look).await?;
    let remote = remote.ok_or_else(|| visit.fail(PageFault::NotFound))?;
    if onwards.is_none() && !going.is_empty() {
        return Err(visit.fail(PageFault::Stale));
    }
    // A signed-in user is sent to the sign-in page only to re-authenticate.
    let is_again =
        |onwards: &Onwards| is_signed_in || onwards.request().is_some_and(|it| it.request.wants_recent_sign_in());
    let proves_anew = onwards.as_ref().is_some_and(is_again).then_some(now);
    let departure = Departure::new(remote.source(), &visit.random()?, visit.call.query.has(LINK), proves_anew, going);
    let there = if remote.source().kind.is_oauth() {
        let Ok(metadata) = remote.metadata().await else { return Ok(Failure::Down.page(remote.source(), going)) };
        departure.address(&realm.row, remote.source(), &metadata, going, now)
    } else {
        crate::saml::sp::depart(&visit, &remote, &departure, going).await?
    };
    let kept = visit.view(Freshness::Local, |view| departure.write(view, &realm.key)).await?;
    let mut response = page::see_other(&there);
    response.headers_mut().extend(cookie::DEPARTURE.set(&kept, None).map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}
