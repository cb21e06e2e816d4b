//! `/iam/group_requests`: members request to join groups, and group managers or administrators decide.

use axum::Json;
use raft_store_core::{AbortError, Read, StoreResponse, StoredRecord};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_enrolment::group_request::{
    CreateGroupRequestError, DecideGroupRequestError, GroupRequestDecision, GroupRequestFilter,
    GroupRequestNotFoundError, ResolvedGroupRequest, create_request, decide, find_request, list, resolve, withdraw,
};
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::lifecycle::group_request::{GroupRequestState, GroupRequests};
use woad_identity::transaction_step::HandlerError;
use woad_identity::{DomainError, RecordKey as _, RequestId};

use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, ListResponse, Operation, OperationTable, PageRange};
use crate::path::IdPath;

const PATH: &str = "/iam/group_requests";
const ITEM_PATH: &str = "/iam/group_requests/{id}";
/// Default page size. INDIGO IAM's is ten, and its dashboard never requests further pages.
const DEFAULT_PAGE_SIZE: i64 = 100;

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    let query = &["username", "groupName", "status", "count", "startIndex"];
    table
        .with(&Operation::get(PATH, "List the group requests that you may see").query(query), handle_list)
        .with(&Operation::post(PATH, "Request to join a group"), handle_create)
        .with(&Operation::get(ITEM_PATH, "Get a group request"), handle_show)
        .with(&Operation::delete(ITEM_PATH, "Delete a group request"), handle_delete)
        .with(&Operation::post("/iam/group_requests/{id}/approve", "Approve a group request"), handle_approve)
        .with(
            &Operation::post("/iam/group_requests/{id}/reject", "Reject a group request").query(&["motivation"]),
            handle_reject,
        )
}

/// A request to join a group.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "RequestView")]
struct GroupRequestResponse {
    uuid: String,
    /// The ID of the user who wants to join.
    user_uuid: String,
    user_full_name: String,
    username: String,
    /// The group's full name, `a/b/c`.
    group_name: String,
    group_uuid: String,
    /// PENDING, APPROVED or REJECTED.
    status: &'static str,
    /// The user's reason for joining.
    notes: String,
    /// The reason for the rejection.
    #[serde(skip_serializing_if = "String::is_empty")]
    motivation: String,
    /// The creation time, in ms since 1970.
    creation_time: u64,
    /// The time of the last update, in ms since 1970.
    last_update_time: u64,
}

/// A new request to join a group.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "NewGroupRequest")]
struct JoinGroupRequest {
    /// The group's full name, `a/b/c`.
    #[serde(default)]
    group_name: String,
    /// The reason for joining.
    #[serde(default)]
    notes: String,
}

const fn status_name(state: GroupRequestState) -> &'static str {
    match state {
        GroupRequestState::Pending => "PENDING",
        GroupRequestState::Approved => "APPROVED",
        GroupRequestState::Rejected => "REJECTED",
    }
}

impl From<ResolvedGroupRequest> for GroupRequestResponse {
    fn from(details: ResolvedGroupRequest) -> Self {
        Self {
            uuid: details.id.to_string(),
            user_uuid: details.user.id().to_string(),
            user_full_name: details.display_name(),
            username: details.user.row.user_name,
            group_name: details.group_name,
            group_uuid: details.group.to_string(),
            status: status_name(details.state),
            notes: details.row.notes,
            motivation: details.row.reason,
            creation_time: details.row.created_ms,
            last_update_time: details.row.changed_ms,
        }
    }
}

/// Returns the error for an unknown request: 400, as in INDIGO IAM.
fn request_not_found(id: &str) -> IamError {
    IamError::bad_request(format!("Group request with UUID [{id}] does not exist"))
}

/// Parses the ID in the path. A malformed ID becomes one that cannot exist.
fn parse_request_id(path: &IdPath) -> RequestId {
    RequestId::parse(&path.id).unwrap_or(RequestId([0; 16]))
}

async fn handle_list(call: IamCall) -> Result<Json<ListResponse<GroupRequestResponse>>, IamError> {
    let page = PageRange::parse_lenient(&call, DEFAULT_PAGE_SIZE)?;
    let parameter = |name| call.param(name).map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned);
    let state = parameter("status").map(|requested| {
        let state =
            GroupRequestState::ALL.into_iter().find(|state| status_name(*state).eq_ignore_ascii_case(&requested));
        state.ok_or_else(|| IamError::bad_request("status must be PENDING, APPROVED or REJECTED"))
    });
    let filter = GroupRequestFilter {
        user_name: parameter("username"),
        group_name: parameter("groupName"),
        state: state.transpose()?,
    };
    call.read(|view| {
        if call.caller.user_id().is_none() {
            call.authorize(view, Permission::ReadRegistrations)?;
        }
        let requests = list(view, call.realm_id(), &filter, &call.caller)?
            .map_err(|error| IamError::bad_request(error.to_string()))?;
        let (total, entries) = page.slice(requests);
        Ok(Json(
            page.to_response(total, entries.into_iter().map(GroupRequestResponse::from).collect()).with_page_numbers(),
        ))
    })
    .await
}

async fn handle_show(call: IamCall<(), IdPath>) -> Result<Json<GroupRequestResponse>, IamError> {
    call.read(|view| {
        let request = find_request(view, call.realm_id(), parse_request_id(&call.path), &call.caller)?;
        Ok(Json(request.ok_or_else(|| request_not_found(&call.path.id))?.into()))
    })
    .await
}

async fn handle_create(call: IamCall<JoinGroupRequest>) -> Result<Json<GroupRequestResponse>, IamError> {
    let user_id = call.require_user()?;
    let new = call.body(Permission::ManageSessions(user_id)).await?;
    let name = new.group_name.trim().trim_start_matches('/');
    let id = RequestId::from_random(call.services.random()?);
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::ManageSessions(user_id))?;
        let group_not_found = || IamError::bad_request("Invalid membership request: group does not exist");
        let group =
            call.authorize_read(tx, Permission::ReadGroups)?.group_by_full_name(name)?.ok_or_else(group_not_found)?;
        let realm = call.load_realm(tx)?;
        let error = match create_request(tx, &realm, group.id(), &new.notes, id, &call.caller)?.into_inner() {
            Ok(created) => return Ok(created),
            Err(error) => error,
        };
        let user = load_caller_user_name(&call, tx)?;
        Err(match error {
            CreateGroupRequestError::AlreadyRequested => {
                IamError::bad_request(format!("Group request already exists for [{user}, {name}]"))
            }
            CreateGroupRequestError::AlreadyMember => {
                IamError::bad_request(format!("User [{user}] is already member of the group [{name}]"))
            }
            CreateGroupRequestError::GroupNotFound => group_not_found(),
            CreateGroupRequestError::MissingNotes => {
                IamError::bad_request("Invalid membership request: notes cannot be empty")
            }
            other => DomainError::from(other).into(),
        }
        .into())
    });
    load_written_request(&call, "", result.await?).await
}

/// Returns a request as a transaction left it, for the caller who created or changed it.
/// `requested_id` is the ID in the path, for the error message; it is empty for a new request.
async fn load_written_request(
    call: &AuthenticatedCall,
    requested_id: &str,
    result: StoreResponse<StoredRecord<GroupRequests>>,
) -> Result<Json<GroupRequestResponse>, IamError> {
    call.read_at(result.revision, |view| {
        let request = resolve(view, call.realm_id(), result.value.clone())?;
        Ok(Json(request.ok_or_else(|| request_not_found(requested_id))?.into()))
    })
    .await
}

fn load_caller_user_name(call: &AuthenticatedCall, read: &dyn Read) -> Result<String, AbortError> {
    let Some(user) = call.caller.user_id() else { return Ok(String::new()) };
    let stored = call.authorize_read(read, Permission::ReadUser(user))?.user(user)?;
    Ok(stored.map_or_default(|user| user.row.user_name))
}

async fn handle_delete(call: IamCall<(), IdPath>) -> Result<EmptyResponse<204>, IamError> {
    let result = call.transact(|tx| {
        let removed = withdraw(tx, call.realm_id(), parse_request_id(&call.path), &call.caller)?.into_inner();
        removed.map_err(|GroupRequestNotFoundError| request_not_found(&call.path.id).into())
    });
    result.await.map(|_| EmptyResponse)
}

async fn handle_approve(call: IamCall<(), IdPath>) -> Result<Json<GroupRequestResponse>, IamError> {
    apply_decision(&call, &call.path, &GroupRequestDecision::Approve { expires_ms: None }).await
}

async fn handle_reject(call: IamCall<(), IdPath>) -> Result<Json<GroupRequestResponse>, IamError> {
    let reason = call.param("motivation").unwrap_or_default().to_owned();
    apply_decision(&call, &call.path, &GroupRequestDecision::Reject { reason }).await
}

async fn apply_decision(
    call: &AuthenticatedCall,
    path: &IdPath,
    decision: &GroupRequestDecision,
) -> Result<Json<GroupRequestResponse>, IamError> {
    let id = parse_request_id(path);
    let random = call.services.random()?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        let decided = decide(tx, &realm, id, decision, random, &call.caller)?.into_inner();
        decided.map_err(|error| {
            HandlerError::Response(match error {
                DecideGroupRequestError::NotFound(_) => request_not_found(&path.id),
                DecideGroupRequestError::AlreadyDecided { from, to } => IamError::bad_request(format!(
                    "Invalid group request transition: {} -> {}",
                    status_name(from),
                    status_name(to)
                )),
                DecideGroupRequestError::MissingReason => IamError::bad_request("Reject motivation cannot be empty"),
                other => DomainError::from(other).into(),
            })
        })
    });
    load_written_request(call, &path.id, result.await?).await
}
