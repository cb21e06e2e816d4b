//! The handler that reports the effect of a scope policy change without saving it.

use axum::Json;
use woad_admin_api::scope_policy::SimulateScopePolicyRequest;
use woad_authorization::report::{self, ReportTable};
use woad_http::Problem;
use woad_identity::tokens::scope_policy::PolicyId;

use super::reports::{build_page, load_lists};
use crate::call::{AdminCall, bad_request};
use crate::scope_policies::parse_fields;

/// Handles `POST /v1/realms/{realm}/scope-policy-dry-run`.
pub(super) async fn dry_run_scope_policy(
    call: AdminCall<SimulateScopePolicyRequest>,
) -> Result<Json<ReportTable>, Problem> {
    let SimulateScopePolicyRequest { removed_policy_id, added_policy } = &call.body;
    if removed_policy_id.is_none() && added_policy.is_none() {
        return Err(bad_request("Specify a policy in `with`, a policy ID in `without`, or both"));
    }
    let lists = load_lists(&call).await?;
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
            lists.as_ref(),
            &call.caller,
        )?)
    });
    let started = started.await?;
    drop(lists);
    build_page(&call, started).await
}
