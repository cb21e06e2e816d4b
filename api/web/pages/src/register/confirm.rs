//! `/register/confirm/{token}`: the emailed link with which applicants verify their email address. Afterwards, the same
//! page shows the status of their registration request, and asks applicants who may already be members whether they
//! are.
//!
//! Opening the link changes nothing, because programs such as email filters open links before users do.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, Stored, TxDecision};
use woad_enrolment::registration::{self, MergeError};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::access;
use woad_identity::opaque::TokenHash;
use woad_identity::registration::{RegistrationRequests, RequestStatus};
use woad_identity::{link, realm};
use woad_ui::come_back;

use super::state;
use crate::error::PageError;
use crate::visit::Visit;
use crate::{language, mailed_link, page};

/// The field of the button with which an existing member claims the registration request.
const MINE: &str = "mine";

/// A registration request, and what its link still allows.
pub(super) struct Found {
    pub(super) request: Stored<RegistrationRequests>,
    pub(super) status: RequestStatus,
    /// Whether the link also allows setting the first password.
    pub(super) sets_password: bool,
}

async fn look(visit: &Visit) -> Result<(TokenHash, Found), PageError> {
    let hash = mailed_link::token(visit)?;
    let realm = &visit.call.realm.key;
    let found = visit.view(Freshness::Linearizable, |view| {
        let Some(request) = registration::look(view, realm, &hash)? else { return Ok(None) };
        let sets_password = link::look(view, realm, &hash)?.is_ok();
        Ok(Some(Found { status: request.row.status()?, request, sets_password }))
    });
    found.await?.map(|found| (hash, found)).ok_or_else(|| visit.fail(PageFault::LinkGone))
}

/// Handles `GET /register/confirm/{token}`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    let (_, found) = look(&visit).await?;
    state::draw(&visit, &found, (StatusCode::OK, None)).await
}

/// Handles `POST /register/confirm/{token}`. It is idempotent.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (hash, found) = look(&visit).await?;
    if !visit.view(Freshness::Local, |view| visit.call.is_own_form(view)).await? {
        let refusal = Some(visit.lang.text("register-expired"));
        return state::draw(&visit, &found, (StatusCode::FORBIDDEN, refusal)).await;
    }
    if visit.call.form.has(MINE) {
        return merge(&visit, &hash, &found).await;
    }
    let (random, caller) = (visit.random()?, visit.call.caller(None));
    let confirmed = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(false)) };
        Ok(registration::confirm(tx, &realm, &hash, random, &caller)?.map(|done| done.is_ok()))
    });
    if confirmed.await? {
        Ok(page::see_other(visit.call.parts.uri.path()))
    } else {
        Err(visit.fail(PageFault::LinkGone))
    }
}

/// Merges the registration request into the existing account.
async fn merge(visit: &Visit, token: &TokenHash, found: &Found) -> Result<Response, PageError> {
    let session = visit.view(Freshness::Linearizable, |view| visit.session(view)).await?;
    let caller = visit.call.caller(session.as_ref());
    // The account gains an email address and perhaps a certificate, either of which gives access to it.
    let is_recent = visit.view(Freshness::Local, |view| access::has_recent_login(view, &visit.call.realm.key, &caller));
    if session.is_some() && !is_recent.await? {
        return come_back::reauthenticate(visit).await;
    }
    let merged = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(registration::merge(tx, &realm, token, &caller)?.map(|done| Some(done.map(drop))))
    });
    let key = match merged.await?.ok_or_else(|| visit.fail(PageFault::Stale))? {
        Ok(()) => return Ok(page::see_other("/account?done=merged")),
        Err(MergeError::Certificate(_)) => "certificate-taken",
        Err(MergeError::Address(_)) => "confirm-not-merged",
        // The request has been decided in the meantime, or another user has signed in: the page shows the current
        // state.
        Err(_) => return Ok(page::see_other(visit.call.parts.uri.path())),
    };
    state::draw(visit, found, (StatusCode::CONFLICT, Some(visit.lang.text(key)))).await
}
