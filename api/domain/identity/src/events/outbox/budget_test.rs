//! Tests of queue budgets and delivery order.

use raft_store_core::{ClusterLevel, TxDecision};

use super::*;
use crate::ids::{MessageId, RealmId};
use crate::realms::realm::{Realm, Realms};
use crate::testing::{TestRealm, root, vo};

fn email() -> MessageContent {
    let to = "ann@example.org".into();
    let subject = "Hello".into();
    MessageContent::Email(EmailContent { to, subject, text: "Hello".into(), html: String::new() })
}

fn webhook(host: &str) -> MessageContent {
    MessageContent::Webhook(WebhookContent { url: format!("https://{host}/hook"), body: "{}".into(), key: Vec::new() })
}

fn other_realm() -> RealmId {
    RealmId::parse("other").unwrap()
}

fn create_other_realm(fixture: &TestRealm) {
    let created = fixture.store.run(|tx| tx.put::<Realms>(other_realm(), Realm::default()).map(TxDecision::Commit));
    created.unwrap().unwrap();
}

fn enqueue(
    fixture: &TestRealm,
    realm: &RealmId,
    content: &MessageContent,
    priority: Priority,
) -> Result<MessageKey, OutboxError> {
    let mut random = [0xee; 10];
    random[2..].copy_from_slice(&fixture.revision().0.to_be_bytes());
    let new = NewMessage { purpose: "test", content, priority, topic: "", valid_until: None };
    fixture.transact(|tx| super::enqueue(tx, Some(realm), &new, random)).map(|id| (realm.to_string(), id))
}

/// Stores copies of a message, numbered by `numbers`, without their content.
fn store_copies(fixture: &TestRealm, original: &MessageKey, numbers: std::ops::Range<usize>) {
    let row = fixture.store.with_view(|view| view.get::<Outbox>(original)).unwrap().unwrap().row;
    for chunk in numbers.collect::<Vec<_>>().chunks(150) {
        let copied = fixture.store.run(|tx| {
            for number in chunk {
                tx.put::<Outbox>((original.0.clone(), MessageId((*number as u128).to_be_bytes())), row.clone())?
                    .unwrap();
            }
            Ok(TxDecision::Commit(()))
        });
        copied.unwrap();
    }
}

/// Updates the queue limits, as the leader does every few seconds.
fn update_limits(fixture: &TestRealm) {
    for change in fixture.store.with_view(compute_limit_changes).unwrap() {
        fixture.store.run(|tx| apply_limit_change(tx, &change)).unwrap();
    }
    assert_eq!(fixture.store.with_view(compute_limit_changes).unwrap(), []);
}

fn accepted_priorities(fixture: &TestRealm, realm: &RealmId, content: &MessageContent) -> Vec<Priority> {
    let is_accepted = |priority: &Priority| match enqueue(fixture, realm, content, *priority) {
        Ok(key) => fixture.transact(|tx| discard(tx, &key, &root())).is_ok(),
        Err(error) => {
            assert_eq!(error, OutboxError::Full);
            false
        }
    };
    Priority::ALL.iter().copied().filter(is_accepted).collect()
}

fn has_room(fixture: &TestRealm, realm: &RealmId, priority: Priority) -> bool {
    fixture.store.with_view(|view| has_room_for_email(view, realm, priority)).unwrap()
}

#[test]
fn a_growing_queue_rejects_one_priority_after_the_other_and_affects_no_other_queue() {
    let fixture = TestRealm::new();
    let first = enqueue(&fixture, &vo(), &email(), Priority::Bulk).unwrap();
    let mut length = 1;
    for (budget, still_accepted) in [(2_500, 4), (5_000, 3), (7_500, 2), (MAX_QUEUED, 1)] {
        let rejected = Priority::ALL[still_accepted];
        store_copies(&fixture, &first, length..budget - 1);
        assert!(has_room(&fixture, &vo(), rejected));
        store_copies(&fixture, &first, budget - 1..budget);
        assert!(!has_room(&fixture, &vo(), rejected), "the queue is full even before the limit is stored");
        length = budget;
        update_limits(&fixture);
        assert_eq!(accepted_priorities(&fixture, &vo(), &email()), Priority::ALL[..still_accepted]);
        assert_eq!(accepted_priorities(&fixture, &other_realm(), &email()), Priority::ALL);
        assert_eq!(accepted_priorities(&fixture, &vo(), &webhook("app.example.org")), Priority::ALL);
        assert!(has_room(&fixture, &other_realm(), Priority::Bulk));
    }
    fixture.transact(|tx| discard(tx, &first, &root())).unwrap();
    update_limits(&fixture);
    assert_eq!(accepted_priorities(&fixture, &vo(), &email()), [Priority::Revocation, Priority::Urgent]);
}

#[test]
fn messages_in_doubt_hold_back_no_job() {
    let fixture = TestRealm::new();
    let sender = SenderProcess { node: 1, process: 1 };
    let first = enqueue(&fixture, &vo(), &email(), Priority::Bulk).unwrap();
    fixture.transact(|tx| claim(tx, &first, &sender)).unwrap();
    fixture
        .store
        .run(|tx| {
            record_outcome(tx, &first, &sender, ClaimStatus::Claimed, &DeliveryOutcome::Unknown("no response".into()))
        })
        .unwrap();
    store_copies(&fixture, &first, 1..2_500);
    assert_eq!(
        fixture.store.with_view(count_by_kind).unwrap()[&MessageKind::Mail],
        OutboxCounts { waiting: 0, in_doubt: 2_500 }
    );
    update_limits(&fixture);
    assert!(has_room(&fixture, &vo(), Priority::Bulk));
}

#[test]
fn the_limit_of_a_queue_that_has_become_empty_is_removed() {
    let fixture = TestRealm::new();
    let full = LimitChange { queue: Queue::emails(&vo()), rejected_priority: Some(Priority::Urgent) };
    fixture.store.run(|tx| apply_limit_change(tx, &full)).unwrap();
    assert_eq!(accepted_priorities(&fixture, &vo(), &email()), [Priority::Revocation]);
    update_limits(&fixture);
    assert_eq!(accepted_priorities(&fixture, &vo(), &email()), Priority::ALL);
}

#[test]
fn a_backlog_hides_neither_urgent_messages_nor_other_realms() {
    let fixture = TestRealm::new();
    create_other_realm(&fixture);
    store_copies(&fixture, &enqueue(&fixture, &vo(), &email(), Priority::Bulk).unwrap(), 1..40);
    fixture.advance_seconds(1);
    let urgent = enqueue(&fixture, &vo(), &email(), Priority::Urgent).unwrap();
    let other_realm_key = enqueue(&fixture, &other_realm(), &email(), Priority::Bulk).unwrap();
    let due_keys: Vec<_> =
        fixture.store.with_view(list_due).unwrap().due.into_iter().map(|stored| stored.key).collect();
    assert!(due_keys.contains(&urgent) && due_keys.contains(&other_realm_key) && due_keys.len() < 40, "{due_keys:?}");
}

#[test]
fn messages_of_a_deleted_realm_are_neither_sent_nor_counted_and_hide_no_others() {
    let fixture = TestRealm::new();
    create_other_realm(&fixture);
    let held = enqueue(&fixture, &other_realm(), &email(), Priority::Urgent).unwrap();
    store_copies(&fixture, &held, 1..40);
    fixture.store.run(|tx| tx.delete::<Realms>(&other_realm()).map(TxDecision::Commit)).unwrap();
    fixture.advance_seconds(600);
    let sent = enqueue(&fixture, &vo(), &email(), Priority::Urgent).unwrap();
    let due_messages = fixture.store.with_view(list_due).unwrap().due;
    assert_eq!(due_messages.into_iter().map(|stored| stored.key).collect::<Vec<_>>(), [sent]);
    assert!(fixture.transact(|tx| claim(tx, &held, &SenderProcess { node: 1, process: 1 })).is_err());
    assert_eq!(fixture.store.with_view(count_by_kind).unwrap()[&MessageKind::Mail].waiting, 1);
    assert!(!fixture.store.with_view(is_email_stuck).unwrap());
    fixture.advance_seconds(300);
    assert!(fixture.store.with_view(is_email_stuck).unwrap(), "the other realm's email is stuck");
}

#[test]
fn a_queue_that_cannot_be_read_does_not_hide_other_realms() {
    let fixture = TestRealm::new();
    create_other_realm(&fixture);
    let broken = enqueue(&fixture, &other_realm(), &email(), Priority::Urgent).unwrap();
    let row =
        OutboxMessage { kind: 99, ..fixture.store.with_view(|view| view.get::<Outbox>(&broken)).unwrap().unwrap().row };
    fixture.store.run(|tx| tx.put::<Outbox>(broken.clone(), row.clone()).map(TxDecision::Commit)).unwrap().unwrap();
    let sent = enqueue(&fixture, &vo(), &email(), Priority::Urgent).unwrap();
    let messages = fixture.store.with_view(list_due).unwrap();
    assert_eq!((&messages.due[0].key, messages.unreadable_realms), (&sent, vec!["other".to_owned()]));
}

#[test]
fn before_the_upgrade_is_finalised_realms_share_one_limit_that_exempts_logouts() {
    let fixture = TestRealm::new();
    fixture.store.set_level(ClusterLevel::RELEASE_0_3);
    let key = enqueue(&fixture, &vo(), &email(), Priority::Bulk).unwrap();
    let due_messages = fixture.store.with_view(list_due).unwrap().due;
    assert_eq!((&due_messages[0].key, due_messages[0].row.priority), (&key, 0), "no priority unknown to 0.3 is stored");
    let renew = |kind, waiting| {
        let counted = [(kind, OutboxCounts { waiting, in_doubt: 1 })].into();
        fixture.store.run(|tx| renew_shared_limit(tx, &counted)).unwrap()
    };
    assert!(!renew(MessageKind::Mail, MAX_QUEUED - 2) && !renew(MessageKind::Webhook, MAX_QUEUED));
    assert!(renew(MessageKind::Mail, MAX_QUEUED - 1));
    assert_eq!(accepted_priorities(&fixture, &other_realm(), &email()), [Priority::Revocation]);
    fixture.advance_seconds(30);
    assert_eq!(accepted_priorities(&fixture, &other_realm(), &email()), Priority::ALL);
}
