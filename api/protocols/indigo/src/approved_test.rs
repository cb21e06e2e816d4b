use serde_json::json;

use crate::testing::{By, MIRA, PERSON, World};

#[tokio::test]
async fn people_see_and_take_back_the_access_that_they_gave() {
    let world = World::new();
    let agent = world.registers_itself("oidc-agent:laptop");
    world.approves(MIRA, &agent);
    let by = By::Session(MIRA);
    let list = || world.send(by, "GET", "/iam/api/approved", &[], "");
    let sites = list().await.json();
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
    let one = format!("/api/approved/{agent}");
    assert_eq!(world.send(by, "GET", &one, &[], "").await.json(), sites[0]);
    assert_eq!(world.send(By::Session(PERSON), "DELETE", &one, &[], "").await.status, 404);
    assert_eq!(world.send(by, "DELETE", &one, &[], "").await.status, 200);
    assert_eq!(list().await.json(), json!([]));
    assert_eq!(world.get("/iam/api/refresh-tokens").await["totalResults"], 0);
    assert_eq!(world.send(by, "DELETE", &format!("/iam{one}"), &[], "").await.status, 404);
}
