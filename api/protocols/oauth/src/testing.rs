//! Test fixture: a realm with clients on an in-memory store, and requests through its router.

use std::ops::Deref;
use std::sync::Arc;

use axum::Router;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use prometheus::Registry;
use woad_http::{Metrics, Services};
use woad_identity::ClientId;
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::events::rejection::RejectionCounter;
use woad_identity::lifecycle::activity::ActivityTracker;
use woad_test_realm::TestRealm;
pub(crate) use woad_test_realm::{ANNA, FORM_CONTENT_TYPE, HOST_NAME, NOW_MS, TestResponse, send};

pub(crate) struct Fixture {
    pub(crate) realm: TestRealm,
    pub(crate) registry: Registry,
    pub(crate) router: Router,
    /// The user and client activity recorded by the router.
    pub(crate) activity: Arc<ActivityTracker>,
    /// The rejected attempts counted by the router.
    pub(crate) rejections: Arc<RejectionCounter>,
}

impl Deref for Fixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

/// Access to the error responses of RFC 6749 §5.2.
pub(crate) trait OAuthErrorExt {
    /// Returns the status and the `error` field.
    fn error(&self) -> (u16, String);
}

impl OAuthErrorExt for TestResponse {
    fn error(&self) -> (u16, String) {
        (self.status, self.json()["error"].as_str().unwrap_or_default().to_owned())
    }
}

/// Returns a client's secret.
pub(crate) fn secret(client: &str) -> String {
    woad_test_realm::client_secret(client).reveal().to_owned()
}

pub(crate) fn basic(client: &str, secret: &str) -> String {
    format!("Basic {}", BASE64_STANDARD.encode(format!("{client}:{secret}")))
}

impl Fixture {
    /// Creates the realm `vo` with these clients: `reader` (Basic), `poster` (secret in the form), `watcher` (may
    /// introspect), `idle` (may not use client credentials).
    pub(crate) fn new() -> Self {
        let realm = TestRealm::new(woad_http::tables());
        let registry = Registry::new();
        let services = Services::new(realm.store(), Metrics::register(&registry).unwrap());
        let (activity, rejections) = (Arc::clone(&services.activity), Arc::clone(&services.rejections));
        let fixture = Self { realm, registry, router: crate::router(services), activity, rejections };
        for client in ["reader", "poster", "watcher", "idle"] {
            fixture.create_client("vo", client);
        }
        fixture
    }

    pub(crate) fn create_client(&self, realm: &str, id: &str) {
        let method = if id == "poster" { "client_secret_post" } else { "client_secret_basic" };
        let grant = if id == "idle" { "authorization_code" } else { "client_credentials" };
        let fields = ClientPatch {
            client_name: Some(format!("the {id}")),
            grant_types: Some(vec![grant.to_owned()]),
            redirect_uris: Some(vec!["https://rp.example/cb".to_owned()]),
            token_endpoint_auth_method: Some(method.to_owned()),
            scope: Some("storage.read:/data wlcg.groups openid".to_owned()),
            allow_introspection: Some(id == "watcher"),
            ..ClientPatch::default()
        };
        let new = NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false };
        self.realm.insert_client(realm, &new);
    }

    pub(crate) async fn call(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> TestResponse {
        woad_test_realm::call(&self.router, method, path, headers, body).await
    }

    pub(crate) async fn get(&self, path: &str) -> TestResponse {
        self.call("GET", path, &[], "").await
    }

    /// Posts a form as `client`, with Basic authentication.
    pub(crate) async fn post_form(&self, path: &str, client: &str, form: &str) -> TestResponse {
        let authorization = basic(client, &secret(client));
        let headers = [(AUTHORIZATION.as_str(), authorization.as_str()), (CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)];
        self.call("POST", path, &headers, form).await
    }

    pub(crate) async fn obtain_client_token(&self, client: &str, extra: &str) -> String {
        let response = self.post_form("/token", client, &format!("grant_type=client_credentials{extra}")).await;
        assert_eq!(response.status, 200, "{}", response.text);
        response.json()["access_token"].as_str().unwrap().to_owned()
    }
}
