//! `/iam/api/scopes`: a realm's scopes. The system scopes come first, and their IDs never change.

use axum::Json;
use raft_store_core::{Abort, Read, Tx};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::realm_scope::{self, NewRealmScope, RealmScopeId};
use woad_identity::scope::system::SYSTEM_SCOPES;
use woad_identity::step::{Step, Stop};

use crate::operation::{Call, Empty, MemberCall, Operation, Operations};

/// The offset added to the ID of a realm's custom scope. It leaves room for the system scopes of later releases.
const OWN: u64 = 1_000;
/// The suffix of a scope that takes paths.
const ANY_PATH: &str = ":/";

pub(crate) fn operations(all: Operations) -> Operations {
    [("/iam/api/scopes", "/iam/api/scopes/{id}"), ("/api/scopes", "/api/scopes/{id}")].into_iter().fold(
        all,
        |all, (path, one)| {
            all.with(&Operation::get(path, "List the realm's scopes"), list)
                .with(&Operation::post(path, "Create a scope"), create)
                .with(&Operation::get(one, "Get a scope"), show)
                .with(&Operation::put(one, "Update a scope"), replace)
                .with(&Operation::delete(one, "Delete a custom scope"), delete)
        },
    )
}

/// A scope.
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
struct ScopeBody {
    /// The scope's name, which cannot be changed. If it ends with `:/`, the scope takes a path, and a path includes all
    /// paths below it.
    value: Option<String>,
    description: Option<String>,
    default_scope: Option<bool>,
    restricted: Option<bool>,
}

impl ScopeBody {
    fn scope(&self, value: &str) -> NewRealmScope {
        let name = value.strip_suffix(ANY_PATH);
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
fn known(call: &MemberCall, read: &impl Read) -> Result<Vec<(ScopeView, Option<RealmScopeId>)>, Abort> {
    let realm = call.realm_id();
    let own = realm_scope::list(read, realm)?.into_iter().map(|own| {
        let end = if own.row.path { ANY_PATH } else { "" };
        (format!("{}{end}", own.row.value), own.key.1)
    });
    let own: Vec<(String, RealmScopeId)> = own.collect();
    let all = realm_scope::known(read, realm)?.into_iter().zip(1..).map(|(scope, place)| {
        let kept = own.iter().find(|(value, _)| *value == scope.value).map(|(_, id)| *id);
        let is_system = SYSTEM_SCOPES.iter().any(|system| system.value == scope.value);
        let view = ScopeView {
            id: kept.filter(|_| !is_system).map_or(place, |id| id.0.saturating_add(OWN)),
            value: scope.value,
            description: Some(scope.description).filter(|text| !text.is_empty()),
            icon: None,
            default_scope: scope.default,
            restricted: scope.restricted,
            structured: false,
        };
        (view, kept)
    });
    Ok(all.collect())
}

/// Loads the scope whose ID is in the path.
fn named(call: &MemberCall, read: &impl Read) -> Result<(ScopeView, Option<RealmScopeId>), Stop<IamError>> {
    let id = call.parameter(0).parse::<u64>().ok();
    let found = known(call, read)?.into_iter().find(|(scope, _)| Some(scope.id) == id);
    Ok(found.ok_or_else(|| IamError::not_found("Scope id not found"))?)
}

async fn list(call: Call) -> Result<Json<Vec<ScopeView>>, IamError> {
    let scopes = call.read(|view| {
        call.may(view, Right::ReadScopes)?;
        Ok(known(&call, view)?.into_iter().map(|(scope, _)| scope).collect())
    });
    scopes.await.map(Json)
}

async fn show(call: Call) -> Result<Json<ScopeView>, IamError> {
    let scope = call.read(|view| {
        call.may(view, Right::ReadScopes)?;
        Ok(named(&call, view)?.0)
    });
    scope.await.map(Json)
}

async fn create(call: Call<ScopeBody>) -> Result<Json<ScopeView>, IamError> {
    let body = call.body(Right::Administer).await?;
    let value = body.value.as_deref().unwrap_or_default();
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        if let Some((known, _)) = known(&call, tx)?.into_iter().find(|(known, _)| known.value == value) {
            return Err(
                IamError::conflict(format!("The scope {value} exists already, with the id {}", known.id)).into()
            );
        }
        realm_scope::create(tx, call.realm_id(), &body.scope(value), &call.caller).step()?;
        made(&call, tx, value)
    });
    done.await.map(|done| Json(done.answer))
}

fn made(call: &MemberCall, tx: &Tx<'_>, value: &str) -> Result<ScopeView, Stop<IamError>> {
    let found = known(call, tx)?.into_iter().find(|(scope, _)| scope.value == value);
    Ok(found.ok_or_else(|| Abort::corrupt("a scope that was just written"))?.0)
}

async fn replace(call: Call<ScopeBody>) -> Result<Json<ScopeView>, IamError> {
    let body = call.body(Right::Administer).await?;
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let (old, _) = named(&call, tx)?;
        if body.value.as_ref().is_some_and(|value| !value.is_empty() && *value != old.value) {
            let text = format!("The value of a scope never changes: remove {} and add another one", old.value);
            return Err(IamError::bad(text).into());
        }
        realm_scope::describe(tx, call.realm_id(), &body.scope(&old.value), &call.caller).step()?;
        made(&call, tx, &old.value)
    });
    done.await.map(|done| Json(done.answer))
}

async fn delete(call: Call) -> Result<Empty<200>, IamError> {
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        match named(&call, tx)? {
            (scope, Some(id)) if scope.id > OWN => {
                Ok(realm_scope::delete(tx, call.realm_id(), id, &call.caller).step()?)
            }
            (scope, _) => {
                Err(IamError::bad(format!("Every installation has the scope {}: it can't be removed", scope.value))
                    .into())
            }
        }
    });
    done.await.map(|_| Empty)
}
