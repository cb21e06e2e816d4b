use serde_json::json;

use crate::testing::{Fixture, MIRA, TestCaller, USER};

#[tokio::test]
async fn users_list_and_revoke_their_approved_clients() {
    let fixture = Fixture::new();
    let agent = fixture.register_public_client("oidc-agent:laptop");
    fixture.approve_device(MIRA, &agent);
    let caller = TestCaller::Session(MIRA);
    let list_sites = || fixture.send(caller, "GET", "/iam/api/approved", &[], "");
    let sites = list_sites().await.json();
    let since = &sites[0]["authorizationDate"];
    assert!(since.as_str().is_some_and(|text| text.len() == "2026-07-01T10:00:00Z".len()), "{since}");
    assert_eq!(
        sites,
        json!([{
            "id": agent.as_str(), "userId": "mira", "clientId": agent.as_str(), "clientName": "oidc-agent:laptop",
            "clientDescription": null, "creationDate": since, "authorizationDate": since, "accessDate": since,
            "timeoutDate": sites[0]["timeoutDate"], "allowedScopes": ["openid", "offline_access"],
        }])
    );
    let item_path = format!("/api/approved/{agent}");
    assert_eq!(fixture.send(caller, "GET", &item_path, &[], "").await.json(), sites[0]);
    assert_eq!(fixture.send(TestCaller::Session(USER), "DELETE", &item_path, &[], "").await.status, 404);
    assert_eq!(fixture.send(caller, "DELETE", &item_path, &[], "").await.status, 200);
    assert_eq!(list_sites().await.json(), json!([]));
    assert_eq!(fixture.get("/iam/api/refresh-tokens").await["totalResults"], 0);
    assert_eq!(fixture.send(caller, "DELETE", &format!("/iam{item_path}"), &[], "").await.status, 404);
}
