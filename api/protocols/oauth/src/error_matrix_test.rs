//! Tests of the errors that clients act on, each with its status, error code and headers.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::header::CONTENT_TYPE;
use jsonwebtoken::{Algorithm, EncodingKey, Header, encode};
use serde_json::{Value, json};
use woad_identity::Caller;
use woad_identity::authentication::session;
use woad_identity::clients::client::registration::REGISTRATIONS_PER_HOUR;
use woad_identity::clients::client::{ASSERTION_TYPE, ClientPatch};
use woad_identity::protocols::oauth::device::{UserCode, approve};
use woad_identity::protocols::oauth::exchange::policy::{ClientSelector, ExchangePolicyFields, create};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::scope_policy::PolicyRule;
use woad_identity::tokens::token::MAX_ACTORS;
use woad_test_realm::vo;

use crate::assertion_test::{GRANT, post, register};
use crate::testing::{FORM_CONTENT_TYPE, Fixture, HOST_NAME, NOW_MS, OAuthErrorExt, TestResponse, basic, secret};
use crate::user_testing::{APP, WEB, WEB_SCOPES};

const DEVICE: &str = "urn:ietf:params:oauth:grant-type:device_code";
const EXCHANGE: &str = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Atoken-exchange";
const REFRESH_TOKEN: &str = "urn%3Aietf%3Aparams%3Aoauth%3Atoken-type%3Arefresh_token";
const REGISTRATION: &str = "/iam/api/client-registration";

fn string_field<'a>(body: &'a Value, name: &str) -> &'a str {
    body[name].as_str().unwrap_or_else(|| panic!("no {name} in {body}"))
}

/// Returns variants of the token with `alg` set to several spellings of `none`, each without a signature and with the
/// original one.
fn unsigned_variants(token: &str) -> Vec<String> {
    let parts: Vec<&str> = token.split('.').collect();
    let mut header: Value = serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(parts[0]).unwrap()).unwrap();
    let mut variants = Vec::new();
    for alg in ["none", "None", "nOnE", "NONE"] {
        header["alg"] = json!(alg);
        let header = BASE64_URL_SAFE_NO_PAD.encode(header.to_string());
        variants.extend(["", parts[2]].map(|signature| format!("{header}.{}.{signature}", parts[1])));
    }
    variants
}

/// Creates the client `fts`, which exchanges tokens where a policy permits it.
fn create_fts_client(fixture: &Fixture) {
    let grants = ["urn:ietf:params:oauth:grant-type:token-exchange", "refresh_token", "client_credentials"];
    register(fixture, "fts", &json!({"grant_types": grants, "scope": "openid offline_access"}));
}

fn permit_exchanges(fixture: &Fixture) {
    let policy = ExchangePolicyFields {
        description: String::new(),
        rule: PolicyRule::Permit,
        origin: ClientSelector::Any,
        destination: ClientSelector::Any,
        scopes: Vec::new(),
    };
    fixture.run_operation(|tx| create(tx, &vo(), &policy, &Caller::system()));
}

/// Allows anonymous client registration.
fn open_registration(fixture: &Fixture) {
    let settings = SettingsPatch { client_registration: Some("anyone".to_owned()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
}

async fn register_anonymously(fixture: &Fixture) -> TestResponse {
    let metadata = json!({"client_name": "App", "redirect_uris": ["https://app.example/cb"]}).to_string();
    fixture.call("POST", REGISTRATION, &[("content-type", "application/json")], &metadata).await
}

#[tokio::test]
async fn unsigned_token_is_rejected_everywhere() {
    let fixture = Fixture::with_user();
    create_fts_client(&fixture);
    permit_exchanges(&fixture);
    let cookie = fixture.sign_in();
    let tokens = fixture.redeem(&fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await, "").await.json();
    let access = string_field(&tokens, "access_token");
    let id_token = string_field(&tokens, "id_token");
    for forged in unsigned_variants(access) {
        assert_eq!(fixture.introspect(&forged).await, json!({"active": false}), "{forged}");
        let response = fixture.userinfo(&forged).await;
        assert_eq!(response.error(), (401, "invalid_token".to_owned()), "{forged}");
        assert!(response.header("www-authenticate").contains("error=\"invalid_token\""), "{forged}");
        let exchanged =
            fixture.post_form("/token", "fts", &format!("{EXCHANGE}&subject_token={forged}&scope=openid")).await;
        assert_eq!(exchanged.error(), (400, "invalid_request".to_owned()), "{forged}");
        assert_eq!(fixture.post_form("/revoke", "web", &format!("token={forged}")).await.status, 200, "{forged}");
    }
    assert_eq!(fixture.introspect(access).await["active"], true, "no forged token revoked the real token");

    let authorize_with_hint =
        async |hint: &str| fixture.authorize(&format!("{WEB}&prompt=none&id_token_hint={hint}"), Some(&cookie)).await;
    assert!(authorize_with_hint(id_token).await.redirect_parameter("code").is_some());
    for forged in unsigned_variants(id_token) {
        assert_eq!(
            authorize_with_hint(&forged).await.redirect_parameter("error").as_deref(),
            Some("login_required"),
            "{forged}"
        );
    }
}

/// RFC 6749 §5.2 requires the status and the challenge.
#[tokio::test]
async fn invalid_assertion_yields_invalid_client() {
    let fixture = Fixture::new();
    register(&fixture, "signer", &json!({"token_endpoint_auth_method": "client_secret_jwt"}));
    let now = NOW_MS / 1000;
    let issuer = format!("https://{HOST_NAME}/");
    let endpoint = format!("https://{HOST_NAME}/token");
    let sign_assertion = |signing_client: &str, changes: &Value| {
        let mut claims = json!({"iss": "signer", "sub": "signer", "aud": endpoint, "jti": "one", "exp": now + 60});
        claims.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        let key = EncodingKey::from_secret(secret(signing_client).as_bytes()).unwrap();
        encode(&Header::new(Algorithm::HS256), &claims, &key).unwrap()
    };
    let post_assertion = async |assertion: &str| {
        let proof = format!("client_assertion_type={ASSERTION_TYPE}&client_assertion={assertion}");
        post(&fixture, "/token", &format!("{GRANT}&{proof}")).await
    };
    let valid_assertion = sign_assertion("signer", &json!({}));
    let mut faulty = unsigned_variants(&valid_assertion);
    faulty.extend([
        sign_assertion("another", &json!({})),
        sign_assertion("signer", &json!({"exp": now + 10 * 365 * 86_400})),
        sign_assertion("signer", &json!({"exp": now - 60})),
        sign_assertion("signer", &json!({"exp": "never"})),
        sign_assertion("signer", &json!({"aud": [issuer, "https://other.example/"]})),
        sign_assertion("signer", &json!({"aud": "https://other.example/token"})),
        sign_assertion("signer", &json!({"sub": "reader"})),
        sign_assertion("signer", &json!({"jti": ""})),
    ]);
    for assertion in &faulty {
        let response = post_assertion(assertion).await;
        assert_eq!(response.error(), (401, "invalid_client".to_owned()), "{assertion}: {}", response.text);
        assert!(response.header("www-authenticate").starts_with("Basic "), "{assertion}");
    }
    assert_eq!(post_assertion(&valid_assertion).await.status, 200, "no rejected assertion consumed the jti");
    assert_eq!(
        post_assertion(&valid_assertion).await.error(),
        (401, "invalid_client".to_owned()),
        "an assertion cannot be reused"
    );
}

#[tokio::test]
async fn each_rejected_exchange_has_its_error_code() {
    let fixture = Fixture::with_user();
    create_fts_client(&fixture);
    fixture.insert_realm("other", "other.example");
    fixture.create_client("other", "reader");
    let authorization = basic("reader", &secret("reader"));
    let other_host_headers =
        [("host", "other.example"), ("authorization", &*authorization), (CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)];
    let foreign = fixture.call("POST", "/token", &other_host_headers, "grant_type=client_credentials").await.json();
    let ended = fixture.obtain_client_token("reader", "&expires_in=60").await;
    let live = fixture.obtain_client_token("reader", "").await;
    let own_token = fixture.obtain_client_token("fts", "").await;
    let other_token = fixture.obtain_client_token("watcher", "").await;
    fixture.advance_time(Duration::from_secs(60));

    let exchange = async |subject: &str, extra_params: &str| {
        fixture
            .post_form("/token", "fts", &format!("{EXCHANGE}&subject_token={subject}&scope=openid{extra_params}"))
            .await
    };
    let refresh_token_param = format!("&requested_token_type={REFRESH_TOKEN}");
    let no_policy = exchange(&live, "").await;
    assert_eq!(no_policy.error(), (400, "access_denied".to_owned()), "{}", no_policy.text);
    permit_exchanges(&fixture);
    for (subject, extra_params, error) in [
        (&*ended, String::new(), "invalid_request"),
        (string_field(&foreign, "access_token"), String::new(), "invalid_request"),
        (&live, format!("&actor_token={other_token}"), "invalid_request"),
        (&own_token, format!("&actor_token={own_token}"), "invalid_request"),
        (&own_token, refresh_token_param, "access_denied"),
    ] {
        let response = exchange(subject, &extra_params).await;
        assert_eq!(response.error(), (400, error.to_owned()), "{extra_params:.40}: {}", response.text);
    }

    let mut subject = string_field(&fixture.obtain_user_tokens().await, "access_token").to_owned();
    for _ in 0..MAX_ACTORS {
        let response = exchange(&subject, "").await;
        assert_eq!(response.status, 200, "{}", response.text);
        subject = string_field(&response.json(), "access_token").to_owned();
    }
    assert_eq!(
        exchange(&subject, "").await.error(),
        (400, "invalid_request".to_owned()),
        "the length of the actor chain is limited"
    );
}

#[tokio::test]
async fn authorization_errors_are_returned_by_redirect() {
    let fixture = Fixture::with_user();
    let cookie = fixture.sign_in();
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
        let response = fixture.authorize(&query, Some(&cookie)).await;
        assert!(
            response.location().contains(".example/cb?error="),
            "{query}: {} {}",
            response.status,
            response.location()
        );
        let reply = ["error", "state", "iss", "code"].map(|name| response.redirect_parameter(name));
        let issuer = format!("https://{HOST_NAME}/");
        assert_eq!(reply, [Some(error.to_owned()), Some("s1".to_owned()), Some(issuer), None], "{query}");
    }
}

#[tokio::test]
async fn client_credentials_grant_yields_only_an_access_token() {
    let fixture = Fixture::new();
    create_fts_client(&fixture);
    let response =
        fixture.post_form("/token", "fts", "grant_type=client_credentials&scope=openid+offline_access").await;
    assert_eq!(response.status, 200, "{}", response.text);
    for token_field in ["refresh_token", "id_token"] {
        assert!(response.json().get(token_field).is_none(), "{token_field}");
    }
}

#[tokio::test]
async fn device_gets_approved_scopes_whatever_its_poll_requests() {
    let fixture = Fixture::with_user();
    let grants = [DEVICE, "authorization_code"].map(str::to_owned).to_vec();
    fixture.patch_client("web", &ClientPatch { grant_types: Some(grants), ..ClientPatch::default() });
    let codes = fixture.post_form("/devicecode", "web", "scope=openid").await.json();
    let user_code = UserCode::parse(string_field(&codes, "user_code")).unwrap();
    let shown_scopes = ScopeList::parse("openid").unwrap();
    let hash = fixture.sign_in_anna().hash();
    fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let session = session::validate(tx, &vo(), &hash)?.unwrap();
        approve(tx, &realm, &session, user_code, &shown_scopes, &[9; 16], &Caller::session(&session, None, "r"))
    });
    let poll = format!("grant_type={DEVICE}&device_code={}&scope=openid+email", string_field(&codes, "device_code"));
    let response = fixture.post_form("/token", "web", &poll).await;
    assert_eq!((response.status, &response.json()["scope"]), (200, &json!("openid")), "{}", response.text);
}

#[tokio::test]
async fn registration_token_is_valid_only_for_its_own_client() {
    let fixture = Fixture::with_user();
    open_registration(&fixture);
    let own_client = register_anonymously(&fixture).await.json();
    let other_client = register_anonymously(&fixture).await.json();
    let path = format!("{REGISTRATION}/{}", string_field(&own_client, "client_id"));
    let change = json!({"client_name": "Changed", "redirect_uris": ["https://app.example/cb"]}).to_string();
    let call_with_token = async |method: &str, token: &str| {
        let bearer = format!("Bearer {token}");
        fixture.call(method, &path, &[("authorization", &bearer), ("content-type", "application/json")], &change).await
    };
    for method in ["GET", "PUT", "DELETE"] {
        for token in [string_field(&other_client, "registration_access_token"), "nonsense"] {
            let response = call_with_token(method, token).await;
            assert_eq!(response.error(), (401, "invalid_token".to_owned()), "{method} {token}");
            assert!(response.header("www-authenticate").contains("error=\"invalid_token\""), "{method} {token}");
        }
    }
    let read = call_with_token("GET", string_field(&own_client, "registration_access_token")).await;
    assert_eq!((read.status, &read.json()["client_name"]), (200, &json!("App")), "nothing was changed or deleted");
}

#[tokio::test]
async fn too_many_registrations_get_retry_after() {
    let fixture = Fixture::with_user();
    open_registration(&fixture);
    for _ in 0..REGISTRATIONS_PER_HOUR {
        assert_eq!(register_anonymously(&fixture).await.status, 201);
    }
    let rejected = register_anonymously(&fixture).await;
    assert_eq!(rejected.error(), (429, "temporarily_unavailable".to_owned()));
    assert_eq!(rejected.header("retry-after"), "8");
}

/// RFC 6749 §5.1 requires this for tokens; the other responses reveal as much about users and clients.
#[tokio::test]
async fn responses_about_clients_and_users_are_not_cacheable() {
    let fixture = Fixture::with_user();
    open_registration(&fixture);
    let cookie = fixture.sign_in();
    let tokens = fixture.redeem(&fixture.obtain_code(&cookie, WEB, WEB_SCOPES).await, "").await.json();
    let access = string_field(&tokens, "access_token");
    let robot = fixture.obtain_client_token("reader", "").await;
    let presented = format!("token={access}");
    for (name, response, status) in [
        ("tokens", fixture.refresh("web", string_field(&tokens, "refresh_token"), "").await, 200),
        ("no credentials", post(&fixture, "/token", GRANT).await, 401),
        ("another method", fixture.get("/token").await, 405),
        ("a live token", fixture.post_form("/introspect", "watcher", &presented).await, 200),
        ("no leave to introspect", fixture.post_form("/introspect", "reader", &presented).await, 403),
        ("a revocation", fixture.post_form("/revoke", "web", "token=unknown").await, 200),
        ("an unknown device", post(&fixture, "/devicecode", "client_id=unknown").await, 401),
        ("a user", fixture.userinfo(access).await, 200),
        ("anonymous", fixture.get("/userinfo").await, 401),
        ("no user", fixture.userinfo(&robot).await, 403),
        ("a new client's secret", register_anonymously(&fixture).await, 201),
        ("a code", fixture.authorize(WEB, Some(&cookie)).await, 303),
    ] {
        assert_eq!(
            (response.status, response.header("cache-control")),
            (status, "no-store"),
            "{name}: {}",
            response.text
        );
    }
}
