//! Table-driven tests of the permissions that each role grants, and of each indirect way to gain more.

use std::time::Duration;

use raft_store_core::{Abort, StoreError, TxDecision};

use super::tests::{service, signed_in, token_of};
use super::*;
use crate::client::{self, ClientPatch, ClientSecret, NewClient, SecretEnds, registration};
use crate::group::{self, NewGroup, Span};
use crate::ids::{GroupId, UserId};
use crate::link::{self, LinkKind};
use crate::opaque::{OpaqueToken, TokenHash};
use crate::password::{self, HashParams, PasswordHash};
use crate::role::{self, Holder, Role};
use crate::step::{NoStep, Step};
use crate::testing::{START, id, root, vo};
use crate::token::scene::{Scene, gid, list, uid};
use crate::user::{
    self, Authority, CertificateIdentity, Email, LinkedIdentity, NewCertificate, NewSshKey, NewUser, Provenance,
    PublicKey, UserPatch,
};

pub(super) const BEN: UserId = uid(2);
pub(super) const ADA: UserId = uid(3);
const ROBIN: UserId = uid(4);
pub(super) const PIA: UserId = uid(5);
pub(super) const CLEO: UserId = uid(6);
const AUDREY: UserId = uid(7);
pub(super) const MAX: UserId = uid(8);
/// An auditor, because she is in [`STAFF`].
const GRETA: UserId = uid(9);
/// Joins [`STAFF`] tomorrow.
const NOVA: UserId = uid(10);
/// Owns the client `sync`, which may provision.
const OWEN: UserId = uid(11);
/// A second user administrator.
const PAUL: UserId = uid(12);

/// Managed by Max.
pub(super) const OURS: GroupId = gid(4);
pub(super) const BELOW: GroupId = gid(5);
pub(super) const THEIRS: GroupId = gid(6);
/// All its members are auditors.
pub(super) const STAFF: GroupId = gid(7);
/// A subgroup of [`STAFF`].
const TRAINEES: GroupId = gid(8);

const SCOPES: &str = "openid profile scim:read scim:write registration:read registration:write iam:admin.read \
    iam:admin.write iam:admin.clients iam:self.write voms:read";

pub(super) fn scene() -> Scene {
    let scene = Scene::plain(SCOPES);
    let people = ["ben", "ada", "robin", "pia", "cleo", "audrey", "max", "greta", "nova", "owen", "paul"];
    for (number, name) in (2..).zip(people) {
        scene.person(number, name);
    }
    for (number, name, parent) in
        [(4, "ours", None), (5, "below", Some(4)), (6, "theirs", None), (7, "staff", None), (8, "trainees", Some(7))]
    {
        scene.group(number, name, parent, false);
    }
    for (role, holder) in [
        (Role::Administrator, Holder::Person(ADA)),
        (Role::Reader, Holder::Person(ROBIN)),
        (Role::PeopleAdministrator, Holder::Person(PIA)),
        (Role::PeopleAdministrator, Holder::Person(PAUL)),
        (Role::ClientAdministrator, Holder::Person(CLEO)),
        (Role::Auditor, Holder::Person(AUDREY)),
        (Role::Manager(OURS), Holder::Person(MAX)),
        (Role::Auditor, Holder::Group(STAFF)),
    ] {
        grant(&scene, role, holder, None);
    }
    scene.join(9, 7);
    let tomorrow = Span { starts_ms: START.0 + 86_400_000, ends_ms: 0 };
    let by = Provenance::Administrator;
    scene.decided(|tx| group::add_member(tx, &vo(), NOVA, STAFF, Some(tomorrow), by, &root())).unwrap();
    scene.client("sync", "scim:write", ClientPatch::default());
    scene.client("wiki", "openid profile", ClientPatch::default());
    scene.decided(|tx| registration::add_owner(tx, &vo(), &id("sync"), OWEN, &root())).unwrap();
    scene
}

pub(super) fn grant(scene: &Scene, role: Role, holder: Holder, ends_ms: Option<u64>) {
    scene.decided(|tx| role::grant(tx, &vo(), role, holder, ends_ms, &root())).unwrap();
}

fn hash() -> PasswordHash {
    password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [7; 16], "correct horse").unwrap()
}

/// An action that is attempted as a given caller.
pub(super) type Act<'a> = Box<dyn Fn(&mut Tx<'_>, &Caller) -> Result<(), NoStep> + 'a>;

fn password_of(person: UserId) -> Act<'static> {
    Box::new(move |tx, by| password::set(tx, &vo(), person, &hash(), by).step())
}

pub(super) fn joins(person: UserId, group: GroupId) -> Act<'static> {
    let by = Provenance::Administrator;
    Box::new(move |tx, caller| group::add_member(tx, &vo(), person, group, None, by, caller).step().map(drop))
}

pub(super) fn update(scene: &Scene, person: UserId, patch: UserPatch) -> Act<'_> {
    let (realm, by) = (scene.realm(), Provenance::Administrator);
    Box::new(move |tx, caller| user::update(tx, &realm, person, &patch, None, by, caller).step().map(drop))
}

fn makes_group(parent: Option<GroupId>) -> Act<'static> {
    let new = NewGroup { id: gid(99), name: "new".into(), parent, ..NewGroup::default() };
    Box::new(move |tx, by| group::create(tx, &vo(), &new, by).step().map(drop))
}

pub(super) fn moves(group: GroupId, parent: Option<GroupId>) -> Act<'static> {
    Box::new(move |tx, by| group::set_parent(tx, &vo(), group, parent, by).step().map(drop))
}

fn makes_client<'a>(scene: &'a Scene, scope: &'a str) -> Act<'a> {
    let realm = scene.realm();
    let fields = ClientPatch {
        client_name: Some("New".into()),
        grant_types: Some(vec!["client_credentials".into()]),
        scope: Some(scope.into()),
        ..ClientPatch::default()
    };
    let new = NewClient { id: id("new"), fields, dynamically_registered: false };
    let secret = ClientSecret::from_random(&[1; 64]);
    Box::new(move |tx, by| client::create(tx, &realm, &new, &secret, by).step().map(drop))
}

fn scope_of<'a>(scene: &'a Scene, client: &'a str, scope: &'a str) -> Act<'a> {
    let (realm, patch) = (scene.realm(), ClientPatch { scope: Some(scope.into()), ..ClientPatch::default() });
    Box::new(move |tx, by| client::update(tx, &realm, &id(client), &patch, by).step().map(drop))
}

fn vouches<'a>(scene: &'a Scene, client: &'a str) -> Act<'a> {
    let patch = ClientPatch { approved_for_everybody: Some(true), ..ClientPatch::default() };
    let realm = scene.realm();
    Box::new(move |tx, by| client::update(tx, &realm, &id(client), &patch, by).step().map(drop))
}

fn secret_of(client: &str) -> Act<'_> {
    let secret = ClientSecret::from_random(&[2; 64]);
    Box::new(move |tx, by| {
        client::rotate_secret(tx, &vo(), &id(client), &secret, SecretEnds::Secret, by).step().map(drop)
    })
}

fn gives(role: Role, holder: Holder) -> Act<'static> {
    Box::new(move |tx, by| role::grant(tx, &vo(), role, holder, None, by).step())
}

fn sees(right: Right) -> Act<'static> {
    Box::new(move |tx, by| may(tx, &vo(), by, right).map(drop).map_err(NoStep::Abort))
}

fn proofs_of(person: UserId) -> Vec<(&'static str, Act<'static>)> {
    let by = Provenance::Administrator;
    let certificate = CertificateIdentity::from_names("CN=Mallory", "CN=CA").unwrap();
    let certificate = NewCertificate { identity: certificate, label: String::new(), primary: false };
    let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";
    let key = NewSshKey { key: PublicKey::parse(key).unwrap(), label: String::new(), primary: false };
    let elsewhere =
        LinkedIdentity { kind: 1, issuer: "https://i.example".into(), subject: "m".into(), ..Default::default() };
    let lifetime = (TokenHash::of(b"link"), Duration::from_secs(60));
    vec![
        ("a password", password_of(person)),
        (
            "a temporary password",
            Box::new(move |tx, by| password::set_temporary(tx, &vo(), person, &hash(), by).step()),
        ),
        (
            "no password",
            Box::new(move |tx, by| match password::remove(tx, &vo(), person, by).step() {
                // The user has no password. Only a caller who may remove it gets this error.
                Err(NoStep::Refused(_)) => Ok(()),
                done => done,
            }),
        ),
        (
            "a link",
            Box::new(move |tx, by| {
                link::create(tx, &vo(), person, LinkKind::SetPassword, lifetime, by).step().map(drop)
            }),
        ),
        (
            "a certificate",
            Box::new(move |tx, caller| {
                user::add_certificate(tx, &vo(), person, &certificate, by, caller).step().map(drop)
            }),
        ),
        (
            "an SSH key",
            Box::new(move |tx, caller| user::add_ssh_key(tx, &vo(), person, &key, by, caller).step().map(drop)),
        ),
        (
            "an account elsewhere",
            Box::new(move |tx, caller| user::link_identity(tx, &vo(), person, &elsewhere, by, caller).step().map(drop)),
        ),
        ("a suspension", Box::new(move |tx, by| user::set_status(tx, &vo(), person, false, by).step().map(drop))),
        ("a deletion", Box::new(move |tx, by| user::delete(tx, &vo(), person, by).step())),
    ]
}

/// Returns `+` if the action succeeds and `-` if it is denied. Nothing is written.
fn tried(scene: &Scene, by: &Caller, what: &str, act: &Act<'_>) -> char {
    let done = scene.store.run(|tx| match act(tx, by) {
        Ok(()) => Ok(TxDecision::NoWrite(())),
        Err(NoStep::Abort(abort)) => Err::<_, Abort>(abort),
        Err(NoStep::Refused(refused)) => panic!("{what}: {refused}"),
    });
    match done {
        Ok(()) => '+',
        Err(StoreError::Denied(_)) => '-',
        Err(error) => panic!("{what}: {error}"),
    }
}

#[test]
fn each_role_gives_what_it_says_and_leads_to_no_other() {
    let scene = scene();
    let address = |of: &str| UserPatch {
        emails: Some(vec![Email { value: format!("{of}@elsewhere.example"), primary: true, ..Email::default() }]),
        ..UserPatch::default()
    };
    let new = NewUser {
        id: uid(99),
        fields: UserPatch { user_name: Some("new".into()), ..UserPatch::default() },
        provenance: Provenance::Administrator,
    };
    let (realm, owned) = (scene.realm(), OpaqueToken::from_random(&[3; 32]));
    let ends = |person| -> Act<'_> {
        let end = Some(START.0 + 1_000_000);
        Box::new(move |tx, by| user::set_end_time(tx, &vo(), person, end, by).step().map(drop))
    };
    let callers = [
        signed_in(&scene, ADA),
        signed_in(&scene, PIA),
        signed_in(&scene, CLEO),
        signed_in(&scene, AUDREY),
        signed_in(&scene, ROBIN),
        signed_in(&scene, MAX),
        signed_in(&scene, BEN),
        token_of(&scene, 5, SCOPES),
        token_of(&scene, 6, SCOPES),
        service(&scene, "provisioning", "scim:write"),
        service(&scene, "console", "iam:admin.clients"),
    ];
    // Browser columns: administrator, user administrator, client administrator, auditor, reader, group manager,
    // ordinary user. Token columns: user administrator, client administrator, a provisioning client, a client that
    // manages clients.
    #[rustfmt::skip]
    let table: Vec<(&str, &str, Act<'_>)> = vec![
        // browser, tokens, action and target
        ("+ + - - - - -   + - + -", "make somebody", Box::new(|tx, by| user::create(tx, &realm, &new, None, by).step().map(drop))),
        ("+ + - - - - -   + - + -", "password of a person", password_of(uid(1))),
        ("+ + - - - - -   + - + -", "password of a manager", password_of(MAX)),
        ("+ + - - - - -   + - + -", "password of another people's administrator", password_of(PAUL)),
        ("+ - - - - - -   - - + -", "password of an administrator", password_of(ADA)),
        ("+ - - - - - -   - - + -", "password of a reader", password_of(ROBIN)),
        ("+ - - - - - -   - - + -", "password of a clients' administrator", password_of(CLEO)),
        ("+ - - - - - -   - - + -", "password of an auditor by a group", password_of(GRETA)),
        ("+ - - - - - -   - - + -", "password of an auditor to be", password_of(NOVA)),
        ("+ - - - - - -   - - + -", "password of the owner of a client with power", password_of(OWEN)),
        ("+ + - - - - -   + - + -", "address of a person", update(&scene, uid(1), address("alice"))),
        ("+ - - - - - -   - - + -", "address of an administrator", update(&scene, ADA, address("ada"))),
        ("+ + - - - - -   - - - -", "end of a person's account", ends(uid(1))),
        ("+ - - - - - -   - - - -", "end of the people's administrator's own account", ends(PIA)),
        ("+ + - - - - -   + - + -", "make a group", makes_group(None)),
        ("+ + - - - + -   + - + -", "make a group below a manager's", makes_group(Some(BELOW))),
        ("+ + - - - - -   + - + -", "make a group below another", makes_group(Some(THEIRS))),
        ("+ + - - - + -   + - + -", "delete a manager's subgroup", Box::new(|tx, by| group::delete(tx, &vo(), BELOW, by).step())),
        ("+ + - - - + -   + - + -", "put somebody into a manager's group", joins(BEN, OURS)),
        ("+ + - - - - -   + - + -", "put somebody into another group", joins(BEN, THEIRS)),
        ("+ - - - - - -   - - + -", "put somebody into a group with a role", joins(BEN, STAFF)),
        ("+ - - - - - -   - - + -", "put the people's administrator into it", joins(PIA, STAFF)),
        ("+ - - - - - -   - - + -", "put somebody into a group below it", joins(BEN, TRAINEES)),
        ("+ - - - - - -   - - + -", "take somebody out of it", Box::new(|tx, by| group::remove_member(tx, &vo(), GRETA, STAFF, by).step())),
        ("+ - - - - - -   - - + -", "move a group below it", moves(OURS, Some(STAFF))),
        ("+ - - - - - -   - - + -", "move it below another", moves(STAFF, Some(OURS))),
        ("+ - - - - - -   - - + -", "delete it", Box::new(|tx, by| group::delete_with_members(tx, &vo(), TRAINEES, by).step().and_then(|()| group::delete_with_members(tx, &vo(), STAFF, by).step()))),
        ("+ - + - - - -   - + - +", "make a client", makes_client(&scene, "openid storage.read:/")),
        ("+ - + - - - -   - + - +", "make one that manages clients", makes_client(&scene, "iam:admin.clients")),
        ("+ - - - - - -   - - - -", "make one that provisions", makes_client(&scene, "scim:write")),
        ("+ - - - - - -   - - - -", "make one that reads people", makes_client(&scene, "scim:read")),
        ("+ - - - - - -   - - - -", "make one that changes its people's accounts", makes_client(&scene, "iam:self.write")),
        ("+ - + - - - -   - + - +", "change a client's scopes", scope_of(&scene, "wiki", "openid email")),
        ("+ - - - - - -   - - - -", "give a client power", scope_of(&scene, "wiki", "openid iam:admin.read")),
        ("+ - - - - - -   - - - -", "take power from a client", scope_of(&scene, "sync", "openid")),
        ("+ - + - - - -   - + - +", "secret of a client", secret_of("wiki")),
        ("+ - - - - - -   - - - -", "secret of a client with power", secret_of("sync")),
        ("+ - - - - - -   - - - -", "approve a client for everybody", vouches(&scene, "wiki")),
        ("+ - - - - - -   - - - -", "own a client with power", Box::new(|tx, by| registration::add_owner(tx, &vo(), &id("sync"), CLEO, by).step())),
        ("+ - - - - - -   - - - -", "registration token of a client with power", Box::new(|tx, by| registration::set_token(tx, &vo(), &id("sync"), Some(&owned), by).step().map(drop))),
        ("+ - - - - - -   - - - -", "give a role to a person", gives(Role::Reader, Holder::Person(BEN))),
        ("+ - - - - - -   - - - -", "give one's own role to a person", gives(Role::PeopleAdministrator, Holder::Person(BEN))),
        ("+ - - - - - -   - - - -", "give a role to a group", gives(Role::Manager(OURS), Holder::Group(THEIRS))),
        ("+ - - - - - -   - - - -", "make somebody a manager", Box::new(|tx, by| group::add_manager(tx, &vo(), OURS, BEN, by).step())),
        ("+ - - - - - -   - - - -", "make somebody an administrator", Box::new(|tx, by| user::set_authority(tx, &vo(), BEN, Authority::Administrator, true, by).step().map(drop))),
        ("+ + - + + - -   + - - -", "see people", sees(Right::ReadPeople)),
        ("+ + - + + - -   + - - -", "see who asks for an account", sees(Right::ReadRegistrations)),
        ("+ - + + + - -   - + - +", "see clients", sees(Right::ReadClients)),
        ("+ - - + + - -   - - - -", "see policies", sees(Right::ReadRealm)),
        ("+ - - + - - -   - - - -", "see the history", sees(Right::ReadHistory)),
    ];
    let mut wrong = Vec::new();
    for (marks, what, act) in &table {
        let expected: String = marks.split_whitespace().collect();
        let found: String = callers.iter().map(|by| tried(&scene, by, what, act)).collect();
        if found != expected {
            wrong.push(format!("{found} in place of {expected}: {what}"));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// A client that manages clients, for an administrator or for itself, cannot create or take over a more privileged one.
#[test]
fn a_token_lends_no_more_than_its_scopes() {
    let scene = scene();
    let more = "iam:admin.clients iam:self.write registration:write proxy:generate";
    for by in [token_of(&scene, 3, "openid iam:admin.clients iam:self.write"), service(&scene, "console", more)] {
        for (expected, what, act) in [
            ('+', "make a client", makes_client(&scene, "openid storage.read:/")),
            ('+', "make one that manages clients", makes_client(&scene, "iam:admin.clients")),
            ('-', "make one that may do everything", makes_client(&scene, "iam:admin.write")),
            ('-', "make one that sees everything", makes_client(&scene, "iam:admin.read")),
            ('-', "give a client power", scope_of(&scene, "wiki", "openid scim:write")),
            ('-', "secret of a client with power", secret_of("sync")),
        ] {
            assert_eq!(tried(&scene, &by, what, &act), expected, "{what} by {}", by.name());
        }
    }
}

/// Every operation that would let the caller sign in as another user, or lock that user out, is denied.
#[test]
fn nobody_becomes_an_administrator_by_helping_one() {
    let scene = scene();
    scene.decided(|tx| user::set_authority(tx, &vo(), uid(1), Authority::Administrator, true, &root())).unwrap();
    for by in [signed_in(&scene, PIA), token_of(&scene, 5, "openid scim:write")] {
        for (person, expected) in [(ADA, '-'), (BEN, '+')] {
            for (what, act) in &proofs_of(person) {
                assert_eq!(tried(&scene, &by, what, act), expected, "{what} for {person}");
            }
        }
    }
}

/// A scope is granted only if the user's role includes everything that the scope allows.
#[test]
fn tokens_have_the_scopes_that_the_role_gives() {
    let scene = scene();
    let power = "scim:read scim:write registration:read registration:write voms:read iam:admin.read iam:admin.write \
        iam:admin.clients";
    for (person, expected) in [
        (3, power),
        (5, "scim:read scim:write registration:read registration:write voms:read"),
        (6, "iam:admin.clients iam:self.write"),
        (7, "scim:read registration:read voms:read iam:admin.read iam:self.write"),
        (4, "scim:read registration:read voms:read iam:admin.read iam:self.write"),
        (9, "scim:read registration:read voms:read iam:admin.read iam:self.write"),
        (8, "iam:self.write"),
        (2, "iam:self.write"),
    ] {
        assert_eq!(scene.explain("app", person, power).outcome.unwrap(), list(expected), "{person}");
    }
}

#[test]
fn a_role_is_gone_at_once_however_it_ends() {
    let scene = scene();
    let soon = START.0 + 5_000;
    grant(&scene, Role::PeopleAdministrator, Holder::Person(BEN), Some(soon));
    grant(&scene, Role::PeopleAdministrator, Holder::Group(THEIRS), None);
    scene.join(1, 6);
    let may_help = |by: &Caller| tried(&scene, by, "password", &password_of(uid(8)));
    let (ben, alice, pia) = (signed_in(&scene, BEN), signed_in(&scene, uid(1)), signed_in(&scene, PIA));
    let tokens = [2, 1, 5].map(|person| token_of(&scene, person, "openid scim:write"));
    let all = || [&ben, &alice, &pia, &tokens[0], &tokens[1], &tokens[2]].map(may_help);
    assert_eq!(all(), ['+'; 6]);
    scene.pass(6);
    assert_eq!(all(), ['-', '+', '+', '-', '+', '+'], "Ben's had an end");
    scene.leave(1, 6);
    assert_eq!(all(), ['-', '-', '+', '-', '-', '+'], "Alice left the group");
    scene.decided(|tx| role::withdraw(tx, &vo(), Role::PeopleAdministrator, Holder::Person(PIA), &root())).unwrap();
    assert_eq!(all(), ['-'; 6], "Pia's was taken back");
}

/// Two replicas may evaluate both transactions at the same time: the one applied second must then be evaluated again.
#[test]
fn losing_a_role_conflicts_with_using_it() {
    let scene = scene();
    let (pia, greta) = (signed_in(&scene, PIA), signed_in(&scene, GRETA));
    grant(&scene, Role::PeopleAdministrator, Holder::Group(STAFF), None);
    let suspend = |by: Caller| move |tx: &mut Tx<'_>| user::set_status(tx, &vo(), BEN, false, &by);
    let take = |holder| move |tx: &mut Tx<'_>| role::withdraw(tx, &vo(), Role::PeopleAdministrator, holder, &root());
    assert!(scene.race(take(Holder::Person(PIA)), suspend(pia.clone())), "a person's role");
    assert!(scene.race(take(Holder::Group(STAFF)), suspend(greta.clone())), "a group's role");
    let leave = |tx: &mut Tx<'_>| group::remove_member(tx, &vo(), GRETA, STAFF, &root());
    assert!(scene.race(leave, suspend(greta)), "a membership");
    // An action on a user also conflicts with that user's concurrent promotion.
    let promote = |tx: &mut Tx<'_>| user::set_authority(tx, &vo(), BEN, Authority::Administrator, true, &root());
    assert!(scene.race(promote, suspend(pia)), "whom it is about");
}
