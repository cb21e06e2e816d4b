//! Tests for creating several users in one transaction.

use serde_json::{Value, json};

use crate::testing::World;

const BATCH: &str = "/v1/realms/vo/users/batch";

fn full(name: &str) -> Value {
    json!({
        "user_name": name, "name": { "given": "A", "family": "B" },
        "emails": [{ "value": format!("{name}@x.example"), "primary": true }],
        "labels": [{ "prefix": "p", "name": "n", "value": "v" }], "reader": true,
    })
}

fn batch(users: &[Value]) -> String {
    json!({ "users": users }).to_string()
}

#[tokio::test]
async fn each_of_a_batch_has_its_outcome() {
    let world = World::with_realm().await;
    let ten: Vec<Value> = (0..10).map(|number| full(&format!("u{number}"))).collect();
    let answer = world.post(BATCH, &batch(&ten)).await;
    assert_eq!(
        (answer.status.as_u16(), &answer.json()["outcomes"]),
        (200, &json!(vec!["created"; 10])),
        "{}",
        answer.text
    );
    assert_eq!(world.get("/v1/realms/vo/users/name:u9").await.json()["reader"], true);
    // An existing user, a user without a name, a user with another user's email address, a new user, and the new user
    // again.
    let taken = json!({ "user_name": "other", "emails": [{ "value": "u1@x.example" }] });
    let mixed = [full("u3"), json!({ "nick_name": "x" }), taken, full("new"), full("new")];
    let outcomes = world.post(BATCH, &batch(&mixed)).await.json()["outcomes"].clone();
    assert_eq!(outcomes, json!(["exists", "refused", "refused", "created", "exists"]));
}

#[tokio::test]
async fn a_batch_that_is_sent_again_has_the_same_outcomes() {
    let world = World::with_realm().await;
    let (headers, body) = ([("idempotency-key", "one")], batch(&[full("a"), full("a"), json!({})]));
    let first = world.call("POST", BATCH, &headers, &body).await.json();
    assert_eq!(first["outcomes"], json!(["created", "exists", "refused"]));
    assert_eq!(world.call("POST", BATCH, &headers, &body).await.json(), first);
}

#[tokio::test]
async fn what_no_batch_can_hold_is_refused_by_name() {
    let world = World::with_realm().await;
    let eleven: Vec<Value> = (0..11).map(|number| full(&format!("u{number}"))).collect();
    for (users, why) in [
        (&[][..], "between 1 and 10, not 0"),
        (&eleven, "between 1 and 10, not 11"),
        (&[json!({ "user_name": "a", "password": "correct horse" })], "with a password"),
    ] {
        let answer = world.post(BATCH, &batch(users)).await;
        assert_eq!(answer.status.as_u16(), 400);
        assert!(answer.text.contains(why), "{}", answer.text);
    }
    assert_eq!(world.get("/v1/realms/vo/users").await.json()["users"], json!([]));
}
