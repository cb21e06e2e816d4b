//! Handlers for identity sources.

use axum::Json;
use raft_store_core::Revision;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::identity_source::{
    CreateScimKeyRequest, CreateSourceRequest, MoveUserRequest, SHOW, SourceSettingValues, SyncSourceRequest,
    TestSourceRequest, UpdateSourceRequest,
};
use woad_connectors::connection_check::{self, ConnectionTestResponse, ConnectionTestResult};
use woad_connectors::{SourceRequestContext, mapping_preview, with_generated_key};
use woad_http::Problem;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::{DomainError, GroupId, RecordKey as _, SourceId, UserId};
use woad_identity_sources::lint::LintFinding;
use woad_identity_sources::{LOCAL, MappingPreview, SourceChange, SourceConfig, SourceView, scim_keys, sync_runs};

use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::{ScimKeyPath, SourcePath, UserPath};
use crate::responses::CreatedResponse;
use crate::users::{UserRef, UserView};

/// Maximum number of users per page.
const MAX_PAGE: usize = 500;

fn source_not_found() -> Problem {
    not_found("identity source", "no-such-identity-manager")
}

pub(crate) fn parse_source_id(text: &str) -> Result<SourceId, Problem> {
    SourceId::parse(&text.to_ascii_lowercase()).map_err(|_| source_not_found())
}

pub(crate) fn build_change(
    preset: Option<&str>,
    settings: &SourceSettingValues,
    if_revision: Option<Revision>,
) -> SourceChange {
    let values = settings.iter().map(|(name, value)| (name.clone(), value.as_ref().map(|value| value.0.clone())));
    SourceChange { preset: preset.map(str::to_owned), values: values.collect(), if_revision }
}

/// Builds the context for contacting an identity source. Checks that the realm exists, because nothing else does before
/// the source is contacted.
pub(crate) async fn build_request_context(call: &ClusterCall) -> Result<SourceRequestContext<'_>, Problem> {
    call.read(|view| call.load_realm(view).map(drop)).await?;
    Ok(SourceRequestContext { services: &call.services, request: call.request.clone(), caller: call.caller.clone() })
}

fn flatten_result<T>(result: ConnectionTestResult<T>) -> Result<T, Problem> {
    Ok(result?.map_err(DomainError::from)?)
}

async fn load_status(call: &ClusterCall, id: &SourceId) -> Result<SourceView, Problem> {
    call.read(|view| {
        Ok(woad_identity_sources::find_source_view(view, &call.load_realm(view)?, id, &call.caller)?
            .ok_or_else(source_not_found)?)
    })
    .await
}

async fn save(call: &ClusterCall, id: &SourceId, change: &SourceChange, untested: bool) -> Result<SourceView, Problem> {
    if !untested {
        flatten_result(
            connection_check::run_before_saving(&build_request_context(call).await?, &call.realm_id()?, id, change)
                .await,
        )?;
    }
    let saved = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(woad_identity_sources::save(tx, &realm, id, change, &call.caller).into_result()?)
    });
    saved.await?;
    load_status(call, id).await
}

/// Handles `POST /v1/realms/{realm}/identity-managers`.
pub(crate) async fn create(call: AdminCall<CreateSourceRequest>) -> Result<CreatedResponse<SourceView>, Problem> {
    let invalid_id = |_| {
        bad_request("id must be at most 32 lower-case letters, digits and inner hyphens, and must not be local or new")
    };
    let id = SourceId::parse(&call.body.id).map_err(invalid_id)?;
    let body = &call.body;
    let change = with_generated_key(
        &build_request_context(&call).await?,
        &call.realm_id()?,
        build_change(Some(&body.preset), &body.settings, None),
    )
    .await?;
    let body = save(&call, &id, &change, body.skip_test).await?;
    Ok(CreatedResponse {
        location: Some(SHOW.build_path(&[call.realm_id()?.as_str(), id.as_str()])),
        replayed: false,
        body,
    })
}

/// Handles `PATCH /v1/realms/{realm}/identity-managers/{manager}`.
pub(crate) async fn update(call: AdminCall<UpdateSourceRequest, SourcePath>) -> Result<Json<SourceView>, Problem> {
    let change = build_change(None, &call.body.settings, call.if_match()?);
    save(&call, &parse_source_id(&call.path.source)?, &change, call.body.skip_test).await.map(Json)
}

/// The identity sources of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "IdentityManagerList")]
pub(crate) struct ListIdentitySourcesResponse {
    #[serde(rename = "identity_managers")]
    identity_sources: Vec<SourceView>,
}

/// Handles `GET /v1/realms/{realm}/identity-managers`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListIdentitySourcesResponse>, Problem> {
    let sources =
        call.read(|view| Ok(woad_identity_sources::list_source_views(view, &call.load_realm(view)?, &call.caller)?));
    Ok(Json(ListIdentitySourcesResponse { identity_sources: sources.await? }))
}

/// Handles `GET /v1/realms/{realm}/identity-managers/{manager}`.
pub(crate) async fn show(call: AdminCall<EmptyBody, SourcePath>) -> Result<Json<SourceView>, Problem> {
    load_status(&call, &parse_source_id(&call.path.source)?).await.map(Json)
}

/// Handles `DELETE /v1/realms/{realm}/identity-managers/{manager}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, SourcePath>) -> Result<(), Problem> {
    let realm = call.realm_id()?;
    let id = parse_source_id(&call.path.source)?;
    call.transact(|tx| Ok(woad_identity_sources::delete(tx, &realm, &id, &call.caller).into_result()?)).await.map(drop)
}

/// Handles `POST /v1/realms/{realm}/identity-managers/{manager}/test`.
pub(crate) async fn test(
    call: AdminCall<TestSourceRequest, SourcePath>,
) -> Result<Json<ConnectionTestResponse>, Problem> {
    let change = build_change(call.body.preset.as_deref(), &call.body.settings, None);
    let realm = call.realm_id()?;
    let id = parse_source_id(&call.path.source)?;
    flatten_result(connection_check::run(&build_request_context(&call).await?, &realm, &id, &change).await).map(Json)
}

/// Handles `POST /v1/realms/{realm}/identity-managers/{manager}/preview`.
pub(crate) async fn preview(call: AdminCall<TestSourceRequest, SourcePath>) -> Result<Json<MappingPreview>, Problem> {
    let change = build_change(call.body.preset.as_deref(), &call.body.settings, None);
    let realm = call.realm_id()?;
    let id = parse_source_id(&call.path.source)?;
    flatten_result(
        mapping_preview::preview(&build_request_context(&call).await?, &realm, &id, &change, &call.body.user).await,
    )
    .map(Json)
}

/// A requested synchronisation.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "SynchronisationAsked")]
pub(crate) struct SyncIdentitySourceResponse {
    /// The run number. The run has finished when the source's `sync.answered` is at least this value.
    run: u64,
}

/// Handles `POST /v1/realms/{realm}/identity-managers/{manager}/sync`.
pub(crate) async fn synchronise(
    call: AdminCall<SyncSourceRequest, SourcePath>,
) -> Result<Json<SyncIdentitySourceResponse>, Problem> {
    let realm = call.realm_id()?;
    let id = parse_source_id(&call.path.source)?;
    let dry_run = call.body.dry_run;
    let suspend_up_to = call.body.suspend_up_to;
    let requested = call
        .transact(
            |tx| Ok(sync_runs::request_sync(tx, &realm, &id, dry_run, suspend_up_to, &call.caller).into_result()?),
        )
        .await?;
    Ok(Json(SyncIdentitySourceResponse { run: requested.value }))
}

/// One page of an identity source's users, ordered by ID.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ManagedPeople")]
pub(crate) struct SourceUserPage {
    users: Vec<UserView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Handles `GET /v1/realms/{realm}/identity-managers/{manager}/people`.
pub(crate) async fn list_users(call: AdminCall<EmptyBody, SourcePath>) -> Result<Json<SourceUserPage>, Problem> {
    let id = parse_source_id(&call.path.source)?;
    let count = call.page_size(MAX_PAGE)?;
    let after =
        call.query_param("after").map(UserId::parse).transpose().map_err(|_| bad_request("after must be a user ID"))?;
    let page = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        call.authorize_read(view, &realm)?;
        let users =
            SourceConfig::load(view, &realm, &id)?.ok_or_else(source_not_found)?.list_users(view, after, count)?;
        let next = users.last().filter(|_| users.len() == count).map(|last| last.id().to_string());
        Ok(SourceUserPage { users: users.iter().map(UserView::from_stored).collect::<Result<_, _>>()?, next })
    });
    page.await.map(Json)
}

/// A new key for an identity source's SCIM endpoint.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "NewScimKey")]
pub(crate) struct CreateScimKeyResponse {
    id: String,
    /// The bearer token. It is shown only in this response.
    key: String,
    scim_url: Option<String>,
}

/// Handles `POST /v1/realms/{realm}/identity-managers/{manager}/scim-keys`.
pub(crate) async fn create_key(
    call: AdminCall<CreateScimKeyRequest, SourcePath>,
) -> Result<CreatedResponse<CreateScimKeyResponse>, Problem> {
    let realm = call.realm_id()?;
    let id = parse_source_id(&call.path.source)?;
    let key = OpaqueToken::from_random(&call.random_bytes()?);
    let scim_url = load_status(&call, &id).await?.scim_url;
    let lifetime_ms = u64::from(call.body.valid_seconds) * 1000;
    call.transact(|tx| Ok(scim_keys::add(tx, &realm, &id, &key, lifetime_ms, &call.caller).into_result()?)).await?;
    let body = CreateScimKeyResponse { id: scim_keys::format_id(&key.hash()), key: key.reveal().to_owned(), scim_url };
    Ok(CreatedResponse { location: None, replayed: false, body })
}

/// Handles `DELETE /v1/realms/{realm}/identity-managers/{manager}/scim-keys/{key}`.
pub(crate) async fn delete_key(call: AdminCall<EmptyBody, ScimKeyPath>) -> Result<(), Problem> {
    let realm = call.realm_id()?;
    let id = parse_source_id(&call.path.source)?;
    call.transact(|tx| Ok(scim_keys::remove(tx, &realm, &id, &call.path.key, &call.caller).into_result()?))
        .await
        .map(drop)
}

/// Handles `PUT /v1/realms/{realm}/users/{user}/identity-manager`.
pub(crate) async fn move_user(call: AdminCall<MoveUserRequest, UserPath>) -> Result<(), Problem> {
    let user = UserRef::parse(&call.path.user)?;
    let MoveUserRequest { to, external_id } = &call.body;
    let to = (!to.eq_ignore_ascii_case(LOCAL)).then(|| parse_source_id(to)).transpose()?;
    let moved = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let id = user.load(call.authorize_read(tx, &realm)?)?.key.1;
        let to = to.as_ref().map(|to| (to, external_id.as_str()));
        Ok(woad_identity_sources::move_user(tx, &realm, id, to, &call.caller).into_result()?)
    });
    moved.await.map(drop)
}

/// The lint findings for one page of groups.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "PersonalNames")]
pub(crate) struct LintGroupsResponse {
    findings: Vec<LintFinding>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Handles `GET /v1/realms/{realm}/personal-group-names`.
pub(crate) async fn lint(call: AdminCall) -> Result<Json<LintGroupsResponse>, Problem> {
    let after = call
        .query_param("after")
        .map(GroupId::parse)
        .transpose()
        .map_err(|_| bad_request("after must be a group ID"))?;
    let page = call.read(|view| {
        Ok(woad_identity_sources::lint::check_groups(view, &call.load_realm(view)?.key, after, &call.caller)?)
    });
    let (findings, next) = page.await?;
    Ok(Json(LintGroupsResponse { findings, next: next.map(|id| id.to_string()) }))
}
