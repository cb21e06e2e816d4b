//! HTTP tests for replacing token exchange policies.

use serde_json::{Value, json};

use crate::testing::TestNode;

const SETUP: &str = r#"
POST /clients {"client_id":"fts","client":{"client_name":"FTS","grant_types":["client_credentials"],"scope":"openid"}}
POST /exchange-policies {"to":"fts","scopes":[{"scope":"openid"}]}
POST /exchange-policies {"rule":"DENY"}
"#;

async fn setup_with_policies() -> TestNode {
    let node = TestNode::with_realm().await;
    node.run(SETUP).await;
    node
}

async fn list_policies(node: &TestNode) -> Value {
    node.request("GET /exchange-policies").await.json()["exchange_policies"].clone()
}

async fn list_update_events(node: &TestNode) -> Vec<Value> {
    let events = node.request("GET /audit").await.json();
    let events = events["events"].as_array().unwrap().iter().map(|entry| entry["event"].clone());
    events.filter(|event| event["what"] == "exchange_policy.update").collect()
}

#[tokio::test]
async fn replaced_policy_keeps_its_id_and_is_audited_once() {
    let node = setup_with_policies().await;
    let before = list_policies(&node).await;
    for _ in 0..2 {
        node.run(r#"PUT /exchange-policies/1 {"rule":"DENY","to":"fts"}"#).await;
    }
    let after = list_policies(&node).await;
    assert_eq!((&after[0]["id"], &after[0]["rule"], after[0].get("scopes")), (&json!(1), &json!("DENY"), None));
    assert_eq!(after[0]["created_ms"], before[0]["created_ms"]);
    assert_eq!(after[1], before[1]);
    let events = list_update_events(&node).await;
    assert_eq!(events.len(), 1, "{events:?}");
    assert_eq!(events[0]["changes"]["from"]["rule"], "PERMIT");
    assert_eq!(events[0]["changes"]["to"]["rule"], "DENY");
}

#[tokio::test]
async fn invalid_replacement_changes_nothing() {
    let node = setup_with_policies().await;
    let before = list_policies(&node).await;
    for (request, status, kind) in [
        ("3 {}", 404, "no-such-policy"),
        ("first {}", 404, "no-such-policy"),
        (r#"1 {"to":"unknown"}"#, 409, "no-such-client"),
        (r#"1 {"rule":"DENY","description":"the same as policy 2"}"#, 409, "exists"),
        (r#"1 {"rule":"DENY","to":"fts","scopes":[{"scope":"openid"}]}"#, 400, "invalid-policy"),
    ] {
        let response = node.request(&format!("PUT /exchange-policies/{request}")).await;
        assert_eq!(response.problem(), (status, kind.to_owned()), "{request}");
    }
    assert_eq!(list_policies(&node).await, before);
    assert!(list_update_events(&node).await.is_empty());
}

#[tokio::test]
async fn if_match_protects_a_new_policy_that_reuses_the_id() {
    const PATH: &str = "/v1/realms/vo/exchange-policies/2";
    let node = setup_with_policies().await;
    let old_revision = format!("\"{}\"", list_policies(&node).await[1]["revision"]);
    node.run("DELETE /exchange-policies/2\nPOST /exchange-policies {\"rule\":\"DENY\",\"from\":\"fts\"}").await;
    let response = node.call("PUT", PATH, &[("if-match", &old_revision)], "{}").await;
    assert_eq!(response.problem(), (412, "changed".to_owned()));
    let revision = format!("\"{}\"", list_policies(&node).await[1]["revision"]);
    assert_eq!(node.call("PUT", PATH, &[("if-match", &revision)], "{}").await.json()["rule"], "PERMIT");
}
