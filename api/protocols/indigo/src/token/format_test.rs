//! Tests of the token endpoints' response shapes and of revocation.

use serde_json::{Value, json};
use woad_identity::tokens::token::{GrantId, Jti};

use crate::testing::{ADMIN, Fixture, MIRA, TestCaller, USER};

const LIST_PATH: &str = "/iam/api/refresh-tokens";

#[tokio::test]
async fn refresh_tokens_are_listed_without_their_values() {
    let fixture = Fixture::new();
    let agent = fixture.register_public_client("oidc-agent:laptop");
    for user in [MIRA, MIRA, USER] {
        fixture.approve_device(user, &agent);
    }
    let page = fixture.get(&format!("{LIST_PATH}?userId=mira&count=1")).await;
    assert_eq!((&page["totalResults"], &page["itemsPerPage"], &page["startIndex"]), (&json!(2), &json!(1), &json!(1)));
    let token = &page["Resources"][0];
    let client = json!({ "id": agent.as_str(), "clientId": agent.as_str(), "clientName": "oidc-agent:laptop" });
    let user_url = format!("https://iam.example.org/scim/Users/{MIRA}");
    assert_eq!(
        *token,
        json!({
            "id": token["id"], "scopes": ["openid", "offline_access"], "expiration": token["expiration"],
            "clientId": agent.as_str(), "userId": "mira", "client": client,
            "user": { "id": MIRA.to_string(), "userName": "mira", "username": "mira", "$ref": user_url },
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
        assert_eq!(fixture.get(&format!("{LIST_PATH}{query}")).await["totalResults"], total, "{query}");
    }
    let counted = json!({ "totalResults": 3, "itemsPerPage": 0, "startIndex": 1, "Resources": [] });
    assert_eq!(fixture.get(&format!("{LIST_PATH}?count=0")).await, counted);
    let item_path = format!("{LIST_PATH}/{}", token["id"].as_str().unwrap());
    assert_eq!(fixture.get(&item_path).await, *token);

    let caller = TestCaller::Session(MIRA);
    let own_tokens = fixture.send(caller, "GET", "/api/tokens/refresh", &[], "").await.json();
    assert_eq!(own_tokens.as_array().map(Vec::len), Some(2));
    assert_eq!(fixture.send_change("DELETE", &item_path, Value::Null).await.0, 204);
    let not_found = format!("The requested token with id {} could not be found.", token["id"].as_str().unwrap());
    for method in ["GET", "DELETE"] {
        assert_eq!(
            fixture.send_change(method, &item_path, Value::Null).await,
            (404, json!({ "error": not_found })),
            "{method}"
        );
    }
    assert_eq!(fixture.get(&format!("{LIST_PATH}?userId=mira")).await["totalResults"], 1);
    assert_eq!(fixture.send_change("DELETE", LIST_PATH, Value::Null).await.0, 204);
    assert_eq!(fixture.get(LIST_PATH).await["totalResults"], 0);
}

#[tokio::test]
async fn refresh_tokens_are_counted_and_paged_over_several_steps() {
    let fixture = Fixture::new();
    fixture.approve_device(MIRA, &fixture.register_public_client("oidc-agent:laptop"));
    let grant = |number: u128| GrantId(number.to_be_bytes());
    fixture.copy_refresh_family(&(1..=1_100).map(grant).collect::<Vec<_>>());
    // The first page spans two steps, and the second follows the tokens that are always validated.
    for start in [200, 1_050] {
        let page = fixture.get(&format!("{LIST_PATH}?startIndex={start}&count=2")).await;
        assert_eq!(page["totalResults"], 1_101);
        let resources = page["Resources"].as_array().unwrap().iter();
        let ids: Vec<_> = resources.map(|token| GrantId::parse(token["id"].as_str().unwrap()).unwrap()).collect();
        assert_eq!(ids, [grant(start), grant(start + 1)]);
    }
}

#[tokio::test]
async fn users_revoke_only_their_own_tokens() {
    let fixture = Fixture::new();
    let agent = fixture.register_public_client("oidc-agent:laptop");
    fixture.approve_device(MIRA, &agent);
    let own_tokens = fixture.send(TestCaller::Session(MIRA), "GET", "/api/tokens/refresh", &[], "").await.json();
    let path = format!("/api/tokens/refresh/{}", own_tokens[0]["id"].as_str().unwrap());
    for (user, status) in [(USER, 404), (ADMIN, 404), (MIRA, 204), (MIRA, 404)] {
        assert_eq!(fixture.send(TestCaller::Session(user), "DELETE", &path, &[], "").await.status, status);
    }
}

#[tokio::test]
async fn an_access_token_is_revoked_by_its_id() {
    let fixture = Fixture::new();
    let empty = json!({ "totalResults": 0, "itemsPerPage": 0, "startIndex": 1, "Resources": [] });
    assert_eq!(fixture.get("/iam/api/access-tokens").await, empty);
    let token = fixture.issue_robot_token(None, "iam:admin.read", &[]);
    // The same random bytes that the test realm uses.
    let jti = Jti { revision: fixture.revision(), grant_id: None, random: [3; 16] };
    let path = format!("/iam/api/access-tokens/{jti}");
    let bearer = format!("Bearer {token}");
    let headers = [("authorization", bearer.as_str())];
    let read = || fixture.send(TestCaller::Anonymous, "GET", "/iam/api/clients", &headers, "");
    assert_eq!(read().await.status, 200);
    let caller = TestCaller::Session(ADMIN);
    for _ in 0..2 {
        assert_eq!(fixture.send(caller, "DELETE", &path, &[], "").await.status, 204);
    }
    assert_eq!(read().await.status, 401);
    assert_eq!(fixture.send(caller, "DELETE", "/iam/api/access-tokens/7", &[], "").await.status, 404);
}
