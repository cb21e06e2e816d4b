//! `/saml/idp/logout`: handles an application's logout request, and the browser's round of front-channel logouts at the
//! other applications.

use axum::response::Response;
use raft_store_core::{Abort, Freshness, Read};
use woad_http::page::{SessionlessCall, UploadCall};
use woad_http::{Services, cookie};
use woad_identity::RealmId;
use woad_identity::saml::logout::{self, Round, Step};
use woad_identity::saml::{Fault, LOGOUT_PATH, Received};
use woad_identity::session::LiveSession;

use super::provider::{refuse, us};
use crate::error::PageError;
use crate::page;
use crate::saml::page::{SIGNED_OUT, fresh_id, leave};
use crate::saml::sp::farewell;
use crate::visit::Visit;

const REQUEST: &str = "SAMLRequest";
const ROUND: &str = "round";

fn address(read: &impl Read, realm: &RealmId, round: &Round) -> Result<String, Abort> {
    Ok(format!("{LOGOUT_PATH}?{ROUND}={}", round.write(read, realm)?))
}

/// Returns the URL that leads to `next` by way of the applications that only the browser can notify of this session's
/// termination.
pub(crate) fn by_way_of_applications(read: &impl Read, session: &LiveSession, next: &str) -> Result<String, Abort> {
    Round::before(read, session, next)?
        .map_or_else(|| Ok(next.to_owned()), |round| address(read, &session.user().key.0, &round))
}

async fn requested(visit: &Visit, received: Result<Received, Fault>) -> Result<Response, PageError> {
    let received = match received {
        Ok(received) => received,
        Err(fault) => return refuse(visit, &fault.into()).await,
    };
    let (realm, us) = (&visit.call.realm, us(visit).await?);
    let done = visit.transact(|tx| {
        let before = visit.session_to_terminate(tx)?;
        let done = logout::requested(tx, (realm, &us), &received, before.as_ref(), &visit.call.caller(None))?;
        let has_ended = visit.session_to_terminate(tx)?.is_none();
        Ok(done.map(|done| done.map(|round| (round, before.filter(|_| has_ended)))))
    });
    let (round, ended) = match done.await? {
        Ok(done) => done,
        Err(why) => return refuse(visit, &why).await,
    };
    let next = visit.view(Freshness::Local, |view| address(view, &realm.key, &round)).await?;
    let to_institute = if let Some(session) = &ended { farewell(visit, session, &next).await? } else { None };
    Ok(to_institute.unwrap_or_else(|| page::see_other(&next)))
}

/// Handles `GET /saml/idp/logout`. An application's logout response is not read: the round continues whatever it says.
pub(super) async fn redirected(
    services: Services,
    SessionlessCall(call): SessionlessCall,
) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (call, realm) = (&visit.call, &visit.call.realm.key);
    if call.query.has(REQUEST) {
        return requested(&visit, Received::redirected(call.parts.uri.query().unwrap_or_default())).await;
    }
    let text = call.query.get(ROUND).or_else(|| call.cookie(cookie::DEPARTURE)).unwrap_or_default();
    let Some(round) = visit.view(Freshness::Local, |view| Round::open(view, realm, text)).await? else {
        return Ok(page::see_other(SIGNED_OUT));
    };
    let (us, id) = (us(&visit).await?, fresh_id(&visit)?);
    match visit.view(Freshness::Local, |view| round.clone().step(view, realm, &us, &id)).await? {
        Step::Tell(address, name, rest) => {
            let kept = visit.view(Freshness::Local, |view| rest.write(view, realm)).await?;
            leave(&visit, (&name, address), &kept).await
        }
        Step::End(address) => Ok(page::see_other(address.as_deref().unwrap_or(SIGNED_OUT))),
    }
}

/// Handles `POST /saml/idp/logout`.
pub(super) async fn posted(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call.page);
    let form = &visit.call.form;
    match form.get(REQUEST) {
        Some(request) => requested(&visit, Received::posted(request, form.get("RelayState").unwrap_or_default())).await,
        // The cookie with the rest of the round arrives with the redirect.
        None => Ok(page::see_other(LOGOUT_PATH)),
    }
}
