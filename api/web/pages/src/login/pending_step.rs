//! Loads the pending sign-in for the page of a required action.

use raft_store_core::{AbortError, Freshness, View};
use woad_http::cookie;
use woad_identity::authentication::required_action::{self, LivePendingSignIn};
use woad_identity::opaque_token::TokenHash;

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;

/// The pending sign-in in this browser that waits for a required action.
pub(super) struct PendingStep<T> {
    pub(super) token: TokenHash,
    pub(super) pending: LivePendingSignIn,
    pub(super) next: Option<ReturnTarget>,
    /// The data that the action's page needs.
    pub(super) details: T,
}

impl<T: Send> PendingStep<T> {
    /// Loads the sign-in and applies its language. `load_details` returns `None` if it does not wait for this action.
    pub(super) async fn load(
        page_request: &mut PageRequest,
        load_details: impl Fn(&View<'_>, &PageRequest, &LivePendingSignIn) -> Result<Option<T>, AbortError> + Send + Sync,
    ) -> Result<Option<Self>, PageError> {
        let presented = page_request.call.cookie(cookie::SIGN_IN).and_then(TokenHash::from_presented);
        let Some(token) = presented else { return Ok(None) };
        let lookup = page_request
            .view(Freshness::Linearizable, |view| {
                let Ok(pending) = required_action::validate(view, &page_request.call.realm.key, &token)? else {
                    return Ok(None);
                };
                let Some(details) = load_details(view, page_request, &pending)? else { return Ok(None) };
                // An expired return target does not invalidate the sign-in.
                let next_target = ReturnTarget::open(view, &page_request.call.realm, &pending.record.return_to)?;
                Ok(Some(Self { token, pending, next: next_target, details }))
            })
            .await?;
        if let Some(return_target) = lookup.as_ref().and_then(|step| step.next.as_ref()) {
            page_request.set_language(return_target.ui_locales());
        }
        Ok(lookup)
    }
}
