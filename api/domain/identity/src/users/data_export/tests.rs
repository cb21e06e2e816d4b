//! Tests that users can export all data held on them, and no secrets.

use std::collections::BTreeSet;

use prost::Message as _;
use prost::encoding::{DecodeContext, decode_key, skip_field};

use super::export_json::ToExportJson as _;
use super::exporters::EXPORTERS;
use super::*;
use crate::authentication::password;
use crate::authentication::session::testing::create_user;
use crate::authentication::signin::testing::{HOME_IP, begin_attempt, complete_to_session, correct_password_hash};
use crate::events::outbox::{self, EmailContent, MessageContent, NewMessage, Priority};
use crate::ids::UserId;
use crate::tables::{PERSONAL_DATA, PersonalData};
use crate::testing::{TestRealm, root, vo};
use crate::users::user::erasure_test::put_all_user_records;
use crate::users::user::golden_test::fully_populated_user;
use crate::users::user::{self, Email, Provenance, UserPatch};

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
fn every_field_of_a_user_record_is_exported() {
    let full_user = fully_populated_user();
    let exported = full_user.to_export_json();
    assert_eq!(exported.as_object().unwrap().len(), tags(&full_user.encode_to_vec()).len(), "{exported:#}");
    assert_eq!(exported["created"], "1970-01-01T00:00:00Z");
    assert_eq!(exported["emails"][0]["provenance"], "administrator");
}

#[test]
fn every_table_with_user_data_is_exported() {
    let exported_tables: BTreeSet<_> = EXPORTERS.iter().map(|(table, ..)| *table).collect();
    let personal_tables =
        PERSONAL_DATA.iter().filter(|(_, what)| matches!(what, PersonalData::Purged(..) | PersonalData::UserRecord));
    let missing: Vec<_> =
        personal_tables.filter(|(table, _)| !exported_tables.contains(table)).map(|(table, _)| *table).collect();
    assert_eq!(missing, [], "the data export must define how these records are shown to the user");
}

#[test]
fn export_has_all_records_and_audit_events_but_no_secrets_or_other_users() {
    let fixture = TestRealm::new();
    for (id, name) in [(MIRA, "mira"), (BERT, "bert")] {
        create_user(&fixture, id, name, Some(&correct_password_hash()));
    }
    fixture.commit(|tx| {
        put_all_user_records(tx, MIRA, BERT);
        password::put(tx, &vo(), MIRA, &correct_password_hash(), 5).unwrap();
    });
    let attempt = begin_attempt(&fixture, "mira", HOME_IP, None).unwrap();
    let session = complete_to_session(&fixture, &attempt, None).unwrap().session;
    let mira = Caller::session(&session, HOME_IP.parse().ok(), "r1");
    let records = fixture.store.with_view(|view| export_records(view, &vo(), MIRA, &mira)).unwrap().unwrap();
    let sections: BTreeSet<&str> = records.as_object().unwrap().keys().map(String::as_str).collect();
    let expected: BTreeSet<&str> =
        EXPORTERS.iter().map(|(_, name, _)| *name).filter(|name| *name != "messages").collect();
    assert_eq!(sections, expected);
    assert_eq!(records["person"]["user_name"], "mira");
    assert_eq!(records["sessions"].as_array().unwrap().len(), 2, "{records:#}");
    assert!(!records.to_string().contains("bert") && !records.to_string().contains("argon2"), "{records:#}");

    let audit_events = fixture.store.with_view(|view| export_audit_events(view, &vo(), MIRA, None, &mira)).unwrap();
    assert_eq!(audit_events.events[0]["what"], "session.start");
    assert_eq!(
        (&audit_events.events[0]["by"], &audit_events.events[0]["address"]),
        (&"yourself".into(), &HOME_IP.into())
    );
    assert!(audit_events.events.iter().any(|event| event["what"] == "user.create" && event["by"] == "operator"));
    assert_eq!(audit_events.next, None);
    assert!(
        fixture.store.with_view(|view| export_records(view, &vo(), BERT, &mira)).is_err(),
        "a user cannot export another user's data"
    );
    assert!(fixture.store.with_view(|view| export_records(view, &vo(), BERT, &root())).unwrap().is_some());
}

#[test]
fn entering_another_users_address_does_not_reveal_its_emails() {
    let fixture = TestRealm::new();
    create_user(&fixture, MIRA, "mira", None);
    for (to, random) in [("mira@example.org", 1), ("carl@example.org", 2)] {
        let content =
            MessageContent::Email(EmailContent { to: to.into(), subject: "Hello".into(), ..EmailContent::default() });
        let new =
            NewMessage { purpose: "test", content: &content, priority: Priority::Urgent, topic: "", valid_until: None };
        fixture.transact(|tx| outbox::enqueue(tx, Some(&vo()), &new, [random; 10])).unwrap();
    }
    let count_messages = || {
        let records = fixture.store.with_view(|view| export_records(view, &vo(), MIRA, &root())).unwrap().unwrap();
        records["messages"].as_array().map_or(0, Vec::len)
    };
    assert_eq!(count_messages(), 1);
    let anothers = Email { value: "carl@example.org".into(), ..Email::default() };
    let patch = UserPatch { emails: Some(vec![anothers]), ..UserPatch::default() };
    let realm = fixture.realm();
    fixture.transact(|tx| user::update(tx, &realm, MIRA, &patch, None, Provenance::SelfService, &root())).unwrap();
    assert_eq!(count_messages(), 0);
}
