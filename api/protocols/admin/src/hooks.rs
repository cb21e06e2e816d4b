//! Handlers for the hooks of a realm.

use std::collections::BTreeMap;

use axum::Json;
use raft_store_core::Read as _;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};
use woad_admin_api::hook::{SetHookRequest, TestHookRequest};
use woad_admin_api::{EmptyBody, Secret};
use woad_connectors::hooks::test_hook;
use woad_http::Problem;
use woad_identity::authentication::hook::{self, HookSecret, HookSettings, HookVerdict};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::{DomainError, RecordKey as _};

use crate::call::{AdminCall, bad_request};
use crate::path::HookPath;
use crate::users::UserRef;

/// A hook.
#[derive(Serialize, JsonSchema)]
pub(crate) struct HookView {
    name: String,
    #[serde(flatten)]
    settings: SetHookRequest,
    /// The signing key. Only in the response to the request that generated it.
    #[serde(skip_serializing_if = "Option::is_none")]
    signing_key: Option<Secret>,
}

/// The hooks of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListHooksResponse {
    hooks: Vec<HookView>,
}

/// A hook's answer to a test request.
#[derive(Default, Serialize, JsonSchema)]
pub(crate) struct TestHookResponse {
    /// `allow`, `deny` or `redirect`; `failed` if the hook gave no valid answer.
    decision: &'static str,
    /// The message of a denial, or the reason for a failure.
    #[serde(skip_serializing_if = "String::is_empty")]
    message: String,
    /// The attributes that would be set or, with null, removed.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    attributes: BTreeMap<String, Option<String>>,
    /// The claims that would be added.
    #[serde(skip_serializing_if = "Map::is_empty")]
    claims: Map<String, Value>,
    duration_ms: u64,
}

pub(crate) fn to_settings(request: SetHookRequest) -> HookSettings {
    let SetHookRequest {
        point,
        url,
        format,
        clients,
        attributes,
        redirect_url,
        on_failure,
        disabled,
        token_url,
        client_id,
        ..
    } = request;
    HookSettings { point, format, url, clients, attributes, redirect_url, on_failure, disabled, token_url, client_id }
}

pub(crate) fn to_request(settings: HookSettings) -> SetHookRequest {
    let HookSettings {
        point,
        format,
        url,
        clients,
        attributes,
        redirect_url,
        on_failure,
        disabled,
        token_url,
        client_id,
    } = settings;
    SetHookRequest {
        point,
        url,
        format,
        clients,
        attributes,
        redirect_url,
        on_failure,
        disabled,
        token_url,
        client_id,
        secret: None,
        rotate_secret: false,
    }
}

/// Handles `GET /v1/realms/{realm}/hooks`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListHooksResponse>, Problem> {
    let hooks = call.read(|view| Ok(hook::list(view, &call.load_realm(view)?.key, &call.caller)?)).await?;
    let views = hooks.into_iter().map(|(name, hook)| HookView { name, settings: to_request(hook), signing_key: None });
    Ok(Json(ListHooksResponse { hooks: views.collect() }))
}

/// Handles `PUT /v1/realms/{realm}/hooks/{name}`.
pub(crate) async fn set(call: AdminCall<SetHookRequest, HookPath>) -> Result<Json<HookView>, Problem> {
    let (name, settings, random) = (&call.path.name, to_settings(call.body.clone()), call.random_bytes()?);
    let secret = match (&call.body.secret, call.body.rotate_secret) {
        (Some(_), true) => return Err(bad_request("Specify either secret or rotate_secret")),
        (Some(secret), false) => HookSecret::Set(&secret.0),
        (None, true) => HookSecret::Generate(&random),
        (None, false) => HookSecret::KeepOrGenerate(&random),
    };
    let saved = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let saved = hook::set(tx, &realm, name, &settings, secret, &call.caller).into_result()?;
        Ok(HookView {
            name: name.clone(),
            settings: to_request(saved.settings),
            signing_key: saved.generated_key.map(Secret),
        })
    });
    Ok(Json(saved.await?.value))
}

/// Handles `DELETE /v1/realms/{realm}/hooks/{name}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, HookPath>) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| hook::delete(tx, realm, &call.path.name, &call.caller).into_result()).await
}

/// Handles `POST /v1/realms/{realm}/hooks/{name}/disable`.
pub(crate) async fn disable(call: AdminCall<EmptyBody, HookPath>) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| hook::set_disabled(tx, realm, &call.path.name, true, &call.caller).into_result())
        .await
}

/// Handles `POST /v1/realms/{realm}/hooks/{name}/enable`.
pub(crate) async fn enable(call: AdminCall<EmptyBody, HookPath>) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| hook::set_disabled(tx, realm, &call.path.name, false, &call.caller).into_result())
        .await
}

/// Handles `POST /v1/realms/{realm}/hooks/{name}/test`.
pub(crate) async fn test(call: AdminCall<TestHookRequest, HookPath>) -> Result<Json<TestHookResponse>, Problem> {
    let prepared = call.read(|view| {
        let realm = call.load_realm(view)?;
        let user = UserRef::parse_lenient(&call.body.user).load(call.authorize_read(view, &realm.key)?)?.id();
        let prepared = hook::prepare_test(view, &realm, &call.path.name, user, &call.caller)?;
        Ok((prepared.map_err(|error| Problem::from(DomainError::from(error)))?, view.now()))
    });
    let (request, now) = prepared.await?;
    let result = test_hook(&call.services, &request, now, call.node().is_ok()).await;
    let response = TestHookResponse {
        duration_ms: result.duration.as_millis().try_into().unwrap_or(u64::MAX),
        ..TestHookResponse::default()
    };
    Ok(Json(match result.verdict {
        Ok(HookVerdict::Allow(answer)) => {
            TestHookResponse { decision: "allow", attributes: answer.attributes, claims: answer.claims, ..response }
        }
        Ok(HookVerdict::Deny(message)) => TestHookResponse { decision: "deny", message, ..response },
        Ok(HookVerdict::Redirect) => TestHookResponse { decision: "redirect", ..response },
        Err(message) => TestHookResponse { decision: "failed", message, ..response },
    }))
}
