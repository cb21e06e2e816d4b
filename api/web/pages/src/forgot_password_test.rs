//! Browser-level tests of password reset by email.

use woad_identity::Caller;
use woad_identity::events::outbox::{self, MessageContent, MessageKind, MessageState};
use woad_identity::realms::realm::{self, RealmPatch, SettingsPatch};

use crate::register_test::{self, MIRA, checkbox_names, fill_slowly};
use crate::testing::{Fixture, PASSWORD, PageExt, vo};

const NEW_PASSWORD: &str = "a longer one of 2 words";

fn fixture_with_email() -> Fixture {
    let fixture = Fixture::new();
    let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    fixture
}

/// Returns the paths of the links in the queued emails.
fn emailed_links(fixture: &Fixture) -> Vec<String> {
    let read = fixture.memory_store.with_view(|view| {
        let found = outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 99, &Caller::system())?;
        found.iter().map(|email| outbox::load_entry(view, &email.key, &Caller::system())).collect::<Result<Vec<_>, _>>()
    });
    let extract_link = |content| {
        let MessageContent::Email(email) = content else { return None };
        Some(email.text.lines().find_map(|line| line.strip_prefix("https://iam.example.org"))?.to_owned())
    };
    read.unwrap().into_iter().flatten().filter_map(|entry| entry.content).filter_map(extract_link).collect()
}

#[tokio::test]
async fn forgotten_password_link_is_sent_by_email() {
    let fixture = fixture_with_email();
    let browser = fixture.browser();
    let page = browser.open_and_submit("/login", &[("username", "alice"), ("password", "wrong")]).await;
    let link = page
        .elements()
        .into_iter()
        .find_map(|link| link.get("href").filter(|href| href.starts_with("/forgotten")).map(str::to_owned));
    let link = link.unwrap();
    assert_eq!(browser.get(&link).await.field_value("username"), "alice");
    let sent = browser.open_and_submit(&link, &[("username", " Alice ")]).await;
    assert_eq!((sent.status, sent.location()), (303, "/forgotten?done=sent"));
    assert!(browser.get(sent.location()).await.contains_text("Check your email"));
    let [link] = emailed_links(&fixture).try_into().unwrap();
    let set = fixture.browser().open_and_submit(&link, &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)]).await;
    assert_eq!(set.status, 303, "{}", set.text);
    assert_eq!(fixture.browser().sign_in("/login", "alice", PASSWORD).await.status, 403);
    assert_eq!(fixture.browser().sign_in("/login", "alice", NEW_PASSWORD).await.status, 303);
    let stale_link_page = fixture.browser().get(&link).await;
    assert!(
        stale_link_page.contains_text("Get a new link") && stale_link_page.text.contains("href=\"/forgotten\""),
        "{}",
        stale_link_page.text
    );
}

/// An attacker registers with another user's email address and a password of their own. The address's owner confirms in
/// another browser, and the request is approved.
#[tokio::test]
async fn password_chosen_before_email_verification_does_not_work() {
    let fixture = register_test::registration_fixture(SettingsPatch::default());
    let stranger = fixture.browser();
    let owner = fixture.browser();
    let alice = fixture.signed_in("alice").await;
    let fields = [&MIRA[..], &[("password", PASSWORD), ("again", PASSWORD)]].concat();
    assert_eq!(fill_slowly(&fixture, &stranger, "/register", &fields).await.location(), "/register?done=sent");
    owner.open_and_submit(&register_test::latest_emailed_link(&fixture), &[]).await;
    let page = alice.get("/requests").await;
    let csrf = page.field_value("csrf");
    let boxes = checkbox_names(&page);
    let approved = alice.post("/requests", &[("csrf", &csrf), ("act", "approve"), (&boxes[0], "true")]).await;
    assert!(alice.get(approved.location()).await.contains_text("Mira Vogt</bdi> has an account."));
    assert!(stranger.get("/account").await.location().starts_with("/login"));
    assert_eq!(stranger.sign_in("/login", "mvogt", PASSWORD).await.status, 403);

    owner
        .open_and_submit(
            &register_test::latest_emailed_link(&fixture),
            &[("password", NEW_PASSWORD), ("again", NEW_PASSWORD)],
        )
        .await;
    assert_eq!(stranger.sign_in("/login", "mvogt", PASSWORD).await.status, 403);
    assert_eq!(fixture.browser().sign_in("/login", "mvogt", NEW_PASSWORD).await.status, 303);
}

#[tokio::test]
async fn response_is_the_same_for_unknown_usernames() {
    let fixture = fixture_with_email();
    for name in ["unknown", "unknown@example.org", "<b>", "bob"] {
        let sent = fixture.browser().open_and_submit("/forgotten", &[("username", name)]).await;
        assert_eq!((sent.status, sent.location()), (303, "/forgotten?done=sent"), "{name}");
    }
    assert_eq!(emailed_links(&fixture).len(), 1);
    let empty = fixture.browser().open_and_submit("/forgotten", &[("username", " ")]).await;
    assert_eq!(empty.status, 400);
    assert!(empty.contains_text("Enter your username"));
    let forged = fixture.browser().post("/forgotten", &[("username", "bob")]).await;
    assert_eq!(forged.status, 403);
    assert!(forged.contains_text("Please send it again") && emailed_links(&fixture).len() == 1);
}

#[tokio::test]
async fn page_is_not_found_in_realm_without_email() {
    let fixture = Fixture::new();
    assert_eq!(fixture.browser().get("/forgotten").await.status, 404);
    assert!(!fixture.browser().get("/login").await.text.contains("/forgotten"));
}

#[tokio::test]
async fn email_is_in_the_language_of_the_page() {
    let fixture = fixture_with_email();
    let browser = fixture.browser();
    let csrf = browser.get("/forgotten").await.field_value("csrf");
    let headers = [
        ("accept-language", "fr"),
        ("content-type", crate::testing::FORM_CONTENT_TYPE),
        ("sec-fetch-site", "same-origin"),
    ];
    let form = crate::testing::encode_form(&[("csrf", &csrf), ("username", "alice")]);
    assert_eq!(browser.send("POST", "/forgotten", &headers, &form).await.status, 303);
    assert!(crate::testing::queued_emails(&fixture)[0].1.starts_with("Bonjour"));
}

#[tokio::test]
async fn password_reset_keeps_the_clients_request_and_language() {
    let fixture = fixture_with_email();
    let browser = fixture.browser();
    let start = format!("/forgotten?continue={}", fixture.continuation("rp", &[("ui_locales", "fr")]));
    let sent = browser.open_and_submit(&start, &[("username", "alice")]).await;
    let [link] = emailed_links(&fixture).try_into().unwrap();
    let sign_in_link = format!("href=\"{}\"", start.replacen("forgotten", "login", 1));
    for path in [start.as_str(), sent.location()] {
        assert!(browser.get(path).await.text.contains(&sign_in_link), "{path}");
    }
    for path in [start.as_str(), sent.location(), &link] {
        assert!(browser.get(path).await.text.contains("<html lang=\"fr\""), "{path}");
    }
}
