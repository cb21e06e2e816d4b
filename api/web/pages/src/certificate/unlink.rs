//! `POST /account/certificates/remove`. It works on any port, as no certificate has to be presented.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::users::user::{self, CertificateIdentity, UnlinkOwnIdentityError};
use woad_ui::authenticated_request::AuthenticatedRequest;

use crate::account::render_certificates;
use crate::error::PageError;
use crate::page;

/// Unlinks one of the user's certificates. If it is not theirs, nothing happens and the response is the same.
pub(crate) async fn unlink(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other("/account/certificates"));
    }
    let field_value = |name| request.form().get(name).unwrap_or_default();
    let identity = CertificateIdentity::from_names(field_value("subject"), field_value("issuer"));
    let identity = identity.map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    let realm = request.realm();
    let user = request.user_id();
    let caller = &request.caller;
    let result = request.transact(|tx| user::unlink_own_certificate(tx, realm, user, &identity, caller)).await?;
    if result == Err(UnlinkOwnIdentityError::LastSignInMethod) {
        return render_certificates(&request, Some(request.lang().text("account-certificate-last"))).await;
    }
    Ok(page::see_other("/account/certificates?done=unlinked"))
}
