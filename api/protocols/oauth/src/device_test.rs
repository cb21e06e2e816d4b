//! HTTP-level tests of the device flow: from the codes to the tokens, and every error in between (RFC 8628 §3.5).

use std::time::Duration;

use http::header::CONTENT_TYPE;
use prometheus::Registry;
use raft_store_core::{AttemptId, StoreError};
use serde_json::Value;
use woad_http::{Metrics, Services};
use woad_identity::Caller;
use woad_identity::authentication::session;
use woad_identity::clients::client::ClientPatch;
use woad_identity::opaque_token::TokenHash;
use woad_identity::protocols::oauth::device::{UserCode, approve, deny};
use woad_identity::realms::realm;
use woad_identity::tokens::scope::ScopeList;
use woad_test_realm::vo;

use crate::testing::{ANNA, FORM_CONTENT_TYPE, Fixture, OAuthErrorExt, TestResponse, basic};

const DEVICE: &str = "urn:ietf:params:oauth:grant-type:device_code";
const SCOPES: &str = "openid profile offline_access";

fn string_field(body: &Value, name: &str) -> String {
    body[name].as_str().unwrap_or_else(|| panic!("no {name} in {body}")).to_owned()
}

/// The user's response to a device's request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Decision {
    Approve,
    Deny,
}

impl Fixture {
    /// Like [`Fixture::with_user`], with the device code grant enabled for `web` and `app`.
    fn with_devices() -> Self {
        let fixture = Self::with_user();
        for client in ["web", "app"] {
            let grants = [DEVICE, "refresh_token", "authorization_code"].map(str::to_owned).to_vec();
            fixture.patch_client(client, &ClientPatch { grant_types: Some(grants), ..ClientPatch::default() });
        }
        fixture
    }

    /// Posts a form with no credentials other than those in the form.
    async fn post_plain_form(&self, path: &str, form: &str) -> TestResponse {
        self.call("POST", path, &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], form).await
    }

    async fn request_device_codes(&self, client: &str) -> Value {
        let form = format!("client_id={client}&scope={}", SCOPES.replace(' ', "+"));
        let response = self.post_plain_form("/devicecode", &form).await;
        assert_eq!(response.status, 200, "{}", response.text);
        assert_eq!(response.headers["cache-control"], "no-store");
        response.json()
    }

    /// Approves or denies, as Anna, the user code that a device displays.
    fn decide_device_request(&self, codes: &Value, decision: Decision) {
        let code = UserCode::parse(&string_field(codes, "user_code")).unwrap();
        let hash = TokenHash::from_presented(self.sign_in().split_once('=').unwrap().1).unwrap();
        let scopes = ScopeList::parse(SCOPES).unwrap();
        let id = self.revision().0.to_be_bytes();
        let id = [id; 2].concat().try_into().unwrap();
        self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let session = session::validate(tx, &vo(), &hash)?.unwrap();
            let caller = Caller::session(&session, None, "r");
            match decision {
                Decision::Approve => approve(tx, &realm, &session, code, &scopes, &id, &caller),
                Decision::Deny => deny(tx, &realm, &session, code, &caller),
            }
        });
    }

    async fn poll(&self, client: &str, code: &str) -> TestResponse {
        let form = format!("grant_type={DEVICE}&device_code={code}");
        if client == "app" {
            self.post_plain_form("/token", &format!("{form}&client_id=app")).await
        } else {
            self.post_form("/token", client, &form).await
        }
    }
}

#[tokio::test]
async fn approved_device_gets_tokens() {
    for client in ["web", "app"] {
        let fixture = Fixture::with_devices();
        let codes = fixture.request_device_codes(client).await;
        let names: Vec<&str> = codes.as_object().unwrap().keys().map(String::as_str).collect();
        let expected =
            ["device_code", "user_code", "verification_uri", "verification_uri_complete", "expires_in", "interval"];
        assert_eq!(names, expected);
        let page = string_field(&codes, "verification_uri");
        let user_code = string_field(&codes, "user_code");
        assert_eq!(page, "https://iam.example.org/device");
        assert_eq!(string_field(&codes, "verification_uri_complete"), format!("{page}?user_code={user_code}"));
        assert_eq!((&codes["expires_in"], &codes["interval"]), (&600.into(), &5.into()));

        let code = string_field(&codes, "device_code");
        assert_eq!(fixture.poll(client, &code).await.error(), (400, "authorization_pending".to_owned()));
        assert_eq!(fixture.poll(client, &code).await.error(), (400, "slow_down".to_owned()));
        fixture.decide_device_request(&codes, Decision::Approve);
        let response = fixture.poll(client, &code).await;
        assert_eq!(
            response.status, 200,
            "an approved code gives its tokens however fast it is polled: {}",
            response.text
        );
        let tokens = response.json();
        assert_eq!(string_field(&tokens, "scope"), SCOPES);
        let reply = fixture.userinfo(&string_field(&tokens, "access_token")).await.json();
        assert_eq!(string_field(&reply, "sub"), ANNA.to_string());
        let again = fixture.poll(client, &code).await.json();
        assert_eq!(
            string_field(&again, "refresh_token"),
            string_field(&tokens, "refresh_token"),
            "a repeated poll returns the same refresh token"
        );
        let refreshed = fixture.refresh(client, &string_field(&tokens, "refresh_token"), "").await;
        assert_eq!(refreshed.status, 200, "{}", refreshed.text);
        assert!(refreshed.json()["id_token"].is_string() && refreshed.json()["refresh_token"].is_string());
    }
}

/// Covers the device rows of the bad-input catalogue.
#[tokio::test]
async fn each_poll_error_has_its_error_code() {
    let fixture = Fixture::with_devices();
    let pending = fixture.request_device_codes("web").await;
    let denied = fixture.request_device_codes("web").await;
    fixture.decide_device_request(&denied, Decision::Deny);
    let pending = string_field(&pending, "device_code");
    let denied = string_field(&denied, "device_code");
    let device_form = |code: &str| format!("grant_type={DEVICE}{code}");
    for (client, form, error) in [
        ("web", device_form(&format!("&device_code={denied}")), "access_denied"),
        ("app", device_form(&format!("&device_code={pending}")), "invalid_grant"),
        ("web", device_form("&device_code=unknown"), "invalid_grant"),
        ("web", device_form("&device_code="), "invalid_request"),
        ("web", device_form(""), "invalid_request"),
        ("web", device_form(&format!("&device_code={pending}&expires_in=x")), "invalid_request"),
        ("web", device_form(&format!("&device_code={pending}&resource=x")), "invalid_target"),
        ("web", device_form(&format!("&device_code={pending}")), "authorization_pending"),
    ] {
        let response = match client {
            "app" => fixture.post_plain_form("/token", &format!("{form}&client_id=app")).await,
            _ => fixture.post_form("/token", client, &form).await,
        };
        assert_eq!(response.error(), (400, error.to_owned()), "{client} {form}: {}", response.text);
    }
    let wrong = [("authorization", &*basic("web", "wrong")), ("content-type", FORM_CONTENT_TYPE)];
    let response = fixture.call("POST", "/token", &wrong, &device_form(&format!("&device_code={pending}"))).await;
    assert_eq!(response.error(), (401, "invalid_client".to_owned()));
    let response =
        fixture.post_plain_form("/token", &device_form(&format!("&device_code={pending}&client_id=web"))).await;
    assert_eq!(response.error(), (401, "invalid_client".to_owned()), "a confidential client must authenticate");
    fixture.advance_time(Duration::from_secs(600));
    assert_eq!(fixture.poll("web", &pending).await.error(), (400, "expired_token".to_owned()));
}

#[tokio::test]
async fn rejected_device_requests_report_the_reason() {
    let fixture = Fixture::with_devices();
    for (form, status, error) in [
        ("client_id=unknown", 401, "invalid_client"),
        ("scope=openid", 401, "invalid_client"),
        ("client_id=web&client_secret=wrong", 401, "invalid_client"),
        ("client_id=other", 400, "unauthorized_client"),
        ("client_id=web&scope=openid+scim:read", 400, "invalid_scope"),
        ("client_id=web&scope=a%22b", 400, "invalid_scope"),
        ("client_id=web&scope=openid&scope=email", 400, "invalid_request"),
        ("client_id=web&resource=x", 400, "invalid_target"),
        ("client_id=web&prompt=none", 400, "invalid_request"),
    ] {
        let response = fixture.post_plain_form("/devicecode", form).await;
        assert_eq!(response.error(), (status, error.to_owned()), "{form}: {}", response.text);
    }
    assert_eq!(
        fixture.post_form("/devicecode", "web", "scope=openid").await.status,
        200,
        "an authenticated request is accepted"
    );
    assert_eq!(fixture.call("GET", "/devicecode", &[], "").await.status, 405);
    let before = fixture.revision();
    fixture.post_plain_form("/devicecode", "client_id=other").await;
    assert_eq!(fixture.revision(), before, "a rejected request writes nothing");
}

/// Clients give up on any error other than `authorization_pending` and `slow_down`.
#[tokio::test]
async fn device_is_told_to_keep_polling_without_quorum() {
    let mut fixture = Fixture::with_devices();
    let pending = fixture.request_device_codes("web").await;
    let approved = fixture.request_device_codes("web").await;
    let denied = fixture.request_device_codes("web").await;
    fixture.decide_device_request(&approved, Decision::Approve);
    fixture.decide_device_request(&denied, Decision::Deny);
    let router = fixture.router.clone();
    for (error, status) in [
        (StoreError::Unavailable { retry_after: Duration::from_millis(300) }, 400),
        (StoreError::OutcomeUnknown { attempt: AttemptId([0; 16]) }, 400),
        (StoreError::Contended, 400),
        (StoreError::Full, 507),
    ] {
        let metrics = Metrics::register(&Registry::new()).unwrap();
        let is_within_grace = true;
        let store = fixture.realm.isolated_store(is_within_grace, error.clone());
        fixture.router = crate::router(Services::new(store, metrics));
        for codes in [&pending, &approved] {
            let response = fixture.poll("web", &string_field(codes, "device_code")).await;
            let expected = if status == 400 { "authorization_pending" } else { "temporarily_unavailable" };
            assert_eq!(response.error(), (status, expected.to_owned()), "{error}: {}", response.text);
        }
        for code in [&*string_field(&denied, "device_code"), "unknown"] {
            let response = fixture.poll("web", code).await;
            assert_eq!(response.error().1, "temporarily_unavailable", "no permanent error is returned: {error}");
        }
        assert_ne!(fixture.post_plain_form("/devicecode", "client_id=web").await.status, 200);
    }
    fixture.router = router;
    assert_eq!(fixture.poll("web", &string_field(&approved, "device_code")).await.status, 200);
}
