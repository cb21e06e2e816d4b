//! `GET /saml/metadata/{id}` and `GET /saml/metadata`: the service provider metadata that IdPs and federations
//! register.

use axum::response::{IntoResponse as _, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};

use crate::error::PageError;
use crate::shell;
use crate::visit::Visit;

/// Serves the metadata, even for an identity source that is not enabled yet, since it has to be registered first.
pub(crate) async fn metadata(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (remote, realm) =
        (visit.view(Freshness::Linearizable, |view| super::named(&visit, view)).await?, &visit.call.realm);
    let document = remote.and_then(|remote| remote.own_metadata(&realm.row, &shell::organisation(realm)));
    let document = document.ok_or_else(|| visit.fail(PageFault::NotFound))?;
    Ok(([(CONTENT_TYPE, "application/samlmetadata+xml")], document).into_response())
}
