//! Deletes an identity source.

use axum::response::Response;
use woad_identity::SourceId;
use woad_identity::access::Permission;
use woad_identity::references::ReferenceTarget;
use woad_identity_sources::{SourceChangeError, SourceView};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;

use super::confirm::confirm;
use super::{LIST_PATH, href};
use crate::references::DeletionNotice;

/// Deletes the source after confirmation, unless it still has users or is in use.
pub(super) async fn delete(
    request: &AuthenticatedRequest,
    id: &SourceId,
    source: &SourceView,
) -> Result<Response, PageError> {
    let lang = request.lang();
    if !request.has_confirmed(id.as_str()) {
        let notice =
            DeletionNotice::read(request, Permission::ReadRealm, &[ReferenceTarget::IdentitySource(id.to_string())])
                .await?;
        if let Some(message) = notice.error {
            return request.redirect_with_outcome(&href(id.as_str()), FlashMessage::failure(message)).await;
        }
        let texts = [
            lang.with("source-delete-title", "name", source.name.as_str()),
            [lang.text("source-delete-text")].into_iter().chain(notice.cascade).collect::<Vec<_>>().join(" "),
            lang.text("source-delete"),
        ];
        return confirm(request, source, texts, id.as_str()).await;
    }
    let result = request.transact(|tx| woad_identity_sources::delete(tx, request.realm(), id, &request.caller)).await?;
    if let Err(error) = result {
        let message = match error {
            SourceChangeError::HasUsers => lang.text("source-has-users"),
            other => lang.with("denied-because", "reason", other.to_string()),
        };
        return request.redirect_with_outcome(&href(id.as_str()), FlashMessage::failure(message)).await;
    }
    let outcome = FlashMessage::success(lang.with("source-deleted", "name", source.name.as_str()));
    request.redirect_with_outcome(LIST_PATH, outcome).await
}
