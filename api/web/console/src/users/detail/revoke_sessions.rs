//! Signs a user out everywhere.

use woad_identity::UserId;
use woad_identity::authentication::session;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

use super::outcome::UserActionOutcome;
use super::run_in_transaction;

/// Revokes all of the user's sessions and tokens.
pub(super) async fn revoke_all(request: &AuthenticatedRequest, id: UserId) -> Result<UserActionOutcome, PageError> {
    let result = run_in_transaction(request, |tx, realm| {
        session::revoke_all_access(tx, &realm.key, id, &request.caller)?.into_inner();
        Ok(())
    });
    Ok(UserActionOutcome::from_result(request.lang(), None, "user-done-end-access", result.await?))
}
