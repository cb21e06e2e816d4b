//! Revokes a client's refresh tokens and access tokens.

use raft_store_core::Read;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::clients::client;
use woad_identity::transaction_step::TransactionStep;

use super::load_client;
use crate::operation::{EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::ClientPath;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let patch = Operation::patch;
    table
        .with(&patch("/iam/api/clients/{client}/revoke-refresh-tokens", "Revoke all tokens of a client"), revoke_tokens)
        .with(
            &patch("/iam/api/clients/{client}/revoke-access-tokens", "Revoke the access tokens of a client"),
            revoke_access_tokens,
        )
}

/// Revokes access tokens as well, which would otherwise outlive the refresh token that they were issued with.
async fn revoke_tokens(call: IamCall<(), ClientPath>) -> Result<EmptyResponse<200>, IamError> {
    let result = call.transact(|tx| {
        let id = load_client(&call, &call.path.client, tx, Permission::ManageClients)?.key.1;
        Ok(client::revoke_tokens(tx, call.realm_id(), &id, &call.caller).into_result()?)
    });
    result.await.map(|_| EmptyResponse)
}

async fn revoke_access_tokens(call: IamCall<(), ClientPath>) -> Result<EmptyResponse<200>, IamError> {
    // Every token issued before this request has this revision or an earlier one.
    let until = call.read(|view| Ok(view.revision())).await?;
    let result = call.transact(|tx| {
        let id = load_client(&call, &call.path.client, tx, Permission::ManageClients)?.key.1;
        Ok(client::revoke_access_tokens(tx, call.realm_id(), &id, until, &call.caller).into_result()?)
    });
    result.await.map(|_| EmptyResponse)
}
