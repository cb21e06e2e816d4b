//! Rotation of a client's credentials. Each new credential is shown only once.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::client::{self, ClientSecret, SecretEnds, registration};
use woad_identity::opaque::OpaqueToken;
use woad_identity::step::Step;

use super::named;
use super::view::ClientView;
use crate::operation::{Call, Made, Operation, Operations};

pub(super) fn operations(all: Operations) -> Operations {
    let token = Operation::post("/iam/api/clients/{client}/rat", "Issue a new registration access token for a client");
    let reset =
        "Reset a client: revoke its secret, registration access token and all tokens, enable it, and return \
         its new secret";
    all.with(&Operation::post("/iam/api/clients/{client}/secret", "Generate a new secret for a client"), renew)
        .with(&token, renew_token)
        .with(&Operation::patch("/iam/api/clients/{client}/reset-client", reset), start_afresh)
}

async fn renew(call: Call) -> Result<Made<ClientView>, IamError> {
    let secret = ClientSecret::from_random(&call.services.random()?);
    let done = call.transact(|tx| {
        let id = named(&call, tx, Right::ManageClients)?.key.1;
        let ends = SecretEnds::Secret;
        let client = client::rotate_secret(tx, call.realm_id(), &id, &secret, ends, &call.caller).step()?;
        Ok(ClientView::of(&call.realm.row, &id, &client)?.with_secret(&secret))
    });
    done.await.map(|done| Made(done.answer))
}

async fn renew_token(call: Call) -> Result<Made<ClientView>, IamError> {
    let token = OpaqueToken::from_random(&call.services.random()?);
    let done = call.transact(|tx| {
        let id = named(&call, tx, Right::ManageClients)?.key.1;
        let client = registration::set_token(tx, call.realm_id(), &id, Some(&token), &call.caller).step()?;
        Ok(ClientView::of(&call.realm.row, &id, &client)?.with_token(&token))
    });
    done.await.map(|done| Made(done.answer))
}

/// Resets a client's credentials and returns the new secret, or an empty string for a client that uses no secret.
async fn start_afresh(call: Call) -> Result<Json<String>, IamError> {
    let secret = ClientSecret::from_random(&call.services.random()?);
    let done = call.transact(|tx| {
        let id = named(&call, tx, Right::ManageClients)?.key.1;
        let afresh = client::start_afresh(tx, call.realm_id(), &id, &secret, &call.caller)?;
        Ok(afresh.into_inner().map_err(IamError::from)?)
    });
    let with_secret = done.await?.answer;
    Ok(Json(if with_secret { secret.reveal().to_owned() } else { String::new() }))
}
