//! The configuration routes of the admin API, and their equivalents at a realm's own URL for callers with an access
//! token.

use axum::Json;
use bytes::Bytes;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_admin_api::configuration::{
    APPLY, ApplyConfigResponse, ConfigItemsRequest, ConfigPlan, ConfigSectionPage, EXPORT, PLAN, SIMULATE,
};
use woad_http::form::parse_pairs;
use woad_http::{
    BearerCall, ErrorFormat, IncomingRequest, Problem, Rejection, RequirementKind, Route, RouteRequirement, Routes,
    Services, TokenLocation, json,
};
use woad_identity::access::Permission;

use super::item::ConfigContext;
use super::{apply, export, plan, simulate};
use crate::call::{self, AdminCall, ClusterCall, bad_request};
use crate::operations::OperationRegistry;

fn build_operator_context(call: &ClusterCall) -> Result<ConfigContext, Problem> {
    let (services, caller, request) = (call.running.services.clone(), call.caller.clone(), call.request.clone());
    Ok(ConfigContext { services, realm: call.realm_id()?, caller, request })
}

pub(crate) fn add_operations(operations: OperationRegistry) -> OperationRegistry {
    operations
        .with(EXPORT, |call: AdminCall| async move {
            export::export_page(&build_operator_context(&call)?, call.path_param(1), call.query_param("after"))
                .await
                .map(Json)
        })
        .with(PLAN, |call: AdminCall<ConfigItemsRequest>| async move {
            plan::plan(&build_operator_context(&call)?, &call.body).await.map(Json)
        })
        .with(SIMULATE, |call: AdminCall<ConfigItemsRequest>| async move {
            simulate::simulate(&build_operator_context(&call)?, &call.body).await.map(Json)
        })
        .with(APPLY, |call: AdminCall<ConfigItemsRequest>| async move {
            apply::apply(&build_operator_context(&call)?, &call.body).await.map(Json)
        })
}

/// A configuration request that is authenticated by an access token.
struct RealmCall {
    context: ConfigContext,
    section: String,
    after: Option<String>,
    body: Bytes,
}

impl RouteRequirement<Services> for RealmCall {
    const KIND: RequirementKind = RequirementKind::AccessToken;

    async fn admit(services: &Services, incoming: IncomingRequest) -> Result<Self, Rejection> {
        let mut call =
            BearerCall::authenticate(services, incoming, TokenLocation::Header, ErrorFormat::Problem).await?;
        let (caller, request) = (call.caller(), call.incoming.context.store_request());
        let mut path = call
            .incoming
            .path_parameters()
            .await
            .map_err(|rejection| rejection.respond(ErrorFormat::Problem))?
            .into_iter();
        if !path.next().is_some_and(|realm_id| realm_id.eq_ignore_ascii_case(call.realm.key.as_str())) {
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
        let context = ConfigContext { services: services.clone(), realm: call.realm.key, caller, request };
        if call.incoming.has_body() {
            // Authorize before reading the body: a simulation's body is too large to accept from every token holder.
            services
                .view(&context.request, Freshness::Linearizable, |view| context.authorize(view, Permission::Administer))
                .await?;
        }
        let body = call::read_body(&mut call.incoming).await?;
        Ok(Self { context, section: path.next().unwrap_or_default(), after, body })
    }
}

impl RealmCall {
    fn parse_items(&self) -> Result<ConfigItemsRequest, Problem> {
        json::parse(&self.body).map_err(|error| bad_request(error.to_string()))
    }
}

async fn export_with_token(_: Services, call: RealmCall) -> Result<Json<ConfigSectionPage>, Problem> {
    export::export_page(&call.context, &call.section, call.after.as_deref()).await.map(Json)
}

async fn plan_with_token(_: Services, call: RealmCall) -> Result<Json<ConfigPlan>, Problem> {
    plan::plan(&call.context, &call.parse_items()?).await.map(Json)
}

async fn simulate_with_token(_: Services, call: RealmCall) -> Result<Json<ConfigPlan>, Problem> {
    simulate::simulate(&call.context, &call.parse_items()?).await.map(Json)
}

async fn apply_with_token(_: Services, call: RealmCall) -> Result<Json<ApplyConfigResponse>, Problem> {
    apply::apply(&call.context, &call.parse_items()?).await.map(Json)
}

/// Returns the configuration-as-code routes for a node's HTTPS listener.
#[must_use]
pub fn realm_routes() -> Routes<Services> {
    Routes::new(ErrorFormat::Problem)
        .with(Route::get(EXPORT.path, export_with_token))
        .with(Route::post(PLAN.path, plan_with_token))
        .with(Route::post(SIMULATE.path, simulate_with_token))
        .with(Route::post(APPLY.path, apply_with_token))
}
