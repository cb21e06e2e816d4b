//! HTTP-level tests of users changing their email address.

use std::time::Duration;

use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};
use woad_identity::{Caller, UserId};

use crate::testing::{Browser, Fixture, PASSWORD, PageExt, queued_emails, vo};

const NEW_EMAIL: &str = "alice@new.example";

fn fixture_with_editable_fields(fields: &str) -> Fixture {
    let fixture = Fixture::new();
    let settings = SettingsPatch {
        mail_language: Some("en".into()),
        editable_fields: Some(fields.into()),
        ..SettingsPatch::default()
    };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    fixture
}

fn stored_email(fixture: &Fixture) -> String {
    fixture.read_as_system(|access| access.user(UserId([1; 16]))).unwrap().row.emails[0].value.clone()
}

/// Requests a change to this email address, and returns the path of the link that was sent to it.
async fn request_email_change(fixture: &Fixture, browser: &Browser<'_>, email: &str) -> String {
    let requested = browser.open_and_submit("/account/email", &[("email", email)]).await;
    let page = browser.get(requested.location()).await;
    assert!(page.contains_text(&format!("A link is on its way to {email}.")), "{}", page.text);
    let (to, text) = queued_emails(fixture).pop().unwrap();
    assert_eq!(to, email);
    text.lines().find_map(|line| line.strip_prefix("https://iam.example.org")).unwrap().to_owned()
}

#[tokio::test]
async fn new_email_takes_effect_after_confirmation_on_the_link_page() {
    let fixture = fixture_with_editable_fields("");
    let alice = fixture.signed_in("alice").await;
    assert!(alice.get("/account").await.text.contains("href=\"/account/email\""));
    let link = request_email_change(&fixture, &alice, NEW_EMAIL).await;
    // The email is read on a phone, where no user is signed in yet.
    let phone = fixture.browser();
    let login = phone.get(&link).await.location().to_owned();
    assert_eq!(phone.sign_in(&login, "alice", PASSWORD).await.location(), link);
    let page = phone.get(&link).await;
    assert!(
        page.contains_text("Use this email address?")
            && page.contains_text(NEW_EMAIL)
            && page.contains_text("alice@example.org"),
        "{}",
        page.text
    );
    assert_eq!(stored_email(&fixture), "alice@example.org", "opening the link changes nothing");
    let confirmed = phone.submit_form(&link, &page, &[]).await;
    assert!(phone.get(confirmed.location()).await.contains_text("Your email address is now alice@new.example."));
    assert_eq!(stored_email(&fixture), NEW_EMAIL);
    let notices: Vec<_> = queued_emails(&fixture).into_iter().filter(|(to, _)| to == "alice@example.org").collect();
    assert!(
        notices.len() == 1 && !notices[0].1.contains(NEW_EMAIL),
        "the old address gets one notice, which omits the new address: {notices:?}"
    );
    assert_eq!(phone.get(&link).await.status, 410, "the link works only once");
}

#[tokio::test]
async fn link_works_for_no_other_user_and_does_not_reveal_address_owner() {
    let fixture = fixture_with_editable_fields("");
    let alice = fixture.signed_in("alice").await;
    let bob = fixture.signed_in("bob").await;
    let link = request_email_change(&fixture, &alice, "bob@example.org").await;
    let other_user_response = bob.get(&link).await;
    assert!(bob.get(other_user_response.location()).await.contains_text("The link is for another account."));
    let conflict_response = alice.open_and_submit(&link, &[]).await;
    assert!(alice.get(conflict_response.location()).await.contains_text("Another account has this email address"));
    assert_eq!(stored_email(&fixture), "alice@example.org");
}

#[tokio::test]
async fn email_change_requires_recent_sign_in() {
    let fixture = fixture_with_editable_fields("");
    let alice = fixture.signed_in("alice").await;
    fixture.advance_time(Duration::from_secs(15 * 60 + 1));
    let login = alice.get("/account/email").await.location().to_owned();
    assert!(alice.get(&login).await.contains_text("Please sign in again"));
    assert_eq!(alice.sign_in(&login, "alice", PASSWORD).await.location(), "/account/email");
    let wrong = alice.open_and_submit("/account/email", &[("email", "alice")]).await;
    assert!(
        wrong.status == 400
            && wrong.contains_text("This is not an email address.")
            && wrong.field_value("email") == "alice"
    );
}

#[tokio::test]
async fn email_change_is_not_offered_if_email_is_not_editable() {
    let fixture = fixture_with_editable_fields("name");
    let alice = fixture.signed_in("alice").await;
    assert!(!alice.get("/account").await.text.contains("/account/email"));
    assert_eq!(alice.get("/account/email").await.status, 403);
}
