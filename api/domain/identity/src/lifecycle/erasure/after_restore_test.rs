//! Tests that erased users stay erased after a restore from an older backup.

use raft_store_core::{AuditChain, TxDecision};
use serde_json::{Value, json};

use super::recognise_test::try_import;
use super::tests::{BERT, MIRA, PSEUDONYM, erase_completely, remaining_traces, run_erasure_job, setup, traces};
use super::*;
use crate::Caller;
use crate::authentication::session::testing::{create_user, set_active};
use crate::authentication::signin::testing::HOME_IP;
use crate::clients::client::{Client, Clients};
use crate::events::{audit, event};
use crate::ids::{InvitationId, RequestId, UserId};
use crate::lifecycle::invitation::{Invitation, Invitations};
use crate::lifecycle::registration::{RegistrationRequest, RegistrationRequests, RequestStatus};
use crate::restore::testing::{begin_restore, find_revocations, fork_restore_point};
use crate::restore::{RevocationKind, RevocationTarget};
use crate::testing::{TestRealm, id, root, vo};
use crate::users::user::{self, CreateUserError, Email, Provenance, UserPatch, Users};

/// Restores `point` as a new incarnation, and reapplies the erasures found in `last`.
fn restore_and_erase_again(point: &TestRealm, last: &TestRealm) -> TestRealm {
    let new = begin_restore(point, 1);
    let erasures = point
        .store
        .with_view(|past| Ok(last.store.with_view(|last| list_erased_since(past, last, &vo())).unwrap()))
        .unwrap();
    assert_eq!(erasures.len(), 1);
    for erasure in &erasures {
        new.store.run(|tx| erase_again(tx, erasure).map(TxDecision::Commit)).unwrap();
    }
    new
}

#[test]
fn a_restore_from_an_older_backup_erases_again() {
    let fixture = setup();
    let before = fork_restore_point(&fixture);
    erase_completely(&fixture, MIRA, PSEUDONYM);
    assert!(before.state_contains(b"mvogt"));
    let new = restore_and_erase_again(&before, &fixture);
    assert!(
        new.store.with_view(|view| user::get(view, &vo(), MIRA)).unwrap().is_none(),
        "the user is deleted immediately, as an extract requires"
    );
    run_erasure_job(&new);
    assert_eq!(remaining_traces(&new, &traces()), Vec::<&str>::new());
    assert_eq!(try_import(&new, UserId([3; 16]), "mvogt", &[]), Err(CreateUserError::Erased));
    set_active(&new, BERT, true);
}

#[test]
fn a_user_deleted_before_the_backup_and_erased_after_it_is_erased_again() {
    let fixture = setup();
    fixture.transact(|tx| user::delete(tx, &vo(), MIRA, &root())).unwrap();
    while fixture.store.run(|tx| user::purge_step(tx, &vo(), MIRA)).unwrap() == user::PurgeProgress::More {}
    let before = fork_restore_point(&fixture);
    erase_completely(&fixture, MIRA, PSEUDONYM);
    let new = restore_and_erase_again(&before, &fixture);
    assert!(new.state_contains(MIRA.to_string().as_bytes()), "the audit log keeps the user's id");
    run_erasure_job(&new);
    assert!(!new.state_contains(MIRA.to_string().as_bytes()) && !new.state_contains(HOME_IP.as_bytes()));
}

#[test]
fn an_applicant_who_was_approved_and_erased_after_the_backup_is_erased_again() {
    let fixture = TestRealm::new();
    fixture.commit(|tx| {
        for (number, account, name) in [(1, MIRA, "mvogt"), (2, BERT, "bert")] {
            let request = RegistrationRequest {
                user_name: name.to_owned(),
                email: format!("{name}@example.org"),
                account: account.0.to_vec(),
                status: RequestStatus::Confirmed.stored().into(),
                ..RegistrationRequest::default()
            };
            tx.put::<RegistrationRequests>((vo(), RequestId([number; 16])), request).unwrap().unwrap();
        }
    });
    let before = fork_restore_point(&fixture);
    create_user(&fixture, MIRA, "mvogt", None);
    erase_completely(&fixture, MIRA, PSEUDONYM);
    let new = restore_and_erase_again(&before, &fixture);
    run_erasure_job(&new);
    assert!(!new.state_contains(b"mvogt") && new.state_contains(b"bert@example.org"));
}

/// Erases a user who was renamed to `later_name` after the restore point, restores before the job has run, and returns
/// the authors of an event in which the restore lists both names.
fn authors_after_interrupted_erasure(later_name: &str) -> Value {
    let fixture = TestRealm::new();
    create_user(&fixture, MIRA, "mvogt", None);
    create_user(&fixture, BERT, "bert", None);
    let before = fork_restore_point(&fixture);
    for (id, name) in [(BERT, "albert"), (MIRA, later_name)] {
        let (realm, patch) = (fixture.realm(), UserPatch { user_name: Some(name.to_owned()), ..UserPatch::default() });
        fixture.transact(|tx| user::update(tx, &realm, id, &patch, None, Provenance::Administrator, &root())).unwrap();
    }
    fixture.transact(|tx| erase(tx, &vo(), MIRA, PSEUDONYM, &root())).unwrap();
    let new = restore_and_erase_again(&before, &fixture);
    let (chain, changes) = (AuditChain::Realm("vo".to_owned()), json!({ "left_out": ["mvogt", later_name] }));
    new.commit(|tx| event::record(tx, &chain, "realm.restore", "vo", changes.clone(), &root()).unwrap());
    let number = new.store.with_view(|view| view.audit_head("vo")).unwrap().count;
    run_erasure_job(&new);
    let redacted = new.store.with_view(|view| view.get::<audit::RedactedEvents>(&("vo".to_owned(), number))).unwrap();
    serde_json::from_slice::<Value>(&redacted.unwrap().row.body).unwrap()["changes"]["left_out"].take()
}

#[test]
fn an_interrupted_erasure_removes_a_later_user_name_unless_a_restored_user_has_it() {
    let pseudonym = format!("user {PSEUDONYM}");
    assert_eq!(authors_after_interrupted_erasure("mlund"), json!([pseudonym, pseudonym]));
    assert_eq!(authors_after_interrupted_erasure("bert"), json!([pseudonym, "bert"]));
}

/// How far an erasure has got when a restore begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ErasureState {
    Started,
    Completed,
}

/// Changes the email addresses of Bert and Mira after the restore point, erases Mira, restores before or after the job
/// has run, and completes the erasure. Before the restore point, a client has `mira_email` as its contact, and Bert has
/// registered. Returns whether the contact remains, and whether Bert's registration request counted as Mira's.
fn restore_after_email_changes(bert_email: &str, mira_email: &str, state: ErasureState) -> (bool, bool) {
    let fixture = TestRealm::new();
    create_user(&fixture, MIRA, "mvogt", None);
    create_user(&fixture, BERT, "bert", None);
    let (client_key, request_id) = ((vo(), id("srm")), RequestId([1; 16]));
    fixture.commit(|tx| {
        let client = Client { contacts: vec![mira_email.to_owned()], ..Client::default() };
        tx.put::<Clients>(client_key.clone(), client).unwrap().unwrap();
        let (email, account) = ("bert@example.org".to_owned(), BERT.0.to_vec());
        let request = RegistrationRequest { email, account, ..RegistrationRequest::default() };
        tx.put::<RegistrationRequests>((vo(), request_id), request).unwrap().unwrap();
    });
    let before = fork_restore_point(&fixture);
    for (id, address) in [(BERT, bert_email), (MIRA, mira_email)] {
        // The record is written directly, because this realm rejects duplicate addresses.
        fixture.commit(|tx| {
            let mut account = user::get(tx, &vo(), id).unwrap().unwrap();
            account.row.emails = vec![Email { value: address.to_owned(), ..Email::default() }];
            tx.put::<Users>(account.key, account.row).unwrap().unwrap();
        });
    }
    fixture.transact(|tx| erase(tx, &vo(), MIRA, PSEUDONYM, &root())).unwrap();
    if state == ErasureState::Completed {
        run_erasure_job(&fixture);
    }
    let new = restore_and_erase_again(&before, &fixture);
    let erasure = new.store.with_view(|view| view.get::<ErasedUsers>(&(vo(), PSEUDONYM))).unwrap().unwrap();
    let has_request = erasure.row.traces.unwrap().registration_requests.contains(&request_id.0.to_vec());
    run_erasure_job(&new);
    let client = new.store.with_view(|view| view.get::<Clients>(&client_key)).unwrap().unwrap();
    (client.row.contacts == [mira_email], has_request)
}

#[test]
fn a_reapplied_erasure_removes_a_later_email_address() {
    for (bert_email, mira_email) in [
        ("albert@example.org", "mlund@example.org"),
        // Only Mira had this address at the restore point.
        ("mvogt@example.org", "mvogt@example.org"),
        ("mvogt@example.org", "MVogt@example.org"),
    ] {
        for state in [ErasureState::Started, ErasureState::Completed] {
            assert_eq!(
                restore_after_email_changes(bert_email, mira_email, state),
                (false, false),
                "{mira_email}, {state:?}"
            );
        }
    }
}

#[test]
fn a_reapplied_erasure_spares_a_later_email_address_that_another_user_had() {
    for (bert_email, mira_email) in
        [("albert@example.org", "bert@example.org"), ("team@example.org", "team@example.org")]
    {
        for state in [ErasureState::Started, ErasureState::Completed] {
            assert_eq!(
                restore_after_email_changes(bert_email, mira_email, state),
                (true, false),
                "{mira_email}, {state:?}"
            );
        }
    }
}

#[test]
fn records_with_the_address_of_a_user_who_was_created_and_erased_after_the_backup_are_removed_again() {
    let fixture = TestRealm::new();
    fixture.commit(|tx| {
        for (number, name) in [(1, "anna"), (2, "bert"), (3, "MVogt")] {
            let (id, email) = ([number; 16], format!("{name}@example.org"));
            let invitation = Invitation { email: email.clone(), expires_ms: u64::MAX, ..Invitation::default() };
            tx.put::<Invitations>((vo(), InvitationId(id)), invitation).unwrap().unwrap();
            let request = RegistrationRequest { email, account: id.to_vec(), ..RegistrationRequest::default() };
            tx.put::<RegistrationRequests>((vo(), RequestId(id)), request).unwrap().unwrap();
        }
    });
    let before = fork_restore_point(&fixture);
    create_user(&fixture, MIRA, "mvogt", None);
    erase_completely(&fixture, MIRA, PSEUDONYM);
    let new = restore_and_erase_again(&before, &fixture);
    assert!(new.state_contains(b"MVogt"));
    let removed = run_erasure_job(&new);
    assert!(!new.state_contains(b"MVogt") && new.state_contains(b"bert@example.org"));
    assert!(removed.contains(&("users".to_owned(), 1)), "the first erasure's counts are kept: {removed:?}");
}

#[test]
fn a_reapplied_erasure_spares_an_earlier_applicant_and_a_contact_that_equals_the_user_name() {
    for state in [ErasureState::Started, ErasureState::Completed] {
        let fixture = TestRealm::new();
        let (client_key, request_key) = ((vo(), id("srm")), (vo(), RequestId([1; 16])));
        fixture.commit(|tx| {
            let client = Client { contacts: vec!["mvogt".to_owned()], ..Client::default() };
            tx.put::<Clients>(client_key.clone(), client).unwrap().unwrap();
            let request = RegistrationRequest {
                email: "mvogt@example.org".to_owned(),
                account: BERT.0.to_vec(),
                status: RequestStatus::Confirmed.stored().into(),
                ..RegistrationRequest::default()
            };
            tx.put::<RegistrationRequests>(request_key.clone(), request).unwrap().unwrap();
        });
        let before = fork_restore_point(&fixture);
        create_user(&fixture, BERT, "bert", None);
        create_user(&fixture, MIRA, "mvogt", None);
        fixture.transact(|tx| erase(tx, &vo(), MIRA, PSEUDONYM, &root())).unwrap();
        if state == ErasureState::Completed {
            run_erasure_job(&fixture);
        }
        let new = restore_and_erase_again(&before, &fixture);
        run_erasure_job(&new);
        let client = new.store.with_view(|view| view.get::<Clients>(&client_key)).unwrap().unwrap();
        assert_eq!(client.row.contacts, ["mvogt"], "{state:?}");
        assert!(
            new.store.with_view(|view| view.get::<RegistrationRequests>(&request_key)).unwrap().is_some(),
            "{state:?}"
        );
    }
}

/// Nothing remains of such events except the fact that they happened.
#[test]
fn revocations_by_a_user_who_was_later_erased_do_not_block_a_restore() {
    let fixture = setup();
    let before = fork_restore_point(&fixture);
    let chain = AuditChain::Realm("vo".to_owned());
    let mira = Caller::anonymous(None, "r5").as_user(MIRA);
    fixture.commit(|tx| {
        event::record(tx, &chain, "consent.remove", &MIRA.to_string(), json!({ "client": "fts" }), &mira).unwrap();
    });
    assert_eq!(find_revocations(&before, &fixture).len(), 1);
    erase_completely(&fixture, MIRA, PSEUDONYM);
    assert!(find_revocations(&before, &fixture).is_empty());
}

#[test]
fn a_restore_with_missing_events_does_not_count_erased_users_as_deleted() {
    let fixture = TestRealm::new();
    for (user_id, name) in [(MIRA, "mira"), (BERT, "bert")] {
        create_user(&fixture, user_id, name, None);
    }
    let before = fork_restore_point(&fixture);
    let count_events = || fixture.store.with_view(|view| Ok(view.audit_head("vo")?.count)).unwrap();
    let first = count_events() + 1;
    erase_completely(&fixture, MIRA, PSEUDONYM);
    fixture.transact(|tx| user::delete(tx, &vo(), BERT, &root())).unwrap();
    while fixture.store.run(|tx| user::purge_step(tx, &vo(), BERT)).unwrap() == user::PurgeProgress::More {}
    for number in first..=count_events() {
        fixture.store.run(|tx| audit::erase_event(tx, &AuditChain::Realm("vo".to_owned()), number, &root())).unwrap();
    }
    let revocations = find_revocations(&before, &fixture);
    let deleted = revocations
        .iter()
        .filter(|erasure| erasure.kind == RevocationKind::Deletion)
        .map(|erasure| erasure.target.clone());
    assert_eq!(deleted.collect::<Vec<_>>(), [RevocationTarget::User(BERT)]);
}
