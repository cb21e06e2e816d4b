//! Tests for creating several users in one transaction.

use serde_json::{Value, json};

use crate::testing::TestNode;

const BATCH: &str = "/v1/realms/vo/users/batch";

fn full_user(name: &str) -> Value {
    json!({
        "user_name": name, "name": { "given": "A", "family": "B" },
        "emails": [{ "value": format!("{name}@x.example"), "primary": true }],
        "labels": [{ "prefix": "p", "name": "n", "value": "v" }], "reader": true,
    })
}

fn batch_body(users: &[Value]) -> String {
    json!({ "users": users }).to_string()
}

#[tokio::test]
async fn batch_reports_an_outcome_for_each_user() {
    let node = TestNode::with_realm().await;
    let ten: Vec<Value> = (0..10).map(|number| full_user(&format!("u{number}"))).collect();
    let response = node.post(BATCH, &batch_body(&ten)).await;
    assert_eq!(
        (response.status.as_u16(), &response.json()["outcomes"]),
        (200, &json!(vec!["created"; 10])),
        "{}",
        response.text
    );
    assert_eq!(node.get("/v1/realms/vo/users/name:u9").await.json()["reader"], true);
    // An existing user, a user without a name, a user with another user's email address, a new user, and the new user
    // again.
    let duplicate_email_user = json!({ "user_name": "other", "emails": [{ "value": "u1@x.example" }] });
    let mixed =
        [full_user("u3"), json!({ "nick_name": "x" }), duplicate_email_user, full_user("new"), full_user("new")];
    let outcomes = node.post(BATCH, &batch_body(&mixed)).await.json()["outcomes"].clone();
    assert_eq!(outcomes, json!(["exists", "refused", "refused", "created", "exists"]));
}

#[tokio::test]
async fn replayed_batch_has_the_same_outcomes() {
    let node = TestNode::with_realm().await;
    let headers = [("idempotency-key", "one")];
    let body = batch_body(&[full_user("a"), full_user("a"), json!({})]);
    let first = node.call("POST", BATCH, &headers, &body).await.json();
    assert_eq!(first["outcomes"], json!(["created", "exists", "refused"]));
    assert_eq!(node.call("POST", BATCH, &headers, &body).await.json(), first);
}

#[tokio::test]
async fn invalid_batch_is_rejected_with_a_reason() {
    let node = TestNode::with_realm().await;
    let eleven: Vec<Value> = (0..11).map(|number| full_user(&format!("u{number}"))).collect();
    for (users, reason) in [
        (&[][..], "between 1 and 10, not 0"),
        (&eleven, "between 1 and 10, not 11"),
        (&[json!({ "user_name": "a", "password": "correct horse" })], "with a password"),
    ] {
        let response = node.post(BATCH, &batch_body(users)).await;
        assert_eq!(response.status.as_u16(), 400);
        assert!(response.text.contains(reason), "{}", response.text);
    }
    assert_eq!(node.get("/v1/realms/vo/users").await.json()["users"], json!([]));
}
