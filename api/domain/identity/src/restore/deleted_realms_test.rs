use raft_store_core::{DAY_SECS, Read as _};

use super::testing::{fork_restore_point, is_active, plan_restore, restore, setup};
use super::{DeletedRealm, Revocations, build_inventory, revocations_since};
use crate::authentication::session::testing::{create_user, set_active};
use crate::ids::UserId;
use crate::realms::realm::testing::{delete_realm, purge_realm};
use crate::realms::realm::{self, DEFAULT_KEEP_SECONDS, RealmDeletion};
use crate::testing::{TestRealm, key_pair, new_realm, root, vo};

const ANNA: UserId = UserId([1; 16]);

fn setup_with_user() -> TestRealm {
    let fixture = setup();
    create_user(&fixture, ANNA, "anna", None);
    fixture
}

fn load_revocations(point: &TestRealm, last: &TestRealm) -> Revocations {
    point.store.with_view(|past| Ok(last.store.with_view(|last| revocations_since(past, last)))).unwrap().unwrap()
}

fn load_deletion(fixture: &TestRealm) -> RealmDeletion {
    fixture.store.with_view(|view| realm::list_deleted(view)).unwrap()[0].row.deletion.unwrap()
}

/// Restores the realm, checks that it is deleted with a fresh period, and recovers it.
fn restore_and_recover(point: &TestRealm, last: &TestRealm, was_purged: bool) -> TestRealm {
    let plan = plan_restore(point, last, load_revocations(point, last));
    assert_eq!(plan.deleted_realms, [DeletedRealm { id: vo(), was_purged }]);
    assert_eq!(plan.reverted_restrictions.len(), usize::from(was_purged), "{:?}", plan.reverted_restrictions);
    let new = restore(point, last, load_revocations(point, last));
    let now = new.store.with_view(|view| Ok(view.now())).unwrap();
    assert_eq!(load_deletion(&new).purge_ms, now.0 + DEFAULT_KEEP_SECONDS * 1000);
    new.transact(|tx| realm::recover(tx, &vo(), &root())).unwrap();
    new
}

#[test]
fn realm_that_was_deleted_later_returns_deleted_with_its_revocations() {
    let last = setup_with_user();
    let token = last.issue_token("robot");
    let point = fork_restore_point(&last);
    set_active(&last, ANNA, false);
    delete_realm(&last, 60);
    let new = restore_and_recover(&point, &last, false);
    assert!(!is_active(&new, ANNA) && new.is_active(&token));
}

#[test]
fn realm_that_is_deleted_at_the_restore_point_gets_later_revocations_and_a_fresh_period() {
    let last = setup_with_user();
    delete_realm(&last, 60);
    last.advance_seconds(DAY_SECS);
    let point = fork_restore_point(&last);
    last.transact(|tx| realm::recover(tx, &vo(), &root())).unwrap();
    set_active(&last, ANNA, false);
    assert!(!is_active(&restore_and_recover(&point, &last, false), ANNA));
}

#[test]
fn purged_realm_returns_with_its_users_and_keys_but_without_its_tokens() {
    for (steps, is_replaced) in [(0, false), (3, false), (1000, false), (1000, true)] {
        let last = setup_with_user();
        let token = last.issue_token("robot");
        let point = fork_restore_point(&last);
        delete_realm(&last, 60);
        purge_realm(&last, steps);
        if is_replaced {
            last.transact(|tx| realm::create(tx, &new_realm("vo"), key_pair(), &[8; 32], &root())).unwrap();
            create_user(&last, ANNA, "anna", None);
            set_active(&last, ANNA, false);
        }
        let new = restore_and_recover(&point, &last, true);
        assert!(is_active(&new, ANNA), "after {steps} steps");
        assert!(!new.is_active(&token) && new.is_active(&new.issue_token("robot")), "after {steps} steps");
    }
}

#[test]
fn purge_that_had_begun_at_the_restore_point_continues() {
    let last = setup_with_user();
    delete_realm(&last, 60);
    purge_realm(&last, 2);
    let point = fork_restore_point(&last);
    assert!(purge_realm(&last, 1000));
    assert!(point.store.with_view(build_inventory).unwrap().inconsistencies.is_empty());
    let new = restore(&point, &last, load_revocations(&point, &last));
    assert!(load_deletion(&new).is_purging);
    assert!(purge_realm(&new, 1000));
}

#[test]
fn purged_realm_keeps_its_tokens_only_if_it_was_deleted_ever_since_the_restore_point() {
    for was_recovered in [false, true] {
        let last = setup_with_user();
        let token = last.issue_token("robot");
        delete_realm(&last, 60);
        let point = fork_restore_point(&last);
        if was_recovered {
            last.transact(|tx| realm::recover(tx, &vo(), &root())).unwrap();
            delete_realm(&last, 60);
        }
        assert!(purge_realm(&last, 1000));
        assert_eq!(restore_and_recover(&point, &last, was_recovered).is_active(&token), !was_recovered);
    }
}
