//! Tests that users can export all data held on them, and no secrets.

use std::collections::BTreeSet;

use prost::Message as _;
use prost::encoding::{DecodeContext, decode_key, skip_field};

use super::record::SHOWN;
use super::shown::Shown as _;
use super::*;
use crate::ids::UserId;
use crate::outbox::{self, Content, Mail, NewMessage, Priority};
use crate::password;
use crate::session::testing::person;
use crate::signin::testing::{HOME, ended, right_hash, tried};
use crate::tables::{OF_PEOPLE, OfPeople};
use crate::testing::{World, root, vo};
use crate::user::{self, Email, Provenance, UserPatch};
use crate::users::user::erasure_test::put_all;
use crate::users::user::golden_test::whole_user;

const MIRA: UserId = UserId([0xa7; 16]);
const BERT: UserId = UserId([0xb2; 16]);

/// Returns the tags of the fields that are set in an encoded record.
fn tags(mut bytes: &[u8]) -> BTreeSet<u32> {
    let mut tags = BTreeSet::new();
    while !bytes.is_empty() {
        let (tag, kind) = decode_key(&mut bytes).unwrap();
        skip_field(kind, tag, &mut bytes, DecodeContext::default()).unwrap();
        tags.insert(tag);
    }
    tags
}

#[test]
fn each_field_of_a_persons_record_is_told() {
    let whole = whole_user();
    let shown = whole.shown();
    assert_eq!(shown.as_object().unwrap().len(), tags(&whole.encode_to_vec()).len(), "{shown:#}");
    assert_eq!(shown["created"], "1970-01-01T00:00:00Z");
    assert_eq!(shown["emails"][0]["provenance"], "administrator");
}

#[test]
fn no_table_with_something_of_people_is_missing() {
    let known: BTreeSet<_> = SHOWN.iter().map(|(table, ..)| *table).collect();
    let held = OF_PEOPLE.iter().filter(|(_, what)| matches!(what, OfPeople::Removed(..) | OfPeople::Themselves));
    let missing: Vec<_> = held.filter(|(table, _)| !known.contains(table)).map(|(table, _)| *table).collect();
    assert_eq!(missing, [], "own_data/record.rs has to say how these records are shown to the person");
}

#[test]
fn people_get_all_records_and_their_history_without_secrets_and_without_others() {
    let world = World::new();
    for (id, name) in [(MIRA, "mira"), (BERT, "bert")] {
        person(&world, id, name, Some(&right_hash()));
    }
    world.commit(|tx| {
        put_all(tx, MIRA, BERT);
        password::put(tx, &vo(), MIRA, &right_hash(), 5).unwrap();
    });
    let attempt = tried(&world, "mira", HOME, None).unwrap();
    let session = ended(&world, &attempt, true, None).unwrap().session;
    let mira = Caller::session(&session, HOME.parse().ok(), "r1");
    let own = world.store.look(|view| records(view, &vo(), MIRA, &mira)).unwrap().unwrap();
    let sections: BTreeSet<&str> = own.as_object().unwrap().keys().map(String::as_str).collect();
    let expected: BTreeSet<&str> = SHOWN.iter().map(|(_, name, _)| *name).filter(|name| *name != "messages").collect();
    assert_eq!(sections, expected);
    assert_eq!(own["person"]["user_name"], "mira");
    assert_eq!(own["sessions"].as_array().unwrap().len(), 2, "{own:#}");
    assert!(!own.to_string().contains("bert") && !own.to_string().contains("argon2"), "{own:#}");

    let told = world.store.look(|view| history(view, &vo(), MIRA, None, &mira)).unwrap();
    assert_eq!(told.events[0]["what"], "session.start");
    assert_eq!((&told.events[0]["by"], &told.events[0]["address"]), (&"yourself".into(), &HOME.into()));
    assert!(told.events.iter().any(|event| event["what"] == "user.create" && event["by"] == "operator"));
    assert_eq!(told.next, None);
    assert!(world.store.look(|view| records(view, &vo(), BERT, &mira)).is_err(), "others' data is others'");
    assert!(world.store.look(|view| records(view, &vo(), BERT, &root())).unwrap().is_some());
}

#[test]
fn whoever_writes_down_anothers_address_does_not_learn_which_mails_went_there() {
    let world = World::new();
    person(&world, MIRA, "mira", None);
    for (to, random) in [("mira@example.org", 1), ("carl@example.org", 2)] {
        let content = Content::Mail(Mail { to: to.into(), subject: "Hello".into(), ..Mail::default() });
        let new =
            NewMessage { about: "test", content: &content, priority: Priority::Urgent, topic: "", valid_until: None };
        world.decided(|tx| outbox::put(tx, Some(&vo()), &new, [random; 10])).unwrap();
    }
    let told = || {
        let own = world.store.look(|view| records(view, &vo(), MIRA, &root())).unwrap().unwrap();
        own["messages"].as_array().map_or(0, Vec::len)
    };
    assert_eq!(told(), 1);
    let anothers = Email { value: "carl@example.org".into(), ..Email::default() };
    let patch = UserPatch { emails: Some(vec![anothers]), ..UserPatch::default() };
    let realm = world.realm();
    world.decided(|tx| user::update(tx, &realm, MIRA, &patch, None, Provenance::Themselves, &root())).unwrap();
    assert_eq!(told(), 0);
}
