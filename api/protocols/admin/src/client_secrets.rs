//! Handlers for rotating a client's secret.

use axum::Json;
use raft_store_core::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::client::RotateSecretRequest;
use woad_http::Problem;
use woad_identity::ClientId;
use woad_identity::clients::client::{self, Client, ClientSecret, RevocationScope};
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::{AdminCall, bad_request, client_not_found};

use crate::path::ClientPath;

/// The times of a client's secrets, in milliseconds. A last use is zero if none is recorded; it lags by up to an hour,
/// or by a minute during a rotation.
#[derive(Serialize, JsonSchema)]
#[expect(clippy::struct_field_names, reason = "the suffix is the unit")]
pub(crate) struct SecretTimesView {
    #[serde(skip_serializing_if = "Option::is_none")]
    secret_created_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    secret_last_used_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    old_secret_expires_ms: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    old_secret_last_used_ms: Option<u64>,
}

impl SecretTimesView {
    pub(crate) fn new(client: &Client, now: Timestamp) -> Self {
        let current = client.secrets.first();
        let old = client.old_secret(now);
        Self {
            secret_created_ms: current.map(|secret| secret.created_ms),
            secret_last_used_ms: current.map(|secret| secret.last_used_ms),
            old_secret_expires_ms: old.map(|secret| secret.expires_ms),
            old_secret_last_used_ms: old.map(|secret| secret.last_used_ms),
        }
    }
}

/// A client's new secret.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "NewSecret")]
pub(crate) struct RotateClientSecretResponse {
    client_id: String,
    client_secret: String,
    /// The time until which the old secret is valid, if it was kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    old_secret_expires_ms: Option<u64>,
}

/// Handles `POST /v1/realms/{realm}/clients/{client}/rotate-secret`.
pub(crate) async fn rotate(
    call: AdminCall<RotateSecretRequest, ClientPath>,
) -> Result<Json<RotateClientSecretResponse>, Problem> {
    let realm = call.realm_id()?;
    let id = ClientId::parse(&call.path.client).map_err(|_| client_not_found())?;
    let revocation = match (call.body.end_tokens, call.body.keep_old_seconds) {
        (Some(true), Some(_)) => return Err(bad_request("end_tokens cannot be combined with keep_old_seconds")),
        (Some(true), None) => RevocationScope::IncludingTokens,
        _ => RevocationScope::SecretOnly,
    };
    let secret = ClientSecret::from_random(&call.random_bytes()?);
    let rotated = call.transact(|tx| {
        if let Some(seconds) = call.body.keep_old_seconds {
            return Ok(
                client::rotate_secret_with_overlap(tx, &realm, &id, &secret, seconds, &call.caller).into_result()?
            );
        }
        client::rotate_secret(tx, &realm, &id, &secret, revocation, &call.caller).into_result()?;
        Ok(None)
    });
    Ok(Json(RotateClientSecretResponse {
        old_secret_expires_ms: rotated.await?.value,
        client_id: id.to_string(),
        client_secret: secret.reveal().to_owned(),
    }))
}

/// Handles `POST /v1/realms/{realm}/clients/{client}/revoke-old-secret`.
pub(crate) async fn revoke_old(call: AdminCall<EmptyBody, ClientPath>) -> Result<(), Problem> {
    let realm = call.realm_id()?;
    let id = ClientId::parse(&call.path.client).map_err(|_| client_not_found())?;
    call.transact(|tx| Ok(client::revoke_old_secret(tx, &realm, &id, &call.caller).into_result()?)).await.map(drop)
}
