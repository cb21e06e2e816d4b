//! Enables and disables a client.

use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::clients::client;
use woad_identity::transaction_step::TransactionStep;

use super::load_client;
use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::ClientPath;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let patch = Operation::patch;
    table
        .with(&patch("/iam/api/clients/{client}/enable", "Enable a client"), enable)
        .with(&patch("/iam/api/clients/{client}/disable", "Disable a client"), disable)
}

async fn set_active(call: &AuthenticatedCall, path: &ClientPath, active: bool) -> Result<EmptyResponse<200>, IamError> {
    let result = call.transact(|tx| {
        let id = load_client(call, &path.client, tx, Permission::ManageClients)?.key.1;
        client::set_active(tx, call.realm_id(), &id, active, &call.caller).into_result()?;
        Ok(())
    });
    result.await.map(|_| EmptyResponse)
}

async fn enable(call: IamCall<(), ClientPath>) -> Result<EmptyResponse<200>, IamError> {
    set_active(&call, &call.path, true).await
}

async fn disable(call: IamCall<(), ClientPath>) -> Result<EmptyResponse<200>, IamError> {
    set_active(&call, &call.path, false).await
}
