//! Tests of the admin API for a stored client that follows its metadata document.

use std::sync::Arc;

use raft_store_core::DAY_MS;
use serde_json::{Value, json};
use woad_identity::ClientId;
use woad_identity::clients::client::DocumentStatus;
use woad_test_realm::TestRealm;

use crate::testing::TestNode;

const ID: &str = "https://app.example/client";
const PATH: &str = "/v1/realms/vo/clients/https:%2F%2Fapp.example%2Fclient";
const SETUP: &str = r#"
PATCH . {"settings":{"client_document_sources":"app.example","registration_scopes":"mcp:tools"}}
POST /users {"user_name":"ann"}
POST /clients {"client_id":"https://app.example/client","client":{"client_name":"Assistant","grant_types":["authorization_code"],"redirect_uris":["https://app.example/cb"],"token_endpoint_auth_method":"none","scope":"openid mcp:tools","allow_introspection":false}}
"#;

/// Creates a node with a client whose document was fetched `age_ms` ago.
async fn setup(age_ms: u64) -> TestNode {
    let node = TestNode::with_realm().await;
    node.run(SETUP).await;
    let realm = TestRealm { memory_store: Arc::clone(&node.store) };
    let mut row = realm.read_as_system(|reader| reader.client(&ClientId::parse(ID).unwrap())).unwrap().row;
    let (fetched_ms, requested_scope) = (row.created_ms - age_ms, row.scope.clone());
    row.document = Some(Box::new(DocumentStatus { fetched_ms, requested_scope, ..DocumentStatus::default() }));
    row.dynamically_registered = true;
    realm.put_client(ID, &row);
    node
}

async fn explain(node: &TestNode) -> Value {
    node.post("/v1/realms/vo/explain-token", &json!({"client": ID, "user": "ann"}).to_string()).await.json()
}

#[tokio::test]
async fn patch_locks_a_named_field_whose_value_is_unchanged() {
    let node = setup(0).await;
    let updated = node.call("PATCH", PATH, &[], r#"{"client_name":"Assistant"}"#).await;
    assert_eq!(updated.status, 200, "{}", updated.text);
    assert_eq!(node.get(PATH).await.json()["locked_fields"], json!(["client_name"]));
}

#[tokio::test]
async fn document_past_its_grace_period_gets_a_note_but_no_denial() {
    for (age_ms, expected) in [(DAY_MS / 2, None), (DAY_MS, Some(true))] {
        let node = setup(age_ms).await;
        let explained = explain(&node).await;
        assert_eq!(explained["verdict"], "issued", "{explained}");
        for response in [explained, node.get(PATH).await.json()] {
            let has_time = response["document_note"].as_str().map(|note| note.contains("fetched at 2027-01-14"));
            assert_eq!(has_time, expected, "{response}");
        }
    }
}

#[tokio::test]
async fn explanation_omits_a_scope_that_was_closed_since_the_last_request() {
    let node = setup(0).await;
    assert_eq!(explain(&node).await["scope"], "openid mcp:tools");
    node.run(r#"PATCH . {"settings":{"registration_scopes":""}}"#).await;
    assert_eq!(explain(&node).await["scope"], "openid");
}

#[tokio::test]
async fn client_without_an_open_scope_is_denied_with_the_setting_to_change() {
    let node = setup(0).await;
    let realm = TestRealm { memory_store: Arc::clone(&node.store) };
    let mut row = realm.read_as_system(|reader| reader.client(&ClientId::parse(ID).unwrap())).unwrap().row;
    row.document.as_mut().unwrap().requested_scope = "mcp:closed".into();
    realm.put_client(ID, &row);
    let explained = explain(&node).await;
    assert_eq!(explained["verdict"], "refused", "{explained}");
    let shown = node.get(PATH).await.json();
    for reason in [&explained["why"], &shown["document_error"]] {
        assert!(reason.as_str().unwrap().contains("--registration-scopes"), "{reason}");
    }
    node.run(r#"PATCH . {"settings":{"registration_scopes":"mcp:closed"}}"#).await;
    assert!(node.get(PATH).await.json()["document_error"].is_null());
}

#[tokio::test]
async fn expiry_is_not_shown_after_an_administrator_updated_the_client() {
    let node = setup(0).await;
    let realm = TestRealm { memory_store: Arc::clone(&node.store) };
    realm.set_client_expiry(ID, DAY_MS);
    assert_eq!(node.get(PATH).await.json()["unused_until_ms"], DAY_MS);
    let updated = node.call("PATCH", PATH, &[], r#"{"client_name":"Reviewed"}"#).await;
    assert_eq!(updated.status, 200, "{}", updated.text);
    assert!(node.get(PATH).await.json()["unused_until_ms"].is_null());
}
