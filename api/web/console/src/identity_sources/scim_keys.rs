//! Adds and removes the keys with which an identity source provisions users through SCIM.

use axum::response::Response;
use woad_identity::SourceId;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity_sources::{SourceView, scim_keys};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;

use super::confirm::{KEY, confirm};
use super::show::{ActionOutput, render};
use super::{href, load_source};
use crate::path::IdPath;

/// Generates a key, and shows it once.
pub(super) async fn add(request: &AuthenticatedRequest, id: &SourceId, path: &IdPath) -> Result<Response, PageError> {
    let key = OpaqueToken::from_random(&request.page.random()?);
    if request.transact(|tx| scim_keys::add(tx, request.realm(), id, &key, 0, &request.caller)).await?.is_ok() {
        let action_result = ActionOutput { key: Some(key.reveal().to_owned()), ..ActionOutput::default() };
        return render(request, load_source(request, path).await?.1, action_result).await;
    }
    let outcome = FlashMessage::failure(request.lang().text("source-key-not-created"));
    request.redirect_with_outcome(&href(id.as_str()), outcome).await
}

/// Removes the key named in the form, after confirmation.
pub(super) async fn remove(
    request: &AuthenticatedRequest,
    id: &SourceId,
    source: &SourceView,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let key = request.form().get(KEY).unwrap_or_default();
    if !request.has_confirmed(key) {
        let texts = [
            lang.with("source-key-remove-title", "key", key),
            lang.text("source-key-remove-text"),
            lang.text("source-key-remove"),
        ];
        return confirm(request, source, texts, key).await;
    }
    // Removing a key that no longer exists counts as success.
    let _ = request.transact(|tx| scim_keys::remove(tx, request.realm(), id, key, &request.caller)).await?;
    request.redirect_with_outcome(&href(id.as_str()), FlashMessage::success(lang.text("source-key-removed"))).await
}
