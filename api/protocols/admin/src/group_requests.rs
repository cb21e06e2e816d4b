//! Handlers for users' requests to join groups.

use axum::Json;
use raft_store_core::{Done, Freshness, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::group_request::{ApproveGroupRequest, RefuseGroupRequest};
use woad_enrolment::group_request::{Decision, Filter, NoRequest, Shown, decide, list as found, shown};
use woad_http::Problem;
use woad_identity::group_request::{GroupRequestState, GroupRequests};
use woad_identity::step::Step;
use woad_identity::{DomainError, RequestId};

use crate::call::{Call, ClusterCall, bad, no_realm};
use crate::groups::GroupRef;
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

impl From<Shown> for GroupRequestView {
    fn from(shown: Shown) -> Self {
        Self {
            id: shown.id.to_string(),
            user: shown.person.key.1.to_string(),
            name: shown.called(),
            user_name: shown.person.row.user_name,
            group: shown.group.to_string(),
            group_name: shown.group_name,
            state: shown.state.name(),
            notes: shown.row.notes,
            reason: shown.row.reason,
            created_ms: shown.row.created_ms,
            changed_ms: shown.row.changed_ms,
        }
    }
}

/// A list of group requests.
#[derive(Serialize, JsonSchema)]
pub(crate) struct GroupRequestList {
    requests: Vec<GroupRequestView>,
}

/// Lists group requests. Without a user, group or state filter, lists the pending requests.
pub(crate) async fn list(call: Call) -> Result<Json<GroupRequestList>, Problem> {
    let (user, group, state) = (call.text("user"), call.text("group"), call.text("state"));
    let named = |state: &str| GroupRequestState::ALL.into_iter().find(|known| known.name() == state);
    let state = match state {
        Some(state) => Some(named(state).ok_or_else(|| bad("state must be pending, approved or refused"))?),
        None if user.is_none() && group.is_none() => Some(GroupRequestState::Pending),
        None => None,
    };
    let requests = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        // A user or group in the filter must exist.
        let user_name = user.map(|user| UserRef::lenient(user).find(seen)).transpose()?.map(|user| user.row.user_name);
        let group = group.map(|group| GroupRef::lenient(group).find(seen)).transpose()?;
        let group_name = group.map(|group| seen.full_name(group.key.1)).transpose()?.flatten();
        let filter = Filter { user_name, group_name, state };
        let found =
            found(view, &realm, &filter, &call.caller)?.map_err(|many| Problem::from(DomainError::from(many)))?;
        Ok(found.into_iter().map(GroupRequestView::from).collect())
    });
    Ok(Json(GroupRequestList { requests: requests.await? }))
}

pub(crate) async fn approve(call: Call<ApproveGroupRequest>) -> Result<Json<GroupRequestView>, Problem> {
    settle(&call, &Decision::Approve { ends_ms: call.body.ends_ms }).await
}

pub(crate) async fn refuse(call: Call<RefuseGroupRequest>) -> Result<Json<GroupRequestView>, Problem> {
    settle(&call, &Decision::Refuse { reason: call.body.reason.clone() }).await
}

fn no_request() -> Problem {
    DomainError::from(NoRequest).into()
}

async fn settle(call: &ClusterCall, decision: &Decision) -> Result<Json<GroupRequestView>, Problem> {
    let id = RequestId::parse(call.parameter(1)).map_err(|_| no_request())?;
    let random = call.random()?;
    let done: Done<Stored<GroupRequests>> = call
        .transact(|tx| {
            let realm = call.realm(tx)?;
            Ok(decide(tx, &realm, id, decision, random, &call.caller).step()?)
        })
        .await?;
    let found = call.view(Freshness::AtLeast(done.revision), |view| {
        let realm = call.realm(view)?.key;
        Ok(shown(view, &realm, done.answer.clone())?)
    });
    Ok(Json(found.await?.ok_or_else(no_realm)?.into()))
}
