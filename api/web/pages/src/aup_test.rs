//! HTTP-level tests of reading and signing the acceptable use policy.

use std::time::Duration;

use raft_store_core::{DAY, DAY_MS};
use woad_identity::lifecycle::aup::{self, AupPatch, SignatureRenewal};
use woad_identity::{Caller, UserId};

use crate::testing::{Fixture, PASSWORD, PageExt, is_login_redirect, vo};

const ALICE: UserId = UserId([1; 16]);

pub(crate) fn set_aup(fixture: &Fixture, renewal: SignatureRenewal) {
    let text = format!("Be <b>kind</b>.\nAlways.\n\n{renewal:?}");
    let patch = AupPatch {
        url: Some("https://example.org/aup".into()),
        text: Some(text),
        validity_days: Some(365),
        renewal,
        ..AupPatch::default()
    };
    fixture.run_operation(|tx| aup::set(tx, &vo(), &patch, &Caller::system()));
}

#[tokio::test]
async fn sign_in_passes_the_aup_before_returning_to_client() {
    let fixture = Fixture::new();
    set_aup(&fixture, SignatureRenewal::Immediately);
    let browser = fixture.browser();
    let request = fixture.continuation("rp", &[]);
    let response = browser.sign_in(&format!("/login?continue={request}"), "alice", PASSWORD).await;
    assert_eq!((response.status, response.location()), (303, "/login/rules"));
    assert!(is_login_redirect(&browser.get("/account").await), "the user is not signed in yet");
    let page = browser.get("/login/rules").await;
    for text in [
        "Be <b>kind</b>.",
        "https://example.org/aup",
        "You are accepting this policy as",
        "accept the policy to continue.",
    ] {
        assert!(page.contains_text(text), "{text}: {}", page.text);
    }
    assert!(page.text.contains(&format!("href=\"/login?continue={request}\">Back to sign-in")));
    let policy = page.headers["content-security-policy"].to_str().unwrap();
    assert!(!policy.contains("form-action"), "the form must be able to redirect to the client: {policy}");
    let response = browser.submit_form("/login/rules", &page, &[]).await;
    assert_eq!((response.status, response.location()), (303, format!("/authorize?continue={request}").as_str()));
    assert!(browser.get("/account").await.contains_text("Your signature is valid until"));
    assert_eq!(fixture.browser().sign_in("/login", "alice", PASSWORD).await.location(), "/home");
}

/// One tab must not sign on behalf of a user who started a sign-in in another tab.
#[tokio::test]
async fn form_for_one_user_cannot_sign_for_another() {
    let fixture = Fixture::new();
    set_aup(&fixture, SignatureRenewal::Immediately);
    let browser = fixture.browser();
    browser.sign_in("/login", "alice", PASSWORD).await;
    let for_alice = browser.get("/login/rules").await;
    browser.sign_in("/login", "bob", PASSWORD).await;
    let response = browser.submit_form("/login/rules", &for_alice, &[]).await;
    assert_eq!(response.status, 403);
    assert!(response.contains_text("bob"), "{}", response.text);
    assert_eq!(fixture.browser().get("/login/rules").await.location(), "/login");
    assert_eq!(fixture.browser().post("/login/rules", &[("version", "1")]).await.status, 400);
}

#[tokio::test]
async fn signed_in_user_signs_and_continues() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    set_aup(&fixture, SignatureRenewal::Immediately);
    let request = fixture.continuation("rp", &[]);
    let prompted = browser.get(&format!("/consent?continue={request}")).await;
    assert_eq!(prompted.location(), format!("/rules?continue={request}"));
    let response = browser.open_and_submit(prompted.location(), &[]).await;
    assert_eq!(response.location(), format!("/authorize?continue={request}"));
    assert_eq!(browser.get(&format!("/consent?continue={request}")).await.status, 200);
}

#[tokio::test]
async fn member_can_sign_again_before_signature_expires() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    assert_eq!(browser.get("/rules").await.status, 404, "the realm has no AUP");
    set_aup(&fixture, SignatureRenewal::IfChanged);
    let account = browser.get("/account").await;
    assert!(account.contains_text("Please sign the acceptable use policy by"), "{}", account.text);
    assert_eq!(browser.open_and_submit("/rules", &[]).await.location(), "/account?done=rules");
    assert!(browser.get("/account?done=rules").await.contains_text("You have signed the acceptable use policy."));
    let blocked_from_ms = || {
        let terms = fixture.memory_store.with_view(|view| aup::get(view, &vo())).unwrap().unwrap().terms;
        terms.blocked_from_ms(&fixture.read_as_system(|reader| reader.user(ALICE)).unwrap().row).unwrap()
    };
    let before = blocked_from_ms();
    fixture.advance_time(300 * DAY);
    let browser = fixture.signed_in("alice").await;
    browser.open_and_submit("/iam/aup/sign", &[]).await;
    assert_eq!(blocked_from_ms(), before + 300 * DAY_MS);
}

#[tokio::test]
async fn signature_is_rejected_if_the_aup_changed_meanwhile() {
    let fixture = Fixture::new();
    let browser = fixture.signed_in("alice").await;
    set_aup(&fixture, SignatureRenewal::IfChanged);
    let page = browser.get("/rules").await;
    fixture.advance_time(Duration::from_secs(60));
    set_aup(&fixture, SignatureRenewal::Immediately);
    let response = browser.submit_form("/rules", &page, &[]).await;
    assert_eq!(response.status, 409);
    assert!(
        response.contains_text("The policy changed while you were reading.") && response.contains_text("Immediately"),
        "{}",
        response.text
    );
    assert_eq!(browser.submit_form("/rules", &response, &[]).await.status, 303);
}

#[tokio::test]
async fn anyone_can_read_the_aup_but_signing_requires_sign_in() {
    let fixture = Fixture::new();
    set_aup(&fixture, SignatureRenewal::IfChanged);
    let browser = fixture.browser();
    let page = browser.get("/rules").await;
    assert!(page.contains_text("Be <b>kind</b>.") && !page.contains_text("I have read"), "{}", page.text);
    let links: Vec<_> = page.elements().into_iter().filter(|element| element.name == "a").collect();
    let login = links.iter().filter_map(|link| link.get("href")).find(|href| href.starts_with("/login")).unwrap();
    assert_eq!(browser.sign_in(login, "alice", PASSWORD).await.location(), "/rules");
    let german = browser.send("GET", "/rules", &[("accept-language", "de")], "").await;
    assert!(german.contains_text("Ich habe die Richtlinie gelesen und akzeptiere sie"), "{}", german.text);
}

#[tokio::test]
async fn policy_that_does_not_fit_a_page_is_offered_as_plain_text() {
    let fixture = Fixture::new();
    let text = "<b>".repeat(16_000);
    let patch = AupPatch { text: Some(text.clone()), ..AupPatch::default() };
    fixture.run_operation(|tx| aup::set(tx, &vo(), &patch, &Caller::system()));
    let page = fixture.browser().get("/rules").await;
    assert!(page.text.len() < 100 * 1024 && page.contains_text("href=\"/rules?as=text\""), "{}", page.text.len());
    let plain = fixture.browser().get("/rules?as=text").await;
    assert_eq!(plain.headers["content-type"], "text/plain; charset=utf-8");
    assert_eq!(plain.text, text);
}
