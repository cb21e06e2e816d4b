//! Handlers for the acceptable use policy (AUP), and for previewing the effect of a change to it.

use axum::Json;
use http::StatusCode;
use raft_store_core::Read as _;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::aup::SetAupRequest;
use woad_http::{PermissionCheck, Problem, scan_table};
use woad_identity::DomainError;
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup::{self, AcceptableUsePolicy, AupPatch, SignatureRenewal};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::user::{self, Users};

use crate::call::{AdminCall, ClusterCall, bad_request};

/// Maximum number of users to count. More would exceed the request's time limit.
const MAX_COUNTED: usize = 250_000;
/// The number of users to read at a time.
const BATCH_SIZE: usize = 500;

/// An acceptable use policy.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RulesView")]
pub(crate) struct AupView {
    #[serde(skip_serializing_if = "String::is_empty")]
    url: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    text: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    description: String,
    validity_days: u32,
    reminder_days: Vec<u32>,
    created_ms: u64,
    /// The time at which this version took effect.
    since_ms: u64,
    /// The deadline for all users to sign this version.
    sign_by_ms: u64,
}

impl From<AcceptableUsePolicy> for AupView {
    fn from(AcceptableUsePolicy { document: row, terms }: AcceptableUsePolicy) -> Self {
        Self {
            url: row.url,
            text: row.text,
            description: row.description,
            validity_days: terms.validity_days,
            reminder_days: row.reminder_days,
            created_ms: row.created_ms,
            since_ms: terms.effective_at_ms,
            sign_by_ms: terms.grace_until_ms,
        }
    }
}

/// The effect that a change to the acceptable use policy would have.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Effect")]
pub(crate) struct AupChangeEffectView {
    /// The number of users to whom the policy applies: all active users except service accounts. Absent, like `stopped`
    /// and `to_sign`, if there are too many users to count.
    #[serde(rename = "people", skip_serializing_if = "Option::is_none")]
    user_count: Option<usize>,
    /// The number of users who would be blocked immediately until they sign.
    #[serde(rename = "stopped", skip_serializing_if = "Option::is_none")]
    blocked_count: Option<usize>,
    /// The number of users who would have to sign by `sign_by_ms`.
    #[serde(rename = "to_sign", skip_serializing_if = "Option::is_none")]
    must_sign_count: Option<usize>,
    sign_by_ms: u64,
}

pub(crate) fn aup_not_found() -> Problem {
    Problem::new(StatusCode::NOT_FOUND, "This realm has no acceptable use policy").with_kind("no-rules")
}

pub(crate) fn build_patch(body: &SetAupRequest) -> Result<AupPatch, Problem> {
    let renewal = match (body.keep_signatures.unwrap_or_default(), body.sign_by_ms) {
        (true, Some(_)) => return Err(bad_request("Specify only one of keep_signatures and sign_by_ms")),
        (true, None) => SignatureRenewal::Keep,
        (false, Some(0)) => SignatureRenewal::Immediately,
        (false, Some(deadline_ms)) => SignatureRenewal::Deadline(deadline_ms),
        (false, None) => SignatureRenewal::IfChanged,
    };
    Ok(AupPatch {
        url: body.url.clone(),
        text: body.text.clone(),
        description: body.description.clone(),
        validity_days: body.validity_days,
        reminder_days: body.reminder_days.clone(),
        renewal,
    })
}

/// Handles `GET /v1/realms/{realm}/rules`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<AupView>, Problem> {
    call.read(|view| Ok(aup::get(view, &call.load_realm(view)?.key)?.ok_or_else(aup_not_found)?))
        .await
        .map(|aup| Json(aup.into()))
}

/// Handles `PATCH /v1/realms/{realm}/rules`.
pub(crate) async fn set(call: AdminCall<SetAupRequest>) -> Result<Json<AupView>, Problem> {
    let patch = build_patch(&call.body)?;
    let result = call.transact(|tx| Ok(aup::set(tx, &call.load_realm(tx)?.key, &patch, &call.caller).into_result()?));
    Ok(Json(result.await?.value.into()))
}

/// Handles `DELETE /v1/realms/{realm}/rules`.
pub(crate) async fn remove(call: AdminCall) -> Result<(), Problem> {
    call.transact(|tx| Ok(aup::remove(tx, &call.load_realm(tx)?.key, &call.caller).into_result()?)).await?;
    Ok(())
}

/// Handles `POST /v1/realms/{realm}/rules/effect`.
pub(crate) async fn preview_effect(call: AdminCall<SetAupRequest>) -> Result<Json<AupChangeEffectView>, Problem> {
    let patch = build_patch(&call.body)?;
    let planned = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        call.authorize_read(view, &realm)?;
        let planned = aup::plan(view, &realm, &patch)?.map_err(|error| Problem::from(DomainError::from(error)))?;
        let before = aup::get(view, &realm)?.map(|aup| aup.terms);
        Ok((realm, before, planned.terms, view.now()))
    });
    let (realm, before, after, now) = planned.await?;
    let ClusterCall { services, caller, request, .. } = &*call;
    let check = PermissionCheck { realm: &realm, caller, permission: Permission::ReadUsers };
    // For each user: whether they are blocked immediately, and whether they must sign soon.
    let counted = scan_table::<Users, _>(
        &services.store,
        request,
        check,
        MAX_COUNTED,
        |access, last| access.users(last.map(|key| key.1), BATCH_SIZE),
        |_, user| {
            if user.row.service_account || !user::is_active(&user.row, now) {
                return Ok(None);
            }
            let is_unblocked = !before.is_some_and(|terms| terms.is_blocked(&user.row, now));
            let must_sign_soon =
                after.blocked_from_ms(&user.row).is_some_and(|blocked_from_ms| blocked_from_ms <= after.grace_until_ms);
            Ok(Some((is_unblocked && after.is_blocked(&user.row, now), is_unblocked && must_sign_soon)))
        },
    );
    let counted = counted.await.map_err(Problem::from)?;
    let count_users = |predicate: fn(&(bool, bool)) -> bool| {
        counted.as_ref().map(|users| users.iter().filter(|flags| predicate(flags)).count())
    };
    Ok(Json(AupChangeEffectView {
        user_count: count_users(|_| true),
        blocked_count: count_users(|(blocked, _)| *blocked),
        must_sign_count: count_users(|(_, to_sign)| *to_sign),
        sign_by_ms: after.grace_until_ms,
    }))
}
