//! `/identity-managers/{id}/change`: edits an identity source's settings.

use axum::response::Response;
use raft_store_core::Revision;
use woad_http::page::{PageCall, UploadCall};
use woad_http::{Services, WithPath};
use woad_identity_sources::SourceChange;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

use super::form::{REVISION, SourceFormErrors, SourceFormView};
use super::load_source;
use crate::path::IdPath;

pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    SourceFormView::from_source(&request, load_source(&request, &path).await?.1)
        .render(&request, SourceFormErrors::default())
        .await
}

pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<UploadCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    let (id, source) = load_source(&request, &path).await?;
    let form_view = SourceFormView::from_source(&request, source);
    let form = request.form();
    if request.is_redisplay() {
        return form_view.render(&request, SourceFormErrors::default()).await;
    }
    let base_revision = Revision(form.get(REVISION).and_then(|text| text.parse().ok()).unwrap_or_default());
    let change =
        SourceChange { preset: None, values: form_view.initial.changes(form), if_revision: Some(base_revision) };
    form_view.save(&request, &id, &change).await
}
