//! Tests that a report from the audit index equals one from the whole chain, and reads less.

use std::time::Duration;

use proptest::prelude::*;
use raft_store_core::EncodedEvent;
use woad_identity::access::Permission;
use woad_identity::lifecycle::erasure::{self, ErasureScan, ScanOutcome, StepOutcome};
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::users::admin_role::RoleHolder::{Group, User};
use woad_identity::users::group;

use super::*;
use crate::report::RunningReport;
use crate::report::access_filter::COLUMNS;
use crate::role;
use crate::testing::{BEN, Fixture, MIRA, UNLIMITED, gid, hour, role_name, root, vo};

const ROLES: [&str; 3] = ["wiki/reader", "wiki/editor", "staff"];

/// Adds events about nobody, and indexes all complete blocks.
fn add_other_events(fixture: &Fixture, count: usize) {
    let chain = AuditChain::Realm(vo().to_string());
    let add = |tx: &mut raft_store_core::Tx<'_>| {
        for _ in 0..count {
            tx.audit(&chain, EncodedEvent(br#"{"what":"session.start","object":"other"}"#.to_vec()));
        }
        Ok(())
    };
    fixture.run(add).unwrap();
    while fixture.memory_store.run(|tx| audit::run_index_step(tx, &chain)).unwrap() {}
}

fn run_from(fixture: &Fixture, first: ReportPhase, filter: &AccessFilter, time_ms: u64) -> ReportTable {
    let step = build_step_from(first, filter.clone(), time_ms);
    fixture.run_report(RunningReport::new(&vo(), &root(), Permission::ReadAudit, COLUMNS, step, None), usize::MAX)
}

/// Attempts a change, which may be rejected.
fn try_change(fixture: &Fixture, operation: u8, first: u8, second: u8) {
    let user = [MIRA, BEN][usize::from(first % 2)];
    let (group, role) = (gid(second + 1), role_name(ROLES[usize::from(second)]));
    let holder = if operation.is_multiple_of(2) { User(user) } else { Group(gid(first + 1)) };
    let provenance = woad_identity::users::user::Provenance::Administrator;
    let _ = match operation {
        0..=2 => fixture
            .run(|tx| group::add_member(tx, &vo(), user, group, None, provenance, &root()).into_result().map(drop)),
        3 => fixture.run(|tx| group::remove_member(tx, &vo(), user, group, &root()).into_result()),
        4..=7 => fixture.run(|tx| role::grant(tx, &vo(), &role, holder, UNLIMITED, &root()).map(drop)),
        8 | 9 => fixture.run(|tx| role::revoke(tx, &vo(), &role, holder, &root())),
        10 => fixture.run(|tx| role::delete(tx, &vo(), &role, &root())),
        11 | 12 => {
            fixture.define_role_as(ROLES[usize::from(second)], &ROLES[..usize::from(first.min(second))], &root())
        }
        13 => {
            let parent = (first != second).then(|| gid(first + 1));
            fixture.run(|tx| group::set_parent(tx, &vo(), group, parent, &root()).into_result().map(drop))
        }
        _ => fixture.run(|tx| group::delete_with_members(tx, &vo(), group, &root()).into_result()),
    };
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]

    #[test]
    fn index_gives_the_same_report_as_the_whole_chain(changes in prop::collection::vec((0..15_u8, 0..3_u8, 0..3_u8), 10..40)) {
        let fixture = Fixture::new();
        fixture.create_group(1, "cms", None);
        fixture.create_group(2, "pilots", Some(1));
        fixture.create_group(3, "atlas", None);
        for role in ROLES {
            fixture.define_role(role, &[]);
        }
        for (operation, first, second) in &changes {
            try_change(&fixture, *operation, *first, *second);
            add_other_events(&fixture, 15);
            fixture.advance_time(Duration::from_secs(3600));
        }
        let mut filters = vec![AccessFilter::User(MIRA), AccessFilter::Application("wiki".to_owned())];
        filters.extend([1, 2, 3].map(|number| AccessFilter::Group(gid(number))));
        filters.extend(ROLES.map(|role| AccessFilter::Role(role_name(role))));
        for time_ms in [changes.len() / 2, changes.len()].map(|hours| hour(hours as u64)) {
            for filter in &filters {
                let replayed = run_from(&fixture, ReportPhase::ReplayAll(0), filter, time_ms);
                prop_assert_eq!(run_from(&fixture, ReportPhase::Start, filter, time_ms), replayed, "{:?}", filter);
            }
        }
    }
}

#[test]
fn past_access_of_one_user_reads_no_more_in_a_longer_chain() {
    let fixture = Fixture::new();
    fixture.define_role("wiki/reader", &[]);
    fixture.join(MIRA, fixture.create_group(1, "cms", None));
    fixture.grant_role("wiki/reader", Group(gid(1)));
    let count_reads = |blocks: usize| {
        add_other_events(&fixture, blocks * 128);
        let before = fixture.memory_store.pairs_read();
        let table = run_from(&fixture, ReportPhase::Start, &AccessFilter::User(MIRA), hour(0));
        assert_eq!((table.complete, table.rows.len()), (true, 2));
        fixture.memory_store.pairs_read() - before
    };
    let (short, long) = (count_reads(2), count_reads(20));
    assert!(long <= short + 10, "{short} reads, and then {long}");
}

#[test]
fn unindexed_events_are_read_once_for_all_topics() {
    let fixture = Fixture::new();
    fixture.define_role("wiki/reader", &[]);
    fixture.join(MIRA, fixture.create_group(1, "cms", None));
    fixture.grant_role("wiki/reader", Group(gid(1)));
    let count_reads = |added: u64| {
        add_other_events(&fixture, usize::try_from(added).unwrap());
        let before = fixture.memory_store.pairs_read();
        let table = run_from(&fixture, ReportPhase::Start, &AccessFilter::User(MIRA), hour(0));
        assert_eq!((table.complete, table.rows.len()), (true, 2));
        fixture.memory_store.pairs_read() - before
    };
    let existing = fixture.memory_store.with_view(|view| view.audit_head(vo().as_str())).unwrap().count;
    let (indexed, with_tail) = (count_reads(2 * audit::BLOCK_SIZE - existing), count_reads(100));
    assert!(with_tail < indexed + 200, "{indexed} reads, and then {with_tail}");
}

#[test]
fn erased_event_makes_a_report_from_the_index_incomplete() {
    let fixture = Fixture::new();
    add_other_events(&fixture, 300);
    let chain = AuditChain::Realm(vo().to_string());
    fixture.memory_store.run(|tx| audit::erase_event(tx, &chain, 100, &root())).unwrap();
    assert_eq!(run_from(&fixture, ReportPhase::Start, &AccessFilter::User(MIRA), hour(0)).missing, Some(ERASED));
}

#[test]
fn holder_of_a_client_role_is_found_although_the_definition_was_erased() {
    let fixture = Fixture::new();
    let chain = AuditChain::Realm(vo().to_string());
    fixture.define_role("wiki/reader", &[]);
    let definition = fixture.memory_store.with_view(|view| view.audit_head(chain.name())).unwrap().count;
    fixture.grant_role("wiki/reader", User(MIRA));
    add_other_events(&fixture, 200);
    fixture.memory_store.run(|tx| audit::erase_event(tx, &chain, definition, &root())).unwrap();
    let table = run_from(&fixture, ReportPhase::Start, &AccessFilter::Application("wiki".to_owned()), hour(0));
    assert_eq!(table.rows.len(), 1);
}

#[test]
fn erased_user_has_no_access_after_the_erasure() {
    let fixture = Fixture::new();
    fixture.join(MIRA, fixture.create_group(1, "cms", None));
    fixture.advance_time(Duration::from_secs(3600));
    let key = (vo(), woad_identity::UserId([0xee; 16]));
    fixture.run_operation(|tx| erasure::erase(tx, &vo(), MIRA, key.1, &root()));
    let mut scan = ErasureScan::new(key.clone());
    loop {
        match fixture.memory_store.with_view(|view| scan.scan_next(view)).unwrap() {
            ScanOutcome::Found(step) => {
                let apply = || fixture.memory_store.run(|tx| erasure::apply_step(tx, &key, &step, &root())).unwrap();
                while apply() == StepOutcome::Repeat {}
            }
            ScanOutcome::Continue => {}
            ScanOutcome::ArchivedPart(_) => unreachable!("nothing is archived"),
            ScanOutcome::Finished => break,
        }
    }
    let count_rows =
        |hours| run_from(&fixture, ReportPhase::Start, &AccessFilter::Group(gid(1)), hour(hours)).rows.len();
    assert_eq!([0, 1].map(count_rows), [1, 0]);
}
