//! HTTP-level tests of a user's tokens and used clients.

use std::time::Duration;

use woad_identity::clients::client::{self, ClientPatch};
use woad_identity::{Caller, ClientId};

use crate::testing::{Browser, CALLBACK, Fixture, PageExt, TestResponse, vo};

const TOKENS: &str = "/account/tokens";
const OFFLINE: &str = "openid offline_access";

async fn allow_once(fixture: &Fixture, browser: &Browser<'_>, client: &str, scope: &str) -> TestResponse {
    let continuation = fixture.continuation(client, &[("scope", scope)]);
    browser.open_and_submit(&format!("/consent?continue={continuation}"), &[("remember", "none")]).await
}

#[tokio::test]
async fn only_its_user_revokes_a_single_token() {
    let fixture = Fixture::new();
    let grant_types = Some(vec!["authorization_code".to_owned(), "refresh_token".to_owned()]);
    fixture
        .create_client("web", ClientPatch { grant_types, scope: Some(OFFLINE.to_owned()), ..ClientPatch::default() });
    let (alice, bob) = (fixture.signed_in("alice").await, fixture.signed_in("bob").await);
    let older = fixture.redeem("web", CALLBACK, &allow_once(&fixture, &alice, "web", OFFLINE).await);
    fixture.advance_time(Duration::from_secs(1));
    let newer = fixture.redeem("web", CALLBACK, &allow_once(&fixture, &alice, "web", OFFLINE).await);
    let page = alice.get(TOKENS).await;
    assert!(page.contains_text("The <web>") && page.contains_text(OFFLINE) && !page.contains_text(&newer));
    let elements = page.elements();
    let id = elements.iter().find(|element| element.get("name") == Some("grant")).unwrap().get("value").unwrap();

    let denied = bob.open_and_submit(TOKENS, &[("grant", id), ("sure", id)]).await;
    let page = bob.get(denied.location()).await;
    assert!(page.contains_text("not one of your active tokens") && page.contains_text("No refresh tokens"));
    assert_eq!(alice.open_and_submit(TOKENS, &[("grant", "x")]).await.status, 400);
    let prompt = alice.open_and_submit(TOKENS, &[("grant", id)]).await;
    assert!(fixture.is_valid_refresh_token(&newer));
    let revoked = alice.submit_form(TOKENS, &prompt, &[]).await;
    assert!(alice.get(revoked.location()).await.contains_text("The token is revoked."));
    assert!(!fixture.is_valid_refresh_token(&newer) && fixture.is_valid_refresh_token(&older));
}

#[tokio::test]
async fn used_client_is_listed_without_consent_or_home_page() {
    let fixture = Fixture::new();
    let alice = fixture.signed_in("alice").await;
    let is_launchable = async || alice.get("/home").await.contains_text("href=\"https://rp.example/\"");
    assert!(!is_launchable().await);
    allow_once(&fixture, &alice, "rp", "openid").await;
    assert!(is_launchable().await);
    let page = alice.get("/account/applications").await;
    assert!(page.contains_text("Last sign-in:") && page.contains_text("No lasting access"));
    fixture.set_client_active("rp", false);
    assert!(!is_launchable().await);

    fixture.run_operation(|tx| client::delete(tx, &vo(), &ClientId::parse("rp").unwrap(), &Caller::system()));
    fixture.advance_time(Duration::from_secs(1));
    fixture.create_client("rp", ClientPatch::default());
    assert!(!is_launchable().await, "a new client does not inherit the use");
}
