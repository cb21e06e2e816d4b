//! Revokes a client's access to a user's data.

use woad_http::page::PageErrorKind;
use woad_identity::tokens::consent;
use woad_identity::{ClientId, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;

use super::outcome::UserActionOutcome;

/// Revokes the user's consent for the client named in the form.
pub(super) async fn revoke(request: &AuthenticatedRequest, id: UserId) -> Result<UserActionOutcome, PageError> {
    let client = request.form().get("client").and_then(|id| ClientId::parse(id).ok());
    let client = client.ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let _already_removed =
        request.transact(|tx| consent::revoke(tx, request.realm(), id, &client, &request.caller)).await?;
    Ok(UserActionOutcome::Message(FlashMessage::success(request.lang().text("account-done-approval"))))
}
