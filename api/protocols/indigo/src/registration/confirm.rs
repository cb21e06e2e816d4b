//! Confirmation links in the format of INDIGO IAM's emails. They redirect to our own page, which asks for confirmation
//! and shows the registration's status.

use woad_enrolment::registration::confirm as confirm_email;
use woad_http::IamError;
use woad_identity::opaque_token::TokenHash;

use crate::operation::{IamCall, RedirectResponse};
use crate::path::TokenPath;

/// Redirects to a link's page. A malformed token leads to the page that reports an invalid link.
fn redirect_for_token(token: &str) -> RedirectResponse {
    let token = if TokenHash::from_presented(token).is_some() { token } else { "-" };
    RedirectResponse(format!("/register/confirm/{token}"))
}

pub(super) async fn show_link_page(call: IamCall<(), TokenPath>) -> Result<RedirectResponse, IamError> {
    Ok(redirect_for_token(&call.path.token))
}

pub(super) async fn show_submitted_page(_: IamCall) -> Result<RedirectResponse, IamError> {
    Ok(RedirectResponse("/register?done=sent".to_owned()))
}

/// Confirms a registration. Any holder of the token may do so, from any page.
pub(super) async fn confirm_registration(call: IamCall) -> Result<RedirectResponse, IamError> {
    let token = call.required_param("token")?;
    call.check_throttle("link", token)?;
    let random = call.services.random()?;
    if let Some(hash) = TokenHash::from_presented(token) {
        // The outcome is ignored, because the page reports whether the registration exists.
        call.transact(|tx| {
            Ok(confirm_email(tx, &call.load_realm(tx)?, &hash, random, &call.caller)?.into_inner().is_ok())
        })
        .await?;
    }
    Ok(redirect_for_token(token))
}
