//! Handlers for a user's second factors.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_http::Problem;
use woad_identity::RecordKey as _;
use woad_identity::authentication::factor;
use woad_identity::transaction_step::TransactionStep;

use super::{change_user, read_user};
use crate::call::AdminCall;
use crate::path::UserPath;

/// An authenticator app or a passkey.
#[derive(Serialize, JsonSchema)]
struct FactorView {
    /// `app` or `passkey`.
    kind: &'static str,
    /// The name that the user gave to a passkey.
    #[serde(skip_serializing_if = "String::is_empty")]
    name: String,
    /// Whether the factor can sign the user in without a password.
    #[serde(rename = "signs_in_alone")]
    passwordless: bool,
    /// Whether this is an authenticator app that is locked after too many wrong codes.
    blocked: bool,
    created_ms: u64,
    /// The time of last use; absent if the factor was never used.
    #[serde(skip_serializing_if = "Option::is_none")]
    used_ms: Option<u64>,
}

/// A user's second factors.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "FactorList")]
pub(crate) struct ListFactorsResponse {
    factors: Vec<FactorView>,
    /// The number of unused recovery codes.
    recovery_codes: usize,
}

/// Handles `GET /v1/realms/{realm}/users/{user}/factors`.
pub(crate) async fn list(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<ListFactorsResponse>, Problem> {
    let user_factors = read_user(&call, &call.path, |access, user| access.factors(user.id())).await?;
    let app = user_factors.app.iter().map(|app| FactorView {
        kind: "app",
        name: String::new(),
        passwordless: false,
        blocked: app.failures >= factor::MAX_FAILURES,
        created_ms: app.created_ms,
        used_ms: Some(app.used_ms),
    });
    let passkeys = user_factors.passkeys.iter().map(|passkey| FactorView {
        kind: "passkey",
        name: passkey.label.clone(),
        passwordless: passkey.signs_in_alone,
        blocked: false,
        created_ms: passkey.created_ms,
        used_ms: Some(passkey.used_ms).filter(|used_ms| *used_ms != 0),
    });
    Ok(Json(ListFactorsResponse {
        factors: app.chain(passkeys).collect(),
        recovery_codes: user_factors.recovery_codes.len(),
    }))
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/factors`.
pub(crate) async fn reset(call: AdminCall<EmptyBody, UserPath>) -> Result<(), Problem> {
    change_user(&call, &call.path.user, |tx, realm, id| {
        call.authorize_credential_change(tx, id)?;
        Ok(factor::reset(tx, &realm.key, id, &call.caller).into_result()?)
    })
    .await
    .map(drop)
}
