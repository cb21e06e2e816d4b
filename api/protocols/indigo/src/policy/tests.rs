use serde_json::{Value, json};

use crate::testing::{CMS, Fixture, MIRA};

#[tokio::test]
async fn scope_policies_are_created_replaced_and_deleted() {
    let fixture = Fixture::new();
    let policies = fixture.get("/iam/scope_policies").await;
    assert_eq!(
        (&policies[0]["id"], &policies[0]["rule"], &policies[0]["scopes"]),
        (&json!(1), &json!("PERMIT"), &Value::Null)
    );
    let deny = json!({
        "id": 77, "rule": "DENY", "matchingPolicy": "PATH", "group": { "uuid": CMS.to_string(), "name": "any" },
        "description": "No <b>writing</b>", "scopes": ["storage.modify:/cms"], "account": null,
    });
    assert_eq!(fixture.send_change("POST", "/iam/scope_policies", deny.clone()).await, (201, json!("")));
    let created = fixture.get("/iam/scope_policies/2").await;
    let location = format!("https://iam.example.org/scim/Groups/{CMS}");
    assert_eq!(created["group"], json!({ "uuid": CMS.to_string(), "name": "cms", "location": location }));
    assert_eq!((&created["description"], &created["account"]), (&deny["description"], &Value::Null));
    let again = fixture.send_change("POST", "/iam/scope_policies", deny.clone()).await;
    let text = "Duplicate policy error: found equivalent policies in repository with ids: 2";
    assert_eq!(again, (400, json!({ "error": text })));

    let permit = json!({ "rule": "PERMIT", "matchingPolicy": "EQ", "account": { "uuid": MIRA.to_string() } });
    assert_eq!(fixture.send_change("PUT", "/iam/scope_policies/2", permit).await, (204, json!("")));
    let now = fixture.get("/iam/scope_policies/2").await;
    assert_eq!(
        (&now["account"]["username"], &now["group"], &now["scopes"]),
        (&json!("mira"), &Value::Null, &Value::Null)
    );
    let actor = json!({ "id": MIRA.to_string(), "username": "mira", "type": "account" });
    let for_opa = fixture.get("/iam/scope_policies/to_opa").await;
    assert_eq!(for_opa["policies"][1], json!({ "actor": actor, "matchingPolicy": "EQ", "rule": "PERMIT" }));

    assert_eq!(fixture.send_change("DELETE", "/iam/scope_policies/2", Value::Null).await.0, 204);
    let not_found_error = json!({ "error": "No scope policy found for id: 2" });
    assert_eq!(fixture.send_change("DELETE", "/iam/scope_policies/2", Value::Null).await, (404, not_found_error));
}

#[tokio::test]
async fn invalid_scope_policy_is_rejected_with_indigo_iam_messages() {
    let fixture = Fixture::new();
    let unknown_id = "00000000-0000-0000-0000-000000000000";
    for (policy, text) in [
        (json!({}), "Invalid scope policy: rule cannot be empty"),
        (json!({ "rule": "permit" }), "Invalid scope policy: allowed values for 'rule' are: 'PERMIT', 'DENY'"),
        (json!({ "rule": "PERMIT" }), "Invalid scope policy: matching policy cannot be empty or null"),
        (
            json!({ "rule": "PERMIT", "matchingPolicy": "PATH", "scopes": [] }),
            "Invalid scope policy: custom matching policy requires one or more scopes",
        ),
        (
            json!({ "rule": "PERMIT", "matchingPolicy": "EQ", "scopes": [null] }),
            "Invalid scope policy: null scope found",
        ),
        (
            json!({ "rule": "PERMIT", "matchingPolicy": "EQ", "account": { "uuid": unknown_id } }),
            "Invalid scope policy: no IAM account found for the given UUID",
        ),
        (
            json!({ "rule": "PERMIT", "matchingPolicy": "EQ", "group": { "uuid": unknown_id } }),
            "no group found for the given UUID",
        ),
    ] {
        let response = fixture.send_change("POST", "/iam/scope_policies", policy.clone()).await;
        assert_eq!(response, (400, json!({ "error": text })), "{policy}");
    }
    let unreadable = fixture.send_change("POST", "/iam/scope_policies", json!({ "scopes": 1 })).await.1;
    let expected = "Invalid scope policy: could not parse the policy JSON representation";
    assert!(unreadable["error"].as_str().is_some_and(|text| text.starts_with(expected)), "{unreadable}");
}

const EXCHANGE_PATH: &str = "/iam/api/exchange/policies";

#[tokio::test]
async fn exchange_policies_are_created_and_deleted() {
    let fixture = Fixture::new();
    let before = fixture.get(EXCHANGE_PATH).await.as_array().map_or(0, Vec::len);
    let policy = json!({
        "description": "For storage", "rule": "PERMIT", "originClient": { "type": "ANY" },
        "destinationClient": { "type": "BY_ID", "matchParam": "robot" },
        "scopePolicies": [{ "rule": "PERMIT", "type": "EQ", "matchParam": "openid" }],
    });
    assert_eq!(fixture.send_change("POST", EXCHANGE_PATH, policy.clone()).await, (201, json!("")));
    let created = fixture.get(EXCHANGE_PATH).await[before].clone();
    for (name, value) in policy.as_object().unwrap() {
        assert_eq!(&created[name], value, "{name}");
    }
    let item_path = format!("{EXCHANGE_PATH}/{}", created["id"]);
    assert_eq!(fixture.send_change("DELETE", &item_path, Value::Null).await.0, 204);
    let not_found_error = json!({ "error": format!("Exchange policy not found for id: {}", created["id"]) });
    assert_eq!(fixture.send_change("DELETE", &item_path, Value::Null).await, (404, not_found_error));
    let response = fixture.send_change("POST", EXCHANGE_PATH, json!({ "rule": "PERMIT" })).await;
    assert_eq!(response.1["error"], "Invalid token exchange policy: null origin client matching policy");
}
