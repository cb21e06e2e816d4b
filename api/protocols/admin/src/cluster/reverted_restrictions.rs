//! Handlers for the restrictions that a restore has reverted.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;
use woad_identity::restore::{self, RevertedKey};

use crate::call::{AdminCall, bad_request};

/// Maximum number of restrictions per page.
const MAX_PAGE: usize = 500;

/// A change after the restore point that restricted access, and that the restore did not reapply.
#[derive(Serialize, JsonSchema)]
struct RevertedRestrictionView {
    /// Absent if the change was to the cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    realm: Option<String>,
    /// The kind of record that was changed.
    table: String,
    /// The ID of the user whose access was restricted; absent if the change is not about one user.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    /// Absent if the user no longer exists.
    #[serde(skip_serializing_if = "Option::is_none")]
    user_name: Option<String>,
    /// A description of the change.
    change: String,
}

/// One page of reverted restrictions.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListRevertedRestrictionsResponse {
    restrictions: Vec<RevertedRestrictionView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// The result of an acknowledgement.
#[derive(Serialize, JsonSchema)]
pub(crate) struct AcknowledgeRevertedRestrictionsResponse {
    /// How many entries were removed from the list. Repeat the request until this is zero.
    acknowledged: usize,
}

fn parse_cursor(text: &str) -> Option<RevertedKey> {
    let (realm, rest) = text.split_once('/')?;
    let (incarnation, number) = rest.split_once('/')?;
    Some((realm.to_owned(), incarnation.parse().ok()?, number.parse().ok()?))
}

/// Handles `GET /v1/cluster/reverted-restrictions`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListRevertedRestrictionsResponse>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let parse_after =
        |text| parse_cursor(text).ok_or_else(|| bad_request("after must be the value of next in an earlier page"));
    let after = call.query_param("after").map(parse_after).transpose()?;
    let records = call.read(|view| Ok(restore::list_reverted(view, after.as_ref(), count, &call.caller)?)).await?;
    let last = records.last().filter(|_| records.len() == count).map(|(stored, _)| &stored.key);
    let next = last.map(|(realm, incarnation, number)| format!("{realm}/{incarnation}/{number}"));
    let views = records.into_iter().map(|(stored, user_name)| RevertedRestrictionView {
        realm: Some(stored.key.0).filter(|realm| !realm.is_empty()),
        user: stored.row.user().map(|id| id.to_string()),
        user_name,
        table: stored.row.table,
        change: stored.row.change,
    });
    Ok(Json(ListRevertedRestrictionsResponse { restrictions: views.collect(), next }))
}

/// Handles `POST /v1/cluster/reverted-restrictions/acknowledge`.
pub(crate) async fn acknowledge(call: AdminCall) -> Result<Json<AcknowledgeRevertedRestrictionsResponse>, Problem> {
    let result = call.transact(|tx| Ok(restore::acknowledge_reverted(tx, &call.caller)?.into_inner())).await?;
    Ok(Json(AcknowledgeRevertedRestrictionsResponse { acknowledged: result.value }))
}
