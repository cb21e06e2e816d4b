//! Handlers for the custom scopes of a realm.

use axum::Json;
use raft_store_core::StoredRecord;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::scope::RealmScope;
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::RecordKey as _;
use woad_identity::tokens::realm_scope::{self, NewRealmScope, RealmScopeId, RealmScopes};
use woad_identity::transaction_step::TransactionStep;

use crate::call::{AdminCall, ClusterCall, not_found};
use crate::path::ScopePath;
use crate::responses::CreatedResponse;

/// A custom scope.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RealmScopeView {
    id: u64,
    #[serde(flatten)]
    scope: RealmScope,
    created_ms: u64,
}

impl RealmScopeView {
    fn from_stored(stored: StoredRecord<RealmScopes>) -> Self {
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

fn to_new_scope(scope: &RealmScope) -> NewRealmScope {
    let RealmScope { scope: value, description, restricted, default, path } = scope.clone();
    NewRealmScope { value, description, restricted, default, path }
}

fn scope_not_found() -> Problem {
    not_found("scope", "no-such-scope")
}

fn parse_id(path: &ScopePath) -> Result<RealmScopeId, Problem> {
    path.scope.parse().map(RealmScopeId).map_err(|_| scope_not_found())
}

async fn load_view(call: &ClusterCall, id: RealmScopeId) -> Result<RealmScopeView, Problem> {
    let scope_view = call.read(|view| {
        let scopes = realm_scope::list(view, &call.load_realm(view)?.key)?;
        Ok(RealmScopeView::from_stored(scopes.into_iter().find(|scope| scope.id() == id).ok_or_else(scope_not_found)?))
    });
    scope_view.await
}

/// Handles `POST /v1/realms/{realm}/scopes`.
pub(crate) async fn create(call: AdminCall<RealmScope>) -> Result<CreatedResponse<RealmScopeView>, Problem> {
    let realm = call.realm_id()?;
    let fields = to_new_scope(&call.body);
    let key = call.idempotency_key(realm.as_str())?;
    let result = call.transact(|tx| {
        create_once(tx, key.as_ref(), RealmScopeId::to_string, |tx| {
            call.load_realm(tx)?;
            Ok(realm_scope::create(tx, &realm, &fields, &call.caller).into_result()?)
        })
    });
    let (id, replayed) = match result.await?.value {
        CreateOutcome::Created(id) => (id, false),
        CreateOutcome::Replayed(id) => (id.parse().map(RealmScopeId).map_err(|_| scope_not_found())?, true),
    };
    Ok(CreatedResponse { location: None, replayed, body: load_view(&call, id).await? })
}

/// The custom scopes of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RealmScopeList")]
pub(crate) struct ListRealmScopesResponse {
    scopes: Vec<RealmScopeView>,
}

/// Handles `GET /v1/realms/{realm}/scopes`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListRealmScopesResponse>, Problem> {
    let scopes = call.read(|view| Ok(realm_scope::list(view, &call.load_realm(view)?.key)?));
    Ok(Json(ListRealmScopesResponse { scopes: scopes.await?.into_iter().map(RealmScopeView::from_stored).collect() }))
}

/// Handles `PUT /v1/realms/{realm}/scopes/{scope}`.
pub(crate) async fn replace(call: AdminCall<RealmScope, ScopePath>) -> Result<Json<RealmScopeView>, Problem> {
    let id = parse_id(&call.path)?;
    let fields = to_new_scope(&call.body);
    let replaced = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(realm_scope::replace(tx, &realm, id, &fields, &call.caller).into_result()?)
    });
    replaced.await?;
    load_view(&call, id).await.map(Json)
}

/// Handles `DELETE /v1/realms/{realm}/scopes/{scope}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, ScopePath>) -> Result<(), Problem> {
    let id = parse_id(&call.path)?;
    let deleted = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(realm_scope::delete(tx, &realm, id, &call.caller).into_result()?)
    });
    deleted.await?;
    Ok(())
}
