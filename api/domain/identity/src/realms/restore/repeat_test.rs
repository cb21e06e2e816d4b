//! Tests that revocations after the restore point are found, listed and repeated.

use std::collections::BTreeSet;

use raft_store_core::{Chain, Read as _, Tx};

use super::testing::{
    begin, end_at, found, hashed, is_active, is_password, kinds, person_of, point, repeat_all, sync, world,
};
use super::*;
use crate::authorize::testing::{ANNA, BEN, Flow};
use crate::client::{self, ClientPatch};
use crate::group::{self, Group, Groups, Membership, Memberships};
use crate::ids::{GroupId, UserId};
use crate::role::{self, Holder, Role};
use crate::session::testing::{person, set_active};
use crate::testing::{START, World, id, root, vo};
use crate::user::{self, Authority, LinkedIdentity, Provenance};
use crate::{Caller, audit, consent, password, session, token};

/// A faulty synchronisation is a common reason for a restore.
#[test]
fn without_the_synchronisation_everybody_can_sign_in_and_the_revoked_token_stays_dead() {
    const PEOPLE: u16 = 512;
    let of = |number: u16| UserId([number.to_be_bytes().repeat(8)].concat().try_into().unwrap());
    let last = world();
    for number in 1..=PEOPLE {
        person(&last, of(number), &format!("p{number}"), None);
    }
    let token = last.token("robot");
    let past = point(&last);
    for number in 1..=PEOPLE {
        last.decided(|tx| user::set_status(tx, &vo(), of(number), false, &sync())).unwrap();
    }
    last.revoke("robot", &token);

    let mut all = found(&past, &last);
    assert_eq!(kinds(&all), [(Kind::AccessToken, 1), (Kind::Suspension, 512)]);
    let text = summary(&all).to_string();
    assert_eq!(
        text,
        "       1  access tokens revoked: operator root (1)\n     512  people suspended: operator Sync (512)\n"
    );
    assert_eq!(all.without_author("  operator  SYNC "), Ok(512));
    let new = begin(&past, 1);
    assert_eq!(repeat_all(&new, &last, &all), 1);
    assert!((1..=PEOPLE).all(|number| is_active(&new, of(number))) && !new.active(&token));

    let with_all = begin(&past, 1);
    assert_eq!(repeat_all(&with_all, &last, &found(&past, &last)), 513);
    assert!(!(1..=PEOPLE).any(|number| is_active(&with_all, of(number))));
}

/// An action after the restore point, its revocation kind, and the condition that must hold in the restored cluster.
type Case = (fn(&Scene), Kind, fn(&Scene) -> bool);

const CASES: &[Case] = &[
    (
        |last| {
            last.flow.world.decided(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap();
        },
        Kind::Deletion,
        |new| !is_active(&new.flow.world, ANNA) && person_of(&new.flow.world, ANNA).user_name == "anna",
    ),
    (|last| end_at(&last.flow.world, ANNA, Some(1), &root()), Kind::EndTime, |new| !is_active(&new.flow.world, ANNA)),
    (
        |last| {
            let world = &last.flow.world;
            world.decided(|tx| user::set_authority(tx, &vo(), BEN, Authority::Reader, false, &root())).unwrap();
        },
        Kind::Reader,
        |new| !person_of(&new.flow.world, BEN).reader,
    ),
    (
        |last| {
            let ben = Holder::Person(BEN);
            last.flow.world.decided(|tx| role::withdraw(tx, &vo(), Role::Auditor, ben, &root())).unwrap();
        },
        Kind::Role,
        |new| new.flow.world.store.look(|view| role::given(view, &vo(), BEN)).unwrap().is_empty(),
    ),
    (
        |last| {
            last.flow.world.decided(|tx| password::remove(tx, &vo(), BEN, &root())).unwrap();
        },
        Kind::Password,
        |new| !is_password(&new.flow.world, BEN, "ben's"),
    ),
    (
        |last| {
            last.flow.world.decided(|tx| user::unlink_identity(tx, &vo(), BEN, &elsewhere("stolen"), &root())).unwrap();
        },
        Kind::Identity,
        |new| person_of(&new.flow.world, BEN).linked.iter().map(|one| one.subject.as_str()).eq(["kept"]),
    ),
    (
        |last| {
            last.flow.world.store.run(|tx| session::end_all_access(tx, &vo(), ANNA, &root())).unwrap();
        },
        Kind::UserTokens,
        |new| new.client_lost_access(),
    ),
    (|last| last.flow.world.disable("web"), Kind::ClientSuspension, |new| new.flow.world.login("web").is_err()),
    (
        |last| {
            last.flow.world.decided(|tx| client::delete(tx, &vo(), &id("web"), &root())).unwrap();
        },
        Kind::ClientDeletion,
        |new| new.flow.world.login("web").is_err() && new.client_lost_access(),
    ),
    (
        |last| {
            last.flow.world.decided(|tx| consent::remove(tx, &vo(), ANNA, &id("web"), &root())).unwrap();
        },
        Kind::Approval,
        |new| new.client_lost_access(),
    ),
    (
        |last| last.flow.world.store.run(|tx| token::end_all(tx, &vo(), &root())).unwrap(),
        Kind::RealmTokens,
        |new| new.client_lost_access(),
    ),
    (
        |last| {
            let (world, client) = (&last.flow.world, last.flow.client("web"));
            let realm = world.realm();
            world.store.run(|tx| token::revoke(tx, &realm, &world.keys, &client, &last.held, &root())).unwrap();
        },
        Kind::Grant,
        |new| new.client_lost_access(),
    ),
    (
        |last| {
            let chain = Chain::Realm("vo".into());
            last.flow.world.store.run(|tx| audit::erase(tx, &chain, 1, &root())).unwrap();
        },
        Kind::ErasedEvent,
        |new| new.flow.world.store.look(|view| view.audit_events("vo", 1, 1)).unwrap()[0].body.is_empty(),
    ),
];

fn elsewhere(subject: &str) -> LinkedIdentity {
    LinkedIdentity { kind: 1, issuer: "https://idp.example".into(), subject: subject.into(), ..Default::default() }
}

/// Users and clients, and the refresh token that `web` holds at the restore point.
struct Scene {
    flow: Flow,
    held: String,
}

impl Scene {
    fn client_lost_access(&self) -> bool {
        self.flow.world.store.look(|view| crate::refresh::look(view, &vo(), &self.held)).unwrap().is_err()
    }
}

#[test]
fn each_withdrawal_is_found_and_repeated() {
    for (act, kind, holds) in CASES {
        let last = Flow::new();
        let world = &last.world;
        world.decided(|tx| user::set_authority(tx, &vo(), BEN, Authority::Reader, true, &root())).unwrap();
        world.decided(|tx| role::grant(tx, &vo(), Role::Auditor, Holder::Person(BEN), None, &root())).unwrap();
        world.decided(|tx| password::set(tx, &vo(), BEN, &hashed("ben's"), &root())).unwrap();
        for subject in ["stolen", "kept"] {
            let link = |tx: &mut Tx<'_>| {
                user::link_identity(tx, &vo(), BEN, &elsewhere(subject), Provenance::Administrator, &root())
            };
            world.decided(link).unwrap();
        }
        let held = last.refresh_token("web");
        let last = Scene { flow: last, held: held.clone() };
        let past = point(&last.flow.world);
        act(&last);
        let all = found(&past, &last.flow.world);
        assert_eq!(kinds(&all), [(*kind, 1)]);
        let mut new = Scene { flow: Flow::new(), held };
        new.flow.world = begin(&past, 1);
        assert!(!holds(&new), "{kind:?}: it holds before");
        assert_eq!(repeat_all(&new.flow.world, &last.flow.world, &all), 1, "{kind:?}");
        assert!(holds(&new), "{kind:?}");
        // A restore of the old state, with the new incarnation as the last known state, finds the revocation again.
        let again = found(&past, &new.flow.world);
        assert_eq!((kinds(&again), &again[0].author), (kinds(&all), &all[0].author), "{kind:?}");
    }
}

#[test]
fn what_was_given_back_does_not_stand_unless_that_is_left_out() {
    let last = world();
    person(&last, ANNA, "anna", None);
    let past = point(&last);
    set_active(&last, ANNA, false);
    last.decided(|tx| user::set_status(tx, &vo(), ANNA, true, &sync())).unwrap();
    let mut all = found(&past, &last);
    assert_eq!(kinds(&all), [(Kind::UserTokens, 1)], "only the revocation of her tokens remains");
    assert_eq!(all.without_author("sync"), Ok(0));
    assert_eq!(kinds(&all), [(Kind::Suspension, 1)]);
}

#[test]
fn tokens_stay_revoked_when_the_withdrawal_that_revoked_them_was_undone() {
    let undone: [fn(&World); 3] = [
        |world| [false, true].into_iter().for_each(|active| set_active(world, ANNA, active)),
        |world| [Some(1), None].into_iter().for_each(|end| end_at(world, ANNA, end, &root())),
        |world| {
            let anna = Holder::Person(ANNA);
            world.decided(|tx| role::withdraw(tx, &vo(), Role::Auditor, anna, &root())).unwrap();
            world.decided(|tx| role::grant(tx, &vo(), Role::Auditor, anna, None, &root())).unwrap();
        },
    ];
    for (case, act) in undone.into_iter().enumerate() {
        let flow = Flow::new();
        flow.world.decided(|tx| role::grant(tx, &vo(), Role::Auditor, Holder::Person(ANNA), None, &root())).unwrap();
        let (held, past) = (flow.refresh_token("web"), point(&flow.world));
        act(&flow.world);
        let mut new = Scene { flow: Flow::new(), held };
        new.flow.world = begin(&past, 1);
        assert!(!new.client_lost_access(), "{case}");
        repeat_all(&new.flow.world, &flow.world, &found(&past, &flow.world));
        assert!(new.client_lost_access() && is_active(&new.flow.world, ANNA), "{case}");
    }
}

#[test]
fn the_tokens_of_a_client_that_was_suspended_and_resumed_stay_revoked() {
    let last = world();
    let (token, past) = (last.token("robot"), point(&last));
    for active in [false, true] {
        last.decided(|tx| client::set_active(tx, &vo(), &id("robot"), active, &root())).unwrap();
    }
    let new = begin(&past, 1);
    assert!(new.active(&token) && !last.active(&token));
    repeat_all(&new, &last, &found(&past, &last));
    assert!(!new.active(&token) && new.login("robot").is_ok());
}

#[test]
fn a_removal_from_a_group_is_repeated_after_the_groups_role_was_revoked() {
    let last = world();
    person(&last, ANNA, "anna", None);
    let (cms, is_member) = (GroupId([7; 16]), |world: &World| {
        world.store.look(|view| view.get::<Memberships>(&(vo(), ANNA, GroupId([7; 16])))).unwrap().is_some()
    });
    last.commit(|tx| {
        tx.put::<Groups>((vo(), cms), Group { name: "cms".into(), ..Group::default() }).unwrap().unwrap();
        tx.put::<Memberships>((vo(), ANNA, cms), Membership::default()).unwrap().unwrap();
    });
    last.decided(|tx| role::grant(tx, &vo(), Role::Auditor, Holder::Group(cms), None, &root())).unwrap();
    let past = point(&last);
    last.decided(|tx| role::withdraw(tx, &vo(), Role::Auditor, Holder::Group(cms), &root())).unwrap();
    last.decided(|tx| group::remove_member(tx, &vo(), ANNA, cms, &root())).unwrap();
    let new = begin(&past, 1);
    assert!(is_member(&new));
    repeat_all(&new, &last, &found(&past, &last));
    assert!(!is_member(&new));
}

#[test]
fn a_role_keeps_its_extension_unless_an_author_is_left_out() {
    let (last, end) = (world(), START.plus_ms(3_600_000));
    person(&last, ANNA, "anna", None);
    let grant =
        |until| last.decided(|tx| role::grant(tx, &vo(), Role::Auditor, Holder::Person(ANNA), until, &sync())).unwrap();
    grant(Some(end.0));
    let past = point(&last);
    grant(None);
    for (leaves_out, expected) in [(false, 0), (true, end.0)] {
        let mut all = found(&past, &last);
        if leaves_out {
            all.without_author("sync").unwrap();
        }
        let new = super::testing::restore(&past, &last, all);
        let given = new.store.look(|view| view.get::<role::GivenRoles>(&(vo(), Holder::Person(ANNA), Role::Auditor)));
        assert_eq!(given.unwrap().unwrap().row.ends_ms, expected);
    }
}

#[test]
fn whoever_came_after_the_point_is_not_made() {
    let last = world();
    let past = point(&last);
    person(&last, ANNA, "anna", None);
    set_active(&last, ANNA, false);
    last.client("later", "openid", ClientPatch::default());
    last.disable("later");
    assert!(found(&past, &last).is_empty());
    let since = point(&last);
    set_active(&last, ANNA, true);
    set_active(&last, ANNA, false);
    let unknown = found(&since, &last);
    assert_eq!(repeat_all(&begin(&past, 1), &last, &unknown), 0);
}

#[test]
fn authors_are_found_as_people_write_them() {
    let last = world();
    person(&last, ANNA, "anna", None);
    person(&last, BEN, "ben", None);
    let past = point(&last);
    for (name, user) in [("Ops", ANNA), ("ops", BEN)] {
        let caller = Caller::operator(name, None, "r");
        last.decided(|tx| user::set_status(tx, &vo(), user, false, &caller)).unwrap();
    }
    last.decided(|tx| password::set(tx, &vo(), ANNA, &hashed("new"), &sync())).unwrap();
    let mut all = found(&past, &last);
    for (name, error) in [
        (
            " nobody",
            "nobody called \"nobody\" changed anything after the point; there are: operator Ops, operator Sync, operator ops",
        ),
        ("OPS", "\"OPS\" may be any of these; write one out: operator Ops, operator ops"),
    ] {
        assert_eq!(all.without_author(name).unwrap_err().to_string(), error);
    }
    assert_eq!(all.len(), 3);
    assert_eq!(all.without_author("operator ops"), Ok(1));
    assert_eq!(all.without_author("\u{a0}OPS "), Ok(1));
    assert_eq!(all.without_author("OPERATOR  sync"), Ok(1));
    assert!(all.without_author("sync").is_err() && all.is_empty());
}

#[test]
fn what_an_erased_event_said_is_found_in_the_states() {
    let last = world();
    person(&last, ANNA, "anna", None);
    person(&last, BEN, "ben", None);
    let token = last.token("robot");
    let past = point(&last);
    let events = || last.store.look(|view| Ok(view.audit_head("vo")?.count)).unwrap();
    let first = events() + 1;
    last.decided(|tx| user::set_status(tx, &vo(), ANNA, false, &sync())).unwrap();
    last.revoke("robot", &token);
    last.decided(|tx| password::set(tx, &vo(), BEN, &hashed("new"), &sync())).unwrap();
    assert_eq!(found(&past, &last).len(), 3);
    let chain = Chain::Realm("vo".to_owned());
    for number in first..first + 2 {
        last.store.run(|tx| audit::erase(tx, &chain, number, &root())).unwrap();
    }

    let mut all = found(&past, &last);
    assert_eq!(
        kinds(&all),
        [(Kind::AccessToken, 1), (Kind::Suspension, 1), (Kind::Password, 1), (Kind::UserTokens, 1)]
    );
    assert_eq!(all.without_author("sync"), Ok(1), "Ben's password; nobody knows who suspended Anna");
    let new = begin(&past, 1);
    assert_eq!(repeat_all(&new, &last, &all), 3);
    assert!(!is_active(&new, ANNA) && is_active(&new, BEN) && !new.active(&token));
}

#[test]
fn a_withdrawal_stays_small() {
    assert!(size_of::<Withdrawal>() <= 88);
    let names: BTreeSet<&str> = CASES.iter().map(|(_, kind, _)| kind.name()).collect();
    assert_eq!(names.len(), CASES.len());
}
