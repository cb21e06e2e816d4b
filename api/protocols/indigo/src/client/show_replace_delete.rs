//! Reads, replaces and deletes a client: `/iam/api/clients/{client}`.

use axum::Json;
use woad_http::IamError;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::clients::client;
use woad_identity::transaction_step::TransactionStep;

use super::body::SaveClientRequest;
use super::view::ClientView;
use super::{CLIENT_PATH, load_client};
use crate::operation::{IamCall, Operation, OperationTable};
use crate::path::ClientPath;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(CLIENT_PATH, "Get a client, without its secret"), show)
        .with(&Operation::put(CLIENT_PATH, "Replace a client, keeping its secret"), replace)
        .with(&Operation::delete(CLIENT_PATH, "Delete a client and revoke its tokens"), delete)
}

async fn show(call: IamCall<(), ClientPath>) -> Result<Json<ClientView>, IamError> {
    let client = call.read(|view| {
        let client = load_client(&call, &call.path.client, view, Permission::ReadClients)?;
        Ok(ClientView::from_client(&call.realm.row, client.client_id(), &client.row)?)
    });
    client.await.map(Json)
}

async fn replace(call: IamCall<SaveClientRequest, ClientPath>) -> Result<Json<ClientView>, IamError> {
    let body = call.body(Permission::ManageClients).await?;
    let result = call.transact(|tx| {
        let old = load_client(&call, &call.path.client, tx, Permission::ManageClients)?;
        let realm = call.load_realm(tx)?;
        let fields = body.clone().into_replace_patch(&old.row, &realm.row);
        let new = client::update(tx, &realm, old.client_id(), &fields, &call.caller).into_result()?;
        Ok(ClientView::from_client(&realm.row, old.client_id(), &new)?)
    });
    result.await.map(|result| Json(result.value))
}

async fn delete(call: IamCall<(), ClientPath>) -> Result<(), IamError> {
    let result = call.transact(|tx| {
        let id = load_client(&call, &call.path.client, tx, Permission::ManageClients)?.key.1;
        Ok(client::delete(tx, call.realm_id(), &id, &call.caller).into_result()?)
    });
    result.await.map(drop)
}
