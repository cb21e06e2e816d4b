//! Table-driven tests of the permissions that each role grants, and of each indirect way to gain more.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_MS, StoreError, TxDecision};

use super::tests::{client_token_caller, session_caller, user_token_caller};
use super::*;
use crate::authentication::password::{self, HashParams, PasswordHash};
use crate::authentication::password_reset_link::{self, LinkKind};
use crate::clients::client::{self, ClientPatch, ClientSecret, NewClient, RevocationScope, registration};
use crate::ids::{GroupId, UserId};
use crate::opaque_token::{OpaqueToken, TokenHash};
use crate::testing::{START, id, root, vo};
use crate::tokens::token::testing::{TokenFixture, gid, scope_list, uid};
use crate::transaction_step::{OperationError, TransactionStep};
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::users::group::{self, MembershipPeriod, NewGroup};
use crate::users::user::{
    self, Authority, CertificateIdentity, Email, LinkedIdentity, NewCertificate, NewSshKey, NewUser, Provenance,
    SshPublicKey, UserPatch,
};

pub(super) const BEN: UserId = uid(2);
pub(super) const ADA: UserId = uid(3);
pub(super) const ROBIN: UserId = uid(4);
pub(super) const PIA: UserId = uid(5);
pub(super) const CLEO: UserId = uid(6);
pub(super) const AUDREY: UserId = uid(7);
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
pub(super) const MANAGED_GROUP: GroupId = gid(4);
pub(super) const MANAGED_SUBGROUP: GroupId = gid(5);
pub(super) const OTHER_GROUP: GroupId = gid(6);
/// All its members are auditors.
pub(super) const STAFF: GroupId = gid(7);
/// A subgroup of [`STAFF`].
const TRAINEES: GroupId = gid(8);

const SCOPES: &str = "openid profile scim:read scim:write registration:read registration:write iam:admin.read \
    iam:admin.write iam:admin.clients iam:self.write voms:read";

pub(super) fn setup() -> TokenFixture {
    let fixture = TokenFixture::with_default_realm(SCOPES);
    let users = ["ben", "ada", "robin", "pia", "cleo", "audrey", "max", "greta", "nova", "owen", "paul"];
    for (number, name) in (2..).zip(users) {
        fixture.add_user(number, name);
    }
    for (number, name, parent) in
        [(4, "ours", None), (5, "below", Some(4)), (6, "theirs", None), (7, "staff", None), (8, "trainees", Some(7))]
    {
        fixture.add_group(number, name, parent);
    }
    for (role, holder) in [
        (Role::Administrator, RoleHolder::User(ADA)),
        (Role::Reader, RoleHolder::User(ROBIN)),
        (Role::UserAdministrator, RoleHolder::User(PIA)),
        (Role::UserAdministrator, RoleHolder::User(PAUL)),
        (Role::ClientAdministrator, RoleHolder::User(CLEO)),
        (Role::Auditor, RoleHolder::User(AUDREY)),
        (Role::Manager(MANAGED_GROUP), RoleHolder::User(MAX)),
        (Role::Auditor, RoleHolder::Group(STAFF)),
    ] {
        grant(&fixture, role, holder, None);
    }
    fixture.join(9, 7);
    let tomorrow = MembershipPeriod { starts_ms: START.0 + DAY_MS, expires_ms: 0 };
    let provenance = Provenance::Administrator;
    fixture.transact(|tx| group::add_member(tx, &vo(), NOVA, STAFF, Some(tomorrow), provenance, &root())).unwrap();
    fixture.add_client("sync", "scim:write", ClientPatch::default());
    fixture.add_client("wiki", "openid profile", ClientPatch::default());
    fixture.transact(|tx| registration::add_owner(tx, &vo(), &id("sync"), OWEN, &root())).unwrap();
    fixture
}

pub(super) fn grant(fixture: &TokenFixture, role: Role, holder: RoleHolder, expires_ms: Option<u64>) {
    fixture.transact(|tx| admin_role::grant(tx, &vo(), role, holder, expires_ms, &root())).unwrap();
}

fn hash() -> PasswordHash {
    password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [7; 16], "correct horse").unwrap()
}

/// An action that is attempted as a given caller.
pub(super) type TestAction<'a> = Box<dyn Fn(&mut Tx<'_>, &Caller) -> Result<(), OperationError> + 'a>;

fn set_password_action(user: UserId) -> TestAction<'static> {
    Box::new(move |tx, by| password::set(tx, &vo(), user, &hash(), by).into_result())
}

pub(super) fn join_action(user: UserId, group: GroupId) -> TestAction<'static> {
    let provenance = Provenance::Administrator;
    Box::new(move |tx, caller| {
        group::add_member(tx, &vo(), user, group, None, provenance, caller).into_result().map(drop)
    })
}

pub(super) fn update_user_action(fixture: &TokenFixture, user: UserId, patch: UserPatch) -> TestAction<'_> {
    let realm = fixture.realm();
    let provenance = Provenance::Administrator;
    Box::new(move |tx, caller| user::update(tx, &realm, user, &patch, None, provenance, caller).into_result().map(drop))
}

fn create_group_action(parent: Option<GroupId>) -> TestAction<'static> {
    let new = NewGroup { id: gid(99), name: "new".into(), parent, ..NewGroup::default() };
    Box::new(move |tx, by| group::create(tx, &vo(), &new, by).into_result().map(drop))
}

pub(super) fn move_group_action(group: GroupId, parent: Option<GroupId>) -> TestAction<'static> {
    Box::new(move |tx, by| group::set_parent(tx, &vo(), group, parent, by).into_result().map(drop))
}

fn create_client_action<'a>(fixture: &'a TokenFixture, scope: &'a str) -> TestAction<'a> {
    let realm = fixture.realm();
    let fields = ClientPatch {
        client_name: Some("New".into()),
        grant_types: Some(vec!["client_credentials".into()]),
        scope: Some(scope.into()),
        ..ClientPatch::default()
    };
    let new = NewClient { id: id("new"), fields, dynamically_registered: false };
    let secret = ClientSecret::from_random(&[1; 64]);
    Box::new(move |tx, by| client::create(tx, &realm, &new, &secret, by).into_result().map(drop))
}

fn set_scope_action<'a>(fixture: &'a TokenFixture, client: &'a str, scope: &'a str) -> TestAction<'a> {
    let realm = fixture.realm();
    let patch = ClientPatch { scope: Some(scope.into()), ..ClientPatch::default() };
    Box::new(move |tx, by| client::update(tx, &realm, &id(client), &patch, by).into_result().map(drop))
}

fn preapprove_action<'a>(fixture: &'a TokenFixture, client: &'a str) -> TestAction<'a> {
    let patch = ClientPatch { approved_for_everybody: Some(true), ..ClientPatch::default() };
    let realm = fixture.realm();
    Box::new(move |tx, by| client::update(tx, &realm, &id(client), &patch, by).into_result().map(drop))
}

fn rotate_secret_action(client: &str) -> TestAction<'_> {
    let secret = ClientSecret::from_random(&[2; 64]);
    Box::new(move |tx, by| {
        client::rotate_secret(tx, &vo(), &id(client), &secret, RevocationScope::SecretOnly, by).into_result().map(drop)
    })
}

fn grant_role_action(role: Role, holder: RoleHolder) -> TestAction<'static> {
    Box::new(move |tx, by| admin_role::grant(tx, &vo(), role, holder, None, by).into_result())
}

fn authorize_action(permission: Permission) -> TestAction<'static> {
    Box::new(move |tx, by| authorize(tx, &vo(), by, permission).map(drop).map_err(OperationError::Abort))
}

fn takeover_actions(user: UserId) -> Vec<(&'static str, TestAction<'static>)> {
    let provenance = Provenance::Administrator;
    let certificate = CertificateIdentity::from_names("CN=Mallory", "CN=CA").unwrap();
    let certificate = NewCertificate { identity: certificate, label: String::new(), primary: false };
    let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";
    let key = NewSshKey { key: SshPublicKey::parse(key).unwrap(), label: String::new(), primary: false };
    let external =
        LinkedIdentity { kind: 1, issuer: "https://i.example".into(), subject: "m".into(), ..Default::default() };
    let link_hash = TokenHash::digest(b"link");
    let lifetime = Duration::from_secs(60);
    vec![
        ("a password", set_password_action(user)),
        (
            "a temporary password",
            Box::new(move |tx, provenance| password::set_temporary(tx, &vo(), user, &hash(), provenance).into_result()),
        ),
        (
            "no password",
            Box::new(move |tx, provenance| match password::remove(tx, &vo(), user, provenance).into_result() {
                // The user has no password. Only a caller who may remove it gets this error.
                Err(OperationError::Rejected(_)) => Ok(()),
                result => result,
            }),
        ),
        (
            "a link",
            Box::new(move |tx, provenance| {
                password_reset_link::create(tx, &vo(), user, LinkKind::SetPassword, link_hash, lifetime, provenance)
                    .into_result()
                    .map(drop)
            }),
        ),
        (
            "a certificate",
            Box::new(move |tx, caller| {
                user::add_certificate(tx, &vo(), user, &certificate, provenance, caller).into_result().map(drop)
            }),
        ),
        (
            "an SSH key",
            Box::new(move |tx, caller| {
                user::add_ssh_key(tx, &vo(), user, &key, provenance, caller).into_result().map(drop)
            }),
        ),
        (
            "an account elsewhere",
            Box::new(move |tx, caller| {
                user::link_identity(tx, &vo(), user, &external, provenance, caller).into_result().map(drop)
            }),
        ),
        (
            "a suspension",
            Box::new(move |tx, provenance| user::suspend(tx, &vo(), user, provenance).into_result().map(drop)),
        ),
        ("a deletion", Box::new(move |tx, provenance| user::delete(tx, &vo(), user, provenance).into_result())),
    ]
}

/// Returns `+` if the action succeeds and `-` if it is denied. Nothing is written.
fn try_action(fixture: &TokenFixture, caller: &Caller, description: &str, action: &TestAction<'_>) -> char {
    let result = fixture.store.run(|tx| match action(tx, caller) {
        Ok(()) => Ok(TxDecision::NoWrite(())),
        Err(OperationError::Abort(abort)) => Err::<_, AbortError>(abort),
        Err(OperationError::Rejected(rejection)) => panic!("{description}: {rejection}"),
    });
    match result {
        Ok(()) => '+',
        Err(StoreError::Denied(_)) => '-',
        Err(error) => panic!("{description}: {error}"),
    }
}

#[test]
fn each_role_grants_its_permissions_and_allows_no_escalation() {
    let fixture = setup();
    let email_patch = |name: &str| UserPatch {
        emails: Some(vec![Email { value: format!("{name}@elsewhere.example"), primary: true, ..Email::default() }]),
        ..UserPatch::default()
    };
    let new = NewUser {
        id: uid(99),
        fields: UserPatch { user_name: Some("new".into()), ..UserPatch::default() },
        provenance: Provenance::Administrator,
    };
    let realm = fixture.realm();
    let owned = OpaqueToken::from_random(&[3; 32]);
    let expiry_action = |user| -> TestAction<'_> {
        let end = Some(START.0 + 1_000_000);
        Box::new(move |tx, by| user::set_end_time(tx, &vo(), user, end, by).into_result().map(drop))
    };
    let callers = [
        session_caller(&fixture, ADA),
        session_caller(&fixture, PIA),
        session_caller(&fixture, CLEO),
        session_caller(&fixture, AUDREY),
        session_caller(&fixture, ROBIN),
        session_caller(&fixture, MAX),
        session_caller(&fixture, BEN),
        user_token_caller(&fixture, PIA, SCOPES),
        user_token_caller(&fixture, CLEO, SCOPES),
        client_token_caller(&fixture, "provisioning", "scim:write"),
        client_token_caller(&fixture, "console", "iam:admin.clients"),
    ];
    // Browser columns: administrator, user administrator, client administrator, auditor, reader, group manager,
    // ordinary user. Token columns: user administrator, client administrator, a provisioning client, a client that
    // manages clients.
    #[rustfmt::skip]
    let table: Vec<(&str, &str, TestAction<'_>)> = vec![
        // browser, tokens, action and target
        ("+ + - - - - -   + - + -", "create a user", Box::new(|tx, by| user::create(tx, &realm, &new, None, by).into_result().map(drop))),
        ("+ + - - - - -   + - + -", "password of a user", set_password_action(uid(1))),
        ("+ + - - - - -   + - + -", "password of a manager", set_password_action(MAX)),
        ("+ + - - - - -   + - + -", "password of another user administrator", set_password_action(PAUL)),
        ("+ - - - - - -   - - + -", "password of an administrator", set_password_action(ADA)),
        ("+ - - - - - -   - - + -", "password of a reader", set_password_action(ROBIN)),
        ("+ - - - - - -   - - + -", "password of a client administrator", set_password_action(CLEO)),
        ("+ - - - - - -   - - + -", "password of an auditor by a group", set_password_action(GRETA)),
        ("+ - - - - - -   - - + -", "password of an auditor to be", set_password_action(NOVA)),
        ("+ - - - - - -   - - + -", "password of the owner of a privileged client", set_password_action(OWEN)),
        ("+ + - - - - -   + - + -", "email of a user", update_user_action(&fixture, uid(1), email_patch("alice"))),
        ("+ - - - - - -   - - + -", "email of an administrator", update_user_action(&fixture, ADA, email_patch("ada"))),
        ("+ + - - - - -   - - - -", "expiry of a user's account", expiry_action(uid(1))),
        ("+ - - - - - -   - - - -", "expiry of the user administrator's own account", expiry_action(PIA)),
        ("+ + - - - - -   + - + -", "create a group", create_group_action(None)),
        ("+ + - - - + -   + - + -", "create a group below a manager's", create_group_action(Some(MANAGED_SUBGROUP))),
        ("+ + - - - - -   + - + -", "create a group below another", create_group_action(Some(OTHER_GROUP))),
        ("+ + - - - + -   + - + -", "delete a manager's subgroup", Box::new(|tx, by| group::delete(tx, &vo(), MANAGED_SUBGROUP, by).into_result())),
        ("+ + - - - + -   + - + -", "add a user to a manager's group", join_action(BEN, MANAGED_GROUP)),
        ("+ + - - - - -   + - + -", "add a user to another group", join_action(BEN, OTHER_GROUP)),
        ("+ - - - - - -   - - + -", "add a user to a group with a role", join_action(BEN, STAFF)),
        ("+ - - - - - -   - - + -", "add the user administrator to it", join_action(PIA, STAFF)),
        ("+ - - - - - -   - - + -", "add a user to a group below it", join_action(BEN, TRAINEES)),
        ("+ - - - - - -   - - + -", "remove a user from it", Box::new(|tx, by| group::remove_member(tx, &vo(), GRETA, STAFF, by).into_result())),
        ("+ - - - - - -   - - + -", "move a group below it", move_group_action(MANAGED_GROUP, Some(STAFF))),
        ("+ - - - - - -   - - + -", "move it below another", move_group_action(STAFF, Some(MANAGED_GROUP))),
        ("+ - - - - - -   - - + -", "delete it", Box::new(|tx, by| group::delete_with_members(tx, &vo(), TRAINEES, by).into_result().and_then(|()| group::delete_with_members(tx, &vo(), STAFF, by).into_result()))),
        ("+ - + - - - -   - + - +", "create a client", create_client_action(&fixture, "openid storage.read:/")),
        ("+ - + - - - -   - + - +", "create one that manages clients", create_client_action(&fixture, "iam:admin.clients")),
        ("+ - - - - - -   - - - -", "create one that provisions", create_client_action(&fixture, "scim:write")),
        ("+ - - - - - -   - - - -", "create one that reads users", create_client_action(&fixture, "scim:read")),
        ("+ - - - - - -   - - - -", "create one that changes its users' accounts", create_client_action(&fixture, "iam:self.write")),
        ("+ - + - - - -   - + - +", "change a client's scopes", set_scope_action(&fixture, "wiki", "openid email")),
        ("+ - - - - - -   - - - -", "give a client privileges", set_scope_action(&fixture, "wiki", "openid iam:admin.read")),
        ("+ - - - - - -   - - - -", "remove a client's privileges", set_scope_action(&fixture, "sync", "openid")),
        ("+ - + - - - -   - + - +", "secret of a client", rotate_secret_action("wiki")),
        ("+ - - - - - -   - - - -", "secret of a privileged client", rotate_secret_action("sync")),
        ("+ - - - - - -   - - - -", "preapprove a client for all users", preapprove_action(&fixture, "wiki")),
        ("+ - - - - - -   - - - -", "own a privileged client", Box::new(|tx, by| registration::add_owner(tx, &vo(), &id("sync"), CLEO, by).into_result())),
        ("+ - - - - - -   - - - -", "registration token of a privileged client", Box::new(|tx, by| registration::set_token(tx, &vo(), &id("sync"), Some(&owned), by).into_result().map(drop))),
        ("+ - - - - - -   - - - -", "grant a role to a user", grant_role_action(Role::Reader, RoleHolder::User(BEN))),
        ("+ - - - - - -   - - - -", "grant one's own role to a user", grant_role_action(Role::UserAdministrator, RoleHolder::User(BEN))),
        ("+ - - - - - -   - - - -", "grant a role to a group", grant_role_action(Role::Manager(MANAGED_GROUP), RoleHolder::Group(OTHER_GROUP))),
        ("+ - - - - - -   - - - -", "make a user a manager", Box::new(|tx, by| group::add_manager(tx, &vo(), MANAGED_GROUP, BEN, by).into_result())),
        ("+ - - - - - -   - - - -", "make a user an administrator", Box::new(|tx, by| user::grant_authority(tx, &vo(), BEN, Authority::Administrator, by).into_result().map(drop))),
        ("+ + - + + - -   + - - -", "read users", authorize_action(Permission::ReadUsers)),
        ("+ + - + + - -   + - - -", "read registration requests", authorize_action(Permission::ReadRegistrations)),
        ("+ - + + + - -   - + - +", "read clients", authorize_action(Permission::ReadClients)),
        ("+ - - + + - -   - - - -", "see policies", authorize_action(Permission::ReadRealm)),
        ("+ - - + - - -   - - - -", "see the history", authorize_action(Permission::ReadAudit)),
    ];
    let mut mismatches = Vec::new();
    for (expected_outcomes, description, action) in &table {
        let expected: String = expected_outcomes.split_whitespace().collect();
        let actual: String = callers.iter().map(|by| try_action(&fixture, by, description, action)).collect();
        if actual != expected {
            mismatches.push(format!("{actual} in place of {expected}: {description}"));
        }
    }
    assert!(mismatches.is_empty(), "\n{}", mismatches.join("\n"));
}

#[test]
fn the_cli_scope_grants_permissions_only_at_the_admin_api() {
    let fixture = setup();
    let patch = ClientPatch { scope: Some(CLI_SCOPE.into()), ..ClientPatch::default() };
    let realm = fixture.realm();
    fixture.transact(|tx| client::update(tx, &realm, &id("app"), &patch, &root())).unwrap();
    let elsewhere = user_token_caller(&fixture, ADA, CLI_SCOPE);
    let at_admin_api = elsewhere.clone().at_admin_api();
    for permission in [Permission::Administer, Permission::ReadUsers, Permission::UpdateProfile(ADA)] {
        let action = authorize_action(permission);
        let outcomes = [&elsewhere, &at_admin_api].map(|caller| try_action(&fixture, caller, "authorize", &action));
        assert_eq!(outcomes, ['-', '+'], "{permission:?}");
    }
}

/// A client that manages clients, for an administrator or for itself, cannot create or take over a more privileged one.
#[test]
fn a_token_grants_no_more_than_its_scopes() {
    let fixture = setup();
    let other_scopes = "iam:admin.clients iam:self.write registration:write proxy:generate";
    for caller in [
        user_token_caller(&fixture, ADA, "openid iam:admin.clients iam:self.write"),
        client_token_caller(&fixture, "console", other_scopes),
    ] {
        for (expected, description, action) in [
            ('+', "create a client", create_client_action(&fixture, "openid storage.read:/")),
            ('+', "create one that manages clients", create_client_action(&fixture, "iam:admin.clients")),
            ('-', "create one that may do everything", create_client_action(&fixture, "iam:admin.write")),
            ('-', "create one that sees everything", create_client_action(&fixture, "iam:admin.read")),
            ('-', "give a client privileges", set_scope_action(&fixture, "wiki", "openid scim:write")),
            ('-', "secret of a privileged client", rotate_secret_action("sync")),
        ] {
            assert_eq!(
                try_action(&fixture, &caller, description, &action),
                expected,
                "{description} by {}",
                caller.name()
            );
        }
    }
}

/// Every operation that would let the caller sign in as another user, or lock that user out, is denied.
#[test]
fn a_user_administrator_cannot_take_over_an_administrator() {
    let fixture = setup();
    fixture.transact(|tx| user::grant_authority(tx, &vo(), uid(1), Authority::Administrator, &root())).unwrap();
    for caller in [session_caller(&fixture, PIA), user_token_caller(&fixture, PIA, "openid scim:write")] {
        for (user, expected) in [(ADA, '-'), (BEN, '+')] {
            for (description, action) in &takeover_actions(user) {
                assert_eq!(try_action(&fixture, &caller, description, action), expected, "{description} for {user}");
            }
        }
    }
}

/// A scope is granted only if the user's role includes everything that the scope allows.
#[test]
fn tokens_have_the_scopes_that_the_role_grants() {
    let fixture = setup();
    let privileged_scopes = "scim:read scim:write registration:read registration:write voms:read iam:admin.read iam:admin.write \
        iam:admin.clients";
    for (user, expected) in [
        (3, privileged_scopes),
        (5, "scim:read scim:write registration:read registration:write voms:read"),
        (6, "iam:admin.clients iam:self.write"),
        (7, "scim:read registration:read voms:read iam:admin.read iam:self.write"),
        (4, "scim:read registration:read voms:read iam:admin.read iam:self.write"),
        (9, "scim:read registration:read voms:read iam:admin.read iam:self.write"),
        (8, "iam:self.write"),
        (2, "iam:self.write"),
    ] {
        assert_eq!(fixture.explain("app", user, privileged_scopes).outcome.unwrap(), scope_list(expected), "{user}");
    }
}

#[test]
fn a_role_stops_applying_immediately_however_it_is_lost() {
    let fixture = setup();
    let expiry_ms = START.0 + 5_000;
    grant(&fixture, Role::UserAdministrator, RoleHolder::User(BEN), Some(expiry_ms));
    grant(&fixture, Role::UserAdministrator, RoleHolder::Group(OTHER_GROUP), None);
    fixture.join(1, 6);
    let try_set_password = |caller: &Caller| try_action(&fixture, caller, "password", &set_password_action(uid(8)));
    let ben = session_caller(&fixture, BEN);
    let alice = session_caller(&fixture, uid(1));
    let pia = session_caller(&fixture, PIA);
    let tokens = [BEN, uid(1), PIA].map(|user| user_token_caller(&fixture, user, "openid scim:write"));
    let outcomes = || [&ben, &alice, &pia, &tokens[0], &tokens[1], &tokens[2]].map(try_set_password);
    assert_eq!(outcomes(), ['+'; 6]);
    fixture.advance_seconds(6);
    assert_eq!(outcomes(), ['-', '+', '+', '-', '+', '+'], "Ben's role has expired");
    fixture.remove_member(1, 6);
    assert_eq!(outcomes(), ['-', '-', '+', '-', '-', '+'], "Alice left the group");
    fixture
        .transact(|tx| admin_role::revoke(tx, &vo(), Role::UserAdministrator, RoleHolder::User(PIA), &root()))
        .unwrap();
    assert_eq!(outcomes(), ['-'; 6], "Pia's role was revoked");
}

/// Two replicas may evaluate both transactions at the same time: the one applied second must then be evaluated again.
#[test]
fn losing_a_role_conflicts_with_using_it() {
    let fixture = setup();
    let pia = session_caller(&fixture, PIA);
    let greta = session_caller(&fixture, GRETA);
    grant(&fixture, Role::UserAdministrator, RoleHolder::Group(STAFF), None);
    let suspend = |caller: Caller| move |tx: &mut Tx<'_>| user::suspend(tx, &vo(), BEN, &caller);
    let revoke_role =
        |holder| move |tx: &mut Tx<'_>| admin_role::revoke(tx, &vo(), Role::UserAdministrator, holder, &root());
    assert!(
        fixture.has_conflict(revoke_role(RoleHolder::User(PIA)), suspend(pia.clone())),
        "revoking the caller's role conflicts"
    );
    assert!(
        fixture.has_conflict(revoke_role(RoleHolder::Group(STAFF)), suspend(greta.clone())),
        "revoking the role of the caller's group conflicts"
    );
    let leave = |tx: &mut Tx<'_>| group::remove_member(tx, &vo(), GRETA, STAFF, &root());
    assert!(fixture.has_conflict(leave, suspend(greta)), "a membership");
    // An action on a user also conflicts with that user's concurrent promotion.
    let promote = |tx: &mut Tx<'_>| user::grant_authority(tx, &vo(), BEN, Authority::Administrator, &root());
    assert!(fixture.has_conflict(promote, suspend(pia)), "promoting the target user conflicts");
}
