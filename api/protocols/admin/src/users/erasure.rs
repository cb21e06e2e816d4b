//! Handlers for erasing users, tracking erasures and exporting a user's data.

use axum::Json;
use raft_store_core::{Freshness, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_admin_api::erasure::Readmit;
use woad_http::Problem;
use woad_http::own_data::own_data;
use woad_identity::UserId;
use woad_identity::erasure::{self, ErasedPeople};
use woad_identity::step::Step;

use super::{UserRef, no_user};
use crate::call::{Call, ClusterCall, bad, not_found};

/// Maximum number of erasures per page.
const MAX_PAGE: usize = 500;

/// The number of removed records of one kind.
#[derive(Serialize, JsonSchema)]
struct RemovedView {
    what: String,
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
    removed: Vec<RemovedView>,
}

impl From<Stored<ErasedPeople>> for ErasureView {
    fn from(Stored { key: (_, id), row, .. }: Stored<ErasedPeople>) -> Self {
        let some = |at: u64| Some(at).filter(|at| *at != 0);
        Self {
            id: id.to_string(),
            erased_ms: row.erased_ms,
            done_ms: some(row.done_ms),
            readmitted_ms: some(row.readmitted_ms),
            removed: row.removed.into_iter().map(|one| RemovedView { what: one.what, count: one.count }).collect(),
        }
    }
}

/// Returns whether a delete request asks for erasure.
pub(super) fn is_wanted(call: &ClusterCall) -> Result<bool, Problem> {
    match call.text("erase") {
        None | Some("false") => Ok(false),
        Some("true") => Ok(true),
        Some(_) => Err(bad("erase must be true or false")),
    }
}

/// Erases the user in the request path. A user who was already deleted must be specified by ID.
pub(super) async fn erase(call: &ClusterCall) -> Result<Json<ErasureView>, Problem> {
    let (named, called) = (UserRef::parse(call.parameter(1))?, UserId::from_random(call.random()?));
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        let id = match &named {
            UserRef::Id(id) => *id,
            name @ UserRef::Name(_) => name.find(call.see(tx, &realm)?)?.key.1,
        };
        Ok(erasure::erase(tx, &realm, id, called, &call.caller).step()?)
    });
    let done = done.await?;
    found(call, done.answer, Freshness::AtLeast(done.revision)).await
}

async fn found(call: &ClusterCall, id: UserId, fresh: Freshness) -> Result<Json<ErasureView>, Problem> {
    let realm = call.realm_id()?;
    let erased = call.view(fresh, |view| Ok(erasure::get(view, &realm, id, &call.caller)?)).await?;
    erased.map(|erased| Json(erased.into())).ok_or_else(no_erasure)
}

fn no_erasure() -> Problem {
    not_found("erasure", "no-such-erasure")
}

pub(crate) async fn show(call: Call) -> Result<Json<ErasureView>, Problem> {
    let id = UserId::parse(call.parameter(1)).map_err(|_| no_erasure())?;
    found(&call, id, Freshness::Linearizable).await
}

/// One page of erasures.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Erasures {
    erasures: Vec<ErasureView>,
    /// The value of `after` for the next page; null on the last page.
    next: Option<String>,
}

pub(crate) async fn list(call: Call) -> Result<Json<Erasures>, Problem> {
    let limit = call.page_size(MAX_PAGE)?;
    let after =
        call.text("after").map(UserId::parse).transpose().map_err(|_| bad("after must be the value of next in an earlier page"))?;
    let page = call.read(|view| {
        let realm = call.realm(view)?.key;
        Ok(erasure::list(view, &realm, after, limit, &call.caller)?)
    });
    let erasures: Vec<ErasureView> = page.await?.into_iter().map(ErasureView::from).collect();
    let next = erasures.last().filter(|_| erasures.len() == limit).map(|last| last.id.clone());
    Ok(Json(Erasures { erasures, next }))
}

/// The readmitted users, by their pseudonyms in the audit log.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Readmitted {
    erasures: Vec<String>,
}

pub(crate) async fn readmit(call: Call<Readmit>) -> Result<Json<Readmitted>, Problem> {
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(erasure::readmit(tx, &realm, &call.body.login, &call.caller).step()?)
    });
    Ok(Json(Readmitted { erasures: done.await?.answer.iter().map(ToString::to_string).collect() }))
}

pub(crate) async fn data(call: Call) -> Result<Json<Value>, Problem> {
    let named = UserRef::parse(call.parameter(1))?;
    let found = call.read(|view| {
        let realm = call.realm(view)?.key;
        let id = named.find(call.see(view, &realm)?)?.key.1;
        Ok((realm, id))
    });
    let (realm, id) = found.await?;
    let store = &call.running.services.store;
    own_data(store, &call.request, (&realm, id), &call.caller).await?.map(Json).ok_or_else(no_user)
}
