//! Tests of the errors that clients act on, each with its status, error code and headers.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::header::CONTENT_TYPE;
use jsonwebtoken::{Algorithm, EncodingKey, Header, encode};
use serde_json::{Value, json};
use woad_identity::client::registration::REGISTRATIONS_PER_HOUR;
use woad_identity::client::{ASSERTION_TYPE, ClientPatch};
use woad_identity::device::{UserCode, approve};
use woad_identity::exchange::policy::{ExchangePolicyFields, Which, create};
use woad_identity::policy::Rule;
use woad_identity::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::scope::ScopeList;
use woad_identity::token::MAX_ACTORS;
use woad_identity::{Caller, session};
use woad_test_realm::vo;

use crate::assertion_test::{GRANT, post, register};
use crate::people_testing::{APP, WEB, WEB_SCOPES};
use crate::testing::{Answer, FORM, HOST_NAME, NOW_MS, OAuthError, World, basic, secret};

const DEVICE: &str = "urn:ietf:params:oauth:grant-type:device_code";
const EXCHANGE: &str = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Atoken-exchange";
const REFRESH_TOKEN: &str = "urn%3Aietf%3Aparams%3Aoauth%3Atoken-type%3Arefresh_token";
const REGISTRATION: &str = "/iam/api/client-registration";

fn text<'a>(body: &'a Value, name: &str) -> &'a str {
    body[name].as_str().unwrap_or_else(|| panic!("no {name} in {body}"))
}

/// Returns variants of the token with `alg` set to several spellings of `none`, each without a signature and with the
/// original one.
fn unsigned(token: &str) -> Vec<String> {
    let parts: Vec<&str> = token.split('.').collect();
    let mut header: Value = serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(parts[0]).unwrap()).unwrap();
    let mut all = Vec::new();
    for alg in ["none", "None", "nOnE", "NONE"] {
        header["alg"] = json!(alg);
        let header = BASE64_URL_SAFE_NO_PAD.encode(header.to_string());
        all.extend(["", parts[2]].map(|signature| format!("{header}.{}.{signature}", parts[1])));
    }
    all
}

/// Creates the client `fts`, which exchanges tokens where a policy permits it.
fn with_fts(world: &World) {
    let grants = ["urn:ietf:params:oauth:grant-type:token-exchange", "refresh_token", "client_credentials"];
    register(world, "fts", &json!({"grant_types": grants, "scope": "openid offline_access"}));
}

fn permit_exchanges(world: &World) {
    let policy = ExchangePolicyFields {
        description: String::new(),
        rule: Rule::Permit,
        origin: Which::Any,
        destination: Which::Any,
        scopes: Vec::new(),
    };
    world.decided(|tx| create(tx, &vo(), &policy, &Caller::system()));
}

/// Allows anonymous client registration.
fn open_registration(world: &World) {
    let settings = SettingsPatch { client_registration: Some("anyone".to_owned()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
}

async fn register_itself(world: &World) -> Answer {
    let metadata = json!({"client_name": "App", "redirect_uris": ["https://app.example/cb"]}).to_string();
    world.call("POST", REGISTRATION, &[("content-type", "application/json")], &metadata).await
}

#[tokio::test]
async fn an_unsigned_token_counts_nowhere() {
    let world = World::with_people();
    with_fts(&world);
    permit_exchanges(&world);
    let cookie = world.sign_in();
    let tokens = world.redeem(&world.code(&cookie, WEB, WEB_SCOPES).await, "").await.json();
    let (access, id_token) = (text(&tokens, "access_token"), text(&tokens, "id_token"));
    for forged in unsigned(access) {
        assert_eq!(world.introspect(&forged).await, json!({"active": false}), "{forged}");
        let told = world.userinfo(&forged).await;
        assert_eq!(told.error(), (401, "invalid_token".to_owned()), "{forged}");
        assert!(told.header("www-authenticate").contains("error=\"invalid_token\""), "{forged}");
        let exchanged = world.form("/token", "fts", &format!("{EXCHANGE}&subject_token={forged}&scope=openid")).await;
        assert_eq!(exchanged.error(), (400, "invalid_request".to_owned()), "{forged}");
        assert_eq!(world.form("/revoke", "web", &format!("token={forged}")).await.status, 200, "{forged}");
    }
    assert_eq!(world.introspect(access).await["active"], true, "none of them revoked the real one");

    let hinted =
        async |hint: &str| world.authorize(&format!("{WEB}&prompt=none&id_token_hint={hint}"), Some(&cookie)).await;
    assert!(hinted(id_token).await.parameter("code").is_some());
    for forged in unsigned(id_token) {
        assert_eq!(hinted(&forged).await.parameter("error").as_deref(), Some("login_required"), "{forged}");
    }
}

/// RFC 6749 §5.2 requires the status and the challenge.
#[tokio::test]
async fn an_assertion_at_fault_is_an_invalid_client() {
    let world = World::new();
    register(&world, "signer", &json!({"token_endpoint_auth_method": "client_secret_jwt"}));
    let now = NOW_MS / 1000;
    let (issuer, endpoint) = (format!("https://{HOST_NAME}/"), format!("https://{HOST_NAME}/token"));
    let signed = |by: &str, changes: &Value| {
        let mut claims = json!({"iss": "signer", "sub": "signer", "aud": endpoint, "jti": "one", "exp": now + 60});
        claims.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        let key = EncodingKey::from_secret(secret(by).as_bytes());
        encode(&Header::new(Algorithm::HS256), &claims, &key).unwrap()
    };
    let present = async |assertion: &str| {
        let proof = format!("client_assertion_type={ASSERTION_TYPE}&client_assertion={assertion}");
        post(&world, "/token", &format!("{GRANT}&{proof}")).await
    };
    let good = signed("signer", &json!({}));
    let mut faulty = unsigned(&good);
    faulty.extend([
        signed("another", &json!({})),
        signed("signer", &json!({"exp": now + 10 * 365 * 86_400})),
        signed("signer", &json!({"exp": now - 60})),
        signed("signer", &json!({"exp": "never"})),
        signed("signer", &json!({"aud": [issuer, "https://other.example/"]})),
        signed("signer", &json!({"aud": "https://other.example/token"})),
        signed("signer", &json!({"sub": "reader"})),
        signed("signer", &json!({"jti": ""})),
    ]);
    for assertion in &faulty {
        let answer = present(assertion).await;
        assert_eq!(answer.error(), (401, "invalid_client".to_owned()), "{assertion}: {}", answer.text);
        assert!(answer.header("www-authenticate").starts_with("Basic "), "{assertion}");
    }
    assert_eq!(present(&good).await.status, 200, "none of them used its id up");
    assert_eq!(present(&good).await.error(), (401, "invalid_client".to_owned()), "once is enough");
}

#[tokio::test]
async fn each_refused_exchange_has_its_code() {
    let world = World::with_people();
    with_fts(&world);
    world.realm("other", "other.example");
    world.client("other", "reader");
    let authorization = basic("reader", &secret("reader"));
    let elsewhere = [("host", "other.example"), ("authorization", &*authorization), (CONTENT_TYPE.as_str(), FORM)];
    let foreign = world.call("POST", "/token", &elsewhere, "grant_type=client_credentials").await.json();
    let (ended, live) = (world.token("reader", "&expires_in=60").await, world.token("reader", "").await);
    let (own, others) = (world.token("fts", "").await, world.token("watcher", "").await);
    world.pass(Duration::from_secs(60));

    let exchange = async |subject: &str, more: &str| {
        world.form("/token", "fts", &format!("{EXCHANGE}&subject_token={subject}&scope=openid{more}")).await
    };
    let lasting = format!("&requested_token_type={REFRESH_TOKEN}");
    let no_policy = exchange(&live, "").await;
    assert_eq!(no_policy.error(), (400, "access_denied".to_owned()), "{}", no_policy.text);
    permit_exchanges(&world);
    for (subject, more, error) in [
        (&*ended, String::new(), "invalid_request"),
        (text(&foreign, "access_token"), String::new(), "invalid_request"),
        (&live, format!("&actor_token={others}"), "invalid_request"),
        (&own, format!("&actor_token={own}"), "invalid_request"),
        (&own, lasting, "access_denied"),
    ] {
        let answer = exchange(subject, &more).await;
        assert_eq!(answer.error(), (400, error.to_owned()), "{more:.40}: {}", answer.text);
    }

    let mut subject = text(&world.tokens().await, "access_token").to_owned();
    for _ in 0..MAX_ACTORS {
        let answer = exchange(&subject, "").await;
        assert_eq!(answer.status, 200, "{}", answer.text);
        subject = text(&answer.json(), "access_token").to_owned();
    }
    assert_eq!(exchange(&subject, "").await.error(), (400, "invalid_request".to_owned()), "the chain of actors ends");
}

#[tokio::test]
async fn a_client_is_told_by_redirect_what_is_wrong_with_its_request() {
    let world = World::with_people();
    let cookie = world.sign_in();
    let app = format!("{APP}&state=s1");
    for (query, error) in [
        (WEB.replace("response_type=code&", ""), "invalid_request"),
        (WEB.replace("response_type=code", "response_type=token"), "unsupported_response_type"),
        (WEB.replace("client_id=web", "client_id=reader"), "unauthorized_client"),
        (app.replace("code_challenge", "x"), "invalid_request"),
        (app.replace("=S256", "=plain"), "invalid_request"),
        (format!("{WEB}&prompt=none"), "consent_required"),
        (format!("{WEB}&resource=x"), "invalid_target"),
        (format!("{WEB}&request=eyJhbGciOiJub25lIn0.e30."), "invalid_request_object"),
        (format!("{WEB}&request_uri=https%3A%2F%2Frp.example%2Frequest"), "request_uri_not_supported"),
    ] {
        let answer = world.authorize(&query, Some(&cookie)).await;
        assert!(answer.location().contains(".example/cb?error="), "{query}: {} {}", answer.status, answer.location());
        let told = ["error", "state", "iss", "code"].map(|name| answer.parameter(name));
        let issuer = format!("https://{HOST_NAME}/");
        assert_eq!(told, [Some(error.to_owned()), Some("s1".to_owned()), Some(issuer), None], "{query}");
    }
}

#[tokio::test]
async fn a_client_that_speaks_for_itself_gets_an_access_token_alone() {
    let world = World::new();
    with_fts(&world);
    let answer = world.form("/token", "fts", "grant_type=client_credentials&scope=openid+offline_access").await;
    assert_eq!(answer.status, 200, "{}", answer.text);
    for more in ["refresh_token", "id_token"] {
        assert!(answer.json().get(more).is_none(), "{more}");
    }
}

#[tokio::test]
async fn a_device_gets_what_was_approved_whatever_its_poll_asks_for() {
    let world = World::with_people();
    let grants = [DEVICE, "authorization_code"].map(str::to_owned).to_vec();
    world.patch_client("web", &ClientPatch { grant_types: Some(grants), ..ClientPatch::default() });
    let codes = world.form("/devicecode", "web", "scope=openid").await.json();
    let (entered, shown) = (UserCode::parse(text(&codes, "user_code")).unwrap(), ScopeList::parse("openid").unwrap());
    let hash = world.session().hash();
    world.decided(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let session = session::live(tx, &vo(), &hash)?.unwrap();
        approve(tx, &realm, &session, (entered, &shown), &[9; 16], &Caller::session(&session, None, "r"))
    });
    let poll = format!("grant_type={DEVICE}&device_code={}&scope=openid+email", text(&codes, "device_code"));
    let answer = world.form("/token", "web", &poll).await;
    assert_eq!((answer.status, &answer.json()["scope"]), (200, &json!("openid")), "{}", answer.text);
}

#[tokio::test]
async fn a_registration_token_is_good_for_its_own_client_alone() {
    let world = World::with_people();
    open_registration(&world);
    let (mine, other) = (register_itself(&world).await.json(), register_itself(&world).await.json());
    let path = format!("{REGISTRATION}/{}", text(&mine, "client_id"));
    let change = json!({"client_name": "Changed", "redirect_uris": ["https://app.example/cb"]}).to_string();
    let call = async |method: &str, token: &str| {
        let bearer = format!("Bearer {token}");
        world.call(method, &path, &[("authorization", &bearer), ("content-type", "application/json")], &change).await
    };
    for method in ["GET", "PUT", "DELETE"] {
        for token in [text(&other, "registration_access_token"), "nonsense"] {
            let answer = call(method, token).await;
            assert_eq!(answer.error(), (401, "invalid_token".to_owned()), "{method} {token}");
            assert!(answer.header("www-authenticate").contains("error=\"invalid_token\""), "{method} {token}");
        }
    }
    let read = call("GET", text(&mine, "registration_access_token")).await;
    assert_eq!((read.status, &read.json()["client_name"]), (200, &json!("App")), "nothing was changed or deleted");
}

#[tokio::test]
async fn whoever_registers_too_many_clients_is_told_when_to_go_on() {
    let world = World::with_people();
    open_registration(&world);
    for _ in 0..REGISTRATIONS_PER_HOUR {
        assert_eq!(register_itself(&world).await.status, 201);
    }
    let refused = register_itself(&world).await;
    assert_eq!(refused.error(), (429, "temporarily_unavailable".to_owned()));
    assert_eq!(refused.header("retry-after"), "8");
}

/// RFC 6749 §5.1 requires this for tokens; the other responses reveal as much about users and clients.
#[tokio::test]
async fn no_answer_about_a_client_or_person_may_be_stored() {
    let world = World::with_people();
    open_registration(&world);
    let cookie = world.sign_in();
    let tokens = world.redeem(&world.code(&cookie, WEB, WEB_SCOPES).await, "").await.json();
    let access = text(&tokens, "access_token");
    let (robot, presented) = (world.token("reader", "").await, format!("token={access}"));
    for (name, answer, status) in [
        ("tokens", world.refresh("web", text(&tokens, "refresh_token"), "").await, 200),
        ("no credentials", post(&world, "/token", GRANT).await, 401),
        ("another method", world.get("/token").await, 405),
        ("a live token", world.form("/introspect", "watcher", &presented).await, 200),
        ("no leave to introspect", world.form("/introspect", "reader", &presented).await, 403),
        ("a revocation", world.form("/revoke", "web", "token=unknown").await, 200),
        ("an unknown device", post(&world, "/devicecode", "client_id=unknown").await, 401),
        ("a person", world.userinfo(access).await, 200),
        ("nobody", world.get("/userinfo").await, 401),
        ("no person", world.userinfo(&robot).await, 403),
        ("a new client's secret", register_itself(&world).await, 201),
        ("a code", world.authorize(WEB, Some(&cookie)).await, 303),
    ] {
        assert_eq!((answer.status, answer.header("cache-control")), (status, "no-store"), "{name}: {}", answer.text);
    }
}
