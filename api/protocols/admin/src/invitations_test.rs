//! HTTP tests for invitations.

use serde_json::json;

use crate::testing::World;

const INVITATIONS: &str = "/v1/realms/vo/invitations";

async fn with_group() -> World {
    let world = World::with_realm().await;
    world.post("/v1/realms/vo/groups", &json!({ "full_name": "team" }).to_string()).await;
    world
}

#[tokio::test]
async fn an_invitation_is_made_listed_sent_again_and_withdrawn() {
    let world = with_group().await;
    let body = json!({ "email": " bert@example.org", "name": "Bert Lund", "groups": ["/team"] }).to_string();
    let key = [("idempotency-key", "one")];
    let made = world.call("POST", INVITATIONS, &key, &body).await;
    assert_eq!(made.status, 201, "{}", made.text);
    let made = made.json();
    assert_eq!(
        (&made["email"], &made["groups"], &made["mail"]),
        (&json!("bert@example.org"), &json!(["team"]), &json!("waiting"))
    );
    assert_eq!(world.call("POST", INVITATIONS, &key, &body).await.json(), made, "sent twice, it invites once");
    let listed = world.get(INVITATIONS).await.json();
    assert_eq!(listed["invitations"], json!([made]));
    let one = format!("{INVITATIONS}/{}", made["id"].as_str().unwrap());
    assert_eq!(world.post(&format!("{one}/resend"), "").await.status, 200);
    assert_eq!(world.post(&format!("{one}/approve"), "").await.problem(), (404, "no-such-invitation".to_owned()));
    assert_eq!(world.call("DELETE", &one, &[], "").await.status, 204);
    assert_eq!(world.get(INVITATIONS).await.json()["invitations"], json!([]));
    assert_eq!(world.call("DELETE", &one, &[], "").await.problem(), (404, "no-such-invitation".to_owned()));
}

#[tokio::test]
async fn an_invitation_that_can_not_be_is_refused() {
    let world = with_group().await;
    for (body, status, kind) in [
        (json!({ "email": "bert" }), 400, "invalid-message"),
        (json!({ "email": "bert@example.org", "groups": ["none"] }), 404, "no-such-group"),
        (json!({ "email": "bert@example.org", "group": "team" }), 400, "about:blank"),
    ] {
        assert_eq!(world.post(INVITATIONS, &body.to_string()).await.problem(), (status, kind.to_owned()), "{body}");
    }
}
