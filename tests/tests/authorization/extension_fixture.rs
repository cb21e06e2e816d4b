//! The fixture for sign-in rules and hooks: a realm with the application `wiki` and the user Mira.

use std::ops::Deref;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::Value;
use woad_tests::{
    Browser, BrowserPage, ClientType, HttpResponse, HttpsEndpoint, TestApplication, TestUser, TokenSet, WebhookServer,
    free_address,
};

use crate::fixture::Fixture;

pub(crate) const SCOPE: &str = "openid profile offline_access";

pub(crate) struct ExtensionFixture {
    pub(crate) base: Fixture,
    pub(crate) wiki: TestApplication,
    pub(crate) mira: TestUser,
}

impl Deref for ExtensionFixture {
    type Target = Fixture;

    fn deref(&self) -> &Fixture {
        &self.base
    }
}

pub(crate) fn has_session(browser: &Browser) -> bool {
    !browser.cookie("__Host-woad").is_empty()
}

/// Checks the status of a page, and that it contains a text.
pub(crate) fn expect_page(page: &BrowserPage, status: u16, text: &str) -> Result<()> {
    let response = page.response()?;
    anyhow::ensure!(response.status == status && response.body.contains(text), "no {status} with {text}: {page:?}");
    Ok(())
}

/// Returns the body of the last request that a hook has received.
pub(crate) fn last_request(hook: &WebhookServer) -> Result<Value> {
    let request = hook.requests().pop().context("the hook was not asked")?;
    Ok(serde_json::from_str(request.split_once("\r\n\r\n").context("no body")?.1)?)
}

impl ExtensionFixture {
    pub(crate) async fn new() -> Result<Self> {
        Self::from_base(Fixture::new(1).await?).await
    }

    pub(crate) async fn from_base(base: Fixture) -> Result<Self> {
        let wiki =
            TestApplication::register(&base.cluster.nodes[0].admin, &base.realm, "wiki", ClientType::Confidential)
                .await?;
        let mira = base.create_user("mira").await?;
        Ok(Self { base, wiki, mira })
    }

    pub(crate) fn endpoint(&self) -> &HttpsEndpoint {
        &self.cluster.nodes[self.admin_node].https
    }

    pub(crate) fn browser(&self) -> Browser {
        Browser::for_node(self.endpoint(), &self.realm.issuer)
    }

    /// Signs a user in to the wiki in a new browser, and returns the page at which that ends.
    pub(crate) async fn visit(&self, user: &TestUser) -> Result<(Browser, BrowserPage)> {
        let mut browser = self.browser();
        let page = browser.open(&self.wiki.authorization_url(SCOPE, &[])).await?;
        let page = browser.log_in(page, &user.user_name, &user.password).await?;
        let page = if page.consent_form().is_ok() { browser.approve_consent(page).await? } else { page };
        Ok((browser, page))
    }

    pub(crate) async fn sign_in(&self) -> Result<TokenSet> {
        self.wiki.sign_in(&mut self.browser(), self.endpoint(), &self.mira, SCOPE).await
    }

    pub(crate) async fn refresh(&self, tokens: &TokenSet) -> Result<HttpResponse> {
        self.wiki.refresh(self.endpoint(), &tokens.refresh_token).await
    }

    /// Starts a server that responds after `delay`, and saves it as a hook with these options of `hook set`.
    pub(crate) async fn start_hook(&self, name: &str, options: &str, delay: Duration) -> Result<WebhookServer> {
        let address = free_address()?;
        let server = WebhookServer::start(address, &self.external_ca, self.dir.path(), delay).await?;
        self.woadctl(&format!("hook set main {name} --endpoint https://{address}/ {options}"))?;
        Ok(server)
    }
}
