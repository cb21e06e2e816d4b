use raft_store_core::StoreError;

use super::*;
use crate::access::{self, Permission};
use crate::events::rejection::{self, FlushKind, ProcessRun, RejectionCounter, RejectionKind};
use crate::ids::GroupId;
use crate::testing::{START, TestRealm, root, vo};
use crate::users::group::{self, NewGroup};
use crate::users::user::{self, NewUser, Provenance, UserPatch};

const ALICE: UserId = UserId([1; 16]);
const BOB: UserId = UserId([2; 16]);
const GROUP: GroupId = GroupId([3; 16]);

fn admin() -> Caller {
    Caller::operator("ann", Some("10.0.0.7".parse().unwrap()), "r2")
}

/// Second 0: the realm is created. 1: alice and bob are created. 2: ann adds alice to a group. 3: ann suspends bob.
fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    let realm = fixture.realm();
    fixture.advance_seconds(1);
    for (id, name) in [(ALICE, "alice"), (BOB, "bob")] {
        let fields = UserPatch { user_name: Some(name.to_owned()), ..UserPatch::default() };
        let new = NewUser { id, fields, provenance: Provenance::Import };
        fixture.transact(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
    }
    fixture.advance_seconds(1);
    let new = NewGroup { id: GROUP, name: "atlas".to_owned(), ..NewGroup::default() };
    fixture.transact(|tx| group::create(tx, &vo(), &new, &admin())).unwrap();
    fixture
        .transact(|tx| group::add_member(tx, &vo(), ALICE, GROUP, None, Provenance::Administrator, &admin()))
        .unwrap();
    fixture.advance_seconds(1);
    fixture.transact(|tx| user::suspend(tx, &vo(), BOB, &admin())).unwrap();
    fixture
}

fn run_search(fixture: &TestRealm, search: &AuditFilter<'_>) -> AuditSearchPage {
    let caller = root();
    fixture
        .store
        .with_view(|view| access::authorize_read(view, &vo(), &caller, Permission::ReadRealm)?.audit_events(search))
        .unwrap()
}

/// Returns the names of the matching events, newest first, with `-` for an erased one.
fn found_names(fixture: &TestRealm, filter: AuditFilter<'_>) -> Vec<String> {
    let page = run_search(fixture, &AuditFilter { limit: 100, ..filter });
    assert_eq!(page.next, None);
    let event_name = |body: &[u8]| {
        serde_json::from_slice::<AuditEventBody<'_>>(body).map_or("-".to_owned(), |event| event.event_name.into_owned())
    };
    page.events.iter().map(|event| event_name(&event.body)).collect()
}

fn filter_by_event(name: &str) -> AuditFilter<'static> {
    AuditFilter { event: Some(EventName::parse(name).unwrap()), ..AuditFilter::default() }
}

#[test]
fn events_are_found_by_user_actor_name_time_and_ip_address() {
    let fixture = setup();
    let after_seconds = |seconds: u64| Some(START.plus_ms(seconds * 1000));
    let all_events = ["user.suspend", "group.add_member", "group.create", "user.create", "user.create", "realm.create"];
    let user_filter = |user| AuditFilter { user: Some(user), ..AuditFilter::default() };
    let actor_filter = |name: &str| AuditFilter { actor: Some(name.to_owned()), ..AuditFilter::default() };
    assert_eq!(found_names(&fixture, AuditFilter::default()), all_events);
    assert_eq!(found_names(&fixture, user_filter(ALICE)), ["group.add_member", "user.create"]);
    assert_eq!(found_names(&fixture, actor_filter("ann")), all_events[..3]);
    assert_eq!(found_names(&fixture, actor_filter("an")), [""; 0]);
    assert_eq!(found_names(&fixture, filter_by_event("user.")), [all_events[0], all_events[3], all_events[4]]);
    assert_eq!(
        found_names(&fixture, AuditFilter { user: Some(BOB), ..filter_by_event("user.create") }),
        ["user.create"]
    );
    assert_eq!(
        found_names(&fixture, AuditFilter { since: after_seconds(2), ..AuditFilter::default() }),
        all_events[..3]
    );
    assert_eq!(
        found_names(&fixture, AuditFilter { until: after_seconds(2), ..AuditFilter::default() }),
        all_events[3..]
    );
    assert_eq!(
        found_names(
            &fixture,
            AuditFilter { since: after_seconds(1), until: after_seconds(2), ..AuditFilter::default() }
        ),
        all_events[3..5]
    );
    assert_eq!(found_names(&fixture, AuditFilter { since: after_seconds(9), ..AuditFilter::default() }), [""; 0]);
    let matches_ip = |address: IpAddr| address == "10.0.0.7".parse::<IpAddr>().unwrap();
    assert_eq!(
        found_names(&fixture, AuditFilter { ip_filter: Some(&matches_ip), ..user_filter(BOB) }),
        ["user.suspend"]
    );
    for wrong in ["user", "user.suspended", "users.", "", "."] {
        assert!(EventName::parse(wrong).is_err(), "{wrong}");
    }
}

#[test]
fn rejections_are_found_by_subject_and_ip_address() {
    let fixture = setup();
    let rejections = RejectionCounter::default();
    let address = "192.0.2.9".parse::<IpAddr>().unwrap();
    rejections.record(Some(&vo()), RejectionKind::SignIn, &ALICE.to_string(), Some(address));
    for (chain, batch) in rejections.pending_batches(FlushKind::Periodic) {
        fixture
            .store
            .run(|tx| rejection::write_batch(tx, &ProcessRun { node: 1, id: [0; 8] }, &chain, &batch))
            .unwrap();
    }
    assert_eq!(found_names(&fixture, AuditFilter { user: Some(ALICE), ..filter_by_event("refused") }), ["refused"]);
    assert_eq!(
        found_names(&fixture, AuditFilter { ip_filter: Some(&|from| from == address), ..AuditFilter::default() }),
        ["refused"]
    );
}

#[test]
fn a_search_resumes_where_it_stopped_and_scans_a_bounded_number_of_events() {
    let fixture = setup();
    let mut before = None;
    let mut numbers = Vec::new();
    loop {
        let page = run_search(&fixture, &AuditFilter { limit: 4, before, ..AuditFilter::default() });
        numbers.extend(page.events.iter().map(|event| event.number));
        before = page.next;
        if before.is_none() {
            break;
        }
    }
    assert_eq!(numbers, [6, 5, 4, 3, 2, 1]);

    for _ in 0..=MAX_SCANNED / 100 {
        fixture.commit(|tx| {
            for _ in 0..100 {
                tx.audit(&AuditChain::Realm("vo".to_owned()), raft_store_core::EncodedEvent(b"{}".to_vec()));
            }
        });
    }
    let page_filter = |before| AuditFilter { user: Some(BOB), limit: 10, before, ..AuditFilter::default() };
    let first = run_search(&fixture, &page_filter(None));
    assert_eq!((first.events.len(), first.next), (0, Some(107)), "the search has more events to scan");
    let rest = run_search(&fixture, &page_filter(first.next));
    assert_eq!((rest.events.len(), rest.next), (2, None));
}

#[test]
fn erased_events_match_only_by_time_and_pruned_ones_never() {
    let fixture = setup();
    let chain = AuditChain::Realm("vo".to_owned());
    fixture.commit(|tx| tx.erase_audit(&chain, 5));
    assert_eq!(found_names(&fixture, AuditFilter { user: Some(ALICE), ..AuditFilter::default() }), ["user.create"]);
    assert_eq!(
        found_names(&fixture, AuditFilter { since: Some(START.plus_ms(2000)), ..AuditFilter::default() }),
        ["user.suspend", "-", "group.create"]
    );
    fixture.commit(|tx| tx.prune_audit(&chain, 1, 4, Vec::new()));
    assert_eq!(found_names(&fixture, AuditFilter::default()), ["user.suspend", "-"]);
    assert_eq!(
        found_names(&fixture, AuditFilter { until: Some(START.plus_ms(2000)), ..AuditFilter::default() }),
        [""; 0]
    );
}

#[test]
fn searching_requires_permission_to_read_the_realm() {
    let fixture = setup();
    let anonymous = Caller::anonymous(None, "r3");
    let is_denied = |result: Result<AuditSearchPage, StoreError>| matches!(result, Err(StoreError::Denied(_)));
    let filter = AuditFilter { limit: 1, ..AuditFilter::default() };
    let read_events =
        |view: &View<'_>| access::authorize_read(view, &vo(), &anonymous, Permission::ReadRealm)?.audit_events(&filter);
    assert!(is_denied(fixture.store.with_view(read_events)));
    assert!(is_denied(fixture.store.with_view(|view| search_cluster(view, &filter, &anonymous))));
    assert_eq!(
        fixture.store.with_view(|view| search_cluster(view, &filter, &root())).unwrap(),
        AuditSearchPage::default()
    );
}
