//! `GET /iam/audit/events`: the realm's audit log, for its administrators. INDIGO IAM does not have this endpoint.

use axum::Json;
use raft_store_core::{Timestamp, View};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_http::{IamError, IpNetwork};
use woad_identity::RecordKey as _;
use woad_identity::UserId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::events::audit::{AuditFilter, AuditSearchPage, EventName};
use woad_identity::transaction_step::HandlerError;

use crate::objects::{TimestampInput, format_timestamp};
use crate::operation::{AuthenticatedCall, IamCall, Operation, OperationTable, PageRange};

const QUERY_PARAMS: &[&str] = &["person", "actor", "event", "since", "until", "address", "before", "count"];

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    table.with(&Operation::get("/iam/audit/events", "Search the audit log").query(QUERY_PARAMS), search)
}

#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "AuditEvent")]
struct AuditEventView {
    number: u64,
    time: String,
    /// The action, its target and its actor. Null if the event's content was erased.
    event: Value,
}

/// The matching events, newest first.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "AuditEvents")]
struct SearchAuditEventsResponse {
    /// May be empty even though more events match: check `next`.
    events: Vec<AuditEventView>,
    /// The value to pass as `before` for the next page, or null if there are no more events.
    next: Option<u64>,
    /// Whether older events are archived, and can be searched only with `woadctl audit list`; omitted if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    older_events_archived: bool,
}

impl From<AuditSearchPage> for SearchAuditEventsResponse {
    fn from(page: AuditSearchPage) -> Self {
        let events = page.events.into_iter().map(|event| AuditEventView {
            number: event.number,
            time: format_timestamp(event.timestamp.0),
            event: serde_json::from_slice(&event.body).unwrap_or_default(),
        });
        Self { events: events.collect(), next: page.next, older_events_archived: page.archived.is_some() }
    }
}

/// Returns a parameter, if it is present and not empty.
fn non_empty_param<'a>(call: &'a AuthenticatedCall, name: &str) -> Option<&'a str> {
    call.param(name).filter(|text| !text.is_empty())
}

fn parse_time_param(call: &AuthenticatedCall, name: &str) -> Result<Option<Timestamp>, IamError> {
    let Some(text) = non_empty_param(call, name) else { return Ok(None) };
    let timestamp_ms = text.parse().ok().or_else(|| TimestampInput::parse(text).and_then(|timestamp| timestamp.0));
    let invalid = || IamError::bad_request(format!("{name} must be a time such as 2027-01-31T12:00:00Z"));
    timestamp_ms.map(|timestamp_ms| Some(Timestamp(timestamp_ms))).ok_or_else(invalid)
}

/// Resolves a user by ID or user name. A deleted user can be found only by ID.
fn resolve_user_id(access: ReadAccess<'_, View<'_>>, text: &str) -> Result<UserId, HandlerError<IamError>> {
    if let Ok(id) = UserId::parse(text) {
        return Ok(id);
    }
    let user_id = access.user_by_name(text)?.map(|user| user.id());
    Ok(user_id.ok_or_else(|| crate::labels_and_attributes::account_not_found(text))?)
}

async fn search(call: IamCall) -> Result<Json<SearchAuditEventsResponse>, IamError> {
    let page = call.read(|view| {
        let access = call.authorize_read(view, Permission::ReadAudit)?;
        let event = non_empty_param(&call, "event").map(EventName::parse).transpose();
        let network = non_empty_param(&call, "address")
            .map(str::parse::<IpNetwork>)
            .transpose()
            .map_err(IamError::bad_request)?;
        let is_in_network = |address| network.is_some_and(|network| network.contains(address));
        Ok(access.audit_events(&AuditFilter {
            user: non_empty_param(&call, "person").map(|text| resolve_user_id(access, text)).transpose()?,
            actor: non_empty_param(&call, "actor").map(str::to_owned),
            event: event.map_err(|unknown| IamError::bad_request(unknown.to_string()))?,
            body_filter: None,
            since: parse_time_param(&call, "since")?,
            until: parse_time_param(&call, "until")?,
            ip_filter: network.is_some().then_some(&is_in_network),
            before: call.integer_param("before")?.map(|before| u64::try_from(before).unwrap_or_default()),
            limit: PageRange::parse_for_search(&call)?.count(),
        })?)
    });
    Ok(Json(page.await?.into()))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::testing::{Fixture, MIRA};

    #[tokio::test]
    async fn events_are_filtered_by_user_event_actor_and_time_and_paged() {
        let fixture = Fixture::new();
        let labels = format!("/iam/account/{MIRA}/endTime");
        assert_eq!(fixture.send_change("PUT", &labels, json!({ "endTime": "2099-01-31" })).await.0, 200);
        let search_events = async |query: &str| {
            let page = fixture.get(&format!("/iam/audit/events?{query}")).await;
            let names = page["events"].as_array().unwrap().iter().map(|event| event["event"]["what"].clone());
            (names.collect::<Vec<_>>(), page["next"].clone())
        };
        let end_time_page = || (vec![json!("user.set_end_time")], Value::Null);
        assert_eq!(search_events("person=mira&actor=robot").await, end_time_page());
        assert_eq!(
            search_events(&format!("person={MIRA}&event=user.set_end_time&since=2027-01-01")).await,
            end_time_page()
        );
        assert_eq!(search_events("event=user.&until=2026-12-31T00:00:00").await, (vec![], Value::Null));
        let first = search_events("person=mira&count=1").await;
        assert_eq!(first.0, end_time_page().0);
        assert_eq!(
            search_events(&format!("person=mira&count=1&before={}", first.1)).await.0,
            [json!("group.add_member")]
        );
        for invalid in ["event=user.suspended", "since=yesterday", "address=here", "person=unknown"] {
            let response = fixture.call_as_admin("GET", &format!("/iam/audit/events?{invalid}"), &Value::Null).await;
            assert!([400, 404].contains(&response.status), "{invalid}: {}", response.text);
        }
    }
}
