//! Tests which tokens and sessions are valid after one or more restores.

use prost::Message;
use raft_store_core::{Level, Read as _, Revision, StoreError};

use super::testing::{begin, begin_with, point, restored, tag};
use super::*;
use crate::authorize::testing::{ANNA, Flow, WEB};
use crate::client::ClientPatch;
use crate::golden::{compare, hex};
use crate::keys::KeyCache;
use crate::session::NoSession;
use crate::testing::{World, vo};
use crate::{realm, session};

fn world() -> World {
    let world = World::new();
    world.client("robot", "openid", ClientPatch::default());
    world
}

/// Commits a write, so that the next token has a later revision.
fn write(world: &World) {
    world.commit(|tx| tx.touch::<realm::RealmNotBefore>(&crate::RealmId::parse("elsewhere").unwrap()));
}

#[test]
fn tokens_up_to_the_point_count_and_later_ones_end() {
    let old = world();
    let before = old.token("robot");
    let at_the_point = point(&old);
    let from_the_same_state = old.token("robot");
    write(&old);
    let after = old.token("robot");
    let new = begin(&at_the_point, 1);
    assert!(new.active(&before) && new.active(&from_the_same_state) && !new.active(&after));
    let fresh = new.token("robot");
    assert!(new.active(&fresh));
}

#[test]
fn each_of_several_restores_ends_what_it_lost() {
    let first = world();
    let one = first.token("robot");
    let at_the_point = point(&first);
    write(&first);
    let lost_of_first = first.token("robot");
    let second = begin(&at_the_point, 1);
    let two = second.token("robot");
    let at_the_second_point = point(&second);
    write(&second);
    let lost_of_second = second.token("robot");

    let third = begin(&at_the_second_point, 2);
    for (token, counts) in [(&one, true), (&two, true), (&lost_of_first, false), (&lost_of_second, false)] {
        assert_eq!(third.active(token), counts);
    }
    // A restore to a point before the first restore loses the entire second incarnation.
    let again = begin(&at_the_point, 2);
    for (token, counts) in [(&one, true), (&two, false), (&lost_of_first, false), (&lost_of_second, false)] {
        assert_eq!(again.active(token), counts);
    }
}

#[test]
fn tokens_of_earlier_restores_that_are_unknown_to_this_one_are_rejected() {
    const START: u64 = (1 << 44) + 4_000;
    let old = world();
    let (original, past) = (old.token("robot"), point(&old));
    let superseded = [1, 2].map(|life| begin(&past, life).token("robot"));
    let new = World { store: past.store.fork(Revision(START)), keys: KeyCache::new() };
    new.commit(|tx| begin_life(tx, &Restored { tag: tag(2), ..restored(&past, 1) }).unwrap());
    let own = new.token("robot");
    assert!(new.active(&original) && new.active(&own) && !superseded.iter().any(|token| new.active(token)));

    let record = new.store.look(|view| view.get::<PastLives>(&0)).unwrap().unwrap().row;
    assert_eq!(lost(0, &record), [past.revision().0 + 1, START - 1], "the revocation list");
    let restored_again = begin(&point(&new), 2);
    assert!(restored_again.active(&own) && !restored_again.active(&superseded[0]));
}

#[test]
fn restores_with_the_same_revisions_reject_each_others_tokens() {
    let past = point(&world());
    let [one, other] = [1, 2].map(|byte| begin_with(&past, &Restored { tag: tag(byte), ..restored(&past, 1) }));
    assert_eq!(one.revision(), other.revision());
    let tokens = [one.token("robot"), other.token("robot")];
    for (cluster, expected) in [(&one, [true, false]), (&other, [false, true]), (&past, [false, false])] {
        write(cluster);
        assert_eq!(tokens.each_ref().map(|token| cluster.active(token)), expected);
    }
}

#[test]
fn a_node_that_lags_accepts_the_tokens_of_its_own_cluster() {
    let follower = begin(&point(&world()), 1);
    let leader = World { store: follower.store.fork(Revision((1 << 44) + 1_000_000)), keys: KeyCache::new() };
    write(&leader);
    assert!(follower.active(&leader.token("robot")));
}

#[test]
fn a_recovery_during_an_upgrade_has_no_tag_and_compares_revisions() {
    let old = world();
    let recover = |offset: u64| {
        let new = World { store: old.store.fork(Revision((1 << 44) + offset)), keys: KeyCache::new() };
        new.store.set_level(Level::PEOPLE);
        new.commit(|tx| tag_incarnation(tx, 1, &tag(1)).unwrap());
        new
    };
    let (earlier, later) = (recover(0), recover(20_000));
    let before_finalising = earlier.token("robot");
    earlier.store.set_level(Level::RELEASE_0_4);
    assert!(earlier.active(&before_finalising) && earlier.active(&earlier.token("robot")));
    assert!(!earlier.active(&later.token("robot")));
}

#[test]
fn a_recovery_keeps_everything() {
    let old = world();
    let token = old.token("robot");
    let new = World { store: old.store.fork(Revision(1 << 44)), keys: KeyCache::new() };
    write(&new);
    assert!(new.active(&token));
}

#[test]
fn a_restore_adds_one_read_to_the_check_of_a_token() {
    let old = world();
    let token = old.token("robot");
    let new = begin(&point(&old), 1);
    let fresh = new.token("robot");
    let reads = |world: &World, token: &str| {
        assert!(world.active(token));
        let before = world.store.reads();
        assert!(world.active(token));
        world.store.reads().keys - before.keys
    };
    let usual = reads(&old, &token);
    assert_eq!((reads(&new, &fresh), reads(&new, &token)), (usual + 1, usual + 1));
}

#[test]
fn sessions_end_unless_they_are_kept_and_refresh_tokens_go_on() {
    let mut flow = Flow::new();
    let refresh = flow.refresh_token("web");
    let at_the_point = point(&flow.world);
    let session = |world: &World| world.store.look(|view| session::live(view, &vo(), &flow.session.get())).unwrap();
    let listed = |world: &World| world.store.look(|view| session::list(view, &vo(), ANNA)).unwrap().len();

    let new = begin(&at_the_point, 1);
    assert_eq!((session(&new).unwrap_err(), listed(&new)), (NoSession::Restored, 0));
    let kept = begin_with(&at_the_point, &Restored { sessions_go_on: true, ..restored(&at_the_point, 1) });
    assert!(session(&kept).is_ok() && listed(&kept) == 1);

    flow.world = new;
    assert!(flow.refresh("web", &refresh).is_ok());
    flow.sign_in(ANNA);
    assert!(flow.redeem(&flow.code(WEB)).is_ok());
}

#[test]
fn a_restore_stands_in_the_clusters_audit_chain() {
    let at_the_point = point(&world());
    let restored = Restored { left_out: vec!["operator sync".into()], ..restored(&at_the_point, 1) };
    let new = begin_with(&at_the_point, &restored);
    let events = new.store.look(|view| view.audit_events("", 1, 10)).unwrap();
    let event: serde_json::Value = serde_json::from_slice(&events.last().unwrap().body).unwrap();
    assert_eq!((&event["what"], &event["object"]), (&"cluster.restore".into(), &"backup-1".into()));
    assert_eq!((&event["actor"]["id"], &event["changes"]["left_out"][0]), (&"root".into(), &"operator sync".into()));
}

#[test]
fn a_life_must_be_new() {
    let at_the_point = point(&world());
    let none = Restored { life: 0, ..restored(&at_the_point, 1) };
    let begun = at_the_point.store.run(|tx| begin_life(tx, &none).map(raft_store_core::TxDecision::Commit));
    assert_eq!(begun, Err(StoreError::Stopped));
}

#[test]
fn bytes_of_each_record() {
    let life = PastLife {
        last_revision: 1,
        sessions_go_on: true,
        restored_ms: 2,
        point_ms: 3,
        backup: "backup-1".into(),
        next_revision: 0,
    };
    let held = HeldEndDate { end_ms: 1, held_ms: 2, ..Default::default() };
    let records = [("past life", life.encode_to_vec()), ("held end date", held.encode_to_vec())];
    let lines = records.iter().fold(String::new(), |text, (name, bytes)| text + &format!("{name}: {}\n", hex(bytes)));
    compare("records-restore.txt", &lines);
}
