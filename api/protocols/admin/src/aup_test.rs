//! HTTP tests for the acceptable use policy.

use raft_store_core::{DAY_MS, Timestamp};
use serde_json::{Value, json};

use crate::testing::TestNode;

const AUP_PATH: &str = "/v1/realms/vo/rules";

async fn setup_with_users() -> TestNode {
    let node = TestNode::with_realm().await;
    for name in ["alice", "bob"] {
        node.post("/v1/realms/vo/users", &json!({ "user_name": name }).to_string()).await;
    }
    let robot = json!({ "user_name": "robot", "service_account": true });
    node.post("/v1/realms/vo/users", &robot.to_string()).await;
    node
}

async fn set_aup(node: &TestNode, body: Value) -> Value {
    let response = node.call("PATCH", AUP_PATH, &[], &body.to_string()).await;
    assert_eq!(response.status, 200, "{}", response.text);
    response.json()
}

async fn preview_effect(node: &TestNode, body: Value) -> [Value; 3] {
    let response = node.post(&format!("{AUP_PATH}/effect"), &body.to_string()).await;
    assert_eq!(response.status, 200, "{}", response.text);
    ["people", "stopped", "to_sign"].map(|name| response.json()[name].clone())
}

/// Returns the names of the users who are blocked until they sign.
async fn list_blocked_users(node: &TestNode) -> Vec<String> {
    let response = node.get(&format!("{AUP_PATH}/signatures")).await.json();
    let blocked = response["signatures"].as_array().unwrap().iter().filter(|signature| signature["stopped"] == true);
    let mut names: Vec<String> = blocked.map(|signature| signature["user_name"].as_str().unwrap().to_owned()).collect();
    names.sort();
    names
}

#[tokio::test]
async fn operators_set_the_aup_and_preview_which_users_it_blocks() {
    let node = setup_with_users().await;
    assert_eq!(node.get(AUP_PATH).await.problem(), (404, "no-rules".to_owned()));
    let new = json!({ "text": "Be kind.", "validity_days": 365 });
    assert_eq!(preview_effect(&node, new.clone()).await, [json!(2), json!(0), json!(2)]);
    assert_eq!(node.get(AUP_PATH).await.status, 404, "a preview does not create the AUP");
    let rules = set_aup(&node, new).await;
    assert_eq!((&rules["text"], &rules["reminder_days"]), (&json!("Be kind."), &json!([30, 15, 1])));
    assert_eq!(rules["sign_by_ms"], rules["since_ms"].as_u64().unwrap() + 14 * DAY_MS);
    assert_eq!(node.get(AUP_PATH).await.json(), rules);

    let signature_path = |name: &str| format!("/v1/realms/vo/users/name:{name}/rules-signature");
    let signed = node.call("PUT", &signature_path("alice"), &[], "").await;
    assert!(signed.status == 200 && signed.json()["is_present"] == true, "{}", signed.text);
    let unsigned = node.get(&format!("{AUP_PATH}/signatures?unsigned=true")).await.json();
    assert_eq!(unsigned["signatures"].as_array().unwrap().len(), 1);
    node.store.set_now(Timestamp(1_800_000_060_000));
    assert_eq!(preview_effect(&node, json!({ "sign_by_ms": 0 })).await, [json!(2), json!(2), json!(2)]);
    assert!(list_blocked_users(&node).await.is_empty());
    let response = node.call("DELETE", &signature_path("alice"), &[], "").await;
    assert!(response.status == 200 && response.json()["stopped"] == true, "{}", response.text);
    assert_eq!(list_blocked_users(&node).await, ["alice"]);
    set_aup(&node, json!({ "sign_by_ms": 0 })).await;
    assert_eq!(list_blocked_users(&node).await, ["alice", "bob"]);
    assert_eq!(node.call("DELETE", AUP_PATH, &[], "").await.status, 204);
    assert_eq!(node.get(&format!("{AUP_PATH}/signatures")).await.problem(), (404, "no-rules".to_owned()));
}

#[tokio::test]
async fn invalid_aup_is_rejected() {
    let node = setup_with_users().await;
    for (body, kind) in [
        (json!({}), "invalid-rules"),
        (json!({ "url": "rules.html" }), "invalid-rules"),
        (json!({ "text": "x", "sign_by_ms": 1 }), "invalid-rules"),
        (json!({ "text": "x", "keep_signatures": true, "sign_by_ms": 0 }), "about:blank"),
        (json!({ "text": "x", "validity": 1 }), "about:blank"),
    ] {
        for (method, path) in [("PATCH", AUP_PATH.to_owned()), ("POST", format!("{AUP_PATH}/effect"))] {
            let response = node.call(method, &path, &[], &body.to_string()).await;
            assert_eq!(response.problem(), (400, kind.to_owned()), "{method} {body}");
        }
    }
    set_aup(&node, json!({ "text": "x" })).await;
    let signature = "/v1/realms/vo/users/name:unknown/rules-signature";
    assert_eq!(node.call("PUT", signature, &[], "").await.problem(), (404, "no-such-user".to_owned()));
}
