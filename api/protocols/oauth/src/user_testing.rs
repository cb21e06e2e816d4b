//! Test helpers: a user with a browser, and clients that sign users in.

use http::header::{CONTENT_TYPE, COOKIE};
use serde_json::Value;
use url::form_urlencoded;
use woad_identity::authentication::session;
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::opaque_token::TokenHash;
use woad_identity::protocols::oauth::authorize::{
    AuthorizationRequest, AuthorizeContext, CodeSeed, ConsentApproval, ConsentSource, approve,
};
use woad_identity::realms::realm;
use woad_identity::tokens::consent::ConsentDuration;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::{Caller, ClientId};
use woad_test_realm::vo;

use crate::testing::{FORM_CONTENT_TYPE, Fixture, TestResponse, basic, secret};

/// The PKCE pair of RFC 7636 appendix B.
pub(crate) const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
pub(crate) const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";
/// The authorization request of `web`.
pub(crate) const WEB: &str = "response_type=code&client_id=web&redirect_uri=https%3A%2F%2Frp.example%2Fcb\
                              &scope=openid+profile+email+offline_access&state=s1&nonce=n1";
pub(crate) const WEB_SCOPES: &str = "openid profile email offline_access";
/// The authorization request of `app`.
pub(crate) const APP: &str = "response_type=code&client_id=app&redirect_uri=https%3A%2F%2Fapp.example%2Fcb\
                              &scope=openid+offline_access\
                              &code_challenge=E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM&code_challenge_method=S256";

impl Fixture {
    /// Like [`Fixture::new`], plus the user Anna and the clients `web` and `other` (Basic), `app` (public) and `native`
    /// (public, on loopback).
    pub(crate) fn with_user() -> Self {
        let fixture = Self::new();
        fixture.insert_anna();
        for (client, method, redirect) in [
            ("web", "client_secret_basic", "https://rp.example/cb"),
            ("other", "client_secret_basic", "https://rp.example/cb"),
            ("app", "none", "https://app.example/cb"),
            ("native", "none", "http://127.0.0.1/cb"),
        ] {
            fixture.create_relying_party(client, method, redirect);
        }
        fixture
    }

    fn create_relying_party(&self, id: &str, method: &str, redirect: &str) {
        let fields = ClientPatch {
            client_name: Some(format!("the {id}")),
            grant_types: Some(vec!["authorization_code".into(), "refresh_token".into()]),
            redirect_uris: Some(vec![redirect.to_owned()]),
            token_endpoint_auth_method: Some(method.to_owned()),
            scope: Some("openid profile email offline_access storage.read:/".to_owned()),
            reuse_refresh_token: Some(false),
            clear_access_tokens_on_refresh: Some(false),
            ..ClientPatch::default()
        };
        let new = NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false };
        self.realm.insert_client("vo", &new);
    }

    /// Signs Anna in and returns her browser's `Cookie` header.
    pub(crate) fn sign_in(&self) -> String {
        format!("__Host-woad={}", self.sign_in_anna().reveal())
    }

    /// Approves these scopes as Anna on the consent page, and returns the URL that her browser is redirected to.
    pub(crate) fn consent(&self, cookie: &str, query: &str, scopes: &str, remember: ConsentDuration) -> String {
        let pairs: Vec<_> = form_urlencoded::parse(query.as_bytes()).into_owned().collect();
        let request = AuthorizationRequest::parse(&pairs).unwrap().request;
        let hash = TokenHash::from_presented(cookie.split_once('=').unwrap().1).unwrap();
        let approval = ConsentApproval { shown_scopes: ScopeList::parse(scopes).unwrap(), remember };
        let revision = self.revision().0.to_be_bytes();
        let seed = CodeSeed {
            code: [revision; 4].concat().try_into().unwrap(),
            grant: [revision; 2].concat().try_into().unwrap(),
        };
        let url = self.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let session = session::validate(tx, &vo(), &hash)?.unwrap();
            let context = AuthorizeContext { request: &request, session: Some(&session), login_after_ms: None };
            approve(tx, &realm, &context, ConsentSource::JustGiven(&approval), &seed, &Caller::system())
        });
        url.as_str().to_owned()
    }

    /// Sends an authorization request, as a browser that follows a client's link does.
    pub(crate) async fn authorize(&self, query: &str, cookie: Option<&str>) -> TestResponse {
        let headers: Vec<(&str, &str)> = cookie.map(|cookie| (COOKIE.as_str(), cookie)).into_iter().collect();
        self.call("GET", &format!("/authorize?{query}"), &headers, "").await
    }

    /// Returns a code for `web` or `app`, obtained through a remembered consent.
    pub(crate) async fn obtain_code(&self, cookie: &str, query: &str, scopes: &str) -> String {
        self.consent(cookie, query, scopes, ConsentDuration::UntilRevoked);
        self.authorize(query, Some(cookie)).await.redirect_parameter("code").unwrap()
    }

    /// Redeems a code of `web`.
    pub(crate) async fn redeem(&self, code: &str, extra: &str) -> TestResponse {
        let redirect = "redirect_uri=https%3A%2F%2Frp.example%2Fcb";
        self.post_form("/token", "web", &format!("grant_type=authorization_code&code={code}&{redirect}{extra}")).await
    }

    /// Redeems a code of `app`.
    pub(crate) async fn redeem_public(&self, code: &str) -> TestResponse {
        let form = format!(
            "grant_type=authorization_code&code={code}&client_id=app&code_verifier={VERIFIER}\
             &redirect_uri=https%3A%2F%2Fapp.example%2Fcb"
        );
        self.call("POST", "/token", &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], &form).await
    }

    pub(crate) async fn refresh(&self, client: &str, token: &str, extra: &str) -> TestResponse {
        let form = format!("grant_type=refresh_token&refresh_token={token}{extra}");
        if client == "app" {
            return self
                .call("POST", "/token", &[(CONTENT_TYPE.as_str(), FORM_CONTENT_TYPE)], &format!("{form}&client_id=app"))
                .await;
        }
        self.post_form("/token", client, &form).await
    }

    /// Signs Anna in at `web`, and returns the token response.
    pub(crate) async fn obtain_user_tokens(&self) -> Value {
        let cookie = self.sign_in();
        let response = self.redeem(&self.obtain_code(&cookie, WEB, WEB_SCOPES).await, "").await;
        assert_eq!(response.status, 200, "{}", response.text);
        response.json()
    }

    pub(crate) async fn userinfo(&self, token: &str) -> TestResponse {
        self.call("GET", "/userinfo", &[("authorization", &format!("Bearer {token}"))], "").await
    }

    pub(crate) async fn introspect(&self, token: &str) -> Value {
        self.post_form("/introspect", "watcher", &format!("token={token}")).await.json()
    }
}

/// Returns the Basic credentials of `web`.
pub(crate) fn web_basic() -> String {
    basic("web", &secret("web"))
}
