//! `POST /account/approvals/remove`, for pages of release 0.2 that are still open. The list is now at
//! `/account/applications`.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::ClientId;
use woad_identity::tokens::consent;
use woad_ui::authenticated_request::AuthenticatedRequest;

use crate::error::PageError;
use crate::page;

/// Revokes all consent that the user gave a client, remembered or not. Also succeeds if there is nothing to revoke.
pub(crate) async fn remove(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other("/account"));
    }
    let client = request.form().get("client").and_then(|id| ClientId::parse(id).ok());
    let client = client.ok_or_else(|| request.page.fail(PageErrorKind::BadRequest))?;
    let realm = request.realm();
    let user = request.user_id();
    let _already_removed = request.transact(|tx| consent::revoke(tx, realm, user, &client, &request.caller)).await?;
    Ok(page::see_other("/account?done=approval"))
}
