//! A web application that users sign in to: the authorization code flow with PKCE, step by step.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};

use crate::admin::Admin;
use crate::answer::Answer;
use crate::browser::{Browser, Page};
use crate::endpoint::Endpoint;
use crate::person::Person;
use crate::realm::{Client, Realm};

/// A PKCE code verifier (RFC 7636, appendix B).
pub const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
/// The code challenge for [`VERIFIER`].
pub const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";
/// The scopes that a test application may request.
const SCOPE: &str = "openid profile email offline_access wlcg.groups";

/// The OAuth client type of an application.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A client with a secret. Its refresh tokens are rotated with a grace period.
    Confidential,
    /// A client without a secret. Its refresh tokens are rotated strictly.
    Public,
}

/// The tokens of a successful token response.
#[derive(Clone, Debug)]
pub struct Tokens {
    /// The access token.
    pub access: String,
    /// The refresh token, or an empty string if none was issued.
    pub refresh: String,
    /// The ID token, or an empty string if none was issued.
    pub id: String,
}

impl Tokens {
    /// Extracts the tokens from a `/token` response.
    ///
    /// # Errors
    /// When the response is an error.
    pub fn of(answer: Answer) -> Result<Self> {
        let body = answer.expect(200)?.json()?;
        let text = |name: &str| body.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        ensure!(body.get("access_token").is_some(), "no access_token");
        Ok(Self { access: text("access_token"), refresh: text("refresh_token"), id: text("id_token") })
    }
}

/// A web application that is registered as an OAuth client.
#[derive(Clone, Debug)]
pub struct Application {
    /// The client's credentials.
    pub client: Client,
    /// The registered redirect URI.
    pub redirect_uri: String,
    kind: Kind,
}

fn encoded(pairs: &[(&str, &str)]) -> String {
    reqwest::Url::parse_with_params("http://x/", pairs)
        .ok()
        .and_then(|url| url.query().map(str::to_owned))
        .unwrap_or_default()
}

impl Application {
    /// Builds the admin API request body that creates the application's client.
    #[must_use]
    pub fn body(id: &str, kind: Kind, redirect_uri: &str) -> Value {
        let method = if kind == Kind::Public { "none" } else { "client_secret_basic" };
        json!({"client_id": id, "client": {
            "client_name": format!("application {id}"),
            "grant_types": ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
            "response_types": ["code"],
            "redirect_uris": [redirect_uri],
            "token_endpoint_auth_method": method,
            "scope": SCOPE,
            "reuse_refresh_token": false,
        }})
    }

    /// Registers a new application.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn register(admin: &Admin, realm: &Realm, id: &str, kind: Kind) -> Result<Self> {
        let redirect_uri = format!("https://{id}.test/callback");
        let client = realm.client_of(admin, &Self::body(id, kind, &redirect_uri)).await?;
        Ok(Self::of(client, &redirect_uri, kind))
    }

    /// Creates an application for a client that is already registered.
    #[must_use]
    pub fn of(client: Client, redirect_uri: &str, kind: Kind) -> Self {
        Self { client, redirect_uri: redirect_uri.to_owned(), kind }
    }

    /// Builds the path and query of an authorization request. `further` adds or replaces parameters; an empty value
    /// removes one.
    #[must_use]
    pub fn authorize(&self, scope: &str, further: &[(&str, &str)]) -> String {
        let mut all = vec![
            ("response_type", "code"),
            ("client_id", self.client.id.as_str()),
            ("redirect_uri", self.redirect_uri.as_str()),
            ("scope", scope),
            ("state", "s t&ate"),
            ("nonce", "nonce"),
            ("code_challenge", CHALLENGE),
            ("code_challenge_method", "S256"),
        ];
        all.retain(|(name, _)| further.iter().all(|(other, _)| other != name));
        all.extend(further.iter().filter(|(_, value)| !value.is_empty()));
        format!("/authorize?{}", encoded(&all))
    }

    /// Pushes the authorization request (PAR) as a public client, and returns the URL for the browser to open.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn push(&self, at: &Endpoint, scope: &str, further: &[(&str, &str)]) -> Result<String> {
        let url = reqwest::Url::parse(&format!("http://x{}", self.authorize(scope, further)))?;
        let form: Vec<_> = url.query_pairs().collect();
        let answer = at.send(at.request(http::Method::POST, "/par").form(&form)).await?.expect(201)?.json()?;
        let uri = answer.get("request_uri").and_then(Value::as_str).context("no request_uri")?;
        Ok(format!("/authorize?{}", encoded(&[("client_id", &self.client.id), ("request_uri", uri)])))
    }

    /// Signs a user in and gives consent if prompted. Returns the resulting page, normally the redirect back to the
    /// application.
    ///
    /// # Errors
    /// When a step of the flow fails.
    pub async fn visit(&self, browser: &mut Browser, person: &Person, scope: &str) -> Result<Page> {
        let page = browser.open(&self.authorize(scope, &[])).await?;
        let page = browser.log_in(page, &person.user_name, &person.password).await?;
        browser.approve(page).await
    }

    /// Signs a user in and returns the authorization code.
    ///
    /// # Errors
    /// When the browser is not redirected back with a code.
    pub async fn code(&self, browser: &mut Browser, person: &Person, scope: &str) -> Result<String> {
        self.code_in(&self.visit(browser, person, scope).await?)
    }

    /// Extracts the authorization code from the redirect back to the application.
    ///
    /// # Errors
    /// When the redirect goes elsewhere, or has the wrong `state` or no code.
    pub fn code_in(&self, page: &Page) -> Result<String> {
        ensure!(page.left()?.starts_with(&self.redirect_uri), "sent to {}", page.left()?);
        ensure!(page.parameter("state") == "s t&ate", "another state: {}", page.left()?);
        Some(page.parameter("code")).filter(|code| !code.is_empty()).with_context(|| format!("no code: {page:?}"))
    }

    /// Posts to `/token` as this client.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn token(&self, at: &Endpoint, form: &[(&str, &str)]) -> Result<Answer> {
        match self.kind {
            Kind::Confidential => at.post("/token", &self.client, form).await,
            Kind::Public => at.post_form("/token", &[form, &[("client_id", &self.client.id)]].concat()).await,
        }
    }

    /// Builds the token request form that redeems an authorization code.
    #[must_use]
    pub fn redemption<'a>(&'a self, code: &'a str) -> [(&'a str, &'a str); 4] {
        [
            ("grant_type", "authorization_code"),
            ("code", code),
            ("redirect_uri", &self.redirect_uri),
            ("code_verifier", VERIFIER),
        ]
    }

    /// Redeems an authorization code.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn redeem(&self, at: &Endpoint, code: &str) -> Result<Answer> {
        self.token(at, &self.redemption(code)).await
    }

    /// Sends a refresh token request.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn refresh(&self, at: &Endpoint, token: &str) -> Result<Answer> {
        self.token(at, &[("grant_type", "refresh_token"), ("refresh_token", token)]).await
    }

    /// Signs a user in and redeems the code at the given node.
    ///
    /// # Errors
    /// When the flow does not result in tokens.
    pub async fn sign_in(&self, browser: &mut Browser, at: &Endpoint, person: &Person, scope: &str) -> Result<Tokens> {
        let code = self.code(browser, person, scope).await?;
        Tokens::of(self.redeem(at, &code).await?)
    }
}
