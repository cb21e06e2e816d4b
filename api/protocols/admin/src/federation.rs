//! Handlers for a realm's federation metadata and keys, and for the identity providers of its SAML sources.

use axum::Json;
use raft_store_core::{AbortError, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::federation::{
    self as api, AddFederationKeyRequest, RevokeIdpAccessRequest, SelectFederationKeyRequest, UpdateIdpRequest,
};
use woad_connectors::generate_federation_key;
use woad_http::Problem;
use woad_identity::access::Permission::{Administer, ReadRealm};
use woad_identity::clients::client::saml_maintenance;
use woad_identity::protocols::federation_key::{self, FederationEntity, FederationKeyView, KeyRolloverError};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::identity_source::{self, SamlRejection};
use woad_identity::{Caller, DomainError, RealmId};
use woad_identity_sources::metadata_check::{self, EntityCheck};
use woad_identity_sources::saml_sp::idp_changes::{self, IdpChange, IdpChangeError, RevocationProgress};
use woad_identity_sources::saml_sp::{self, IdpPage};
use zeroize::Zeroizing;

use crate::call::AdminCall;
use crate::identity_sources::{build_request_context, parse_source_id};
use crate::operations::OperationRegistry;
use crate::path::{FederationEntityPath, SourcePath};

const MAX_IDPS_PER_PAGE: usize = 500;
const MAX_CLIENT_PROBLEMS: usize = 100;

pub(crate) fn add_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with_permission(ReadRealm, api::CHECK, check)
        .with_permission(ReadRealm, api::KEYS, list_keys)
        .with_permission(Administer, api::ADD_KEY, add_key)
        .with_permission(Administer, api::PROMOTE_KEY, promote_key)
        .with_permission(Administer, api::RETIRE_KEY, retire_key)
        .with_permission(ReadRealm, api::REJECTIONS, list_rejections)
        .with_permission(ReadRealm, api::IDPS, list_idps)
        .with_permission(Administer, api::UPDATE_IDP, update_idp)
        .with_permission(Administer, api::REVOKE_IDP_ACCESS, revoke_idp_access)
}

/// A problem that will soon keep users out of SAML applications.
#[derive(Serialize, JsonSchema)]
struct SamlProblemView {
    /// The ID of the application; null if the problem is the certificate of the realm's own identity provider.
    client_id: Option<String>,
    /// When the certificate expires, in ms; null if that is not within 30 days.
    certificate_expires_ms: Option<u64>,
    /// The reason why the application's metadata could not be refreshed; empty if it could.
    refresh_error: String,
}

/// The state of a realm's own metadata and of its SAML applications.
#[derive(Serialize, JsonSchema)]
struct FederationCheckResponse {
    entities: Vec<EntityCheck>,
    /// The problems of the identity provider, and of at most 100 applications.
    problems: Vec<SamlProblemView>,
}

fn list_problems(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<Vec<SamlProblemView>, AbortError> {
    let own = saml_maintenance::find_imminent_idp_expiry(view, realm)?.map(|expires_ms| SamlProblemView {
        client_id: None,
        certificate_expires_ms: Some(expires_ms),
        refresh_error: String::new(),
    });
    let clients = saml_maintenance::list_problems(view, realm, MAX_CLIENT_PROBLEMS, caller)?.into_iter();
    let clients = clients.map(|stored| SamlProblemView {
        client_id: Some(stored.key.1.to_string()),
        certificate_expires_ms: stored.row.certificate_expires_ms,
        refresh_error: stored.row.refresh_error,
    });
    Ok(own.into_iter().chain(clients).collect())
}

/// Handles `GET /v1/realms/{realm}/federation/check`.
async fn check(call: AdminCall) -> Result<Json<FederationCheckResponse>, Problem> {
    let response = call.read(|view| {
        let realm = call.load_realm(view)?;
        let entities = metadata_check::check_all(view, &realm, &call.caller)?;
        Ok(FederationCheckResponse { entities, problems: list_problems(view, &realm.key, &call.caller)? })
    });
    response.await.map(Json)
}

/// Federation keys, each entity's active key first.
#[derive(Serialize, JsonSchema)]
struct FederationKeyList {
    keys: Vec<FederationKeyView>,
}

/// Handles `GET /v1/realms/{realm}/federation/keys`.
async fn list_keys(call: AdminCall) -> Result<Json<FederationKeyList>, Problem> {
    let list = call.read(|view| {
        let realm = call.load_realm(view)?;
        let mut entities = metadata_check::list_entities(view, &realm, &call.caller)?;
        // Its key can be created, and given to a superior, before the realm joins a federation.
        entities.retain(|entity| *entity != FederationEntity::OpenIdFederation);
        let mut keys = Vec::new();
        for entity in entities.iter().chain([&FederationEntity::OpenIdFederation]) {
            keys.extend(federation_key::list_keys(view, &realm.key, entity, &call.caller)?);
        }
        Ok(FederationKeyList { keys })
    });
    list.await.map(Json)
}

fn parse_entity(path: &FederationEntityPath) -> Result<FederationEntity, Problem> {
    Ok(FederationEntity::parse(&path.entity).ok_or_else(|| DomainError::from(KeyRolloverError::EntityNotFound))?)
}

/// Handles `POST /v1/realms/{realm}/federation/keys/{entity}`.
async fn add_key(
    call: AdminCall<AddFederationKeyRequest, FederationEntityPath>,
) -> Result<Json<FederationKeyList>, Problem> {
    let entity = parse_entity(&call.path)?;
    let key = match &call.body.pem {
        Some(pem) => Zeroizing::new(pem.0.as_bytes().to_vec()),
        None => generate_federation_key(&build_request_context(&call).await?, &call.realm_id()?, &entity).await?,
    };
    let is_supplied = call.body.pem.is_some();
    let keys = call.write_in_realm(|tx, realm| {
        federation_key::add_key(tx, realm, &entity, &key, is_supplied, &call.caller).into_result()
    });
    Ok(Json(FederationKeyList { keys: keys.await? }))
}

/// Handles `POST /v1/realms/{realm}/federation/keys/{entity}/promote`.
async fn promote_key(
    call: AdminCall<SelectFederationKeyRequest, FederationEntityPath>,
) -> Result<Json<FederationKeyList>, Problem> {
    let entity = parse_entity(&call.path)?;
    let id = call.body.key.as_deref();
    let keys = call
        .write_in_realm(|tx, realm| federation_key::promote_key(tx, realm, &entity, id, &call.caller).into_result());
    Ok(Json(FederationKeyList { keys: keys.await? }))
}

/// Handles `POST /v1/realms/{realm}/federation/keys/{entity}/retire`.
async fn retire_key(
    call: AdminCall<SelectFederationKeyRequest, FederationEntityPath>,
) -> Result<Json<FederationKeyList>, Problem> {
    let entity = parse_entity(&call.path)?;
    let id = call.body.key.as_deref();
    let keys =
        call.write_in_realm(|tx, realm| federation_key::retire_key(tx, realm, &entity, id, &call.caller).into_result());
    Ok(Json(FederationKeyList { keys: keys.await? }))
}

/// Recent rejections, the newest first.
#[derive(Serialize, JsonSchema)]
struct SamlRejectionList {
    rejections: Vec<SamlRejection>,
}

/// Handles `GET /v1/realms/{realm}/federation/rejections`.
async fn list_rejections(call: AdminCall) -> Result<Json<SamlRejectionList>, Problem> {
    let rejections =
        call.read_in_realm(|view, realm| Ok(identity_source::list_saml_rejections(view, realm, &call.caller)?));
    Ok(Json(SamlRejectionList { rejections: rejections.await? }))
}

/// Handles `GET /v1/realms/{realm}/identity-managers/{manager}/idps`.
async fn list_idps(call: AdminCall<EmptyBody, SourcePath>) -> Result<Json<IdpPage>, Problem> {
    let id = parse_source_id(&call.path.source)?;
    let count = call.page_size(MAX_IDPS_PER_PAGE)?;
    let [search, after] = ["search", "after"].map(|name| call.query_param(name).unwrap_or_default());
    let page = call.read_in_realm(|view, realm| {
        Ok(match call.query_param("entity_id") {
            Some(entity_id) => saml_sp::find_idp_view(view, (realm, &id), entity_id, &call.caller)?
                .map(|idp| IdpPage { idps: vec![idp], next: None })
                .ok_or(IdpChangeError::IdpNotFound),
            None => saml_sp::list_idp_views(view, (realm, &id), search, after, count, &call.caller)?
                .ok_or(IdpChangeError::SourceNotFound),
        })
    });
    Ok(Json(page.await?.map_err(DomainError::from)?))
}

/// Handles `PATCH /v1/realms/{realm}/identity-managers/{manager}/idps`.
async fn update_idp(call: AdminCall<UpdateIdpRequest, SourcePath>) -> Result<(), Problem> {
    let id = parse_source_id(&call.path.source)?;
    let UpdateIdpRequest { entity_id, blocked, rules } = &call.body;
    let change = IdpChange { blocked: *blocked, rules: rules.as_deref() };
    call.write_in_realm(|tx, realm| idp_changes::update(tx, (realm, &id), entity_id, change, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/identity-managers/{manager}/idps/revoke-access`.
async fn revoke_idp_access(
    call: AdminCall<RevokeIdpAccessRequest, SourcePath>,
) -> Result<Json<RevocationProgress>, Problem> {
    let id = parse_source_id(&call.path.source)?;
    let RevokeIdpAccessRequest { entity_id, after } = &call.body;
    call.write_in_realm(|tx, realm| {
        idp_changes::revoke_access(tx, (realm, &id), entity_id, after.as_deref(), &call.caller)
    })
    .await
    .map(Json)
}
