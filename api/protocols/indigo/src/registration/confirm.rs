//! The mailed link as INDIGO IAM's mails have it. Our own page, to which it leads, asks and says how far the registration is.

use woad_enrolment::registration::confirm as prove;
use woad_http::IamError;
use woad_identity::opaque::TokenHash;

use crate::operation::{Call, SeeOther};

/// The page of a link; what can't be one leads to the page that says so.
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

/// Whoever holds the secret may confirm, from whichever page.
pub(super) async fn confirm(call: Call) -> Result<SeeOther, IamError> {
    let token = call.required("token")?;
    call.guard("link", token)?;
    let random = call.services.random()?;
    if let Some(hash) = TokenHash::of_presented(token) {
        // The page says whether there is such a registration.
        call.transact(|tx| Ok(prove(tx, &call.realm(tx)?, &hash, random, &call.caller)?.into_inner().is_ok())).await?;
    }
    Ok(page(token))
}
