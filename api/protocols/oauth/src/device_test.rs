//! HTTP-level tests of the device flow: from the codes to the tokens, and every error in between (RFC 8628 §3.5).

use std::time::Duration;

use http::header::CONTENT_TYPE;
use prometheus::Registry;
use raft_store_core::{AttemptId, StoreError};
use serde_json::Value;
use woad_http::{Metrics, Services};
use woad_identity::client::ClientPatch;
use woad_identity::device::{UserCode, approve, deny};
use woad_identity::opaque::TokenHash;
use woad_identity::scope::ScopeList;
use woad_identity::{Caller, realm, session};
use woad_test_realm::vo;

use crate::testing::{ANNA, Answer, FORM, OAuthError, World, basic};

const DEVICE: &str = "urn:ietf:params:oauth:grant-type:device_code";
const SCOPES: &str = "openid profile offline_access";

fn text(body: &Value, name: &str) -> String {
    body[name].as_str().unwrap_or_else(|| panic!("no {name} in {body}")).to_owned()
}

impl World {
    /// Like [`World::with_people`], with the device code grant enabled for `web` and `app`.
    fn with_devices() -> Self {
        let world = Self::with_people();
        for client in ["web", "app"] {
            let grants = [DEVICE, "refresh_token", "authorization_code"].map(str::to_owned).to_vec();
            world.patch_client(client, &ClientPatch { grant_types: Some(grants), ..ClientPatch::default() });
        }
        world
    }

    /// Posts a form with no credentials other than those in the form.
    async fn plain(&self, path: &str, form: &str) -> Answer {
        self.call("POST", path, &[(CONTENT_TYPE.as_str(), FORM)], form).await
    }

    async fn ask(&self, client: &str) -> Value {
        let form = format!("client_id={client}&scope={}", SCOPES.replace(' ', "+"));
        let answer = self.plain("/devicecode", &form).await;
        assert_eq!(answer.status, 200, "{}", answer.text);
        assert_eq!(answer.headers["cache-control"], "no-store");
        answer.json()
    }

    /// Approves or denies, as Anna, the user code that a device displays.
    fn answer(&self, codes: &Value, allows: bool) {
        let code = UserCode::parse(&text(codes, "user_code")).unwrap();
        let hash = TokenHash::of_presented(self.sign_in().split_once('=').unwrap().1).unwrap();
        let (shown, id) = (ScopeList::parse(SCOPES).unwrap(), self.revision().0.to_be_bytes());
        let id = [id; 2].concat().try_into().unwrap();
        self.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let session = session::live(tx, &vo(), &hash)?.unwrap();
            let caller = Caller::session(&session, None, "r");
            if allows {
                approve(tx, &realm, &session, (code, &shown), &id, &caller)
            } else {
                deny(tx, &realm, &session, code, &caller)
            }
        });
    }

    async fn poll(&self, client: &str, code: &str) -> Answer {
        let form = format!("grant_type={DEVICE}&device_code={code}");
        if client == "app" {
            self.plain("/token", &format!("{form}&client_id=app")).await
        } else {
            self.form("/token", client, &form).await
        }
    }
}

#[tokio::test]
async fn a_device_gets_its_tokens() {
    for client in ["web", "app"] {
        let world = World::with_devices();
        let codes = world.ask(client).await;
        let names: Vec<&str> = codes.as_object().unwrap().keys().map(String::as_str).collect();
        let expected =
            ["device_code", "user_code", "verification_uri", "verification_uri_complete", "expires_in", "interval"];
        assert_eq!(names, expected);
        let (page, user_code) = (text(&codes, "verification_uri"), text(&codes, "user_code"));
        assert_eq!(page, "https://iam.example.org/device");
        assert_eq!(text(&codes, "verification_uri_complete"), format!("{page}?user_code={user_code}"));
        assert_eq!((&codes["expires_in"], &codes["interval"]), (&600.into(), &5.into()));

        let code = text(&codes, "device_code");
        assert_eq!(world.poll(client, &code).await.error(), (400, "authorization_pending".to_owned()));
        assert_eq!(world.poll(client, &code).await.error(), (400, "slow_down".to_owned()));
        world.answer(&codes, true);
        let answer = world.poll(client, &code).await;
        assert_eq!(answer.status, 200, "an approved code gives its tokens however fast it is polled: {}", answer.text);
        let tokens = answer.json();
        assert_eq!(text(&tokens, "scope"), SCOPES);
        let told = world.userinfo(&text(&tokens, "access_token")).await.json();
        assert_eq!(text(&told, "sub"), ANNA.to_string());
        let again = world.poll(client, &code).await.json();
        assert_eq!(text(&again, "refresh_token"), text(&tokens, "refresh_token"), "one family, also for a lost answer");
        let refreshed = world.refresh(client, &text(&tokens, "refresh_token"), "").await;
        assert_eq!(refreshed.status, 200, "{}", refreshed.text);
        assert!(refreshed.json()["id_token"].is_string() && refreshed.json()["refresh_token"].is_string());
    }
}

/// Covers the device rows of the bad-input catalogue.
#[tokio::test]
async fn every_error_of_a_poll_has_its_code() {
    let world = World::with_devices();
    let (waiting, denied) = (world.ask("web").await, world.ask("web").await);
    world.answer(&denied, false);
    let (waiting, denied) = (text(&waiting, "device_code"), text(&denied, "device_code"));
    let form = |code: &str| format!("grant_type={DEVICE}{code}");
    for (client, form, error) in [
        ("web", form(&format!("&device_code={denied}")), "access_denied"),
        ("app", form(&format!("&device_code={waiting}")), "invalid_grant"),
        ("web", form("&device_code=unknown"), "invalid_grant"),
        ("web", form("&device_code="), "invalid_request"),
        ("web", form(""), "invalid_request"),
        ("web", form(&format!("&device_code={waiting}&expires_in=x")), "invalid_request"),
        ("web", form(&format!("&device_code={waiting}&resource=x")), "invalid_target"),
        ("web", form(&format!("&device_code={waiting}")), "authorization_pending"),
    ] {
        let answer = match client {
            "app" => world.plain("/token", &format!("{form}&client_id=app")).await,
            _ => world.form("/token", client, &form).await,
        };
        assert_eq!(answer.error(), (400, error.to_owned()), "{client} {form}: {}", answer.text);
    }
    let wrong = [("authorization", &*basic("web", "wrong")), ("content-type", FORM)];
    let answer = world.call("POST", "/token", &wrong, &form(&format!("&device_code={waiting}"))).await;
    assert_eq!(answer.error(), (401, "invalid_client".to_owned()));
    let answer = world.plain("/token", &form(&format!("&device_code={waiting}&client_id=web"))).await;
    assert_eq!(answer.error(), (401, "invalid_client".to_owned()), "a confidential client must prove itself");
    world.pass(Duration::from_secs(600));
    assert_eq!(world.poll("web", &waiting).await.error(), (400, "expired_token".to_owned()));
}

#[tokio::test]
async fn who_may_not_ask_is_told_why() {
    let world = World::with_devices();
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
        let answer = world.plain("/devicecode", form).await;
        assert_eq!(answer.error(), (status, error.to_owned()), "{form}: {}", answer.text);
    }
    assert_eq!(world.form("/devicecode", "web", "scope=openid").await.status, 200, "with credentials");
    assert_eq!(world.call("GET", "/devicecode", &[], "").await.status, 405);
    let before = world.revision();
    world.plain("/devicecode", "client_id=other").await;
    assert_eq!(world.revision(), before, "a refusal writes nothing");
}

/// Clients give up on any error other than `authorization_pending` and `slow_down`.
#[tokio::test]
async fn without_a_quorum_a_device_is_told_to_ask_again() {
    let mut world = World::with_devices();
    let (waiting, approved, denied) = (world.ask("web").await, world.ask("web").await, world.ask("web").await);
    world.answer(&approved, true);
    world.answer(&denied, false);
    let router = world.router.clone();
    for (error, status) in [
        (StoreError::NotDone { retry: Duration::from_millis(300) }, 400),
        (StoreError::Unknown { attempt: AttemptId([0; 16]) }, 400),
        (StoreError::Contended, 400),
        (StoreError::Full, 507),
    ] {
        let metrics = Metrics::register(&Registry::new()).unwrap();
        world.router = crate::router(Services::new(world.realm.cut_off(true, error.clone()), metrics));
        for codes in [&waiting, &approved] {
            let answer = world.poll("web", &text(codes, "device_code")).await;
            let expected = if status == 400 { "authorization_pending" } else { "temporarily_unavailable" };
            assert_eq!(answer.error(), (status, expected.to_owned()), "{error}: {}", answer.text);
        }
        for code in [&*text(&denied, "device_code"), "unknown"] {
            let answer = world.poll("web", code).await;
            assert_eq!(answer.error().1, "temporarily_unavailable", "nothing is refused for good: {error}");
        }
        assert_ne!(world.plain("/devicecode", "client_id=web").await.status, 200);
    }
    world.router = router;
    assert_eq!(world.poll("web", &text(&approved, "device_code")).await.status, 200);
}
