//! HTTP-level tests of requests to delete one's own account.

use std::time::Duration;

use woad_identity::lifecycle::email_rate_limit::ADDRESS_BURST;
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, UserId};

use crate::testing::{Browser, Fixture, PageExt, TestResponse, is_login_redirect, queued_emails, vo};

const ALICE: UserId = UserId([1; 16]);
const BOB: UserId = UserId([2; 16]);
const FORM: &str = "/account/deletion";
const QUEUE: &str = "/requests/deletions";

/// Creates a realm that sends email, with Bob as its administrator.
fn setup() -> Fixture {
    let fixture = Fixture::new();
    let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), BOB, Authority::Administrator, &Caller::system()));
    fixture
}

async fn approve(browser: &Browser<'_>, user: UserId) -> TestResponse {
    let (csrf, id) = (browser.get("/account").await.field_value("csrf"), user.to_string());
    browser.post(QUEUE, &[("csrf", &csrf), ("approve", &id), ("sure", &id)]).await
}

fn count_emails(fixture: &Fixture, address: &str, text: &str) -> usize {
    queued_emails(fixture).iter().filter(|(to, body)| to == address && body.contains(text)).count()
}

#[tokio::test]
async fn administrator_rejects_one_request_and_approves_the_next() {
    let fixture = setup();
    let (alice, bob) = (fixture.signed_in("alice").await, fixture.signed_in("bob").await);
    for _ in 0..2 {
        assert_eq!(alice.open_and_submit(FORM, &[]).await.location(), "/account");
    }
    assert_eq!(count_emails(&fixture, "bob@example.org", QUEUE), 1);
    assert_eq!(count_emails(&fixture, "bob@example.org", "alice"), 0, "an erasure would not find the name");
    assert!(bob.get("/home").await.contains_text("1 account deletion request"));
    let prompt = bob.open_and_submit(QUEUE, &[("reject", &ALICE.to_string())]).await;
    assert_eq!(bob.submit_form(QUEUE, &prompt, &[("reason", " ")]).await.status, 400);
    bob.submit_form(QUEUE, &prompt, &[("reason", "Hand over\r\n<data>")]).await;
    assert!(alice.get("/account").await.contains_text("Hand over\n<data>"));
    assert!(bob.get(QUEUE).await.contains_text("No pending deletion requests"));

    alice.open_and_submit(FORM, &[]).await;
    let prompt = bob.open_and_submit(QUEUE, &[("approve", &ALICE.to_string())]).await;
    assert!(alice.get("/home").await.contains_text("You have requested the deletion"));
    bob.submit_form(QUEUE, &prompt, &[]).await;
    assert!(is_login_redirect(&alice.get("/account").await));
    assert!(fixture.read_as_system(|reader| reader.user(ALICE)).is_none());
    assert_eq!(count_emails(&fixture, "alice@example.org", "has been deleted"), 1);
}

#[tokio::test]
async fn cancelled_request_cannot_be_approved_and_emails_are_limited() {
    let fixture = setup();
    let (alice, bob) = (fixture.signed_in("alice").await, fixture.signed_in("bob").await);
    for _ in 0..=ADDRESS_BURST {
        alice.open_and_submit(FORM, &[]).await;
        alice.submit_form_to("/account", &alice.get("/account").await, "/account/deletion/cancel", &[]).await;
    }
    assert_eq!(count_emails(&fixture, "bob@example.org", QUEUE), ADDRESS_BURST as usize);
    assert!(bob.get(approve(&bob, ALICE).await.location()).await.contains_text("This request was cancelled"));
    assert_eq!(alice.get("/account").await.status, 200);
}

#[tokio::test]
async fn members_and_readers_cannot_decide_and_the_last_administrator_stays() {
    let fixture = setup();
    let (alice, bob) = (fixture.signed_in("alice").await, fixture.signed_in("bob").await);
    for browser in [&alice, &bob] {
        browser.open_and_submit(FORM, &[]).await;
    }
    assert_eq!((alice.get(QUEUE).await.status, approve(&alice, ALICE).await.status), (403, 403));
    fixture.run_operation(|tx| user::grant_authority(tx, &vo(), ALICE, Authority::Reader, &Caller::system()));
    let page = alice.get(QUEUE).await;
    assert!(page.contains_text("bob <b>") && !page.contains_text("Delete account"));
    assert_eq!(approve(&alice, BOB).await.status, 403);
    assert_eq!(bob.open_and_submit(QUEUE, &[("approve", "bob")]).await.status, 400);
    assert!(bob.get(approve(&bob, BOB).await.location()).await.contains_text("The last administrator cannot"));
}

#[tokio::test]
async fn requesting_deletion_needs_a_recent_sign_in() {
    let fixture = setup();
    let alice = fixture.signed_in("alice").await;
    let form = alice.get(FORM).await;
    for _ in 0..2 {
        fixture.advance_time(Duration::from_mins(16));
        assert!(alice.get(FORM).await.location().starts_with("/login?done=again"));
    }
    assert!(alice.submit_form(FORM, &form, &[]).await.location().starts_with("/login?done=again"));
    assert!(!alice.get("/account").await.contains_text("You have requested"));
}
