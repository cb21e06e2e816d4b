//! Starts and stops the view of a user's own pages.

use axum::response::Response;
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};
use woad_identity::UserId;
use woad_identity::authentication::session::user_view;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::page;

use crate::path::IdPath;

/// Handles `POST /people/{id}/view`.
pub(super) async fn start(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let id = UserId::parse(&path.id).map_err(|_| request.page.fail(PageErrorKind::NotFound))?;
    let started = request.transact(|tx| user_view::start(tx, request.realm(), id, &request.caller)).await?;
    started.map_err(|_| request.page.fail(PageErrorKind::NotFound))?;
    request.page.services.metrics.extensions.record_user_view(request.realm().as_str());
    Ok(page::see_other("/home"))
}

/// Handles the button on the banner.
pub(super) async fn stop(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let stopped = request.transact(|tx| user_view::stop(tx, request.realm(), &request.caller)).await?;
    Ok(page::see_other(&stopped.map_or_else(|_| "/home".to_owned(), |id| format!("/people/{id}"))))
}
