//! Table-driven tests of which callers have which permissions, and of how they lose them.

use std::sync::Arc;

use raft_store_core::{Denied, StoreError, TxDecision};

use super::*;
use crate::client::{ClientPatch, GrantType};
use crate::group::NewGroup;
use crate::ids::UserId;
use crate::opaque::TokenHash;
use crate::role::{self, Holder, Role};
use crate::session::{self, Amr, SessionSeed};
use crate::testing::{World, id, new_realm, root, vo};
use crate::token::scene::{Scene, gid, uid};
use crate::token::{self, VerifiedToken};
use crate::user::{self, Attribute, Authority, Label};
use crate::{client, realm};

const ALICE: UserId = uid(1);
const BEN: UserId = uid(2);
const ADA: UserId = uid(3);
const ROBIN: UserId = uid(4);

/// The permissions under test, with their row labels in the tables. Alice manages group 1 and therefore its subgroup 2
/// ("ours"). Group 4 ("theirs") has no manager.
const RIGHTS: [(&str, Right); 39] = [
    ("Operate", Right::Operate),
    ("Administer", Right::Administer),
    ("Provision", Right::Provision),
    ("ChangePerson Ben", Right::ChangePerson(BEN)),
    ("SetEnd Ben", Right::SetEnd(BEN)),
    ("ChangeProfile Alice", Right::ChangeProfile(ALICE)),
    ("ChangeProfile Ben", Right::ChangeProfile(BEN)),
    ("ActFor Alice", Right::ActFor(ALICE)),
    ("ActFor Ben", Right::ActFor(BEN)),
    ("LinkCertificate Ben", Right::LinkCertificate(BEN)),
    ("ChangeLinks Alice", Right::ChangeLinks(ALICE)),
    ("ChangeLinks Ben", Right::ChangeLinks(BEN)),
    ("ManageGroup ours", Right::ManageGroup(gid(2))),
    ("ManageGroup theirs", Right::ManageGroup(gid(4))),
    ("MakeSubgroups", Right::MakeSubgroups),
    ("ManageClients", Right::ManageClients),
    ("OwnClients", Right::OwnClients),
    ("ProveForClients", Right::ProveForClients),
    ("ReadRealm", Right::ReadRealm),
    ("ReadHistory", Right::ReadHistory),
    ("ReadClients", Right::ReadClients),
    ("ReadPeople", Right::ReadPeople),
    ("ReadRegistrations", Right::ReadRegistrations),
    ("Decide any", Right::DecideRegistration(None)),
    ("Decide ours", Right::DecideRegistration(Some(gid(2)))),
    ("Decide theirs", Right::DecideRegistration(Some(gid(4)))),
    ("ReadVos", Right::ReadVos),
    ("ReadGroup ours", Right::ReadGroup(gid(2))),
    ("ReadGroup theirs", Right::ReadGroup(gid(4))),
    ("ReadGroups", Right::ReadGroups),
    ("ReadScopes", Right::ReadScopes),
    ("FindPeople", Right::FindPeople),
    ("ReadPerson Alice", Right::ReadPerson(ALICE)),
    ("ReadPerson Ben", Right::ReadPerson(BEN)),
    ("ReadAccount Alice", Right::ReadAccount(ALICE)),
    ("ReadAccount Ben", Right::ReadAccount(BEN)),
    ("ReadGroupsOf Alice", Right::ReadGroupsOf(ALICE)),
    ("ReadOwned Alice", Right::ReadOwned(ALICE)),
    ("ReadOwned Ben", Right::ReadOwned(BEN)),
];

/// Expected permissions of browser sessions.
const SESSIONS: &str = "
                        administrator people clients auditor reader manager person
    Operate             -             -      -       -       -      -       -
    Administer          +             -      -       -       -      -       -
    Provision           +             +      -       -       -      -       -
    ChangePerson Ben    +             +      -       -       -      -       -
    SetEnd Ben          +             +      -       -       -      -       -
    ChangeProfile Alice +             +      -       -       -      +       -
    ChangeProfile Ben   +             +      -       -       -      -       +
    ActFor Alice        +             -      -       -       -      +       -
    ActFor Ben          +             -      -       -       -      -       +
    LinkCertificate Ben +             +      -       -       -      -       +
    ChangeLinks Alice   +             +      -       -       -      +       -
    ChangeLinks Ben     +             +      -       -       -      -       +
    ManageGroup ours    +             +      -       -       -      +       -
    ManageGroup theirs  +             +      -       -       -      -       -
    MakeSubgroups       +             +      -       -       -      +       -
    ManageClients       +             -      +       -       -      -       -
    OwnClients          +             +      +       +       +      +       +
    ProveForClients     +             +      +       +       +      +       +
    ReadRealm           +             -      -       +       +      -       -
    ReadHistory         +             -      -       +       -      -       -
    ReadClients         +             -      +       +       +      -       -
    ReadPeople          +             +      -       +       +      -       -
    ReadRegistrations   +             +      -       +       +      -       -
    Decide any          +             +      -       -       -      -       -
    Decide ours         +             +      -       -       -      +       -
    Decide theirs       +             +      -       -       -      -       -
    ReadVos             +             +      -       +       +      -       -
    ReadGroup ours      +             +      -       +       +      +       -
    ReadGroup theirs    +             +      -       +       +      -       -
    ReadGroups          +             +      +       +       +      +       +
    ReadScopes          +             +      +       +       +      +       +
    FindPeople          +             +      -       +       +      +       -
    ReadPerson Alice    +             +      -       +       +      +       -
    ReadPerson Ben      +             +      -       +       +      +       +
    ReadAccount Alice   +             +      -       +       +      +       -
    ReadAccount Ben     +             +      -       +       +      +       +
    ReadGroupsOf Alice  +             +      -       +       +      +       -
    ReadOwned Alice     +             -      -       +       +      +       -
    ReadOwned Ben       +             -      -       +       +      -       +
";

/// Expected permissions of user tokens that have every scope the user may have, or only `openid`.
const TOKENS: &str = "
                        administrator for-openid people clients auditor reader manager for-openid person
    Operate             -             -          -      -       -       -      -       -          -
    Administer          +             -          -      -       -       -      -       -          -
    Provision           +             -          +      -       -       -      -       -          -
    ChangePerson Ben    +             -          +      -       -       -      -       -          -
    SetEnd Ben          +             -          -      -       -       -      -       -          -
    ChangeProfile Alice +             -          +      -       -       -      +       -          -
    ChangeProfile Ben   +             -          +      -       -       -      -       -          +
    ActFor Alice        +             -          -      -       -       -      +       -          -
    ActFor Ben          +             -          -      -       -       -      -       -          +
    LinkCertificate Ben +             -          +      -       -       -      -       -          -
    ChangeLinks Alice   +             -          +      -       -       -      +       -          -
    ChangeLinks Ben     +             -          +      -       -       -      -       -          +
    ManageGroup ours    +             -          +      -       -       -      +       -          -
    ManageGroup theirs  +             -          +      -       -       -      -       -          -
    MakeSubgroups       +             -          +      -       -       -      +       -          -
    ManageClients       +             -          -      +       -       -      -       -          -
    OwnClients          +             -          +      +       +       +      +       -          +
    ProveForClients     +             -          -      -       -       -      -       -          -
    ReadRealm           +             -          -      -       +       +      -       -          -
    ReadHistory         +             -          -      -       +       -      -       -          -
    ReadClients         +             -          -      +       +       +      -       -          -
    ReadPeople          +             -          +      -       +       +      -       -          -
    ReadRegistrations   +             -          +      -       +       +      -       -          -
    Decide any          +             -          +      -       -       -      -       -          -
    Decide ours         +             -          +      -       -       -      +       -          -
    Decide theirs       +             -          +      -       -       -      -       -          -
    ReadVos             +             -          +      -       +       +      -       -          -
    ReadGroup ours      +             -          +      -       +       +      +       -          -
    ReadGroup theirs    +             -          +      -       +       +      -       -          -
    ReadGroups          +             +          +      +       +       +      +       +          +
    ReadScopes          +             +          +      +       +       +      +       +          +
    FindPeople          +             -          -      -       +       +      -       -          -
    ReadPerson Alice    +             -          +      -       +       +      +       +          -
    ReadPerson Ben      +             -          +      -       +       +      -       -          +
    ReadAccount Alice   +             -          -      -       +       +      +       -          -
    ReadAccount Ben     +             -          -      -       +       +      -       -          +
    ReadGroupsOf Alice  +             -          -      -       +       +      +       -          -
    ReadOwned Alice     +             -          -      -       +       +      +       -          -
    ReadOwned Ben       +             -          -      -       +       +      -       -          +
";

/// Expected permissions of operators, jobs and clients' own tokens with `scim:write`, `scim:read`, `voms:read`,
/// `iam:admin.write`, `iam:admin.read`, `iam:admin.clients` or no privileged scope. The last two columns are a client
/// with only its secret and an anonymous caller.
const PROGRAMS: &str = "
                        operator job provisions reads maps administers watches clients nothing secret nobody
    Operate             +        +   -          -     -    -           -       -       -       -      -
    Administer          +        +   -          -     -    +           -       -       -       -      -
    Provision           +        +   +          -     -    +           -       -       -       -      -
    ChangePerson Ben    +        +   +          -     -    +           -       -       -       -      -
    SetEnd Ben          +        +   -          -     -    +           -       -       -       -      -
    ChangeProfile Alice +        +   +          -     -    +           -       -       -       -      -
    ChangeProfile Ben   +        +   +          -     -    +           -       -       -       -      -
    ActFor Alice        +        +   -          -     -    +           -       -       -       -      -
    ActFor Ben          +        +   -          -     -    +           -       -       -       -      -
    LinkCertificate Ben +        +   +          -     -    +           -       -       -       -      -
    ChangeLinks Alice   +        +   +          -     -    +           -       -       -       -      -
    ChangeLinks Ben     +        +   +          -     -    +           -       -       -       -      -
    ManageGroup ours    +        +   +          -     -    +           -       -       -       -      -
    ManageGroup theirs  +        +   +          -     -    +           -       -       -       -      -
    MakeSubgroups       +        +   +          -     -    +           -       -       -       -      -
    ManageClients       +        +   -          -     -    +           -       +       -       -      -
    OwnClients          +        +   -          -     -    +           -       -       -       -      -
    ProveForClients     +        +   -          -     -    +           -       -       -       -      -
    ReadRealm           +        +   -          -     -    +           +       -       -       -      -
    ReadHistory         +        +   -          -     -    +           +       -       -       -      -
    ReadClients         +        +   -          -     -    +           +       +       -       -      -
    ReadPeople          +        +   -          +     -    +           +       -       -       -      -
    ReadRegistrations   +        +   -          -     -    +           +       -       -       -      -
    Decide any          +        +   -          -     -    +           -       -       -       -      -
    Decide ours         +        +   -          -     -    +           -       -       -       -      -
    Decide theirs       +        +   -          -     -    +           -       -       -       -      -
    ReadVos             +        +   -          +     +    +           +       -       -       -      -
    ReadGroup ours      +        +   -          +     -    +           +       -       -       -      -
    ReadGroup theirs    +        +   -          +     -    +           +       -       -       -      -
    ReadGroups          +        +   -          +     -    +           +       -       -       -      -
    ReadScopes          +        +   -          -     -    +           +       -       -       -      -
    FindPeople          +        +   -          -     -    +           +       -       -       -      -
    ReadPerson Alice    +        +   -          +     -    +           +       -       -       -      -
    ReadPerson Ben      +        +   -          +     -    +           +       -       -       -      -
    ReadAccount Alice   +        +   -          -     -    +           +       -       -       -      -
    ReadAccount Ben     +        +   -          -     -    +           +       -       -       -      -
    ReadGroupsOf Alice  +        +   -          -     -    +           +       -       -       -      -
    ReadOwned Alice     +        +   -          -     -    +           +       -       -       -      -
    ReadOwned Ben       +        +   -          -     -    +           +       -       -       -      -
";

const ALL_SCOPES: &str = "openid profile scim:read scim:write registration:read registration:write iam:admin.read \
    iam:admin.write iam:admin.clients iam:self.write voms:read";

/// Ada is an administrator, Robin a reader, Pia a user administrator, Cleo a client administrator and Audrey an
/// auditor.
fn scene() -> Scene {
    let scene = Scene::plain(ALL_SCOPES);
    for (n, name) in [(2, "ben"), (3, "ada"), (4, "robin"), (5, "pia"), (6, "cleo"), (7, "audrey")] {
        scene.person(n, name);
    }
    scene.group(4, "atlas", None, false);
    scene.decided(|tx| crate::group::add_manager(tx, &vo(), gid(1), ALICE, &root())).unwrap();
    let groups = format!("{}, atlas", gid(2));
    let settings = realm::SettingsPatch { registration_groups: Some(groups), ..realm::SettingsPatch::default() };
    let patch = realm::RealmPatch { settings, ..realm::RealmPatch::default() };
    scene.decided(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    for (user, authority) in [(ADA, Authority::Administrator), (ROBIN, Authority::Reader)] {
        scene.decided(|tx| user::set_authority(tx, &vo(), user, authority, true, &root())).unwrap();
    }
    for (n, role) in [(5, Role::PeopleAdministrator), (6, Role::ClientAdministrator), (7, Role::Auditor)] {
        scene.decided(|tx| role::grant(tx, &vo(), role, Holder::Person(uid(n)), None, &root())).unwrap();
    }
    scene
}

pub(super) fn signed_in(world: &World, user: UserId) -> Caller {
    let hash = TokenHash::of(&user.0);
    let seed = SessionSeed { hash, amr: vec![Amr::Password], address: None, user_agent: String::new() };
    let begun = world.store.run(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let person = user::get(tx, &vo(), user)?.unwrap();
        session::start(tx, &realm, person, &seed, None).map(TxDecision::Commit)
    });
    Caller::session(&begun.unwrap(), None, "r")
}

fn verified(world: &World, text: &str) -> Arc<VerifiedToken> {
    let realm = world.realm();
    Arc::new(world.store.look(|view| token::verify(view, &realm, &world.keys, text)).unwrap().unwrap())
}

/// Returns a caller with a user's token for `app`, holding those of `scopes` that the user may have.
pub(super) fn token_of(scene: &Scene, user: u8, scopes: &str) -> Caller {
    let given = scene.explain("app", user, scopes).outcome.unwrap();
    let permit = scene.redeem("app", user, &given, GrantType::AuthorizationCode).unwrap();
    let token = token::issue(&permit, &scene.signer(), [user; 16], None).unwrap().sign(&scene.signer()).unwrap();
    Caller::token(&vo(), verified(scene, &token), None, "r")
}

/// Creates a client and returns a caller with its own token.
pub(super) fn service(scene: &Scene, name: &str, scopes: &str) -> Caller {
    scene.client(name, scopes, ClientPatch::default());
    let token = scene.prepare(&scene.login(name).unwrap(), Some(scopes), &[], None).unwrap();
    Caller::token(&vo(), verified(scene, &scene.sign(&token)), None, "r")
}

fn asked(world: &World, realm: &RealmId, caller: &Caller, right: Right) -> Result<(), StoreError> {
    world.store.look(|view| may(view, realm, caller, right).map(drop))
}

/// Checks each permission for each caller against the table.
fn check(world: &World, table: &str, callers: &[(&str, Caller)]) {
    let mut lines = table.lines().map(str::trim).filter(|line| !line.is_empty());
    let head: Vec<&str> = lines.next().unwrap().split_whitespace().collect();
    assert!(head.iter().copied().eq(callers.iter().map(|(name, _)| *name)), "{head:?}");
    let (mut wrong, mut asked_for) = (Vec::new(), 0);
    for (name, right) in RIGHTS {
        let line = lines.next().unwrap();
        let marks = line.strip_prefix(name).unwrap_or_else(|| panic!("{name} is not next: {line}"));
        for ((who, caller), expected) in callers.iter().zip(marks.split_whitespace()) {
            let found = if asked(world, &vo(), caller, right).is_ok() { "+" } else { "-" };
            if found != expected {
                wrong.push(format!("{name} for {who}: {found} in place of {expected}"));
            }
            asked_for += 1;
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    assert_eq!(asked_for, RIGHTS.len() * callers.len());
}

#[test]
fn people_have_the_rights_of_their_roles_in_a_browser() {
    let scene = scene();
    let people = ["administrator", "people", "clients", "auditor", "reader", "manager", "person"];
    let callers = people.into_iter().zip([ADA, uid(5), uid(6), uid(7), ROBIN, ALICE, BEN]);
    check(&scene, SESSIONS, &callers.map(|(name, id)| (name, signed_in(&scene, id))).collect::<Vec<_>>());
}

#[test]
fn a_persons_token_gives_what_its_scopes_and_their_roles_give() {
    let scene = scene();
    let callers = [
        ("administrator", 3, ALL_SCOPES),
        ("for-openid", 3, "openid"),
        ("people", 5, ALL_SCOPES),
        ("clients", 6, ALL_SCOPES),
        ("auditor", 7, ALL_SCOPES),
        ("reader", 4, ALL_SCOPES),
        ("manager", 1, ALL_SCOPES),
        ("for-openid", 1, "openid"),
        ("person", 2, "openid iam:self.write"),
    ];
    check(&scene, TOKENS, &callers.map(|(name, person, scopes)| (name, token_of(&scene, person, scopes))));
}

#[test]
fn programs_have_the_rights_of_their_scopes() {
    let scene = scene();
    let programs = [
        ("provisions", "scim:write"),
        ("reads", "scim:read"),
        ("maps", "voms:read"),
        ("administers", "iam:admin.write"),
        ("watches", "iam:admin.read"),
        ("clients", "iam:admin.clients"),
        ("nothing", "openid iam:self.write"),
    ];
    let mut callers = vec![("operator", Caller::operator("root", None, "r")), ("job", Caller::system())];
    callers.extend(programs.map(|(name, scopes)| (name, service(&scene, name, scopes))));
    callers.push(("secret", Caller::client(&id("administers"), None, "r")));
    callers.push(("nobody", Caller::anonymous(None, "r")));
    check(&scene, PROGRAMS, &callers);
}

/// Labels and attributes appear in tokens, and services base decisions on them.
#[test]
fn labels_and_attributes_of_a_new_group_are_an_administrators() {
    let scene = scene();
    let (sync, ops) = (service(&scene, "sync", "scim:write"), service(&scene, "ops", "iam:admin.write"));
    let label = Label { name: "wlcg.optional-group".into(), ..Label::default() };
    let attribute = Attribute { name: "rank".into(), value: "1".into(), ..Attribute::default() };
    let mut number = 10;
    for (labels, attributes, may) in
        [(vec![], vec![], true), (vec![label], vec![], false), (vec![], vec![attribute], false)]
    {
        for (caller, may) in [(&sync, may), (&ops, true)] {
            number += 1;
            let (labels, attributes) = (labels.clone(), attributes.clone());
            let new =
                NewGroup { id: gid(number), name: format!("g{number}"), labels, attributes, ..NewGroup::default() };
            let made = scene.store.run(|tx| crate::group::create(tx, &vo(), &new, caller));
            assert_eq!(made.is_ok(), may, "{new:?}");
        }
    }
}

#[test]
fn rights_end_at_the_realm() {
    let scene = scene();
    let other = new_realm("other");
    scene.decided(|tx| realm::create(tx, &other, crate::testing::key_pair(), &[8; 32], &root())).unwrap();
    for caller in [signed_in(&scene, ADA), service(&scene, "ops", "iam:admin.write")] {
        assert_eq!(asked(&scene, &vo(), &caller, Right::Administer), Ok(()));
        let denied = Err(StoreError::Denied(Denied::Needs("iam:admin.write")));
        assert_eq!(asked(&scene, &other.id, &caller, Right::Administer), denied);
    }
}

#[test]
fn what_ended_gives_no_right() {
    let scene = scene();
    let (ada, ops) = (signed_in(&scene, ADA), service(&scene, "ops", "iam:admin.write"));
    scene.person(9, "eve");
    scene.decided(|tx| user::set_authority(tx, &vo(), uid(9), Authority::Administrator, true, &root())).unwrap();
    scene.decided(|tx| user::set_status(tx, &vo(), ADA, false, &root())).unwrap();
    scene.disable("ops");
    for caller in [ada, ops] {
        assert_eq!(asked(&scene, &vo(), &caller, Right::ReadPerson(ADA)), Err(StoreError::Denied(Denied::Ended)));
    }
}

/// Two replicas may evaluate both transactions at the same time: the one applied second must then be evaluated again.
#[test]
fn losing_a_right_conflicts_with_using_it() {
    let scene = scene();
    scene.person(9, "eve");
    scene.decided(|tx| user::set_authority(tx, &vo(), uid(9), Authority::Administrator, true, &root())).unwrap();
    let (ada, alice, ops) = (signed_in(&scene, ADA), signed_in(&scene, ALICE), service(&scene, "ops", "scim:write"));
    let suspend = |caller: Caller| move |tx: &mut Tx<'_>| user::set_status(tx, &vo(), BEN, false, &caller);
    let join = |tx: &mut Tx<'_>| {
        let by = user::Provenance::Administrator;
        crate::group::add_member(tx, &vo(), BEN, gid(2), None, by, &alice)
    };
    let withdraw = |tx: &mut Tx<'_>| user::set_authority(tx, &vo(), ADA, Authority::Administrator, false, &root());
    assert!(scene.race(withdraw, suspend(ada)), "an authority");
    let disable = |tx: &mut Tx<'_>| client::set_active(tx, &vo(), &id("ops"), false, &root());
    assert!(scene.race(disable, suspend(ops)), "a client");
    let dismiss = |tx: &mut Tx<'_>| crate::group::remove_manager(tx, &vo(), gid(1), ALICE, &root());
    assert!(scene.race(dismiss, join), "a manager");
}
