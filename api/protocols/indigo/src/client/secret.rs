//! Rotation of a client's credentials. Each new credential is shown only once.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::clients::client::{self, ClientSecret, RevocationScope, registration};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::transaction_step::TransactionStep;

use super::load_client;
use super::view::ClientView;
use crate::operation::{CreatedResponse, IamCall, Operation, OperationTable};
use crate::path::ClientPath;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let token = Operation::post("/iam/api/clients/{client}/rat", "Issue a new registration access token for a client");
    let reset = "Reset a client: revoke its secret, registration access token and all tokens, enable it, and return \
         its new secret";
    table
        .with(&Operation::post("/iam/api/clients/{client}/secret", "Generate a new secret for a client"), rotate_secret)
        .with(&token, rotate_registration_token)
        .with(&Operation::patch("/iam/api/clients/{client}/reset-client", reset), reset_credentials)
}

async fn rotate_secret(call: IamCall<(), ClientPath>) -> Result<CreatedResponse<ClientView>, IamError> {
    let secret = ClientSecret::from_random(&call.services.random()?);
    let result = call.transact(|tx| {
        let id = load_client(&call, &call.path.client, tx, Permission::ManageClients)?.key.1;
        let revocation = RevocationScope::SecretOnly;
        let client =
            client::rotate_secret(tx, call.realm_id(), &id, &secret, revocation, &call.caller).into_result()?;
        Ok(ClientView::from_client(&call.realm.row, &id, &client)?.with_secret(&secret))
    });
    result.await.map(|result| CreatedResponse(result.value))
}

async fn rotate_registration_token(call: IamCall<(), ClientPath>) -> Result<CreatedResponse<ClientView>, IamError> {
    let token = OpaqueToken::from_random(&call.services.random()?);
    let result = call.transact(|tx| {
        let id = load_client(&call, &call.path.client, tx, Permission::ManageClients)?.key.1;
        let client = registration::set_token(tx, call.realm_id(), &id, Some(&token), &call.caller).into_result()?;
        Ok(ClientView::from_client(&call.realm.row, &id, &client)?.with_token(&token))
    });
    result.await.map(|result| CreatedResponse(result.value))
}

/// Resets a client's credentials and returns the new secret, or an empty string for a client that uses no secret.
async fn reset_credentials(call: IamCall<(), ClientPath>) -> Result<Json<String>, IamError> {
    let secret = ClientSecret::from_random(&call.services.random()?);
    let result = call.transact(|tx| {
        let id = load_client(&call, &call.path.client, tx, Permission::ManageClients)?.key.1;
        let reset = client::reset_credentials(tx, call.realm_id(), &id, &secret, &call.caller)?;
        Ok(reset.into_inner().map_err(IamError::from)?)
    });
    let with_secret = result.await?.value;
    Ok(Json(if with_secret { secret.reveal().to_owned() } else { String::new() }))
}
