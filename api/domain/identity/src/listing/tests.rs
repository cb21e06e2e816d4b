use proptest::prelude::*;
use raft_store_core::memory::MemoryStore;
use raft_store_core::{Tx, TxDecision};

use super::*;
use crate::access::Seen;
use crate::group::Groups;
use crate::ids::{GroupId, RealmId, UserId};
use crate::testing::{START, vo};
use crate::user::{Email, Name, Status, User, Users};

/// A write of the user with this number or, if `name` is `None`, a deletion of the record.
#[derive(Clone, Debug)]
struct Change {
    number: u16,
    name: Option<u16>,
    deleting: bool,
}

fn id(number: u16) -> UserId {
    // Spread over the whole range, as random ids are.
    let spread = u128::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835);
    UserId(spread.to_be_bytes())
}

fn other_realm() -> RealmId {
    RealmId::parse("vo-2").unwrap()
}

fn write(store: &MemoryStore, changes: &[Change]) {
    for some in changes.chunks(50) {
        let write = |tx: &mut Tx<'_>| {
            for change in some {
                let realm = if change.number % 7 == 0 { other_realm() } else { vo() };
                let key = (realm, id(change.number));
                let Some(name) = change.name else {
                    tx.delete::<Users>(&key)?;
                    continue;
                };
                // Include the number, because user names are unique within a realm.
                let user_name = format!("Ü{}-{}", name % 50, change.number);
                let status = if change.deleting { Status::Deleting } else { Status::Active };
                // Some users have no display name, and many share one.
                let display_name = if name % 3 == 0 { String::new() } else { format!("N{}", name % 40) };
                let user = User {
                    user_name,
                    display_name,
                    status: status.stored(),
                    modified_ms: u64::from(name),
                    ..User::default()
                };
                tx.put::<Users>(key, user)?.unwrap();
            }
            Ok(TxDecision::Commit(()))
        };
        store.run(write).unwrap();
    }
}

/// Syncs the lists with the store until they are complete, `step` records at a time.
fn follow(store: &MemoryStore, lists: &mut Lists, step: usize) {
    while !store.look(|view| lists.follow(view, step)).unwrap() {}
}

type Row = (Id, Vec<(Field, Vec<u8>)>);

fn rows(list: &List) -> Vec<Row> {
    let row =
        |(id, fields): (Id, Fields<'_>)| (id, fields.each().map(|(field, value)| (field, value.to_vec())).collect());
    list.by_id().rows(0..list.len()).map(row).collect()
}

/// Checks that the user lists are consistent, and equal to lists rebuilt from the state.
fn check(store: &MemoryStore, followed: &Lists) {
    let mut fresh = Lists::default();
    follow(store, &mut fresh, 1000);
    for realm in [vo(), other_realm()] {
        let lists = |all: &Lists| store.look(|view| Ok(all.of(Seen::new(view, &realm)))).unwrap().users;
        let (list, fresh) = (lists(followed), lists(&fresh));
        let rows = rows(&list);
        assert_eq!(rows, self::rows(&fresh));
        assert_eq!(list.len(), rows.len());
        let ids: Vec<Id> = rows.iter().map(|(id, _)| *id).collect();
        assert!(ids.is_sorted());
        assert_eq!(list.by_id().ids(0..list.len()), ids);
        for place in (0..ids.len()).step_by(37) {
            let (id, end) = (&ids[place], (place + 5).min(ids.len()));
            let before = |with_it| list.by_id().before(None, *id, with_it);
            assert_eq!((before(false), before(true)), (place, place + 1));
            assert_eq!(list.by_id().ids(place..end), ids[place..end]);
        }
        for by in ORDERS {
            check_order(&list, by, &ids);
        }
    }
}

fn check_order(list: &List, by: Field, ids: &[Id]) {
    let order = list.ordered(by).unwrap();
    let value = |id: &Id| list.get(id).unwrap().first(by);
    let mut sorted = ids.to_vec();
    sorted.sort_by_key(|id| (value(id).is_none(), value(id), *id));
    assert_eq!(order.ids(0..ids.len()), sorted, "{by:?}");
    for place in (0..ids.len()).step_by(37) {
        let (id, end) = (&sorted[place], (place + 5).min(ids.len()));
        let before = |with_it| order.before(value(id), *id, with_it);
        assert_eq!((before(false), before(true)), (place, place + 1), "{by:?}");
        assert_eq!(order.ids(place..end), sorted[place..end], "{by:?}");
    }
}

proptest! {
    #![proptest_config(crate::testing::cases(3, 24))]
    #[test]
    fn lists_that_follow_are_those_that_are_made_anew(
        batches in proptest::collection::vec(
            proptest::collection::vec((0_u16..3000, proptest::option::weighted(0.9, any::<u16>()), any::<u8>()), 1..900),
            1..6,
        ),
        step in 1_usize..1500,
    ) {
        let store = MemoryStore::new(START, crate::tables());
        let mut lists = Lists::default();
        for batch in batches {
            let change = |(number, name, deleting)| Change { number, name, deleting: deleting < 20 };
            write(&store, &batch.into_iter().map(change).collect::<Vec<_>>());
            // Some changes arrive while the lists are still being built.
            store.look(|view| lists.follow(view, step)).unwrap();
        }
        follow(&store, &mut lists, step);
        check(&store, &lists);
        write(&store, &[Change { number: 1, name: Some(1), deleting: false }]);
        follow(&store, &mut lists, step);
        check(&store, &lists);
    }
}

#[test]
fn a_row_holds_names_addresses_and_times_as_they_are_compared() {
    let store = MemoryStore::new(START, crate::tables());
    let email = |value: &str, primary| Email { value: value.into(), primary, ..Email::default() };
    let long = "x".repeat(300);
    let user = User {
        user_name: "Straße".into(),
        status: Status::Suspended.stored(),
        name: Some(Name { family: long.clone(), given: "Zoë".into(), ..Name::default() }),
        emails: vec![email("a@x.example", false), email("B@x.example", true)],
        created_ms: 5,
        modified_ms: 1_800_000_000_000,
        ..User::default()
    };
    let group = crate::group::Group { name: "Staff".into(), ..Default::default() };
    let write = |tx: &mut Tx<'_>| {
        tx.put::<Users>((vo(), id(1)), user.clone())?.unwrap();
        tx.put::<Groups>((vo(), GroupId([3; 16])), group.clone())?.unwrap();
        Ok(TxDecision::Commit(()))
    };
    store.run(write).unwrap();
    let mut lists = Lists::default();
    follow(&store, &mut lists, 10);
    let lists = lists.of(Seen::new(&(), &vo()));
    let fields = lists.users.get(&id(1).0).unwrap();
    let all = |field| fields.all(field).map(|value| String::from_utf8_lossy(value).into_owned()).collect::<Vec<_>>();
    assert_eq!(all(Field::UserName), ["strasse"]);
    assert_eq!(all(Field::DisplayName), Vec::<String>::new());
    assert_eq!(all(Field::FamilyName), [long]);
    assert_eq!(all(Field::GivenName), ["zoë"]);
    assert_eq!(all(Field::Email), ["b@x.example", "a@x.example"]);
    assert_eq!(all(Field::Active), ["0"]);
    assert_eq!(fields.first(Field::Created), Some(&moment(5)[..]));
    assert!(moment(5) < moment(1_800_000_000_000));
    assert_eq!(lists.groups.get(&[3; 16]).unwrap().first(Field::DisplayName), Some(&b"staff"[..]));
}
