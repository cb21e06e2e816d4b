//! Handlers for a client's logo.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use woad_admin_api::EmptyBody;
use woad_admin_api::client::SetLogoRequest;
use woad_http::Problem;
use woad_identity::ClientId;
use woad_identity::clients::client;
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::{AdminCall, bad_request, client_not_found};
use crate::path::ClientPath;

/// Handles `PUT /v1/realms/{realm}/clients/{client}/logo`.
pub(crate) async fn set(call: AdminCall<SetLogoRequest, ClientPath>) -> Result<(), Problem> {
    let realm = call.realm_id()?;
    let id = ClientId::parse(&call.path.client).map_err(|_| client_not_found())?;
    // The `base64` command wraps its output.
    let encoded: String = call.body.logo_png.split_whitespace().collect();
    let png = BASE64_STANDARD.decode(encoded).map_err(|_| bad_request("logo_png must be in Base64"))?;
    call.transact(|tx| Ok(client::set_logo(tx, &realm, &id, Some(&png), &call.caller).into_result()?)).await.map(drop)
}

/// Handles `DELETE /v1/realms/{realm}/clients/{client}/logo`.
pub(crate) async fn remove(call: AdminCall<EmptyBody, ClientPath>) -> Result<(), Problem> {
    let realm = call.realm_id()?;
    let id = ClientId::parse(&call.path.client).map_err(|_| client_not_found())?;
    call.transact(|tx| Ok(client::set_logo(tx, &realm, &id, None, &call.caller).into_result()?)).await.map(drop)
}
