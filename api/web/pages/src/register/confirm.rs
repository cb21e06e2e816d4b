//! `/register/confirm/{token}`: the emailed link with which applicants verify their email address. Afterwards, the same
//! page shows the status of their registration request, and asks applicants who may already be members whether they
//! are.
//!
//! Opening the link changes nothing, because programs such as email filters open links before users do.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, StoredRecord, TxDecision};
use woad_enrolment::registration::{self, MergeRegistrationError};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::access;
use woad_identity::authentication::one_time_link;
use woad_identity::lifecycle::registration::{RegistrationRequests, RequestStatus};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm;
use woad_ui::login_redirect;

use super::status;
use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::path::TokenPath;
use crate::{emailed_link, language, page};

/// The field of the button with which an existing member claims the registration request.
const CLAIM_FIELD: &str = "mine";

/// A registration request, and what its link still allows.
pub(super) struct LinkedRegistration {
    pub(super) request: StoredRecord<RegistrationRequests>,
    pub(super) status: RequestStatus,
    /// Whether the link also allows setting the first password.
    pub(super) sets_password: bool,
}

async fn load_registration(
    visit: &PageRequest,
    path: &TokenPath,
) -> Result<(TokenHash, LinkedRegistration), PageError> {
    let hash = emailed_link::token_hash(visit, path)?;
    let realm = &visit.call.realm.key;
    let linked = visit.view(Freshness::Linearizable, |view| {
        let Some(request) = registration::find_by_link(view, realm, &hash)? else { return Ok(None) };
        let sets_password = one_time_link::validate(view, realm, &hash)?.is_ok();
        Ok(Some(LinkedRegistration { status: request.row.status()?, request, sets_password }))
    });
    linked.await?.map(|linked| (hash, linked)).ok_or_else(|| visit.fail(PageErrorKind::InvalidLink))
}

/// Handles `GET /register/confirm/{token}`.
pub(crate) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    if let Some(switched) = language::handle_switch(&call) {
        return Ok(switched);
    }
    let visit = PageRequest::new(services, call);
    let (_, linked) = load_registration(&visit, &path).await?;
    status::render(&visit, &linked, StatusCode::OK, None).await
}

/// Handles `POST /register/confirm/{token}`. It is idempotent.
pub(crate) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    let visit = PageRequest::new(services, call);
    let (hash, linked) = load_registration(&visit, &path).await?;
    if !visit.view(Freshness::Local, |view| visit.call.has_valid_csrf(view)).await? {
        let error = Some(visit.lang.text("register-expired"));
        return status::render(&visit, &linked, StatusCode::FORBIDDEN, error).await;
    }
    if visit.call.form.has(CLAIM_FIELD) {
        return merge(&visit, &hash, &linked).await;
    }
    let random = visit.random()?;
    let caller = visit.call.caller(None);
    let confirmed = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(false)) };
        Ok(registration::confirm(tx, &realm, &hash, random, &caller)?.map(|result| result.is_ok()))
    });
    if confirmed.await? {
        Ok(page::see_other(visit.call.parts.uri.path()))
    } else {
        Err(visit.fail(PageErrorKind::InvalidLink))
    }
}

/// Merges the registration request into the existing account.
async fn merge(visit: &PageRequest, token: &TokenHash, linked: &LinkedRegistration) -> Result<Response, PageError> {
    let session = visit.view(Freshness::Linearizable, |view| visit.session(view)).await?;
    let caller = visit.call.caller(session.as_ref());
    // The account gains an email address and perhaps a certificate, either of which gives access to it.
    let is_recent = visit.view(Freshness::Local, |view| access::has_recent_login(view, &visit.call.realm.key, &caller));
    if session.is_some() && !is_recent.await? {
        return login_redirect::reauthenticate(visit).await;
    }
    let merged = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(registration::merge(tx, &realm, token, &caller)?.map(|result| Some(result.map(drop))))
    });
    let key = match merged.await?.ok_or_else(|| visit.fail(PageErrorKind::Stale))? {
        Ok(()) => return Ok(page::see_other("/account?done=merged")),
        Err(MergeRegistrationError::Certificate(_)) => "certificate-taken",
        Err(MergeRegistrationError::Email(_)) => "confirm-not-merged",
        // The request has been decided in the meantime, or another user has signed in: the page shows the current
        // state.
        Err(_) => return Ok(page::see_other(visit.call.parts.uri.path())),
    };
    status::render(visit, linked, StatusCode::CONFLICT, Some(visit.lang.text(key))).await
}
