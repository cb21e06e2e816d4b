//! Confirmation links in the format of INDIGO IAM's emails. They redirect to our own page, which asks for confirmation
//! and shows the registration's status.

use woad_enrolment::registration::confirm as prove;
use woad_http::IamError;
use woad_identity::opaque::TokenHash;

use crate::operation::{Call, SeeOther};

/// Redirects to a link's page. A malformed token leads to the page that reports an invalid link.
fn page(token: &str) -> SeeOther {
    let token = if TokenHash::of_presented(token).is_some() { token } else { "-" };
    SeeOther(format!("/register/confirm/{token}"))
}

pub(super) async fn show(call: Call) -> Result<SeeOther, IamError> {
    Ok(page(call.parameter(0)))
}

pub(super) async fn submitted(_: Call) -> Result<SeeOther, IamError> {
    Ok(SeeOther("/register?done=sent".to_owned()))
}

/// Confirms a registration. Any holder of the token may do so, from any page.
pub(super) async fn confirm(call: Call) -> Result<SeeOther, IamError> {
    let token = call.required("token")?;
    call.guard("link", token)?;
    let random = call.services.random()?;
    if let Some(hash) = TokenHash::of_presented(token) {
        // The outcome is ignored, because the page reports whether the registration exists.
        call.transact(|tx| Ok(prove(tx, &call.realm(tx)?, &hash, random, &call.caller)?.into_inner().is_ok())).await?;
    }
    Ok(page(token))
}
