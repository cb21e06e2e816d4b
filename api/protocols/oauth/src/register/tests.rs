//! Tests of dynamic client registration, as real-world clients perform it.

use http::header::{AUTHORIZATION, CONTENT_TYPE, COOKIE};
use serde_json::{Value, json};
use url::form_urlencoded::byte_serialize;
use woad_identity::clients::client::registration::{self, IDLE_LIFETIME_MS, UNUSED_LIFETIME_MS};
use woad_identity::realms::realm::{self, ClientRegistrationPolicy, RealmPatch, SettingsPatch};
use woad_identity::tokens::consent::ConsentDuration;
use woad_identity::{Caller, ClientId};
use woad_test_realm::{ANNA, vo};

use crate::testing::{FORM_CONTENT_TYPE, Fixture, OAuthErrorExt, TestResponse, basic};
use crate::user_testing::{CHALLENGE, VERIFIER};

pub(super) const PATH: &str = "/iam/api/client-registration";
const JSON: (&str, &str) = ("content-type", "application/json");
/// The header that browsers send with requests from our own pages.
const SAME_ORIGIN: (&str, &str) = ("sec-fetch-site", "same-origin");

impl Fixture {
    pub(super) fn with_registration_open_to(registrants: ClientRegistrationPolicy) -> Self {
        let fixture = Self::with_user();
        let settings =
            SettingsPatch { client_registration: Some(registrants.name().to_owned()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        fixture
    }

    pub(super) async fn register(&self, metadata: &Value) -> TestResponse {
        self.call("POST", PATH, &[JSON], &metadata.to_string()).await
    }

    /// Registers a client and returns the response body.
    async fn register_ok(&self, metadata: &Value) -> Value {
        let response = self.register(metadata).await;
        assert_eq!(response.status, 201, "{}", response.text);
        response.json()
    }

    /// Runs the leader's job that expires dynamically registered clients.
    fn expire_clients(&self) {
        loop {
            let expired_clients =
                self.memory_store.with_view(|view| registration::list_expired(view, &vo(), 10)).unwrap();
            if self.memory_store.run(|tx| registration::expire(tx, &expired_clients, &Caller::system())).unwrap() == 0 {
                return;
            }
        }
    }

    /// Signs Anna in at a public client and returns the token endpoint's response.
    async fn sign_in_at(&self, client: &Value, redirect_uri: &str, scope: &str) -> TestResponse {
        let id = client["client_id"].as_str().unwrap();
        let url =
            self.consent(&self.sign_in(), &authorization_query(id, redirect_uri, scope), scope, ConsentDuration::Once);
        let code =
            url::Url::parse(&url).unwrap().query_pairs().find(|(name, _)| name == "code").unwrap().1.into_owned();
        let redirect: String = byte_serialize(redirect_uri.as_bytes()).collect();
        let form =
            format!("grant_type=authorization_code&code={code}&redirect_uri={redirect}&code_verifier={VERIFIER}");
        self.post_token_request(client, &form).await
    }

    /// Posts to the token endpoint as a client, with its secret if it has one.
    async fn post_token_request(&self, client: &Value, form: &str) -> TestResponse {
        let id = client["client_id"].as_str().unwrap();
        let Some(secret) = client["client_secret"].as_str() else {
            let form = format!("{form}&client_id={id}");
            return self.call("POST", "/token", &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], &form).await;
        };
        let authorization = basic(id, secret);
        let headers = [(AUTHORIZATION.as_str(), authorization.as_str()), (CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)];
        self.call("POST", "/token", &headers, form).await
    }
}

fn authorization_query(client: &str, redirect_uri: &str, scope: &str) -> String {
    let encode = |text: &str| byte_serialize(text.as_bytes()).collect::<String>();
    format!(
        "response_type=code&client_id={client}&redirect_uri={}&scope={}&code_challenge={CHALLENGE}\
         &code_challenge_method=S256",
        encode(redirect_uri),
        encode(scope)
    )
}

fn public_client_metadata(redirect_uris: &[&str]) -> Value {
    json!({"client_name": "App", "redirect_uris": redirect_uris, "token_endpoint_auth_method": "none"})
}

/// Uses the metadata that `oidc-agent` sends for the device flow. It looks for `openid` and `offline_access` in the
/// response's `scope`.
#[tokio::test]
async fn oidc_agent_registers_itself_and_is_owned_by_the_user_it_signs_in() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let redirects = [
        "http://localhost:8080",
        "http://localhost:43985",
        "http://localhost:4242",
        "edu.kit.data.oidc-agent:/redirect",
    ];
    let sent = json!({
        "application_type": "web", "client_name": "oidc-agent:wlcg-laptop", "response_types": [],
        "grant_types": ["refresh_token", "authorization_code", "urn:ietf:params:oauth:grant-type:device_code"],
        "scope": "openid profile offline_access wlcg.groups", "redirect_uris": redirects,
        "id_token_signed_response_alg": "", "request_object_signing_alg": "",
    });
    let client = fixture.register_ok(&sent).await;
    assert_eq!((&client["scope"], &client["redirect_uris"]), (&sent["scope"], &sent["redirect_uris"]));
    assert_eq!(client["grant_types"], sent["grant_types"]);
    let tokens = fixture.sign_in_at(&client, redirects[3], "openid offline_access").await;
    assert!(tokens.json()["refresh_token"].is_string(), "{}", tokens.text);

    let id = ClientId::parse(client["client_id"].as_str().unwrap()).unwrap();
    assert_eq!(fixture.read_as_system(|seen| seen.owners(&id)), [ANNA]);
    let cookie = fixture.sign_in();
    let fetched = fixture.call("GET", &format!("{PATH}/{id}"), &[(COOKIE.as_str(), &cookie)], "").await;
    assert_eq!((fetched.status, &fetched.json()["client_id"]), (200, &client["client_id"]));
}

/// INDIGO IAM's dashboard sends back everything that it has read when it saves.
#[tokio::test]
async fn client_representation_can_be_sent_back() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Users);
    let cookie = fixture.sign_in();
    let headers = [JSON, SAME_ORIGIN, (COOKIE.as_str(), cookie.as_str())];
    let keys = json!({"keys": [{"kty": "RSA", "n": "AQ", "e": "AQ"}]});
    let new = json!({"client_name": "App", "redirect_uris": ["https://app.example/cb"], "jwks": keys});
    let created = fixture.call("POST", PATH, &headers, &new.to_string()).await;
    let path = format!("{PATH}/{}", created.json()["client_id"].as_str().unwrap());
    let fetched = fixture.call("GET", &path, &headers[1..], "").await.json();
    let saved = fixture.call("PUT", &path, &headers, &fetched.to_string()).await;
    assert_eq!((saved.status, saved.json()), (200, fetched), "{}", saved.text);
}

/// Desktop clients listen on a different port each time, or have a custom URI scheme.
#[tokio::test]
async fn desktop_clients_may_use_any_port_and_custom_schemes() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let client = fixture.register_ok(&public_client_metadata(&["http://localhost:4001/cb", "cursor://app/cb"])).await;
    for redirect in ["http://localhost:4002/cb", "cursor://app/cb"] {
        assert_eq!(fixture.sign_in_at(&client, redirect, "openid").await.status, 200, "{redirect}");
    }
    // A confidential client must have registered the port that it uses, and must prove with PKCE that it owns the
    // scheme.
    let mut server = public_client_metadata(&["http://localhost:4001/cb", "cursor://app/cb"]);
    server["token_endpoint_auth_method"] = json!("client_secret_basic");
    let server = fixture.register_ok(&server).await;
    let id = server["client_id"].as_str().unwrap();
    assert_eq!(
        fixture.authorize(&authorization_query(id, "http://localhost:4002/cb", "openid"), None).await.status,
        400
    );
    let query_without_pkce = authorization_query(id, "cursor://app/cb", "openid").replace("code_challenge", "x");
    let response = fixture.authorize(&query_without_pkce, None).await;
    assert_eq!(response.redirect_parameter("error").as_deref(), Some("invalid_request"), "{}", response.location());
}

#[tokio::test]
async fn client_registered_without_scope_may_request_offline_access() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let client = fixture.register_ok(&public_client_metadata(&["http://127.0.0.1/cb"])).await;
    let scopes = client["scope"].as_str().unwrap();
    assert!(scopes.starts_with("openid profile") && scopes.contains("offline_access"), "{scopes}");
    let id = client["client_id"].as_str().unwrap();
    let page =
        fixture.authorize(&authorization_query(id, "http://127.0.0.1:9/cb", "openid offline_access"), None).await;
    assert!(page.location().starts_with("/login"), "{}", page.location());
    let tokens = fixture.sign_in_at(&client, "http://127.0.0.1:9/cb", "openid offline_access").await;
    assert!(tokens.json()["refresh_token"].is_string(), "{}", tokens.text);
}

#[tokio::test]
async fn suspended_client_is_not_told_to_register_again() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let client = fixture.register_ok(&public_client_metadata(&["https://app.example/cb"])).await;
    let id = client["client_id"].as_str().unwrap();
    let tokens = fixture.sign_in_at(&client, "https://app.example/cb", "openid offline_access").await.json();
    fixture.set_client_active(id, false);
    let refresh = format!("grant_type=refresh_token&refresh_token={}", tokens["refresh_token"].as_str().unwrap());
    let rejected = fixture.post_token_request(&client, &refresh).await;
    assert_eq!(rejected.error(), (400, "invalid_grant".to_owned()));
    assert_eq!(rejected.json()["error_description"], format!("Client {id} is suspended"));
    let page = fixture.authorize(&authorization_query(id, "https://app.example/cb", "openid"), None).await;
    assert_eq!((page.status, page.location()), (400, ""));
    fixture.set_client_active(id, true);
    assert_eq!(fixture.post_token_request(&client, &refresh).await.status, 200);
}

#[tokio::test]
async fn unused_registrations_expire_and_the_one_in_use_remains() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let mut clients = Vec::new();
    for _ in 0..50 {
        clients.push(fixture.register_ok(&public_client_metadata(&["https://app.example/cb"])).await);
    }
    let tokens = fixture.sign_in_at(&clients[17], "https://app.example/cb", "openid offline_access").await.json();
    fixture.advance_time(std::time::Duration::from_millis(2 * UNUSED_LIFETIME_MS));
    fixture.expire_clients();
    let refresh = format!("grant_type=refresh_token&refresh_token={}", tokens["refresh_token"].as_str().unwrap());
    for (index, client) in clients.iter().enumerate() {
        let response = fixture.post_token_request(client, &refresh).await;
        if index == 17 {
            assert_eq!(response.status, 200, "{}", response.text);
        } else {
            assert_eq!(response.error(), (401, "invalid_client".to_owned()), "{index}");
        }
    }
    let deleted = clients[0]["client_id"].as_str().unwrap();
    let page = fixture.authorize(&authorization_query(deleted, "https://app.example/cb", "openid"), None).await;
    assert_eq!((page.status, page.location()), (400, ""));
}

/// A service client that a user registered is used without any sign-in.
#[tokio::test]
async fn client_credentials_token_records_use_once_a_day() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Users);
    let robot = json!({"client_name": "Robot", "grant_types": ["client_credentials"], "scope": "openid"});
    let cookie = fixture.sign_in();
    let created =
        fixture.call("POST", PATH, &[JSON, SAME_ORIGIN, (COOKIE.as_str(), &cookie)], &robot.to_string()).await;
    assert_eq!(created.status, 201, "{}", created.text);
    let robot = created.json();
    let request_token = async || fixture.post_token_request(&robot, "grant_type=client_credentials").await.status;
    assert_eq!(request_token().await, 200);
    let before = fixture.revision();
    assert_eq!((request_token().await, fixture.revision()), (200, before));
    fixture.advance_time(std::time::Duration::from_millis(IDLE_LIFETIME_MS));
    fixture.expire_clients();
    assert_eq!(request_token().await, 200);
}

/// Some clients reject a whole key set if it has one key of a type that they do not know.
#[tokio::test]
async fn registration_cannot_add_a_key_type_to_the_jwks() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let before = fixture.get("/jwk").await.text;
    let mut metadata = public_client_metadata(&["https://app.example/cb"]);
    metadata["id_token_signed_response_alg"] = json!("EdDSA");
    let rejected = fixture.register(&metadata).await;
    assert_eq!(rejected.error(), (400, "invalid_client_metadata".to_owned()));
    assert_eq!(
        rejected.json()["error_description"],
        "invalid id_token_signed_response_alg: an operator has to allow EdDSA in this realm first"
    );
    assert_eq!(fixture.get("/jwk").await.text, before);
}

#[tokio::test]
async fn userinfo_is_signed_for_clients_that_request_it() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    for (requested, registered, kind) in
        [("ES256", json!("ES256"), "application/jwt"), ("none", Value::Null, "application/json")]
    {
        let mut metadata = public_client_metadata(&["https://app.example/cb"]);
        metadata["userinfo_signed_response_alg"] = json!(requested);
        let client = fixture.register_ok(&metadata).await;
        assert_eq!(client["userinfo_signed_response_alg"], registered);
        let tokens = fixture.sign_in_at(&client, "https://app.example/cb", "openid").await.json();
        let response = fixture.userinfo(tokens["access_token"].as_str().unwrap()).await;
        assert_eq!((response.status, response.header("content-type")), (200, kind), "{}", response.text);
    }
}

#[tokio::test]
async fn registration_token_reads_updates_and_deletes_client_at_both_paths() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    for path in [PATH, "/register"] {
        let metadata = json!({"client_name": "Portal", "redirect_uris": ["https://rp.example/cb"]});
        let created = fixture.call("POST", path, &[JSON], &metadata.to_string()).await.json();
        let id = created["client_id"].as_str().unwrap();
        assert_eq!(created["registration_client_uri"], format!("https://{}{PATH}/{id}", woad_test_realm::HOST_NAME));
        assert_eq!(
            (&created["client_secret_expires_at"], created["client_secret"].as_str().unwrap().len()),
            (&json!(0), 86)
        );
        let bearer_header =
            |client: &Value| format!("Bearer {}", client["registration_access_token"].as_str().unwrap());
        let path = format!("{path}/{id}");
        let first = bearer_header(&created);
        let read = fixture.call("GET", &path, &[("authorization", &first)], "").await;
        assert_eq!((read.status, &read.json()["client_name"]), (200, &json!("Portal")));
        for secret in ["client_secret", "registration_access_token"] {
            assert!(read.json().get(secret).is_none(), "{secret}");
        }
        let change = json!({"client_id": id, "client_name": "Portal 2", "redirect_uris": ["https://rp.example/2"]});
        let changed = fixture.call("PUT", &path, &[JSON, ("authorization", &first)], &change.to_string()).await;
        assert_eq!((changed.status, &changed.json()["client_name"]), (200, &json!("Portal 2")), "{}", changed.text);
        let second = bearer_header(&changed.json());
        assert_ne!(first, second);
        for wrong in [&[][..], &[("authorization", "Bearer x")], &[("authorization", &format!("{second}x"))]] {
            for method in ["GET", "DELETE"] {
                let rejected = fixture.call(method, &path, wrong, "").await;
                assert_eq!(rejected.status, 401, "{method} {wrong:?}");
                assert!(rejected.headers["www-authenticate"].to_str().unwrap().starts_with("Bearer "));
            }
        }
        assert_eq!(fixture.call("DELETE", &path, &[("authorization", &second)], "").await.status, 204);
        assert_eq!(fixture.call("GET", &path, &[("authorization", &second)], "").await.status, 401);
    }
}

/// Another site's page can make the browser send the cookie, but cannot make the request look same-origin.
#[tokio::test]
async fn session_is_accepted_only_for_same_origin_requests() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Users);
    let cookie = fixture.sign_in();
    let body = json!({"redirect_uris": ["https://rp.example/cb"]}).to_string();
    let post = async |headers: &[(&str, &str)]| {
        let all_headers: Vec<_> = headers.iter().copied().chain([JSON, (COOKIE.as_str(), cookie.as_str())]).collect();
        fixture.call("POST", PATH, &all_headers, &body).await
    };
    assert_eq!(post(&[("origin", "https://iam.example.org"), ("sec-fetch-site", "same-origin")]).await.status, 201);
    for foreign in [
        ("origin", "https://evil.example"),
        ("origin", "null"),
        ("sec-fetch-site", "cross-site"),
        ("sec-fetch-site", "same-site"),
    ] {
        let rejected = post(&[foreign]).await;
        assert_eq!(rejected.error(), (401, "unauthorized".to_owned()), "{foreign:?}");
        assert!(rejected.json()["error_description"].as_str().unwrap().contains("iam:self.write"));
    }
}

#[tokio::test]
async fn user_token_may_register_clients_if_it_may_update_the_account() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Users);
    let body = json!({"redirect_uris": ["https://rp.example/cb"]}).to_string();
    let tokens = fixture.obtain_user_tokens().await;
    let user_authorization = format!("Bearer {}", tokens["access_token"].as_str().unwrap());
    let rejected = fixture.call("POST", PATH, &[JSON, ("authorization", &user_authorization)], &body).await;
    assert_eq!(rejected.error(), (403, "insufficient_scope".to_owned()));
    assert_eq!(rejected.json()["scope"], "iam:self.write");

    let fields = woad_identity::clients::client::ClientPatch {
        scope: Some("openid profile email offline_access iam:self.write".into()),
        ..Default::default()
    };
    fixture.patch_client("web", &fields);
    let query = crate::user_testing::WEB.replace("openid+profile+email+offline_access", "openid+iam%3Aself.write");
    let code = fixture.obtain_code(&fixture.sign_in(), &query, "openid iam:self.write").await;
    let token = fixture.redeem(&code, "").await.json();
    let able = format!("Bearer {}", token["access_token"].as_str().unwrap());
    let created = fixture.call("POST", PATH, &[JSON, ("authorization", &able)], &body).await;
    assert_eq!(created.status, 201, "{}", created.text);
    let id = ClientId::parse(created.json()["client_id"].as_str().unwrap()).unwrap();
    assert_eq!(fixture.read_as_system(|seen| seen.owners(&id)), [ANNA]);
}

#[tokio::test]
async fn registration_token_holder_can_become_owner() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let client = fixture.register_ok(&public_client_metadata(&["https://app.example/cb"])).await;
    let id = client["client_id"].as_str().unwrap();
    let path = format!("{PATH}/{id}/redeem");
    let cookie = fixture.sign_in();
    let token = client["registration_access_token"].as_str().unwrap();
    let redeem = async |media: &str, body: &str| {
        fixture.call("POST", &path, &[("content-type", media), SAME_ORIGIN, (COOKIE.as_str(), &cookie)], body).await
    };
    assert_eq!(redeem("text/plain", "x").await.status, 401);
    assert_eq!(redeem("application/json", &format!("\"{token}\"")).await.status, 200);
    assert_eq!(redeem("text/plain", token).await.status, 200);
    assert_eq!(fixture.call("POST", &path, &[("content-type", "text/plain")], token).await.status, 401);
}

#[tokio::test]
async fn discovery_lists_registration_endpoint_unless_registration_is_closed() {
    for (registrants, is_listed) in [
        (ClientRegistrationPolicy::Disabled, false),
        (ClientRegistrationPolicy::Users, true),
        (ClientRegistrationPolicy::Anyone, true),
    ] {
        let fixture = Fixture::with_registration_open_to(registrants);
        let document = fixture.get("/.well-known/openid-configuration").await.json();
        assert_eq!(document.get("registration_endpoint").is_some(), is_listed, "{registrants:?}");
    }
    let closed = Fixture::with_registration_open_to(ClientRegistrationPolicy::Disabled);
    let rejected = closed.register(&public_client_metadata(&["https://app.example/cb"])).await;
    assert_eq!(rejected.error(), (403, "access_denied".to_owned()));
}

#[tokio::test]
async fn registrations_are_counted() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    fixture.register_ok(&public_client_metadata(&["https://app.example/cb"])).await;
    fixture.register(&json!({})).await;
    let text = prometheus::TextEncoder::new().encode_to_string(&fixture.registry.gather()).unwrap();
    for outcome in ["registered", "refused"] {
        assert!(text.contains(&format!(r#"woad_client_registrations_total{{outcome="{outcome}"}} 1"#)), "{text}");
    }
}

#[tokio::test]
async fn registration_token_cannot_relax_client_requirements() {
    let fixture = Fixture::with_registration_open_to(ClientRegistrationPolicy::Anyone);
    let required = ["require_pushed_authorization_requests", "dpop_bound_access_tokens"];
    let mut metadata = public_client_metadata(&["https://app.example/cb"]);
    for name in required {
        metadata[name] = true.into();
    }
    let created = fixture.register_ok(&metadata).await;
    let bearer = format!("Bearer {}", created["registration_access_token"].as_str().unwrap());
    let path = format!("{PATH}/{}", created["client_id"].as_str().unwrap());
    metadata["client_id"] = created["client_id"].clone();
    metadata[required[0]] = false.into();
    metadata.as_object_mut().unwrap().remove(required[1]);
    let saved = fixture.call("PUT", &path, &[JSON, (AUTHORIZATION.as_str(), &bearer)], &metadata.to_string()).await;
    assert_eq!(required.map(|name| saved.json()[name].clone()), [true, true], "{}", saved.text);
}
