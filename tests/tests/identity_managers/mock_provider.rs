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
use woad_tests::{Browser, Page};

use crate::world::{SCOPE, World, with};

pub(crate) const SECRET: &str = "s3cret of the client";

/// A request that the mock received: its path, `Authorization` header and parameters.
#[derive(Clone, Debug)]
pub(crate) struct Asked {
    pub(crate) path: String,
    pub(crate) authorization: String,
    pub(crate) parameters: BTreeMap<String, String>,
}

#[derive(Default)]
pub(crate) struct State {
    /// Canned responses, keyed by path, or by path, `?` and the value of any one parameter.
    pub(crate) answers: BTreeMap<String, (u16, Value)>,
    /// The PKCE challenge and the tokens for each authorization code.
    codes: BTreeMap<String, (String, Value)>,
    pub(crate) asked: Vec<Asked>,
    pub(crate) is_down: bool,
}

pub(crate) struct MockProvider {
    /// The mock's origin, which is also its issuer unless a test overrides that.
    pub(crate) origin: String,
    certificate: String,
    pub(crate) key: EcdsaKeyPair,
    state: Arc<Mutex<State>>,
}

pub(crate) fn new_key() -> Result<EcdsaKeyPair> {
    Ok(EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING)?)
}

pub(crate) fn signed(key: &EcdsaKeyPair, claims: &Value) -> Result<String> {
    let input = format!("{}.{}", BASE64.encode(r#"{"alg":"ES256"}"#), BASE64.encode(claims.to_string()));
    Ok(format!("{input}.{}", BASE64.encode(key.sign(&SystemRandom::new(), input.as_bytes())?)))
}

impl State {
    fn answer(&mut self, asked: Asked) -> (u16, Value) {
        self.asked.push(asked.clone());
        let Asked { path, parameters, .. } = asked;
        if let Some((challenge, tokens)) = parameters.get("code").and_then(|code| self.codes.remove(code)) {
            let proved = parameters.get("code_verifier").map(|it| BASE64.encode(digest(&SHA256, it.as_bytes())));
            return if proved == Some(challenge) { (200, tokens) } else { (400, json!({ "error": "invalid_grant" })) };
        }
        let keys = parameters.values().map(|value| format!("{path}?{value}")).chain([path.clone()]);
        keys.into_iter().find_map(|key| self.answers.get(&key).cloned()).unwrap_or((404, json!({})))
    }
}

async fn serve(request: Request<Incoming>, state: Arc<Mutex<State>>) -> Result<Response<Full<Bytes>>> {
    let (head, body) = request.into_parts();
    let body = body.collect().await?.to_bytes();
    let url =
        Url::parse(&format!("http://x/?{}&{}", head.uri.query().unwrap_or_default(), String::from_utf8_lossy(&body)))?;
    let authorization =
        head.headers.get("authorization").and_then(|it| it.to_str().ok()).unwrap_or_default().to_owned();
    let asked =
        Asked { path: head.uri.path().to_owned(), authorization, parameters: url.query_pairs().into_owned().collect() };
    let mut state = state.lock().unwrap_or_else(PoisonError::into_inner);
    anyhow::ensure!(!state.is_down, "it is down");
    let (status, body) = state.answer(asked);
    Ok(Response::builder().status(status).body(body.to_string().into())?)
}

impl MockProvider {
    pub(crate) async fn start(world: &World) -> Result<Self> {
        let (listener, tls, state) =
            (TcpListener::bind("127.0.0.1:0").await?, world.authority.acceptor()?, Arc::<Mutex<State>>::default());
        let (origin, certificate) = (format!("https://{}", listener.local_addr()?), world.authority.pem().to_owned());
        let mock = Self { origin, certificate, key: new_key()?, state: Arc::clone(&state) };
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let (tls, state) = (tls.clone(), Arc::clone(&state));
                tokio::spawn(async move {
                    let service = hyper::service::service_fn(|request| serve(request, Arc::clone(&state)));
                    let stream = TokioIo::new(tls.accept(stream).await?);
                    anyhow::Ok(hyper::server::conn::http1::Builder::new().serve_connection(stream, service).await?)
                });
            }
        });
        mock.discover("", &mock.origin);
        mock.publish_key();
        Ok(mock)
    }

    /// Starts a mock and registers it as the identity source `id`.
    pub(crate) async fn connected(world: &World, id: &str, preset: &str, settings: &Value) -> Result<Self> {
        let mock = Self::start(world).await?;
        world.connect(id, preset, &with(&mock.settings(), settings)).await?;
        Ok(mock)
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn answer(&self, at: &str, status: u16, body: Value) {
        self.state().answers.insert(at.to_owned(), (status, body));
    }

    /// Returns the requests received at `path`.
    pub(crate) fn asked(&self, path: &str) -> Vec<Asked> {
        self.state().asked.iter().filter(|asked| asked.path == path).cloned().collect()
    }

    /// Serves a discovery document under the given path prefix.
    pub(crate) fn discover(&self, below: &str, issuer: &str) {
        let at = |path: &str| format!("{}/{path}", self.origin);
        let document = json!({
            "issuer": issuer, "authorization_endpoint": at("authorize"), "token_endpoint": at("token"), "jwks_uri": at("keys"),
            "introspection_endpoint": at("introspect"),
        });
        self.answer(&format!("{below}/.well-known/openid-configuration"), 200, document);
    }

    pub(crate) fn publish_key(&self) {
        let point = self.key.public_key().as_ref();
        let key =
            json!({ "kty": "EC", "crv": "P-256", "x": BASE64.encode(&point[1..33]), "y": BASE64.encode(&point[33..]) });
        self.answer("/keys", 200, json!({ "keys": [key] }));
    }

    pub(crate) fn settings(&self) -> Value {
        json!({ "issuer": self.origin, "client_id": "woad", "client_secret": SECRET, "certificate": self.certificate })
    }

    /// Builds the ID token claims for a browser that was redirected here: the defaults, overridden by `claims`.
    pub(crate) fn claims(&self, sent: &Page, claims: &Value) -> Result<Value> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs();
        let usual = json!({ "iss": self.origin, "aud": "woad", "iat": now, "exp": now + 300, "nonce": sent.parameter("nonce") });
        Ok(with(&usual, claims))
    }

    /// Issues a code for this ID token and returns the callback URL for the browser.
    pub(crate) fn back_with(&self, sent: &Page, id_token: &str) -> Result<String> {
        let (state, tokens) = (sent.parameter("state"), json!({ "id_token": id_token, "access_token": "opaque" }));
        let code = format!("code-{}", sent.parameter("code_challenge"));
        self.state().codes.insert(code.clone(), (sent.parameter("code_challenge"), tokens));
        let back = Url::parse(&sent.parameter("redirect_uri")).with_context(|| format!("not sent here: {sent:?}"))?;
        Ok(format!("{}?code={code}&state={state}", back.path()))
    }

    /// Issues a code for a user with these claims and returns the callback URL for the browser.
    pub(crate) fn back(&self, sent: &Page, claims: &Value) -> Result<String> {
        self.back_with(sent, &signed(&self.key, &self.claims(sent, claims)?)?)
    }

    /// Signs a user with these claims in through this provider, as part of a sign-in to the portal.
    pub(crate) async fn visit(&self, world: &World, id: &str, claims: &Value) -> Result<(Browser, Page)> {
        let mut browser = world.browser();
        let sent = depart(world, &mut browser, id).await?;
        let page = browser.open(&self.back(&sent, claims)?).await?;
        Ok((browser, page))
    }

    /// Signs a user with these claims in through this provider and returns the portal's tokens.
    pub(crate) async fn sign_in(&self, world: &World, id: &str, claims: &Value) -> Result<woad_tests::Tokens> {
        let (mut browser, page) = self.visit(world, id, claims).await?;
        world.tokens(&mut browser, page).await
    }
}

/// Starts a sign-in to the portal and clicks the provider's button.
pub(crate) async fn depart(world: &World, browser: &mut Browser, id: &str) -> Result<Page> {
    let page = browser.open(&world.portal.authorize(SCOPE, &[])).await?;
    let start = format!("/login/with/{id}?");
    let href = page.answer()?.body.split('"').find(|part| part.starts_with(&start)).context("no button")?.to_owned();
    browser.open(&href).await
}
