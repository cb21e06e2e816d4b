//! Handlers for the custom scopes of a realm.

use axum::Json;
use raft_store_core::Stored;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::scope::RealmScope;
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::realm_scope::{self, NewRealmScope, RealmScopeId, RealmScopes};
use woad_identity::step::Step;

use crate::answer::Created;
use crate::call::{Call, ClusterCall, not_found};

/// A custom scope.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RealmScopeView {
    id: u64,
    #[serde(flatten)]
    scope: RealmScope,
    created_ms: u64,
}

impl RealmScopeView {
    fn of(stored: Stored<RealmScopes>) -> Self {
        let row = stored.row;
        let scope = RealmScope {
            scope: row.value,
            description: row.description,
            restricted: row.restricted,
            default: row.default,
            path: row.path,
        };
        Self { id: stored.key.1.0, scope, created_ms: row.created_ms }
    }
}

fn fields(scope: &RealmScope) -> NewRealmScope {
    let RealmScope { scope: value, description, restricted, default, path } = scope.clone();
    NewRealmScope { value, description, restricted, default, path }
}

fn no_scope() -> Problem {
    not_found("scope", "no-such-scope")
}

fn id(call: &ClusterCall) -> Result<RealmScopeId, Problem> {
    call.parameter(1).parse().map(RealmScopeId).map_err(|_| no_scope())
}

async fn shown(call: &ClusterCall, id: RealmScopeId) -> Result<RealmScopeView, Problem> {
    let made = call.read(|view| {
        let all = realm_scope::list(view, &call.realm(view)?.key)?;
        Ok(RealmScopeView::of(all.into_iter().find(|scope| scope.key.1 == id).ok_or_else(no_scope)?))
    });
    made.await
}

pub(crate) async fn create(call: Call<RealmScope>) -> Result<Created<RealmScopeView>, Problem> {
    let (realm, fields) = (call.realm_id()?, fields(&call.body));
    let key = call.idempotency_key(realm.as_str())?;
    let done = call.transact(|tx| {
        idempotent(tx, key.as_ref(), RealmScopeId::to_string, |tx| {
            call.realm(tx)?;
            Ok(realm_scope::create(tx, &realm, &fields, &call.caller).step()?)
        })
    });
    let (id, replayed) = match done.await?.answer {
        Creation::Made(id) => (id, false),
        Creation::Replayed(id) => (id.parse().map(RealmScopeId).map_err(|_| no_scope())?, true),
    };
    Ok(Created { location: None, replayed, body: shown(&call, id).await? })
}

/// The custom scopes of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RealmScopeList {
    scopes: Vec<RealmScopeView>,
}

pub(crate) async fn list(call: Call) -> Result<Json<RealmScopeList>, Problem> {
    let all = call.read(|view| Ok(realm_scope::list(view, &call.realm(view)?.key)?));
    Ok(Json(RealmScopeList { scopes: all.await?.into_iter().map(RealmScopeView::of).collect() }))
}

pub(crate) async fn replace(call: Call<RealmScope>) -> Result<Json<RealmScopeView>, Problem> {
    let (id, fields) = (id(&call)?, fields(&call.body));
    let replaced = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(realm_scope::replace(tx, &realm, id, &fields, &call.caller).step()?)
    });
    replaced.await?;
    shown(&call, id).await.map(Json)
}

pub(crate) async fn delete(call: Call) -> Result<(), Problem> {
    let id = id(&call)?;
    let deleted = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(realm_scope::delete(tx, &realm, id, &call.caller).step()?)
    });
    deleted.await?;
    Ok(())
}
