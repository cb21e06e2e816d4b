//! A client for a node's HTTPS listener.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use anyhow::{Context as _, Result};
use reqwest::{Certificate, Identity};

use crate::node::{HOST, OTHER_HOST, THIRD_HOST};
use crate::realm::Client;
use crate::response::HttpResponse;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(8);
/// The timeout of a request with a password. The password is hashed at a low priority, which takes seconds on a busy
/// machine. A sign-in may also wait up to 15 s in the queue before that.
pub(crate) const PASSWORD_TIMEOUT: Duration = Duration::from_secs(30);
/// The connect timeout. On loopback, a connection succeeds immediately or not at all.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// A client for a node's HTTPS listener, addressed by a realm's host name.
#[derive(Clone, Debug)]
pub struct HttpsEndpoint {
    base_url: String,
    client: reqwest::Client,
    password_timeout: Duration,
}

impl HttpsEndpoint {
    /// Creates a client that trusts only the given CA.
    ///
    /// # Errors
    /// When the certificate is unusable.
    pub fn new(address: SocketAddr, ca_pem: &str) -> Result<Self> {
        Ok(Self { password_timeout: PASSWORD_TIMEOUT, ..Self::with_timeout(address, ca_pem, REQUEST_TIMEOUT)? })
    }

    /// Creates a client with a custom request timeout.
    ///
    /// # Errors
    /// When the certificate is unusable.
    pub fn with_timeout(address: SocketAddr, ca_pem: &str, timeout: Duration) -> Result<Self> {
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let client = reqwest::Client::builder()
            .tls_certs_only([Certificate::from_pem(ca_pem.as_bytes())?])
            .resolve(HOST, address)
            .resolve(OTHER_HOST, address)
            .resolve(THIRD_HOST, address)
            .timeout(timeout)
            .connect_timeout(CONNECT_TIMEOUT.min(timeout))
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .build()?;
        Ok(Self { base_url: format!("https://{HOST}:{}", address.port()), client, password_timeout: timeout })
    }

    /// Creates a client for another server, whose certificate names its IP address.
    ///
    /// # Errors
    /// When the certificate is unusable.
    pub fn for_ip_address(address: SocketAddr, ca_pem: &str) -> Result<Self> {
        Ok(Self { base_url: format!("https://{address}"), ..Self::new(address, ca_pem)? })
    }

    /// Creates a client that connects from the given IP address, optionally with a client certificate and its key
    /// (PEM).
    ///
    /// # Errors
    /// When a certificate is unusable.
    pub fn with_source_ip(
        source_ip: IpAddr,
        address: SocketAddr,
        ca_pem: &str,
        identity: Option<&str>,
    ) -> Result<Self> {
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let mut client = reqwest::Client::builder()
            .tls_certs_only([Certificate::from_pem(ca_pem.as_bytes())?])
            .resolve(HOST, address)
            .local_address(source_ip)
            .timeout(REQUEST_TIMEOUT)
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none());
        if let Some(pem) = identity {
            client = client.identity(Identity::from_pem(pem.as_bytes())?);
        }
        Ok(Self {
            base_url: format!("https://{HOST}:{}", address.port()),
            client: client.build()?,
            password_timeout: PASSWORD_TIMEOUT,
        })
    }

    /// Creates a client that sends the host of `issuer` in the `Host` header, as a reverse proxy in front of the node
    /// would.
    ///
    /// # Errors
    /// When the certificate is unusable.
    pub fn behind_proxy(address: SocketAddr, ca_pem: &str, issuer: &str) -> Result<Self> {
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let host = issuer.trim_start_matches("https://").trim_end_matches('/');
        let client = reqwest::Client::builder()
            .tls_certs_only([Certificate::from_pem(ca_pem.as_bytes())?])
            .resolve(HOST, address)
            .timeout(REQUEST_TIMEOUT)
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            // HTTP/2 would take the host from the URL instead.
            .http1_only()
            .default_headers([(http::header::HOST, host.parse()?)].into_iter().collect())
            .build()?;
        Ok(Self { base_url: format!("https://{HOST}:{}", address.port()), client, password_timeout: PASSWORD_TIMEOUT })
    }

    /// Returns a client for the same listener under the second realm's host name.
    #[must_use]
    pub fn with_other_host(&self) -> Self {
        self.with_host(OTHER_HOST)
    }

    /// Returns a client for the same listener under one of the tests' host names.
    #[must_use]
    pub fn with_host(&self, host: &str) -> Self {
        Self { base_url: self.base_url.replace(HOST, host), ..self.clone() }
    }

    /// Returns the scheme, host and port.
    #[must_use]
    pub fn base_url(&self) -> &str {
        &self.base_url
    }

    /// Returns a request builder for a path.
    pub fn request(&self, method: http::Method, path: &str) -> reqwest::RequestBuilder {
        self.client.request(method, format!("{}{path}", self.base_url))
    }

    /// Applies the longer timeout to a request that contains a password.
    fn apply_password_timeout(&self, request: reqwest::RequestBuilder) -> Result<reqwest::RequestBuilder> {
        let (client, request) = request.build_split();
        let mut request = request?;
        let body = request.body().and_then(reqwest::Body::as_bytes).map(String::from_utf8_lossy);
        if body.is_some_and(|body| body.contains("password")) {
            request.timeout_mut().get_or_insert(self.password_timeout);
        }
        Ok(reqwest::RequestBuilder::from_parts(client, request))
    }

    /// Sends a request and reads the whole response.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn send(&self, request: reqwest::RequestBuilder) -> Result<HttpResponse> {
        let response = self.apply_password_timeout(request)?.send();
        let response = response.await?;
        let status = response.status().as_u16();
        let headers = response.headers().clone();
        let body = String::from_utf8_lossy(&response.bytes().await?).into_owned();
        Ok(HttpResponse { status, headers, body })
    }

    /// Sends a GET request.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn get(&self, path: &str) -> Result<HttpResponse> {
        self.send(self.request(http::Method::GET, path)).await
    }

    /// Posts a form with client authentication (`client_secret_basic`).
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn post_as_client(&self, path: &str, client: &Client, form: &[(&str, &str)]) -> Result<HttpResponse> {
        let request = self.request(http::Method::POST, path).basic_auth(&client.id, Some(&client.secret));
        self.send(request.form(form)).await
    }

    /// Posts a form without authentication.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn post_form(&self, path: &str, form: &[(&str, &str)]) -> Result<HttpResponse> {
        self.send(self.request(http::Method::POST, path).form(form)).await
    }

    /// Sends a GET request with a bearer token.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn get_with_bearer(&self, path: &str, token: &str) -> Result<HttpResponse> {
        self.send(self.request(http::Method::GET, path).bearer_auth(token)).await
    }

    /// Sends a client credentials token request.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn request_token(&self, client: &Client, scope: &str) -> Result<HttpResponse> {
        self.post_as_client("/token", client, &[("grant_type", "client_credentials"), ("scope", scope)]).await
    }

    /// Obtains an access token with the client credentials grant.
    ///
    /// # Errors
    /// When no token is issued.
    pub async fn obtain_token(&self, client: &Client) -> Result<String> {
        let response = self.request_token(client, "storage.read:/").await?.expect_status(200)?.json()?;
        let token = response.get("access_token").and_then(serde_json::Value::as_str);
        token.map(str::to_owned).context("no access_token")
    }

    /// Introspects a token.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn introspect(&self, client: &Client, token: &str) -> Result<HttpResponse> {
        self.post_as_client("/introspect", client, &[("token", token)]).await
    }

    /// Revokes a token.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn revoke(&self, client: &Client, token: &str) -> Result<HttpResponse> {
        self.post_as_client("/revoke", client, &[("token", token)]).await
    }
}
