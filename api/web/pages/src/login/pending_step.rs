//! Loads the pending sign-in for the page of a required action.

use http::Method;
use raft_store_core::{AbortError, Freshness, View};
use woad_http::cookie;
use woad_identity::authentication::required_action::{self, LivePendingSignIn};
use woad_identity::opaque_token::TokenHash;
use woad_ui::flash::FlashMessage;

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
        prepare_step_page(page_request, lookup.as_ref().and_then(|step| step.next.as_ref()));
        Ok(lookup)
    }

    /// Returns the URL at which the user starts again, for example as another user, with the same destination.
    pub(super) fn restart_url(&self) -> String {
        // Without a parameter, the sign-in page would redirect a browser that still has a session.
        self.next.as_ref().map_or_else(|| "/login?done=restart".to_owned(), ReturnTarget::login_url)
    }
}

/// Applies the language that the client asked for, and tells a user who comes from a password link that it has worked.
pub(crate) fn prepare_step_page(page_request: &mut PageRequest, target: Option<&ReturnTarget>) {
    page_request.set_language(target.and_then(ReturnTarget::ui_locales));
    if page_request.call.parts.method == Method::GET && page_request.call.query.get("done") == Some("password") {
        page_request.notice = Some(FlashMessage::success(page_request.lang.text("login-password-set-step")));
    }
}
