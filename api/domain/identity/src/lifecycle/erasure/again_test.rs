//! Tests that erased users stay erased after a restore from an older backup.

use raft_store_core::{Chain, TxDecision};
use serde_json::json;

use super::known_test::created;
use super::tests::{BERT, CALLED, MIRA, erased, finish, found, traces, world};
use super::*;
use crate::ids::UserId;
use crate::restore::testing::{begin, found as withdrawn, point};
use crate::restore::{Kind, Object};
use crate::session::testing::{person, set_active};
use crate::signin::testing::HOME;
use crate::testing::{World, root, vo};
use crate::user::{self, CreateUserError};
use crate::{Caller, audit, event};

/// Restores `point` as a new incarnation, and repeats the erasures found in `last`.
fn restored(point: &World, last: &World) -> World {
    let new = begin(point, 1);
    let again = point.store.look(|past| Ok(last.store.look(|last| erased_since(past, last, &vo())).unwrap())).unwrap();
    assert_eq!(again.len(), 1);
    for one in &again {
        new.store.run(|tx| erase_again(tx, one).map(TxDecision::Commit)).unwrap();
    }
    new
}

#[test]
fn a_restore_from_an_older_backup_erases_again() {
    let world = world();
    let before = point(&world);
    erased(&world, MIRA, CALLED);
    assert!(before.holds(b"mvogt"));
    let new = restored(&before, &world);
    assert!(new.store.look(|view| user::get(view, &vo(), MIRA)).unwrap().is_none(), "at once, for an extract");
    finish(&new);
    assert_eq!(found(&new, &traces()), Vec::<&str>::new());
    assert_eq!(created(&new, UserId([3; 16]), "mvogt", &[]), Err(CreateUserError::Erased));
    set_active(&new, BERT, true);
}

#[test]
fn who_was_deleted_before_the_backup_and_erased_after_it_is_erased_again() {
    let world = world();
    world.decided(|tx| user::delete(tx, &vo(), MIRA, &root())).unwrap();
    while world.store.run(|tx| user::purge_step(tx, &vo(), MIRA)).unwrap() == user::Purge::More {}
    let before = point(&world);
    erased(&world, MIRA, CALLED);
    let new = restored(&before, &world);
    assert!(new.holds(MIRA.to_string().as_bytes()), "the log names them by their id");
    finish(&new);
    assert!(!new.holds(MIRA.to_string().as_bytes()) && !new.holds(HOME.as_bytes()));
}

/// Nothing remains of such events except the fact that they happened.
#[test]
fn what_somebody_took_back_before_they_were_erased_stops_no_restore() {
    let world = world();
    let before = point(&world);
    let (chain, mira) = (Chain::Realm("vo".to_owned()), Caller::anonymous(None, "r5").as_user(MIRA));
    world.commit(|tx| {
        event::record(tx, &chain, "consent.remove", &MIRA.to_string(), json!({ "client": "fts" }), &mira).unwrap();
    });
    assert_eq!(withdrawn(&before, &world).len(), 1);
    erased(&world, MIRA, CALLED);
    assert!(withdrawn(&before, &world).is_empty());
}

#[test]
fn a_restore_does_not_count_the_erased_among_those_who_were_deleted_where_events_are_missing() {
    let world = World::new();
    for (who, name) in [(MIRA, "mira"), (BERT, "bert")] {
        person(&world, who, name, None);
    }
    let before = point(&world);
    let events = || world.store.look(|view| Ok(view.audit_head("vo")?.count)).unwrap();
    let first = events() + 1;
    erased(&world, MIRA, CALLED);
    world.decided(|tx| user::delete(tx, &vo(), BERT, &root())).unwrap();
    while world.store.run(|tx| user::purge_step(tx, &vo(), BERT)).unwrap() == user::Purge::More {}
    for number in first..=events() {
        world.store.run(|tx| audit::erase(tx, &Chain::Realm("vo".to_owned()), number, &root())).unwrap();
    }
    let found = withdrawn(&before, &world);
    let deleted = found.iter().filter(|one| one.kind == Kind::Deletion).map(|one| one.object.clone());
    assert_eq!(deleted.collect::<Vec<_>>(), [Object::User(BERT)]);
}
