//! Tests that revocations after the restore point are found, listed and reapplied.

use std::collections::BTreeSet;

use raft_store_core::{AuditChain, Tx};

use super::testing::{
    begin_restore, count_by_kind, find_revocations, fork_restore_point, has_password, hash_password, is_active,
    load_user, reapply_all, set_account_end, setup, sync_operator,
};
use super::*;
use crate::Caller;
use crate::authentication::session::testing::{create_user, set_active};
use crate::authentication::{password, session};
use crate::clients::client::{self, ClientPatch};
use crate::events::audit;
use crate::ids::{GroupId, UserId};
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture};
use crate::testing::{START, TestRealm, id, root, vo};
use crate::tokens::{consent, token};
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::users::group::{self, Group, Groups, Membership, Memberships};
use crate::users::user::{self, Authority, LinkedIdentity, Provenance};

/// A faulty synchronisation is a common reason for a restore.
#[test]
fn leaving_out_the_sync_lets_all_users_sign_in_and_keeps_the_token_revoked() {
    const USERS: u16 = 512;
    let user_id = |number: u16| UserId([number.to_be_bytes().repeat(8)].concat().try_into().unwrap());
    let last = setup();
    for number in 1..=USERS {
        create_user(&last, user_id(number), &format!("p{number}"), None);
    }
    let token = last.issue_token("robot");
    let restore_point = fork_restore_point(&last);
    for number in 1..=USERS {
        last.transact(|tx| user::suspend(tx, &vo(), user_id(number), &sync_operator())).unwrap();
    }
    last.revoke("robot", &token);

    let mut revocations = find_revocations(&restore_point, &last);
    assert_eq!(count_by_kind(&revocations), [(RevocationKind::AccessToken, 1), (RevocationKind::Suspension, 512)]);
    let text = summarise_revocations(&revocations).to_string();
    assert_eq!(
        text,
        "       1  access tokens revoked: operator root (1)\n     512  users suspended: operator Sync (512)\n"
    );
    assert_eq!(revocations.without_author("  operator  SYNC "), Ok(512));
    let new = begin_restore(&restore_point, 1);
    assert_eq!(reapply_all(&new, &last, &revocations), 1);
    assert!((1..=USERS).all(|number| is_active(&new, user_id(number))) && !new.is_active(&token));

    let with_all = begin_restore(&restore_point, 1);
    assert_eq!(reapply_all(&with_all, &last, &find_revocations(&restore_point, &last)), 513);
    assert!(!(1..=USERS).any(|number| is_active(&with_all, user_id(number))));
}

/// An action after the restore point, its revocation kind, and the condition that must hold in the restored cluster.
type RevocationCase = (fn(&Fixture), RevocationKind, fn(&Fixture) -> bool);

const CASES: &[RevocationCase] = &[
    (
        |last| {
            last.flow.fixture.transact(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap();
        },
        RevocationKind::Deletion,
        |new| !is_active(&new.flow.fixture, ANNA) && load_user(&new.flow.fixture, ANNA).user_name == "anna",
    ),
    (
        |last| set_account_end(&last.flow.fixture, ANNA, Some(1), &root()),
        RevocationKind::EndTime,
        |new| !is_active(&new.flow.fixture, ANNA),
    ),
    (
        |last| {
            let fixture = &last.flow.fixture;
            fixture.transact(|tx| user::revoke_authority(tx, &vo(), BEN, Authority::Reader, &root())).unwrap();
        },
        RevocationKind::Reader,
        |new| !load_user(&new.flow.fixture, BEN).reader,
    ),
    (
        |last| {
            let ben = RoleHolder::User(BEN);
            last.flow.fixture.transact(|tx| admin_role::revoke(tx, &vo(), Role::Auditor, ben, &root())).unwrap();
        },
        RevocationKind::Role,
        |new| {
            new.flow.fixture.store.with_view(|view| admin_role::effective_grants(view, &vo(), BEN)).unwrap().is_empty()
        },
    ),
    (
        |last| {
            last.flow.fixture.transact(|tx| password::remove(tx, &vo(), BEN, &root())).unwrap();
        },
        RevocationKind::Password,
        |new| !has_password(&new.flow.fixture, BEN, "ben's"),
    ),
    (
        |last| {
            last.flow
                .fixture
                .transact(|tx| user::unlink_identity(tx, &vo(), BEN, &linked_identity("stolen"), &root()))
                .unwrap();
        },
        RevocationKind::Identity,
        |new| load_user(&new.flow.fixture, BEN).linked.iter().map(|entry| entry.subject.as_str()).eq(["kept"]),
    ),
    (
        |last| {
            last.flow.fixture.store.run(|tx| session::revoke_all_access(tx, &vo(), ANNA, &root())).unwrap();
        },
        RevocationKind::UserTokens,
        |new| new.client_lost_access(),
    ),
    (
        |last| last.flow.fixture.disable_client("web"),
        RevocationKind::ClientSuspension,
        |new| new.flow.fixture.authenticate_with_secret("web").is_err(),
    ),
    (
        |last| {
            last.flow.fixture.transact(|tx| client::delete(tx, &vo(), &id("web"), &root())).unwrap();
        },
        RevocationKind::ClientDeletion,
        |new| new.flow.fixture.authenticate_with_secret("web").is_err() && new.client_lost_access(),
    ),
    (
        |last| {
            last.flow.fixture.transact(|tx| consent::revoke(tx, &vo(), ANNA, &id("web"), &root())).unwrap();
        },
        RevocationKind::Consent,
        |new| new.client_lost_access(),
    ),
    (
        |last| last.flow.fixture.store.run(|tx| token::revoke_all(tx, &vo(), &root())).unwrap(),
        RevocationKind::RealmTokens,
        |new| new.client_lost_access(),
    ),
    (
        |last| {
            let fixture = &last.flow.fixture;
            let client = last.flow.authenticate_client("web");
            let realm = fixture.realm();
            fixture
                .store
                .run(|tx| token::revoke(tx, &realm, &fixture.keys, &client, &last.refresh_token, &root()))
                .unwrap();
        },
        RevocationKind::Grant,
        |new| new.client_lost_access(),
    ),
    (
        |last| {
            let chain = AuditChain::Realm("vo".into());
            last.flow.fixture.store.run(|tx| audit::erase_event(tx, &chain, 1, &root())).unwrap();
        },
        RevocationKind::ErasedEvent,
        |new| new.flow.fixture.store.with_view(|view| view.audit_events("vo", 1, 1)).unwrap()[0].body.is_empty(),
    ),
];

fn linked_identity(subject: &str) -> LinkedIdentity {
    LinkedIdentity { kind: 1, issuer: "https://idp.example".into(), subject: subject.into(), ..Default::default() }
}

/// Users and clients, and the refresh token that `web` holds at the restore point.
struct Fixture {
    flow: FlowFixture,
    refresh_token: String,
}

impl Fixture {
    fn client_lost_access(&self) -> bool {
        self.flow
            .fixture
            .store
            .with_view(|view| crate::protocols::oauth::refresh::validate(view, &vo(), &self.refresh_token))
            .unwrap()
            .is_err()
    }
}

#[test]
fn each_revocation_is_found_and_reapplied() {
    for (action, kind, is_in_effect) in CASES {
        let last = FlowFixture::new();
        let fixture = &last.fixture;
        fixture.transact(|tx| user::grant_authority(tx, &vo(), BEN, Authority::Reader, &root())).unwrap();
        fixture
            .transact(|tx| admin_role::grant(tx, &vo(), Role::Auditor, RoleHolder::User(BEN), None, &root()))
            .unwrap();
        fixture.transact(|tx| password::set(tx, &vo(), BEN, &hash_password("ben's"), &root())).unwrap();
        for subject in ["stolen", "kept"] {
            let link = |tx: &mut Tx<'_>| {
                user::link_identity(tx, &vo(), BEN, &linked_identity(subject), Provenance::Administrator, &root())
            };
            fixture.transact(link).unwrap();
        }
        let issued_token = last.issue_refresh_token("web");
        let last = Fixture { flow: last, refresh_token: issued_token.clone() };
        let restore_point = fork_restore_point(&last.flow.fixture);
        action(&last);
        let revocations = find_revocations(&restore_point, &last.flow.fixture);
        assert_eq!(count_by_kind(&revocations), [(*kind, 1)]);
        let mut new = Fixture { flow: FlowFixture::new(), refresh_token: issued_token };
        new.flow.fixture = begin_restore(&restore_point, 1);
        assert!(!is_in_effect(&new), "{kind:?}: the revocation is not in effect before it is reapplied");
        assert_eq!(reapply_all(&new.flow.fixture, &last.flow.fixture, &revocations), 1, "{kind:?}");
        assert!(is_in_effect(&new), "{kind:?}");
        // A restore of the old state, with the new incarnation as the last known state, finds the revocation again.
        let reapplied_revocations = find_revocations(&restore_point, &new.flow.fixture);
        assert_eq!(
            (count_by_kind(&reapplied_revocations), &reapplied_revocations[0].author),
            (count_by_kind(&revocations), &revocations[0].author),
            "{kind:?}"
        );
    }
}

#[test]
fn undone_revocation_is_reapplied_only_if_the_undo_is_excluded() {
    let last = setup();
    create_user(&last, ANNA, "anna", None);
    let restore_point = fork_restore_point(&last);
    set_active(&last, ANNA, false);
    last.transact(|tx| user::resume(tx, &vo(), ANNA, &sync_operator())).unwrap();
    let mut revocations = find_revocations(&restore_point, &last);
    assert_eq!(
        count_by_kind(&revocations),
        [(RevocationKind::UserTokens, 1)],
        "only the revocation of her tokens remains"
    );
    assert_eq!(revocations.without_author("sync"), Ok(0));
    assert_eq!(count_by_kind(&revocations), [(RevocationKind::Suspension, 1)]);
}

#[test]
fn tokens_stay_revoked_when_the_change_that_revoked_them_was_undone() {
    let undone: [fn(&TestRealm); 3] = [
        |fixture| [false, true].into_iter().for_each(|active| set_active(fixture, ANNA, active)),
        |fixture| [Some(1), None].into_iter().for_each(|end| set_account_end(fixture, ANNA, end, &root())),
        |fixture| {
            let anna = RoleHolder::User(ANNA);
            fixture.transact(|tx| admin_role::revoke(tx, &vo(), Role::Auditor, anna, &root())).unwrap();
            fixture.transact(|tx| admin_role::grant(tx, &vo(), Role::Auditor, anna, None, &root())).unwrap();
        },
    ];
    for (case_index, action) in undone.into_iter().enumerate() {
        let flow = FlowFixture::new();
        flow.fixture
            .transact(|tx| admin_role::grant(tx, &vo(), Role::Auditor, RoleHolder::User(ANNA), None, &root()))
            .unwrap();
        let issued_token = flow.issue_refresh_token("web");
        let restore_point = fork_restore_point(&flow.fixture);
        action(&flow.fixture);
        let mut new = Fixture { flow: FlowFixture::new(), refresh_token: issued_token };
        new.flow.fixture = begin_restore(&restore_point, 1);
        assert!(!new.client_lost_access(), "{case_index}");
        reapply_all(&new.flow.fixture, &flow.fixture, &find_revocations(&restore_point, &flow.fixture));
        assert!(new.client_lost_access() && is_active(&new.flow.fixture, ANNA), "{case_index}");
    }
}

#[test]
fn the_tokens_of_a_client_that_was_suspended_and_resumed_stay_revoked() {
    let last = setup();
    let token = last.issue_token("robot");
    let restore_point = fork_restore_point(&last);
    for active in [false, true] {
        last.transact(|tx| client::set_active(tx, &vo(), &id("robot"), active, &root())).unwrap();
    }
    let new = begin_restore(&restore_point, 1);
    assert!(new.is_active(&token) && !last.is_active(&token));
    reapply_all(&new, &last, &find_revocations(&restore_point, &last));
    assert!(!new.is_active(&token) && new.authenticate_with_secret("robot").is_ok());
}

#[test]
fn a_removal_from_a_group_is_reapplied_after_the_groups_role_was_revoked() {
    let last = setup();
    create_user(&last, ANNA, "anna", None);
    let cms = GroupId([7; 16]);
    let is_member = |fixture: &TestRealm| {
        fixture.store.with_view(|view| view.get::<Memberships>(&(vo(), ANNA, GroupId([7; 16])))).unwrap().is_some()
    };
    last.commit(|tx| {
        tx.put::<Groups>((vo(), cms), Group { name: "cms".into(), ..Group::default() }).unwrap().unwrap();
        tx.put::<Memberships>((vo(), ANNA, cms), Membership::default()).unwrap().unwrap();
    });
    last.transact(|tx| admin_role::grant(tx, &vo(), Role::Auditor, RoleHolder::Group(cms), None, &root())).unwrap();
    let restore_point = fork_restore_point(&last);
    last.transact(|tx| admin_role::revoke(tx, &vo(), Role::Auditor, RoleHolder::Group(cms), &root())).unwrap();
    last.transact(|tx| group::remove_member(tx, &vo(), ANNA, cms, &root())).unwrap();
    let new = begin_restore(&restore_point, 1);
    assert!(is_member(&new));
    reapply_all(&new, &last, &find_revocations(&restore_point, &last));
    assert!(!is_member(&new));
}

#[test]
fn a_role_keeps_its_extension_unless_an_author_is_excluded() {
    let last = setup();
    let end = START.plus_ms(3_600_000);
    create_user(&last, ANNA, "anna", None);
    let grant = |until| {
        last.transact(|tx| {
            admin_role::grant(tx, &vo(), Role::Auditor, RoleHolder::User(ANNA), until, &sync_operator())
        })
        .unwrap();
    };
    grant(Some(end.0));
    let restore_point = fork_restore_point(&last);
    grant(None);
    for (leaves_out, expected) in [(false, 0), (true, end.0)] {
        let mut revocations = find_revocations(&restore_point, &last);
        if leaves_out {
            revocations.without_author("sync").unwrap();
        }
        let new = super::testing::restore(&restore_point, &last, revocations);
        let role_grant = new
            .store
            .with_view(|view| view.get::<admin_role::RoleGrants>(&(vo(), RoleHolder::User(ANNA), Role::Auditor)));
        assert_eq!(role_grant.unwrap().unwrap().row.expires_ms, expected);
    }
}

#[test]
fn users_and_clients_created_after_the_restore_point_are_not_recreated() {
    let last = setup();
    let restore_point = fork_restore_point(&last);
    create_user(&last, ANNA, "anna", None);
    set_active(&last, ANNA, false);
    last.add_client("later", "openid", ClientPatch::default());
    last.disable_client("later");
    assert!(find_revocations(&restore_point, &last).is_empty());
    let since = fork_restore_point(&last);
    set_active(&last, ANNA, true);
    set_active(&last, ANNA, false);
    let unknown = find_revocations(&since, &last);
    assert_eq!(reapply_all(&begin_restore(&restore_point, 1), &last, &unknown), 0);
}

#[test]
fn author_names_are_matched_leniently() {
    let last = setup();
    create_user(&last, ANNA, "anna", None);
    create_user(&last, BEN, "ben", None);
    let restore_point = fork_restore_point(&last);
    for (name, user) in [("Ops", ANNA), ("ops", BEN)] {
        let caller = Caller::operator(name, None, "r");
        last.transact(|tx| user::suspend(tx, &vo(), user, &caller)).unwrap();
    }
    last.transact(|tx| password::set(tx, &vo(), ANNA, &hash_password("new"), &sync_operator())).unwrap();
    let mut revocations = find_revocations(&restore_point, &last);
    for (name, error) in [
        (
            " unknown",
            "no author named \"unknown\" changed anything after the restore point; the authors are: operator Ops, operator Sync, operator ops",
        ),
        ("OPS", "\"OPS\" matches several authors; specify one of these in full: operator Ops, operator ops"),
    ] {
        assert_eq!(revocations.without_author(name).unwrap_err().to_string(), error);
    }
    assert_eq!(revocations.len(), 3);
    assert_eq!(revocations.without_author("operator ops"), Ok(1));
    assert_eq!(revocations.without_author("\u{a0}OPS "), Ok(1));
    assert_eq!(revocations.without_author("OPERATOR  sync"), Ok(1));
    assert!(revocations.without_author("sync").is_err() && revocations.is_empty());
}

#[test]
fn revocation_of_an_erased_event_is_found_by_comparing_states() {
    let last = setup();
    create_user(&last, ANNA, "anna", None);
    create_user(&last, BEN, "ben", None);
    let token = last.issue_token("robot");
    let restore_point = fork_restore_point(&last);
    let count_events = || last.store.with_view(|view| Ok(view.audit_head("vo")?.count)).unwrap();
    let first = count_events() + 1;
    last.transact(|tx| user::suspend(tx, &vo(), ANNA, &sync_operator())).unwrap();
    last.revoke("robot", &token);
    last.transact(|tx| password::set(tx, &vo(), BEN, &hash_password("new"), &sync_operator())).unwrap();
    assert_eq!(find_revocations(&restore_point, &last).len(), 3);
    let chain = AuditChain::Realm("vo".to_owned());
    for number in first..first + 2 {
        last.store.run(|tx| audit::erase_event(tx, &chain, number, &root())).unwrap();
    }

    let mut revocations = find_revocations(&restore_point, &last);
    assert_eq!(
        count_by_kind(&revocations),
        [
            (RevocationKind::AccessToken, 1),
            (RevocationKind::Suspension, 1),
            (RevocationKind::Password, 1),
            (RevocationKind::UserTokens, 1)
        ]
    );
    assert_eq!(revocations.without_author("sync"), Ok(1), "Ben's password; the author of Anna's suspension is unknown");
    let new = begin_restore(&restore_point, 1);
    assert_eq!(reapply_all(&new, &last, &revocations), 3);
    assert!(!is_active(&new, ANNA) && is_active(&new, BEN) && !new.is_active(&token));
}

#[test]
fn revocation_struct_stays_small() {
    assert!(size_of::<Revocation>() <= 88);
    let names: BTreeSet<&str> = CASES.iter().map(|(_, kind, _)| kind.name()).collect();
    assert_eq!(names.len(), CASES.len());
}
