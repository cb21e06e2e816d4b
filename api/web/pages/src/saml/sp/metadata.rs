//! `GET /saml/metadata/{id}` and `GET /saml/metadata`: the service provider metadata that IdPs and federations
//! register.

use axum::response::{IntoResponse as _, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::{Freshness, View};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Services, WithPath};

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::path::SourcePath;

/// Handles `GET /saml/metadata/{id}`.
pub(crate) async fn metadata(
    services: Services,
    WithPath(call, path): WithPath<PageCall, SourcePath>,
) -> Result<Response, PageError> {
    serve(&PageRequest::new(services, call), Some(&path)).await
}

/// Handles `GET /saml/metadata`: the metadata of the oldest SAML identity source.
pub(crate) async fn default_metadata(services: Services, call: PageCall) -> Result<Response, PageError> {
    serve(&PageRequest::new(services, call), None).await
}

/// Serves the metadata, even for an identity source that is not enabled yet, since it has to be registered first.
async fn serve(page_request: &PageRequest, path: Option<&SourcePath>) -> Result<Response, PageError> {
    let render = |view: &View<'_>| match super::find_source(page_request, path, view)? {
        Some(connector) => connector.render_sp_metadata(view, &page_request.call.realm),
        None => Ok(None),
    };
    let document = page_request.view(Freshness::Linearizable, render).await?;
    let document = document.ok_or_else(|| page_request.fail(PageErrorKind::NotFound))?;
    Ok(([(CONTENT_TYPE, "application/samlmetadata+xml")], document).into_response())
}
