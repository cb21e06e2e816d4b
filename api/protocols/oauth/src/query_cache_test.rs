//! Tests that repeated requests are served from the query cache, and that every change takes effect at once.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::{Value, json};
use woad_authorization::role::{self, RoleName, RoleSettings};
use woad_identity::clients::client::{self, ClientPatch};
use woad_identity::realms::realm::{self, RealmPatch};
use woad_identity::tokens::consent;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::group::{self, MembershipPeriod, NewGroup};
use woad_identity::users::user::Provenance;
use woad_identity::{Caller, ClientId, GroupId, UserId};
use woad_test_realm::{cheap_password_hash, vo};

use crate::testing::{ANNA, FORM_CONTENT_TYPE, Fixture, NOW_MS, basic};
use crate::user_testing::{WEB, WEB_SCOPES};

const MILLISECOND: Duration = Duration::from_millis(1);

impl Fixture {
    /// Returns the number of cache lookups so far for which a query ran.
    fn queries_run(&self) -> f64 {
        let families = self.registry.gather();
        let lookups = families.iter().find(|family| family.name() == "woad_query_cache_lookups_total").unwrap();
        let missed = lookups.get_metric().iter().filter(|metric| metric.get_label()[0].value() != "hit");
        missed.map(|metric| metric.get_counter().get_value()).sum()
    }

    /// Sends a request twice, asserts that the second one runs no query, and returns its result.
    pub(crate) async fn repeat<T>(&self, request: impl AsyncFn() -> T) -> T {
        request().await;
        let before = self.queries_run();
        let result = request().await;
        assert_eq!(
            self.queries_run().to_bits(),
            before.to_bits(),
            "the repeated request was not served from the cache"
        );
        result
    }

    async fn obtain_access_token(&self) -> String {
        self.obtain_user_tokens().await["access_token"].as_str().unwrap().to_owned()
    }

    /// Signs a user in at `web` or `other`, and returns the access token.
    async fn obtain_access_token_of(&self, user_name: &str, client: &str) -> String {
        let cookie = format!("__Host-woad={}", self.sign_in_user(user_name).reveal());
        let query = WEB.replace("client_id=web", &format!("client_id={client}"));
        let code = self.obtain_code(&cookie, &query, WEB_SCOPES).await;
        let form = format!("grant_type=authorization_code&code={code}&redirect_uri=https%3A%2F%2Frp.example%2Fcb");
        self.post_form("/token", client, &form).await.json()["access_token"].as_str().unwrap().to_owned()
    }

    /// Returns whether a user's token works for introspection and userinfo, which must agree.
    async fn is_accepted(&self, token: &str) -> bool {
        let is_active = self.introspect(token).await["active"] == true;
        assert_eq!(self.userinfo(token).await.status, if is_active { 200 } else { 401 });
        is_active
    }

    async fn client_claims(&self, extra: &str) -> Value {
        let token = self.obtain_client_token("reader", extra).await;
        serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).unwrap()).unwrap()).unwrap()
    }
}

#[tokio::test]
async fn cached_decision_yields_a_new_token_with_the_current_time_and_revision() {
    let fixture = Fixture::new();
    fixture.client_claims("").await;
    let first = fixture.repeat(async || fixture.client_claims("").await).await;
    let before = fixture.queries_run();
    fixture.advance_time(Duration::from_secs(7));
    // A token with the revision of the cached decision would be inactive after this.
    fixture.memory_store.run(|tx| woad_identity::tokens::token::revoke_all(tx, &vo(), &Caller::system())).unwrap();
    let second = fixture.client_claims("").await;
    assert_eq!(fixture.queries_run().to_bits(), before.to_bits());
    for claim in ["iat", "exp"] {
        assert_eq!(second[claim], first[claim].as_u64().unwrap() + 7, "{claim}");
    }
    assert_ne!(second["jti"], first["jti"]);
    assert_eq!(fixture.introspect(&fixture.obtain_client_token("reader", "").await).await["active"], true);
}

#[tokio::test]
async fn each_parameter_of_a_token_request_has_its_own_decision() {
    let fixture = Fixture::new();
    fixture.client_claims("").await;
    let plain = fixture.client_claims("").await;
    for (extra, claim, expected) in [
        ("&scope=storage.read:/data/a", "scope", json!("storage.read:/data/a")),
        ("&scope=storage.read:/data/b", "scope", json!("storage.read:/data/b")),
        ("&audience=one", "aud", json!("one")),
        ("&audience=two", "aud", json!("two")),
        ("&expires_in=5", "exp", json!(NOW_MS / 1000 + 5)),
        ("", "scope", plain["scope"].clone()),
    ] {
        assert_eq!(fixture.repeat(async || fixture.client_claims(extra).await).await[claim], expected, "{extra}");
    }
}

#[tokio::test]
async fn change_of_a_client_or_its_realm_applies_to_the_next_token() {
    let fixture = Fixture::new();
    let request = "grant_type=client_credentials&scope=storage.read:/data";
    let lifetime = async || fixture.post_form("/token", "reader", request).await.json()["expires_in"].clone();
    lifetime().await;
    assert_ne!(fixture.repeat(&lifetime).await, 77);
    let settings = serde_json::from_value(json!({"access_token_seconds": 77})).unwrap();
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    assert_eq!(lifetime().await, 77);
    fixture.patch_client("reader", &ClientPatch { scope: Some("openid".into()), ..ClientPatch::default() });
    assert_eq!(fixture.post_form("/token", "reader", request).await.json()["error"], "invalid_scope");
    fixture.set_client_active("reader", false);
    let response = fixture.post_form("/token", "reader", request).await.json();
    assert_eq!(response["error_description"], "Client reader is suspended");
}

#[tokio::test]
async fn secret_is_verified_even_if_the_client_is_cached() {
    let fixture = Fixture::new();
    fixture.client_claims("").await;
    fixture.repeat(async || fixture.client_claims("").await).await;
    let wrong = basic("reader", "wrong");
    let headers = [(AUTHORIZATION.as_str(), wrong.as_str()), (CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)];
    assert_eq!(fixture.call("POST", "/token", &headers, "grant_type=client_credentials").await.status, 401);
}

#[tokio::test]
async fn response_for_one_client_is_not_served_to_another() {
    let fixture = Fixture::new();
    let form = format!("token={}", fixture.obtain_client_token("reader", "").await);
    let introspect = async |client| fixture.post_form("/introspect", client, &form).await;
    assert_eq!(fixture.repeat(async || introspect("watcher").await).await.json()["active"], true);
    assert_eq!(introspect("poster").await.status, 403);
    let patch = ClientPatch { introspect_own_audience_only: Some(true), ..ClientPatch::default() };
    fixture.patch_client("watcher", &patch);
    assert_eq!(introspect("watcher").await.json(), json!({"active": false}));
}

#[tokio::test]
async fn each_user_and_each_pairwise_sector_has_its_own_cached_response() {
    let fixture = Fixture::with_user();
    let ben = UserId([9; 16]);
    fixture.insert_user(ben, "ben", "Ben", Some(&cheap_password_hash()));
    let patch = ClientPatch { pairwise_sector: Some("rp.example".into()), ..ClientPatch::default() };
    fixture.patch_client("other", &patch);
    let mut tokens = Vec::new();
    for (name, id, client) in
        [("anna", ANNA, "web"), ("ben", ben, "web"), ("anna", ANNA, "other"), ("ben", ben, "other")]
    {
        let token = fixture.obtain_access_token_of(name, client).await;
        assert!(fixture.is_accepted(&token).await);
        tokens.push((name, id, client, token));
    }
    for (name, id, client, token) in &tokens {
        let claims = fixture.repeat(async || fixture.userinfo(token).await.json()).await;
        assert_eq!(claims["preferred_username"], *name);
        assert_eq!(claims["sub"] == id.to_string(), *client == "web", "{name} at {client}");
        assert_eq!(fixture.repeat(async || fixture.introspect(token).await).await["sub"], claims["sub"]);
    }
    fixture.set_user_active(ben, false);
    for (name, _, client, token) in &tokens {
        assert_eq!(fixture.is_accepted(token).await, *name == "anna", "{name} at {client}");
    }
}

#[tokio::test]
async fn every_revocation_applies_to_a_cached_token() {
    let fixture = Fixture::with_user();
    let (web, system) = (ClientId::parse("web").unwrap(), Caller::system());
    let revocations: [&dyn Fn(); 5] = [
        &|| fixture.run_operation(|tx| consent::revoke(tx, &vo(), ANNA, &web, &system)),
        &|| fixture.run_operation(|tx| client::revoke_tokens(tx, &vo(), &web, &system)),
        &|| fixture.memory_store.run(|tx| woad_identity::tokens::token::revoke_all(tx, &vo(), &system)).unwrap(),
        &|| fixture.set_client_active("web", false),
        &|| fixture.set_user_active(ANNA, false),
    ];
    for (index, revoke) in revocations.into_iter().enumerate() {
        fixture.set_client_active("web", true);
        let token = fixture.obtain_access_token().await;
        assert!(fixture.repeat(async || fixture.is_accepted(&token).await).await);
        revoke();
        assert!(!fixture.is_accepted(&token).await, "revocation {index}");
    }
    fixture.set_user_active(ANNA, true);
    let token = fixture.obtain_access_token().await;
    assert!(fixture.repeat(async || fixture.is_accepted(&token).await).await);
    assert_eq!(fixture.post_form("/revoke", "web", &format!("token={token}")).await.status, 200);
    assert!(!fixture.is_accepted(&token).await);
}

#[tokio::test]
async fn cached_token_expires_at_the_exact_millisecond() {
    let fixture = Fixture::with_user();
    let tokens = fixture.obtain_user_tokens().await;
    let token = tokens["access_token"].as_str().unwrap();
    assert!(fixture.repeat(async || fixture.is_accepted(token).await).await);
    let lifetime = Duration::from_secs(tokens["expires_in"].as_u64().unwrap());
    fixture.advance_time(lifetime.checked_sub(MILLISECOND).unwrap());
    assert!(fixture.is_accepted(token).await);
    fixture.advance_time(MILLISECOND);
    assert!(!fixture.is_accepted(token).await);
}

#[tokio::test]
async fn end_time_of_a_user_applies_to_a_cached_token_without_a_write() {
    let fixture = Fixture::with_user();
    fixture.set_user_end_time(ANNA, NOW_MS + 2);
    let token = fixture.obtain_access_token().await;
    for expected in [true, true] {
        assert_eq!(fixture.repeat(async || fixture.is_accepted(&token).await).await, expected);
        fixture.advance_time(MILLISECOND);
    }
    assert!(!fixture.is_accepted(&token).await);
}

#[tokio::test]
async fn membership_starts_and_ends_in_cached_responses_without_a_write() {
    let fixture = Fixture::with_user();
    let token = fixture.obtain_access_token().await;
    let groups = async || {
        let groups = fixture.userinfo(&token).await.json()["groups"].clone();
        assert_eq!(fixture.introspect(&token).await["groups"], groups);
        groups.as_array().map_or(0, Vec::len)
    };
    assert_eq!(fixture.repeat(&groups).await, 0);
    let new = NewGroup { id: GroupId([7; 16]), name: "shift".into(), ..NewGroup::default() };
    fixture.run_operation(|tx| group::create(tx, &vo(), &new, &Caller::system()));
    let period = Some(MembershipPeriod { starts_ms: NOW_MS + 1, expires_ms: NOW_MS + 3 });
    let provenance = Provenance::Administrator;
    fixture.run_operation(|tx| group::add_member(tx, &vo(), ANNA, new.id, period, provenance, &Caller::system()));
    for expected in [0, 1, 1, 0] {
        assert_eq!(fixture.repeat(&groups).await, expected);
        fixture.advance_time(MILLISECOND);
    }
}

#[tokio::test]
async fn role_starts_and_ends_in_cached_userinfo_without_a_write() {
    let fixture = Fixture::with_user();
    let token = fixture.obtain_access_token().await;
    let has_role = async || fixture.userinfo(&token).await.json()["roles"] == json!(["editor"]);
    assert!(!fixture.repeat(&has_role).await);
    let editor = RoleName::from_stored("web", "editor");
    fixture.commit(|tx| role::define(tx, &vo(), &editor, &RoleSettings::default(), &Caller::system()).unwrap());
    let period = MembershipPeriod { starts_ms: NOW_MS + 1, expires_ms: NOW_MS + 3 };
    fixture.commit(|tx| {
        role::grant(tx, &vo(), &editor, RoleHolder::User(ANNA), period, &Caller::system()).unwrap();
    });
    for expected in [false, true, true, false] {
        assert_eq!(fixture.repeat(&has_role).await, expected);
        fixture.advance_time(MILLISECOND);
    }
}
