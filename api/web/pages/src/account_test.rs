//! HTTP-level tests of the account page and one-time links.

use std::time::Duration;

use woad_identity::Caller;
use woad_identity::authentication::password;
use woad_identity::authentication::password_reset_link::LinkKind;
use woad_identity::authentication::session::SessionId;
use woad_identity::clients::client::ClientPatch;
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::{self, RealmPatch};

use crate::testing::{Browser, CALLBACK, Fixture, PASSWORD, PageExt, is_login_redirect, vo};

const NEW_PASSWORD: &str = "a new sentence of words";

#[tokio::test]
async fn session_can_be_terminated_from_another_session() {
    let fixture = Fixture::new();
    let first = fixture.signed_in("alice").await;
    let second = fixture.signed_in("alice").await;
    let stranger = fixture.signed_in("bob").await;
    let page = first.get("/account/security").await;
    assert!(page.contains_text("2 active sessions"));
    let elements = page.elements();
    let ids: Vec<&str> =
        elements.iter().filter(|e| e.get("name") == Some("session")).filter_map(|e| e.get("value")).collect();
    assert_eq!(ids.len(), 2);
    let foreign = stranger.get("/account").await.field_value("csrf");
    for id in &ids {
        let response = stranger.post("/account/sessions/end", &[("csrf", &foreign), ("session", id)]).await;
        assert_eq!(response.location(), "/account/security?done=session");
    }
    assert!(
        first.get("/account/security").await.contains_text("2 active sessions"),
        "another user cannot terminate these sessions"
    );
    let csrf = page.field_value("csrf");
    let session_id = |browser: &Browser<'_>| {
        let token = browser.jar.borrow()["__Host-woad"].clone();
        SessionId::from_hash(&TokenHash::from_presented(&token).unwrap()).to_string()
    };
    let other_id = session_id(&second);
    let own_id = session_id(&first);
    assert!(ids.contains(&other_id.as_str()) && ids.contains(&own_id.as_str()));
    let response = first.post("/account/sessions/end", &[("csrf", &csrf), ("session", &other_id)]).await;
    assert!(first.get(response.location()).await.contains_text("The session is signed out."));
    assert!(is_login_redirect(&second.get("/account").await));
    let response = first.post("/account/sessions/end", &[("csrf", &csrf), ("session", &own_id)]).await;
    assert_eq!(response.location(), "/login?done=logout");
    assert!(is_login_redirect(&first.get("/account").await));
    assert_eq!(stranger.get("/account").await.status, 200);
}

#[tokio::test]
async fn all_sessions_can_be_terminated_at_once() {
    let fixture = Fixture::new();
    let first = fixture.signed_in("alice").await;
    let second = fixture.signed_in("alice").await;
    let csrf = first.get("/account").await.field_value("csrf");
    let response = first.post("/account/sessions/end-all", &[("csrf", &csrf)]).await;
    assert_eq!(response.location(), "/login?done=logout");
    assert!(is_login_redirect(&second.get("/account").await));
}

#[tokio::test]
async fn every_account_form_requires_its_csrf_token() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let foreign = fixture.signed_in("bob").await.get("/account").await.field_value("csrf");
    for path in ["/account/sessions/end", "/account/sessions/end-all", "/account/approvals/remove", "/account/password"]
    {
        for csrf in ["", "x", &foreign] {
            assert_eq!(browser.post(path, &[("csrf", csrf)]).await.status, 403, "{path} {csrf}");
        }
    }
    assert_eq!(browser.get("/account").await.status, 200);
}

#[tokio::test]
async fn password_change_terminates_all_sessions() {
    let fixture = Fixture::new();
    let first = fixture.signed_in("alice").await;
    let second = fixture.signed_in("alice").await;
    let csrf = first.get("/account").await.field_value("csrf");
    let password_fields =
        |current, new, again| vec![("csrf", csrf.as_str()), ("current", current), ("password", new), ("again", again)];
    for (fields, status, text) in [
        (password_fields("", NEW_PASSWORD, NEW_PASSWORD), 400, "Enter your current password."),
        (password_fields(PASSWORD, "", ""), 400, "Enter a new password."),
        (password_fields(PASSWORD, NEW_PASSWORD, "another sentence"), 400, "The new passwords do not match."),
        (password_fields(PASSWORD, "short", "short"), 400, "it needs at least 8 characters."),
        (password_fields(PASSWORD, "password123", "password123"), 400, "password is too common"),
        (password_fields(PASSWORD, "alice123456", "alice123456"), 400, "too close to your username"),
        (password_fields("wrong horse battery", NEW_PASSWORD, NEW_PASSWORD), 403, "The current password is incorrect."),
    ] {
        let response = first.post("/account/password", &fields).await;
        assert_eq!(response.status, status, "{text}");
        assert!(response.contains_text(text), "{text}: {}", response.text);
        assert!(
            !response.text.contains(NEW_PASSWORD) && !response.text.contains(PASSWORD),
            "the response must not echo a password"
        );
    }
    let response = first.post("/account/password", &password_fields(PASSWORD, NEW_PASSWORD, NEW_PASSWORD)).await;
    assert_eq!((response.status, response.location()), (303, "/login?done=password&login_hint=alice"));
    assert!(is_login_redirect(&second.get("/account").await));
    assert_eq!(first.sign_in("/login?done=password", "alice", PASSWORD).await.status, 403);
    assert_eq!(first.sign_in("/login", "alice", NEW_PASSWORD).await.status, 303);
}

#[tokio::test]
async fn current_password_guesses_are_throttled() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    let csrf = browser.get("/account").await.field_value("csrf");
    let guess =
        [("csrf", csrf.as_str()), ("current", "wrong horse"), ("password", NEW_PASSWORD), ("again", NEW_PASSWORD)];
    for _ in 0..6 {
        assert_eq!(browser.post("/account/password", &guess).await.status, 403);
    }
    let response = browser.post("/account/password", &guess).await;
    assert_eq!(response.status, 429);
    assert!(response.headers.contains_key("retry-after"));
}

#[tokio::test]
async fn overlong_password_is_rejected_before_hashing() {
    let fixture = Fixture::new();
    let path = fixture.create_link(1, LinkKind::SetPassword);
    let long = "x".repeat(password::MAX_PASSWORD_BYTES + 1);
    let response = fixture.browser().open_and_submit(&path, &[("password", &long), ("again", &long)]).await;
    assert_eq!(response.status, 400);
    assert!(response.contains_text("The password is too long."));
}

#[tokio::test]
async fn link_sets_password_once_and_opening_it_does_not_consume_it() {
    let fixture = Fixture::new();
    let session = fixture.signed_in("alice").await;
    let path = fixture.create_link(1, LinkKind::FirstAdministrator);
    let browser = fixture.browser();
    for _ in 0..3 {
        let page = browser.get(&path).await;
        assert!(page.contains_text("Welcome, administrator") && page.contains_text("alice"));
    }
    assert_eq!(browser.post(&path, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)]).await.status, 403);
    let response = browser.open_and_submit(&path, &[("password", NEW_PASSWORD), ("again", "x")]).await;
    assert_eq!(response.status, 400);
    let response = browser.open_and_submit(&path, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)]).await;
    assert_eq!((response.status, response.location()), (303, "/home"));
    assert_eq!(browser.get("/account").await.status, 200);
    assert!(is_login_redirect(&session.get("/account").await), "existing sessions are terminated");
    for response in
        [browser.get(&path).await, browser.post(&path, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)]).await]
    {
        assert_eq!(response.status, 410);
        assert!(response.contains_text("This link is no longer valid"));
    }
    assert_eq!(fixture.browser().sign_in("/login", "alice", NEW_PASSWORD).await.status, 303);
}

#[tokio::test]
async fn links_expire_and_unknown_links_look_expired() {
    let fixture = Fixture::new();
    let path = fixture.create_link(2, LinkKind::SetPassword);
    let browser = fixture.browser();
    assert!(browser.get(&path).await.contains_text("Set your password"));
    fixture.advance_time(Duration::from_secs(600));
    let ended = browser.get(&path).await;
    let unknown = browser.get(&format!("/link/{}", "a".repeat(43))).await;
    for response in [&ended, &unknown, &browser.get("/link/x").await] {
        assert_eq!(response.status, 410);
    }
}

#[tokio::test]
async fn realm_logo_appears_on_every_page() {
    let fixture = Fixture::new();
    let browser = fixture.browser();
    assert_eq!(browser.get("/ui/logo").await.status, 404);
    let mut png = b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\0\x01\0\0\0\x01".to_vec();
    png.extend(b"\0\0\0\0IEND");
    let patch = RealmPatch { logo: Some(png.clone()), ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    let page = browser.get("/login").await;
    let elements = page.elements();
    let image = elements.iter().find(|element| element.name == "img").unwrap();
    assert_eq!(image.get("alt"), Some("Logo of The <Virtual> Organisation"));
    let logo = browser.get(image.get("src").unwrap()).await;
    assert_eq!((logo.status, logo.headers["content-type"].to_str().unwrap()), (200, "image/png"));
    assert_eq!(logo.headers["cache-control"], "public, max-age=31536000, immutable");
}

/// Refresh tokens last for weeks even if the consent is not remembered, either because the user chose so or because
/// anyone can impersonate the client (a public client on loopback).
#[tokio::test]
async fn access_without_remembered_consent_is_also_revoked() {
    let native = "http://127.0.0.1:4711/cb";
    for (client, redirect_uri, method) in [("web", CALLBACK, "client_secret_basic"), ("native", native, "none")] {
        let fixture = Fixture::new();
        let fields = ClientPatch {
            grant_types: Some(vec!["authorization_code".to_owned(), "refresh_token".to_owned()]),
            redirect_uris: Some(vec![redirect_uri.to_owned()]),
            token_endpoint_auth_method: Some(method.to_owned()),
            scope: Some("openid offline_access storage.read:/data".to_owned()),
            ..ClientPatch::default()
        };
        fixture.create_client(client, fields);
        let browser = fixture.signed_in("alice").await;
        let stranger = fixture.signed_in("bob").await;
        let scope = "openid offline_access storage.read:/data";
        let text = fixture.continuation(client, &[("redirect_uri", redirect_uri), ("scope", scope)]);
        let response = browser.open_and_submit(&format!("/consent?continue={text}"), &[("remember", "none")]).await;
        let token = fixture.redeem(client, redirect_uri, &response);
        assert!(fixture.is_valid_refresh_token(&token));

        let revoke_form = |csrf| [("csrf", csrf), ("client", client.to_owned())];
        let foreign = revoke_form(stranger.get("/account").await.field_value("csrf"));
        let fields: Vec<(&str, &str)> = foreign.iter().map(|(name, value)| (*name, value.as_str())).collect();
        stranger.post("/account/approvals/remove", &fields).await;
        assert!(fixture.is_valid_refresh_token(&token), "a user cannot revoke another user's token");
        let own_form = revoke_form(browser.get("/account").await.field_value("csrf"));
        let fields: Vec<(&str, &str)> = own_form.iter().map(|(name, value)| (*name, value.as_str())).collect();
        let removal_response = browser.post("/account/approvals/remove", &fields).await;
        assert_eq!(removal_response.location(), "/account?done=approval");
        assert!(!fixture.is_valid_refresh_token(&token));
    }
}

#[tokio::test]
async fn signing_out_everywhere_revokes_client_tokens() {
    let fixture = Fixture::new();
    let fields = ClientPatch {
        grant_types: Some(vec!["authorization_code".to_owned(), "refresh_token".to_owned()]),
        scope: Some("openid offline_access".to_owned()),
        ..ClientPatch::default()
    };
    fixture.create_client("web", fields);
    let browser = fixture.signed_in("alice").await;
    let text = fixture.continuation("web", &[("scope", "openid offline_access")]);
    let response = browser.open_and_submit(&format!("/consent?continue={text}"), &[("remember", "none")]).await;
    let token = fixture.redeem("web", CALLBACK, &response);
    let csrf = browser.get("/account").await.field_value("csrf");
    browser.post("/account/sessions/end-all", &[("csrf", &csrf)]).await;
    assert!(!fixture.is_valid_refresh_token(&token));
}

#[tokio::test]
async fn user_can_download_their_data() {
    let fixture = Fixture::new();
    let alice = fixture.signed_in("alice").await;
    assert!(alice.get("/account").await.text.contains("href=\"/account/data\""));
    let response = alice.get("/account/data").await;
    assert_eq!(response.status, 200);
    assert_eq!(response.headers["content-type"], "application/json");
    assert_eq!(response.headers["content-disposition"], "attachment; filename=\"account.json\"");
    let export: serde_json::Value = serde_json::from_str(&response.text).unwrap();
    assert_eq!(export["person"]["user_name"], "alice");
    assert_eq!(export["history"]["complete"], true);
    assert!(!response.text.contains("bob"), "{}", response.text);
    assert_eq!(fixture.browser().get("/account/data").await.location(), "/login");
}
