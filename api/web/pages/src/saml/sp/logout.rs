//! SAML single logout: `/saml/SingleLogout`, and the redirect to the IdP of a user who has signed out here.

use std::time::Duration;

use axum::response::Response;
use raft_store_core::{Freshness, Read as _, View};
use woad_connectors::Remote;
use woad_http::page::{PageCall, UploadCall};
use woad_http::{Services, cookie};
use woad_identity::continuation::{self, Kind};
use woad_identity::session::LiveSession;
use woad_identity_sources::saml::{self, LOGOUT_PATH, Listed, Received, institutes};
use woad_identity_sources::{Source, setting};

use super::{Refused, refuse};
use crate::error::PageError;
use crate::login::provider::back::without_departure;
use crate::page;
use crate::saml::page::{SIGNED_OUT, fresh_id, leave};
use crate::visit::Visit;

const REQUEST: &str = "SAMLRequest";
/// How long the user may take at the IdP.
const LONGEST_STAY: Duration = Duration::from_secs(30 * 60);

/// Returns the page that leads to the IdP of a terminated session, and from there to `next`; `None` if there is no IdP
/// to notify.
pub(crate) async fn farewell(visit: &Visit, session: &LiveSession, next: &str) -> Result<Option<Response>, PageError> {
    let Some(there) = session.record().institute.as_deref() else { return Ok(None) };
    let (realm, id) = (&visit.call.realm, fresh_id(visit)?);
    let is_told = |source: &Source| source.id.as_str() == there.manager && source.is_on(setting::SINGLE_LOGOUT);
    let look = |view: &View<'_>| {
        let Some(remote) = Remote::enabled(&visit.services, view, &realm.key, is_told)?.pop() else { return Ok(None) };
        let Some(institute) = institutes::find(view, remote.source(), &there.institute)? else { return Ok(None) };
        let kept = continuation::write(view, &realm.key, Kind::AfterLogout, next.as_bytes())?;
        Ok(Some((remote, institute, kept, view.now().0 / 1000)))
    };
    let Some((remote, institute, kept, now)) = visit.view(Freshness::Local, look).await? else { return Ok(None) };
    let address =
        remote.service_provider(&realm.row).and_then(|us| saml::logout::address(&us, &institute, there, &id, now));
    let Some(address) = address else { return Ok(None) };
    let listed = Listed::of(&institute);
    let name =
        if remote.source().is_on(setting::FEDERATION) { listed.name(visit.lang.tag()) } else { remote.source().name() };
    leave(visit, (name, address), &kept).await.map(Some)
}

/// Executes an IdP's logout request, under the first identity source to which it is addressed. Returns the URL to
/// redirect the browser to.
async fn carry_out(visit: &Visit, received: &Received) -> Result<Result<String, Refused>, PageError> {
    let realm = &visit.call.realm;
    let look = |view: &View<'_>| {
        let mut all = Vec::new();
        for (source, institute) in institutes::everywhere(view, &realm.key, &received.issuer())? {
            all.extend(Remote::get(&visit.services, view, &realm.key, &source.id)?.map(|remote| (remote, institute)));
        }
        Ok((all, view.now().0 / 1000))
    };
    let ((all, now), mut why) = (visit.view(Freshness::Linearizable, look).await?, Refused::Issuer);
    for (remote, institute) in &all {
        let Some(us) = remote.service_provider(&realm.row) else { continue };
        let request = match us.logouts(institute).verify(received, now) {
            Ok(request) => request,
            Err(fault) => {
                why = fault.into();
                continue;
            }
        };
        let caller = visit.call.caller(None);
        if !visit.transact(|tx| saml::logout::end(tx, (remote.source(), institute), &request, &caller)).await? {
            return Ok(Err(Refused::Replayed));
        }
        let address = us.logouts(institute).done((&request.id, &received.relay_state), &fresh_id(visit)?, now);
        return Ok(Ok(address.unwrap_or_else(|| SIGNED_OUT.to_owned())));
    }
    Ok(Err(why))
}

async fn requested(visit: &Visit, received: Result<Received, saml::Fault>) -> Result<Response, PageError> {
    let done = match received {
        Ok(received) => carry_out(visit, &received).await?,
        Err(fault) => Err(fault.into()),
    };
    match done {
        Ok(address) => Ok(page::see_other(&address)),
        Err(why) => refuse(visit, &why, false).await,
    }
}

/// Handles `GET /saml/SingleLogout`. An IdP's logout response is not read: the session here has been terminated
/// whatever it says.
pub(crate) async fn logout_redirected(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    if visit.call.query.has(REQUEST) {
        return requested(&visit, Received::redirected(visit.call.parts.uri.query().unwrap_or_default())).await;
    }
    let (realm, kept) = (&visit.call.realm.key, visit.call.cookie(cookie::DEPARTURE).unwrap_or_default());
    let next = visit
        .view(Freshness::Local, |view| continuation::open(view, realm, Kind::AfterLogout, kept, LONGEST_STAY))
        .await?;
    Ok(match next.and_then(|opened| String::from_utf8(opened.payload).ok()) {
        Some(next) => without_departure(page::see_other(&next)),
        None => page::see_other(SIGNED_OUT),
    })
}

/// Handles `POST /saml/SingleLogout`.
pub(crate) async fn logout_posted(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call.page);
    let form = &visit.call.form;
    match form.get(REQUEST) {
        Some(request) => requested(&visit, Received::posted(request, form.get("RelayState").unwrap_or_default())).await,
        // The cookie that says where to continue arrives with the redirect.
        None => Ok(page::see_other(LOGOUT_PATH)),
    }
}
