//! A web application that users sign in to: the authorization code flow with PKCE, step by step.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};

use crate::admin_client::AdminClient;
use crate::browser::{Browser, BrowserPage};
use crate::endpoint::HttpsEndpoint;
use crate::realm::{Client, Realm};
use crate::response::HttpResponse;
use crate::user::TestUser;

/// A PKCE code verifier (RFC 7636, appendix B).
pub const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
/// The code challenge for [`VERIFIER`].
pub const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";
/// The scopes that a test application may request.
const SCOPE: &str = "openid profile email offline_access wlcg.groups";

/// The OAuth client type of an application.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientType {
    /// A client with a secret. Its refresh tokens are rotated with a grace period.
    Confidential,
    /// A client without a secret. Its refresh tokens are rotated strictly.
    Public,
}

/// The tokens of a successful token response.
#[derive(Clone, Debug)]
pub struct TokenSet {
    /// The access token, which every successful response has.
    pub access_token: String,
    /// The refresh token, or an empty string if none was issued.
    pub refresh_token: String,
    /// The ID token, or an empty string if none was issued.
    pub id_token: String,
}

impl TokenSet {
    /// Extracts the tokens from a `/token` response.
    ///
    /// # Errors
    /// When the response is an error.
    pub fn from_response(response: HttpResponse) -> Result<Self> {
        let body = response.expect_status(200)?.json()?;
        let string_field = |name: &str| body.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        ensure!(body.get("access_token").is_some(), "no access_token");
        Ok(Self {
            access_token: string_field("access_token"),
            refresh_token: string_field("refresh_token"),
            id_token: string_field("id_token"),
        })
    }
}

/// A web application that is registered as an OAuth client.
#[derive(Clone, Debug)]
pub struct TestApplication {
    /// The client's credentials.
    pub client: Client,
    /// The registered redirect URI.
    pub redirect_uri: String,
    client_type: ClientType,
}

fn encode_query(pairs: &[(&str, &str)]) -> String {
    reqwest::Url::parse_with_params("http://x/", pairs)
        .ok()
        .and_then(|url| url.query().map(str::to_owned))
        .unwrap_or_default()
}

impl TestApplication {
    /// Builds the admin API request body that creates the application's client.
    #[must_use]
    pub fn registration_body(id: &str, client_type: ClientType, redirect_uri: &str) -> Value {
        let method = if client_type == ClientType::Public { "none" } else { "client_secret_basic" };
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
    pub async fn register(admin: &AdminClient, realm: &Realm, id: &str, client_type: ClientType) -> Result<Self> {
        let redirect_uri = format!("https://{id}.test/callback");
        let client = realm.create_client_from(admin, &Self::registration_body(id, client_type, &redirect_uri)).await?;
        Ok(Self::from_client(client, &redirect_uri, client_type))
    }

    /// Creates an application for a client that is already registered.
    #[must_use]
    pub fn from_client(client: Client, redirect_uri: &str, client_type: ClientType) -> Self {
        Self { client, redirect_uri: redirect_uri.to_owned(), client_type }
    }

    /// Builds the path and query of an authorization request. `overrides` adds or replaces parameters; an empty value
    /// removes one.
    #[must_use]
    pub fn authorization_url(&self, scope: &str, overrides: &[(&str, &str)]) -> String {
        let mut parameters = vec![
            ("response_type", "code"),
            ("client_id", self.client.id.as_str()),
            ("redirect_uri", self.redirect_uri.as_str()),
            ("scope", scope),
            ("state", "s t&ate"),
            ("nonce", "nonce"),
            ("code_challenge", CHALLENGE),
            ("code_challenge_method", "S256"),
        ];
        parameters.retain(|(name, _)| overrides.iter().all(|(other, _)| other != name));
        parameters.extend(overrides.iter().filter(|(_, value)| !value.is_empty()));
        format!("/authorize?{}", encode_query(&parameters))
    }

    /// Pushes the authorization request (PAR) as a public client, and returns the URL for the browser to open.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn push_authorization_request(
        &self,
        endpoint: &HttpsEndpoint,
        scope: &str,
        overrides: &[(&str, &str)],
    ) -> Result<String> {
        let url = reqwest::Url::parse(&format!("http://x{}", self.authorization_url(scope, overrides)))?;
        let form: Vec<_> = url.query_pairs().collect();
        let response = endpoint
            .send(endpoint.request(http::Method::POST, "/par").form(&form))
            .await?
            .expect_status(201)?
            .json()?;
        let uri = response.get("request_uri").and_then(Value::as_str).context("no request_uri")?;
        Ok(format!("/authorize?{}", encode_query(&[("client_id", &self.client.id), ("request_uri", uri)])))
    }

    /// Signs a user in and gives consent if prompted. Returns the resulting page, normally the redirect back to the
    /// application.
    ///
    /// # Errors
    /// When a step of the flow fails.
    pub async fn run_authorization_flow(
        &self,
        browser: &mut Browser,
        user: &TestUser,
        scope: &str,
    ) -> Result<BrowserPage> {
        let page = browser.open(&self.authorization_url(scope, &[])).await?;
        let page = browser.log_in(page, &user.user_name, &user.password).await?;
        browser.approve_consent(page).await
    }

    /// Signs a user in and returns the authorization code.
    ///
    /// # Errors
    /// When the browser is not redirected back with a code.
    pub async fn obtain_code(&self, browser: &mut Browser, user: &TestUser, scope: &str) -> Result<String> {
        self.extract_code(&self.run_authorization_flow(browser, user, scope).await?)
    }

    /// Extracts the authorization code from the redirect back to the application.
    ///
    /// # Errors
    /// When the redirect goes elsewhere, or has the wrong `state` or no code.
    pub fn extract_code(&self, page: &BrowserPage) -> Result<String> {
        ensure!(
            page.redirect_url()?.starts_with(&self.redirect_uri),
            "unexpected redirect to {}",
            page.redirect_url()?
        );
        ensure!(page.parameter("state") == "s t&ate", "the state differs: {}", page.redirect_url()?);
        Some(page.parameter("code")).filter(|code| !code.is_empty()).with_context(|| format!("no code: {page:?}"))
    }

    /// Posts to `/token` as this client.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn request_token(&self, endpoint: &HttpsEndpoint, form: &[(&str, &str)]) -> Result<HttpResponse> {
        match self.client_type {
            ClientType::Confidential => endpoint.post_as_client("/token", &self.client, form).await,
            ClientType::Public => {
                endpoint.post_form("/token", &[form, &[("client_id", &self.client.id)]].concat()).await
            }
        }
    }

    /// Builds the token request form that redeems an authorization code.
    #[must_use]
    pub fn code_grant_form<'a>(&'a self, code: &'a str) -> [(&'a str, &'a str); 4] {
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
    pub async fn redeem_code(&self, endpoint: &HttpsEndpoint, code: &str) -> Result<HttpResponse> {
        self.request_token(endpoint, &self.code_grant_form(code)).await
    }

    /// Sends a refresh token request.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn refresh(&self, endpoint: &HttpsEndpoint, token: &str) -> Result<HttpResponse> {
        self.request_token(endpoint, &[("grant_type", "refresh_token"), ("refresh_token", token)]).await
    }

    /// Signs a user in and redeems the code at the given node.
    ///
    /// # Errors
    /// When the flow does not result in tokens.
    pub async fn sign_in(
        &self,
        browser: &mut Browser,
        endpoint: &HttpsEndpoint,
        user: &TestUser,
        scope: &str,
    ) -> Result<TokenSet> {
        let code = self.obtain_code(browser, user, scope).await?;
        TokenSet::from_response(self.redeem_code(endpoint, &code).await?)
    }
}
