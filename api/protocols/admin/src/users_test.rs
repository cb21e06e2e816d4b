//! HTTP tests for user operations: their effects, and the problems returned for invalid input.

use serde_json::{Value, json};

use crate::testing::TestNode;

const ALICE: &str = r#"{
    "user_name": "alice", "name": {"given": "Alice", "family": "Doe"},
    "emails": [{"value": "alice@example.org", "primary": true}], "affiliation": "CERN",
    "enterprise": {"department": "IT"}, "roles": [{"value": "member"}], "entitlements": [{"value": "grid"}],
    "attributes": [{"name": "shell", "value": "sh"}], "labels": [{"prefix": "a.b", "name": "c", "value": "d"}]
}"#;
const USERS: &str = "/v1/realms/vo/users";

async fn setup_with_alice() -> TestNode {
    let node = TestNode::with_realm().await;
    let created = node.post(USERS, ALICE).await;
    assert_eq!(created.status, 201, "{}", created.text);
    node
}

/// The last audit events' kinds, oldest first.
async fn list_event_names(node: &TestNode, from: u64) -> Vec<String> {
    let events = node.get(&format!("/v1/realms/vo/audit?from={from}")).await.json();
    let event_name = |event: &Value| event["event"]["what"].as_str().unwrap().to_owned();
    events["events"].as_array().unwrap().iter().map(event_name).collect()
}

#[tokio::test]
async fn user_is_found_by_id_and_by_name() {
    let node = setup_with_alice().await;
    let fetched = node.get("/v1/realms/vo/users/name:ALICE").await.json();
    let id = fetched["id"].as_str().unwrap().to_owned();
    assert_eq!(node.get(&format!("{USERS}/{id}")).await.json(), fetched);
    assert_eq!(node.get(&format!("{USERS}/{}", id.to_uppercase())).await.json(), fetched);
    assert_eq!(node.get(&format!("/v1/realms/VO/users/{id}")).await.json(), fetched);
    for (field, value) in [
        ("user_name", json!("alice")),
        ("status", json!("active")),
        ("active", json!(true)),
        ("affiliation", json!("CERN")),
        ("roles", json!([{"value": "member", "kind": "", "display": "", "primary": false}])),
        ("entitlements", json!([{"value": "grid", "kind": "", "display": "", "primary": false}])),
        ("administrator", json!(false)),
        ("groups", json!([])),
        ("attributes", json!([{"name": "shell", "value": "sh"}])),
        ("labels", json!([{"prefix": "a.b", "name": "c", "value": "d"}])),
    ] {
        assert_eq!(fetched[field], value, "{field}");
    }
    assert_eq!(fetched["name"]["family"], "Doe");
    assert_eq!(fetched["enterprise"]["department"], "IT");
    assert_eq!(fetched["emails"][0]["value"], "alice@example.org");
    for unknown in ["name:bob", "bob", "name:", "00000000-0000-0000-0000-000000000000", "..", "name:a%00"] {
        let response = node.get(&format!("{USERS}/{unknown}")).await;
        assert!(matches!(response.status.as_u16(), 404 | 400), "{unknown}: {}", response.text);
    }
    assert_eq!(node.get("/v1/realms/none/users/name:alice").await.problem(), (404, "no-such-realm".to_owned()));
}

#[tokio::test]
async fn users_are_paginated_and_filtered() {
    let node = setup_with_alice().await;
    for name in ["bob", "carol"] {
        assert_eq!(node.post(USERS, &json!({ "user_name": name }).to_string()).await.status, 201);
    }
    let mut names = Vec::new();
    let mut path = format!("{USERS}?count=2");
    loop {
        let page = node.get(&path).await.json();
        names.extend(
            page["users"].as_array().unwrap().iter().map(|user| user["user_name"].as_str().unwrap().to_owned()),
        );
        let Some(next) = page.get("next") else { break };
        path = format!("{USERS}?count=2&after={}", next.as_str().unwrap());
    }
    names.sort();
    assert_eq!(names, ["alice", "bob", "carol"]);
    for (query, count) in [("name=Alice", 1), ("email=ALICE@example.org", 1), ("name=dave", 0), ("email=x", 0)] {
        let search_result = node.get(&format!("{USERS}?{query}")).await.json();
        assert_eq!(search_result["users"].as_array().unwrap().len(), count, "{query}");
    }
    assert_eq!(node.get(&format!("{USERS}?after=")).await.json()["users"].as_array().unwrap().len(), 3);
    // Ignoring an invalid filter would return all users.
    for bad in
        ["count=0", "count=501", "after=x", "name=a&email=b", "count=1&count=1", "emial=x", "email=", "email", "Name=a"]
    {
        assert_eq!(node.get(&format!("{USERS}?{bad}")).await.status, 400, "{bad}");
    }
}

#[tokio::test]
async fn fields_are_updated_individually() {
    let node = setup_with_alice().await;
    let original_path = "/v1/realms/vo/users/name:alice";
    let to_body = |body: Value| body.to_string();
    let changed =
        node.call("PATCH", original_path, &[], &to_body(json!({"display_name": "A", "emails": []}))).await.json();
    assert_eq!((&changed["display_name"], &changed["emails"]), (&json!("A"), &json!([])));
    assert_eq!(changed["name"]["given"], "Alice");

    // The user name in the path can itself be changed.
    let renamed = node.call("PATCH", original_path, &[], r#"{"user_name":"alicia"}"#).await;
    assert_eq!(renamed.json()["user_name"], "alicia", "{}", renamed.text);
    let renamed_path = "/v1/realms/vo/users/name:alicia";
    let revision = renamed.json()["revision"].as_u64().unwrap();

    let stale = [("if-match", "\"1\"")];
    let response = node.call("PATCH", renamed_path, &stale, r#"{"title":"Dr"}"#).await;
    assert_eq!(response.problem(), (412, "changed".to_owned()));
    let fresh = format!("\"{revision}\"");
    let response = node.call("PATCH", renamed_path, &[("if-match", &fresh)], r#"{"title":"Dr"}"#).await;
    assert_eq!(response.json()["title"], "Dr");
    for bad in ["1", "W/\"1\"", "\"x\""] {
        assert_eq!(
            node.call("PATCH", renamed_path, &[("if-match", bad)], r#"{"title":"Dr"}"#).await.status,
            400,
            "{bad}"
        );
    }
    let response = node.call("PATCH", renamed_path, &[], r#"{"emails":[{"value":"a@x"},{"adress":"b@x"}]}"#).await;
    assert!(response.text.contains("unknown field `emails[1].adress`, expected one of `value`"), "{}", response.text);
    for (body, kind) in [
        (r#"{"title":null}"#, "about:blank"),
        (r#"{"status":"active"}"#, "about:blank"),
        (r#"{"administrator":true}"#, "about:blank"),
        (r#"{"password":"correct horse"}"#, "about:blank"),
        (r#"{"emails":[["a@x"]]}"#, "about:blank"),
        (r#"{"emails":[{"value":"a@x","value":"b@x"}]}"#, "about:blank"),
        (r#"{"emails":[{"value":"no address"}]}"#, "invalid-user"),
        (r#"{"user_name":""}"#, "invalid-user"),
        (r#"{"attributes":[{"name":"1","value":"x"}]}"#, "invalid-user"),
    ] {
        let response = node.call("PATCH", renamed_path, &[], body).await;
        assert_eq!(response.problem(), (400, kind.to_owned()), "{body}: {}", response.text);
    }
}

#[tokio::test]
async fn duplicate_users_are_rejected() {
    let node = setup_with_alice().await;
    let id = node.get("/v1/realms/vo/users/name:alice").await.json()["id"].as_str().unwrap().to_owned();
    let other = "6f1d2c3b-0a9e-4d57-8c11-000000000001";
    for (body, kind) in [
        (json!({"user_name": "Alice"}), "exists"),
        (json!({"id": id, "user_name": "Alice"}), "exists"),
        (json!({"id": id, "user_name": "other"}), "id-in-use"),
        (json!({"id": other, "user_name": "alice"}), "name-taken"),
        (json!({"user_name": "alice@example.org"}), "name-taken"),
        (json!({"user_name": "bob", "emails": [{"value": "ALICE@example.org"}]}), "email-taken"),
    ] {
        let response = node.post(USERS, &body.to_string()).await;
        assert_eq!(response.problem(), (409, kind.to_owned()), "{body}: {}", response.text);
        assert_eq!(response.text.contains("it belongs to alice"), kind != "exists", "{body}: {}", response.text);
    }
    let key = [("idempotency-key", "k")];
    for replayed in [false, true] {
        let response = node.call("POST", USERS, &key, r#"{"user_name":"bob"}"#).await;
        assert_eq!((response.status.as_u16(), response.headers.contains_key("idempotency-replayed")), (201, replayed));
        assert_eq!(
            response.headers["location"].to_str().unwrap(),
            format!("{USERS}/{}", response.json()["id"].as_str().unwrap())
        );
    }
    for (body, kind) in [
        (r#"{"user_name":"x","id":"1"}"#, "invalid-user"),
        (r#"{"user_name":"x","provenance":"me"}"#, "invalid-user"),
        (r#"{"display_name":"x"}"#, "invalid-user"),
        (r#"{"user_name":"x","unknown":1}"#, "about:blank"),
        (r#"{"user_name":"x","password":"short"}"#, "password-refused"),
        (r#"{"user_name":"x","end_time_ms":0}"#, "invalid-user"),
        (r#"{"user_name":"x","ssh_keys":[{"value":"command=\"rm\" ssh-ed25519 AAAA"}]}"#, "invalid-user"),
        (r#"{"user_name":"x","certificates":[{"subject":"CN=a"}]}"#, "invalid-user"),
        (r#"{"user_name":"x","certificates":[{"pem":"x"}]}"#, "invalid-user"),
        (r#"{"user_name":"x","linked":[{"kind":"ldap","issuer":"a","subject":"b"}]}"#, "about:blank"),
        ("[]", "about:blank"),
    ] {
        let response = node.post(USERS, body).await;
        assert_eq!(response.problem(), (400, kind.to_owned()), "{body}: {}", response.text);
    }
    assert_eq!(node.get("/v1/realms/vo/users?name=x").await.json()["users"], json!([]));
}

#[tokio::test]
async fn import_sets_all_user_data_in_one_request() {
    let node = TestNode::with_realm().await;
    let body = json!({
        "id": "6f1d2c3b-0a9e-4d57-8c11-000000000001", "user_name": "root", "active": true, "administrator": true,
        "provenance": "import", "end_time_ms": 1_900_000_000_000_u64,
        "certificates": [{"subject": "CN=Root,O=Grid", "issuer": "CN=CA,O=Grid", "label": "grid"}],
        "linked": [{"kind": "oidc", "issuer": "https://idp.example.org", "subject": "42"}],
    });
    // The only administrator cannot have an end time.
    let rejected = node.post(USERS, &body.to_string()).await;
    assert_eq!(rejected.problem(), (409, "last-administrator".to_owned()));
    assert_eq!(node.get(USERS).await.json()["users"], json!([]));

    assert_eq!(node.post(USERS, r#"{"user_name":"first","administrator":true}"#).await.status, 201);
    let created = node.post(USERS, &body.to_string()).await;
    assert_eq!(created.status, 201, "{}", created.text);
    let created = created.json();
    assert_eq!((&created["administrator"], &created["end_time_ms"]), (&json!(true), &json!(1_900_000_000_000_u64)));
    assert_eq!(created["certificates"][0]["subject"], "CN=Root,O=Grid");
    assert_eq!(created["linked"], json!([{"kind": "oidc", "issuer": "https://idp.example.org", "subject": "42"}]));

    let mut twin = body;
    twin["id"] = json!("6f1d2c3b-0a9e-4d57-8c11-000000000002");
    twin["user_name"] = json!("twin");
    assert_eq!(node.post(USERS, &twin.to_string()).await.problem(), (409, "identity-taken".to_owned()));
}

#[tokio::test]
async fn user_states_are_set() {
    let node = setup_with_alice().await;
    let user_path = |name: &str| format!("/v1/realms/vo/users/name:alice{name}");
    assert_eq!(node.post(&user_path("/suspend"), "").await.json()["status"], "suspended");
    assert_eq!(node.post(&user_path("/restore"), "").await.json()["status"], "active");
    let ended = node.call("PUT", &user_path("/end-time"), &[], r#"{"end_time_ms":1900000000000}"#).await.json();
    assert_eq!(ended["end_time_ms"], 1_900_000_000_000_u64);
    assert_eq!(node.call("PUT", &user_path("/end-time"), &[], r#"{"end_time_ms":0}"#).await.status, 400);
    assert_eq!(node.call("DELETE", &user_path("/end-time"), &[], "").await.json().get("end_time_ms"), None);
    let granted = node.call("PUT", &user_path("/authorities/reader"), &[], "").await.json();
    assert_eq!(granted["reader"], true);
    assert_eq!(node.call("DELETE", &user_path("/authorities/reader"), &[], "").await.json()["reader"], false);
    let wrong = node.call("PUT", &user_path("/authorities/root"), &[], "").await;
    assert_eq!(wrong.problem(), (404, "no-such-authority".to_owned()));
    assert_eq!(node.get(&user_path("/sessions")).await.json(), json!({"sessions": []}));
    assert_eq!(node.call("DELETE", &user_path("/sessions"), &[], "").await.json(), json!({"ended": 0}));
    assert_eq!(
        list_event_names(&node, 0).await.last().unwrap(),
        "user.end_access",
        "tokens are revoked even if the user has no session"
    );
    let unknown_session = node.call("DELETE", &user_path("/sessions/AAAAAAAAAAAAAAAA"), &[], "").await;
    assert_eq!(unknown_session.problem(), (404, "no-such-session".to_owned()));
    assert_eq!(node.get(&user_path("/trusted-devices")).await.json(), json!({"devices": []}));
    let unknown_device = node.call("DELETE", &user_path("/trusted-devices/0f"), &[], "").await;
    assert_eq!(unknown_device.problem(), (404, "no-such-device".to_owned()));
    assert_eq!(node.call("DELETE", &user_path(""), &[], "").await.status, 204);
    for (method, event_name) in [("GET", ""), ("DELETE", ""), ("POST", "/suspend"), ("GET", "/sessions")] {
        assert_eq!(
            node.call(method, &user_path(event_name), &[], "").await.problem(),
            (404, "no-such-user".to_owned()),
            "{event_name}"
        );
    }
    let event_names = list_event_names(&node, 2).await;
    let names = ["create", "suspend", "restore", "set_end_time", "set_end_time"].map(|name| format!("user.{name}"));
    assert_eq!(&event_names[..5], names, "{event_names:?}");
    assert!(event_names.iter().any(|event_name| event_name == "user.delete"), "{event_names:?}");
}

#[tokio::test]
async fn a_realm_keeps_its_last_administrator() {
    let node = setup_with_alice().await;
    let user_path = |name: &str| format!("/v1/realms/vo/users/name:alice{name}");
    node.call("PUT", &user_path("/authorities/administrator"), &[], "").await;
    for (method, event_name, body) in [
        ("POST", "/suspend", ""),
        ("DELETE", "", ""),
        ("DELETE", "/authorities/administrator", ""),
        ("PUT", "/end-time", r#"{"end_time_ms":1900000000000}"#),
        ("PATCH", "", r#"{"active":false}"#),
    ] {
        let response = node.call(method, &user_path(event_name), &[], body).await;
        assert_eq!(response.problem(), (409, "last-administrator".to_owned()), "{method} {event_name}");
    }
}

#[tokio::test]
async fn a_password_is_set_under_the_policy_and_never_shown() {
    let node = setup_with_alice().await;
    let password_path = "/v1/realms/vo/users/name:alice/password";
    let set_password =
        async |password: &str| node.call("PUT", password_path, &[], &json!({ "password": password }).to_string()).await;
    for bad in ["", "s0 few", "password123", "alice@example.org", "Alice Doe", &"x".repeat(1025), "tab\tin the midst"] {
        let response = set_password(bad).await;
        assert_eq!(response.problem(), (400, "password-refused".to_owned()), "{bad}: {}", response.text);
        assert!(bad.is_empty() || !response.text.contains(bad), "{}", response.text);
    }
    assert_eq!(set_password("correct horse battery").await.status, 204);
    let pattern = r#"{"settings":{"password_pattern":".*[0-9].*","password_min_length":12}}"#;
    assert_eq!(node.call("PATCH", "/v1/realms/vo", &[], pattern).await.status, 200);
    assert_eq!(set_password("correct horse battery").await.status, 400);
    assert_eq!(set_password("horse 7").await.status, 400);
    assert_eq!(set_password("correct horse 7").await.status, 204);
    let temporary = r#"{"password":"correct horse 8","temporary":true}"#;
    assert_eq!(node.call("PUT", password_path, &[], temporary).await.status, 204);
    let events = node.get("/v1/realms/vo/audit").await.text;
    assert!(events.contains(r#"{"temporary":true}"#), "{events}");
    for path in [USERS, "/v1/realms/vo/users/name:alice", "/v1/realms/vo/audit"] {
        let fetched = node.get(path).await.text;
        assert!(!fetched.contains("horse") && !fetched.contains("argon2"), "{path}");
    }
    let unknown = node.call("PUT", "/v1/realms/vo/users/name:bob/password", &[], r#"{"password":"x"}"#).await;
    assert_eq!(unknown.problem(), (404, "no-such-user".to_owned()));
}

/// A fast hash of the request is stored, so it must not cover the password.
#[tokio::test]
async fn replayed_create_is_matched_without_its_password() {
    let node = TestNode::with_realm().await;
    let key = [("idempotency-key", "k")];
    let user_body = |name: &str, password: &str| json!({"user_name": name, "password": password}).to_string();
    let first = node.call("POST", USERS, &key, &user_body("alice", "correct horse 1")).await;
    let again = node.call("POST", USERS, &key, &user_body("alice", "correct horse 2")).await;
    assert_eq!((first.status.as_u16(), &again.headers["idempotency-replayed"]), (201, &"true".parse().unwrap()));
    let other = node.call("POST", USERS, &key, &user_body("bob", "correct horse 1")).await;
    assert_eq!(other.problem(), (422, "idempotency-key-reused".to_owned()));
}

#[tokio::test]
async fn a_link_sets_a_password_within_the_hour() {
    let node = setup_with_alice().await;
    let link_path = "/v1/realms/vo/users/name:alice/set-password-link";
    let created = node.post(link_path, "").await;
    assert_eq!(created.status, 201, "{}", created.text);
    let url = created.json()["url"].as_str().unwrap().to_owned();
    assert!(url.starts_with("https://iam.example.org/link/") && url.len() > 70, "{url}");
    assert_eq!(created.json()["expires_ms"], 1_800_000_000_000_u64 + 3_600_000);
    let token = url.rsplit('/').next().unwrap();
    assert!(!node.get("/v1/realms/vo/audit").await.text.contains(token));
    for bad in [r#"{"valid_seconds":0}"#, r#"{"valid_seconds":3601}"#, r#"{"hours":1}"#] {
        assert_eq!(node.post(link_path, bad).await.status, 400, "{bad}");
    }
    node.post("/v1/realms/vo/users/name:alice/suspend", "").await;
    assert_eq!(node.post(link_path, "").await.problem(), (409, "inactive".to_owned()));
}

#[tokio::test]
async fn first_administrator_is_created_once_with_a_link() {
    let node = TestNode::with_realm().await;
    let path = "/v1/realms/vo/administrators";
    let body = r#"{"user_name":"root","email":"root@example.org","given":"Ro","family":"Ot"}"#;
    let key = [("idempotency-key", "k")];
    let created = node.call("POST", path, &key, body).await;
    assert_eq!(created.status, 201, "{}", created.text);
    let fetched = created.json();
    assert_eq!((&fetched["user"]["user_name"], &fetched["user"]["administrator"]), (&json!("root"), &json!(true)));
    assert!(fetched["url"].as_str().unwrap().starts_with("https://iam.example.org/link/"));
    assert!(fetched["expires_ms"].is_u64());

    let again = node.call("POST", path, &key, body).await;
    assert_eq!((again.status.as_u16(), again.json().get("url")), (201, None));
    assert!(again.json()["note"].as_str().unwrap().contains("earlier"));

    let other = r#"{"user_name":"second"}"#;
    assert_eq!(node.post(path, other).await.problem(), (409, "has-administrator".to_owned()));
    assert_eq!(node.get(USERS).await.json()["users"].as_array().unwrap().len(), 1);
    assert_eq!(node.post(path, r#"{"user_name":"second","another":true}"#).await.status, 201);
    assert_eq!(
        node.post(path, r#"{"user_name":"root","another":true}"#).await.problem(),
        (409, "name-taken".to_owned())
    );
    for bad in ["{}", r#"{"user_name":"x","password":"y"}"#, r#"{"user_name":"","another":true}"#] {
        assert_eq!(node.post(path, bad).await.status, 400, "{bad}");
    }
    assert_eq!(node.post("/v1/realms/none/administrators", other).await.problem(), (404, "no-such-realm".to_owned()));
}
