//! Tests of what remains of a deleted user.

use std::collections::BTreeSet;

use raft_store_core::apply::Position;
use raft_store_core::fill::{self, Filled, Fills};
use raft_store_core::kv::Write;
use raft_store_core::layout::{self, Kind};
use raft_store_core::memory::PlainSealer;
use raft_store_core::{Batch, Key as _, Keyspace, Kv as _, Level, Table as _, TableId, Tx, TxDecision, View};

use super::tests::{make, new, uid};
use super::*;
use crate::client::registration::{ClientOwner, ClientOwners, Registration, Registrations};
use crate::client::{Client, Clients};
use crate::consent::{Approval, Consent, Consents};
use crate::ending::{Cause, Ending, Endings, Stage, Whose};
use crate::factor::{Factors, SecondFactors};
use crate::grant::Grant;
use crate::group::{GroupManagers, Management, Membership, Memberships};
use crate::group_request::{GroupRequest, GroupRequests};
use crate::ids::{GroupId, RequestId, UserId};
use crate::last_use::{self, Moment};
use crate::opaque::TokenHash;
use crate::password::{self, HashParams};
use crate::policy::{PolicyId, ScopePolicies, ScopePolicy};
use crate::refresh::{RefreshFamilies, RefreshFamily};
use crate::registration::{RegistrationRequest, RegistrationRequests};
use crate::restore::{HeldEndDate, HeldEndDates};
use crate::role::{GivenRole, GivenRoles, Holder, Role};
use crate::schedule::{ScheduledEvent, ScheduledEvents, Transition};
use crate::session::{Session, Sessions};
use crate::signin::{LastLogin, LastLogins};
use crate::tables::{EXCHANGED_BY_USER, OF_PEOPLE, OfPeople};
use crate::testing::{START, World, id, root, vo};
use crate::token::GrantId;

const GROUP: GroupId = GroupId([7; 16]);

/// Writes a record to each table that holds long-lived data on a user.
pub(crate) fn put_all(tx: &mut Tx<'_>, of: UserId, other: UserId) {
    let editor = (vo(), crate::role::Holder::Person(of), crate::app_role::RoleName::stored("", "editor"));
    tx.put::<crate::app_role::Assignments>(editor, crate::app_role::Assignment::default()).unwrap().unwrap();
    let (user, realm) = (of.0.to_vec(), vo);
    let hash = password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [4; 16], "tea-pot at 5").unwrap();
    password::put(tx, &vo(), of, &hash, 0).unwrap();
    let _ = tx.put::<Memberships>((realm(), of, GROUP), Membership::default()).unwrap();
    let _ = tx.put::<GroupManagers>((realm(), GROUP, of), Management::default()).unwrap();
    let session =
        Session { user: user.clone(), absolute_end_ms: u64::MAX, idle_end_ms: u64::MAX, ..Session::default() };
    let _ = tx.put::<Sessions>((realm(), TokenHash::of(b"session")), session).unwrap();
    for (n, actors) in [(1, vec![]), (2, vec!["fts".to_owned()]), (99, vec!["fts".to_owned()])] {
        let grant = Grant { client_id: "fts".into(), user: user.clone(), actors, ..Grant::default() };
        let family = RefreshFamily { grant: Some(grant), expires_ms: u64::MAX, ..RefreshFamily::default() };
        let _ = tx.put::<RefreshFamilies>((realm(), GrantId([n; 16])), family).unwrap();
    }
    let _ =
        tx.put::<Consents>((realm(), of, id("fts")), Consent { approvals: vec![Approval::default()], exchange: None });
    let policy = ScopePolicy { account: user.clone(), rule: 1, matching: 1, ..ScopePolicy::default() };
    let _ = tx.put::<ScopePolicies>((realm(), PolicyId(77)), policy).unwrap();
    let _ = tx.put::<LastLogins>((realm(), of), LastLogin { at_ms: 1 }).unwrap();
    let _ = tx
        .put::<ScheduledEvents>(
            (realm(), Holder::Person(of), Transition::MembershipEnd(GROUP)),
            ScheduledEvent { due_ms: 1, born: 0 },
        )
        .unwrap();
    let _ = tx
        .put::<HeldEndDates>((realm(), of, GROUP), HeldEndDate { end_ms: 1, held_ms: 1, ..Default::default() })
        .unwrap();
    let request = GroupRequest { person: user.clone(), group: GROUP.0.to_vec(), state: 1, ..GroupRequest::default() };
    let _ = tx.put::<GroupRequests>((realm(), RequestId([5; 16])), request).unwrap();
    let applied = RegistrationRequest { account: user.clone(), ..RegistrationRequest::default() };
    let _ = tx.put::<RegistrationRequests>((realm(), RequestId([6; 16])), applied).unwrap();
    let ending = Ending::new(Stage::Announced, Cause::EndDate, 1);
    let _ = tx.put::<Endings>((realm(), Whose::Person(of)), ending).unwrap();
    last_use::note(tx, &vo(), Moment::Used(of)).unwrap();
    // Only recovery codes, so that the user can still sign in with a password.
    let factors = Factors { recovery_codes: vec![vec![1; 32]], ..Factors::default() };
    let _ = tx.put::<SecondFactors>((realm(), of), factors).unwrap();
    let role = GivenRole { since_ms: 1, ends_ms: 0 };
    let _ = tx.put::<GivenRoles>((realm(), Holder::Person(of), Role::Auditor), role).unwrap();
    for owner in [of, other] {
        let _ = tx
            .put::<ClientOwners>((realm(), id("fts"), owner), ClientOwner { since_ms: 1, by_consent: false })
            .unwrap();
    }
    let _ = tx.put::<Registrations>((realm(), id("fts")), Registration { registered_by: user, ends_ms: 0 }).unwrap();
    let client = Client { status_changed_by: of.to_string(), ..Client::default() };
    let _ = tx.put::<Clients>((realm(), id("fts")), client).unwrap();
}

/// Returns the tables whose rows contain a user's ID, in the key or the value.
fn naming(world: &World, who: UserId) -> BTreeSet<TableId> {
    let text = who.to_string();
    let names = |bytes: &[u8]| {
        bytes.windows(who.0.len()).any(|part| part == who.0)
            || bytes.windows(text.len()).any(|part| part == text.as_bytes())
    };
    let dump = world.store.kv().dump();
    let rows = dump.iter().filter(|(space, key, _)| *space == Keyspace::State && Kind::of(key) == Some(Kind::Row));
    rows.filter(|(_, key, value)| names(key) || names(value))
        .filter_map(|(_, key, _)| layout::id_of(key))
        .map(TableId)
        .collect()
}

#[test]
fn a_deletion_leaves_nothing_but_what_the_tables_say() {
    let world = World::new();
    let (anna, ben) = (uid(0xa1), uid(0xb2));
    make(&world, &new(0xa1, "s3cret-anna", &["s3cret-anna@example.org"])).unwrap();
    make(&world, &new(0xb2, "ben", &[])).unwrap();
    world.commit(|tx| put_all(tx, anna, ben));
    let of = |wanted: fn(&OfPeople) -> bool| -> BTreeSet<TableId> {
        OF_PEOPLE.iter().filter(|(_, what)| wanted(what)).map(|(table, _)| *table).collect()
    };
    let removed = of(|what| matches!(what, OfPeople::Removed(..) | OfPeople::Themselves));
    let missing: Vec<_> = removed.difference(&naming(&world, anna)).copied().collect();
    assert_eq!(missing, [], "this test has to put a record into each table from which a deletion removes some");

    world.decided(|tx| delete(tx, &vo(), anna, &root())).unwrap();
    while world.store.run(|tx| purge_step(tx, &vo(), anna)).unwrap() == Purge::More {}
    let stays = of(|what| matches!(what, OfPeople::Stays));
    let left: Vec<_> = naming(&world, anna).difference(&stays).copied().collect();
    assert_eq!(left, []);
    assert!(!world.holds(b"s3cret-anna"), "the audit chain has no names either");
    let registered = world.store.look(|view| crate::client::registration::registration(view, &vo(), &id("fts")));
    assert_eq!(registered.unwrap().unwrap().person().unwrap(), Some(ben), "another owner answers for the client");
}

/// Nodes of 0.2 do not maintain the indexes and sets that this release added for finding records.
#[test]
fn a_deletion_comes_to_its_end_before_the_upgrade_is_finalised() {
    let world = World::new();
    make(&world, &new(1, "alice", &[])).unwrap();
    world.decided(|tx| delete(tx, &vo(), uid(1), &root())).unwrap();
    let before = Position { level: Level(2), applied: world.revision(), ..Position::default() };
    let kv = world.store.kv();
    kv.write(Batch { writes: vec![before.write()] }).unwrap();
    let state = kv.snapshot();
    let mut tx = Tx::new(View::open(&state, &PlainSealer, START).unwrap());
    assert!(matches!(purge_step(&mut tx, &vo(), uid(1)).unwrap(), TxDecision::Commit(Purge::Done)));
}

/// This is the state after the upgrade of an older cluster, whose records have yet to be indexed.
#[test]
fn a_deletion_does_not_wait_for_the_index_of_exchanged_tokens_and_uses_it_once_it_is_filled() {
    let world = World::new();
    let people = [(1, "anna"), (2, "ben")].map(|(n, name)| {
        make(&world, &new(n, name, &[])).unwrap();
        let grant = Grant {
            client_id: "fts".into(),
            user: uid(n).0.to_vec(),
            actors: vec!["fts".to_owned()],
            ..Grant::default()
        };
        let family = RefreshFamily { grant: Some(grant), expires_ms: u64::MAX, ..RefreshFamily::default() };
        world.commit(|tx| tx.put::<RefreshFamilies>((vo(), GrantId([n; 16])), family.clone()).unwrap().unwrap());
        uid(n)
    });
    let (began, index) = (layout::row_key(Fills::ID, &0_u16.to_bytes()), layout::index_key(EXCHANGED_BY_USER, &[]));
    let later = world.store.kv().dump().into_iter().filter(|(_, key, _)| *key == began || key.starts_with(&index));
    let writes: Vec<Write> = later.map(|(space, key, _)| Write::Set(space, key, None)).collect();
    assert_eq!(writes.len(), 3);
    world.store.kv().write(Batch { writes }).unwrap();

    let left_without = |who: UserId| {
        world.decided(|tx| delete(tx, &vo(), who, &root())).unwrap();
        while world.store.run(|tx| purge_step(tx, &vo(), who)).unwrap() == Purge::More {}
        world.store.look(|view| view.scan::<RefreshFamilies>(&vo(), None, 9)).unwrap().len()
    };
    assert_eq!(left_without(people[0]), 2, "it ends by time");
    for late in crate::late_indexes() {
        while world.store.run(|tx| fill::step(tx, &late).map(TxDecision::Commit)).unwrap() != Filled::All {}
    }
    assert_eq!(left_without(people[1]), 1);
}
