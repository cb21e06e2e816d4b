//! Accepting an invitation as the signed-in user.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::TxDecision;
use woad_enrolment::invitation::{self, AcceptOutcome};
use woad_http::page::PageErrorKind;
use woad_identity::authentication::session::LiveSession;
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm;

use crate::error::PageError;
use crate::html::plain;
use crate::message::{self, PageMessage};
use crate::page;
use crate::page_request::PageRequest;

/// The page that confirms that a member has joined.
pub(super) const JOINED_URL: &str = "/account/groups?done=joined";

/// Explains that an invitation link cannot add this member to its groups.
pub(super) async fn render_not_permitted(page_request: &PageRequest) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let denial = PageMessage {
        title: lang.text("invitation-link-denied-title"),
        text: vec![plain(&lang.text("invitation-link-denied"))],
        next: Some(("/account/groups".to_owned(), lang.text("tree-title"))),
    };
    message::render(page_request, StatusCode::FORBIDDEN, denial).await
}

pub(super) async fn accept(
    page_request: &PageRequest,
    token: &TokenHash,
    session: &LiveSession,
) -> Result<Response, PageError> {
    let random = page_request.random()?;
    let caller = page_request.call.caller(Some(session));
    let accepted = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(invitation::accept(tx, &realm, token, random, &caller)?.map(Result::ok))
    });
    match accepted.await? {
        Some(AcceptOutcome::Joined) => Ok(page::see_other(JOINED_URL)),
        Some(AcceptOutcome::NotPermitted) => render_not_permitted(page_request).await,
        // The same page now says that a decision is pending.
        Some(AcceptOutcome::ApprovalRequested | AcceptOutcome::ClaimedByOther) => {
            Ok(page::see_other(page_request.call.parts.uri.path()))
        }
        None => Err(page_request.fail(PageErrorKind::InvalidLink)),
    }
}
