//! The configuration routes of the admin API, and their equivalents at a realm's own URL for callers with an access
//! token.

use axum::Json;
use bytes::Bytes;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_admin_api::configuration::{APPLY, Applied, EXPORT, Items, PLAN, Page, Plan, SIMULATE};
use woad_http::form::pairs;
use woad_http::{
    Accepts, BearerCall, Incoming, Problem, Rejection, Requirement, Requires, Route, Routes, Services, Shape, json,
};
use woad_identity::access::Right;

use super::item::Asking;
use super::{apply, export, plan, simulate};
use crate::call::{self, Call, ClusterCall, bad};
use crate::operations::Operations;

fn operator(call: &ClusterCall) -> Result<Asking, Problem> {
    let (services, caller, request) = (call.running.services.clone(), call.caller.clone(), call.request.clone());
    Ok(Asking { services, realm: call.realm_id()?, caller, request })
}

pub(crate) fn operations(operations: Operations) -> Operations {
    operations
        .with(EXPORT, |call: Call| async move {
            export::page(&operator(&call)?, call.parameter(1), call.text("after")).await.map(Json)
        })
        .with(PLAN, |call: Call<Items>| async move { plan::plan(&operator(&call)?, &call.body).await.map(Json) })
        .with(
            SIMULATE,
            |call: Call<Items>| async move { simulate::simulate(&operator(&call)?, &call.body).await.map(Json) },
        )
        .with(APPLY, |call: Call<Items>| async move { apply::apply(&operator(&call)?, &call.body).await.map(Json) })
}

/// A configuration request that is authenticated by an access token.
struct RealmCall {
    asking: Asking,
    section: String,
    after: Option<String>,
    body: Bytes,
}

impl Requirement<Services> for RealmCall {
    const REQUIRES: Requires = Requires::AccessToken;

    async fn admit(services: &Services, incoming: Incoming) -> Result<Self, Rejection> {
        let mut call = BearerCall::take(services, incoming, Accepts::Header, Shape::Problem).await?;
        let (caller, request) = (call.caller(), call.incoming.context.request());
        let mut path =
            call.incoming.path_parameters().await.map_err(|refused| refused.respond(Shape::Problem))?.into_iter();
        if !path.next().is_some_and(|named| named.eq_ignore_ascii_case(call.realm.key.as_str())) {
            return Err(Problem::new(
                StatusCode::FORBIDDEN,
                format!("This URL belongs to the realm {}", call.realm.key),
            )
            .into());
        }
        let query = pairs(call.incoming.parts.uri.query().unwrap_or_default().as_bytes())
            .map_err(|_| bad("The query string is malformed"))?;
        let after =
            query.into_iter().find(|(name, value)| name == "after" && !value.is_empty()).map(|(_, value)| value);
        let asking = Asking { services: services.clone(), realm: call.realm.key, caller, request };
        if call.incoming.has_body() {
            // Authorize before reading the body: a simulation's body is too large to accept from every token holder.
            services.view(&asking.request, Freshness::Linearizable, |view| asking.may(view, Right::Administer)).await?;
        }
        let body = call::body(&mut call.incoming).await?;
        Ok(Self { asking, section: path.next().unwrap_or_default(), after, body })
    }
}

impl RealmCall {
    fn items(&self) -> Result<Items, Problem> {
        json::parse(&self.body).map_err(|error| bad(error.to_string()))
    }
}

async fn export_of_realm(_: Services, call: RealmCall) -> Result<Json<Page>, Problem> {
    export::page(&call.asking, &call.section, call.after.as_deref()).await.map(Json)
}

async fn plan_of_realm(_: Services, call: RealmCall) -> Result<Json<Plan>, Problem> {
    plan::plan(&call.asking, &call.items()?).await.map(Json)
}

async fn simulate_of_realm(_: Services, call: RealmCall) -> Result<Json<Plan>, Problem> {
    simulate::simulate(&call.asking, &call.items()?).await.map(Json)
}

async fn apply_of_realm(_: Services, call: RealmCall) -> Result<Json<Applied>, Problem> {
    apply::apply(&call.asking, &call.items()?).await.map(Json)
}

/// Returns the configuration-as-code routes for a node's HTTPS listener.
#[must_use]
pub fn realm_routes() -> Routes<Services> {
    Routes::new(Shape::Problem)
        .with(Route::get(EXPORT.path, export_of_realm))
        .with(Route::post(PLAN.path, plan_of_realm))
        .with(Route::post(SIMULATE.path, simulate_of_realm))
        .with(Route::post(APPLY.path, apply_of_realm))
}
