//! Handlers for users' requests to join groups.

use axum::Json;
use raft_store_core::{Freshness, StoreResponse, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::group_request::{ApproveGroupRequest, RejectGroupRequest};
use woad_enrolment::group_request::{
    GroupRequestDecision, GroupRequestFilter, GroupRequestNotFoundError, ResolvedGroupRequest, decide,
    list as list_requests, resolve,
};
use woad_http::Problem;
use woad_identity::lifecycle::group_request::{GroupRequestState, GroupRequests};
use woad_identity::transaction_step::TransactionStep;
use woad_identity::{DomainError, RecordKey as _, RequestId};

use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::groups::GroupRef;
use crate::path::GroupRequestPath;
use crate::users::UserRef;

/// A request to join a group.
#[derive(Serialize, JsonSchema)]
pub(crate) struct GroupRequestView {
    id: String,
    /// The ID of the user who wants to join.
    user: String,
    user_name: String,
    /// The user's display name.
    name: String,
    group: String,
    /// The group's full name.
    group_name: String,
    /// `pending`, `approved` or `refused`.
    state: &'static str,
    /// The user's reason for wanting to join.
    notes: String,
    /// The reason why the request was rejected.
    #[serde(skip_serializing_if = "String::is_empty")]
    reason: String,
    created_ms: u64,
    /// The time of the last state change.
    changed_ms: u64,
}

impl From<ResolvedGroupRequest> for GroupRequestView {
    fn from(details: ResolvedGroupRequest) -> Self {
        Self {
            id: details.id.to_string(),
            user: details.user.id().to_string(),
            name: details.display_name(),
            user_name: details.user.row.user_name,
            group: details.group.to_string(),
            group_name: details.group_name,
            state: details.state.name(),
            notes: details.row.notes,
            reason: details.row.reason,
            created_ms: details.row.created_ms,
            changed_ms: details.row.changed_ms,
        }
    }
}

/// A list of group requests.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "GroupRequestList")]
pub(crate) struct ListGroupRequestsResponse {
    requests: Vec<GroupRequestView>,
}

/// Lists group requests. Without a user, group or state filter, lists the pending requests.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListGroupRequestsResponse>, Problem> {
    let user = call.query_param("user");
    let group = call.query_param("group");
    let state = call.query_param("state");
    let parse_state = |state: &str| GroupRequestState::ALL.into_iter().find(|candidate| candidate.name() == state);
    let state = match state {
        Some(state) => {
            Some(parse_state(state).ok_or_else(|| bad_request("state must be pending, approved or refused"))?)
        }
        None if user.is_none() && group.is_none() => Some(GroupRequestState::Pending),
        None => None,
    };
    let requests = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        // A user or group in the filter must exist.
        let user_name =
            user.map(|user| UserRef::parse_lenient(user).load(access)).transpose()?.map(|user| user.row.user_name);
        let group = group.map(|group| GroupRef::parse_lenient(group).load(access)).transpose()?;
        let group_name = group.map(|group| access.full_name(group.id())).transpose()?.flatten();
        let filter = GroupRequestFilter { user_name, group_name, state };
        let matched_requests = list_requests(view, &realm, &filter, &call.caller)?
            .map_err(|error| Problem::from(DomainError::from(error)))?;
        Ok(matched_requests.into_iter().map(GroupRequestView::from).collect())
    });
    Ok(Json(ListGroupRequestsResponse { requests: requests.await? }))
}

/// Handles `POST /v1/realms/{realm}/group-requests/{request}/approve`.
pub(crate) async fn approve(
    call: AdminCall<ApproveGroupRequest, GroupRequestPath>,
) -> Result<Json<GroupRequestView>, Problem> {
    apply_decision(&call, &call.path, &GroupRequestDecision::Approve { expires_ms: call.body.expires_ms }).await
}

/// Handles `POST /v1/realms/{realm}/group-requests/{request}/refuse`.
pub(crate) async fn reject(
    call: AdminCall<RejectGroupRequest, GroupRequestPath>,
) -> Result<Json<GroupRequestView>, Problem> {
    apply_decision(&call, &call.path, &GroupRequestDecision::Reject { reason: call.body.reason.clone() }).await
}

fn request_not_found() -> Problem {
    DomainError::from(GroupRequestNotFoundError).into()
}

async fn apply_decision(
    call: &ClusterCall,
    path: &GroupRequestPath,
    decision: &GroupRequestDecision,
) -> Result<Json<GroupRequestView>, Problem> {
    let id = RequestId::parse(&path.request).map_err(|_| request_not_found())?;
    let random = call.random_bytes()?;
    let result: StoreResponse<StoredRecord<GroupRequests>> = call
        .transact(|tx| {
            let realm = call.load_realm(tx)?;
            Ok(decide(tx, &realm, id, decision, random, &call.caller).into_result()?)
        })
        .await?;
    let request_view = call.read_at(Freshness::AtLeast(result.revision), |view| {
        let realm = call.load_realm(view)?.key;
        Ok(resolve(view, &realm, result.value.clone())?)
    });
    Ok(Json(request_view.await?.ok_or_else(request_not_found)?.into()))
}
