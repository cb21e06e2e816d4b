//! Enables and disables a client, and revokes its tokens.

use raft_store_core::Read;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::client;
use woad_identity::step::Step;

use super::named;
use crate::operation::{Call, Empty, Operation, Operations};

pub(super) fn operations(all: Operations) -> Operations {
    let patch = Operation::patch;
    all.with(&patch("/iam/api/clients/{client}/enable", "Enable a client"), enable)
        .with(&patch("/iam/api/clients/{client}/disable", "Disable a client"), disable)
        .with(&patch("/iam/api/clients/{client}/revoke-refresh-tokens", "Revoke all tokens of a client"), end_tokens)
        .with(
            &patch("/iam/api/clients/{client}/revoke-access-tokens", "Revoke the access tokens of a client"),
            end_access_tokens,
        )
}

async fn set_active(call: &Call, active: bool) -> Result<Empty<200>, IamError> {
    let done = call.transact(|tx| {
        let id = named(call, tx, Right::ManageClients)?.key.1;
        client::set_active(tx, call.realm_id(), &id, active, &call.caller).step()?;
        Ok(())
    });
    done.await.map(|_| Empty)
}

async fn enable(call: Call) -> Result<Empty<200>, IamError> {
    set_active(&call, true).await
}

async fn disable(call: Call) -> Result<Empty<200>, IamError> {
    set_active(&call, false).await
}

/// Revokes access tokens as well, which would otherwise outlive the refresh token that they were issued with.
async fn end_tokens(call: Call) -> Result<Empty<200>, IamError> {
    let done = call.transact(|tx| {
        let id = named(&call, tx, Right::ManageClients)?.key.1;
        Ok(client::end_tokens(tx, call.realm_id(), &id, &call.caller).step()?)
    });
    done.await.map(|_| Empty)
}

async fn end_access_tokens(call: Call) -> Result<Empty<200>, IamError> {
    // Every token issued before this request has this revision or an earlier one.
    let until = call.read(|view| Ok(view.revision())).await?;
    let done = call.transact(|tx| {
        let id = named(&call, tx, Right::ManageClients)?.key.1;
        Ok(client::end_access_tokens(tx, call.realm_id(), &id, until, &call.caller).step()?)
    });
    done.await.map(|_| Empty)
}
