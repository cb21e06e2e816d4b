//! Tests of the token endpoints' response shapes and of revocation.

use serde_json::{Value, json};
use woad_identity::token::Jti;

use crate::testing::{ADMIN, By, MIRA, PERSON, World};

const ALL: &str = "/iam/api/refresh-tokens";

#[tokio::test]
async fn refresh_tokens_are_listed_without_their_values() {
    let world = World::new();
    let agent = world.registers_itself("oidc-agent:laptop");
    for who in [MIRA, MIRA, PERSON] {
        world.approves(who, &agent);
    }
    let page = world.get(&format!("{ALL}?userId=mira&count=1")).await;
    assert_eq!((&page["totalResults"], &page["itemsPerPage"], &page["startIndex"]), (&json!(2), &json!(1), &json!(1)));
    let token = &page["Resources"][0];
    let client = json!({ "id": agent.as_str(), "clientId": agent.as_str(), "clientName": "oidc-agent:laptop" });
    let at = format!("https://iam.example.org/scim/Users/{MIRA}");
    assert_eq!(
        *token,
        json!({
            "id": token["id"], "scopes": ["openid", "offline_access"], "expiration": token["expiration"],
            "clientId": agent.as_str(), "userId": "mira", "client": client,
            "user": { "id": MIRA.to_string(), "userName": "mira", "username": "mira", "$ref": at },
        })
    );
    for (query, total) in [
        ("", 3),
        ("?userId=pat", 1),
        ("?userId=mir", 0),
        (&format!("?clientId={agent}"), 3),
        (&format!("?clientId={agent}&userId=mira"), 2),
        ("?clientId=robot", 0),
        ("?clientId=robot&userId=mira", 0),
    ] {
        assert_eq!(world.get(&format!("{ALL}{query}")).await["totalResults"], total, "{query}");
    }
    let counted = json!({ "totalResults": 3, "itemsPerPage": 0, "startIndex": 1, "Resources": [] });
    assert_eq!(world.get(&format!("{ALL}?count=0")).await, counted);
    let one = format!("{ALL}/{}", token["id"].as_str().unwrap());
    assert_eq!(world.get(&one).await, *token);

    let by = By::Session(MIRA);
    let own = world.send(by, "GET", "/api/tokens/refresh", &[], "").await.json();
    assert_eq!(own.as_array().map(Vec::len), Some(2));
    assert_eq!(world.change("DELETE", &one, Value::Null).await.0, 204);
    let gone = format!("The requested token with id {} could not be found.", token["id"].as_str().unwrap());
    for method in ["GET", "DELETE"] {
        assert_eq!(world.change(method, &one, Value::Null).await, (404, json!({ "error": gone })), "{method}");
    }
    assert_eq!(world.get(&format!("{ALL}?userId=mira")).await["totalResults"], 1);
    assert_eq!(world.change("DELETE", ALL, Value::Null).await.0, 204);
    assert_eq!(world.get(ALL).await["totalResults"], 0);
}

#[tokio::test]
async fn people_end_their_own_tokens_alone() {
    let world = World::new();
    let agent = world.registers_itself("oidc-agent:laptop");
    world.approves(MIRA, &agent);
    let own = world.send(By::Session(MIRA), "GET", "/api/tokens/refresh", &[], "").await.json();
    let path = format!("/api/tokens/refresh/{}", own[0]["id"].as_str().unwrap());
    for (who, status) in [(PERSON, 404), (ADMIN, 404), (MIRA, 204), (MIRA, 404)] {
        assert_eq!(world.send(By::Session(who), "DELETE", &path, &[], "").await.status, status);
    }
}

#[tokio::test]
async fn an_access_token_is_revoked_by_its_id() {
    let world = World::new();
    let empty = json!({ "totalResults": 0, "itemsPerPage": 0, "startIndex": 1, "Resources": [] });
    assert_eq!(world.get("/iam/api/access-tokens").await, empty);
    let token = world.token(None, "iam:admin.read", &[]);
    // The same random bytes that the test realm uses.
    let jti = Jti { revision: world.revision(), grant: None, random: [3; 16] };
    let path = format!("/iam/api/access-tokens/{jti}");
    let bearer = format!("Bearer {token}");
    let shown = [("authorization", bearer.as_str())];
    let read = || world.send(By::Nobody, "GET", "/iam/api/clients", &shown, "");
    assert_eq!(read().await.status, 200);
    let by = By::Session(ADMIN);
    for _ in 0..2 {
        assert_eq!(world.send(by, "DELETE", &path, &[], "").await.status, 204);
    }
    assert_eq!(read().await.status, 401);
    assert_eq!(world.send(by, "DELETE", "/iam/api/access-tokens/7", &[], "").await.status, 404);
}
