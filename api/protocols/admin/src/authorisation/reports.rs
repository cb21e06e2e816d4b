//! Handlers for reports and for the dry run of a scope policy.

use std::time::Duration;

use axum::Json;
use woad_admin_api::authorisation::{REPORT, ScopePolicyTrial};
use woad_authorization::report::{self, Parameters, Report, Table};
use woad_http::{Problem, in_steps};
use woad_identity::policy::PolicyId;

use crate::call::{Call, ClusterCall, bad};
use crate::policies::fields;

/// The number of rows after which a page ends.
const MOST_ROWS: usize = 5_000;
/// The time after which a page ends. `woadctl` waits for 30 s.
const LONGEST: Duration = Duration::from_secs(20);

/// Computes the next page of a report.
pub(super) async fn fill(call: &ClusterCall, mut report: Report) -> Result<Json<Table>, Problem> {
    in_steps::<Problem>(&call.running.services.store, &call.request, LONGEST, |view| Ok(report.step(view, MOST_ROWS)?))
        .await?;
    Ok(Json(report.into_table()))
}

pub(super) async fn show(call: Call) -> Result<Json<Table>, Problem> {
    let asked: Parameters = REPORT.query.iter().filter_map(|name| Some((*name, call.text(name)?))).collect();
    fill(&call, call.ask(|view, realm| report::begin(view, realm, call.parameter(1), &asked, &call.caller)).await?)
        .await
}

pub(super) async fn scope_dry_run(call: Call<ScopePolicyTrial>) -> Result<Json<Table>, Problem> {
    let ScopePolicyTrial { without, with } = &call.body;
    if without.is_none() && with.is_none() {
        return Err(bad("Specify a policy in `with`, a policy ID in `without`, or both"));
    }
    let begun = call.read(|view| {
        let realm = call.realm(view)?.key;
        let new = with.as_ref().map(|policy| fields(policy, call.see(view, &realm)?)).transpose()?;
        Ok(report::of_scope_policy(
            view,
            &realm,
            (without.map(PolicyId), new.as_ref()),
            call.text("after"),
            &call.caller,
        )?)
    });
    fill(&call, begun.await?).await
}
