//! HTTP tests for admin operations: their effects, and the problems returned for invalid input.

use axum::body::Body;
use http::Request;
use serde_json::json;
use woad_http::{Peer, RequirementKind};

use crate::testing::{TOKEN, TestNode};

const CLIENT: &str =
    r#"{"client_id":"job","client":{"client_name":"a job","grant_types":["client_credentials"],"scope":"openid"}}"#;

#[tokio::test]
async fn node_without_a_cluster_reports_uninitialised() {
    let node = TestNode::uninitialised();
    for path in ["/v1/cluster", "/v1/realms", "/v1/realms/vo/clients"] {
        assert_eq!(node.get(path).await.problem(), (409, "uninitialised".to_owned()), "{path}");
    }
    let created = node.post("/v1/cluster/init", "").await;
    assert_eq!((created.status.as_u16(), created.json()), (201, json!({"recovery_bundle": {"format": "bundle"}})));
    assert_eq!(node.post("/v1/cluster/init", "").await.problem(), (409, "initialised".to_owned()));
    assert_eq!(node.get("/v1/cluster").await.json()["leader"], 1);
}

#[tokio::test]
async fn only_operators_are_admitted() {
    let node = TestNode::new().await;
    let routes = crate::routes();
    for (method, path, requires) in routes.declared() {
        assert_eq!(requires, RequirementKind::Operator);
        for (authorization, allowed) in [(None, false), (Some("Bearer wrong"), false), (Some(TOKEN), false)] {
            let mut request = Request::builder().method(method).uri(path.replace(['{', '}'], ""));
            request = request.extension(Peer::Tcp("127.0.0.1:5".parse().unwrap()));
            if let Some(authorization) = authorization {
                request = request.header("authorization", authorization);
            }
            let response = node.send(request.body(Body::empty()).unwrap()).await;
            assert_eq!(response.problem(), (401, "unauthorized".to_owned()), "{method} {path} {allowed}");
            assert!(response.headers.contains_key("www-authenticate"));
        }
    }
    let request = Request::builder().uri("/v1/cluster").header("authorization", format!("Bearer {TOKEN}"));
    assert_eq!(node.send(request.body(Body::empty()).unwrap()).await.status, 200);
}

#[tokio::test]
async fn cluster_operations_work() {
    let fixture = TestNode::new().await;
    let token = fixture.post("/v1/cluster/join-tokens", r#"{"valid_seconds":60}"#).await;
    assert_eq!((token.status.as_u16(), token.json()), (201, json!({"token": "join", "expires_ms": 60_000})));
    assert_eq!(fixture.post("/v1/cluster/join-tokens", "").await.json()["expires_ms"], 3_600_000);
    assert_eq!(fixture.post("/v1/cluster/transfer", r#"{"to":2}"#).await.json(), json!({"leader": 2}));
    let removed = fixture.call("DELETE", "/v1/cluster/members/1", &[], "").await;
    assert_eq!((removed.status.as_u16(), removed.json()["recovery_bundle"]["format"].as_str()), (200, Some("test")));
    assert_eq!(fixture.call("DELETE", "/v1/cluster/members/1?destroyed=true", &[], "").await.status, 204);
    assert_eq!(fixture.call("DELETE", "/v1/cluster/members/1?destroyed=1", &[], "").await.status, 400);
    let rotated = fixture.call("POST", "/v1/cluster/rotate-key", &[], "").await;
    assert_eq!((rotated.status.as_u16(), rotated.json()["recovery_bundle"]["format"].as_str()), (202, Some("test")));
    assert_eq!(fixture.call("POST", "/v1/cluster/rotate-ca", &[], "").await.status, 409);
    let finish_response = fixture.call("POST", "/v1/cluster/finish-rotation", &[], "").await;
    assert_eq!(finish_response.json()["left_behind"], serde_json::json!([2]));
    for (node, status, kind) in [("2", 409, "unsafe"), ("9", 404, "no-such-member"), ("x", 404, "no-such-member")] {
        let path = format!("/v1/cluster/members/{node}");
        assert_eq!(fixture.call("DELETE", &path, &[], "").await.problem(), (status, kind.to_owned()));
    }
    for bad in [r#"{"valid_seconds":0}"#, r#"{"valid_seconds":99999999}"#, r#"{"valid":1}"#, "[]", "x"] {
        assert_eq!(fixture.post("/v1/cluster/join-tokens", bad).await.status, 400, "{bad}");
    }
}

#[tokio::test]
async fn realms_are_created_and_shown() {
    let node = TestNode::with_realm().await;
    let realm = node.get("/v1/realms/vo").await.json();
    assert_eq!(realm["issuer"], "https://iam.example.org/");
    assert_eq!(realm["hosts"], json!(["iam.example.org"]));
    assert_eq!(realm["settings"]["access_token_alg"], "ES256");
    assert_eq!(node.get("/v1/realms").await.json(), json!({"realms": [realm]}));
    let keys = node.get("/v1/realms/vo/keys").await.json();
    let algs: Vec<_> = keys["keys"].as_array().unwrap().iter().map(|key| key["alg"].as_str().unwrap()).collect();
    assert_eq!(algs, ["ES256", "RS256"]);
    assert!(!keys.to_string().contains("\"d\""));
    assert_eq!(node.get("/v1/realms/other").await.problem(), (404, "no-such-realm".to_owned()));
    let events = node.get("/v1/realms/vo/audit").await.json();
    assert_eq!(events["events"][0]["event"]["what"], "realm.create");
    assert_eq!(events["events"][0]["event"]["actor"], json!({"kind": "operator", "id": "local:0"}));
}

#[tokio::test]
async fn invalid_realms_are_rejected() {
    let node = TestNode::with_realm().await;
    let realm_body = |issuer: &str, extra_fields: &str| format!(r#"{{"id":"b","issuer":"{issuer}"{extra_fields}}}"#);
    let b = "https://b.example";
    let table = [
        (r#"{"id":"vo","issuer":"https://b.example"}"#.to_owned(), 409, "exists"),
        (realm_body("https://iam.example.org/", ""), 409, "host-taken"),
        (realm_body("http://b.example", ""), 400, "invalid-realm"),
        (realm_body("https://b.example/a//b", ""), 400, "invalid-realm"),
        (realm_body(b, r#","hosts":["c.example"]"#), 400, "invalid-realm"),
        (realm_body(b, r#","hosts":["b.example","a b"]"#), 400, "invalid-realm"),
        (realm_body(b, r#","settings":{"access_token_alg":"none"}"#), 400, "invalid-realm"),
        (realm_body(b, r#","settings":{"default_profile":"jwt"}"#), 400, "invalid-realm"),
        (realm_body(b, r#","settings":{"grace_ms":99999999}"#), 400, "invalid-realm"),
        (realm_body(b, r#","display_name":"a\u202eb""#), 400, "invalid-realm"),
        (r#"{"id":"A B","issuer":"https://b.example"}"#.to_owned(), 400, "invalid-realm"),
        (realm_body(b, r#","unknown":1"#), 400, "about:blank"),
        (realm_body(b, r#","id":"c""#), 400, "about:blank"),
        (r#"{"id":"b"}"#.to_owned(), 400, "about:blank"),
        (String::new(), 400, "about:blank"),
    ];
    for (body, status, kind) in table {
        let response = node.post("/v1/realms", &body).await;
        assert_eq!(response.problem(), (status, kind.to_owned()), "{body}: {}", response.text);
    }
}

#[tokio::test]
async fn a_template_gives_a_client_its_defaults() {
    let node = TestNode::with_realm().await;
    let tool = r#"{"client_id":"tool","template":"desktop","client":{"client_name":"A","scope":"openid"}}"#;
    let tool = node.post("/v1/realms/vo/clients", tool).await.json();
    assert_eq!(
        (&tool["client"]["scope"], &tool["client"]["code_challenge_method"]),
        (&"openid".into(), &"S256".into())
    );
    assert_eq!(tool["client"]["redirect_uris"][0], "http://127.0.0.1/callback");
    assert!(tool.get("client_secret").is_none(), "a public client has no secret");
    for error in [r#"{"template":"magic"}"#, r#"{"template":"browser","client":{"client_name":"A"}}"#] {
        assert_eq!(node.post("/v1/realms/vo/clients", error).await.status, 400, "{error}");
    }
}

#[tokio::test]
async fn client_is_managed_from_creation_to_deletion() {
    let node = TestNode::with_realm().await;
    let created = node.post("/v1/realms/vo/clients", CLIENT).await;
    assert_eq!(
        (created.status.as_u16(), &created.headers["location"]),
        (201, &"/v1/realms/vo/clients/job".parse().unwrap())
    );
    let secret = created.json()["client_secret"].as_str().unwrap().to_owned();
    assert_eq!(secret.len(), 86);
    let fetched = node.get("/v1/realms/vo/clients/job").await;
    let mut expected = created.json()["client"].clone();
    expected["secret_created_ms"] = expected["created_at"].clone();
    expected["secret_last_used_ms"] = 0.into();
    assert_eq!(fetched.json(), expected);
    assert!(!fetched.text.contains("secret\":"));

    let change = r#"{"scope":"openid email","access_token_validity_seconds":600}"#;
    let changed = node.call("PATCH", "/v1/realms/vo/clients/job", &[], change).await;
    assert_eq!(changed.json()["scope"], "openid email");
    assert_eq!(node.post("/v1/realms/vo/clients/job/disable", "").await.json()["active"], false);
    assert_eq!(node.post("/v1/realms/vo/clients/job/enable", "").await.json()["active"], true);
    let rotated = node.post("/v1/realms/vo/clients/job/rotate-secret", r#"{"end_tokens":true}"#).await;
    assert_ne!(rotated.json()["client_secret"], secret.as_str());
    assert_eq!(node.call("DELETE", "/v1/realms/vo/clients/job", &[], "").await.status, 204);
    for (method, path) in [
        ("GET", "/v1/realms/vo/clients/job"),
        ("DELETE", "/v1/realms/vo/clients/job"),
        ("POST", "/v1/realms/vo/clients/job/disable"),
        ("POST", "/v1/realms/vo/clients/job/rotate-secret"),
        ("GET", "/v1/realms/vo/clients/a%20b"),
    ] {
        assert_eq!(node.call(method, path, &[], "").await.problem(), (404, "no-such-client".to_owned()), "{path}");
    }
    let events = node.get("/v1/realms/vo/audit?from=2").await.json();
    let event_names: Vec<_> =
        events["events"].as_array().unwrap().iter().map(|event| event["event"]["what"].as_str().unwrap()).collect();
    let names =
        ["create", "update", "disable", "enable", "rotate_secret", "delete"].map(|name| format!("client.{name}"));
    assert_eq!(event_names, names);
}

#[tokio::test]
async fn clients_are_paginated() {
    let node = TestNode::with_realm().await;
    for id in ["a", "b", "host%2Fc"] {
        let body = CLIENT.replace("\"job\"", &format!("\"{}\"", id.replace("%2F", "/")));
        assert_eq!(node.post("/v1/realms/vo/clients", &body).await.status, 201);
    }
    let client_ids = |page: &serde_json::Value| -> Vec<String> {
        page["clients"]
            .as_array()
            .unwrap()
            .iter()
            .map(|client| client["client_id"].as_str().unwrap().to_owned())
            .collect()
    };
    let first = node.get("/v1/realms/vo/clients?count=2").await.json();
    assert_eq!((client_ids(&first), &first["next"]), (vec!["a".to_owned(), "b".to_owned()], &json!("b")));
    let second = node.get("/v1/realms/vo/clients?count=2&after=b").await.json();
    assert_eq!((client_ids(&second), second.get("next")), (vec!["host/c".to_owned()], None));
    assert_eq!(node.get("/v1/realms/vo/clients/host%2Fc").await.json()["client_id"], "host/c");
    for bad in ["count=0", "count=101", "count=x", "count=-1", "after=", "after=%20", "count=1&count=2"] {
        let status = node.get(&format!("/v1/realms/vo/clients?{bad}")).await.status;
        assert_eq!(status, if bad == "after=" { 200 } else { 400 }, "{bad}");
    }
}

#[tokio::test]
async fn replayed_create_creates_no_duplicate() {
    let node = TestNode::with_realm().await;
    let key = [("idempotency-key", "9c0e1b1e")];
    let body = r#"{"client":{"client_name":"drawn","grant_types":["client_credentials"]}}"#;
    let first = node.call("POST", "/v1/realms/vo/clients", &key, body).await;
    let again = node.call("POST", "/v1/realms/vo/clients", &key, body).await;
    assert_eq!((first.status.as_u16(), again.status.as_u16()), (201, 201));
    assert_eq!(again.headers["idempotency-replayed"], "true");
    assert_eq!(first.json()["client"], again.json()["client"]);
    assert!(first.json().get("client_secret").is_some() && again.json().get("client_secret").is_none());
    assert!(again.json()["note"].as_str().unwrap().contains("rotate"));
    assert_eq!(node.get("/v1/realms/vo/clients").await.json()["clients"].as_array().unwrap().len(), 1);
    let other = node.call("POST", "/v1/realms/vo/clients", &key, CLIENT).await;
    assert_eq!(other.problem(), (422, "idempotency-key-reused".to_owned()));
    let bad = node.call("POST", "/v1/realms/vo/clients", &[("idempotency-key", "a b")], CLIENT).await;
    assert_eq!(bad.status, 400);

    let realm = r#"{"id":"b","issuer":"https://b.example"}"#;
    for replayed in [false, true] {
        let response = node.call("POST", "/v1/realms", &key, realm).await;
        assert_eq!((response.status.as_u16(), response.headers.contains_key("idempotency-replayed")), (201, replayed));
    }
    assert_eq!(node.post("/v1/realms", realm).await.problem(), (409, "exists".to_owned()));
}

/// Sends a request over TCP with the operator token.
async fn post_with_operator_token(node: &TestNode, path: &str, key: &str, body: &str) -> crate::testing::TestResponse {
    let request = Request::builder().method("POST").uri(path).extension(Peer::Tcp("127.0.0.1:5".parse().unwrap()));
    let request = request.header("authorization", format!("Bearer {TOKEN}")).header("idempotency-key", key);
    let request = request.header("content-type", "application/json").body(Body::from(body.to_owned()));
    node.send(request.unwrap()).await
}

/// A response is replayed only to the operator who first received it, and only in the same realm.
#[tokio::test]
async fn idempotency_key_is_scoped_to_its_operator_and_realm() {
    let node = TestNode::with_realm().await;
    let created = node.post("/v1/realms", r#"{"id":"b","issuer":"https://b.example"}"#).await;
    assert_eq!(created.status, 201);
    let body = r#"{"client":{"client_name":"drawn","grant_types":["client_credentials"]}}"#;
    let path = "/v1/realms/vo/clients";
    let first = node.call("POST", path, &[("idempotency-key", "k")], body).await;
    let other_realm_response = node.call("POST", "/v1/realms/b/clients", &[("idempotency-key", "k")], body).await;
    let other = post_with_operator_token(&node, path, "k", body).await;
    let client_id =
        |response: &crate::testing::TestResponse| response.json()["client"]["client_id"].as_str().unwrap().to_owned();
    for response in [&first, &other_realm_response, &other] {
        assert_eq!(response.status, 201, "{}", response.text);
        assert!(
            !response.headers.contains_key("idempotency-replayed") && response.json().get("client_secret").is_some()
        );
    }
    assert!(client_id(&first) != client_id(&other) && client_id(&first) != client_id(&other_realm_response));
    let again = post_with_operator_token(&node, path, "k", body).await;
    assert_eq!((client_id(&again), again.json().get("client_secret")), (client_id(&other), None));
    // A replay does not recreate an object that has been deleted.
    assert_eq!(node.call("DELETE", &format!("{path}/{}", client_id(&first)), &[], "").await.status, 204);
    let deleted_client_response = node.call("POST", path, &[("idempotency-key", "k")], body).await;
    assert_eq!(deleted_client_response.problem(), (404, "no-such-client".to_owned()));
}

/// The `Location` path identifies exactly this client, whatever characters its ID contains.
#[tokio::test]
async fn client_is_found_at_the_location_returned_on_creation() {
    let node = TestNode::with_realm().await;
    for client in ["a/b", "a?b=c#d", "a%2Fb", "..%2f..", "a;b", "a//b", "%00", "...", "a\\\\b"] {
        let body = CLIENT.replace("\"job\"", &format!("\"{client}\""));
        let created = node.post("/v1/realms/vo/clients", &body).await;
        assert_eq!(created.status, 201, "{client}: {}", created.text);
        let location = created.headers["location"].to_str().unwrap();
        let fetched = node.get(location).await;
        assert_eq!(fetched.json()["client_id"], created.json()["client"]["client_id"], "{client} {location}");
        assert_eq!(node.call("DELETE", location, &[], "").await.status, 204, "{client} {location}");
    }
    for client in [".", ".."] {
        let body = CLIENT.replace("\"job\"", &format!("\"{client}\""));
        assert_eq!(node.post("/v1/realms/vo/clients", &body).await.status, 400, "{client}");
    }
}

/// Null in an update would neither set nor unset a field. An operator who intends to remove scopes must get an error.
#[tokio::test]
async fn null_in_an_update_is_rejected() {
    let node = TestNode::with_realm().await;
    node.post("/v1/realms/vo/clients", CLIENT).await;
    for field in ["scope", "grant_types", "allow_introspection"] {
        let change = format!("{{\"{field}\":null}}");
        let response = node.call("PATCH", "/v1/realms/vo/clients/job", &[], &change).await;
        assert_eq!(response.status, 400, "{field}");
    }
    assert_eq!(node.get("/v1/realms/vo/clients/job").await.json()["scope"], "openid");
}

#[tokio::test]
async fn invalid_clients_are_rejected() {
    let node = TestNode::with_realm().await;
    let client_body = |field: &str| format!(r#"{{"client":{{"client_name":"name",{field}}}}}"#);
    let table = [
        (client_body(r#""grant_types":["magic"]"#), "invalid-client"),
        (client_body(r#""grant_types":["authorization_code"]"#), "invalid-client"),
        (client_body(r#""redirect_uris":["javascript:alert(1)"]"#), "invalid-client"),
        (client_body(r#""scope":"a\u0000""#), "invalid-client"),
        (client_body(r#""token_endpoint_auth_method":"trust-me""#), "invalid-client"),
        (client_body(r#""client_secret":"mine""#), "about:blank"),
        (client_body(r#""active":true"#), "about:blank"),
        (client_body(r#""scope":"a","scope":"b""#), "about:blank"),
        (client_body(r#""scope":7"#), "about:blank"),
        (r#"{"client_id":"a b","client":{}}"#.to_owned(), "about:blank"),
        ("{} {}".to_owned(), "about:blank"),
        ("\u{feff}{}".to_owned(), "about:blank"),
        ("[".repeat(10_000), "about:blank"),
    ];
    for (body, kind) in table {
        let response = node.post("/v1/realms/vo/clients", &body).await;
        let fetched: String = body.chars().take(80).collect();
        assert_eq!(response.problem(), (400, kind.to_owned()), "{fetched}: {}", response.text);
    }
    let uris = client_body(r#""redirect_uris":["https://a.example/","http://b.example/cb"]"#);
    let reply = node.post("/v1/realms/vo/clients", &uris).await.text;
    assert!(reply.contains("http://b.example/cb") && !reply.contains("https://a.example/"), "{reply}");
    let unknown_realm = node.post("/v1/realms/none/clients", CLIENT).await;
    assert_eq!(unknown_realm.problem(), (404, "no-such-realm".to_owned()));
    let large = node.post("/v1/realms/vo/clients", &" ".repeat(1024 * 1024 + 1)).await;
    assert_eq!(large.status, 413);
    let form = node.call("POST", "/v1/realms/vo/clients", &[("content-type", "text/plain")], CLIENT).await;
    assert_eq!(form.status, 415);
}

#[tokio::test]
async fn wrong_paths_and_methods_return_problems() {
    let node = TestNode::new().await;
    assert_eq!(node.get("/v1/nothing").await.problem().0, 404);
    assert_eq!(node.get("//v1/realms").await.problem().0, 400);
    let wrong = node.call("PUT", "/v1/realms", &[], "").await;
    assert_eq!(wrong.problem().0, 405);
    assert!(wrong.headers["allow"].to_str().unwrap().contains("POST"));
    assert_eq!(wrong.headers["cache-control"], "no-store");
}
