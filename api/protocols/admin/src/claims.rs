//! Handlers for the custom claims of clients and scopes.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::claim::SetClaimRequest;
use woad_http::Problem;
use woad_identity::ClientId;
use woad_identity::tokens::custom_claim::{self, ClaimDefinition, ClaimOwner};
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::{AdminCall, ClusterCall, client_not_found};
use crate::path::{ClientClaimPath, ScopeClaimPath};

/// A custom claim of either a client or a scope.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ClaimView {
    name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    scope: Option<String>,
    #[serde(flatten)]
    definition: SetClaimRequest,
    /// Describes users for whom the expression fails. Only in the response to saving the claim.
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<String>,
}

impl ClaimView {
    fn new(owner: &ClaimOwner, name: String, definition: ClaimDefinition) -> Self {
        let (client, scope) = match owner {
            ClaimOwner::Client(id) => (Some(id.to_string()), None),
            ClaimOwner::Scope(scope) => (None, Some(scope.clone())),
        };
        Self { name, client, scope, definition: to_request(definition), warning: None }
    }
}

pub(crate) fn to_definition(
    SetClaimRequest { expression, value_type, destinations }: SetClaimRequest,
) -> ClaimDefinition {
    ClaimDefinition { expression, value_type, destinations }
}

pub(crate) fn to_request(ClaimDefinition { expression, value_type, destinations }: ClaimDefinition) -> SetClaimRequest {
    SetClaimRequest { expression, value_type, destinations }
}

pub(crate) fn parse_client(id: &str) -> Result<ClaimOwner, Problem> {
    ClientId::parse(id).map(ClaimOwner::Client).map_err(|_| client_not_found())
}

/// The custom claims of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListClaimsResponse {
    claims: Vec<ClaimView>,
}

/// Handles `GET /v1/realms/{realm}/claims`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListClaimsResponse>, Problem> {
    let response = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let mut claims = Vec::new();
        for owner in custom_claim::list_owners(view, &realm, &call.caller)? {
            let definitions = custom_claim::list(view, &realm, &owner, &call.caller)?;
            claims.extend(definitions.into_iter().map(|(name, definition)| ClaimView::new(&owner, name, definition)));
        }
        Ok(ListClaimsResponse { claims })
    });
    response.await.map(Json)
}

async fn set(
    call: &ClusterCall,
    owner: &ClaimOwner,
    name: &str,
    body: &SetClaimRequest,
) -> Result<Json<ClaimView>, Problem> {
    let definition = to_definition(body.clone());
    let saved = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(custom_claim::set(tx, &realm, owner, name, &definition, &call.caller).into_result()?)
    });
    let saved = saved.await?.value;
    Ok(Json(ClaimView { warning: saved.find_warning(), ..ClaimView::new(owner, name.to_owned(), saved) }))
}

async fn delete(call: &ClusterCall, owner: &ClaimOwner, name: &str) -> Result<(), Problem> {
    let deleted = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(custom_claim::delete(tx, &realm, owner, name, &call.caller).into_result()?)
    });
    deleted.await.map(drop)
}

/// Handles `PUT /v1/realms/{realm}/clients/{client}/claims/{claim}`.
pub(crate) async fn set_for_client(
    call: AdminCall<SetClaimRequest, ClientClaimPath>,
) -> Result<Json<ClaimView>, Problem> {
    set(&call, &parse_client(&call.path.client)?, &call.path.claim, &call.body).await
}

/// Handles `DELETE /v1/realms/{realm}/clients/{client}/claims/{claim}`.
pub(crate) async fn delete_for_client(call: AdminCall<EmptyBody, ClientClaimPath>) -> Result<(), Problem> {
    delete(&call, &parse_client(&call.path.client)?, &call.path.claim).await
}

/// Handles `PUT /v1/realms/{realm}/scopes/{scope}/claims/{claim}`.
pub(crate) async fn set_for_scope(
    call: AdminCall<SetClaimRequest, ScopeClaimPath>,
) -> Result<Json<ClaimView>, Problem> {
    set(&call, &ClaimOwner::Scope(call.path.scope.clone()), &call.path.claim, &call.body).await
}

/// Handles `DELETE /v1/realms/{realm}/scopes/{scope}/claims/{claim}`.
pub(crate) async fn delete_for_scope(call: AdminCall<EmptyBody, ScopeClaimPath>) -> Result<(), Problem> {
    delete(&call, &ClaimOwner::Scope(call.path.scope.clone()), &call.path.claim).await
}
