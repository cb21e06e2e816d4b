//! HTTP-level tests of signing in with a temporary password, which someone else chose.

use std::future::ready;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use prometheus::Registry;
use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Freshness, Store, StoreError, StoreRequest, StoreResponse};
use woad_http::{Metrics, Services};
use woad_identity::authentication::password;
use woad_identity::authentication::password_reset_link::LinkKind;
use woad_identity::{Caller, UserId};

use crate::testing::{Browser, Fixture, PASSWORD, PageExt, is_login_redirect, password_hash, vo};

const PAGE: &str = "/login/password";
const SIGN_IN_COOKIE: &str = "__Host-woad-sign-in";
const NEW_PASSWORD: &str = "nine slow herons";

/// Returns a fixture in which Alice has a temporary password.
fn fixture_with_temporary_password() -> Fixture {
    let fixture = Fixture::new();
    fixture.run_operation(|tx| password::set_temporary(tx, &vo(), UserId([1; 16]), password_hash(), &Caller::system()));
    fixture
}

async fn choose_password(browser: &Browser<'_>, new: &str) -> crate::testing::TestResponse {
    browser.open_and_submit(PAGE, &[("password", new), ("again", new)]).await
}

#[tokio::test]
async fn user_replaces_temporary_password_and_continues_to_client() {
    let fixture = fixture_with_temporary_password();
    let browser = fixture.browser();
    let request = fixture.continuation("rp", &[("prompt", "login")]);
    let response = browser.sign_in(&format!("/login?continue={request}"), "alice", PASSWORD).await;
    assert_eq!((response.status, response.location()), (303, PAGE));
    assert!(response.cookie("__Host-woad").is_none() && response.cookie(SIGN_IN_COOKIE).is_some());
    assert!(is_login_redirect(&browser.get("/account").await), "the user is not signed in yet");
    let page = browser.get(PAGE).await;
    assert!(page.contains_text("Choose your own password") && page.contains_text("alice"), "{}", page.text);
    let policy = page.headers["content-security-policy"].to_str().unwrap();
    assert!(!policy.contains("form-action") && policy.contains("default-src 'none'"), "{policy}");

    for (new, reason) in [(PASSWORD, "Choose a password that differs from the temporary one."), ("short", "too short")]
    {
        let response = choose_password(&browser, new).await;
        assert_eq!(response.status, 400, "{new}");
        assert!(response.contains_text(reason), "{new}: {}", response.text);
    }
    let before = browser.jar.borrow()[SIGN_IN_COOKIE].clone();
    let response = choose_password(&browser, NEW_PASSWORD).await;
    assert_eq!((response.status, response.location()), (303, format!("/authorize?continue={request}").as_str()));
    assert!(response.cookie(SIGN_IN_COOKIE).unwrap().contains("Max-Age=0"));
    assert!(browser.get("/account").await.contains_text("alice"));

    let new_browser = fixture.browser();
    new_browser.jar.borrow_mut().insert(SIGN_IN_COOKIE.to_owned(), before);
    assert_eq!(new_browser.get(PAGE).await.location(), "/login", "a completed step cannot be repeated");
    assert_eq!(new_browser.sign_in("/login", "alice", PASSWORD).await.status, 403, "the temporary password is invalid");
    assert_eq!(new_browser.sign_in("/login", "alice", NEW_PASSWORD).await.location(), "/home");
    let text = prometheus::TextEncoder::new().encode_to_string(&fixture.registry.gather()).unwrap();
    for (outcome, count) in [("incomplete", 1), ("signed_in", 2)] {
        assert!(text.contains(&format!("woad_sign_ins_total{{outcome=\"{outcome}\"}} {count}")), "{text}");
    }
}

#[tokio::test]
async fn choosing_a_password_requires_pending_sign_in_and_csrf_token() {
    let fixture = fixture_with_temporary_password();
    assert_eq!(fixture.browser().get(PAGE).await.location(), "/login");
    let stranger = fixture.browser();
    let csrf = stranger.get("/login").await.field_value("csrf");
    for token in ["", "x", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"] {
        stranger.jar.borrow_mut().insert(SIGN_IN_COOKIE.to_owned(), token.to_owned());
        let response =
            stranger.post(PAGE, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD), ("csrf", &csrf)]).await;
        assert_eq!(response.status, 400, "{token}");
    }
    let browser = fixture.browser();
    browser.sign_in("/login", "alice", PASSWORD).await;
    let response = browser.post(PAGE, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD), ("csrf", &csrf)]).await;
    assert_eq!(response.status, 403, "another browser's CSRF token is rejected");
    let page = browser.get(PAGE).await;
    fixture.advance_time(Duration::from_secs(600));
    let response = browser.submit_form(PAGE, &page, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)]).await;
    assert_eq!(response.status, 400, "the step has expired");
    assert_eq!(browser.sign_in("/login", "alice", PASSWORD).await.location(), PAGE);
}

/// A password entered for one user must never become the password of another user who has since signed in with the same
/// browser.
#[tokio::test]
async fn form_for_one_user_cannot_set_another_users_password() {
    let fixture = fixture_with_temporary_password();
    fixture.run_operation(|tx| password::set_temporary(tx, &vo(), UserId([2; 16]), password_hash(), &Caller::system()));
    let browser = fixture.browser();
    browser.sign_in("/login", "alice", PASSWORD).await;
    let for_alice = browser.get(PAGE).await;
    browser.sign_in("/login", "bob", PASSWORD).await;
    let response = browser.submit_form(PAGE, &for_alice, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)]).await;
    assert_eq!(response.status, 403);
    assert!(response.contains_text("This form has expired") && response.contains_text("bob"), "{}", response.text);
    let response = browser.submit_form(PAGE, &response, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)]).await;
    assert_eq!(response.location(), "/home");
    assert_eq!(fixture.browser().sign_in("/login", "alice", PASSWORD).await.location(), PAGE, "alice is unchanged");
}

#[tokio::test]
async fn one_time_link_cannot_keep_the_temporary_password() {
    let fixture = fixture_with_temporary_password();
    let link = fixture.create_link(1, LinkKind::SetPassword);
    let browser = fixture.browser();
    let response = browser.open_and_submit(&link, &[("password", PASSWORD), ("again", PASSWORD)]).await;
    assert_eq!(response.status, 400);
    assert!(response.contains_text("Choose a password that differs from the temporary one."), "{}", response.text);
    let response = browser.submit_form(&link, &response, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)]).await;
    assert_eq!(response.status, 303, "{}", response.text);
}

/// A store that fails one transaction, as when the leader is lost and a new one is elected a moment later.
struct LeaderLossBackend {
    memory: Arc<MemoryStore>,
    /// The number of transactions that succeed before the failing one.
    remaining_successes: AtomicU32,
}

impl Backend for LeaderLossBackend {
    fn transact<'a>(
        &'a self,
        cx: &'a StoreRequest,
        f: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        if self.remaining_successes.fetch_sub(1, Ordering::Relaxed) == 0 {
            return Box::pin(ready(Err(StoreError::Unavailable { retry_after: Duration::from_secs(1) })));
        }
        self.memory.transact(cx, f)
    }

    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        freshness: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        self.memory.view(cx, freshness, f)
    }
}

#[tokio::test]
async fn if_session_creation_fails_user_signs_in_with_new_password_and_continues() {
    let mut fixture = fixture_with_temporary_password();
    let request = fixture.continuation("rp", &[]);
    // Three transactions precede the session's: the attempt, the pending sign-in and the new password.
    let store = Store::new(Arc::new(LeaderLossBackend {
        memory: fixture.memory_store.clone(),
        remaining_successes: AtomicU32::new(3),
    }));
    let services = Services::new(store, Metrics::register(&Registry::new()).unwrap());
    fixture.router = crate::router(services.with_page_renderer(Arc::new(woad_ui::error::DefaultPageRenderer)));
    let browser = fixture.browser();
    browser.sign_in(&format!("/login?continue={request}"), "alice", PASSWORD).await;
    let response = choose_password(&browser, NEW_PASSWORD).await;
    assert_eq!(response.status, 303, "{}", response.text);
    let login = browser.get(response.location()).await;
    assert!(login.contains_text("Your password is set. You can sign in with it now."), "{}", login.text);
    let response = browser.submit_form("/login", &login, &[("username", "alice"), ("password", NEW_PASSWORD)]).await;
    assert_eq!(response.location(), format!("/authorize?continue={request}"));
}
