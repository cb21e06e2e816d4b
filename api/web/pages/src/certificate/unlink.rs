//! `POST /account/certificates/remove`. It works on any port, as no certificate has to be presented.

use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::user::{self, CertificateIdentity, UnlinkOwnError};
use woad_ui::visitor::Visitor;

use crate::account::{Said, draw};
use crate::error::PageError;
use crate::page;

/// Unlinks one of the user's certificates. If it is not theirs, nothing happens and the response is the same.
pub(crate) async fn unlink(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return Ok(page::see_other("/account"));
    }
    let field = |name| visitor.form().get(name).unwrap_or_default();
    let identity = CertificateIdentity::from_names(field("subject"), field("issuer"));
    let identity = identity.map_err(|_| visitor.visit.fail(PageFault::BadRequest))?;
    let (realm, user, caller) = (visitor.realm(), visitor.id(), &visitor.caller);
    let gone = visitor.transact(|tx| user::unlink_own_certificate(tx, realm, user, &identity, caller)).await?;
    if gone == Err(UnlinkOwnError::LastWayIn) {
        let wrong = Some(visitor.lang().text("account-certificate-last"));
        return draw(&visitor, Said { status: StatusCode::CONFLICT, wrong, ..Said::default() }).await;
    }
    Ok(page::see_other("/account?done=unlinked"))
}
