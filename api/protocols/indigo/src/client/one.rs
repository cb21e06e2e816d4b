//! `/iam/api/clients/{client}`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::client;
use woad_identity::step::Step;

use super::body::ClientBody;
use super::view::ClientView;
use super::{ONE, named};
use crate::operation::{Call, Operation, Operations};

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(ONE, "Get a client, without its secret"), show)
        .with(&Operation::put(ONE, "Replace a client, keeping its secret"), replace)
        .with(&Operation::delete(ONE, "Delete a client and revoke its tokens"), delete)
}

async fn show(call: Call) -> Result<Json<ClientView>, IamError> {
    let client = call.read(|view| {
        let client = named(&call, view, Right::ReadClients)?;
        Ok(ClientView::of(&call.realm.row, &client.key.1, &client.row)?)
    });
    client.await.map(Json)
}

async fn replace(call: Call<ClientBody>) -> Result<Json<ClientView>, IamError> {
    let body = call.body(Right::ManageClients).await?;
    let done = call.transact(|tx| {
        let (old, realm) = (named(&call, tx, Right::ManageClients)?, call.realm(tx)?);
        let fields = body.clone().replacing(&old.row, &realm.row);
        let new = client::update(tx, &realm, &old.key.1, &fields, &call.caller).step()?;
        Ok(ClientView::of(&realm.row, &old.key.1, &new)?)
    });
    done.await.map(|done| Json(done.answer))
}

async fn delete(call: Call) -> Result<(), IamError> {
    let done = call.transact(|tx| {
        let id = named(&call, tx, Right::ManageClients)?.key.1;
        Ok(client::delete(tx, call.realm_id(), &id, &call.caller).step()?)
    });
    done.await.map(drop)
}
