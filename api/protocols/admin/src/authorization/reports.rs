//! Handlers for reports and for the dry run of a scope policy.

use std::time::Duration;

use axum::Json;
use woad_admin_api::EmptyBody;
use woad_admin_api::authorization::{REPORT, SimulateScopePolicyRequest};
use woad_authorization::report::{self, ReportParameters, ReportTable, RunningReport};
use woad_http::{Problem, run_in_steps};
use woad_identity::tokens::scope_policy::PolicyId;

use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::path::ReportPath;
use crate::scope_policies::parse_fields;

/// The number of rows after which a page ends.
const MAX_ROWS: usize = 5_000;
/// The time after which a page ends. `woadctl` waits for 30 s.
const MAX_PAGE_DURATION: Duration = Duration::from_secs(20);

/// Computes the next page of a report.
pub(super) async fn build_page(call: &ClusterCall, mut report: RunningReport) -> Result<Json<ReportTable>, Problem> {
    run_in_steps::<Problem>(&call.node.services.store, &call.request, MAX_PAGE_DURATION, |view| {
        Ok(report.step(view, MAX_ROWS)?)
    })
    .await?;
    Ok(Json(report.into_table()))
}

/// Handles `GET /v1/realms/{realm}/reports/{report}`.
pub(super) async fn show(call: AdminCall<EmptyBody, ReportPath>) -> Result<Json<ReportTable>, Problem> {
    let parameters: ReportParameters =
        REPORT.query.iter().filter_map(|name| Some((*name, call.query_param(name)?))).collect();
    build_page(
        &call,
        call.read_in_realm(|view, realm| report::start(view, realm, &call.path.report, &parameters, &call.caller))
            .await?,
    )
    .await
}

/// Handles `POST /v1/realms/{realm}/scope-policy-dry-run`.
pub(super) async fn dry_run_scope_policy(
    call: AdminCall<SimulateScopePolicyRequest>,
) -> Result<Json<ReportTable>, Problem> {
    let SimulateScopePolicyRequest { removed_policy_id, added_policy } = &call.body;
    if removed_policy_id.is_none() && added_policy.is_none() {
        return Err(bad_request("Specify a policy in `with`, a policy ID in `without`, or both"));
    }
    let started = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let new =
            added_policy.as_ref().map(|policy| parse_fields(policy, call.authorize_read(view, &realm)?)).transpose()?;
        Ok(report::simulate_scope_policy(
            view,
            &realm,
            removed_policy_id.map(PolicyId),
            new.as_ref(),
            call.query_param("after"),
            &call.caller,
        )?)
    });
    build_page(&call, started.await?).await
}
