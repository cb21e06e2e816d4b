//! Tests an identity source at its own SCIM endpoint.

use serde_json::{Value, json};

use crate::testing::{ADMIN, GROUP, ScimAnswer, USER, World};

#[tokio::test]
async fn a_manager_neither_sees_nor_changes_what_is_not_its_own() {
    let mut world = World::new();
    let more = json!({ "externalId": "7", "emails": [{ "value": "ann@example.org" }] });
    let local = (world.user("ann", more).await.id(), world.group("atlas", json!({})).await.id());
    world.become_manager("other");
    let others = (world.user("bob", json!({ "externalId": "7" })).await.id(), world.group("cms", json!({})).await.id());
    world.become_manager("hr");
    let own = (world.user("cleo", json!({})).await.id(), world.group("lhcb", json!({})).await.id());

    for path in ["/Users", "/Groups", "/Users?sortBy=userName", "/Groups?cursor="] {
        assert_eq!(world.get(path).await.json()["Resources"].as_array().map(Vec::len), Some(1), "{path}");
    }
    for filter in ["userName eq \"ann\"", "userName sw \"b\"", "externalId eq \"7\"", "emails eq \"ann@example.org\""] {
        assert_eq!(world.find("/Users", filter).await.json()["totalResults"], 0, "{filter}");
    }
    let bodies = [json!({ "schemas": [USER], "userName": "x" }), json!({ "schemas": [GROUP], "displayName": "x" })];
    for (user, group) in [&local, &others, &(ADMIN.to_string(), local.1.clone())] {
        for (path, body) in [format!("/Users/{user}"), format!("/Groups/{group}")].iter().zip(&bodies) {
            for (method, body) in [("GET", &Value::Null), ("PUT", body), ("DELETE", &Value::Null)] {
                assert_eq!(world.call(method, path, body).await.status, 404, "{method} {path}");
            }
        }
        let join = |user: &str| json!({ "op": "add", "path": "members", "value": [{ "value": user }] });
        assert!(world.patch(&format!("/Groups/{}", own.1), join(user)).await.status >= 400);
        assert_eq!(world.patch(&format!("/Groups/{group}"), join(&own.0)).await.status, 404);
    }
}

#[tokio::test]
async fn a_key_opens_its_own_address_alone_and_no_token_opens_that() {
    let mut world = World::new();
    let client = world.sender();
    world.become_manager("other");
    let other = world.sender();
    world.become_manager("hr");
    let own = world.sender();
    for (token, base, status) in
        [(&own.0, &own.1, 200), (&own.0, &other.1, 401), (&own.0, &client.1, 401), (&client.0, &own.1, 401)]
    {
        world.send_as(token, base);
        assert_eq!(world.get("/Users").await.status, status, "{base}");
    }
}

#[tokio::test]
async fn a_name_that_somebody_else_has_is_the_managers_own_at_its_address() {
    let mut world = World::new();
    let client = world.sender();
    world.become_manager("hr");
    let made = world.user("admin", json!({})).await;
    assert_eq!((made.status, &made.json()["userName"]), (201, &json!("admin")), "{}", made.text);
    assert_eq!(world.find("/Users", "userName eq \"admin\"").await.json()["Resources"][0]["id"], made.id());
    assert_eq!(world.user("Admin", json!({})).await.status, 409);

    world.send_as(&client.0, &client.1);
    let path = format!("/Users/{}", made.id());
    assert_eq!(world.get(&path).await.json()["userName"], "admin@hr");
    let refused = world.patch(&path, json!({ "op": "replace", "path": "userName", "value": "x" })).await;
    assert!(refused.text.contains("identity manager"), "{}", refused.text);
}
