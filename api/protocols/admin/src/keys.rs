//! Handlers for the signing keys of a realm.

use axum::Json;
use raft_store_core::Abort;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_admin_api::realm::{ImportKeys, RotateKey};
use woad_http::services::NoRandomness;
use woad_http::{Problem, Unavailable};
use woad_identity::Kid;
use woad_identity::keys::{self, GeneratedKey, SigningAlg, generate};
use woad_identity::step::Step;

use crate::call::{Call, ClusterCall, bad, not_found};

/// Generates one key for each algorithm. An RSA key takes a few hundred milliseconds, so this runs on a blocking
/// thread.
pub(super) async fn new_keys(call: &ClusterCall, algs: &[SigningAlg]) -> Result<Vec<GeneratedKey>, Problem> {
    let mut kids = Vec::new();
    for alg in algs {
        kids.push((*alg, Kid::fresh(alg.name(), call.random()?)));
    }
    let make = move || kids.into_iter().map(|(alg, kid)| generate(alg, kid)).collect::<Result<Vec<_>, _>>();
    let made = tokio::task::spawn_blocking(make).await.ok().and_then(Result::ok);
    made.ok_or_else(|| Unavailable::from(NoRandomness).into())
}

/// The public part of a signing key.
#[derive(Serialize, JsonSchema)]
struct KeyView {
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
pub(crate) struct KeyList {
    keys: Vec<KeyView>,
}

pub(crate) async fn keys(call: Call) -> Result<Json<KeyList>, Problem> {
    list_keys(&call).await.map(Json)
}

async fn list_keys(call: &ClusterCall) -> Result<KeyList, Problem> {
    let keys = call.read(|view| {
        let realm = call.realm(view)?;
        let keys = keys::list(view, &realm.key)?.into_iter().map(|key| {
            Ok(KeyView {
                kid: key.key.1.to_string(),
                alg: key.row.alg()?.name(),
                state: key.row.state()?.name(),
                created_ms: key.row.created_ms,
                signs_since_ms: Some(key.row.signs_since_ms).filter(|at| *at != 0),
                replaced_ms: Some(key.row.replaced_ms).filter(|at| *at != 0),
                public_jwk: serde_json::from_str(&key.row.public_jwk).unwrap_or_default(),
            })
        });
        Ok(keys.collect::<Result<_, Abort>>()?)
    });
    Ok(KeyList { keys: keys.await? })
}

/// Publishes the next signing key for an algorithm, or starts signing with it immediately.
pub(crate) async fn rotate_key(call: Call<RotateKey>) -> Result<Json<KeyList>, Problem> {
    let alg = SigningAlg::by_name(&call.body.alg)
        .ok_or_else(|| bad("alg must be ES256 or RS256").of_kind("invalid-realm"))?;
    let (realm, made) = (call.realm_id()?, new_keys(&call, &[alg]).await?);
    let rotated = call.transact(|tx| {
        call.realm(tx)?;
        for key in &made {
            keys::rotate(tx, &realm, key, call.body.at_once, &call.caller).step()?;
        }
        Ok(())
    });
    rotated.await?;
    list_keys(&call).await.map(Json)
}

/// Imports the signing keys of a previous server.
pub(crate) async fn import_keys(call: Call<ImportKeys>) -> Result<Json<KeyList>, Problem> {
    let refused = |why: String| bad(why).of_kind("invalid-keystore");
    let made = keys::read_keystore(&call.body.keystore.0).map_err(|fault| refused(fault.to_string()))?;
    let signs = call.body.signs.as_deref().map(Kid::parse).transpose();
    let (realm, signs) = (call.realm_id()?, signs.map_err(|_| refused("signs is not a valid key ID".to_owned()))?);
    let imported = call.transact(|tx| {
        call.realm(tx)?;
        Ok(keys::import(tx, &realm, &made, signs.as_ref(), &call.caller).step()?)
    });
    imported.await?;
    list_keys(&call).await.map(Json)
}

/// Generates a signing key for EdDSA.
pub(crate) async fn allow_eddsa(call: Call) -> Result<Json<KeyList>, Problem> {
    let (realm, made) = (call.realm_id()?, new_keys(&call, &[SigningAlg::EdDsa]).await?);
    let allowed = call.transact(|tx| {
        call.realm(tx)?;
        for key in &made {
            keys::allow_eddsa(tx, &realm, key, &call.caller).step()?;
        }
        Ok(())
    });
    allowed.await?;
    list_keys(&call).await.map(Json)
}

/// Removes a key from the key set, which invalidates every token that it signed.
pub(crate) async fn withdraw_key(call: Call) -> Result<(), Problem> {
    let unknown = || not_found("signing key", "no-such-key");
    let (realm, kid) = (call.realm_id()?, Kid::parse(call.parameter(1)).map_err(|_| unknown())?);
    let withdrawn = call.transact(|tx| {
        call.realm(tx)?;
        Ok(keys::withdraw(tx, &realm, &kid, &call.caller).step()?)
    });
    withdrawn.await?;
    Ok(())
}
