//! `/iam/api/scopes`: a realm's scopes. The system scopes come first, and their IDs never change.

use axum::Json;
use raft_store_core::{AbortError, Read, Tx};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::tokens::realm_scope::{self, NewRealmScope, RealmScopeId};
use woad_identity::tokens::scope::system::SYSTEM_SCOPES;
use woad_identity::transaction_step::{HandlerError, TransactionStep};

use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

/// The offset added to the ID of a realm's custom scope. It leaves room for the system scopes of later releases.
const CUSTOM_ID_OFFSET: u64 = 1_000;
/// The suffix of a scope that takes paths.
const PATH_SUFFIX: &str = ":/";

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    [("/iam/api/scopes", "/iam/api/scopes/{id}"), ("/api/scopes", "/api/scopes/{id}")].into_iter().fold(
        table,
        |table, (path, item_path)| {
            table
                .with(&Operation::get(path, "List the realm's scopes"), list)
                .with(&Operation::post(path, "Create a scope"), create)
                .with(&Operation::get(item_path, "Get a scope"), show)
                .with(&Operation::put(item_path, "Update a scope"), replace)
                .with(&Operation::delete(item_path, "Delete a custom scope"), delete)
        },
    )
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct ScopeView {
    id: u64,
    /// The scope's name. It ends with `:/` if the scope takes paths.
    value: String,
    description: Option<String>,
    /// Always null.
    icon: Option<String>,
    /// Whether clients that are created without scopes get this scope.
    default_scope: bool,
    /// Whether only an administrator can assign this scope to a client.
    restricted: bool,
    /// Always false.
    structured: bool,
}

/// The settings of a scope.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "ScopeBody")]
struct SaveScopeRequest {
    /// The scope's name, which cannot be changed. If it ends with `:/`, the scope takes a path, and a path includes all
    /// paths below it.
    value: Option<String>,
    description: Option<String>,
    default_scope: Option<bool>,
    restricted: Option<bool>,
}

impl SaveScopeRequest {
    fn to_new_scope(&self, value: &str) -> NewRealmScope {
        let name = value.strip_suffix(PATH_SUFFIX);
        NewRealmScope {
            value: name.unwrap_or(value).to_owned(),
            description: self.description.clone().unwrap_or_default(),
            restricted: self.restricted.unwrap_or_default(),
            default: self.default_scope.unwrap_or_default(),
            path: name.is_some(),
        }
    }
}

/// Returns every scope with its API ID, and the ID of the realm's own record for it, if there is one.
fn load_scopes(
    call: &AuthenticatedCall,
    read: &dyn Read,
) -> Result<Vec<(ScopeView, Option<RealmScopeId>)>, AbortError> {
    let realm = call.realm_id();
    let custom = realm_scope::list(read, realm)?.into_iter().map(|custom| {
        let suffix = if custom.row.path { PATH_SUFFIX } else { "" };
        (format!("{}{suffix}", custom.row.value), custom.key.1)
    });
    let custom: Vec<(String, RealmScopeId)> = custom.collect();
    let scopes = realm_scope::list_known(read, realm)?.into_iter().zip(1..).map(|(scope, position)| {
        let stored_id = custom.iter().find(|(value, _)| *value == scope.value).map(|(_, id)| *id);
        let is_system = SYSTEM_SCOPES.iter().any(|system| system.value == scope.value);
        let view = ScopeView {
            id: stored_id.filter(|_| !is_system).map_or(position, |id| id.0.saturating_add(CUSTOM_ID_OFFSET)),
            value: scope.value,
            description: Some(scope.description).filter(|text| !text.is_empty()),
            icon: None,
            default_scope: scope.default,
            restricted: scope.restricted,
            structured: false,
        };
        (view, stored_id)
    });
    Ok(scopes.collect())
}

/// Loads the scope whose ID is in the path.
fn load_scope(
    call: &AuthenticatedCall,
    path: &IdPath,
    read: &dyn Read,
) -> Result<(ScopeView, Option<RealmScopeId>), HandlerError<IamError>> {
    let id = path.id.parse::<u64>().ok();
    let found = load_scopes(call, read)?.into_iter().find(|(scope, _)| Some(scope.id) == id);
    Ok(found.ok_or_else(|| IamError::not_found("Scope id not found"))?)
}

async fn list(call: IamCall) -> Result<Json<Vec<ScopeView>>, IamError> {
    let scopes = call.read(|view| {
        call.authorize(view, Permission::ReadScopes)?;
        Ok(load_scopes(&call, view)?.into_iter().map(|(scope, _)| scope).collect())
    });
    scopes.await.map(Json)
}

async fn show(call: IamCall<(), IdPath>) -> Result<Json<ScopeView>, IamError> {
    let scope = call.read(|view| {
        call.authorize(view, Permission::ReadScopes)?;
        Ok(load_scope(&call, &call.path, view)?.0)
    });
    scope.await.map(Json)
}

async fn create(call: IamCall<SaveScopeRequest>) -> Result<Json<ScopeView>, IamError> {
    let body = call.body(Permission::Administer).await?;
    let value = body.value.as_deref().unwrap_or_default();
    let transaction = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        if let Some((existing, _)) = load_scopes(&call, tx)?.into_iter().find(|(existing, _)| existing.value == value) {
            return Err(IamError::conflict(format!("The scope {value} already exists, with ID {}", existing.id)).into());
        }
        realm_scope::create(tx, call.realm_id(), &body.to_new_scope(value), &call.caller).into_result()?;
        load_saved_scope(&call, tx, value)
    });
    transaction.await.map(|transaction| Json(transaction.value))
}

fn load_saved_scope(call: &AuthenticatedCall, tx: &Tx<'_>, value: &str) -> Result<ScopeView, HandlerError<IamError>> {
    let found = load_scopes(call, tx)?.into_iter().find(|(scope, _)| scope.value == value);
    Ok(found.ok_or_else(|| AbortError::corrupt("a scope that was just written"))?.0)
}

async fn replace(call: IamCall<SaveScopeRequest, IdPath>) -> Result<Json<ScopeView>, IamError> {
    let body = call.body(Permission::Administer).await?;
    let transaction = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let (old, _) = load_scope(&call, &call.path, tx)?;
        if body.value.as_ref().is_some_and(|value| !value.is_empty() && *value != old.value) {
            let text = format!("A scope's value cannot be changed: delete {} and create a new scope", old.value);
            return Err(IamError::bad_request(text).into());
        }
        realm_scope::upsert(tx, call.realm_id(), &body.to_new_scope(&old.value), &call.caller).into_result()?;
        load_saved_scope(&call, tx, &old.value)
    });
    transaction.await.map(|transaction| Json(transaction.value))
}

async fn delete(call: IamCall<(), IdPath>) -> Result<EmptyResponse<200>, IamError> {
    let transaction = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        match load_scope(&call, &call.path, tx)? {
            (scope, Some(id)) if scope.id > CUSTOM_ID_OFFSET => {
                Ok(realm_scope::delete(tx, call.realm_id(), id, &call.caller).into_result()?)
            }
            (scope, _) => {
                Err(IamError::bad_request(format!("The scope {} is built in and cannot be deleted", scope.value))
                    .into())
            }
        }
    });
    transaction.await.map(|_| EmptyResponse)
}
