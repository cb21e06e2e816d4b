//! Handlers for reports.

use std::time::Duration;

use axum::Json;
use woad_admin_api::EmptyBody;
use woad_admin_api::report::REPORT;
use woad_authorization::report::{self, ReportParameters, ReportTable, RunningReport};
use woad_http::{Problem, run_in_steps};

use crate::call::{AdminCall, ClusterCall};
use crate::path::ReportPath;

/// The number of rows after which a page ends.
const MAX_ROWS: usize = 5_000;
/// The time after which a page ends. `woadctl` waits for 30 s.
const MAX_PAGE_DURATION: Duration = Duration::from_secs(20);

/// Computes the next page of a report.
pub(super) async fn build_page(call: &ClusterCall, mut report: RunningReport) -> Result<Json<ReportTable>, Problem> {
    run_in_steps::<Problem>(&call.services.store, &call.request, MAX_PAGE_DURATION, |view| {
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
