use raft_store_core::StoreError;

use super::*;
use crate::access::{self, Right};
use crate::group::{self, NewGroup};
use crate::ids::GroupId;
use crate::refusal::{self, RefusalKind, Refusals, Run};
use crate::testing::{START, World, root, vo};
use crate::user::{self, NewUser, Provenance, UserPatch};

const ALICE: UserId = UserId([1; 16]);
const BOB: UserId = UserId([2; 16]);
const GROUP: GroupId = GroupId([3; 16]);

fn admin() -> Caller {
    Caller::operator("ann", Some("10.0.0.7".parse().unwrap()), "r2")
}

/// Second 0: the realm is created. 1: alice and bob are created. 2: ann adds alice to a group. 3: ann suspends bob.
fn world() -> World {
    let world = World::new();
    let realm = world.realm();
    world.pass(1);
    for (id, name) in [(ALICE, "alice"), (BOB, "bob")] {
        let fields = UserPatch { user_name: Some(name.to_owned()), ..UserPatch::default() };
        let new = NewUser { id, fields, provenance: Provenance::Import };
        world.decided(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
    }
    world.pass(1);
    let new = NewGroup { id: GROUP, name: "atlas".to_owned(), ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &admin())).unwrap();
    world.decided(|tx| group::add_member(tx, &vo(), ALICE, GROUP, None, Provenance::Administrator, &admin())).unwrap();
    world.pass(1);
    world.decided(|tx| user::set_status(tx, &vo(), BOB, false, &admin())).unwrap();
    world
}

fn search(world: &World, search: &Search<'_>) -> Found {
    let caller = root();
    world.store.look(|view| access::see(view, &vo(), &caller, Right::ReadRealm)?.events(search)).unwrap()
}

/// Returns the names of the matching events, newest first, with `-` for an erased one.
fn names(world: &World, wanted: Search<'_>) -> Vec<String> {
    let found = search(world, &Search { limit: 100, ..wanted });
    assert_eq!(found.next, None);
    let name =
        |body: &[u8]| serde_json::from_slice::<Said<'_>>(body).map_or("-".to_owned(), |said| said.what.into_owned());
    found.events.iter().map(|event| name(&event.body)).collect()
}

fn called(name: &str) -> Search<'static> {
    Search { event: Some(EventName::parse(name).unwrap()), ..Search::default() }
}

#[test]
fn events_are_found_by_person_actor_name_time_and_address() {
    let world = world();
    let at = |seconds: u64| Some(START.plus_ms(seconds * 1000));
    let all = ["user.suspend", "group.add_member", "group.create", "user.create", "user.create", "realm.create"];
    let of = |person| Search { person: Some(person), ..Search::default() };
    let by = |name: &str| Search { actor: Some(name.to_owned()), ..Search::default() };
    assert_eq!(names(&world, Search::default()), all);
    assert_eq!(names(&world, of(ALICE)), ["group.add_member", "user.create"]);
    assert_eq!(names(&world, by("ann")), all[..3]);
    assert_eq!(names(&world, by("an")), [""; 0]);
    assert_eq!(names(&world, called("user.")), [all[0], all[3], all[4]]);
    assert_eq!(names(&world, Search { person: Some(BOB), ..called("user.create") }), ["user.create"]);
    assert_eq!(names(&world, Search { since: at(2), ..Search::default() }), all[..3]);
    assert_eq!(names(&world, Search { until: at(2), ..Search::default() }), all[3..]);
    assert_eq!(names(&world, Search { since: at(1), until: at(2), ..Search::default() }), all[3..5]);
    assert_eq!(names(&world, Search { since: at(9), ..Search::default() }), [""; 0]);
    let from = |address: IpAddr| address == "10.0.0.7".parse::<IpAddr>().unwrap();
    assert_eq!(names(&world, Search { address: Some(&from), ..of(BOB) }), ["user.suspend"]);
    for wrong in ["user", "user.suspended", "users.", "", "."] {
        assert!(EventName::parse(wrong).is_err(), "{wrong}");
    }
}

#[test]
fn refusals_are_found_by_whom_they_met_and_from_where() {
    let world = world();
    let (refusals, address) = (Refusals::default(), "192.0.2.9".parse::<IpAddr>().unwrap());
    refusals.note(Some(&vo()), RefusalKind::SignIn, &ALICE.to_string(), Some(address));
    for (chain, batch) in refusals.take(false) {
        world.store.run(|tx| refusal::write(tx, &Run { node: 1, id: [0; 8] }, &chain, &batch)).unwrap();
    }
    assert_eq!(names(&world, Search { person: Some(ALICE), ..called("refused") }), ["refused"]);
    assert_eq!(names(&world, Search { address: Some(&|from| from == address), ..Search::default() }), ["refused"]);
}

#[test]
fn a_search_goes_on_where_it_stopped_and_looks_at_so_many_events_at_a_time() {
    let world = world();
    let (mut before, mut numbers) = (None, Vec::new());
    loop {
        let found = search(&world, &Search { limit: 4, before, ..Search::default() });
        numbers.extend(found.events.iter().map(|event| event.number));
        before = found.next;
        if before.is_none() {
            break;
        }
    }
    assert_eq!(numbers, [6, 5, 4, 3, 2, 1]);

    for _ in 0..=MAX_LOOKED_AT / 100 {
        world.commit(|tx| {
            for _ in 0..100 {
                tx.audit(&Chain::Realm("vo".to_owned()), raft_store_core::Event(b"{}".to_vec()));
            }
        });
    }
    let wanted = |before| Search { person: Some(BOB), limit: 10, before, ..Search::default() };
    let first = search(&world, &wanted(None));
    assert_eq!((first.events.len(), first.next), (0, Some(107)), "there is more to look at");
    let rest = search(&world, &wanted(first.next));
    assert_eq!((rest.events.len(), rest.next), (2, None));
}

#[test]
fn erased_events_fit_a_time_alone_and_pruned_ones_nothing() {
    let world = world();
    let chain = Chain::Realm("vo".to_owned());
    world.commit(|tx| tx.erase_audit(&chain, 5));
    assert_eq!(names(&world, Search { person: Some(ALICE), ..Search::default() }), ["user.create"]);
    assert_eq!(
        names(&world, Search { since: Some(START.plus_ms(2000)), ..Search::default() }),
        ["user.suspend", "-", "group.create"]
    );
    world.commit(|tx| tx.prune_audit(&chain, 1, 4, Vec::new()));
    assert_eq!(names(&world, Search::default()), ["user.suspend", "-"]);
    assert_eq!(names(&world, Search { until: Some(START.plus_ms(2000)), ..Search::default() }), [""; 0]);
}

#[test]
fn only_those_who_may_read_the_realm_find_anything() {
    let (world, nobody) = (world(), Caller::anonymous(None, "r3"));
    let denied = |found: Result<Found, StoreError>| matches!(found, Err(StoreError::Denied(_)));
    let wanted = Search { limit: 1, ..Search::default() };
    let see = |view: &View<'_>| access::see(view, &vo(), &nobody, Right::ReadRealm)?.events(&wanted);
    assert!(denied(world.store.look(see)));
    assert!(denied(world.store.look(|view| in_cluster(view, &wanted, &nobody))));
    assert_eq!(world.store.look(|view| in_cluster(view, &wanted, &root())).unwrap(), Found::default());
}
