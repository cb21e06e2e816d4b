//! Tests of archiving, searching, erasing and removing parts.

use std::ops::Range;

use raft_store_core::audit::{ChainBase, StoredEvent};
use raft_store_core::{DAY_SECS, EncodedEvent, Table as _, Timestamp, Tx};
use serde_json::json;

use super::testing::{FakeTarget, chain, load_parts, prune};
use super::*;
use crate::events::audit::{self, AuditFilter, IndexEntries, RedactedEvents};
use crate::events::subscription::{DeliveryCursor, DeliveryCursors};
use crate::golden::{compare, hex};
use crate::ids::UserId;
use crate::testing::{START, TestRealm, root, vo};

fn user(number: u16) -> UserId {
    UserId(u128::from(number).to_be_bytes())
}

fn body(number: u16) -> Vec<u8> {
    json!({ "what": "user.update", "object": user(number).to_string() }).to_string().into_bytes()
}

/// Appends one event for each of these users.
fn append(fixture: &TestRealm, users: Range<u16>) {
    for batch in users.collect::<Vec<_>>().chunks(500) {
        fixture.commit(|tx| batch.iter().for_each(|number| tx.audit(&chain(), EncodedEvent(body(*number)))));
    }
}

fn stored_events(fixture: &TestRealm) -> Vec<StoredEvent> {
    fixture.store.with_view(|view| view.audit_events("vo", 1, usize::MAX)).unwrap()
}

fn due_tasks(fixture: &TestRealm) -> Vec<ArchiveTask> {
    fixture.store.with_view(|view| list_tasks(view, &chain(), "c1", 9)).unwrap()
}

/// Creates a realm whose chain has three parts, about the users 0 to 9, 10 to 19 and 20 to 29, a day apart.
fn setup_with_parts() -> (TestRealm, FakeTarget) {
    let (fixture, mut target) = (TestRealm::new(), FakeTarget::default());
    for first in [0, 10, 20] {
        append(&fixture, first..first + 10);
        target.archive(&fixture);
        fixture.advance_seconds(DAY_SECS);
    }
    assert_eq!(load_parts(&fixture).len(), 3);
    (fixture, target)
}

/// Searches the store and the archive. Returns the bodies of the matching events, and the number of parts read.
fn search(fixture: &TestRealm, target: &FakeTarget, mut filter: AuditFilter<'_>) -> (Vec<Vec<u8>>, usize) {
    let (mut bodies, mut parts_read) = (Vec::new(), 0);
    loop {
        let mut page = fixture.store.with_view(|view| audit::search_chain(view, &chain(), &filter, None)).unwrap();
        if let Some(rest) = page.archived.take() {
            bodies.extend(page.events.drain(..).map(|event| event.body));
            match fixture.store.with_view(|view| rest.find_part(view, &filter)).unwrap() {
                PartLookup::Found(part) => {
                    parts_read += 1;
                    page = rest.search_part(&filter, &target.read(&part));
                }
                PartLookup::Continue(before) => page.next = Some(before),
                PartLookup::Finished => {}
            }
        }
        bodies.extend(page.events.into_iter().map(|event| event.body));
        if page.next.is_none() {
            return (bodies, parts_read);
        }
        filter.before = page.next;
    }
}

fn by_user(number: u16) -> AuditFilter<'static> {
    AuditFilter { user: Some(user(number)), limit: 100, ..AuditFilter::default() }
}

#[test]
fn old_events_move_into_bounded_parts_with_their_redacted_copies() {
    let (fixture, mut target) = (TestRealm::new(), FakeTarget::default());
    append(&fixture, 0..4200);
    prune(&fixture);
    fixture.commit(|tx| assert!(audit::redact(tx, &chain(), 9, |_| Some(body(9000))).unwrap()));
    fixture.advance_seconds(400 * DAY_SECS);
    assert!(due_tasks(&fixture).is_empty(), "archiving is off by default");
    let original = stored_events(&fixture);
    target.archive(&fixture);

    let (base, parts) = fixture.store.with_view(|view| list_parts(view, &chain())).unwrap();
    let archived: Vec<StoredEvent> = parts.iter().flat_map(|part| target.read(part).events).collect();
    assert_eq!((base, parts[0].row.last_event), (ChainBase::UNPRUNED, MAX_PART_EVENTS as u64));
    assert!(archived.starts_with(&original) && stored_events(&fixture).is_empty());
    let remaining = fixture.store.with_view(|view| Ok(view.count(IndexEntries::ID)? + view.count(RedactedEvents::ID)?));
    assert_eq!(remaining, Ok(0));
    assert_eq!(search(&fixture, &target, by_user(9000)), (vec![body(9000)], 1));
}

#[test]
fn part_waits_for_further_events_and_for_subscriptions() {
    let fixture = TestRealm::new();
    fixture.store.run(|tx| set_age(tx, &chain(), Some(100), &root())).unwrap();
    fixture.advance_seconds(150);
    assert!(due_tasks(&fixture).is_empty());
    fixture.advance_seconds(51);
    assert_eq!(due_tasks(&fixture), [ArchiveTask::Append]);
    fixture.commit(|tx| tx.put::<DeliveryCursors>((vo(), "hook".into()), DeliveryCursor::default()).unwrap().unwrap());
    fixture.advance_seconds(29 * DAY_SECS);
    assert!(due_tasks(&fixture).is_empty());
    fixture.advance_seconds(DAY_SECS);
    assert_eq!(due_tasks(&fixture), [ArchiveTask::Append]);
}

#[test]
fn search_reads_only_the_parts_that_may_match() {
    let (fixture, target) = setup_with_parts();
    append(&fixture, 15..16);
    assert_eq!(search(&fixture, &target, by_user(15)), (vec![body(15), body(15)], 1));
    assert_eq!(search(&fixture, &target, by_user(99)), (vec![], 0));
    let day = |days: u64| Some(Timestamp(START.0 + days * DAY_SECS * 1000));
    let second_day = |limit| AuditFilter { since: day(1), until: day(2), limit, ..AuditFilter::default() };
    let expected: Vec<_> = (10..20).rev().map(body).collect();
    assert_eq!(search(&fixture, &target, second_day(3)).0, expected);
    assert_eq!(search(&fixture, &target, second_day(100)), (expected, 1));
}

#[test]
fn page_of_events_spans_parts_and_the_store() {
    let (fixture, _) = setup_with_parts();
    append(&fixture, 30..40);
    let from = load_parts(&fixture)[1].row.last_event;
    let located = fixture.store.with_view(|view| locate_events(view, &chain(), from, 14)).unwrap();
    assert_eq!((located.base, located.parts.len(), located.stored.len()), (ChainBase::UNPRUNED, 2, 3));
}

#[test]
fn content_that_does_not_lead_from_the_base_to_the_head_is_rejected() {
    let (fixture, target) = setup_with_parts();
    let parts = load_parts(&fixture);
    let (mut altered, mut truncated) = (target.read(&parts[1]), target.read(&parts[1]));
    altered.events[3].body = body(99);
    truncated.events.pop();
    for content in [altered, truncated, target.read(&parts[2])] {
        assert_eq!(PartContent::decode(&parts[1], &content.encode()), None);
    }
}

#[test]
fn upload_is_not_recorded_after_an_erasure_or_once_its_object_counts_as_unused() {
    let (fixture, mut target) = setup_with_parts();
    append(&fixture, 30..40);
    fixture.advance_seconds(10);
    let (uploaded, content) = target.upload_next(&fixture).unwrap();
    let add = |tx: &mut Tx<'_>| add_part(tx, &uploaded, &content);
    let erase = |tx: &mut Tx<'_>| audit::erase_event(tx, &chain(), uploaded.part.row.first_event, &root());
    assert!(fixture.has_conflict(add, erase) && fixture.has_conflict(erase, add));
    fixture.store.run(erase).unwrap();
    assert_eq!(fixture.store.run(add), Ok(false));

    let (uploaded, content) = target.upload_next(&fixture).unwrap();
    let add = |tx: &mut Tx<'_>| add_part(tx, &uploaded, &content);
    let object = uploaded.part.row.object.as_str();
    fixture.store.run(|tx| review_object(tx, object, None)).unwrap();
    for seconds in [0, DAY_SECS] {
        fixture.advance_seconds(seconds);
        fixture.store.run(|tx| forget_object(tx, object)).unwrap();
        assert_eq!(fixture.store.run(add), Ok(false));
    }
    assert!(fixture.store.with_view(list_unused_objects).unwrap().is_empty());
}

#[test]
fn erased_event_is_hidden_immediately_and_removed_by_a_rewrite() {
    let (fixture, mut target) = setup_with_parts();
    let number = load_parts(&fixture)[1].row.first_event;
    fixture.store.run(|tx| audit::erase_event(tx, &chain(), number, &root())).unwrap();
    assert!(search(&fixture, &target, by_user(10)).0.is_empty());
    let old = load_parts(&fixture).remove(1);
    assert_eq!(due_tasks(&fixture), [ArchiveTask::Rewrite(old.row.last_event)]);

    let content = target.read(&old);
    let uploaded = target.upload(&fixture, old.row.clone(), &content);
    for is_current in [true, false] {
        assert_eq!(fixture.store.run(|tx| replace_part(tx, &old, &uploaded)), Ok(is_current));
    }
    assert!(due_tasks(&fixture).is_empty());
    assert_eq!(search(&fixture, &target, by_user(10)), (vec![], 0));
    assert!(target.read(&load_parts(&fixture)[1]).events[0].body.is_empty());
}

#[test]
fn retention_removes_whole_parts_before_any_later_event() {
    let (fixture, _) = setup_with_parts();
    let second = load_parts(&fixture).remove(1).row;
    let remove_expired = || while fixture.store.run(|tx| remove_expired_part(tx, &chain())).unwrap() {};
    fixture.store.run(|tx| set_age(tx, &chain(), None, &root())).unwrap();
    remove_expired();
    assert_eq!(load_parts(&fixture).len(), 3);

    fixture.store.run(|tx| audit::erase_event(tx, &chain(), 1, &root())).unwrap();
    fixture.store.run(|tx| audit::set_retention(tx, &chain(), Some(3), &root())).unwrap();
    remove_expired();
    let (base, parts) = fixture.store.with_view(|view| list_parts(view, &chain())).unwrap();
    assert_eq!((Some(base.head), base.checkpoint, parts.len()), (second.base_head(), b"checkpoint".to_vec(), 2));
    assert_eq!(fixture.store.with_view(|view| Ok(!list_erased_events(view, &chain(), 1)?.is_empty())), Ok(false));

    fixture.advance_seconds(4 * DAY_SECS);
    prune(&fixture);
    assert_eq!(stored_events(&fixture).len(), 3, "pruning these events would leave a gap after the parts");
    remove_expired();
    prune(&fixture);
    assert!(load_parts(&fixture).is_empty() && stored_events(&fixture).is_empty());
}

#[test]
fn status_reads_no_events() {
    let count_reads = |events| {
        let (fixture, _) = setup_with_parts();
        append(&fixture, 0..events);
        let before = fixture.store.pairs_read();
        let status = fixture.store.with_view(|view| list_chains(view, "c1", &root())).unwrap().remove(1);
        assert_eq!((status.stored_events, status.parts, status.archived_bytes), (u64::from(events), 3, 30));
        fixture.store.pairs_read() - before
    };
    assert_eq!(count_reads(1), count_reads(100));
}

#[test]
fn stored_format() {
    let event = |number: u16, body: Vec<u8>| StoredEvent {
        number: number.into(),
        index: raft_store_core::Revision(2),
        timestamp: Timestamp(3),
        body_digest: [4; 32],
        head: [5; 32],
        body,
    };
    let mut content = PartContent { events: vec![event(1, body(1)), event(2, body(2))], ..PartContent::default() };
    content.redact(2, body(3));
    compare("audit_archive.txt", &format!("{}\n{}\n", hex(&content.encode()), hex(&content.build_filter())));
}

#[test]
fn revision_before_a_time_is_found_among_the_parts() {
    let (fixture, _) = setup_with_parts();
    let (realm, parts) = (fixture.realm(), load_parts(&fixture));
    let find =
        |time_ms| fixture.store.with_view(|view| audit::revision_before(view, &realm, Timestamp(time_ms))).unwrap().0;
    let mut previous = 0;
    for part in &parts {
        assert_eq!([find(part.row.last_ms), find(part.row.last_ms + 1)], [previous, part.row.last_index]);
        previous = part.row.last_index;
    }
    assert!(parts.len() == 3 && previous > 0);
}
