//! HTTP tests for invitations.

use serde_json::json;

use crate::testing::TestNode;

const INVITATIONS: &str = "/v1/realms/vo/invitations";
const LINKS: &str = "/v1/realms/vo/invitation-links";

async fn setup_with_group() -> TestNode {
    let node = TestNode::with_realm().await;
    node.post("/v1/realms/vo/groups", &json!({ "full_name": "team" }).to_string()).await;
    node
}

#[tokio::test]
async fn invitation_is_created_listed_resent_and_revoked() {
    let node = setup_with_group().await;
    let body = json!({ "email": " bert@example.org", "name": "Bert Lund", "groups": ["/team"] }).to_string();
    let key = [("idempotency-key", "one")];
    let created = node.call("POST", INVITATIONS, &key, &body).await;
    assert_eq!(created.status, 201, "{}", created.text);
    let created = created.json();
    assert_eq!(
        (&created["email"], &created["groups"], &created["mail"]),
        (&json!("bert@example.org"), &json!(["team"]), &json!("waiting"))
    );
    assert_eq!(
        node.call("POST", INVITATIONS, &key, &body).await.json(),
        created,
        "a repeated request returns the same invitation"
    );
    let listed = node.get(INVITATIONS).await.json();
    assert_eq!(listed["invitations"], json!([created]));
    let item_path = format!("{INVITATIONS}/{}", created["id"].as_str().unwrap());
    assert_eq!(node.post(&format!("{item_path}/resend"), "").await.status, 200);
    assert_eq!(node.post(&format!("{item_path}/approve"), "").await.problem(), (404, "no-such-invitation".to_owned()));
    assert_eq!(node.call("DELETE", &item_path, &[], "").await.status, 204);
    assert_eq!(node.get(INVITATIONS).await.json()["invitations"], json!([]));
    assert_eq!(node.call("DELETE", &item_path, &[], "").await.problem(), (404, "no-such-invitation".to_owned()));
}

#[tokio::test]
async fn invalid_invitation_is_rejected() {
    let node = setup_with_group().await;
    for (body, status, kind) in [
        (json!({ "email": "bert" }), 400, "invalid-message"),
        (json!({ "email": "bert@example.org", "groups": ["none"] }), 404, "no-such-group"),
        (json!({ "email": "bert@example.org", "group": "team" }), 400, "about:blank"),
    ] {
        assert_eq!(node.post(INVITATIONS, &body.to_string()).await.problem(), (status, kind.to_owned()), "{body}");
    }
}

#[tokio::test]
async fn invitation_link_is_shown_once_listed_and_revoked() {
    let node = setup_with_group().await;
    let body = json!({ "name": "Course", "max_uses": 30, "groups": ["team"] }).to_string();
    let key = [("idempotency-key", "one")];
    let mut created = node.call("POST", LINKS, &key, &body).await.json();
    let url = created.as_object_mut().unwrap().remove("url").unwrap();
    assert!(url.as_str().unwrap().contains("/join/"), "{url}");
    assert_eq!((&created["status"], &created["groups"]), (&json!("active"), &json!(["team"])));
    assert_eq!(node.call("POST", LINKS, &key, &body).await.json(), created);
    assert_eq!(node.get(LINKS).await.json()["links"], json!([created]));
    let item_path = format!("{LINKS}/{}", created["id"].as_str().unwrap());
    assert_eq!(node.call("DELETE", &item_path, &[], "").await.status, 204);
    assert_eq!(node.get(LINKS).await.json()["links"], json!([]));
    assert_eq!(node.call("DELETE", &item_path, &[], "").await.status, 404);
}

#[tokio::test]
async fn invalid_invitation_link_is_rejected() {
    let node = setup_with_group().await;
    for body in [
        json!({ "name": " ", "max_uses": 1 }),
        json!({ "name": "Course", "max_uses": 0 }),
        json!({ "name": "Course", "max_uses": 10_001 }),
        json!({ "name": "Course", "max_uses": 1, "expires_ms": 1 }),
        json!({ "name": "Course", "max_uses": 1, "expires_ms": u64::MAX }),
    ] {
        let problem = node.post(LINKS, &body.to_string()).await.problem();
        assert_eq!(problem, (400, "invalid-invitation-link".to_owned()), "{body}");
    }
}
