//! Tests of the client representation, and that saving an unchanged client changes nothing.

use serde_json::{Value, json};
use woad_identity::client::{AuthMethod, Presented, Proof, authenticate};
use woad_test_realm::vo;

use crate::testing::{ADMIN, By, World};

const KEYS: &str = r#"{"keys":[{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}"#;

impl World {
    fn proves(&self, client: &str, secret: &str) -> bool {
        let presented = Presented { client_id: client, proof: Proof::Secret(secret, AuthMethod::ClientSecretBasic) };
        self.memory.look(|view| authenticate(view, &vo(), &presented)).unwrap().is_ok()
    }

    async fn made(&self, body: Value) -> Value {
        let (status, made) = self.change("POST", "/iam/api/clients", body).await;
        assert_eq!(status, 201, "{made}");
        made
    }
}

fn text(of: &Value) -> &str {
    of.as_str().unwrap()
}

/// Returns the body that INDIGO IAM's dashboard sends for a new client.
fn from_dashboard() -> Value {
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
async fn a_client_is_made_shown_and_deleted() {
    let world = World::new();
    let made = world.made(from_dashboard()).await;
    let (id, secret) = (text(&made["client_id"]).to_owned(), text(&made["client_secret"]).to_owned());
    assert!(world.proves(&id, &secret));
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
        "created_at": made["created_at"],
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
    assert_eq!(world.get(&path).await, expected);
    let listed = world.get("/iam/api/clients?count=1&startIndex=1").await;
    assert_eq!(
        (&listed["totalResults"], &listed["itemsPerPage"], &listed["startIndex"]),
        (&json!(2), &json!(1), &json!(1))
    );
    let old = world.get("/api/clients").await;
    let old = old.as_array().unwrap().iter().find(|client| client["clientId"] == *id).unwrap();
    assert_eq!(old["scope"], json!(["openid", "profile", "email", "offline_access"]));

    assert_eq!(world.change("DELETE", &path, json!(null)).await.0, 204);
    let gone = (404, json!({ "error": format!("Client not found for clientId: {id}") }));
    assert_eq!(world.change("DELETE", &path, json!(null)).await, gone);
    assert_eq!(world.change("PATCH", &format!("{path}/enable"), json!(null)).await, gone);
}

/// A saved form sends back everything that it read, so an old secret could otherwise replace the new one.
#[tokio::test]
async fn saving_what_was_read_changes_nothing_and_never_the_secret() {
    let world = World::new();
    let (plain, keys) = (from_dashboard(), json!({ "jwk": KEYS, "token_endpoint_auth_method": "private_key_jwt" }));
    let mut with_keys = plain.clone();
    with_keys.as_object_mut().unwrap().extend(keys.as_object().unwrap().clone());
    for body in [plain, with_keys] {
        let made = world.made(body).await;
        let path = format!("/iam/api/clients/{}", text(&made["client_id"]));
        let read = world.get(&path).await;
        let before = world.revision();
        assert_eq!(world.change("PUT", &path, read.clone()).await, (200, read.clone()));
        // The body as sent by programs that do not know all fields, or that send null for unset ones.
        let mut partly = read.clone();
        for name in ["jwk", "id_token_signed_response_alg", "allow_introspection", "up_scoping_enabled"] {
            partly.as_object_mut().unwrap().remove(name);
        }
        for name in ["client_description", "client_uri", "contacts", "last_used", "status_changed_on", "logo_uri"] {
            partly[name] = Value::Null;
        }
        assert_eq!(world.change("PUT", &path, partly).await, (200, read));
        assert_eq!(world.revision(), before, "nothing is written");
    }

    let made = world.made(from_dashboard()).await;
    let (id, old) = (text(&made["client_id"]), text(&made["client_secret"]));
    let path = format!("/iam/api/clients/{id}");
    let (status, renewed) = world.change("POST", &format!("{path}/secret"), json!(null)).await;
    let new = text(&renewed["client_secret"]);
    assert_eq!((status, world.proves(id, old), world.proves(id, new)), (201, false, true));
    let (status, saved) = world.change("PUT", &path, made.clone()).await;
    assert_eq!((status, saved.get("client_secret")), (200, None));
    assert_eq!((world.proves(id, old), world.proves(id, new)), (false, true));
}

#[tokio::test]
async fn a_change_replaces_what_a_client_is() {
    let world = World::new();
    let made = world.made(from_dashboard()).await;
    let path = format!("/iam/api/clients/{}", text(&made["client_id"]));
    let body = json!({
        "client_id": "other", "client_name": "New", "client_description": "What it does", "grant_types": ["client_credentials"],
        "scope": "openid", "access_token_validity_seconds": "60", "code_challenge_method": "optional", "active": false,
    });
    let (status, changed) = world.change("PUT", &path, body).await;
    assert_eq!(status, 200, "{changed}");
    assert_eq!(changed, world.get(&path).await);
    assert_eq!(
        [&changed["client_id"], &changed["client_name"], &changed["access_token_validity_seconds"], &changed["active"]],
        [&made["client_id"], &json!("New"), &json!(60), &json!(true)]
    );
    assert_eq!((changed.get("redirect_uris"), &changed["grant_types"]), (None, &json!(["client_credentials"])));
    let (status, refused) = world.change("PUT", &path, json!({ "grant_types": ["authorization_code"] })).await;
    let error = json!({ "error": "Invalid redirect_uris: at least one for this grant" });
    assert_eq!((status, refused), (400, error));
}

#[tokio::test]
async fn a_new_client_may_keep_an_id_and_a_secret_that_it_has() {
    let world = World::new();
    let named = |id: &str, secret: &str| json!({ "client_id": id, "client_secret": secret, "client_name": "Old", "grant_types": ["client_credentials"] });
    let secret = "a secret of 128 random bits";
    assert_eq!(world.made(named("old", secret)).await["client_secret"], secret);
    assert!(world.proves("old", secret));
    let taken = world.change("POST", "/iam/api/clients", named("old", secret)).await;
    assert_eq!(taken, (400, json!({ "error": "Client id not available" })));
    assert_eq!(world.change("POST", "/iam/api/clients", named("new", "secret")).await.0, 400);
    let broken = world.send(By::Client("openid"), "POST", "/iam/api/clients", &[], "{").await;
    assert_eq!(broken.status, 403, "who may not, learns nothing of the body");
}

#[tokio::test]
async fn tokens_and_secrets_of_a_client_are_ended() {
    let world = World::new();
    let reads = "iam:admin.read";
    let works = |token: String| {
        let world = &world;
        async move {
            let bearer = format!("Bearer {token}");
            world.send(By::Nobody, "GET", "/iam/api/clients", &[("authorization", &bearer)], "").await.status == 200
        }
    };
    let as_admin = By::Session(ADMIN);
    for (end, undo) in [("revoke-access-tokens", ""), ("revoke-refresh-tokens", ""), ("disable", "enable")] {
        let token = world.token(None, reads, &[]);
        assert!(works(token.clone()).await, "{end}");
        for call in [end, undo].into_iter().filter(|call| !call.is_empty()) {
            let answer = world.send(as_admin, "PATCH", &format!("/iam/api/clients/robot/{call}"), &[], "").await;
            assert_eq!((answer.status, answer.text.as_str()), (200, ""), "{call}");
            assert!(!works(token.clone()).await, "{call}");
        }
    }
    // Revoking access tokens keeps users' refresh tokens, but revoking refresh tokens also revokes access tokens.
    let agent = world.registers_itself("oidc-agent:laptop");
    world.approves(ADMIN, &agent);
    for (end, left) in [("revoke-access-tokens", 1), ("revoke-refresh-tokens", 0)] {
        assert_eq!(world.change("PATCH", &format!("/iam/api/clients/{agent}/{end}"), json!(null)).await.0, 200);
        assert_eq!(world.get("/iam/api/refresh-tokens").await["totalResults"], left, "{end}");
    }
    let answer = world.send(as_admin, "POST", "/iam/api/clients/robot/rat", &[], "").await.json();
    assert!(answer["registration_access_token"].is_string() && answer.get("client_secret").is_none());
    let token = world.token(None, reads, &[]);
    world.set_client_active("robot", false);
    let secret = world.send(as_admin, "PATCH", "/iam/api/clients/robot/reset-client", &[], "").await.json();
    assert!(world.proves("robot", text(&secret)) && !works(token).await);
}

#[tokio::test]
async fn clients_are_searched_for() {
    let world = World::new();
    for id in ["a-one", "b-two", "c-three"] {
        world.other_client(id);
    }
    let program = world.registers_itself("oidc-agent:laptop");
    let ids = |page: &Value| -> Vec<String> {
        page["Resources"].as_array().unwrap().iter().map(|one| text(&one["client_id"]).to_owned()).collect()
    };
    for (query, found) in [
        ("search=ANOTHER", vec!["a-one", "b-two", "c-three"]),
        ("search=ANOTHER&sortDirection=DESC&count=2", vec!["c-three", "b-two"]),
        ("search=ANOTHER&count=2&startIndex=3", vec!["c-three"]),
        ("search=B-T", vec!["b-two"]),
        ("search=device_code&searchType=grantType", vec![program.as_str()]),
        ("search=rp.example&searchType=redirectUri", vec!["robot"]),
        ("search=&drOnly=true", vec![program.as_str()]),
    ] {
        assert_eq!(ids(&world.get(&format!("/iam/api/search/clients?{query}")).await), found, "{query}");
    }
    assert_eq!(ids(&world.get("/iam/api/clients?drOnly=true").await), [program.as_str()]);
    let by_name = world.get("/iam/api/search/clients?sortProperties=clientName&search=o").await;
    assert_eq!(ids(&by_name).last().map(String::as_str), Some(program.as_str()));
    let refused = world.change("GET", "/iam/api/search/clients?count=-1", json!(null)).await;
    assert_eq!(refused, (400, json!({ "error": "Invalid find client request: [must be >=0]" })));
}
