//! HTTP tests for the acceptable use policy.

use raft_store_core::Timestamp;
use serde_json::{Value, json};

use crate::testing::World;

const RULES: &str = "/v1/realms/vo/rules";

async fn with_people() -> World {
    let world = World::with_realm().await;
    for name in ["alice", "bob"] {
        world.post("/v1/realms/vo/users", &json!({ "user_name": name }).to_string()).await;
    }
    let robot = json!({ "user_name": "robot", "service_account": true });
    world.post("/v1/realms/vo/users", &robot.to_string()).await;
    world
}

async fn set(world: &World, body: Value) -> Value {
    let answer = world.call("PATCH", RULES, &[], &body.to_string()).await;
    assert_eq!(answer.status, 200, "{}", answer.text);
    answer.json()
}

async fn effect(world: &World, body: Value) -> [Value; 3] {
    let answer = world.post(&format!("{RULES}/effect"), &body.to_string()).await;
    assert_eq!(answer.status, 200, "{}", answer.text);
    ["people", "stopped", "to_sign"].map(|name| answer.json()[name].clone())
}

/// Returns the names of the users who are blocked until they sign.
async fn stopped(world: &World) -> Vec<String> {
    let answer = world.get(&format!("{RULES}/signatures")).await.json();
    let all = answer["signatures"].as_array().unwrap().iter().filter(|one| one["stopped"] == true);
    let mut names: Vec<String> = all.map(|one| one["user_name"].as_str().unwrap().to_owned()).collect();
    names.sort();
    names
}

#[tokio::test]
async fn operators_set_rules_and_see_before_whom_they_stop() {
    let world = with_people().await;
    assert_eq!(world.get(RULES).await.problem(), (404, "no-rules".to_owned()));
    let new = json!({ "text": "Be kind.", "validity_days": 365 });
    assert_eq!(effect(&world, new.clone()).await, [json!(2), json!(0), json!(2)]);
    assert_eq!(world.get(RULES).await.status, 404, "that changed nothing");
    let rules = set(&world, new).await;
    assert_eq!((&rules["text"], &rules["reminder_days"]), (&json!("Be kind."), &json!([30, 15, 1])));
    assert_eq!(rules["sign_by_ms"], rules["since_ms"].as_u64().unwrap() + 14 * 86_400_000);
    assert_eq!(world.get(RULES).await.json(), rules);

    let signature = |name: &str| format!("/v1/realms/vo/users/name:{name}/rules-signature");
    let signed = world.call("PUT", &signature("alice"), &[], "").await;
    assert!(signed.status == 200 && signed.json()["is_present"] == true, "{}", signed.text);
    let unsigned = world.get(&format!("{RULES}/signatures?unsigned=true")).await.json();
    assert_eq!(unsigned["signatures"].as_array().unwrap().len(), 1);
    world.store.set_now(Timestamp(1_800_000_060_000));
    assert_eq!(effect(&world, json!({ "sign_by_ms": 0 })).await, [json!(2), json!(2), json!(2)]);
    assert!(stopped(&world).await.is_empty());
    let asked = world.call("DELETE", &signature("alice"), &[], "").await;
    assert!(asked.status == 200 && asked.json()["stopped"] == true, "{}", asked.text);
    assert_eq!(stopped(&world).await, ["alice"]);
    set(&world, json!({ "sign_by_ms": 0 })).await;
    assert_eq!(stopped(&world).await, ["alice", "bob"]);
    assert_eq!(world.call("DELETE", RULES, &[], "").await.status, 204);
    assert_eq!(world.get(&format!("{RULES}/signatures")).await.problem(), (404, "no-rules".to_owned()));
}

#[tokio::test]
async fn rules_that_can_not_be_are_refused() {
    let world = with_people().await;
    for (body, kind) in [
        (json!({}), "invalid-rules"),
        (json!({ "url": "rules.html" }), "invalid-rules"),
        (json!({ "text": "x", "sign_by_ms": 1 }), "invalid-rules"),
        (json!({ "text": "x", "keep_signatures": true, "sign_by_ms": 0 }), "about:blank"),
        (json!({ "text": "x", "validity": 1 }), "about:blank"),
    ] {
        for (method, path) in [("PATCH", RULES.to_owned()), ("POST", format!("{RULES}/effect"))] {
            let answer = world.call(method, &path, &[], &body.to_string()).await;
            assert_eq!(answer.problem(), (400, kind.to_owned()), "{method} {body}");
        }
    }
    set(&world, json!({ "text": "x" })).await;
    let signature = "/v1/realms/vo/users/name:nobody/rules-signature";
    assert_eq!(world.call("PUT", signature, &[], "").await.problem(), (404, "no-such-user".to_owned()));
}
