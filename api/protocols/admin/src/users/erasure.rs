//! Handlers for erasing users, tracking erasures and readmitting erased users.

use axum::Json;
use raft_store_core::{Freshness, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::erasure::ReadmitUserRequest;
use woad_http::Problem;
use woad_identity::UserId;
use woad_identity::lifecycle::erasure::{self, ErasedUsers};
use woad_identity::transaction_step::TransactionStep;

use super::UserRef;
use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::{ErasurePath, UserPath};

/// Maximum number of erasures per page.
const MAX_PAGE: usize = 500;

/// The number of removed records of one kind.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RemovedView")]
struct RemovedRecordsView {
    #[serde(rename = "what")]
    kind: String,
    count: u64,
}

/// An erasure. Contains nothing that identifies the user.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ErasureView {
    /// The pseudonym that identifies the user in the audit log since the erasure.
    id: String,
    erased_ms: u64,
    /// The time at which the erasure was completed; null while data remains.
    done_ms: Option<u64>,
    /// The time at which the user was readmitted; null if they were not.
    readmitted_ms: Option<u64>,
    removed: Vec<RemovedRecordsView>,
}

impl From<StoredRecord<ErasedUsers>> for ErasureView {
    fn from(StoredRecord { key: (_, id), row, .. }: StoredRecord<ErasedUsers>) -> Self {
        let non_zero = |timestamp_ms: u64| Some(timestamp_ms).filter(|timestamp_ms| *timestamp_ms != 0);
        Self {
            id: id.to_string(),
            erased_ms: row.erased_ms,
            done_ms: non_zero(row.done_ms),
            readmitted_ms: non_zero(row.readmitted_ms),
            removed: row
                .removed
                .into_iter()
                .map(|entry| RemovedRecordsView { kind: entry.kind, count: entry.count })
                .collect(),
        }
    }
}

/// Returns whether a delete request asks for erasure.
pub(super) fn is_requested(call: &ClusterCall) -> Result<bool, Problem> {
    match call.query_param("erase") {
        None | Some("false") => Ok(false),
        Some("true") => Ok(true),
        Some(_) => Err(bad_request("erase must be true or false")),
    }
}

/// Erases the user in the request path. A user who was already deleted must be specified by ID.
pub(super) async fn erase(call: &ClusterCall, path: &UserPath) -> Result<Json<ErasureView>, Problem> {
    let user_ref = UserRef::parse(&path.user)?;
    let pseudonym = UserId::from_random(call.random_bytes()?);
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let id = match &user_ref {
            UserRef::Id(id) => *id,
            name @ UserRef::Name(_) => name.load(call.authorize_read(tx, &realm)?)?.key.1,
        };
        Ok(erasure::erase(tx, &realm, id, pseudonym, &call.caller).into_result()?)
    });
    let result = result.await?;
    load_view(call, result.value, Freshness::AtLeast(result.revision)).await
}

async fn load_view(call: &ClusterCall, id: UserId, freshness: Freshness) -> Result<Json<ErasureView>, Problem> {
    let realm = call.realm_id()?;
    let erased = call.read_at(freshness, |view| Ok(erasure::get(view, &realm, id, &call.caller)?)).await?;
    erased.map(|erased| Json(erased.into())).ok_or_else(erasure_not_found)
}

fn erasure_not_found() -> Problem {
    not_found("erasure", "no-such-erasure")
}

/// Handles `GET /v1/realms/{realm}/erasures/{erasure}`.
pub(crate) async fn show(call: AdminCall<EmptyBody, ErasurePath>) -> Result<Json<ErasureView>, Problem> {
    let id = UserId::parse(&call.path.erasure).map_err(|_| erasure_not_found())?;
    load_view(&call, id, Freshness::Linearizable).await
}

/// One page of erasures.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Erasures")]
pub(crate) struct ErasurePage {
    erasures: Vec<ErasureView>,
    /// The value of `after` for the next page; null on the last page.
    next: Option<String>,
}

/// Handles `GET /v1/realms/{realm}/erasures`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ErasurePage>, Problem> {
    let limit = call.page_size(MAX_PAGE)?;
    let after = call
        .query_param("after")
        .map(UserId::parse)
        .transpose()
        .map_err(|_| bad_request("after must be the value of next in an earlier page"))?;
    let page = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        Ok(erasure::list(view, &realm, after, limit, &call.caller)?)
    });
    let erasures: Vec<ErasureView> = page.await?.into_iter().map(ErasureView::from).collect();
    let next = erasures.last().filter(|_| erasures.len() == limit).map(|last| last.id.clone());
    Ok(Json(ErasurePage { erasures, next }))
}

/// The readmitted users, by their pseudonyms in the audit log.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Readmitted")]
pub(crate) struct ReadmitUserResponse {
    erasures: Vec<String>,
}

/// Handles `POST /v1/realms/{realm}/readmissions`.
pub(crate) async fn readmit(call: AdminCall<ReadmitUserRequest>) -> Result<Json<ReadmitUserResponse>, Problem> {
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(erasure::readmit(tx, &realm, &call.body.login, &call.caller).into_result()?)
    });
    Ok(Json(ReadmitUserResponse { erasures: result.await?.value.iter().map(ToString::to_string).collect() }))
}
