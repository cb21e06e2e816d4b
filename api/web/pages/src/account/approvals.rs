//! `POST /account/approvals/remove`, for pages of release 0.2 that are still open. The list is now at
//! `/account/applications`.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::ClientId;
use woad_identity::consent;
use woad_ui::visitor::Visitor;

use crate::error::PageError;
use crate::page;

/// Revokes all consent that the user gave a client, remembered or not. Also succeeds if there is nothing to revoke.
pub(crate) async fn remove(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return Ok(page::see_other("/account"));
    }
    let client = visitor.form().get("client").and_then(|id| ClientId::parse(id).ok());
    let client = client.ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
    let (realm, user) = (visitor.realm(), visitor.id());
    let _already_gone = visitor.transact(|tx| consent::remove(tx, realm, user, &client, &visitor.caller)).await?;
    Ok(page::see_other("/account?done=approval"))
}
