//! HTTP-level tests of signing in with a temporary password, which someone else chose.

use std::future::ready;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use prometheus::Registry;
use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Done, Freshness, Request, Store, StoreError};
use woad_http::{Metrics, Services};
use woad_identity::link::LinkKind;
use woad_identity::{Caller, UserId, password};

use crate::testing::{Browser, PASSWORD, Page, World, asks_to_sign_in, hash, vo};

const PAGE: &str = "/login/password";
const PENDING: &str = "__Host-woad-sign-in";
const OWN: &str = "nine slow herons";

/// Returns a fixture in which Alice has a temporary password.
fn world() -> World {
    let world = World::new();
    world.decided(|tx| password::set_temporary(tx, &vo(), UserId([1; 16]), hash(), &Caller::system()));
    world
}

async fn choose(browser: &Browser<'_>, new: &str) -> crate::testing::Answer {
    browser.fill(PAGE, &[("password", new), ("again", new)]).await
}

#[tokio::test]
async fn somebody_replaces_a_temporary_password_and_goes_on_to_the_application() {
    let world = world();
    let browser = world.browser();
    let request = world.continuation("rp", &[("prompt", "login")]);
    let answer = browser.sign_in(&format!("/login?continue={request}"), "alice", PASSWORD).await;
    assert_eq!((answer.status, answer.location()), (303, PAGE));
    assert!(answer.cookie("__Host-woad").is_none() && answer.cookie(PENDING).is_some());
    assert!(asks_to_sign_in(&browser.get("/account").await), "she is not signed in");
    let page = browser.get(PAGE).await;
    assert!(page.says("Choose your own password") && page.says("alice"), "{}", page.text);
    let policy = page.headers["content-security-policy"].to_str().unwrap();
    assert!(!policy.contains("form-action") && policy.contains("default-src 'none'"), "{policy}");

    for (new, why) in [(PASSWORD, "Choose another password than the temporary one."), ("short", "too short")] {
        let answer = choose(&browser, new).await;
        assert_eq!(answer.status, 400, "{new}");
        assert!(answer.says(why), "{new}: {}", answer.text);
    }
    let before = browser.jar.borrow()[PENDING].clone();
    let answer = choose(&browser, OWN).await;
    assert_eq!((answer.status, answer.location()), (303, format!("/authorize?continue={request}").as_str()));
    assert!(answer.cookie(PENDING).unwrap().contains("Max-Age=0"));
    assert!(browser.get("/account").await.says("alice"));

    let again = world.browser();
    again.jar.borrow_mut().insert(PENDING.to_owned(), before);
    assert_eq!(again.get(PAGE).await.location(), "/login", "a step is done once");
    assert_eq!(again.sign_in("/login", "alice", PASSWORD).await.status, 403, "the temporary password is gone");
    assert_eq!(again.sign_in("/login", "alice", OWN).await.location(), "/home");
    let text = prometheus::TextEncoder::new().encode_to_string(&world.registry.gather()).unwrap();
    for (outcome, count) in [("incomplete", 1), ("signed_in", 2)] {
        assert!(text.contains(&format!("woad_sign_ins_total{{outcome=\"{outcome}\"}} {count}")), "{text}");
    }
}

#[tokio::test]
async fn nobody_chooses_a_password_without_the_sign_in_or_by_another_sites_form() {
    let world = world();
    assert_eq!(world.browser().get(PAGE).await.location(), "/login");
    let stranger = world.browser();
    let csrf = stranger.get("/login").await.field("csrf");
    for token in ["", "x", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"] {
        stranger.jar.borrow_mut().insert(PENDING.to_owned(), token.to_owned());
        let answer = stranger.post(PAGE, &[("password", OWN), ("again", OWN), ("csrf", &csrf)]).await;
        assert_eq!(answer.status, 400, "{token}");
    }
    let browser = world.browser();
    browser.sign_in("/login", "alice", PASSWORD).await;
    let answer = browser.post(PAGE, &[("password", OWN), ("again", OWN), ("csrf", &csrf)]).await;
    assert_eq!(answer.status, 403, "not the form of this browser");
    let page = browser.get(PAGE).await;
    world.pass(Duration::from_secs(600));
    let answer = browser.answer(PAGE, &page, &[("password", OWN), ("again", OWN)]).await;
    assert_eq!(answer.status, 400, "too late");
    assert_eq!(browser.sign_in("/login", "alice", PASSWORD).await.location(), PAGE);
}

/// A password entered for one user must never become the password of another user who has since signed in with the same
/// browser.
#[tokio::test]
async fn a_form_for_one_person_sets_nobody_elses_password() {
    let world = world();
    world.decided(|tx| password::set_temporary(tx, &vo(), UserId([2; 16]), hash(), &Caller::system()));
    let browser = world.browser();
    browser.sign_in("/login", "alice", PASSWORD).await;
    let for_alice = browser.get(PAGE).await;
    browser.sign_in("/login", "bob", PASSWORD).await;
    let answer = browser.answer(PAGE, &for_alice, &[("password", OWN), ("again", OWN)]).await;
    assert_eq!(answer.status, 403);
    assert!(answer.says("This form had expired") && answer.says("bob"), "{}", answer.text);
    let answer = browser.answer(PAGE, &answer, &[("password", OWN), ("again", OWN)]).await;
    assert_eq!(answer.location(), "/home");
    assert_eq!(world.browser().sign_in("/login", "alice", PASSWORD).await.location(), PAGE, "hers is as it was");
}

#[tokio::test]
async fn a_temporary_password_does_not_stay_by_a_one_time_link() {
    let world = world();
    let (link, browser) = (world.link(1, LinkKind::SetPassword), world.browser());
    let answer = browser.fill(&link, &[("password", PASSWORD), ("again", PASSWORD)]).await;
    assert_eq!(answer.status, 400);
    assert!(answer.says("Choose another password than the temporary one."), "{}", answer.text);
    let answer = browser.answer(&link, &answer, &[("password", OWN), ("again", OWN)]).await;
    assert_eq!(answer.status, 303, "{}", answer.text);
}

/// A store that fails one transaction, as when the leader is lost and a new one is elected a moment later.
struct LosesLeader {
    memory: Arc<MemoryStore>,
    /// The number of transactions that succeed before the failing one.
    before: AtomicU32,
}

impl Backend for LosesLeader {
    fn transact<'a>(&'a self, cx: &'a Request, f: &'a mut TxFn<'_>) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        if self.before.fetch_sub(1, Ordering::Relaxed) == 0 {
            return Box::pin(ready(Err(StoreError::NotDone { retry: Duration::from_secs(1) })));
        }
        self.memory.transact(cx, f)
    }

    fn view<'a>(
        &'a self,
        cx: &'a Request,
        fresh: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        self.memory.view(cx, fresh, f)
    }
}

#[tokio::test]
async fn whoever_gets_no_session_after_choosing_signs_in_with_the_new_password_and_goes_on() {
    let mut world = world();
    let request = world.continuation("rp", &[]);
    // Three transactions precede the session's: the attempt, the pending sign-in and the new password.
    let store = Store::new(Arc::new(LosesLeader { memory: world.memory.clone(), before: AtomicU32::new(3) }));
    let services = Services::new(store, Metrics::register(&Registry::new()).unwrap());
    world.router = crate::router(services.with_pages(Arc::new(woad_ui::error::Pages)));
    let browser = world.browser();
    browser.sign_in(&format!("/login?continue={request}"), "alice", PASSWORD).await;
    let answer = choose(&browser, OWN).await;
    assert_eq!(answer.status, 303, "{}", answer.text);
    let login = browser.get(answer.location()).await;
    assert!(login.says("Your password is set. You can sign in with it now."), "{}", login.text);
    let answer = browser.answer("/login", &login, &[("username", "alice"), ("password", OWN)]).await;
    assert_eq!(answer.location(), format!("/authorize?continue={request}"));
}
