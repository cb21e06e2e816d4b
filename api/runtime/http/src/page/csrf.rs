//! Protection against cross-site request forgery (CSRF): checks the token and the origin of a posted form.

use raft_store_core::{AbortError, Freshness, Read};
use woad_identity::authentication::csrf;
use woad_identity::opaque_token::TokenHash;

use super::{CSRF_FIELD, PageCall, PageErrorKind, origin, render_error_page};
use crate::cookie;
use crate::incoming::{IncomingRequest, Rejection};
use crate::route::{RequirementKind, RouteRequirement};
use crate::services::Services;

impl PageCall {
    /// Returns the token hash that a form's CSRF proof is bound to: the session token or, before sign-in, the token in
    /// the pre-login cookie. If the browser has neither, the page must first set [`cookie::PRE_LOGIN`] to a fresh
    /// token.
    #[must_use]
    pub fn csrf_binding(&self) -> Option<TokenHash> {
        self.presented_session.or_else(|| self.cookie(cookie::PRE_LOGIN).and_then(TokenHash::from_presented))
    }

    /// Returns whether the posted form was shown to this browser by one of our own pages.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_valid_csrf(&self, read: &dyn Read) -> Result<bool, AbortError> {
        self.csrf_binding().map_or(Ok(false), |browser| self.has_valid_csrf_for(read, &browser))
    }

    /// Returns whether the browser's headers confirm that one of this realm's pages sent the form. Only
    /// [`has_valid_csrf`](Self::has_valid_csrf) confirms that it was shown to this particular session.
    #[must_use]
    pub fn is_same_origin(&self) -> bool {
        origin::is_same_origin(&self.parts.headers, &self.realm.row)
    }

    /// Returns whether one of our own pages showed the posted form to the holder of this token.
    ///
    /// # Errors
    /// When storage fails.
    pub fn has_valid_csrf_for(&self, read: &dyn Read, token: &TokenHash) -> Result<bool, AbortError> {
        let Some(proof) = self.form.get(CSRF_FIELD) else { return Ok(false) };
        Ok(origin::may_be_same_origin(&self.parts.headers, &self.realm.row)
            && csrf::verify_token(read, &self.realm.key, token, proof)?)
    }
}

/// A form that one of our own pages showed to this browser. Any other form is rejected with 403.
pub struct CsrfCheckedCall(pub PageCall);

impl<S: AsRef<Services> + Sync> RouteRequirement<S> for CsrfCheckedCall {
    const KIND: RequirementKind = RequirementKind::CsrfCheckedForm;

    async fn admit(state: &S, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let services = state.as_ref();
        let call = PageCall::from_incoming(services, incoming).await?;
        let request = call.context.store_request();
        let verified = services.store.view(&request, Freshness::Local, |view| call.has_valid_csrf(view)).await;
        match verified {
            Ok(verified) if verified.value => call.confirm_session(services).await.map(Self),
            Ok(_) => {
                Err(render_error_page(services.page_renderer.as_ref(), &call.error_page(PageErrorKind::CsrfFailure))
                    .into())
            }
            Err(error) => {
                let page = call.error_page(PageErrorKind::Unavailable).with_store_error(error);
                Err(render_error_page(services.page_renderer.as_ref(), &page).into())
            }
        }
    }
}
