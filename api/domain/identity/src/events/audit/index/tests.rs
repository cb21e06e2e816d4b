//! Tests that the audit index finds exactly what a scan finds, and leaves nothing behind.

use std::fmt::Write as _;

use proptest::prelude::*;
use raft_store_core::{AuditChain, ClusterLevel, DAY_MS, EncodedEvent, Key as _, Row as _, Table as _, Tx};
use serde_json::json;

use super::record::{IndexEntry, IndexedRange, entry_key};
use super::term::hash_terms;
use super::*;
use crate::events::audit::{self, AuditFilter, erase_completely, redact};
use crate::golden::{compare, hex};
use crate::ids::UserId;
use crate::testing::{TestRealm, proptest_config, root};

fn chain() -> AuditChain {
    AuditChain::Realm("vo".to_owned())
}

fn user(number: u16) -> UserId {
    UserId(u128::from(number).to_be_bytes())
}

fn body(users: impl IntoIterator<Item = u16>) -> Vec<u8> {
    let users: Vec<String> = users.into_iter().map(|number| user(number).to_string()).collect();
    json!({"what": "user.update", "object": "", "changes": {"users": users}}).to_string().into_bytes()
}

fn append(fixture: &TestRealm, bodies: impl IntoIterator<Item = Vec<u8>>) {
    let bodies: Vec<_> = bodies.into_iter().collect();
    fixture.commit(|tx| bodies.iter().for_each(|body| tx.audit(&chain(), EncodedEvent(body.clone()))));
}

fn update_index(fixture: &TestRealm) {
    while fixture.store.run(|tx| run_index_step(tx, &chain())).unwrap() {}
}

/// Runs the index and the pruning until neither has anything to do, as the job does.
fn maintain(fixture: &TestRealm) {
    update_index(fixture);
    while let Some(task) = fixture.store.with_view(|view| audit::next_task(view, &chain())).unwrap() {
        fixture.store.run(|tx| audit::apply_task(tx, &task, "")).unwrap();
        update_index(fixture);
    }
}

/// Returns the numbers of the events that have a term, by reading batches of at most `limit`.
fn find(fixture: &TestRealm, term: &AuditTerm, uses_index: bool, limit: u64) -> Vec<u64> {
    let mut numbers = Vec::new();
    let mut next = Some(u64::MAX);
    while let Some(end) = next {
        let terms = uses_index.then_some(std::slice::from_ref(term));
        let query = EventQuery { terms, numbers: 0..end, limit };
        let batch = fixture.store.with_view(|view| find_events(view, &chain(), &query)).unwrap();
        assert!(batch.events.len() as u64 <= limit && batch.next < Some(end));
        let matching = batch.events.iter().filter(|event| hash_terms(&event.body).contains(&term.hash()));
        numbers.extend(matching.map(|event| event.number));
        next = batch.next;
    }
    numbers
}

fn count_entries(fixture: &TestRealm) -> usize {
    fixture.store.with_view(|view| view.count(IndexEntries::ID)).unwrap()
}

proptest! {
    #![proptest_config(proptest_config(8, 200))]

    #[test]
    fn index_agrees_with_a_scan_and_is_empty_once_everything_is_pruned(
        operations in prop::collection::vec((0..8_u8, 0..600_u16), 10..30),
        limit in 1..200_u64,
    ) {
        let fixture = TestRealm::new();
        for (operation, number) in operations {
            match operation {
                0 | 1 => append(&fixture, (0..number / 4).map(|offset| body([offset % 3, number + offset]))),
                // Too many terms for one event, and too many for one block.
                2 => append(&fixture, [300, 250, 250, 250, 250].into_iter().zip(0..).map(|(count, part)| body((0..count).map(|offset| part * 300 + offset)))),
                3 => fixture.commit(|tx| redact(tx, &chain(), number.into(), |_| Some(body([2, 700]))).map(drop).unwrap()),
                4 => fixture.commit(|tx| erase_completely(tx, &chain(), number.into()).unwrap()),
                5 => fixture.advance_seconds(DAY_MS / 2000),
                6 => fixture.store.run(|tx| audit::set_retention(tx, &chain(), (number % 2 == 0).then_some(1), &root())).unwrap(),
                _ => maintain(&fixture),
            }
        }
        maintain(&fixture);
        for term in [0, 2, 700].map(|number| AuditTerm::Id(user(number).to_string())).into_iter().chain([AuditTerm::Erased]) {
            prop_assert_eq!(find(&fixture, &term, true, limit), find(&fixture, &term, false, 500), "{:?}", term);
        }
        fixture.store.run(|tx| audit::set_retention(tx, &chain(), Some(1), &root())).unwrap();
        fixture.advance_seconds(2 * DAY_MS / 1000);
        maintain(&fixture);
        prop_assert_eq!(fixture.store.with_view(|view| view.audit_events("vo", 1, 1)).unwrap(), []);
        prop_assert_eq!(count_entries(&fixture), 0);
    }
}

#[test]
fn term_in_more_blocks_than_one_call_reads_is_found_in_all() {
    let fixture = TestRealm::new();
    for _ in 0..70 {
        append(&fixture, (0..128).map(|offset| body((offset == 5).then_some(1))));
    }
    update_index(&fixture);
    assert_eq!(find(&fixture, &AuditTerm::Id(user(1).to_string()), true, 500).len(), 70);

    let filter = AuditFilter { user: Some(user(1)), limit: 100, ..AuditFilter::default() };
    let before = fixture.store.pairs_read();
    let page = fixture.store.with_view(|view| audit::search_chain(view, &chain(), &filter, None)).unwrap();
    assert_eq!((page.events.len(), page.next), (70, None), "one call searches more than 5,000 events");
    assert!(fixture.store.pairs_read() - before < 300);
}

#[test]
fn nothing_is_indexed_before_the_upgrade_is_finalised() {
    let fixture = TestRealm::new();
    fixture.store.set_level(ClusterLevel::RELEASE_0_3);
    append(&fixture, (0..200).map(|number| body([number])));
    update_index(&fixture);
    fixture.commit(|tx| erase_completely(tx, &chain(), 9).unwrap());
    assert_eq!(count_entries(&fixture), 0);
    assert_eq!(find(&fixture, &AuditTerm::Erased, true, 50), [9]);
    fixture.store.set_level(ClusterLevel::RELEASE_0_4);
    update_index(&fixture);
    assert!(count_entries(&fixture) > 100);
    assert_eq!(find(&fixture, &AuditTerm::Erased, true, 50), [9]);
}

#[test]
fn indexing_conflicts_with_a_concurrent_erasure_of_an_event() {
    let fixture = TestRealm::new();
    append(&fixture, (0..200).map(|number| body([number])));
    let index = |tx: &mut Tx<'_>| run_index_step(tx, &chain());
    let erase = |tx: &mut Tx<'_>| audit::erase_event(tx, &chain(), 9, &root());
    assert!(fixture.has_conflict(index, erase));
    assert!(fixture.has_conflict(erase, index));
}

#[test]
fn stored_format() {
    let id = user(1).to_string();
    let bodies = [
        json!({"what": "group.add_member", "address": "192.0.2.1", "request": user(2).to_string(), "object": id, "changes": {"user": id}}),
        json!({"what": "app_role.define", "object": "wiki/editor", "changes": {"includes": ["wiki/reader"]}}),
        json!({"what": "restore.repeat", "object": "fts", "changes": {"author": "user Mira", "role": "staff"}}),
        json!({"what": "access.refused", "object": "", "changes": {"refused": [{"network": "2001:db8::"}]}}),
    ];
    let mut lines = String::new();
    for body in bodies.iter().map(ToString::to_string).chain([String::new()]) {
        let hashes: Vec<String> = hash_terms(body.as_bytes()).iter().map(|term| hex(term)).collect();
        writeln!(lines, "{body}: {}", hashes.join(" ")).unwrap();
    }
    let (key, entry) = (entry_key(&chain(), [7; 8], 2), IndexEntry { offsets: vec![0, 127] });
    writeln!(lines, "{}: {} {}", IndexEntries::ID, hex(&key.to_bytes()), hex(&entry.encode_fields())).unwrap();
    let range = IndexedRange { first_block: 1, end_block: 2 };
    writeln!(lines, "{}: {}", IndexedRanges::ID, hex(&range.encode_fields())).unwrap();
    compare("audit_index.txt", &lines);
}
