//! Handlers for searching the audit log.

use axum::Json;
use raft_store_core::{Timestamp, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{Network, Problem};
use woad_identity::UserId;
use woad_identity::access::Seen;
use woad_identity::audit::{EventName, Found, Search, in_cluster};
use woad_identity::step::Stop;

use crate::audit::{EventView, MAX_PAGE};
use crate::call::{Call, ClusterCall, bad};
use crate::users::UserRef;

/// The audit events that match a search, newest first.
#[derive(Serialize, JsonSchema)]
pub(crate) struct FoundEvents {
    /// May be empty even if more events match; check `next`.
    events: Vec<EventView>,
    /// The value of `before` for the next page; null on the last page.
    next: Option<u64>,
}

impl From<Found> for FoundEvents {
    fn from(found: Found) -> Self {
        Self { events: found.events.into_iter().map(EventView::from).collect(), next: found.next }
    }
}

/// Parses the search criteria in the query, except for the user and the IP address.
fn asked(call: &ClusterCall) -> Result<Search<'static>, Problem> {
    let number = |name| call.text(name).map(|_| call.number(name, 0)).transpose();
    let event = call.text("event").map(EventName::parse).transpose().map_err(|unknown| bad(unknown.to_string()))?;
    Ok(Search {
        actor: call.text("actor").map(str::to_owned),
        event,
        since: number("since_ms")?.map(Timestamp),
        until: number("until_ms")?.map(Timestamp),
        before: number("before")?,
        limit: call.page_size(MAX_PAGE)?,
        ..Search::default()
    })
}

fn network(call: &ClusterCall) -> Result<Option<Network>, Problem> {
    call.text("address").map(str::parse).transpose().map_err(|wrong: String| bad(wrong))
}

pub(crate) async fn cluster(call: Call) -> Result<Json<FoundEvents>, Problem> {
    let (asked, network) = (asked(&call)?, network(&call)?);
    let fits = |address| network.is_some_and(|network| network.contains(address));
    let search = Search { address: network.is_some().then_some(&fits), ..asked };
    let found = call.read(|view| Ok(in_cluster(view, &search, &call.caller)?)).await?;
    Ok(Json(found.into()))
}

pub(crate) async fn realm(call: Call) -> Result<Json<FoundEvents>, Problem> {
    let (asked, network) = (asked(&call)?, network(&call)?);
    let fits = |address| network.is_some_and(|network| network.contains(address));
    let mut search = Search { address: network.is_some().then_some(&fits), ..asked };
    let found = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        search.person = call.text("person").map(|text| person(seen, text)).transpose()?;
        Ok(seen.events(&search)?)
    });
    Ok(Json(found.await?.into()))
}

/// Resolves a user name or ID to a user ID. A deleted user can be specified only by ID.
fn person(seen: Seen<'_, View<'_>>, text: &str) -> Result<UserId, Stop<Problem>> {
    match UserRef::lenient(text) {
        UserRef::Id(id) => Ok(id),
        named @ UserRef::Name(_) => Ok(named.find(seen)?.key.1),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::testing::World;

    /// Returns the names of the events that match a query, and the cursor for the next page.
    async fn found(world: &World, query: &str) -> (Vec<String>, Value) {
        let answer = world.get(&format!("/v1/realms/vo/audit/search?{query}")).await;
        assert_eq!(answer.status, 200, "{query}: {}", answer.text);
        let answer = answer.json();
        let name = |event: &Value| event["event"]["what"].as_str().unwrap().to_owned();
        (answer["events"].as_array().unwrap().iter().map(name).collect(), answer["next"].clone())
    }

    #[tokio::test]
    async fn people_are_named_as_operators_call_them_and_nonsense_is_refused() {
        let world = World::with_realm().await;
        let made = world.post("/v1/realms/vo/users", r#"{"user_name":"alice"}"#).await.json();
        let id = made["id"].as_str().unwrap();
        assert_eq!(world.post("/v1/realms/vo/users/name:alice/suspend", "").await.status, 200);
        let events = ["user.suspend", "user.create"].map(str::to_owned);
        for query in ["person=alice".to_owned(), format!("person={id}"), "actor=local:0&event=user.".to_owned()] {
            assert_eq!(found(&world, &query).await, (events.to_vec(), Value::Null), "{query}");
        }
        assert_eq!(found(&world, "person=alice&count=1").await, (events[..1].to_vec(), json!(3)));
        assert_eq!(found(&world, "person=alice&count=1&before=3").await.0, events[1..]);
        assert_eq!(found(&world, "until_ms=5").await, (vec![], Value::Null));
        assert_eq!(found(&world, "address=10.0.0.0/8").await, (vec![], Value::Null), "all came by the socket");
        for wrong in ["event=user.suspended", "address=here", "since_ms=today", "count=101", "who=alice", "event="] {
            let answer = world.get(&format!("/v1/realms/vo/audit/search?{wrong}")).await;
            assert_eq!(answer.status, 400, "{wrong}: {}", answer.text);
        }
        let nobody = world.get("/v1/realms/vo/audit/search?person=bob").await;
        assert_eq!(nobody.problem(), (404, "no-such-user".to_owned()));
        assert_eq!(world.get("/v1/cluster/audit/search?event=node.").await.json(), json!({"events": [], "next": null}));
        assert_eq!(world.get("/v1/cluster/audit/search?person=alice").await.status, 400);
    }
}
