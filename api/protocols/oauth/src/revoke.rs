//! The token revocation endpoint, `POST /revoke` (RFC 7009).

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::{AbortError, Tx, TxDecision};
use woad_http::{ClientCall, OAuthError, OAuthErrorCode, Services};
use woad_identity::Caller;
use woad_identity::tokens::token::{RevocationOutcome, revoke};

use crate::client_auth::{ClientCheckError, RealmClient, transact_as_client};

fn evaluate(
    services: &Services,
    tx: &mut Tx<'_>,
    call: &ClientCall,
    (realm, client): &RealmClient,
    token: &str,
) -> Result<TxDecision<Result<RevocationOutcome, ClientCheckError>>, AbortError> {
    let caller = Caller::client(client.id(), call.context.client_ip(), call.context.id.as_ref());
    Ok(match revoke(tx, realm, &services.keys, client, token, &caller)? {
        TxDecision::Commit(revocation) => TxDecision::Commit(Ok(revocation)),
        TxDecision::NoWrite(revocation) => TxDecision::NoWrite(Ok(revocation)),
    })
}

/// Responds with 200 once the revocation is on a quorum's disks, or immediately if the token is unknown, is already
/// invalid, or belongs to another client.
pub(crate) async fn handle(services: Services, mut call: ClientCall) -> Result<Response, OAuthError> {
    crate::federation::renew_caller(&services, &mut call).await;
    let missing_token = || OAuthError::new(OAuthErrorCode::InvalidRequest, "Missing parameter: token");
    let token = call.form.get("token").ok_or_else(missing_token)?;
    let outcome =
        transact_as_client(&services, &call, |tx, authenticated| evaluate(&services, tx, &call, authenticated, token))
            .await?;
    services.count_client_request(&call);
    match outcome.value {
        Ok(revocation) => {
            tracing::debug!(?revocation, "revocation");
            Ok(StatusCode::OK.into_response())
        }
        Err(error) => {
            error.record_failure(&services, &call);
            Err(error.into_oauth_error(&call.credentials.client_id))
        }
    }
}
