//! Handlers for the Cedar policies of applications.

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_admin_api::EmptyBody;
use woad_authorization::policy::{
    self, EvaluationRequest, PolicyChange, PolicySetFiles, PolicyVersionView, ValidatedPolicyChange,
};
use woad_authorization::report::{PolicySimulation, ReportTable};
use woad_http::{Problem, run_blocking};
use woad_identity::DomainError;

use super::reports::build_page;
use crate::call::{AdminCall, ClusterCall};
use crate::path::ClientPath;

/// The versions of an application's policies, starting with the active version.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "PolicyVersions")]
pub(super) struct ListPolicyVersionsResponse {
    versions: Vec<PolicyVersionView>,
}

/// The result of saving policies.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SavedPolicies")]
pub(super) struct SavePoliciesResponse {
    /// The version that is now active.
    version: u64,
}

/// A policy change to evaluate without saving it.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "PolicyDryRun")]
pub(super) struct DryRunPoliciesRequest {
    change: PolicyChange,
    /// The authorization requests to evaluate for every user. If empty, they are taken from the test cases and from
    /// what the changed policies refer to.
    #[serde(rename = "questions", default)]
    evaluations: Vec<EvaluationRequest>,
}

/// Handles `GET /v1/realms/{realm}/clients/{client}/policies`.
pub(super) async fn show(call: AdminCall<EmptyBody, ClientPath>) -> Result<Json<PolicySetFiles>, Problem> {
    let version = call.query_param("version").map(|_| call.number_query_param("version", 0)).transpose()?;
    call.read_in_realm(|view, realm| PolicySetFiles::read(view, realm, &call.path.client, version, &call.caller))
        .await
        .map(Json)
}

/// Handles `GET /v1/realms/{realm}/clients/{client}/policies/versions`.
pub(super) async fn list_versions(
    call: AdminCall<EmptyBody, ClientPath>,
) -> Result<Json<ListPolicyVersionsResponse>, Problem> {
    Ok(Json(ListPolicyVersionsResponse {
        versions: call
            .read_in_realm(|view, realm| policy::list_versions(view, realm, &call.path.client, &call.caller))
            .await?,
    }))
}

async fn validate_change(
    call: &ClusterCall,
    path: &ClientPath,
    change: &PolicyChange,
) -> Result<ValidatedPolicyChange, Problem> {
    let before = call
        .read_in_realm(|view, realm| PolicySetFiles::read_for_change(view, realm, &path.client, change, &call.caller))
        .await?;
    Ok(run_blocking(|| change.validate(before)).map_err(DomainError::from)?)
}

/// Handles `PATCH /v1/realms/{realm}/clients/{client}/policies`.
pub(super) async fn save(call: AdminCall<PolicyChange, ClientPath>) -> Result<Json<SavePoliciesResponse>, Problem> {
    let checked = validate_change(&call, &call.path, &call.body).await?;
    let realm = call.realm_id()?;
    let services = &call.services;
    // Validation may have used up the request's time limit, so saving gets a new one.
    let request = raft_store_core::StoreRequest::new(&*call.request.id);
    let saved = services.transact::<_, Problem>(&request, |tx| {
        Ok(policy::save(tx, &realm, &call.path.client, &checked, &call.caller)?)
    });
    Ok(Json(SavePoliciesResponse { version: saved.await?.value }))
}

/// Handles `POST /v1/realms/{realm}/clients/{client}/policies/dry-run`.
pub(super) async fn dry_run(call: AdminCall<DryRunPoliciesRequest, ClientPath>) -> Result<Json<ReportTable>, Problem> {
    let checked = validate_change(&call, &call.path, &call.body.change).await?;
    call.read_in_realm(|view, realm| checked.validate_entities(view, realm, &call.path.client)).await?;
    let simulation =
        run_blocking(|| PolicySimulation::new(checked, &call.body.evaluations)).map_err(DomainError::from)?;
    build_page(&call, simulation.start(&call.realm_id()?, &call.path.client, call.query_param("after"), &call.caller))
        .await
}
