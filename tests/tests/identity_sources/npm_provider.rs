//! npm's `oidc-provider` as the identity source `uni`, with one user's browser sessions there and at Woad.

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Browser, BrowserPage, ExternalProgram, HttpsEndpoint, eventually, find_node_modules, free_address, unescape_html,
};

use crate::fixture::{Fixture, SCOPE, TIMEOUT, decode_claims, merge};

pub(crate) struct NpmProvider {
    pub(crate) fixture: Fixture,
    pub(crate) origin: String,
    /// The user's browser at Woad.
    pub(crate) browser: Browser,
    /// The user's browser at the provider.
    pub(crate) upstream: Browser,
    _process: (tokio::process::Child, TempDir),
}

/// Returns the target of a page's first link that starts with a text.
pub(crate) fn find_link(page: &BrowserPage, start: &str) -> Result<String> {
    let mut links = page.response()?.body.split("href=\"").filter_map(|rest| rest.split('"').next());
    links
        .find(|href| href.starts_with(start))
        .map(unescape_html)
        .with_context(|| format!("no link to {start}: {page:?}"))
}

impl NpmProvider {
    /// Starts the provider and a cluster with `config` added to its configuration. Returns `None` without Node.
    pub(crate) async fn start(settings: &Value, config: &str) -> Result<Option<Self>> {
        let Some(modules) = find_node_modules() else { return Ok(None) };
        let fixture = Fixture::with_outgoing(1, config).await?;
        let (dir, address) = (TempDir::new()?, free_address()?);
        fixture.ca.issue(&["127.0.0.1", woad_tests::HOST], dir.path())?;
        let program = ExternalProgram::node(&modules, "upstream_provider.mjs").arg(dir.path());
        let process = program.arg(address.port().to_string()).arg(&fixture.realm.issuer).spawn()?;
        let endpoint = HttpsEndpoint::new(address, fixture.ca.pem())?;
        eventually("the provider listens", TIMEOUT, async || endpoint.get("/control").await.ok()).await?;
        let origin = format!("https://{address}");
        let connection = json!({ "issuer": origin, "client_id": "woad", "client_secret": "secret of the upstream client", "certificate": fixture.ca.pem() });
        fixture.create_source("uni", "keycloak", &merge(&connection, settings)).await?;
        Ok(Some(Self {
            browser: fixture.browser(),
            upstream: Browser::for_node(&endpoint, &origin),
            fixture,
            origin,
            _process: (process, dir),
        }))
    }

    /// Changes the provider's behaviour, and returns its state.
    pub(crate) async fn control(&mut self, query: &str) -> Result<Value> {
        self.upstream.open(&format!("/control?{query}")).await?.response()?.json()
    }

    /// Follows redirects between Woad and the provider until there is a page, or a redirect to an application.
    pub(crate) async fn follow(&mut self, mut page: BrowserPage) -> Result<BrowserPage> {
        for _ in 0..8 {
            let url = page.redirect_url().unwrap_or_default();
            page = match (url.strip_prefix(&self.origin), url.strip_prefix(&self.fixture.realm.issuer)) {
                (Some(path), _) => self.upstream.open(path).await?,
                (_, Some(path)) => self.browser.open(path).await?,
                _ => return Ok(page),
            };
        }
        anyhow::bail!("the redirects do not end: {page:?}")
    }

    /// Opens a link on one of Woad's pages.
    pub(crate) async fn click(&mut self, page: &BrowserPage, start: &str) -> Result<BrowserPage> {
        let page = self.browser.open(&find_link(page, start)?).await?;
        self.follow(page).await
    }

    /// Sends the portal's authorization request with a hint at the provider, and stops at the redirect to it.
    pub(crate) async fn authorize(&mut self, parameters: &[(&str, &str)]) -> Result<BrowserPage> {
        let parameters = [parameters, &[("aarc_idp_hint", &self.origin)]].concat();
        self.browser.open(&self.fixture.portal.authorization_url(SCOPE, &parameters)).await
    }

    /// Completes the portal's request, and returns the claims of its ID token.
    pub(crate) async fn finish(&mut self, page: BrowserPage) -> Result<Value> {
        let page = self.follow(page).await?;
        decode_claims(&self.fixture.finish_sign_in(&mut self.browser, page).await?.id_token)
    }

    /// Signs in to the portal without a session at Woad, and returns the claims of the ID token.
    pub(crate) async fn sign_in(&mut self) -> Result<Value> {
        self.browser = self.fixture.browser();
        let page = self.authorize(&[("claims", r#"{"id_token":{"auth_time":null}}"#)]).await?;
        self.finish(page).await
    }
}
