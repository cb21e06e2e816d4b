//! `GET /saml/metadata/{id}` and `/saml/metadata`: what institutes and federations register.

use axum::response::{IntoResponse as _, Response};
use http::header::CONTENT_TYPE;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};

use crate::error::PageError;
use crate::shell;
use crate::visit::Visit;

/// Also of a manager that is not in use yet: it has to be registered first.
pub(crate) async fn metadata(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (remote, realm) =
        (visit.view(Freshness::Linearizable, |view| super::named(&visit, view)).await?, &visit.call.realm);
    let document = remote.and_then(|remote| remote.own_metadata(&realm.row, &shell::organisation(realm)));
    let document = document.ok_or_else(|| visit.fail(PageFault::NotFound))?;
    Ok(([(CONTENT_TYPE, "application/samlmetadata+xml")], document).into_response())
}
