//! Handlers for the signing keys of a realm.

use axum::Json;
use raft_store_core::AbortError;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_admin_api::EmptyBody;
use woad_admin_api::signing_key::{ImportKeysRequest, RotateKeyRequest};
use woad_http::services::RandomError;
use woad_http::{Problem, UnavailableError};
use woad_identity::Kid;
use woad_identity::tokens::keys::{self, GeneratedKey, KeyActivation, SigningAlg, generate};
use woad_identity::transaction_step::TransactionStep;

use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::SigningKeyPath;

/// Generates one key for each algorithm. An RSA key takes a few hundred milliseconds, so this runs on a blocking
/// thread.
pub(super) async fn generate_keys(call: &ClusterCall, algs: &[SigningAlg]) -> Result<Vec<GeneratedKey>, Problem> {
    let mut kids = Vec::new();
    for alg in algs {
        kids.push((*alg, Kid::from_random(alg.name(), call.random_bytes()?)));
    }
    let generate_all = move || kids.into_iter().map(|(alg, kid)| generate(alg, kid)).collect::<Result<Vec<_>, _>>();
    let new_keys = tokio::task::spawn_blocking(generate_all).await.ok().and_then(Result::ok);
    new_keys.ok_or_else(|| UnavailableError::from(RandomError).into())
}

/// The public part of a signing key.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "KeyView")]
struct SigningKeyView {
    kid: String,
    alg: &'static str,
    state: &'static str,
    created_ms: u64,
    /// The time at which the key began signing; absent if it has signed since its creation or does not sign yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    signs_since_ms: Option<u64>,
    /// The time at which another key replaced this one for signing.
    #[serde(skip_serializing_if = "Option::is_none")]
    replaced_ms: Option<u64>,
    public_jwk: Value,
}

/// A realm's signing keys.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "KeyList")]
pub(crate) struct ListSigningKeysResponse {
    keys: Vec<SigningKeyView>,
}

/// Handles `GET /v1/realms/{realm}/keys`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListSigningKeysResponse>, Problem> {
    load_keys(&call).await.map(Json)
}

async fn load_keys(call: &ClusterCall) -> Result<ListSigningKeysResponse, Problem> {
    let keys = call.read(|view| {
        let realm = call.load_realm(view)?;
        let keys = keys::list(view, &realm.key)?.into_iter().map(|key| {
            Ok(SigningKeyView {
                kid: key.key.1.to_string(),
                alg: key.row.alg()?.name(),
                state: key.row.state()?.name(),
                created_ms: key.row.created_ms,
                signs_since_ms: Some(key.row.activated_ms).filter(|activated_ms| *activated_ms != 0),
                replaced_ms: Some(key.row.replaced_ms).filter(|replaced_ms| *replaced_ms != 0),
                public_jwk: serde_json::from_str(&key.row.public_jwk).unwrap_or_default(),
            })
        });
        Ok(keys.collect::<Result<_, AbortError>>()?)
    });
    Ok(ListSigningKeysResponse { keys: keys.await? })
}

/// Publishes the next signing key for an algorithm, or starts signing with it immediately.
pub(crate) async fn rotate_key(call: AdminCall<RotateKeyRequest>) -> Result<Json<ListSigningKeysResponse>, Problem> {
    let alg = SigningAlg::from_name(&call.body.alg)
        .ok_or_else(|| bad_request("alg must be ES256 or RS256").with_kind("invalid-realm"))?;
    let realm = call.realm_id()?;
    let new_keys = generate_keys(&call, &[alg]).await?;
    let activation = if call.body.immediate { KeyActivation::Immediate } else { KeyActivation::Delayed };
    let rotated = call.transact(|tx| {
        call.load_realm(tx)?;
        for key in &new_keys {
            keys::rotate(tx, &realm, key, activation, &call.caller).into_result()?;
        }
        Ok(())
    });
    rotated.await?;
    load_keys(&call).await.map(Json)
}

/// Imports the signing keys of a previous server.
pub(crate) async fn import_keys(call: AdminCall<ImportKeysRequest>) -> Result<Json<ListSigningKeysResponse>, Problem> {
    let invalid_keystore = |reason: String| bad_request(reason).with_kind("invalid-keystore");
    let new_keys = keys::read_keystore(&call.body.keystore.0).map_err(|error| invalid_keystore(error.to_string()))?;
    let signing_kid = call.body.signing_key_id.as_deref().map(Kid::parse).transpose();
    let realm = call.realm_id()?;
    let signing_kid = signing_kid.map_err(|_| invalid_keystore("signs is not a valid key ID".to_owned()))?;
    let imported = call.transact(|tx| {
        call.load_realm(tx)?;
        Ok(keys::import(tx, &realm, &new_keys, signing_kid.as_ref(), &call.caller).into_result()?)
    });
    imported.await?;
    load_keys(&call).await.map(Json)
}

/// Generates a signing key for EdDSA.
pub(crate) async fn allow_eddsa(call: AdminCall) -> Result<Json<ListSigningKeysResponse>, Problem> {
    let realm = call.realm_id()?;
    let new_keys = generate_keys(&call, &[SigningAlg::EdDsa]).await?;
    let allowed = call.transact(|tx| {
        call.load_realm(tx)?;
        for key in &new_keys {
            keys::allow_eddsa(tx, &realm, key, &call.caller).into_result()?;
        }
        Ok(())
    });
    allowed.await?;
    load_keys(&call).await.map(Json)
}

/// Removes a key from the key set, which invalidates every token that it signed.
pub(crate) async fn revoke_key(call: AdminCall<EmptyBody, SigningKeyPath>) -> Result<(), Problem> {
    let key_not_found = || not_found("signing key", "no-such-key");
    let realm = call.realm_id()?;
    let kid = Kid::parse(&call.path.kid).map_err(|_| key_not_found())?;
    let revoked = call.transact(|tx| {
        call.load_realm(tx)?;
        Ok(keys::revoke(tx, &realm, &kid, &call.caller).into_result()?)
    });
    revoked.await?;
    Ok(())
}
