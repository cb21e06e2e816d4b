//! Tests of dynamic client registration, as real-world clients perform it.

use http::header::{AUTHORIZATION, CONTENT_TYPE, COOKIE};
use serde_json::{Value, json};
use url::form_urlencoded::byte_serialize;
use woad_identity::client::registration::{self, IDLE_MS, UNUSED_MS};
use woad_identity::consent::Remember;
use woad_identity::realm::{self, RealmPatch, Registrants, SettingsPatch};
use woad_identity::{Caller, ClientId};
use woad_test_realm::{ANNA, vo};

use crate::people_testing::{CHALLENGE, VERIFIER};
use crate::testing::{Answer, FORM, OAuthError, World, basic};

pub(super) const PATH: &str = "/iam/api/client-registration";
const JSON: (&str, &str) = ("content-type", "application/json");
/// The header that browsers send with requests from our own pages.
const OWN: (&str, &str) = ("sec-fetch-site", "same-origin");

impl World {
    pub(super) fn open_to(who: Registrants) -> Self {
        let world = Self::with_people();
        let settings = SettingsPatch { client_registration: Some(who.name().to_owned()), ..SettingsPatch::default() };
        let patch = RealmPatch { settings, ..RealmPatch::default() };
        world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
        world
    }

    pub(super) async fn register(&self, metadata: &Value) -> Answer {
        self.call("POST", PATH, &[JSON], &metadata.to_string()).await
    }

    /// Registers a client and returns the response body.
    async fn registered(&self, metadata: &Value) -> Value {
        let answer = self.register(metadata).await;
        assert_eq!(answer.status, 201, "{}", answer.text);
        answer.json()
    }

    /// Runs the leader's job that expires dynamically registered clients.
    fn clean(&self) {
        loop {
            let due = self.memory.look(registration::due).unwrap();
            if self.memory.run(|tx| registration::expire(tx, &due, &Caller::system())).unwrap() == 0 {
                return;
            }
        }
    }

    /// Signs Anna in at a public client and returns the token endpoint's response.
    async fn sign_in_at(&self, client: &Value, redirect_uri: &str, scope: &str) -> Answer {
        let id = client["client_id"].as_str().unwrap();
        let url = self.consent(&self.sign_in(), &link(id, redirect_uri, scope), scope, Remember::No);
        let code =
            url::Url::parse(&url).unwrap().query_pairs().find(|(name, _)| name == "code").unwrap().1.into_owned();
        let redirect: String = byte_serialize(redirect_uri.as_bytes()).collect();
        let form =
            format!("grant_type=authorization_code&code={code}&redirect_uri={redirect}&code_verifier={VERIFIER}");
        self.posts(client, &form).await
    }

    /// Posts to the token endpoint as a client, with its secret if it has one.
    async fn posts(&self, client: &Value, form: &str) -> Answer {
        let id = client["client_id"].as_str().unwrap();
        let Some(secret) = client["client_secret"].as_str() else {
            let form = format!("{form}&client_id={id}");
            return self.call("POST", "/token", &[(CONTENT_TYPE.as_str(), FORM)], &form).await;
        };
        let authorization = basic(id, secret);
        let headers = [(AUTHORIZATION.as_str(), authorization.as_str()), (CONTENT_TYPE.as_str(), FORM)];
        self.call("POST", "/token", &headers, form).await
    }
}

fn link(client: &str, redirect_uri: &str, scope: &str) -> String {
    let encode = |text: &str| byte_serialize(text.as_bytes()).collect::<String>();
    format!(
        "response_type=code&client_id={client}&redirect_uri={}&scope={}&code_challenge={CHALLENGE}\
         &code_challenge_method=S256",
        encode(redirect_uri),
        encode(scope)
    )
}

fn public(redirect_uris: &[&str]) -> Value {
    json!({"client_name": "App", "redirect_uris": redirect_uris, "token_endpoint_auth_method": "none"})
}

/// Uses the metadata that `oidc-agent` sends for the device flow. It looks for `openid` and `offline_access` in the
/// response's `scope`.
#[tokio::test]
async fn oidc_agent_registers_itself_and_belongs_to_whom_it_signs_in() {
    let world = World::open_to(Registrants::Anyone);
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
    let client = world.registered(&sent).await;
    assert_eq!((&client["scope"], &client["redirect_uris"]), (&sent["scope"], &sent["redirect_uris"]));
    assert_eq!(client["grant_types"], sent["grant_types"]);
    let tokens = world.sign_in_at(&client, redirects[3], "openid offline_access").await;
    assert!(tokens.json()["refresh_token"].is_string(), "{}", tokens.text);

    let id = ClientId::parse(client["client_id"].as_str().unwrap()).unwrap();
    assert_eq!(world.seen(|seen| seen.owners(&id)), [ANNA]);
    let cookie = world.sign_in();
    let shown = world.call("GET", &format!("{PATH}/{id}"), &[(COOKIE.as_str(), &cookie)], "").await;
    assert_eq!((shown.status, &shown.json()["client_id"]), (200, &client["client_id"]));
}

/// INDIGO IAM's dashboard sends back everything that it has read when it saves.
#[tokio::test]
async fn what_is_shown_of_a_client_can_be_sent_back() {
    let world = World::open_to(Registrants::People);
    let cookie = world.sign_in();
    let headers = [JSON, OWN, (COOKIE.as_str(), cookie.as_str())];
    let keys = json!({"keys": [{"kty": "RSA", "n": "AQ", "e": "AQ"}]});
    let new = json!({"client_name": "App", "redirect_uris": ["https://app.example/cb"], "jwks": keys});
    let made = world.call("POST", PATH, &headers, &new.to_string()).await;
    let path = format!("{PATH}/{}", made.json()["client_id"].as_str().unwrap());
    let shown = world.call("GET", &path, &headers[1..], "").await.json();
    let saved = world.call("PUT", &path, &headers, &shown.to_string()).await;
    assert_eq!((saved.status, saved.json()), (200, shown), "{}", saved.text);
}

/// Desktop clients listen on a different port each time, or have a custom URI scheme.
#[tokio::test]
async fn desktop_programs_sign_in_at_any_port_and_by_their_own_scheme() {
    let world = World::open_to(Registrants::Anyone);
    let client = world.registered(&public(&["http://localhost:4001/cb", "cursor://app/cb"])).await;
    for redirect in ["http://localhost:4002/cb", "cursor://app/cb"] {
        assert_eq!(world.sign_in_at(&client, redirect, "openid").await.status, 200, "{redirect}");
    }
    // A confidential client must have registered the port that it uses, and must prove with PKCE that it owns the
    // scheme.
    let mut server = public(&["http://localhost:4001/cb", "cursor://app/cb"]);
    server["token_endpoint_auth_method"] = json!("client_secret_basic");
    let server = world.registered(&server).await;
    let id = server["client_id"].as_str().unwrap();
    assert_eq!(world.authorize(&link(id, "http://localhost:4002/cb", "openid"), None).await.status, 400);
    let unproved = link(id, "cursor://app/cb", "openid").replace("code_challenge", "x");
    let answer = world.authorize(&unproved, None).await;
    assert_eq!(answer.parameter("error").as_deref(), Some("invalid_request"), "{}", answer.location());
}

#[tokio::test]
async fn a_program_that_registers_without_scope_may_ask_for_offline_access() {
    let world = World::open_to(Registrants::Anyone);
    let client = world.registered(&public(&["http://127.0.0.1/cb"])).await;
    let scopes = client["scope"].as_str().unwrap();
    assert!(scopes.starts_with("openid profile") && scopes.contains("offline_access"), "{scopes}");
    let id = client["client_id"].as_str().unwrap();
    let page = world.authorize(&link(id, "http://127.0.0.1:9/cb", "openid offline_access"), None).await;
    assert!(page.location().starts_with("/login"), "{}", page.location());
    let tokens = world.sign_in_at(&client, "http://127.0.0.1:9/cb", "openid offline_access").await;
    assert!(tokens.json()["refresh_token"].is_string(), "{}", tokens.text);
}

#[tokio::test]
async fn a_suspended_program_is_not_told_to_register_again() {
    let world = World::open_to(Registrants::Anyone);
    let client = world.registered(&public(&["https://app.example/cb"])).await;
    let id = client["client_id"].as_str().unwrap();
    let tokens = world.sign_in_at(&client, "https://app.example/cb", "openid offline_access").await.json();
    world.set_client_active(id, false);
    let refresh = format!("grant_type=refresh_token&refresh_token={}", tokens["refresh_token"].as_str().unwrap());
    let refused = world.posts(&client, &refresh).await;
    assert_eq!(refused.error(), (400, "invalid_grant".to_owned()));
    assert_eq!(refused.json()["error_description"], format!("Client {id} is suspended"));
    let page = world.authorize(&link(id, "https://app.example/cb", "openid"), None).await;
    assert_eq!((page.status, page.location()), (400, ""));
    world.set_client_active(id, true);
    assert_eq!(world.posts(&client, &refresh).await.status, 200);
}

#[tokio::test]
async fn programs_that_register_at_every_start_leave_nothing_and_the_one_in_use_stays() {
    let world = World::open_to(Registrants::Anyone);
    let mut clients = Vec::new();
    for _ in 0..50 {
        clients.push(world.registered(&public(&["https://app.example/cb"])).await);
    }
    let tokens = world.sign_in_at(&clients[17], "https://app.example/cb", "openid offline_access").await.json();
    world.pass(std::time::Duration::from_millis(2 * UNUSED_MS));
    world.clean();
    let refresh = format!("grant_type=refresh_token&refresh_token={}", tokens["refresh_token"].as_str().unwrap());
    for (place, client) in clients.iter().enumerate() {
        let answer = world.posts(client, &refresh).await;
        if place == 17 {
            assert_eq!(answer.status, 200, "{}", answer.text);
        } else {
            assert_eq!(answer.error(), (401, "invalid_client".to_owned()), "{place}");
        }
    }
    let deleted = clients[0]["client_id"].as_str().unwrap();
    let page = world.authorize(&link(deleted, "https://app.example/cb", "openid"), None).await;
    assert_eq!((page.status, page.location()), (400, ""));
}

/// A service client that a user registered is used without any sign-in.
#[tokio::test]
async fn a_token_by_client_credentials_counts_as_a_use_once_a_day() {
    let world = World::open_to(Registrants::People);
    let robot = json!({"client_name": "Robot", "grant_types": ["client_credentials"], "scope": "openid"});
    let cookie = world.sign_in();
    let made = world.call("POST", PATH, &[JSON, OWN, (COOKIE.as_str(), &cookie)], &robot.to_string()).await;
    assert_eq!(made.status, 201, "{}", made.text);
    let robot = made.json();
    let token = async || world.posts(&robot, "grant_type=client_credentials").await.status;
    assert_eq!(token().await, 200);
    let before = world.revision();
    assert_eq!((token().await, world.revision()), (200, before));
    world.pass(std::time::Duration::from_millis(IDLE_MS));
    world.clean();
    assert_eq!(token().await, 200);
}

/// Some clients reject a whole key set if it has one key of a type that they do not know.
#[tokio::test]
async fn a_client_cannot_bring_a_new_kind_of_key() {
    let world = World::open_to(Registrants::Anyone);
    let before = world.get("/jwk").await.text;
    let mut metadata = public(&["https://app.example/cb"]);
    metadata["id_token_signed_response_alg"] = json!("EdDSA");
    let refused = world.register(&metadata).await;
    assert_eq!(refused.error(), (400, "invalid_client_metadata".to_owned()));
    assert_eq!(
        refused.json()["error_description"],
        "invalid id_token_signed_response_alg: another one: an operator has to allow EdDSA in this realm first"
    );
    assert_eq!(world.get("/jwk").await.text, before);
}

#[tokio::test]
async fn userinfo_is_signed_for_programs_that_want_it_so() {
    let world = World::open_to(Registrants::Anyone);
    for (asked, registered, kind) in
        [("ES256", json!("ES256"), "application/jwt"), ("none", Value::Null, "application/json")]
    {
        let mut metadata = public(&["https://app.example/cb"]);
        metadata["userinfo_signed_response_alg"] = json!(asked);
        let client = world.registered(&metadata).await;
        assert_eq!(client["userinfo_signed_response_alg"], registered);
        let tokens = world.sign_in_at(&client, "https://app.example/cb", "openid").await.json();
        let told = world.userinfo(tokens["access_token"].as_str().unwrap()).await;
        assert_eq!((told.status, told.header("content-type")), (200, kind), "{}", told.text);
    }
}

#[tokio::test]
async fn a_client_is_read_changed_and_deleted_by_its_token_at_both_paths() {
    let world = World::open_to(Registrants::Anyone);
    for path in [PATH, "/register"] {
        let metadata = json!({"client_name": "Portal", "redirect_uris": ["https://rp.example/cb"]});
        let made = world.call("POST", path, &[JSON], &metadata.to_string()).await.json();
        let id = made["client_id"].as_str().unwrap();
        assert_eq!(made["registration_client_uri"], format!("https://{}{PATH}/{id}", woad_test_realm::HOST_NAME));
        assert_eq!((&made["client_secret_expires_at"], made["client_secret"].as_str().unwrap().len()), (&json!(0), 86));
        let bearer = |client: &Value| format!("Bearer {}", client["registration_access_token"].as_str().unwrap());
        let (path, first) = (format!("{path}/{id}"), bearer(&made));
        let read = world.call("GET", &path, &[("authorization", &first)], "").await;
        assert_eq!((read.status, &read.json()["client_name"]), (200, &json!("Portal")));
        for secret in ["client_secret", "registration_access_token"] {
            assert!(read.json().get(secret).is_none(), "{secret}");
        }
        let change = json!({"client_id": id, "client_name": "Portal 2", "redirect_uris": ["https://rp.example/2"]});
        let changed = world.call("PUT", &path, &[JSON, ("authorization", &first)], &change.to_string()).await;
        assert_eq!((changed.status, &changed.json()["client_name"]), (200, &json!("Portal 2")), "{}", changed.text);
        let second = bearer(&changed.json());
        assert_ne!(first, second);
        for wrong in [&[][..], &[("authorization", "Bearer x")], &[("authorization", &format!("{second}x"))]] {
            for method in ["GET", "DELETE"] {
                let refused = world.call(method, &path, wrong, "").await;
                assert_eq!(refused.status, 401, "{method} {wrong:?}");
                assert!(refused.headers["www-authenticate"].to_str().unwrap().starts_with("Bearer "));
            }
        }
        assert_eq!(world.call("DELETE", &path, &[("authorization", &second)], "").await.status, 204);
        assert_eq!(world.call("GET", &path, &[("authorization", &second)], "").await.status, 401);
    }
}

/// Another site's page can make the browser send the cookie, but cannot make the request look same-origin.
#[tokio::test]
async fn a_session_counts_for_our_own_pages_alone() {
    let world = World::open_to(Registrants::People);
    let (cookie, body) = (world.sign_in(), json!({"redirect_uris": ["https://rp.example/cb"]}).to_string());
    let post = async |headers: &[(&str, &str)]| {
        let all: Vec<_> = headers.iter().copied().chain([JSON, (COOKIE.as_str(), cookie.as_str())]).collect();
        world.call("POST", PATH, &all, &body).await
    };
    assert_eq!(post(&[("origin", "https://iam.example.org"), ("sec-fetch-site", "same-origin")]).await.status, 201);
    for foreign in [
        ("origin", "https://evil.example"),
        ("origin", "null"),
        ("sec-fetch-site", "cross-site"),
        ("sec-fetch-site", "same-site"),
    ] {
        let refused = post(&[foreign]).await;
        assert_eq!(refused.error(), (401, "unauthorized".to_owned()), "{foreign:?}");
        assert!(refused.json()["error_description"].as_str().unwrap().contains("iam:self.write"));
    }
}

#[tokio::test]
async fn a_persons_token_registers_if_it_may_change_their_account() {
    let world = World::open_to(Registrants::People);
    let body = json!({"redirect_uris": ["https://rp.example/cb"]}).to_string();
    let tokens = world.tokens().await;
    let plain = format!("Bearer {}", tokens["access_token"].as_str().unwrap());
    let refused = world.call("POST", PATH, &[JSON, ("authorization", &plain)], &body).await;
    assert_eq!(refused.error(), (403, "insufficient_scope".to_owned()));
    assert_eq!(refused.json()["scope"], "iam:self.write");

    let fields = woad_identity::client::ClientPatch {
        scope: Some("openid profile email offline_access iam:self.write".into()),
        ..Default::default()
    };
    world.patch_client("web", &fields);
    let query = crate::people_testing::WEB.replace("openid+profile+email+offline_access", "openid+iam%3Aself.write");
    let code = world.code(&world.sign_in(), &query, "openid iam:self.write").await;
    let token = world.redeem(&code, "").await.json();
    let able = format!("Bearer {}", token["access_token"].as_str().unwrap());
    let made = world.call("POST", PATH, &[JSON, ("authorization", &able)], &body).await;
    assert_eq!(made.status, 201, "{}", made.text);
    let id = ClientId::parse(made.json()["client_id"].as_str().unwrap()).unwrap();
    assert_eq!(world.seen(|seen| seen.owners(&id)), [ANNA]);
}

#[tokio::test]
async fn whoever_has_the_token_can_become_owner() {
    let world = World::open_to(Registrants::Anyone);
    let client = world.registered(&public(&["https://app.example/cb"])).await;
    let id = client["client_id"].as_str().unwrap();
    let (path, cookie) = (format!("{PATH}/{id}/redeem"), world.sign_in());
    let token = client["registration_access_token"].as_str().unwrap();
    let redeem = async |media: &str, body: &str| {
        world.call("POST", &path, &[("content-type", media), OWN, (COOKIE.as_str(), &cookie)], body).await
    };
    assert_eq!(redeem("text/plain", "x").await.status, 401);
    assert_eq!(redeem("application/json", &format!("\"{token}\"")).await.status, 200);
    assert_eq!(redeem("text/plain", token).await.status, 200);
    assert_eq!(world.call("POST", &path, &[("content-type", "text/plain")], token).await.status, 401);
}

#[tokio::test]
async fn discovery_names_the_endpoint_where_somebody_may_register() {
    for (who, named) in [(Registrants::Nobody, false), (Registrants::People, true), (Registrants::Anyone, true)] {
        let world = World::open_to(who);
        let document = world.get("/.well-known/openid-configuration").await.json();
        assert_eq!(document.get("registration_endpoint").is_some(), named, "{who:?}");
    }
    let closed = World::open_to(Registrants::Nobody);
    let refused = closed.register(&public(&["https://app.example/cb"])).await;
    assert_eq!(refused.error(), (403, "access_denied".to_owned()));
}

#[tokio::test]
async fn registrations_are_counted() {
    let world = World::open_to(Registrants::Anyone);
    world.registered(&public(&["https://app.example/cb"])).await;
    world.register(&json!({})).await;
    let text = prometheus::TextEncoder::new().encode_to_string(&world.registry.gather()).unwrap();
    for outcome in ["registered", "refused"] {
        assert!(text.contains(&format!(r#"woad_client_registrations_total{{outcome="{outcome}"}} 1"#)), "{text}");
    }
}

#[tokio::test]
async fn a_registration_token_does_not_undo_what_is_required_of_a_client() {
    let world = World::open_to(Registrants::Anyone);
    let required = ["require_pushed_authorization_requests", "dpop_bound_access_tokens"];
    let mut metadata = public(&["https://app.example/cb"]);
    for name in required {
        metadata[name] = true.into();
    }
    let made = world.registered(&metadata).await;
    let bearer = format!("Bearer {}", made["registration_access_token"].as_str().unwrap());
    let path = format!("{PATH}/{}", made["client_id"].as_str().unwrap());
    metadata["client_id"] = made["client_id"].clone();
    metadata[required[0]] = false.into();
    metadata.as_object_mut().unwrap().remove(required[1]);
    let saved = world.call("PUT", &path, &[JSON, (AUTHORIZATION.as_str(), &bearer)], &metadata.to_string()).await;
    assert_eq!(required.map(|name| saved.json()[name].clone()), [true, true], "{}", saved.text);
}
