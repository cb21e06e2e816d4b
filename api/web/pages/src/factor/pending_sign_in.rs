//! Loads this browser's pending sign-in while it waits for the user to verify or add a second factor.

use axum::response::Response;
use raft_store_core::{AbortError, Freshness, PermissionDenial, Read, StoredRecord};
use woad_http::cookie;
use woad_identity::authentication::factor::UserFactors;
use woad_identity::authentication::required_action::{self, LivePendingSignIn};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::{self, Realms};
use woad_identity::users::access_blocker::AccessBlocker;

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{login, page};

/// The sign-in page, with the notice that the sign-in has expired.
const SIGN_IN_EXPIRED_URL: &str = "/login?done=over";

/// A pending sign-in at a second-factor step, with the user's factors and return target.
pub(super) struct PendingFactorStep {
    pub(super) token: TokenHash,
    pub(super) pending: LivePendingSignIn,
    pub(super) factors: UserFactors,
    /// Whether the user must first open a link sent by email.
    pub(super) needs_email_link: bool,
    pub(super) next: Option<ReturnTarget>,
}

impl PendingFactorStep {
    /// Loads the sign-in that is waiting at this step. Otherwise, redirects the browser to the step that its sign-in is
    /// waiting at, or to a new sign-in.
    pub(super) async fn load(page_request: &mut PageRequest, step: AccessBlocker) -> Result<Self, PageError> {
        let sign_in = Self::find(page_request).await?;
        sign_in.ok_or_else(|| PageError::from_response(sign_in_expired()))?.require_step(step)
    }

    /// Loads this browser's sign-in, whichever step it is waiting at.
    pub(super) async fn find(page_request: &mut PageRequest) -> Result<Option<Self>, PageError> {
        let Some(token) = page_request.call.cookie(cookie::SIGN_IN).and_then(TokenHash::from_presented) else {
            return Ok(None);
        };
        let lookup = page_request.view(Freshness::Linearizable, |view| {
            let realm = reload_realm(page_request, view)?;
            let Ok(pending) = required_action::validate(view, &realm.key, &token)? else { return Ok(None) };
            Ok(Some(Self {
                token,
                factors: pending.factors(view)?,
                needs_email_link: required_action::needs_email_confirmation(view, &realm, &pending)?,
                // An expired return target does not invalidate the sign-in.
                next: ReturnTarget::open(view, &realm, &pending.record.return_to)?,
                pending,
            }))
        });
        let sign_in = lookup.await?;
        login::prepare_step_page(page_request, sign_in.as_ref().and_then(|sign_in| sign_in.next.as_ref()));
        Ok(sign_in)
    }

    /// Redirects the browser unless the sign-in is waiting at this step.
    pub(super) fn require_step(self, step: AccessBlocker) -> Result<Self, PageError> {
        match self.pending.required_action {
            Some(current) if current == step => Ok(self),
            Some(other) => Err(PageError::from_response(page::see_other(login::required_action_path(other)))),
            None => Err(PageError::from_response(sign_in_expired())),
        }
    }

    /// Returns the step that the sign-in is waiting at, if the user has a factor and the second-factor steps are complete.
    pub(super) fn later_step(&self) -> Option<AccessBlocker> {
        let step = self.pending.required_action?;
        let is_factor_step = matches!(step, AccessBlocker::FactorMissing | AccessBlocker::FactorNotVerified);
        (!is_factor_step && !self.factors.is_empty()).then_some(step)
    }

    /// Returns whether the submitted form's CSRF token belongs to this sign-in.
    pub(super) async fn has_valid_csrf(&self, page_request: &PageRequest) -> Result<bool, PageError> {
        page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf_for(view, &self.token)).await
    }

    /// Returns whether this sign-in's forms may redirect to a client.
    pub(super) fn redirects_to_client(&self) -> bool {
        self.next.as_ref().and_then(ReturnTarget::request).is_some_and(|request| request.redirects_to_client)
    }
}

/// Returns the redirect for a user whose sign-in has expired.
pub(super) fn sign_in_expired() -> Response {
    page::see_other(SIGN_IN_EXPIRED_URL)
}

/// Reloads the realm from `read`, because its settings may have changed since the request arrived.
pub(super) fn reload_realm(page_request: &PageRequest, read: &dyn Read) -> Result<StoredRecord<Realms>, AbortError> {
    realm::get(read, &page_request.call.realm.key)?
        .ok_or_else(|| AbortError::denied(PermissionDenial::CredentialInvalid))
}
