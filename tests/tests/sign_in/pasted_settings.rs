//! Copies an application's settings from the console, which generates them from the manual's guides.

use anyhow::{Context as _, Result};
use regex::Regex;
use serde_json::json;
use woad_tests::{Browser, Client, TestUser, unescape_html};

use crate::fixture::Fixture;

/// Returns the settings for this software on the client's Integration tab, with the secret filled in.
pub(crate) async fn copy_settings(fixture: &Fixture, client: &Client, software: &str) -> Result<String> {
    let (admin, realm) = (&fixture.cluster.nodes[1].admin, &fixture.realm);
    let user = TestUser::create(admin, realm, "integrator").await?;
    let role = json!({"role": "client-administrator", "user": user.id});
    admin.post(&format!("/v1/realms/{}/roles", realm.id), &role).await?.expect_status(200)?;
    let mut browser = Browser::new(&fixture.cluster.endpoints(), &realm.issuer);
    let login = browser.open("/login").await?;
    browser.log_in(login, &user.user_name, &user.password).await?;
    let page = browser.open(&format!("/applications/{}/integration", client.id)).await?;
    let html = &page.response()?.body;
    let pane = Regex::new(&format!("(?s)>{software}</label>.*?<pre[^>]*>(.*?)</pre>"))?;
    let found = pane.captures(html).with_context(|| format!("no settings for {software}: {html}"))?;
    let text = Regex::new("<[^>]*>")?.replace_all(&found[1], "");
    Ok(unescape_html(&text).replace("YOUR_CLIENT_SECRET", &client.secret))
}
