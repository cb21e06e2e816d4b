//! Tests that an erasure through the indexes removes as much as one that scans, and reads less.

use raft_store_core::{AuditChain, ClusterLevel};
use serde_json::{Value, json};

use super::tests::{BERT, MIRA, PSEUDONYM, erase_completely, remaining_traces, setup, setup_at_level, traces};
use super::{ErasureScan, ErasureStep, ScanOutcome, StepOutcome, apply_step, erase};
use crate::Caller;
use crate::authentication::signin::testing::{ATTACKER_IP, HOME_IP};
use crate::clients::client::{Client, Clients};
use crate::events::audit::{self, AuditTerm, EventQuery};
use crate::events::event;
use crate::events::subscription::{ProvisionedUser, ProvisionedUsers};
use crate::ids::UserId;
use crate::testing::{TestRealm, id, root, vo};
use crate::users::access_review::{ReviewItem, ReviewItems};
use crate::users::admin_role::RoleHolder;
use crate::users::user::{Attribute, User, Users};

fn chain() -> AuditChain {
    AuditChain::Realm("vo".to_owned())
}

fn other_user(number: u32) -> UserId {
    UserId((u128::MAX << 64 | u128::from(number)).to_be_bytes())
}

/// Adds other users, each with a client, a review item, a provisioned account and an audit event, and then indexes the
/// audit log.
fn add_others(fixture: &TestRealm, numbers: std::ops::Range<u32>) {
    for number in numbers {
        let user = other_user(number);
        let caller = Caller::anonymous(ATTACKER_IP.parse().ok(), "r").as_user(user);
        fixture.commit(|tx| {
            let row = User { user_name: format!("other{number}"), status: 1, ..User::default() };
            tx.put::<Users>((vo(), user), row).unwrap().unwrap();
            tx.put::<Clients>((vo(), id(&format!("client{number}"))), Client::default()).unwrap().unwrap();
            let item = ReviewItem { retained_until_ms: u64::MAX, decided_by: BERT.0.to_vec(), ..ReviewItem::default() };
            tx.put::<ReviewItems>((vo(), 1, RoleHolder::User(user), String::new()), item).unwrap().unwrap();
            tx.put::<ProvisionedUsers>((vo(), "scim".to_owned(), user), ProvisionedUser::default()).unwrap().unwrap();
            event::record(tx, &chain(), "session.start", &user.to_string(), Value::Null, &caller).unwrap();
        });
    }
    while fixture.store.run(|tx| audit::run_index_step(tx, &chain())).unwrap() {}
}

/// Mentions Mira in the records of others, in each way that an erasure searches for.
fn add_mentions(fixture: &TestRealm) {
    let many_ids = (0..9).map(|number| other_user(number).to_string()).collect::<Vec<_>>().join(" ");
    let values = [format!("sponsored by {MIRA}."), "MVogt@Example.org".to_owned(), format!("{many_ids} {MIRA}")];
    fixture.commit(|tx| {
        for (value, number) in values.iter().zip(9000..) {
            let attributes = vec![Attribute { name: "sponsor".into(), value: value.clone(), ..Attribute::default() }];
            let row = User { user_name: format!("guest{number}"), status: 1, attributes, ..User::default() };
            tx.put::<Users>((vo(), other_user(number)), row).unwrap().unwrap();
        }
        for (holder, decided_by) in [(MIRA, BERT), (BERT, MIRA)] {
            let item =
                ReviewItem { retained_until_ms: u64::MAX, decided_by: decided_by.0.to_vec(), ..ReviewItem::default() };
            tx.put::<ReviewItems>((vo(), 2, RoleHolder::User(holder), String::new()), item).unwrap().unwrap();
        }
        for user in [MIRA, BERT] {
            let row = ProvisionedUser { rejection: format!("409 taken by {MIRA}"), ..ProvisionedUser::default() };
            tx.put::<ProvisionedUsers>((vo(), "scim".to_owned(), user), row).unwrap().unwrap();
        }
        let details = json!({ "note": format!("for {MIRA}") });
        event::record(tx, &AuditChain::Cluster, "backup.create", "b1", details, &Caller::system()).unwrap();
    });
}

#[test]
fn every_trace_is_removed_with_and_without_the_indexes() {
    for level in [ClusterLevel::RELEASE_0_3, ClusterLevel::RELEASE_0_4] {
        let fixture = setup_at_level(level);
        add_mentions(&fixture);
        add_others(&fixture, 0..150);
        erase_completely(&fixture, MIRA, PSEUDONYM);
        let mut traces = traces();
        traces.push(("address in an attribute", b"MVogt@Example.org".to_vec()));
        assert_eq!(remaining_traces(&fixture, &traces), [""; 0], "level {level}");
    }
}

#[test]
fn audit_index_no_longer_leads_from_an_erased_user_to_their_events() {
    let fixture = setup();
    add_others(&fixture, 0..150);
    let count_indexed = |term: AuditTerm| {
        let query = EventQuery { terms: Some(&[term]), numbers: 0..audit::BLOCK_SIZE + 1, limit: 500 };
        fixture.store.with_view(|view| audit::find_events(view, &chain(), &query)).unwrap().events.len()
    };
    let home = HOME_IP.parse().unwrap();
    let terms = [
        AuditTerm::Id(MIRA.to_string()),
        AuditTerm::Ip(home),
        AuditTerm::Network(home),
        AuditTerm::Author("mvogt".into()),
    ];
    assert!(terms.clone().map(count_indexed).iter().all(|count| *count > 0));
    erase_completely(&fixture, MIRA, PSEUDONYM);
    assert_eq!(terms.map(count_indexed), [0; 4]);
    assert!(count_indexed(AuditTerm::Id(PSEUDONYM.to_string())) > 0);
}

#[test]
fn erasure_reads_no_more_in_a_larger_realm() {
    let count_reads = |others| {
        let fixture = setup();
        add_others(&fixture, 0..others);
        let before = fixture.store.pairs_read();
        erase_completely(&fixture, MIRA, PSEUDONYM);
        assert!(fixture.store.with_view(|view| view.get::<Users>(&(vo(), MIRA))).unwrap().is_none());
        fixture.store.pairs_read() - before
    };
    let (small, large) = (count_reads(128), count_reads(640));
    assert!(large <= small + 20, "{small} reads, and then {large}");
}

#[test]
fn event_that_is_appended_during_the_redaction_is_redacted_too() {
    let fixture = setup();
    let key = (vo(), PSEUDONYM);
    fixture.transact(|tx| erase(tx, &vo(), MIRA, PSEUDONYM, &root())).unwrap();
    let mut scan = ErasureScan::new(key.clone());
    let mut has_appended = false;
    loop {
        let step = match fixture.store.with_view(|view| scan.scan_next(view)).unwrap() {
            ScanOutcome::Found(step) => step,
            ScanOutcome::Continue => continue,
            ScanOutcome::ArchivedPart(_) => unreachable!("nothing is archived"),
            ScanOutcome::Finished => break,
        };
        while fixture.store.run(|tx| apply_step(tx, &key, &step, &root())).unwrap() == StepOutcome::Repeat {}
        if matches!(step, ErasureStep::Events(..)) && !std::mem::replace(&mut has_appended, true) {
            let counts = json!({ "refused": [{ "subject": MIRA.to_string() }] });
            fixture.commit(|tx| event::record(tx, &chain(), "refused", "", counts.clone(), &root()).unwrap());
        }
    }
    assert!(has_appended && !fixture.state_contains(MIRA.to_string().as_bytes()));
}
