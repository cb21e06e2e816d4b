//! `/register/confirm/{token}`: the emailed link with which applicants verify their email address. Afterwards, the same
//! page shows the status of their registration request, and asks applicants who may be members whether they
//! already have an account.
//!
//! Opening the link changes nothing, because programs such as email filters open links before users do.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Freshness, StoredRecord, TxDecision};
use woad_enrolment::registration::{self, MergeRegistrationError};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::access;
use woad_identity::authentication::password_reset_link;
use woad_identity::lifecycle::registration::{RegistrationRequests, RequestStatus};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm;
use woad_ui::login_redirect;

use super::status;
use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::path::TokenPath;
use crate::{emailed_link, language_switcher, page, saved_target};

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
    page_request: &PageRequest,
    path: &TokenPath,
) -> Result<(TokenHash, LinkedRegistration), PageError> {
    let hash = emailed_link::token_hash(page_request, path)?;
    let realm = &page_request.call.realm.key;
    let linked = page_request.view(Freshness::Linearizable, |view| {
        let Some(request) = registration::find_by_link(view, realm, &hash)? else { return Ok(None) };
        let sets_password = password_reset_link::validate(view, realm, &hash)?.is_ok();
        Ok(Some(LinkedRegistration { status: request.row.status()?, request, sets_password }))
    });
    linked.await?.map(|linked| (hash, linked)).ok_or_else(|| page_request.fail(PageErrorKind::InvalidLink))
}

/// Handles `GET /register/confirm/{token}`.
pub(crate) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    saved_target::apply_language(&mut page_request).await?;
    let (_, linked) = load_registration(&page_request, &path).await?;
    status::render(&page_request, &linked, StatusCode::OK, None).await
}

/// Handles `POST /register/confirm/{token}`. It is idempotent.
pub(crate) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, TokenPath>,
) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    saved_target::apply_language(&mut page_request).await?;
    let (hash, linked) = load_registration(&page_request, &path).await?;
    if !page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf(view)).await? {
        let error = Some(page_request.lang.text("register-expired"));
        return status::render(&page_request, &linked, StatusCode::FORBIDDEN, error).await;
    }
    if page_request.call.form.has(CLAIM_FIELD) {
        return merge(&page_request, &hash, &linked).await;
    }
    let random = page_request.random()?;
    let caller = page_request.call.caller(None);
    let confirmed = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(false)) };
        Ok(registration::confirm(tx, &realm, &hash, random, &caller)?.map(|result| result.is_ok()))
    });
    if confirmed.await? {
        Ok(page::see_other(page_request.call.parts.uri.path()))
    } else {
        Err(page_request.fail(PageErrorKind::InvalidLink))
    }
}

/// Merges the registration request into the existing account.
async fn merge(
    page_request: &PageRequest,
    token: &TokenHash,
    linked: &LinkedRegistration,
) -> Result<Response, PageError> {
    let session = page_request.view(Freshness::Linearizable, |view| page_request.session(view)).await?;
    let caller = page_request.call.caller(session.as_ref());
    // The account gains an email address and perhaps a certificate, either of which gives access to it.
    let is_recent = page_request
        .view(Freshness::Local, |view| access::has_recent_login(view, &page_request.call.realm.key, &caller));
    if session.is_some() && !is_recent.await? {
        return login_redirect::reauthenticate(page_request).await;
    }
    if let Some(session) = &session {
        login_redirect::ask_for_skipped_factor(page_request, session).await?;
    }
    let merged = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(registration::merge(tx, &realm, token, &caller)?.map(|result| Some(result.map(drop))))
    });
    let key = match merged.await?.ok_or_else(|| page_request.fail(PageErrorKind::Stale))? {
        Ok(()) => return Ok(page::see_other("/account?done=merged")),
        Err(MergeRegistrationError::Certificate(_)) => "certificate-taken",
        Err(MergeRegistrationError::Email(_)) => "confirm-not-merged",
        // The request has been decided in the meantime, or another user has signed in: the page shows the current
        // state.
        Err(_) => return Ok(page::see_other(page_request.call.parts.uri.path())),
    };
    status::render(page_request, linked, StatusCode::CONFLICT, Some(page_request.lang.text(key))).await
}
