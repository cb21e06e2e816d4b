//! Starts a directory sync or its dry run, and approves the suspensions for which a sync is waiting.

use axum::response::Response;
use woad_identity::SourceId;
use woad_identity_sources::{SourceView, sync_runs};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;

use super::confirm::confirm;
use super::href;

/// Whether a sync applies its changes or only reports them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SyncMode {
    Apply,
    DryRun,
}

/// Requests a sync, which runs in the background.
pub(super) async fn request_sync(
    request: &AuthenticatedRequest,
    id: &SourceId,
    mode: SyncMode,
    approved_suspensions: u64,
) -> Result<Response, PageError> {
    let dry_run = mode == SyncMode::DryRun;
    let requested = request
        .transact(|tx| sync_runs::request_sync(tx, request.realm(), id, dry_run, approved_suspensions, &request.caller))
        .await?;
    let outcome = if requested.is_ok() {
        FlashMessage::success(request.lang().text("source-reading"))
    } else {
        FlashMessage::failure(request.lang().text("source-off"))
    };
    request.redirect_with_outcome(&href(id.as_str()), outcome).await
}

/// Asks the caller to confirm the number of pending suspensions, and then requests a sync that may suspend that many.
pub(super) async fn approve_suspensions(
    request: &AuthenticatedRequest,
    id: &SourceId,
    source: &SourceView,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let waiting = source.sync.as_ref().map_or(0, |sync| sync.pending_suspensions);
    if request.has_confirmed(&waiting.to_string()) {
        return request_sync(request, id, SyncMode::Apply, waiting).await;
    }
    let texts =
        [lang.with("source-agree-title", "count", waiting), lang.text("source-agree-text"), lang.text("source-agree")];
    confirm(request, source, texts, &waiting.to_string()).await
}
