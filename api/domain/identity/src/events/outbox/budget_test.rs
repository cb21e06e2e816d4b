//! Tests of queue budgets and delivery order.

use raft_store_core::{Level, Read as _, TxDecision};

use super::*;
use crate::ids::{MessageId, RealmId};
use crate::testing::{World, root, vo};

fn email() -> Content {
    let (to, subject) = ("ann@example.org".into(), "Hello".into());
    Content::Mail(Mail { to, subject, text: "Hello".into(), html: String::new() })
}

fn webhook(host: &str) -> Content {
    Content::Webhook(Webhook { url: format!("https://{host}/hook"), body: "{}".into(), key: Vec::new() })
}

fn other_realm() -> RealmId {
    RealmId::parse("other").unwrap()
}

fn write(world: &World, realm: &RealmId, content: &Content, priority: Priority) -> Result<MessageKey, OutboxError> {
    let mut random = [0xee; 10];
    random[2..].copy_from_slice(&world.revision().0.to_be_bytes());
    let new = NewMessage { about: "test", content, priority, topic: "", valid_until: None };
    world.decided(|tx| put(tx, Some(realm), &new, random)).map(|id| (realm.to_string(), id))
}

/// Stores copies of a message, numbered by `numbers`, without their content.
fn copy(world: &World, original: &MessageKey, numbers: std::ops::Range<usize>) {
    let row = world.store.look(|view| view.get::<Outbox>(original)).unwrap().unwrap().row;
    for chunk in numbers.collect::<Vec<_>>().chunks(250) {
        let copied = world.store.run(|tx| {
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
fn update_limits(world: &World) {
    for change in world.store.look(limit_changes).unwrap() {
        world.store.run(|tx| change_limit(tx, &change)).unwrap();
    }
    assert_eq!(world.store.look(limit_changes).unwrap(), []);
}

fn accepted(world: &World, realm: &RealmId, content: &Content) -> Vec<Priority> {
    let is_accepted = |priority: &Priority| match write(world, realm, content, *priority) {
        Ok(at) => world.decided(|tx| discard(tx, &at, &root())).is_ok(),
        Err(error) => {
            assert_eq!(error, OutboxError::Full);
            false
        }
    };
    Priority::ALL.iter().copied().filter(is_accepted).collect()
}

fn has_room(world: &World, realm: &RealmId, priority: Priority) -> bool {
    world.store.look(|view| has_room_for_email(view, realm, priority)).unwrap()
}

#[test]
fn a_growing_queue_rejects_one_priority_after_the_other_and_affects_no_other_queue() {
    let world = World::new();
    let first = write(&world, &vo(), &email(), Priority::Bulk).unwrap();
    let mut length = 1;
    for (budget, still_accepted) in [(2_500, 4), (5_000, 3), (7_500, 2), (MAX_WAITING, 1)] {
        let rejected = Priority::ALL[still_accepted];
        copy(&world, &first, length..budget - 1);
        assert!(has_room(&world, &vo(), rejected));
        copy(&world, &first, budget - 1..budget);
        assert!(!has_room(&world, &vo(), rejected), "jobs stop before the limit is stored");
        length = budget;
        update_limits(&world);
        assert_eq!(accepted(&world, &vo(), &email()), Priority::ALL[..still_accepted]);
        assert_eq!(accepted(&world, &other_realm(), &email()), Priority::ALL);
        assert_eq!(accepted(&world, &vo(), &webhook("app.example.org")), Priority::ALL);
        assert!(has_room(&world, &other_realm(), Priority::Bulk));
    }
    world.decided(|tx| discard(tx, &first, &root())).unwrap();
    update_limits(&world);
    assert_eq!(accepted(&world, &vo(), &email()), [Priority::Revocation, Priority::Urgent]);
}

#[test]
fn messages_in_doubt_hold_back_no_job() {
    let (world, sender) = (World::new(), Sender { node: 1, process: 1 });
    let first = write(&world, &vo(), &email(), Priority::Bulk).unwrap();
    world.decided(|tx| claim(tx, &first, &sender)).unwrap();
    world.store.run(|tx| end(tx, &first, &sender, true, &Outcome::Unknown("no response".into()))).unwrap();
    copy(&world, &first, 1..2_500);
    assert_eq!(world.store.look(count).unwrap()[&Kind::Mail], InOutbox { waiting: 0, in_doubt: 2_500 });
    update_limits(&world);
    assert!(has_room(&world, &vo(), Priority::Bulk));
}

#[test]
fn the_limit_of_a_queue_that_has_become_empty_is_removed() {
    let world = World::new();
    let full = LimitChange { queue: Queue::emails(&vo()), rejects: Some(Priority::Urgent) };
    world.store.run(|tx| change_limit(tx, &full)).unwrap();
    assert_eq!(accepted(&world, &vo(), &email()), [Priority::Revocation]);
    update_limits(&world);
    assert_eq!(accepted(&world, &vo(), &email()), Priority::ALL);
}

#[test]
fn a_backlog_hides_neither_urgent_messages_nor_other_realms() {
    let world = World::new();
    copy(&world, &write(&world, &vo(), &email(), Priority::Bulk).unwrap(), 1..40);
    world.pass(1);
    let urgent = write(&world, &vo(), &email(), Priority::Urgent).unwrap();
    let elsewhere = write(&world, &other_realm(), &email(), Priority::Bulk).unwrap();
    let due: Vec<_> = world.store.look(turns).unwrap().due.into_iter().map(|stored| stored.key).collect();
    assert!(due.contains(&urgent) && due.contains(&elsewhere) && due.len() < 40, "{due:?}");
}

#[test]
fn before_the_upgrade_is_finalised_realms_share_one_limit_that_spares_logouts() {
    let world = World::new();
    world.store.set_level(Level::PEOPLE);
    let at = write(&world, &vo(), &email(), Priority::Bulk).unwrap();
    let due = world.store.look(turns).unwrap().due;
    assert_eq!((&due[0].key, due[0].row.priority), (&at, 0), "nothing is stored that 0.3 does not know");
    let renew = |kind, waiting| {
        let counted = [(kind, InOutbox { waiting, in_doubt: 1 })].into();
        world.store.run(|tx| renew_shared_limit(tx, &counted)).unwrap()
    };
    assert!(!renew(Kind::Mail, MAX_WAITING - 2) && !renew(Kind::Webhook, MAX_WAITING));
    assert!(renew(Kind::Mail, MAX_WAITING - 1));
    assert_eq!(accepted(&world, &other_realm(), &email()), [Priority::Revocation]);
    world.pass(30);
    assert_eq!(accepted(&world, &other_realm(), &email()), Priority::ALL);
}
