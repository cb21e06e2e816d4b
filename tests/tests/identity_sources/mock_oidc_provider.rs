//! A mock OpenID provider that returns whatever the test chooses. It also serves as a web service that returns groups.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result};
use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD as BASE64;
use bytes::Bytes;
use http::{Request, Response};
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use reqwest::Url;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use woad_tests::{Browser, BrowserPage};

use crate::fixture::{Fixture, SCOPE, merge};

pub(crate) const SECRET: &str = "s3cret of the client";

/// A request that the mock received: its path, `Authorization` header and parameters.
#[derive(Clone, Debug)]
pub(crate) struct RecordedRequest {
    pub(crate) path: String,
    pub(crate) authorization: String,
    pub(crate) parameters: BTreeMap<String, String>,
}

/// Computes the status and text of a response.
pub(crate) type MockHandler = Box<dyn Fn(&RecordedRequest) -> (u16, String) + Send>;

#[derive(Default)]
pub(crate) struct MockState {
    /// Handlers by path, for responses that depend on the request.
    pub(crate) handlers: BTreeMap<String, MockHandler>,
    /// Canned responses, keyed by path, or by path, `?` and the value of any one parameter.
    pub(crate) responses: BTreeMap<String, (u16, Value)>,
    /// The PKCE challenge and the tokens for each authorization code.
    codes: BTreeMap<String, (String, Value)>,
    pub(crate) requests: Vec<RecordedRequest>,
    pub(crate) is_down: bool,
}

pub(crate) struct MockProvider {
    /// The mock's origin, which is also its issuer unless a test overrides that.
    pub(crate) origin: String,
    certificate: String,
    pub(crate) key: EcdsaKeyPair,
    state: Arc<Mutex<MockState>>,
}

pub(crate) fn generate_key() -> Result<EcdsaKeyPair> {
    Ok(EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING)?)
}

pub(crate) fn sign_jwt(key: &EcdsaKeyPair, claims: &Value) -> Result<String> {
    let input = format!("{}.{}", BASE64.encode(r#"{"alg":"ES256"}"#), BASE64.encode(claims.to_string()));
    Ok(format!("{input}.{}", BASE64.encode(key.sign(&SystemRandom::new(), input.as_bytes())?)))
}

impl MockState {
    fn respond(&mut self, recorded: RecordedRequest) -> (u16, Value) {
        self.requests.push(recorded.clone());
        let RecordedRequest { path, parameters, .. } = recorded;
        if let Some((challenge, tokens)) = parameters.get("code").and_then(|code| self.codes.remove(code)) {
            let actual_challenge =
                parameters.get("code_verifier").map(|verifier| BASE64.encode(digest(&SHA256, verifier.as_bytes())));
            return if actual_challenge == Some(challenge) {
                (200, tokens)
            } else {
                (400, json!({ "error": "invalid_grant" }))
            };
        }
        let keys = parameters.values().map(|value| format!("{path}?{value}")).chain([path.clone()]);
        keys.into_iter().find_map(|key| self.responses.get(&key).cloned()).unwrap_or((404, json!({})))
    }
}

async fn serve(request: Request<Incoming>, state: Arc<Mutex<MockState>>) -> Result<Response<Full<Bytes>>> {
    let (head, body) = request.into_parts();
    let body = body.collect().await?.to_bytes();
    let url =
        Url::parse(&format!("http://x/?{}&{}", head.uri.query().unwrap_or_default(), String::from_utf8_lossy(&body)))?;
    let authorization =
        head.headers.get("authorization").and_then(|value| value.to_str().ok()).unwrap_or_default().to_owned();
    let recorded = RecordedRequest {
        path: head.uri.path().to_owned(),
        authorization,
        parameters: url.query_pairs().into_owned().collect(),
    };
    let mut state = state.lock().unwrap_or_else(PoisonError::into_inner);
    anyhow::ensure!(!state.is_down, "the provider is down");
    if let Some(handler) = state.handlers.get(&recorded.path) {
        let (status, text) = handler(&recorded);
        return Ok(Response::builder().status(status).body(text.into())?);
    }
    let (status, body) = state.respond(recorded);
    Ok(Response::builder().status(status).body(body.to_string().into())?)
}

impl MockProvider {
    pub(crate) async fn start(fixture: &Fixture) -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let tls = fixture.ca.acceptor()?;
        let state = Arc::<Mutex<MockState>>::default();
        let origin = format!("https://{}", listener.local_addr()?);
        let certificate = fixture.ca.pem().to_owned();
        let mock = Self { origin, certificate, key: generate_key()?, state: Arc::clone(&state) };
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let tls = tls.clone();
                let state = Arc::clone(&state);
                tokio::spawn(async move {
                    let service = hyper::service::service_fn(|request| serve(request, Arc::clone(&state)));
                    let stream = TokioIo::new(tls.accept(stream).await?);
                    anyhow::Ok(hyper::server::conn::http1::Builder::new().serve_connection(stream, service).await?)
                });
            }
        });
        mock.publish_discovery("", &mock.origin);
        mock.publish_key();
        Ok(mock)
    }

    /// Starts a mock and registers it as the identity source `id`.
    pub(crate) async fn start_as_source(fixture: &Fixture, id: &str, preset: &str, settings: &Value) -> Result<Self> {
        let mock = Self::start(fixture).await?;
        fixture.create_source(id, preset, &merge(&mock.settings(), settings)).await?;
        Ok(mock)
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, MockState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn set_response(&self, path: &str, status: u16, body: Value) {
        self.state().responses.insert(path.to_owned(), (status, body));
    }

    /// Returns the requests received at `path`.
    pub(crate) fn requests_to(&self, path: &str) -> Vec<RecordedRequest> {
        self.state().requests.iter().filter(|recorded| recorded.path == path).cloned().collect()
    }

    /// Serves a discovery document under the given path prefix.
    pub(crate) fn publish_discovery(&self, prefix: &str, issuer: &str) {
        let url_for = |path: &str| format!("{}/{path}", self.origin);
        let document = json!({
            "issuer": issuer, "authorization_endpoint": url_for("authorize"), "token_endpoint": url_for("token"), "jwks_uri": url_for("keys"),
            "introspection_endpoint": url_for("introspect"),
        });
        self.set_response(&format!("{prefix}/.well-known/openid-configuration"), 200, document);
    }

    pub(crate) fn publish_key(&self) {
        let point = self.key.public_key().as_ref();
        let key =
            json!({ "kty": "EC", "crv": "P-256", "x": BASE64.encode(&point[1..33]), "y": BASE64.encode(&point[33..]) });
        self.set_response("/keys", 200, json!({ "keys": [key] }));
    }

    pub(crate) fn settings(&self) -> Value {
        json!({ "issuer": self.origin, "client_id": "woad", "client_secret": SECRET, "certificate": self.certificate })
    }

    /// Builds the ID token claims for a browser that was redirected here: the defaults, overridden by `claims`.
    pub(crate) fn build_claims(&self, redirect: &BrowserPage, claims: &Value) -> Result<Value> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs();
        let defaults = json!({ "iss": self.origin, "aud": "woad", "iat": now, "exp": now + 300, "nonce": redirect.parameter("nonce") });
        Ok(merge(&defaults, claims))
    }

    /// Issues a code for this ID token and returns the callback URL for the browser.
    pub(crate) fn callback_url_with_token(&self, redirect: &BrowserPage, id_token: &str) -> Result<String> {
        let state = redirect.parameter("state");
        let tokens = json!({ "id_token": id_token, "access_token": "opaque" });
        let code = format!("code-{}", redirect.parameter("code_challenge"));
        self.state().codes.insert(code.clone(), (redirect.parameter("code_challenge"), tokens));
        let callback =
            Url::parse(&redirect.parameter("redirect_uri")).with_context(|| format!("not sent here: {redirect:?}"))?;
        Ok(format!("{}?code={code}&state={state}", callback.path()))
    }

    /// Issues a code for a user with these claims and returns the callback URL for the browser.
    pub(crate) fn callback_url(&self, redirect: &BrowserPage, claims: &Value) -> Result<String> {
        self.callback_url_with_token(redirect, &sign_jwt(&self.key, &self.build_claims(redirect, claims)?)?)
    }

    /// Signs a user with these claims in through this provider, as part of a sign-in to the portal.
    pub(crate) async fn log_in(&self, fixture: &Fixture, id: &str, claims: &Value) -> Result<(Browser, BrowserPage)> {
        let mut browser = fixture.browser();
        let redirect = start_login(fixture, &mut browser, id).await?;
        let page = browser.open(&self.callback_url(&redirect, claims)?).await?;
        Ok((browser, page))
    }

    /// Signs a user with these claims in through this provider and returns the portal's tokens.
    pub(crate) async fn sign_in(&self, fixture: &Fixture, id: &str, claims: &Value) -> Result<woad_tests::TokenSet> {
        let (mut browser, page) = self.log_in(fixture, id, claims).await?;
        fixture.finish_sign_in(&mut browser, page).await
    }
}

/// Starts a sign-in to the portal and clicks the provider's button.
pub(crate) async fn start_login(fixture: &Fixture, browser: &mut Browser, id: &str) -> Result<BrowserPage> {
    let page = browser.open(&fixture.portal.authorization_url(SCOPE, &[])).await?;
    let start = format!("/login/with/{id}?");
    let href = page.response()?.body.split('"').find(|part| part.starts_with(&start)).context("no button")?.to_owned();
    browser.open(&href).await
}
