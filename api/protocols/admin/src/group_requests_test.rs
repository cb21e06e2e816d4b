//! HTTP tests for group requests.

use serde_json::json;
use woad_enrolment::group_request::ask;
use woad_identity::{Caller, GroupId, RequestId, UserId, realm, session};
use woad_test_realm::{TestRealm, cheap_password, vo};

use crate::testing::World;

const REQUESTS: &str = "/v1/realms/vo/group-requests";

/// Creates two users who have requested to join `team`.
async fn asked() -> (World, [String; 2]) {
    let world = World::with_realm().await;
    let made = world.post("/v1/realms/vo/groups", r#"{"full_name":"team"}"#).await.json();
    let group = GroupId::parse(made["id"].as_str().unwrap()).unwrap();
    let people = TestRealm { memory: world.store.clone() };
    let ids = [(1, "alice"), (2, "bob")].map(|(n, name)| {
        people.person(UserId([n; 16]), name, "", Some(&cheap_password()));
        let session = people.session_of(name);
        let asked = people.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let by = Caller::session(&session::live(tx, &vo(), &session.hash())?.unwrap(), None, "r1");
            ask(tx, &realm, group, "Let me in", RequestId([n; 16]), &by)
        });
        asked.key.1.to_string()
    });
    (world, ids)
}

async fn listed(world: &World, query: &str) -> Vec<String> {
    let answer = world.get(&format!("{REQUESTS}{query}")).await.json();
    let told =
        |one: &serde_json::Value| format!("{} {}", one["user_name"].as_str().unwrap(), one["state"].as_str().unwrap());
    answer["requests"].as_array().unwrap().iter().map(told).collect()
}

#[tokio::test]
async fn requests_are_listed_approved_and_refused() {
    let (world, [alice, bob]) = asked().await;
    assert_eq!(listed(&world, "").await, ["alice pending", "bob pending"]);
    let approved = world.post(&format!("{REQUESTS}/{alice}/approve"), "").await;
    assert_eq!((approved.status.as_u16(), approved.json()["state"].as_str()), (200, Some("approved")));
    let refuse = async |id: &str, reason: &str| {
        world.post(&format!("{REQUESTS}/{id}/refuse"), &json!({ "reason": reason }).to_string()).await
    };
    assert_eq!(refuse(&alice, "x").await.problem(), (409, "already-decided".to_owned()));
    assert_eq!(refuse(&bob, " ").await.problem(), (400, "invalid-reason".to_owned()));
    assert_eq!(refuse(&bob, "Not yet.").await.json()["reason"], "Not yet.");
    assert_eq!(refuse("x", "x").await.problem(), (404, "no-such-request".to_owned()));
    assert!(listed(&world, "").await.is_empty());
    assert_eq!(listed(&world, "?group=team").await, ["alice approved", "bob refused"]);
    assert_eq!(listed(&world, "?user=BOB&state=refused").await, ["bob refused"]);
    assert_eq!(world.get(&format!("{REQUESTS}?state=open")).await.status, 400);
    assert_eq!(world.get(&format!("{REQUESTS}?user=nobody")).await.problem().1, "no-such-user");
}
