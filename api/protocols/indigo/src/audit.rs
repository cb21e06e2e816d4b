//! `GET /iam/audit/events`: the realm's audit log, for its administrators. INDIGO IAM does not have this endpoint.

use axum::Json;
use raft_store_core::{Timestamp, View};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_http::{IamError, Network};
use woad_identity::UserId;
use woad_identity::access::{Right, Seen};
use woad_identity::audit::{EventName, Found, Search};
use woad_identity::step::Stop;

use crate::objects::{Moment, text_of};
use crate::operation::{Call, MemberCall, Operation, Operations, Page};

const QUERY: &[&str] = &["person", "actor", "event", "since", "until", "address", "before", "count"];

pub(crate) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get("/iam/audit/events", "Search the audit log").query(QUERY), search)
}

/// An audit event.
#[derive(Debug, Serialize, JsonSchema)]
struct AuditEvent {
    number: u64,
    time: String,
    /// The action, its target and its actor. Null if the event's content was erased.
    event: Value,
}

/// The matching events, newest first.
#[derive(Debug, Serialize, JsonSchema)]
struct AuditEvents {
    /// May be empty even though more events match: check `next`.
    events: Vec<AuditEvent>,
    /// The value to pass as `before` for the next page, or null if there are no more events.
    next: Option<u64>,
}

impl From<Found> for AuditEvents {
    fn from(found: Found) -> Self {
        let events = found.events.into_iter().map(|event| AuditEvent {
            number: event.number,
            time: text_of(event.stamp.0),
            event: serde_json::from_slice(&event.body).unwrap_or_default(),
        });
        Self { events: events.collect(), next: found.next }
    }
}

/// Returns a parameter, if it is present and not empty.
fn given<'a>(call: &'a MemberCall, name: &str) -> Option<&'a str> {
    call.text(name).filter(|text| !text.is_empty())
}

fn time(call: &MemberCall, name: &str) -> Result<Option<Timestamp>, IamError> {
    let Some(text) = given(call, name) else { return Ok(None) };
    let at = text.parse().ok().or_else(|| Moment::parse(text).and_then(|moment| moment.0));
    let wrong = || IamError::bad(format!("{name} must be a time such as 2027-01-31T12:00:00Z"));
    at.map(|at| Some(Timestamp(at))).ok_or_else(wrong)
}

/// Resolves a user by ID or user name. A deleted user can be found only by ID.
fn person(seen: Seen<'_, View<'_>>, text: &str) -> Result<UserId, Stop<IamError>> {
    if let Ok(id) = UserId::parse(text) {
        return Ok(id);
    }
    let named = seen.user_by_name(text)?.map(|person| person.key.1);
    Ok(named.ok_or_else(|| crate::fields::no_account(text))?)
}

async fn search(call: Call) -> Result<Json<AuditEvents>, IamError> {
    let found = call.read(|view| {
        let seen = call.see(view, Right::ReadHistory)?;
        let event = given(&call, "event").map(EventName::parse).transpose();
        let network = given(&call, "address").map(str::parse::<Network>).transpose().map_err(IamError::bad)?;
        let fits = |address| network.is_some_and(|network| network.contains(address));
        Ok(seen.events(&Search {
            person: given(&call, "person").map(|text| person(seen, text)).transpose()?,
            actor: given(&call, "actor").map(str::to_owned),
            event: event.map_err(|unknown| IamError::bad(unknown.to_string()))?,
            since: time(&call, "since")?,
            until: time(&call, "until")?,
            address: network.is_some().then_some(&fits),
            before: call.number("before")?.map(|before| u64::try_from(before).unwrap_or_default()),
            limit: Page::search(&call)?.count(),
        })?)
    });
    Ok(Json(found.await?.into()))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::testing::{MIRA, World};

    #[tokio::test]
    async fn events_are_found_by_person_event_actor_and_time_page_by_page() {
        let world = World::new();
        let labels = format!("/iam/account/{MIRA}/endTime");
        assert_eq!(world.change("PUT", &labels, json!({ "endTime": "2099-01-31" })).await.0, 200);
        let found = async |query: &str| {
            let page = world.get(&format!("/iam/audit/events?{query}")).await;
            let names = page["events"].as_array().unwrap().iter().map(|event| event["event"]["what"].clone());
            (names.collect::<Vec<_>>(), page["next"].clone())
        };
        let ended = || (vec![json!("user.set_end_time")], Value::Null);
        assert_eq!(found("person=mira&actor=robot").await, ended());
        assert_eq!(found(&format!("person={MIRA}&event=user.set_end_time&since=2027-01-01")).await, ended());
        assert_eq!(found("event=user.&until=2026-12-31T00:00:00").await, (vec![], Value::Null));
        let first = found("person=mira&count=1").await;
        assert_eq!(first.0, ended().0);
        assert_eq!(found(&format!("person=mira&count=1&before={}", first.1)).await.0, [json!("group.add_member")]);
        for wrong in ["event=user.suspended", "since=yesterday", "address=here", "person=nobody"] {
            let answer = world.call("GET", &format!("/iam/audit/events?{wrong}"), &Value::Null).await;
            assert!([400, 404].contains(&answer.status), "{wrong}: {}", answer.text);
        }
    }
}
