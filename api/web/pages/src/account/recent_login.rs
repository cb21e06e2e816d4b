//! The recent sign-in requirement. Actions that give permanent access to an account need more than a browser left open:
//! the owner must have signed in recently, without skipping their second factor.

use raft_store_core::Read as _;
use woad_identity::access::{self, FormStage};
use woad_ui::authenticated_request::AuthenticatedRequest;

use crate::error::PageError;
use crate::login_redirect;

/// Sends a user who has not signed in recently to sign in again and return. For filling in the form, they get the same
/// amount of time again.
pub(super) async fn require(request: &AuthenticatedRequest) -> Result<(), PageError> {
    let now = request.read(|view| Ok(view.now())).await?;
    let stage = if request.form().parameters().is_empty() { FormStage::Showing } else { FormStage::Submitting };
    if access::can_add_credential(&request.session, now, stage) {
        return login_redirect::ask_for_skipped_factor(&request.page, &request.session).await;
    }
    Err(PageError::from_response(login_redirect::reauthenticate(&request.page).await?))
}
