//! Resets a user's multi-factor authentication (MFA).

use woad_identity::UserId;
use woad_identity::authentication::factor;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;

use super::outcome::UserActionOutcome;

/// Removes all of the user's second factors.
pub(super) async fn reset(request: &AuthenticatedRequest, id: UserId) -> Result<UserActionOutcome, PageError> {
    let _ignored_reset_error = request.transact(|tx| factor::reset(tx, request.realm(), id, &request.caller)).await?;
    Ok(UserActionOutcome::Message(FlashMessage::success(request.lang().text("user-done-reset-factors"))))
}
