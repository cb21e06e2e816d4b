//! The token revocation endpoint, `POST /revoke` (RFC 7009).

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::{Abort, Tx, TxDecision};
use woad_http::{ClientCall, Code, OAuthError, Services};
use woad_identity::Caller;
use woad_identity::token::{Revocation, revoke};

use crate::client::{NoClient, Proved, act};

fn evaluate(
    services: &Services,
    tx: &mut Tx<'_>,
    call: &ClientCall,
    (realm, client): &Proved,
    token: &str,
) -> Result<TxDecision<Result<Revocation, NoClient>>, Abort> {
    let caller = Caller::client(client.id(), call.context.client(), call.context.id.as_ref());
    Ok(match revoke(tx, realm, &services.keys, client, token, &caller)? {
        TxDecision::Commit(revocation) => TxDecision::Commit(Ok(revocation)),
        TxDecision::NoWrite(revocation) => TxDecision::NoWrite(Ok(revocation)),
    })
}

/// Responds with 200 once the revocation is on a quorum's disks, or immediately if the token is unknown, is already
/// invalid, or belongs to another client.
pub(crate) async fn handle(services: Services, call: ClientCall) -> Result<Response, OAuthError> {
    let missing = || OAuthError::new(Code::InvalidRequest, "Missing parameter: token");
    let token = call.form.get("token").ok_or_else(missing)?;
    let done = act(&services, &call, |tx, proved| evaluate(&services, tx, &call, proved, token)).await?;
    services.count_call(&call);
    match done.answer {
        Ok(revocation) => {
            tracing::debug!(?revocation, "revocation");
            Ok(StatusCode::OK.into_response())
        }
        Err(error) => {
            error.note(&services, &call);
            Err(error.into_error(&call.credentials.client_id))
        }
    }
}
