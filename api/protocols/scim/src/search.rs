//! List requests: `GET` on a collection and `POST` to `.search`.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::limits::DEFAULT_DEADLINE;
use raft_store_core::{Freshness, View};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::timeout;
use woad_http::{ScimError, Services, Unavailable, aside};
use woad_identity::access::{Right, Seen};
use woad_identity::listing::OfRealm;
use woad_scim_resources::list::{self, Cost, ListError, Query, Source};
use woad_scim_resources::schema::{GROUPS, ResourceType, TYPES, USERS};

use crate::answer;
use crate::call::Call;
use crate::fault::Fault;
use crate::limits::MAX_LISTS;

/// A request that may scan many resources holds one of these permits while it runs.
static TURNS: Semaphore = Semaphore::const_new(MAX_LISTS);

/// Parses the query parameters of a GET request.
fn query(call: &Call) -> Result<Query, Fault> {
    let cursor = call.has_parameter("cursor").then(|| call.query.get("cursor").unwrap_or_default());
    Ok(Query::of_parameters(|name| call.query.get(name), cursor)?)
}

/// `GET /Users`.
pub(crate) async fn users(services: Services, call: Call) -> Result<Response, Fault> {
    let query = query(&call)?;
    respond(&services, &call, &[&USERS], &query).await
}

/// `GET /Groups`.
pub(crate) async fn groups(services: Services, call: Call) -> Result<Response, Fault> {
    let query = query(&call)?;
    respond(&services, &call, &[&GROUPS], &query).await
}

/// `POST /Users/.search`.
pub(crate) async fn search_users(services: Services, call: Call) -> Result<Response, Fault> {
    let query = Query::of_body(call.json()?)?;
    respond(&services, &call, &[&USERS], &query).await
}

/// `POST /Groups/.search`.
pub(crate) async fn search_groups(services: Services, call: Call) -> Result<Response, Fault> {
    let query = Query::of_body(call.json()?)?;
    respond(&services, &call, &[&GROUPS], &query).await
}

/// `POST /.search`: users and groups.
pub(crate) async fn search_all(services: Services, call: Call) -> Result<Response, Fault> {
    let query = Query::of_body(call.json()?)?;
    respond(&services, &call, &TYPES, &query).await
}

async fn respond(
    services: &Services,
    call: &Call,
    kinds: &[&'static ResourceType],
    query: &Query,
) -> Result<Response, Fault> {
    let mut cost = list::cost(kinds, query, services.listings.are_whole());
    if call.manager().is_some() {
        // The in-memory lists cover the whole realm, so they cannot serve an identity source.
        cost = Cost { by_lists: false, is_long: cost.by_lists };
    }
    let _turn = if cost.is_long { Some(turn().await?) } else { None };
    let make = |seen: Seen<'_, View<'_>>, lists: Option<&OfRealm>| {
        list::answer(Source { seen, lists, base: &call.base }, kinds, query)
    };
    let listed = if cost.by_lists {
        let who = (&call.realm, &call.caller, Right::ReadPeople);
        services.listings.view(&services.store, &call.request(), who, make).await?
    } else {
        let fresh = Freshness::Linearizable;
        call.view(services, fresh, |view| aside(|| make(call.see(view, Right::ReadPeople)?, None))).await?
    };
    let never =
        |error| if error == ListError::NotYet && call.manager().is_some() { ListError::TooManyToScan } else { error };
    Ok(answer::json(StatusCode::OK, &listed.map_err(never)?))
}

/// Waits for a scan permit, at most until the request deadline.
async fn turn() -> Result<SemaphorePermit<'static>, Fault> {
    match timeout(DEFAULT_DEADLINE, TURNS.acquire()).await {
        Ok(Ok(turn)) => Ok(turn),
        Ok(Err(_)) | Err(_) => Err(ScimError::from(Unavailable::BUSY).into()),
    }
}
