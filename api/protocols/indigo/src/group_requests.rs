//! `/iam/group_requests`: members request to join groups, and group managers or administrators decide.

use axum::Json;
use raft_store_core::{Abort, Done, Read, Stored};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_enrolment::group_request::{
    AskError, DecideError, Decision, Filter, NoRequest, Shown, ask, decide, list, look, shown, withdraw,
};
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::group_request::{GroupRequestState, GroupRequests};
use woad_identity::step::Stop;
use woad_identity::{DomainError, RequestId};

use crate::operation::{Call, Empty, ListOf, MemberCall, Operation, Operations, Page};

const ALL: &str = "/iam/group_requests";
const ONE: &str = "/iam/group_requests/{id}";
/// Default page size. INDIGO IAM's is ten, and its dashboard never requests further pages.
const USUAL: i64 = 100;

pub(crate) fn operations(all: Operations) -> Operations {
    let query = &["username", "groupName", "status", "count", "startIndex"];
    all.with(&Operation::get(ALL, "List the group requests that you may see").query(query), every)
        .with(&Operation::post(ALL, "Request to join a group"), create)
        .with(&Operation::get(ONE, "Get a group request"), show)
        .with(&Operation::delete(ONE, "Delete a group request"), remove)
        .with(&Operation::post("/iam/group_requests/{id}/approve", "Approve a group request"), approve)
        .with(
            &Operation::post("/iam/group_requests/{id}/reject", "Reject a group request").query(&["motivation"]),
            reject,
        )
}

/// A request to join a group.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct RequestView {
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
struct NewRequest {
    /// The group's full name, `a/b/c`.
    #[serde(default)]
    group_name: String,
    /// The reason for joining.
    #[serde(default)]
    notes: String,
}

const fn status(state: GroupRequestState) -> &'static str {
    match state {
        GroupRequestState::Pending => "PENDING",
        GroupRequestState::Approved => "APPROVED",
        GroupRequestState::Refused => "REJECTED",
    }
}

impl From<Shown> for RequestView {
    fn from(shown: Shown) -> Self {
        Self {
            uuid: shown.id.to_string(),
            user_uuid: shown.person.key.1.to_string(),
            user_full_name: shown.called(),
            username: shown.person.row.user_name,
            group_name: shown.group_name,
            group_uuid: shown.group.to_string(),
            status: status(shown.state),
            notes: shown.row.notes,
            motivation: shown.row.reason,
            creation_time: shown.row.created_ms,
            last_update_time: shown.row.changed_ms,
        }
    }
}

/// Returns the error for an unknown request: 400, as in INDIGO IAM.
fn unknown(call: &MemberCall) -> IamError {
    IamError::bad(format!("Group request with UUID [{}] does not exist", call.parameter(0)))
}

/// Parses the ID in the path. A malformed ID becomes one that cannot exist.
fn id(call: &MemberCall) -> RequestId {
    RequestId::parse(call.parameter(0)).unwrap_or(RequestId([0; 16]))
}

async fn every(call: Call) -> Result<Json<ListOf<RequestView>>, IamError> {
    let page = Page::lenient(&call, USUAL)?;
    let named = |name| call.text(name).map(str::trim).filter(|text| !text.is_empty()).map(str::to_owned);
    let state = named("status").map(|wanted| {
        let state = GroupRequestState::ALL.into_iter().find(|state| status(*state).eq_ignore_ascii_case(&wanted));
        state.ok_or_else(|| IamError::bad("status must be PENDING, APPROVED or REJECTED"))
    });
    let filter = Filter { user_name: named("username"), group_name: named("groupName"), state: state.transpose()? };
    call.read(|view| {
        if call.caller.person().is_none() {
            call.may(view, Right::ReadRegistrations)?;
        }
        let found =
            list(view, call.realm_id(), &filter, &call.caller)?.map_err(|many| IamError::bad(many.to_string()))?;
        let (total, some) = page.of_all(found);
        Ok(Json(page.list(total, some.into_iter().map(RequestView::from).collect()).numbered()))
    })
    .await
}

async fn show(call: Call) -> Result<Json<RequestView>, IamError> {
    call.read(|view| {
        let found = look(view, call.realm_id(), id(&call), &call.caller)?;
        Ok(Json(found.ok_or_else(|| unknown(&call))?.into()))
    })
    .await
}

async fn create(call: Call<NewRequest>) -> Result<Json<RequestView>, IamError> {
    let person = call.person()?;
    let new = call.body(Right::ActFor(person)).await?;
    let name = new.group_name.trim().trim_start_matches('/');
    let id = RequestId::from_random(call.services.random()?);
    let done = call.transact(|tx| {
        call.may(tx, Right::ActFor(person))?;
        let no_group = || IamError::bad("Invalid membership request: group does not exist");
        let group = call.see(tx, Right::ReadGroups)?.group_by_full_name(name)?.ok_or_else(no_group)?;
        let realm = call.realm(tx)?;
        let refused = match ask(tx, &realm, group.key.1, &new.notes, id, &call.caller)?.into_inner() {
            Ok(made) => return Ok(made),
            Err(refused) => refused,
        };
        let user = user_name(&call, tx)?;
        Err(match refused {
            AskError::Asked => IamError::bad(format!("Group request already exists for [{user}, {name}]")),
            AskError::Member => IamError::bad(format!("User [{user}] is already member of the group [{name}]")),
            AskError::NoSuchGroup => no_group(),
            AskError::NoNotes => IamError::bad("Invalid membership request: notes cannot be empty"),
            other => DomainError::from(other).into(),
        }
        .into())
    });
    written(&call, done.await?).await
}

/// Returns a request as a transaction left it, for the caller who created or changed it.
async fn written(call: &MemberCall, done: Done<Stored<GroupRequests>>) -> Result<Json<RequestView>, IamError> {
    call.read_at(done.revision, |view| {
        let found = shown(view, call.realm_id(), done.answer.clone())?;
        Ok(Json(found.ok_or_else(|| unknown(call))?.into()))
    })
    .await
}

fn user_name(call: &MemberCall, read: &impl Read) -> Result<String, Abort> {
    let Some(person) = call.caller.person() else { return Ok(String::new()) };
    let found = call.see(read, Right::ReadPerson(person))?.user(person)?;
    Ok(found.map(|person| person.row.user_name).unwrap_or_default())
}

async fn remove(call: Call) -> Result<Empty<204>, IamError> {
    let done = call.transact(|tx| {
        let gone = withdraw(tx, call.realm_id(), id(&call), &call.caller)?.into_inner();
        gone.map_err(|NoRequest| unknown(&call).into())
    });
    done.await.map(|_| Empty)
}

async fn approve(call: Call) -> Result<Json<RequestView>, IamError> {
    settle(&call, &Decision::Approve { ends_ms: None }).await
}

async fn reject(call: Call) -> Result<Json<RequestView>, IamError> {
    let reason = call.text("motivation").unwrap_or_default().to_owned();
    settle(&call, &Decision::Refuse { reason }).await
}

async fn settle(call: &MemberCall, decision: &Decision) -> Result<Json<RequestView>, IamError> {
    let (id, random) = (id(call), call.services.random()?);
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?;
        let decided = decide(tx, &realm, id, decision, random, &call.caller)?.into_inner();
        decided.map_err(|refused| {
            Stop::Answer(match refused {
                DecideError::NoRequest(_) => unknown(call),
                DecideError::Decided { from, to } => {
                    IamError::bad(format!("Invalid group request transition: {} -> {}", status(from), status(to)))
                }
                DecideError::NoReason => IamError::bad("Reject motivation cannot be empty"),
                other => DomainError::from(other).into(),
            })
        })
    });
    written(call, done.await?).await
}
