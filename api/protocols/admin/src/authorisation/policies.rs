//! Handlers for the Cedar policies of applications.

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_authorization::policy::{self, Change, Checked, Files, Question, VersionView};
use woad_authorization::report::{PolicyTrial, Table};
use woad_http::{Problem, aside};
use woad_identity::DomainError;

use super::reports::fill;
use crate::call::{Call, ClusterCall};

/// The versions of an application's policies, starting with the active version.
#[derive(Serialize, JsonSchema)]
pub(super) struct PolicyVersions {
    versions: Vec<VersionView>,
}

/// The result of saving policies.
#[derive(Serialize, JsonSchema)]
pub(super) struct SavedPolicies {
    /// The version that is now active.
    version: u64,
}

/// A policy change to evaluate without saving it.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PolicyDryRun {
    change: Change,
    /// The authorization requests to evaluate for every user. If empty, they are taken from the test cases and from
    /// what the changed policies refer to.
    #[serde(default)]
    questions: Vec<Question>,
}

pub(super) async fn show(call: Call) -> Result<Json<Files>, Problem> {
    let version = call.text("version").map(|_| call.number("version", 0)).transpose()?;
    call.ask(|view, realm| Files::read(view, realm, call.parameter(1), version, &call.caller)).await.map(Json)
}

pub(super) async fn versions(call: Call) -> Result<Json<PolicyVersions>, Problem> {
    Ok(Json(PolicyVersions {
        versions: call.ask(|view, realm| policy::versions(view, realm, call.parameter(1), &call.caller)).await?,
    }))
}

async fn check(call: &ClusterCall, change: &Change) -> Result<Checked, Problem> {
    let before = call.ask(|view, realm| Files::before(view, realm, call.parameter(1), change, &call.caller)).await?;
    Ok(aside(|| change.check(before)).map_err(DomainError::from)?)
}

pub(super) async fn save(call: Call<Change>) -> Result<Json<SavedPolicies>, Problem> {
    let checked = check(&call, &call.body).await?;
    let (realm, services) = (call.realm_id()?, &call.running.services);
    // Validation may have used up the request's time limit, so saving gets a new one.
    let request = raft_store_core::Request::new(&*call.request.id);
    let saved = services.transact::<_, Problem>(&request, |tx| {
        Ok(policy::save(tx, &realm, call.parameter(1), &checked, &call.caller)?)
    });
    Ok(Json(SavedPolicies { version: saved.await?.answer }))
}

pub(super) async fn dry_run(call: Call<PolicyDryRun>) -> Result<Json<Table>, Problem> {
    let checked = check(&call, &call.body.change).await?;
    call.ask(|view, realm| checked.check_entities(view, realm, call.parameter(1))).await?;
    let trial = aside(|| PolicyTrial::new(checked, &call.body.questions)).map_err(DomainError::from)?;
    fill(&call, trial.begin(&call.realm_id()?, call.parameter(1), call.text("after"), &call.caller)).await
}
