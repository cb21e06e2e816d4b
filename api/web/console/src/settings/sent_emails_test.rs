//! Tests of the list of sent emails.

use raft_store_core::DAY;
use woad_identity::events::outbox::{
    self, ClaimStatus, DeliveryOutcome, EmailContent, MessageContent, MessageKey, NewMessage, Priority, SenderProcess,
};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::{Caller, RealmId};

use super::sent_emails::PATH;
use crate::testing::{BEN, ConsoleFixture, MIRA, PageExt, vo};

const SECRET: &str = "s3cret-link";

fn enqueue(fixture: &ConsoleFixture, realm: &RealmId, to: &str, number: u8) -> MessageKey {
    let email = EmailContent { to: to.into(), subject: SECRET.into(), text: SECRET.into(), html: SECRET.into() };
    let content = &MessageContent::Email(email);
    let new =
        NewMessage { purpose: "forgotten-password", content, priority: Priority::Urgent, topic: "", valid_until: None };
    (
        realm.to_string(),
        fixture.run_operation(|tx| outbox::enqueue(tx, Some(realm), &new, [0, 0, 0, 0, 0, 0, 0, 0, 0, number])),
    )
}

#[tokio::test]
async fn a_users_emails_are_listed_for_a_week_without_their_content() {
    let fixture = ConsoleFixture::new();
    let key = enqueue(&fixture, &vo(), "MIRA@example.org", 1);
    enqueue(&fixture, &vo(), "mira@example.org.example", 2);
    enqueue(&fixture, &RealmId::parse("vo2").unwrap(), "mira@example.org", 3);
    let (sender, outcome) = (SenderProcess { node: 1, process: 1 }, DeliveryOutcome::Rejected(format!("550 {SECRET}")));
    fixture.memory_store.run(|tx| outbox::record_outcome(tx, &key, &sender, ClaimStatus::Unclaimed, &outcome)).unwrap();

    let path = format!("{PATH}?user={MIRA}");
    assert_eq!(fixture.browser("ben").get(&path).await.status, 403);
    let holder = RoleHolder::User(BEN);
    fixture.run_operation(|tx| admin_role::grant(tx, &vo(), Role::UserAdministrator, holder, None, &Caller::system()));
    let page = fixture.browser("ben").get(&path).await;
    assert!(page.contains_text("SMTP reply 550") && !page.contains_text(SECRET), "{}", page.text);
    assert_eq!(page.text.matches("Password reset").count(), 1);

    let page = fixture.browser("ada").get(&format!("{PATH}?user=nobody&after=x")).await;
    assert!(page.contains_text("No user has exactly this name.") && page.contains_text("No recent emails"));
    fixture.advance_time(DAY * 8);
    assert!(fixture.browser("ada").get(&path).await.contains_text("No recent emails"));
}

#[tokio::test]
async fn emails_are_paged_newest_first() {
    let fixture = ConsoleFixture::new();
    for number in 0..=50 {
        enqueue(&fixture, &vo(), &format!("guest{number}@example.org"), number);
    }
    let browser = fixture.browser("ada");
    let first = browser.get(PATH).await;
    assert_eq!(first.text.matches(">guest").count(), 50);
    let next = first.elements().into_iter().find(|element| element.get("rel") == Some("next")).unwrap();
    let second = browser.get(next.get("href").unwrap()).await;
    assert!(second.contains_text("guest0@") && second.text.matches(">guest").count() == 1, "{}", second.text);
}

#[tokio::test]
async fn administrators_send_themselves_a_few_test_emails() {
    let fixture = ConsoleFixture::with_services(|services| services.with_mail_server(true));
    let holder = RoleHolder::User(BEN);
    fixture.run_operation(|tx| admin_role::grant(tx, &vo(), Role::UserAdministrator, holder, None, &Caller::system()));
    let ben = fixture.browser("ben");
    let page = ben.get(PATH).await;
    assert!(!page.contains_text("Send a test email"));
    assert_eq!(ben.post(PATH, &[("csrf", &page.field_value("csrf"))]).await.status, 403);

    let ada = fixture.browser("ada");
    assert!(ada.get("/overview").await.contains_text("1 of 8 done"));
    for _ in 0..6 {
        assert_eq!(ada.open_and_submit(PATH, &[]).await.status, 303);
    }
    assert_eq!(ben.get(&format!("{PATH}?user=ada")).await.text.matches("<b>Test email</b>").count(), 5);
    fixture.advance_time(DAY * 8);
    assert!(fixture.browser("ada").get("/overview").await.contains_text("2 of 8 done"));
}
