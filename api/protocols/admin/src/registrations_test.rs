//! HTTP tests for registration requests.

use serde_json::{Value, json};
use woad_enrolment::letter::Fresh;
use woad_enrolment::registration::{NewRegistration, apply};
use woad_identity::{Caller, RequestId, UserId, realm};
use woad_test_realm::vo;

use crate::testing::World;

const REGISTRATIONS: &str = "/v1/realms/vo/registrations";

async fn world() -> World {
    let world = World::with_realm().await;
    let on = json!({ "settings": { "registration": "approval" } }).to_string();
    let changed = world.call("PATCH", "/v1/realms/vo", &[], &on).await;
    assert_eq!(changed.status, 200, "{}", changed.text);
    world
}

/// Submits a registration request with this user name.
fn applies(world: &World, number: u8, name: &str) {
    let new = NewRegistration {
        user_name: name.into(),
        given_name: "Lena".into(),
        family_name: "Holm".into(),
        email: format!("{name}@lab.example"),
        notes: "I work on the pixel detector.".into(),
        ..NewRegistration::default()
    };
    let fresh = Fresh::new([number; 32], [number; 10]);
    let applied = world.store.run(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        apply(tx, &realm, &new, RequestId([number; 16]), UserId([number; 16]), &fresh, &Caller::system())
    });
    applied.unwrap().unwrap();
}

fn listed(answer: &Value) -> Vec<(&str, &str)> {
    let all = answer["registrations"].as_array().unwrap().iter();
    all.map(|one| (one["user_name"].as_str().unwrap(), one["status"].as_str().unwrap())).collect()
}

#[tokio::test]
async fn registrations_are_listed_and_decided_by_name_or_id() {
    let world = world().await;
    for (number, name) in [(1, "lena"), (2, "otto"), (3, "nora")] {
        applies(&world, number, name);
    }
    let all = world.get(REGISTRATIONS).await.json();
    assert_eq!(listed(&all), [("lena", "new"), ("otto", "new"), ("nora", "new")]);
    let post = async |path: &str, body: Value| world.post(&format!("{REGISTRATIONS}/{path}"), &body.to_string()).await;
    let approved = post("lena/approve", json!({ "labels": [{ "name": "shift" }] })).await;
    assert_eq!(approved.status, 200, "{}", approved.text);
    assert_eq!(approved.json()["status"], json!("approved"));
    let id = all["registrations"][1]["id"].as_str().unwrap();
    let refused = post(&format!("{id}/refuse"), json!({ "reason": "Not here", "silent": true })).await.json();
    assert_eq!(refused["reason"], json!("Not here"));
    let corrected = post("nora@lab.example/resend", json!({ "email": "n@lab.example" })).await.json();
    assert_eq!((&corrected["email"], &corrected["mail"]), (&json!("n@lab.example"), &json!("waiting")));
    assert_eq!(listed(&world.get(REGISTRATIONS).await.json()), [("nora", "new")]);
    let approved = world.get(&format!("{REGISTRATIONS}?status=approved")).await.json();
    assert_eq!(listed(&approved), [("lena", "approved")]);
    let user = world.get("/v1/realms/vo/users/name:lena").await.json();
    assert_eq!(user["labels"][0]["name"], json!("shift"));
}

#[tokio::test]
async fn what_can_not_be_decided_is_refused() {
    let world = world().await;
    applies(&world, 1, "lena");
    let post = async |path: &str, body: &str| world.post(&format!("{REGISTRATIONS}/{path}"), body).await.problem();
    assert_eq!(post("nobody/approve", "").await, (404, "no-such-registration".to_owned()));
    assert_eq!(post("lena/offer", r#"{"user":"nobody"}"#).await, (404, "no-such-user".to_owned()));
    assert_eq!(world.post(&format!("{REGISTRATIONS}/lena/refuse"), "").await.status, 200);
    assert_eq!(post("lena/approve", "").await, (409, "already-decided".to_owned()));
    assert_eq!(world.get(&format!("{REGISTRATIONS}?status=maybe")).await.status, 400);
    let shown = world.get(&format!("{REGISTRATIONS}/lena")).await.json();
    assert_eq!(shown["status"], json!("refused"));
}
