//! HTTP tests for invitations.

use serde_json::json;

use crate::testing::TestNode;

const INVITATIONS: &str = "/v1/realms/vo/invitations";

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
