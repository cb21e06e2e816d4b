//! The configuration routes of the admin API, and their equivalents at a realm's own URL for callers with an access
//! token.

use axum::Json;
use bytes::Bytes;
use http::StatusCode;
use raft_store_core::Freshness;
use serde::Deserialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::configuration::{
    APPLY, ApplyConfigResponse, ConfigItemsRequest, ConfigPlan, ConfigSectionPage, EXPORT, PLAN, SIMULATE,
};
use woad_http::form::parse_pairs;
use woad_http::path::matches_template;
use woad_http::{
    BearerCall, ErrorFormat, IncomingRequest, Problem, Rejection, RequirementKind, Route, RouteRequirement, Routes,
    Services, TokenLocation, WithPath, json,
};
use woad_identity::access::Permission;

use super::item::ConfigContext;
use super::{apply, export, plan, simulate};
use crate::call::{self, AdminCall, ClusterCall, bad_request};
use crate::operations::OperationRegistry;
use crate::path::SectionPath;

fn build_operator_context(call: &ClusterCall) -> Result<ConfigContext, Problem> {
    let services = call.services.clone();
    let caller = call.caller.clone();
    let request = call.request.clone();
    Ok(ConfigContext { services, realm: call.realm_id()?, caller, request })
}

pub(crate) fn add_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with(EXPORT, export_as_operator)
        .with(PLAN, plan_as_operator)
        .with(SIMULATE, simulate_as_operator)
        .with(APPLY, apply_as_operator)
}

/// Handles `GET /v1/realms/{realm}/configuration/sections/{section}`.
async fn export_as_operator(call: AdminCall<EmptyBody, SectionPath>) -> Result<Json<ConfigSectionPage>, Problem> {
    export::export_page(&build_operator_context(&call)?, &call.path.section, call.query_param("after")).await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/configuration/plan`.
async fn plan_as_operator(call: AdminCall<ConfigItemsRequest>) -> Result<Json<ConfigPlan>, Problem> {
    plan::plan(&build_operator_context(&call)?, &call.body).await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/configuration/simulate`.
async fn simulate_as_operator(call: AdminCall<ConfigItemsRequest>) -> Result<Json<ConfigPlan>, Problem> {
    simulate::simulate(&build_operator_context(&call)?, &call.body).await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/configuration/apply`.
async fn apply_as_operator(call: AdminCall<ConfigItemsRequest>) -> Result<Json<ApplyConfigResponse>, Problem> {
    apply::apply(&build_operator_context(&call)?, &call.body).await.map(Json)
}

/// The path parameter that [`RealmCall`] reads itself.
#[derive(Deserialize)]
struct RealmPath {
    realm: String,
}

/// A configuration request that is authenticated by an access token.
struct RealmCall {
    context: ConfigContext,
    after: Option<String>,
    body: Bytes,
}

impl RouteRequirement<Services> for RealmCall {
    const KIND: RequirementKind = RequirementKind::AccessToken;
    const OWN_PATH_PARAMS: &'static [&'static str] = &["realm"];

    fn accepts_template(template: &str) -> bool {
        matches_template::<RealmPath>(template, &[])
    }

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let mut call =
            BearerCall::authenticate(services, incoming, TokenLocation::Header, ErrorFormat::Problem).await?;
        let caller = call.caller().at_admin_api();
        let request = call.incoming.context.store_request();
        let RealmPath { realm } =
            call.incoming.path().await.map_err(|rejection| rejection.respond(ErrorFormat::Problem))?;
        if !realm.eq_ignore_ascii_case(call.realm.key.as_str()) {
            return Err(Problem::new(
                StatusCode::FORBIDDEN,
                format!("This URL belongs to the realm {}", call.realm.key),
            )
            .into());
        }
        let query = parse_pairs(call.incoming.parts.uri.query().unwrap_or_default().as_bytes())
            .map_err(|_| bad_request("The query string is malformed"))?;
        let after =
            query.into_iter().find(|(name, value)| name == "after" && !value.is_empty()).map(|(_, value)| value);
        let context = ConfigContext { services: services.clone(), realm: call.realm.key.clone(), caller, request };
        if call.incoming.has_body() {
            // Authorize before reading the body: a simulation's body is too large to accept from every token holder.
            services
                .view(&context.request, Freshness::Linearizable, |view| context.authorize(view, Permission::Administer))
                .await?;
        }
        let body = call::read_body(&mut call.incoming).await?;
        Ok(Self { context, after, body })
    }
}

impl RealmCall {
    fn parse_items(&self) -> Result<ConfigItemsRequest, Problem> {
        json::parse(&self.body).map_err(|error| bad_request(error.to_string()))
    }
}

/// Handles `GET /v1/realms/{realm}/configuration/sections/{section}` for a caller with an access token.
async fn export_with_token(
    _: Services,
    WithPath(call, path): WithPath<RealmCall, SectionPath>,
) -> Result<Json<ConfigSectionPage>, Problem> {
    export::export_page(&call.context, &path.section, call.after.as_deref()).await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/configuration/plan` for a caller with an access token.
async fn plan_with_token(_: Services, call: RealmCall) -> Result<Json<ConfigPlan>, Problem> {
    plan::plan(&call.context, &call.parse_items()?).await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/configuration/simulate` for a caller with an access token.
async fn simulate_with_token(_: Services, call: RealmCall) -> Result<Json<ConfigPlan>, Problem> {
    simulate::simulate(&call.context, &call.parse_items()?).await.map(Json)
}

/// Handles `POST /v1/realms/{realm}/configuration/apply` for a caller with an access token.
async fn apply_with_token(_: Services, call: RealmCall) -> Result<Json<ApplyConfigResponse>, Problem> {
    apply::apply(&call.context, &call.parse_items()?).await.map(Json)
}

/// Adds the configuration-as-code routes for a node's HTTPS listener. They accept any token with the permission,
/// including a client's own.
pub(crate) fn add_realm_routes(routes: Routes<Services>) -> Routes<Services> {
    routes
        .with(Route::get(EXPORT.path, export_with_token))
        .with(Route::post(PLAN.path, plan_with_token))
        .with(Route::post(SIMULATE.path, simulate_with_token))
        .with(Route::post(APPLY.path, apply_with_token))
}
