use proptest::prelude::*;
use raft_store_core::memory::MemoryStore;
use raft_store_core::{Tx, TxDecision};

use super::KeyInclusion::{Exclusive, Inclusive};
use super::*;
use crate::access::ReadAccess;
use crate::authentication::factor::{AuthenticatorApp, SecondFactors, UserFactors};
use crate::ids::{GroupId, RealmId, UserId};
use crate::testing::{START, vo};
use crate::users::group::Groups;
use crate::users::user::{Email, NameParts, User, UserStatus, Users};

/// A write of the user with this number or, if `name` is `None`, a deletion of the record.
#[derive(Clone, Debug)]
struct UserChange {
    number: u16,
    name: Option<u16>,
    deleting: bool,
}

fn id(number: u16) -> UserId {
    // Spread over the whole range, as random IDs are.
    let spread = u128::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835);
    UserId(spread.to_be_bytes())
}

fn other_realm() -> RealmId {
    RealmId::parse("vo-2").unwrap()
}

fn write(store: &MemoryStore, changes: &[UserChange]) {
    for batch in changes.chunks(50) {
        let write = |tx: &mut Tx<'_>| {
            for change in batch {
                let realm = if change.number % 7 == 0 { other_realm() } else { vo() };
                let key = (realm, id(change.number));
                let Some(name) = change.name else {
                    tx.delete::<Users>(&key)?;
                    continue;
                };
                // Include the number, because user names are unique within a realm.
                let user_name = format!("Ü{}-{}", name % 50, change.number);
                let status = if change.deleting { UserStatus::Deleting } else { UserStatus::Active };
                // Some users have no display name, and many share one.
                let display_name = if name % 3 == 0 { String::new() } else { format!("N{}", name % 40) };
                let user = User {
                    user_name,
                    display_name,
                    status: status.to_stored(),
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
fn sync_until_complete(store: &MemoryStore, list_cache: &mut ListCache, step: usize) {
    while !store.with_view(|view| list_cache.sync(view, step)).unwrap() {}
}

type DecodedRow = (ResourceId, Vec<(ListField, Vec<u8>)>);

fn rows(list: &ResourceList) -> Vec<DecodedRow> {
    let to_owned_row = |(id, fields): (ResourceId, RowFields<'_>)| {
        (id, fields.entries().map(|(field, value)| (field, value.to_vec())).collect())
    };
    list.by_id().rows(0..list.len()).map(to_owned_row).collect()
}

/// Checks that the user lists are consistent, and equal to lists rebuilt from the state.
fn check(store: &MemoryStore, synced: &ListCache) {
    let mut fresh = ListCache::default();
    sync_until_complete(store, &mut fresh, 1000);
    for realm in [vo(), other_realm()] {
        let user_list = |list_cache: &ListCache| {
            store.with_view(|view| Ok(list_cache.for_realm(ReadAccess::new(view, &realm)))).unwrap().users
        };
        let list = user_list(synced);
        let fresh = user_list(&fresh);
        let rows = rows(&list);
        assert_eq!(rows, self::rows(&fresh));
        assert_eq!(list.len(), rows.len());
        let ids: Vec<ResourceId> = rows.iter().map(|(id, _)| *id).collect();
        assert!(ids.is_sorted());
        assert_eq!(list.by_id().ids(0..list.len()), ids);
        for position in (0..ids.len()).step_by(37) {
            let id = &ids[position];
            let end = (position + 5).min(ids.len());
            let count_before = |inclusion| list.by_id().count_before(None, *id, inclusion);
            assert_eq!((count_before(Exclusive), count_before(Inclusive)), (position, position + 1));
            assert_eq!(list.by_id().ids(position..end), ids[position..end]);
        }
        for sort_field in RANGE_FILTER_FIELDS {
            check_order(&list, sort_field, &ids);
        }
    }
}

fn check_order(list: &ResourceList, sort_field: ListField, ids: &[ResourceId]) {
    let order = list.sorted_by(sort_field).unwrap();
    let sort_value = |id: &ResourceId| list.get(id).unwrap().first(sort_field);
    let mut sorted = ids.to_vec();
    sorted.sort_by_key(|id| (sort_value(id).is_none(), sort_value(id), *id));
    assert_eq!(order.ids(0..ids.len()), sorted, "{sort_field:?}");
    for position in (0..ids.len()).step_by(37) {
        let id = &sorted[position];
        let end = (position + 5).min(ids.len());
        let count_before = |inclusion| order.count_before(sort_value(id), *id, inclusion);
        assert_eq!((count_before(Exclusive), count_before(Inclusive)), (position, position + 1), "{sort_field:?}");
        assert_eq!(order.ids(position..end), sorted[position..end], "{sort_field:?}");
    }
}

proptest! {
    #![proptest_config(crate::testing::proptest_config(3, 24))]
    #[test]
    fn synced_lists_equal_rebuilt_lists(
        batches in proptest::collection::vec(
            proptest::collection::vec((0_u16..3000, proptest::option::weighted(0.9, any::<u16>()), any::<u8>()), 1..900),
            1..6,
        ),
        step in 1_usize..1500,
    ) {
        let store = MemoryStore::new(START, crate::tables());
        let mut lists = ListCache::default();
        for batch in batches {
            let change = |(number, name, deleting)| UserChange { number, name, deleting: deleting < 20 };
            write(&store, &batch.into_iter().map(change).collect::<Vec<_>>());
            // Some changes arrive while the lists are still being built.
            store.with_view(|view| lists.sync(view, step)).unwrap();
        }
        sync_until_complete(&store, &mut lists, step);
        check(&store, &lists);
        write(&store, &[UserChange { number: 1, name: Some(1), deleting: false }]);
        sync_until_complete(&store, &mut lists, step);
        check(&store, &lists);
    }
}

#[test]
fn row_holds_names_emails_and_times_in_comparable_form() {
    let store = MemoryStore::new(START, crate::tables());
    let email = |value: &str| Email { value: value.into(), ..Email::default() };
    let long = "x".repeat(300);
    let user = User {
        user_name: "Straße".into(),
        status: UserStatus::Suspended.to_stored(),
        name: Some(NameParts { family: long.clone(), given: "Zoë".into(), ..NameParts::default() }),
        emails: vec![email("a@x.example"), Email { primary: true, ..email("B@x.example") }],
        created_ms: 5,
        modified_ms: 1_800_000_000_000,
        ..User::default()
    };
    let group = crate::users::group::Group { name: "Staff".into(), ..Default::default() };
    let write = |tx: &mut Tx<'_>| {
        tx.put::<Users>((vo(), id(1)), user.clone())?.unwrap();
        tx.put::<Groups>((vo(), GroupId([3; 16])), group.clone())?.unwrap();
        Ok(TxDecision::Commit(()))
    };
    store.run(write).unwrap();
    let mut list_cache = ListCache::default();
    sync_until_complete(&store, &mut list_cache, 10);
    let lists = store.with_view(|view| Ok(list_cache.for_realm(ReadAccess::new(view, &vo())))).unwrap();
    let fields = lists.users.get(&id(1).0).unwrap();
    let values_of =
        |field| fields.values(field).map(|value| String::from_utf8_lossy(value).into_owned()).collect::<Vec<_>>();
    assert_eq!(values_of(ListField::UserName), ["strasse"]);
    assert_eq!(values_of(ListField::DisplayName), Vec::<String>::new());
    assert_eq!(values_of(ListField::FamilyName), [long]);
    assert_eq!(values_of(ListField::GivenName), ["zoë"]);
    assert_eq!(values_of(ListField::Email), ["b@x.example", "a@x.example"]);
    assert_eq!(values_of(ListField::Active), ["0"]);
    assert_eq!(fields.first(ListField::Created), Some(&encode_timestamp(5)[..]));
    assert!(encode_timestamp(5) < encode_timestamp(1_800_000_000_000));
    assert_eq!(lists.groups.get(&[3; 16]).unwrap().first(ListField::DisplayName), Some(&b"staff"[..]));
}

#[test]
fn users_with_a_second_factor_are_counted_per_realm() {
    let store = MemoryStore::new(START, crate::tables());
    let mut list_cache = ListCache::default();
    let factors = UserFactors { app: Some(AuthenticatorApp::default()), ..UserFactors::default() };
    for (realm, number, is_added, expected) in
        [(vo(), 1, true, 1), (vo(), 1, true, 1), (other_realm(), 2, true, 1), (vo(), 2, true, 2), (vo(), 1, false, 1)]
    {
        let key = (realm, id(number));
        let change = |tx: &mut Tx<'_>| {
            if is_added {
                tx.put::<SecondFactors>(key.clone(), factors.clone())?.unwrap();
            } else {
                tx.delete::<SecondFactors>(&key)?;
            }
            Ok(TxDecision::Commit(()))
        };
        store.run(change).unwrap();
        sync_until_complete(&store, &mut list_cache, 10);
        assert_eq!(
            store.with_view(|view| Ok(list_cache.for_realm(ReadAccess::new(view, &vo())))).unwrap().users_with_factor,
            expected
        );
    }
}
