//! List requests: `GET` on a collection and `POST` to `.search`.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::limits::DEFAULT_DEADLINE;
use raft_store_core::{Freshness, View};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::timeout;
use woad_http::{PermissionCheck, ScimError, Services, UnavailableError, run_blocking};
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::RealmLists;
use woad_scim_resources::list::{self, ListContext, ListError, ListQuery, QueryCost};
use woad_scim_resources::schema::{GROUPS, RESOURCE_TYPES, ResourceType, USERS};

use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::limits::MAX_LISTS;
use crate::response;

/// A request that may scan many resources holds one of these permits while it runs.
static SCAN_PERMITS: Semaphore = Semaphore::const_new(MAX_LISTS);

/// Parses the query parameters of a GET request.
fn parse_query(call: &ScimCall) -> Result<ListQuery, ScimApiError> {
    let cursor = call.has_parameter("cursor").then(|| call.query.get("cursor").unwrap_or_default());
    Ok(ListQuery::from_parameters(|name| call.query.get(name), cursor)?)
}

/// `GET /Users`.
pub(crate) async fn list_users(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let query = parse_query(&call)?;
    respond(&services, &call, &[&USERS], &query).await
}

/// `GET /Groups`.
pub(crate) async fn list_groups(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let query = parse_query(&call)?;
    respond(&services, &call, &[&GROUPS], &query).await
}

/// `POST /Users/.search`.
pub(crate) async fn search_users(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let query = ListQuery::from_body(call.parse_json()?)?;
    respond(&services, &call, &[&USERS], &query).await
}

/// `POST /Groups/.search`.
pub(crate) async fn search_groups(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let query = ListQuery::from_body(call.parse_json()?)?;
    respond(&services, &call, &[&GROUPS], &query).await
}

/// `POST /.search`: users and groups.
pub(crate) async fn search_all(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let query = ListQuery::from_body(call.parse_json()?)?;
    respond(&services, &call, &RESOURCE_TYPES, &query).await
}

async fn respond(
    services: &Services,
    call: &ScimCall,
    kinds: &[&'static ResourceType],
    query: &ListQuery,
) -> Result<Response, ScimApiError> {
    let mut cost = list::estimate_cost(kinds, query, services.listings.is_complete());
    if call.source().is_some() {
        // The in-memory lists cover the whole realm, so they cannot serve an identity source.
        cost = QueryCost { uses_lists: false, is_expensive: cost.uses_lists };
    }
    let _permit = if cost.is_expensive { Some(acquire_permit().await?) } else { None };
    let build = |read_access: ReadAccess<'_, View<'_>>, lists: Option<&RealmLists>| {
        list::execute_query(ListContext { access: read_access, lists, base_url: &call.base_url }, kinds, query)
    };
    let result = if cost.uses_lists {
        let check = PermissionCheck { realm: &call.realm, caller: &call.caller, permission: Permission::ReadUsers };
        services.listings.view(&services.store, &call.store_request(), check, build).await?
    } else {
        let freshness = Freshness::Linearizable;
        call.view(services, freshness, |view| {
            run_blocking(|| build(call.authorize_read(view, Permission::ReadUsers)?, None))
        })
        .await?
    };
    let map_error = |error| {
        if error == ListError::ListsNotReady && call.source().is_some() { ListError::TooManyToScan } else { error }
    };
    Ok(response::json(StatusCode::OK, &result.map_err(map_error)?))
}

/// Waits for a scan permit, at most until the request deadline.
async fn acquire_permit() -> Result<SemaphorePermit<'static>, ScimApiError> {
    match timeout(DEFAULT_DEADLINE, SCAN_PERMITS.acquire()).await {
        Ok(Ok(permit)) => Ok(permit),
        Ok(Err(_)) | Err(_) => Err(ScimError::from(UnavailableError::BUSY).into()),
    }
}
