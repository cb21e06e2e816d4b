//! Tests the federation pages.

use super::PATH;
use crate::testing::{ConsoleFixture, PageExt};

const IDP_PAGE: &str = "/federation?name=saml-idp";

#[tokio::test]
async fn gaps_link_to_their_settings_and_disappear_when_filled() {
    let fixture = ConsoleFixture::new();
    let browser = fixture.browser("ada");
    assert!(browser.get(PATH).await.contains_text("SAML identity provider"));
    let page = browser.get(IDP_PAGE).await;
    assert!(
        page.contains_text("md:Organization") && page.text.contains("href=\"/settings/federation\""),
        "{}",
        page.text
    );
    let saved = browser.open_and_submit("/settings/federation", &[("operator_url", "https://lab.example/")]).await;
    assert_eq!(saved.status, 303, "{}", saved.text);
    assert!(!browser.get(IDP_PAGE).await.contains_text("md:Organization"));
    assert_eq!(browser.get("/federation?name=saml-sp:none").await.status, 404);
}
