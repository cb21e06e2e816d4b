//! Handlers for searching the audit log.

use axum::Json;
use raft_store_core::{Timestamp, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IpNetwork, Problem};
use woad_identity::UserId;
use woad_identity::access::ReadAccess;
use woad_identity::events::audit::archive::PartLookup;
use woad_identity::events::audit::{self, AuditFilter, AuditSearchPage, EventName};
use woad_identity::transaction_step::HandlerError;

use crate::archived_parts::read_part;
use crate::audit::{AuditEventView, MAX_PAGE};
use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::users::UserRef;

/// The audit events that match a search, newest first.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "FoundEvents")]
pub(crate) struct SearchAuditEventsResponse {
    /// May be empty even if more events match; check `next`.
    events: Vec<AuditEventView>,
    /// The value of `before` for the next page; null on the last page.
    next: Option<u64>,
}

impl From<AuditSearchPage> for SearchAuditEventsResponse {
    fn from(page: AuditSearchPage) -> Self {
        Self { events: page.events.into_iter().map(AuditEventView::from).collect(), next: page.next }
    }
}

/// Parses the search criteria in the query, except for the user and the IP address.
fn parse_search(call: &ClusterCall) -> Result<AuditFilter<'static>, Problem> {
    let number_param = |name| call.query_param(name).map(|_| call.number_query_param(name, 0)).transpose();
    let event = call
        .query_param("event")
        .map(EventName::parse)
        .transpose()
        .map_err(|unknown| bad_request(unknown.to_string()))?;
    Ok(AuditFilter {
        actor: call.query_param("actor").map(str::to_owned),
        event,
        since: number_param("since_ms")?.map(Timestamp),
        until: number_param("until_ms")?.map(Timestamp),
        before: number_param("before")?,
        limit: call.page_size(MAX_PAGE)?,
        ..AuditFilter::default()
    })
}

fn parse_network(call: &ClusterCall) -> Result<Option<IpNetwork>, Problem> {
    call.query_param("address").map(str::parse).transpose().map_err(|message: String| bad_request(message))
}

/// Handles `GET /v1/cluster/audit/search`.
pub(crate) async fn search_cluster(call: AdminCall) -> Result<Json<SearchAuditEventsResponse>, Problem> {
    let criteria = parse_search(&call)?;
    let network = parse_network(&call)?;
    let matches_address = |address| network.is_some_and(|network| network.contains(address));
    let search = AuditFilter { ip_filter: network.is_some().then_some(&matches_address), ..criteria };
    let page = call.read(|view| Ok(audit::search_cluster(view, &search, &call.caller)?)).await?;
    Ok(Json(continue_in_archive(&call, &search, page).await?.into()))
}

/// Handles `GET /v1/realms/{realm}/audit/search`.
pub(crate) async fn search_realm(call: AdminCall) -> Result<Json<SearchAuditEventsResponse>, Problem> {
    let criteria = parse_search(&call)?;
    let network = parse_network(&call)?;
    let matches_address = |address| network.is_some_and(|network| network.contains(address));
    let mut search = AuditFilter { ip_filter: network.is_some().then_some(&matches_address), ..criteria };
    let page = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        search.user = call.query_param("person").map(|text| resolve_user_id(access, text)).transpose()?;
        Ok(access.audit_events(&search)?)
    });
    let page = page.await?;
    Ok(Json(continue_in_archive(&call, &search, page).await?.into()))
}

/// Continues a search that is complete in the store. A response has the events of the store or of one archived part.
async fn continue_in_archive(
    call: &ClusterCall,
    filter: &AuditFilter<'_>,
    mut page: AuditSearchPage,
) -> Result<AuditSearchPage, Problem> {
    let Some(search) = page.archived.take() else { return Ok(page) };
    if !page.events.is_empty() {
        return Ok(AuditSearchPage { next: Some(search.before()), ..page });
    }
    Ok(match call.read(|view| Ok(search.find_part(view, filter)?)).await? {
        PartLookup::Found(part) => {
            let content = read_part(call, &part, search.before() <= part.row.last_event).await?;
            search.search_part(filter, &content)
        }
        PartLookup::Continue(before) => AuditSearchPage { next: Some(before), ..page },
        PartLookup::Finished => page,
    })
}

/// Resolves a user name or ID to a user ID. A deleted user can be specified only by ID.
fn resolve_user_id(access: ReadAccess<'_, View<'_>>, text: &str) -> Result<UserId, HandlerError<Problem>> {
    match UserRef::parse_lenient(text) {
        UserRef::Id(id) => Ok(id),
        user_ref @ UserRef::Name(_) => Ok(user_ref.load(access)?.key.1),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::testing::TestNode;

    /// Returns the names of the events that match a query, and the cursor for the next page.
    async fn search_event_names(node: &TestNode, query: &str) -> (Vec<String>, Value) {
        let response = node.get(&format!("/v1/realms/vo/audit/search?{query}")).await;
        assert_eq!(response.status, 200, "{query}: {}", response.text);
        let response = response.json();
        let event_name = |event: &Value| event["event"]["what"].as_str().unwrap().to_owned();
        (response["events"].as_array().unwrap().iter().map(event_name).collect(), response["next"].clone())
    }

    #[tokio::test]
    async fn search_accepts_user_names_and_ids_and_rejects_invalid_queries() {
        let node = TestNode::with_realm().await;
        let created = node.post("/v1/realms/vo/users", r#"{"user_name":"alice"}"#).await.json();
        let id = created["id"].as_str().unwrap();
        assert_eq!(node.post("/v1/realms/vo/users/name:alice/suspend", "").await.status, 200);
        let events = ["user.suspend", "user.create"].map(str::to_owned);
        for query in ["person=alice".to_owned(), format!("person={id}"), "actor=local:0&event=user.".to_owned()] {
            assert_eq!(search_event_names(&node, &query).await, (events.to_vec(), Value::Null), "{query}");
        }
        assert_eq!(search_event_names(&node, "person=alice&count=1").await, (events[..1].to_vec(), json!(3)));
        assert_eq!(search_event_names(&node, "person=alice&count=1&before=3").await.0, events[1..]);
        assert_eq!(search_event_names(&node, "until_ms=5").await, (vec![], Value::Null));
        assert_eq!(
            search_event_names(&node, "address=10.0.0.0/8").await,
            (vec![], Value::Null),
            "requests over the socket have no IP address"
        );
        for message in ["event=user.suspended", "address=here", "since_ms=today", "count=101", "who=alice", "event="] {
            let response = node.get(&format!("/v1/realms/vo/audit/search?{message}")).await;
            assert_eq!(response.status, 400, "{message}: {}", response.text);
        }
        let unknown = node.get("/v1/realms/vo/audit/search?person=bob").await;
        assert_eq!(unknown.problem(), (404, "no-such-user".to_owned()));
        assert_eq!(node.get("/v1/cluster/audit/search?event=node.").await.json(), json!({"events": [], "next": null}));
        assert_eq!(node.get("/v1/cluster/audit/search?person=alice").await.status, 400);
    }
}
