//! Tests of the client representation, and that saving an unchanged client changes nothing.

use serde_json::{Value, json};
use woad_identity::clients::client::{AuthMethod, ClientPatch, ClientProof, PresentedCredentials, authenticate};
use woad_test_realm::vo;

use crate::testing::{ADMIN, Fixture, TestCaller};

const KEYS: &str = r#"{"keys":[{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}"#;

impl Fixture {
    fn is_valid_secret(&self, client: &str, secret: &str) -> bool {
        let presented = PresentedCredentials {
            client_id: client,
            proof: ClientProof::Secret(secret, AuthMethod::ClientSecretBasic),
        };
        self.memory_store.with_view(|view| authenticate(view, &vo(), &presented)).unwrap().is_ok()
    }

    async fn create_client_via_api(&self, body: Value) -> Value {
        let (status, created) = self.send_change("POST", "/iam/api/clients", body).await;
        assert_eq!(status, 201, "{created}");
        created
    }
}

fn as_text(value: &Value) -> &str {
    value.as_str().unwrap()
}

/// Returns the body that INDIGO IAM's dashboard sends for a new client.
fn dashboard_client() -> Value {
    json!({
        "client_name": "Change me please!",
        "grant_types": ["authorization_code"],
        "redirect_uris": ["http://localhost/example", ""],
        "scope": "openid profile email offline_access",
        "token_endpoint_auth_method": "client_secret_basic",
        "contacts": [null],
    })
}

#[tokio::test]
async fn client_is_created_read_and_deleted() {
    let fixture = Fixture::new();
    let created = fixture.create_client_via_api(dashboard_client()).await;
    let id = as_text(&created["client_id"]).to_owned();
    let secret = as_text(&created["client_secret"]).to_owned();
    assert!(fixture.is_valid_secret(&id, &secret));
    let expected = json!({
        "client_id": id,
        "client_name": "Change me please!",
        "redirect_uris": ["http://localhost/example"],
        "grant_types": ["authorization_code", "refresh_token"],
        "token_endpoint_auth_method": "client_secret_basic",
        "scope": "openid profile email offline_access",
        "access_token_validity_seconds": 3600,
        "refresh_token_validity_seconds": 2_592_000,
        "id_token_validity_seconds": 600,
        "device_code_validity_seconds": 600,
        "reuse_refresh_token": false,
        "allow_introspection": false,
        "clear_access_tokens_on_refresh": false,
        "require_auth_time": false,
        "dynamically_registered": false,
        "created_at": created["created_at"],
        "active": true,
        "up_scoping_enabled": true,
        "introspect_own_audience_only": false,
        "rfc9068_access_tokens": false,
        "approved_for_everybody": false,
        "require_second_factor": false,
        "id_token_signed_response_alg": "RS256",
        "client_secret_expires_at": 0,
    });
    let path = format!("/iam/api/clients/{id}");
    assert_eq!(fixture.get(&path).await, expected);
    let listed = fixture.get("/iam/api/clients?count=1&startIndex=1").await;
    assert_eq!(
        (&listed["totalResults"], &listed["itemsPerPage"], &listed["startIndex"]),
        (&json!(2), &json!(1), &json!(1))
    );
    let old = fixture.get("/api/clients").await;
    let old = old.as_array().unwrap().iter().find(|client| client["clientId"] == *id).unwrap();
    assert_eq!(old["scope"], json!(["openid", "profile", "email", "offline_access"]));

    assert_eq!(fixture.send_change("DELETE", &path, json!(null)).await.0, 204);
    let not_found_error = (404, json!({ "error": format!("Client not found for clientId: {id}") }));
    assert_eq!(fixture.send_change("DELETE", &path, json!(null)).await, not_found_error);
    assert_eq!(fixture.send_change("PATCH", &format!("{path}/enable"), json!(null)).await, not_found_error);
}

/// A saved form sends back everything that it read, so an old secret could otherwise replace the new one.
#[tokio::test]
async fn saving_an_unchanged_client_changes_nothing_including_the_secret() {
    let fixture = Fixture::new();
    let plain_client = dashboard_client();
    let keys = json!({ "jwk": KEYS, "token_endpoint_auth_method": "private_key_jwt" });
    let mut with_keys = plain_client.clone();
    with_keys.as_object_mut().unwrap().extend(keys.as_object().unwrap().clone());
    for body in [plain_client, with_keys] {
        let created = fixture.create_client_via_api(body).await;
        let path = format!("/iam/api/clients/{}", as_text(&created["client_id"]));
        let read = fixture.get(&path).await;
        let before = fixture.revision();
        assert_eq!(fixture.send_change("PUT", &path, read.clone()).await, (200, read.clone()));
        // The body as sent by programs that do not know all fields, or that send null for unset ones.
        let mut partial = read.clone();
        for name in ["jwk", "id_token_signed_response_alg", "allow_introspection", "up_scoping_enabled"] {
            partial.as_object_mut().unwrap().remove(name);
        }
        for name in ["client_description", "client_uri", "contacts", "last_used", "status_changed_on", "logo_uri"] {
            partial[name] = Value::Null;
        }
        assert_eq!(fixture.send_change("PUT", &path, partial).await, (200, read));
        assert_eq!(fixture.revision(), before, "an update without changes writes nothing");
    }

    let created = fixture.create_client_via_api(dashboard_client()).await;
    let id = as_text(&created["client_id"]);
    let old = as_text(&created["client_secret"]);
    let path = format!("/iam/api/clients/{id}");
    let (status, renewed) = fixture.send_change("POST", &format!("{path}/secret"), json!(null)).await;
    let new = as_text(&renewed["client_secret"]);
    assert_eq!((status, fixture.is_valid_secret(id, old), fixture.is_valid_secret(id, new)), (201, false, true));
    let (status, saved) = fixture.send_change("PUT", &path, created.clone()).await;
    assert_eq!((status, saved.get("client_secret")), (200, None));
    assert_eq!((fixture.is_valid_secret(id, old), fixture.is_valid_secret(id, new)), (false, true));
}

#[tokio::test]
async fn put_replaces_the_client() {
    let fixture = Fixture::new();
    let created = fixture.create_client_via_api(dashboard_client()).await;
    let path = format!("/iam/api/clients/{}", as_text(&created["client_id"]));
    let body = json!({
        "client_id": "other", "client_name": "New", "client_description": "What it does", "grant_types": ["client_credentials"],
        "scope": "openid", "access_token_validity_seconds": "60", "code_challenge_method": "optional", "active": false,
    });
    let (status, changed) = fixture.send_change("PUT", &path, body).await;
    assert_eq!(status, 200, "{changed}");
    assert_eq!(changed, fixture.get(&path).await);
    assert_eq!(
        [&changed["client_id"], &changed["client_name"], &changed["access_token_validity_seconds"], &changed["active"]],
        [&created["client_id"], &json!("New"), &json!(60), &json!(true)]
    );
    assert_eq!((changed.get("redirect_uris"), &changed["grant_types"]), (None, &json!(["client_credentials"])));
    let (status, rejection) = fixture.send_change("PUT", &path, json!({ "grant_types": ["authorization_code"] })).await;
    let error = json!({ "error": "Invalid redirect_uris: at least one is required for the authorization_code and implicit grants" });
    assert_eq!((status, rejection), (400, error));
}

#[tokio::test]
async fn only_an_administrator_chooses_a_uuid_as_a_client_id() {
    let fixture = Fixture::new();
    let scope = Some("iam:admin.clients iam:admin.write".into());
    fixture.patch_client("robot", &ClientPatch { scope, ..ClientPatch::default() });
    let uuid = "0a0a0a0a-0a0a-4a0a-8a0a-0a0a0a0a0a0a";
    for (scope, id, status) in [
        ("iam:admin.clients", uuid, 403),
        ("iam:admin.clients", "job", 201),
        ("iam:admin.clients", "", 201),
        ("iam:admin.write", uuid, 201),
    ] {
        let body = json!({ "client_id": id, "client_name": "Job", "grant_types": ["client_credentials"] }).to_string();
        let response = fixture.send(TestCaller::ClientToken(scope), "POST", "/iam/api/clients", &[], &body).await;
        assert_eq!(response.status, status, "{scope} {id}");
    }
}

#[tokio::test]
async fn new_client_may_specify_its_id_and_secret() {
    let fixture = Fixture::new();
    let client_body = |id: &str, secret: &str| json!({ "client_id": id, "client_secret": secret, "client_name": "Old", "grant_types": ["client_credentials"] });
    let secret = "a secret of 128 random bits";
    assert_eq!(fixture.create_client_via_api(client_body("old", secret)).await["client_secret"], secret);
    assert!(fixture.is_valid_secret("old", secret));
    let conflict = fixture.send_change("POST", "/iam/api/clients", client_body("old", secret)).await;
    assert_eq!(conflict, (400, json!({ "error": "Client id not available" })));
    assert_eq!(fixture.send_change("POST", "/iam/api/clients", client_body("new", "secret")).await.0, 400);
    let broken = fixture.send(TestCaller::ClientToken("openid"), "POST", "/iam/api/clients", &[], "{").await;
    assert_eq!(broken.status, 403, "permissions are checked before the body is parsed");
}

#[tokio::test]
async fn client_tokens_and_secrets_are_revoked() {
    let fixture = Fixture::new();
    let reads = "iam:admin.read";
    let is_accepted = |token: String| {
        let fixture = &fixture;
        async move {
            let bearer = format!("Bearer {token}");
            fixture
                .send(TestCaller::Anonymous, "GET", "/iam/api/clients", &[("authorization", &bearer)], "")
                .await
                .status
                == 200
        }
    };
    let as_admin = TestCaller::Session(ADMIN);
    for (end, undo) in [("revoke-access-tokens", ""), ("revoke-refresh-tokens", ""), ("disable", "enable")] {
        let token = fixture.issue_robot_token(None, reads, &[]);
        assert!(is_accepted(token.clone()).await, "{end}");
        for call in [end, undo].into_iter().filter(|call| !call.is_empty()) {
            let response = fixture.send(as_admin, "PATCH", &format!("/iam/api/clients/robot/{call}"), &[], "").await;
            assert_eq!((response.status, response.text.as_str()), (200, ""), "{call}");
            assert!(!is_accepted(token.clone()).await, "{call}");
        }
    }
    // Revoking access tokens keeps users' refresh tokens, but revoking refresh tokens also revokes access tokens.
    let agent = fixture.register_public_client("oidc-agent:laptop");
    fixture.approve_device(ADMIN, &agent);
    for (end, remaining_count) in [("revoke-access-tokens", 1), ("revoke-refresh-tokens", 0)] {
        assert_eq!(fixture.send_change("PATCH", &format!("/iam/api/clients/{agent}/{end}"), json!(null)).await.0, 200);
        assert_eq!(fixture.get("/iam/api/refresh-tokens").await["totalResults"], remaining_count, "{end}");
    }
    let response = fixture.send(as_admin, "POST", "/iam/api/clients/robot/rat", &[], "").await.json();
    assert!(response["registration_access_token"].is_string() && response.get("client_secret").is_none());
    let token = fixture.issue_robot_token(None, reads, &[]);
    fixture.set_client_active("robot", false);
    let secret = fixture.send(as_admin, "PATCH", "/iam/api/clients/robot/reset-client", &[], "").await.json();
    assert!(fixture.is_valid_secret("robot", as_text(&secret)) && !is_accepted(token).await);
}

#[tokio::test]
async fn clients_can_be_searched() {
    let fixture = Fixture::new();
    for id in ["a-one", "b-two", "c-three"] {
        fixture.create_other_client(id);
    }
    let program = fixture.register_public_client("oidc-agent:laptop");
    let client_ids = |page: &Value| -> Vec<String> {
        page["Resources"].as_array().unwrap().iter().map(|client| as_text(&client["client_id"]).to_owned()).collect()
    };
    for (query, expected_ids) in [
        ("search=ANOTHER", vec!["a-one", "b-two", "c-three"]),
        ("search=ANOTHER&sortDirection=DESC&count=2", vec!["c-three", "b-two"]),
        ("search=ANOTHER&count=2&startIndex=3", vec!["c-three"]),
        ("search=B-T", vec!["b-two"]),
        ("search=device_code&searchType=grantType", vec![program.as_str()]),
        ("search=rp.example&searchType=redirectUri", vec!["robot"]),
        ("search=&drOnly=true", vec![program.as_str()]),
    ] {
        assert_eq!(
            client_ids(&fixture.get(&format!("/iam/api/search/clients?{query}")).await),
            expected_ids,
            "{query}"
        );
    }
    assert_eq!(client_ids(&fixture.get("/iam/api/clients?drOnly=true").await), [program.as_str()]);
    let by_name = fixture.get("/iam/api/search/clients?sortProperties=clientName&search=o").await;
    assert_eq!(client_ids(&by_name).last().map(String::as_str), Some(program.as_str()));
    let error = fixture.send_change("GET", "/iam/api/search/clients?count=-1", json!(null)).await;
    assert_eq!(error, (400, json!({ "error": "Invalid find client request: [must be >=0]" })));
}
