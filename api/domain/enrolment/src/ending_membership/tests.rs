//! Tests for who is notified of expiring memberships, and how often.

use std::time::Duration;

use raft_store_core::Read as _;
use woad_identity::Caller;
use woad_identity::group::Span;
use woad_identity::outbox::{Kind, State};
use woad_identity::restore::apply_held;
use woad_test_realm::vo;

use super::*;
use crate::group_request::testing::{CMS, MAX, MIRA, PAT, PETRA, PROD, Scene};

const DAY: Duration = Duration::from_secs(86_400);

/// Runs all due work in all groups, and returns the recipient and kind of each new email.
fn round(scene: &Scene) -> Vec<String> {
    let known = mails(scene).len();
    let realm = scene.realm_row();
    for group in scene.memory.look(|view| groups(view, &realm, None, 99)).unwrap() {
        while let Some(step) = scene.memory.look(|view| next(view, &realm.key, group)).unwrap() {
            let random = scene.random();
            assert!(scene.memory.run(|tx| tell(tx, &realm, &step, random)).unwrap());
            // A concurrent leader that repeats the batch writes nothing.
            let revision = scene.revision();
            assert!(scene.memory.run(|tx| tell(tx, &realm, &step, random)).unwrap());
            assert_eq!(scene.revision(), revision);
        }
    }
    let mut new = mails(scene).split_off(known);
    new.sort();
    new
}

/// Returns all emails, oldest first.
fn mails(scene: &Scene) -> Vec<String> {
    let by = Caller::system();
    let all = scene.memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 999, &by)).unwrap();
    all.into_iter().rev().map(|mail| format!("{} {}", mail.row.to, mail.row.about)).collect()
}

fn join(scene: &Scene, person: UserId, group: GroupId, days: u32) {
    let now = scene.memory.look(|view| Ok(view.now())).unwrap();
    let ends_ms = now.0 + u64::from(days) * 86_400_000;
    scene.join(person, group, Some(Span { ends_ms, ..Span::ALWAYS }));
}

#[test]
fn members_and_managers_are_told_once_before_an_end() {
    let scene = Scene::new();
    join(&scene, PAT, CMS, 60);
    join(&scene, PAT, PROD, 60);
    assert!(round(&scene).is_empty(), "too early");
    scene.pass(DAY * 42);
    let told = ["max@example.org memberships-end", "pat@example.org membership-ends"];
    assert_eq!(round(&scene), told, "one mail for the group and those below it");
    assert!(round(&scene).is_empty());
    scene.pass(DAY);
    assert!(round(&scene).is_empty());
    // The expiry is postponed and later approaches again.
    join(&scene, PAT, CMS, 60);
    scene.pass(DAY * 45);
    assert_eq!(round(&scene), told);
}

#[test]
fn realms_that_send_no_mails_tell_nobody() {
    let scene = Scene::silent();
    join(&scene, MIRA, CMS, 3);
    assert!(round(&scene).is_empty());
}

#[test]
fn many_are_told_in_steps_and_their_manager_once() {
    let scene = Scene::new();
    for n in 0..120_u8 {
        let id = UserId([n; 16]);
        scene.person(id, &format!("person{n}"), "", None);
        join(&scene, id, CMS, 10);
    }
    let told = round(&scene);
    assert_eq!(told.iter().filter(|mail| mail.ends_with("membership-ends")).count(), 120);
    assert_eq!(told.iter().filter(|mail| mail.ends_with("memberships-end")).count(), 1);
}

#[test]
fn managers_extend_a_membership_and_those_below_with_it() {
    let scene = Scene::new();
    join(&scene, PAT, CMS, 30);
    join(&scene, PAT, PROD, 30);
    join(&scene, MIRA, CMS, 90);
    let (max, petra) = (scene.by(MAX), scene.by(PETRA));
    let of_cms = |by: &Caller| scene.memory.look(|view| endings(view, &vo(), CMS, 9, by));
    assert!(of_cms(&petra).is_err(), "she manages the group below");
    let found = of_cms(&max).unwrap().unwrap();
    assert_eq!((found.group_name.as_str(), found.count, found.members[0].1.key.1), ("cms", 1, PAT));

    let day = |days: u64| woad_test_realm::NOW_MS + days * 86_400_000;
    let extend = |person, group, ends_ms, by: &Caller| {
        scene.memory.run(|tx| extend(tx, &vo(), (person, group), ends_ms, by)).unwrap()
    };
    let ends = |group| scene.seen(|seen| seen.membership(PAT, group)).unwrap().row.ends_ms;
    assert_eq!(extend(PAT, PROD, day(40), &petra), Err(ExtendError::Above));
    assert_eq!(extend(PAT, CMS, day(20), &max), Err(ExtendError::NotLater));
    assert_eq!(extend(PETRA, CMS, day(40), &max), Err(ExtendError::NoMember));
    assert_eq!(extend(PAT, CMS, day(40), &max), Ok(()));
    assert_eq!((ends(CMS), ends(PROD)), (day(40), day(40)));
    assert_eq!(extend(PAT, CMS, 0, &max), Ok(()), "for ever");
    assert_eq!((ends(CMS), ends(PROD)), (0, 0));
}

#[test]
fn extending_a_membership_leaves_the_date_of_a_subgroup_held() {
    let scene = Scene::new();
    let day = |days: u64| woad_test_realm::NOW_MS + days * 86_400_000;
    join(&scene, PAT, CMS, 30);
    join(&scene, PAT, PROD, 30);
    let key = (vo(), PAT, PROD);
    scene.hold_end_date(&key, day(5), day(30));

    let manager = scene.by(MAX);
    scene.decided(|tx| extend(tx, &vo(), (PAT, CMS), day(40), &manager));
    assert!(scene.decided(|tx| apply_held(tx, &key, &Caller::system())));
    let ends = |group| scene.seen(|seen| seen.membership(PAT, group)).unwrap().row.ends_ms;
    assert_eq!((ends(CMS), ends(PROD)), (day(40), day(5)));
}
