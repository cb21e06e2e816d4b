//! Handlers for reports.

use std::time::Duration;

use axum::Json;
use woad_admin_api::EmptyBody;
use woad_admin_api::report::REPORT;
use woad_authorization::report::{self, ReportParameters, ReportTable, RunningReport};
use woad_http::{PermissionCheck, Problem, run_in_steps};
use woad_identity::access::Permission;
use woad_identity::listing::RealmLists;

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

/// Returns the in-memory lists of the realm in the path, or `None` while this node is building them.
pub(super) async fn load_lists(call: &ClusterCall) -> Result<Option<RealmLists>, Problem> {
    let realm = call.read(|view| call.load_realm(view)).await?.key;
    let services = &call.services;
    let check = PermissionCheck { realm: &realm, caller: &call.caller, permission: Permission::ReadRealm };
    services.listings.snapshot(&services.store, &call.request, check, call.freshness()).await.map_err(Problem::from)
}

/// Handles `GET /v1/realms/{realm}/reports/{report}`.
pub(super) async fn show(call: AdminCall<EmptyBody, ReportPath>) -> Result<Json<ReportTable>, Problem> {
    let parameters: ReportParameters =
        REPORT.query.iter().filter_map(|name| Some((*name, call.query_param(name)?))).collect();
    let name = &call.path.report;
    let lists = if report::uses_lists(name, &parameters) { load_lists(&call).await? } else { None };
    let started = call.read_in_realm(|view, realm| {
        report::start_with_lists(view, realm, name, &parameters, lists.as_ref(), &call.caller)
    });
    let started = started.await?;
    // Lists that are held are copied when they change.
    drop(lists);
    build_page(&call, started).await
}
