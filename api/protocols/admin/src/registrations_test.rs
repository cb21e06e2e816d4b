//! HTTP tests for registration requests.

use serde_json::{Value, json};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::registration::{NewRegistration, submit};
use woad_identity::realms::realm;
use woad_identity::{Caller, RequestId, UserId};
use woad_test_realm::vo;

use crate::testing::TestNode;

const REGISTRATIONS: &str = "/v1/realms/vo/registrations";

async fn setup() -> TestNode {
    let node = TestNode::with_realm().await;
    let enable_patch = json!({ "settings": { "registration": "approval" } }).to_string();
    let changed = node.call("PATCH", "/v1/realms/vo", &[], &enable_patch).await;
    assert_eq!(changed.status, 200, "{}", changed.text);
    node
}

/// Submits a registration request with this user name.
pub(crate) fn submit_registration(node: &TestNode, number: u8, name: &str) {
    let new = NewRegistration {
        user_name: name.into(),
        given_name: "Lena".into(),
        family_name: "Holm".into(),
        email: format!("{name}@lab.example"),
        notes: "I work on the pixel detector.".into(),
        ..NewRegistration::default()
    };
    let fresh = LinkRandomness::new([number; 32], [number; 10]);
    let applied = node.store.run(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        submit(tx, &realm, &new, RequestId([number; 16]), UserId([number; 16]), &fresh, &Caller::system())
    });
    applied.unwrap().unwrap();
}

fn names_and_statuses(response: &Value) -> Vec<(&str, &str)> {
    let entries = response["registrations"].as_array().unwrap().iter();
    entries.map(|entry| (entry["user_name"].as_str().unwrap(), entry["status"].as_str().unwrap())).collect()
}

#[tokio::test]
async fn registrations_are_listed_and_decided_by_name_or_id() {
    let node = setup().await;
    for (number, name) in [(1, "lena"), (2, "otto"), (3, "nora")] {
        submit_registration(&node, number, name);
    }
    let listed = node.get(REGISTRATIONS).await.json();
    assert_eq!(names_and_statuses(&listed), [("lena", "new"), ("otto", "new"), ("nora", "new")]);
    let post = async |path: &str, body: Value| node.post(&format!("{REGISTRATIONS}/{path}"), &body.to_string()).await;
    let approved = post("lena/approve", json!({ "labels": [{ "name": "shift" }] })).await;
    assert_eq!(approved.status, 200, "{}", approved.text);
    assert_eq!(approved.json()["status"], json!("approved"));
    let id = listed["registrations"][1]["id"].as_str().unwrap();
    let rejection = post(&format!("{id}/refuse"), json!({ "reason": "Not here", "silent": true })).await.json();
    assert_eq!(rejection["reason"], json!("Not here"));
    let corrected = post("nora@lab.example/resend", json!({ "email": "n@lab.example" })).await.json();
    assert_eq!((&corrected["email"], &corrected["mail"]), (&json!("n@lab.example"), &json!("waiting")));
    assert_eq!(names_and_statuses(&node.get(REGISTRATIONS).await.json()), [("nora", "new")]);
    let approved = node.get(&format!("{REGISTRATIONS}?status=approved")).await.json();
    assert_eq!(names_and_statuses(&approved), [("lena", "approved")]);
    let user = node.get("/v1/realms/vo/users/name:lena").await.json();
    assert_eq!(user["labels"][0]["name"], json!("shift"));
}

#[tokio::test]
async fn invalid_decisions_are_rejected() {
    let node = setup().await;
    submit_registration(&node, 1, "lena");
    let post = async |path: &str, body: &str| node.post(&format!("{REGISTRATIONS}/{path}"), body).await.problem();
    assert_eq!(post("unknown/approve", "").await, (404, "no-such-registration".to_owned()));
    assert_eq!(post("lena/offer", r#"{"user":"unknown"}"#).await, (404, "no-such-user".to_owned()));
    assert_eq!(node.post(&format!("{REGISTRATIONS}/lena/refuse"), "").await.status, 200);
    assert_eq!(post("lena/approve", "").await, (409, "already-decided".to_owned()));
    assert_eq!(node.get(&format!("{REGISTRATIONS}?status=maybe")).await.status, 400);
    let fetched = node.get(&format!("{REGISTRATIONS}/lena")).await.json();
    assert_eq!(fetched["status"], json!("refused"));
}
