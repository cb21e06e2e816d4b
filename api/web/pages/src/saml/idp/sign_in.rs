//! SAML single sign-on: an application's authentication request, and the page that posts our response to it.

use axum::response::Response;
use raft_store_core::{Freshness, Read as _, TxDecision};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault, PageRenderer as _, UploadCall};
use woad_identity::ClientId;
use woad_identity::authorize::PostedAnswer;
use woad_identity::saml::{self, Fault, Pending, Received, Statement, Status};

use super::provider::{refuse, us};
use crate::error::{PageError, Pages};
use crate::page;
use crate::saml::page::fresh_id;
use crate::visit::Visit;

const RELAY_STATE: &str = "RelayState";

async fn begin(visit: &Visit, received: Result<Received, Fault>) -> Result<Response, PageError> {
    let begun = match received {
        Ok(received) => {
            visit.view(Freshness::Linearizable, |view| saml::begin(view, &visit.call.realm, &received)).await?
        }
        Err(fault) => Err(fault.into()),
    };
    match begun {
        Ok(address) => Ok(page::see_other(&address)),
        Err(why) => refuse(visit, &why).await,
    }
}

/// Handles `GET /saml/idp/sso`.
pub(super) async fn redirected(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    begin(&visit, Received::redirected(visit.call.parts.uri.query().unwrap_or_default())).await
}

/// Handles `POST /saml/idp/sso`.
pub(super) async fn posted(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call.page);
    let field = |name| visit.call.form.get(name).unwrap_or_default();
    begin(&visit, Received::posted(field("SAMLRequest"), field(RELAY_STATE))).await
}

/// Handles `GET /saml/idp/start/{client}`: IdP-initiated sign-in.
pub(super) async fn unasked(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (call, unknown) = (&visit.call, || visit.fail(PageFault::NotFound));
    let id = call.path.first().and_then(|id| ClientId::parse(id).ok()).ok_or_else(unknown)?;
    let relay_state = call.query.get(RELAY_STATE).unwrap_or_default();
    let begun =
        visit.view(Freshness::Linearizable, |view| saml::begin_unasked(view, &call.realm.key, &id, relay_state));
    Ok(page::see_other(&begun.await?.ok_or_else(unknown)?))
}

/// Converts the authorization response to the result for the application; `None` if its code does not belong to this
/// browser or has been used.
async fn outcome(visit: &Visit, pending: &Pending) -> Result<Option<Result<Statement, Status>>, PageError> {
    let query = &visit.call.query;
    let Some(code) = query.get("code") else {
        let needs_a_page =
            pending.request.passive && query.get("error").is_some_and(|error| error.ends_with("_required"));
        return Ok(Some(Err(if needs_a_page { Status::NoPassive } else { Status::RequestDenied })));
    };
    let redeemed = visit.transact(|tx| match visit.session(tx)? {
        Some(session) => saml::redeem(tx, &visit.call.realm, (pending, code), &session),
        None => Ok(TxDecision::NoWrite(None)),
    });
    redeemed.await
}

/// Handles `GET /saml/idp/answer`.
pub(super) async fn answer(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (state, stale) = (visit.call.query.get("state").unwrap_or_default(), || visit.fail(PageFault::Stale));
    let look =
        visit.view(Freshness::Local, |view| Ok((Pending::open(view, &visit.call.realm.key, state)?, view.now())));
    let (Some(pending), now) = look.await? else { return Err(stale()) };
    let us = us(&visit).await?;
    let told = outcome(&visit, &pending).await?.ok_or_else(stale)?;
    if let Err(status) = told {
        tracing::info!(client_id = pending.client, reason = ?status, "responding to a SAML application without an assertion");
    }
    match us.respond(&pending.request, told.as_ref().map_err(|status| *status), &fresh_id(&visit)?, now.seconds()) {
        Ok(response) => {
            let fields = [("SAMLResponse".to_owned(), response), (RELAY_STATE.to_owned(), pending.relay_state)];
            let fields = fields.into_iter().filter(|(_, value)| !value.is_empty()).collect();
            Ok(Pages.form_post(&visit.call, &PostedAnswer { action: pending.request.consumer, fields }))
        }
        Err(fault) => refuse(&visit, &fault.into()).await,
    }
}
