//! HTTP tests for group requests.

use serde_json::json;
use woad_enrolment::group_request::create_request;
use woad_identity::authentication::session;
use woad_identity::realms::realm;
use woad_identity::{Caller, GroupId, RecordKey as _, RequestId, UserId};
use woad_test_realm::{TestRealm, cheap_password_hash, vo};

use crate::testing::TestNode;

const REQUESTS: &str = "/v1/realms/vo/group-requests";

/// Creates two users with pending requests to join `team`, and returns the request IDs.
async fn setup_with_requests() -> (TestNode, [String; 2]) {
    let node = TestNode::with_realm().await;
    let created = node.post("/v1/realms/vo/groups", r#"{"full_name":"team"}"#).await.json();
    let group = GroupId::parse(created["id"].as_str().unwrap()).unwrap();
    let test_realm = TestRealm { memory_store: node.store.clone() };
    let ids = [(1, "alice"), (2, "bob")].map(|(n, name)| {
        test_realm.insert_user(UserId([n; 16]), name, "", Some(&cheap_password_hash()));
        let session = test_realm.sign_in_user(name);
        let request = test_realm.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let caller = Caller::session(&session::validate(tx, &vo(), &session.hash())?.unwrap(), None, "r1");
            create_request(tx, &realm, group, "Let me in", RequestId([n; 16]), &caller)
        });
        request.id().to_string()
    });
    (node, ids)
}

async fn list_requests(node: &TestNode, query: &str) -> Vec<String> {
    let response = node.get(&format!("{REQUESTS}{query}")).await.json();
    let summarise = |entry: &serde_json::Value| {
        format!("{} {}", entry["user_name"].as_str().unwrap(), entry["state"].as_str().unwrap())
    };
    response["requests"].as_array().unwrap().iter().map(summarise).collect()
}

#[tokio::test]
async fn requests_are_listed_approved_and_rejected() {
    let (node, [alice_request, bob_request]) = setup_with_requests().await;
    assert_eq!(list_requests(&node, "").await, ["alice pending", "bob pending"]);
    let approved = node.post(&format!("{REQUESTS}/{alice_request}/approve"), "").await;
    assert_eq!((approved.status.as_u16(), approved.json()["state"].as_str()), (200, Some("approved")));
    let reject = async |id: &str, reason: &str| {
        node.post(&format!("{REQUESTS}/{id}/refuse"), &json!({ "reason": reason }).to_string()).await
    };
    assert_eq!(reject(&alice_request, "x").await.problem(), (409, "already-decided".to_owned()));
    assert_eq!(reject(&bob_request, " ").await.problem(), (400, "invalid-reason".to_owned()));
    assert_eq!(reject(&bob_request, "Not yet.").await.json()["reason"], "Not yet.");
    assert_eq!(reject("x", "x").await.problem(), (404, "no-such-request".to_owned()));
    assert!(list_requests(&node, "").await.is_empty());
    assert_eq!(list_requests(&node, "?group=team").await, ["alice approved", "bob refused"]);
    assert_eq!(list_requests(&node, "?user=BOB&state=refused").await, ["bob refused"]);
    assert_eq!(node.get(&format!("{REQUESTS}?state=open")).await.status, 400);
    assert_eq!(node.get(&format!("{REQUESTS}?user=unknown")).await.problem().1, "no-such-user");
}
