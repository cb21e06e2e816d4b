//! Previews how an identity source maps a user.

use axum::response::Response;
use woad_connectors::mapping_preview;
use woad_identity::SourceId;
use woad_identity_sources::{SourceChange, SourceView};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

use super::request_context;
use super::show::{ActionOutput, render};

/// Shows the source's page with a preview for the user name or the claims in the form.
pub(super) async fn show(
    request: &AuthenticatedRequest,
    id: &SourceId,
    source: SourceView,
) -> Result<Response, PageError> {
    let form = request.form();
    let user = form.get("person").or_else(|| form.get("lines-claims")).unwrap_or_default().to_owned();
    let result =
        mapping_preview::preview(&request_context(request), request.realm(), id, &SourceChange::default(), &user)
            .await
            .map_err(|error| request.page.store_error(error))?;
    let preview = Some(result.map_err(|error| error.to_string()));
    render(request, source, ActionOutput { user, preview, ..ActionOutput::default() }).await
}
