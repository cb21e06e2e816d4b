//! Table-driven tests of which callers have which permissions, and of how they lose them.

use std::sync::Arc;

use raft_store_core::{PermissionDenial, StoreError, TxDecision};

use super::*;
use crate::authentication::session::{self, Amr, SessionParams};
use crate::clients::client;
use crate::clients::client::{ClientPatch, GrantType};
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::realms::realm;
use crate::testing::{TestRealm, id, new_realm, root, vo};
use crate::tokens::token::testing::{TokenFixture, gid, uid};
use crate::tokens::token::{self, VerifiedToken};
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::users::group::NewGroup;
use crate::users::user::{self, Attribute, Authority, Label};

const ALICE: UserId = uid(1);
const BEN: UserId = uid(2);
pub(super) const ADA: UserId = uid(3);
const ROBIN: UserId = uid(4);

/// The permissions under test, with their row labels in the tables. Alice manages group 1 and therefore its subgroup 2
/// ("ours"). Group 4 ("theirs") has no manager.
const PERMISSIONS: [(&str, Permission); 39] = [
    ("Operate", Permission::Operate),
    ("Administer", Permission::Administer),
    ("Provision", Permission::Provision),
    ("ChangeUser Ben", Permission::UpdateUser(BEN)),
    ("SetEnd Ben", Permission::SetExpiry(BEN)),
    ("ChangeProfile Alice", Permission::UpdateProfile(ALICE)),
    ("ChangeProfile Ben", Permission::UpdateProfile(BEN)),
    ("ActFor Alice", Permission::ManageSessions(ALICE)),
    ("ActFor Ben", Permission::ManageSessions(BEN)),
    ("LinkCertificate Ben", Permission::LinkCertificate(BEN)),
    ("ChangeLinks Alice", Permission::ManageLinks(ALICE)),
    ("ChangeLinks Ben", Permission::ManageLinks(BEN)),
    ("ManageGroup ours", Permission::ManageGroup(gid(2))),
    ("ManageGroup theirs", Permission::ManageGroup(gid(4))),
    ("ManageAnyGroup", Permission::ManageAnyGroup),
    ("ManageClients", Permission::ManageClients),
    ("OwnClients", Permission::OwnClients),
    ("ProveForClients", Permission::ChangeClientCredentials),
    ("ReadRealm", Permission::ReadRealm),
    ("ReadHistory", Permission::ReadAudit),
    ("ReadClients", Permission::ReadClients),
    ("ReadUsers", Permission::ReadUsers),
    ("ReadRegistrations", Permission::ReadRegistrations),
    ("Decide any", Permission::DecideRegistration(None)),
    ("Decide ours", Permission::DecideRegistration(Some(gid(2)))),
    ("Decide theirs", Permission::DecideRegistration(Some(gid(4)))),
    ("ReadVos", Permission::ReadVos),
    ("ReadGroup ours", Permission::ReadGroup(gid(2))),
    ("ReadGroup theirs", Permission::ReadGroup(gid(4))),
    ("ReadGroups", Permission::ReadGroups),
    ("ReadScopes", Permission::ReadScopes),
    ("SearchUsers", Permission::SearchUsers),
    ("ReadUser Alice", Permission::ReadUser(ALICE)),
    ("ReadUser Ben", Permission::ReadUser(BEN)),
    ("ReadAccount Alice", Permission::ReadAccount(ALICE)),
    ("ReadAccount Ben", Permission::ReadAccount(BEN)),
    ("ReadGroupsOf Alice", Permission::ReadUserGroups(ALICE)),
    ("ReadOwned Alice", Permission::ReadOwned(ALICE)),
    ("ReadOwned Ben", Permission::ReadOwned(BEN)),
];

/// Expected permissions of browser sessions.
const SESSION_MATRIX: &str = "
                        administrator user-admin clients auditor reader manager user
    Operate             -             -          -       -       -      -       -
    Administer          +             -          -       -       -      -       -
    Provision           +             +          -       -       -      -       -
    ChangeUser Ben      +             +          -       -       -      -       -
    SetEnd Ben          +             +          -       -       -      -       -
    ChangeProfile Alice +             +          -       -       -      +       -
    ChangeProfile Ben   +             +          -       -       -      -       +
    ActFor Alice        +             -          -       -       -      +       -
    ActFor Ben          +             -          -       -       -      -       +
    LinkCertificate Ben +             +          -       -       -      -       +
    ChangeLinks Alice   +             +          -       -       -      +       -
    ChangeLinks Ben     +             +          -       -       -      -       +
    ManageGroup ours    +             +          -       -       -      +       -
    ManageGroup theirs  +             +          -       -       -      -       -
    ManageAnyGroup      +             +          -       -       -      +       -
    ManageClients       +             -          +       -       -      -       -
    OwnClients          +             +          +       +       +      +       +
    ProveForClients     +             +          +       +       +      +       +
    ReadRealm           +             -          -       +       +      -       -
    ReadHistory         +             -          -       +       -      -       -
    ReadClients         +             -          +       +       +      -       -
    ReadUsers           +             +          -       +       +      -       -
    ReadRegistrations   +             +          -       +       +      -       -
    Decide any          +             +          -       -       -      -       -
    Decide ours         +             +          -       -       -      +       -
    Decide theirs       +             +          -       -       -      -       -
    ReadVos             +             +          -       +       +      -       -
    ReadGroup ours      +             +          -       +       +      +       -
    ReadGroup theirs    +             +          -       +       +      -       -
    ReadGroups          +             +          +       +       +      +       +
    ReadScopes          +             +          +       +       +      +       +
    SearchUsers         +             +          -       +       +      +       -
    ReadUser Alice      +             +          -       +       +      +       -
    ReadUser Ben        +             +          -       +       +      +       +
    ReadAccount Alice   +             +          -       +       +      +       -
    ReadAccount Ben     +             +          -       +       +      +       +
    ReadGroupsOf Alice  +             +          -       +       +      +       -
    ReadOwned Alice     +             -          -       +       +      +       -
    ReadOwned Ben       +             -          -       +       +      -       +
";

/// Expected permissions of user tokens that have every scope the user may have, or only `openid`.
const USER_TOKEN_MATRIX: &str = "
                        administrator for-openid user-admin clients auditor reader manager for-openid user
    Operate             -             -          -          -       -       -      -       -          -
    Administer          +             -          -          -       -       -      -       -          -
    Provision           +             -          +          -       -       -      -       -          -
    ChangeUser Ben      +             -          +          -       -       -      -       -          -
    SetEnd Ben          +             -          -          -       -       -      -       -          -
    ChangeProfile Alice +             -          +          -       -       -      +       -          -
    ChangeProfile Ben   +             -          +          -       -       -      -       -          +
    ActFor Alice        +             -          -          -       -       -      +       -          -
    ActFor Ben          +             -          -          -       -       -      -       -          +
    LinkCertificate Ben +             -          +          -       -       -      -       -          -
    ChangeLinks Alice   +             -          +          -       -       -      +       -          -
    ChangeLinks Ben     +             -          +          -       -       -      -       -          +
    ManageGroup ours    +             -          +          -       -       -      +       -          -
    ManageGroup theirs  +             -          +          -       -       -      -       -          -
    ManageAnyGroup      +             -          +          -       -       -      +       -          -
    ManageClients       +             -          -          +       -       -      -       -          -
    OwnClients          +             -          +          +       +       +      +       -          +
    ProveForClients     +             -          -          -       -       -      -       -          -
    ReadRealm           +             -          -          -       +       +      -       -          -
    ReadHistory         +             -          -          -       +       -      -       -          -
    ReadClients         +             -          -          +       +       +      -       -          -
    ReadUsers           +             -          +          -       +       +      -       -          -
    ReadRegistrations   +             -          +          -       +       +      -       -          -
    Decide any          +             -          +          -       -       -      -       -          -
    Decide ours         +             -          +          -       -       -      +       -          -
    Decide theirs       +             -          +          -       -       -      -       -          -
    ReadVos             +             -          +          -       +       +      -       -          -
    ReadGroup ours      +             -          +          -       +       +      +       -          -
    ReadGroup theirs    +             -          +          -       +       +      -       -          -
    ReadGroups          +             +          +          +       +       +      +       +          +
    ReadScopes          +             +          +          +       +       +      +       +          +
    SearchUsers         +             -          -          -       +       +      -       -          -
    ReadUser Alice      +             -          +          -       +       +      +       +          -
    ReadUser Ben        +             -          +          -       +       +      -       -          +
    ReadAccount Alice   +             -          -          -       +       +      +       -          -
    ReadAccount Ben     +             -          -          -       +       +      -       -          +
    ReadGroupsOf Alice  +             -          -          -       +       +      +       -          -
    ReadOwned Alice     +             -          -          -       +       +      +       -          -
    ReadOwned Ben       +             -          -          -       +       +      -       -          +
";

/// Expected permissions of operators, jobs and clients' own tokens with `scim:write`, `scim:read`, `voms:read`,
/// `iam:admin.write`, `iam:admin.read`, `iam:admin.clients` or no privileged scope. The last two columns are a client
/// with only its secret and an anonymous caller.
const SERVICE_MATRIX: &str = "
                        operator job provisions reads maps administers watches clients nothing secret anonymous
    Operate             +        +   -          -     -    -           -       -       -       -      -
    Administer          +        +   -          -     -    +           -       -       -       -      -
    Provision           +        +   +          -     -    +           -       -       -       -      -
    ChangeUser Ben      +        +   +          -     -    +           -       -       -       -      -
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
    ManageAnyGroup      +        +   +          -     -    +           -       -       -       -      -
    ManageClients       +        +   -          -     -    +           -       +       -       -      -
    OwnClients          +        +   -          -     -    +           -       -       -       -      -
    ProveForClients     +        +   -          -     -    +           -       -       -       -      -
    ReadRealm           +        +   -          -     -    +           +       -       -       -      -
    ReadHistory         +        +   -          -     -    +           +       -       -       -      -
    ReadClients         +        +   -          -     -    +           +       +       -       -      -
    ReadUsers           +        +   -          +     -    +           +       -       -       -      -
    ReadRegistrations   +        +   -          -     -    +           +       -       -       -      -
    Decide any          +        +   -          -     -    +           -       -       -       -      -
    Decide ours         +        +   -          -     -    +           -       -       -       -      -
    Decide theirs       +        +   -          -     -    +           -       -       -       -      -
    ReadVos             +        +   -          +     +    +           +       -       -       -      -
    ReadGroup ours      +        +   -          +     -    +           +       -       -       -      -
    ReadGroup theirs    +        +   -          +     -    +           +       -       -       -      -
    ReadGroups          +        +   -          +     -    +           +       -       -       -      -
    ReadScopes          +        +   -          -     -    +           +       -       -       -      -
    SearchUsers         +        +   -          -     -    +           +       -       -       -      -
    ReadUser Alice      +        +   -          +     -    +           +       -       -       -      -
    ReadUser Ben        +        +   -          +     -    +           +       -       -       -      -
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
pub(super) fn setup() -> TokenFixture {
    let fixture = TokenFixture::with_default_realm(ALL_SCOPES);
    for (n, name) in [(2, "ben"), (3, "ada"), (4, "robin"), (5, "pia"), (6, "cleo"), (7, "audrey")] {
        fixture.add_user(n, name);
    }
    fixture.add_group(4, "atlas", None);
    fixture.transact(|tx| crate::users::group::add_manager(tx, &vo(), gid(1), ALICE, &root())).unwrap();
    let groups = format!("{}, atlas", gid(2));
    let settings = realm::SettingsPatch { registration_groups: Some(groups), ..realm::SettingsPatch::default() };
    let patch = realm::RealmPatch { settings, ..realm::RealmPatch::default() };
    fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
    for (user, authority) in [(ADA, Authority::Administrator), (ROBIN, Authority::Reader)] {
        fixture.transact(|tx| user::grant_authority(tx, &vo(), user, authority, &root())).unwrap();
    }
    for (n, role) in [(5, Role::UserAdministrator), (6, Role::ClientAdministrator), (7, Role::Auditor)] {
        fixture.transact(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(uid(n)), None, &root())).unwrap();
    }
    fixture
}

pub(super) fn session_caller(fixture: &TestRealm, user: UserId) -> Caller {
    let hash = TokenHash::digest(&user.0);
    let seed = SessionParams { hash, amr: vec![Amr::Password], ip: None, user_agent: String::new() };
    let started = fixture.store.run(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        let account = user::get(tx, &vo(), user)?.unwrap();
        session::start_session(tx, &realm, account, &seed, None).map(TxDecision::Commit)
    });
    Caller::session(&started.unwrap(), None, "r")
}

fn verify_token(fixture: &TestRealm, text: &str) -> Arc<VerifiedToken> {
    let realm = fixture.realm();
    Arc::new(fixture.store.with_view(|view| token::verify(view, &realm, &fixture.keys, text)).unwrap().unwrap())
}

/// Returns a caller with a user's token for `app`, holding those of `scopes` that the user may have.
pub(super) fn user_token_caller(fixture: &TokenFixture, user: UserId, scopes: &str) -> Caller {
    // The fixture identifies a user by the byte that the ID repeats.
    let number = user.0[0];
    let granted = fixture.explain("app", number, scopes).outcome.unwrap();
    let permit = fixture.redeem("app", number, &granted, GrantType::AuthorizationCode).unwrap();
    let token = token::issue(&permit, &fixture.signer(), user.0, None).unwrap().sign(&fixture.signer()).unwrap();
    Caller::token(&vo(), verify_token(fixture, &token), None, "r")
}

/// Creates a client and returns a caller with its own token.
pub(super) fn client_token_caller(fixture: &TokenFixture, name: &str, scopes: &str) -> Caller {
    fixture.add_client(name, scopes, ClientPatch::default());
    let token =
        fixture.prepare_token(&fixture.authenticate_with_secret(name).unwrap(), Some(scopes), &[], None).unwrap();
    Caller::token(&vo(), verify_token(fixture, &fixture.sign(&token)), None, "r")
}

fn check_permission(
    fixture: &TestRealm,
    realm: &RealmId,
    caller: &Caller,
    permission: Permission,
) -> Result<(), StoreError> {
    fixture.store.with_view(|view| authorize(view, realm, caller, permission).map(drop))
}

/// Checks each permission for each caller against the table.
fn assert_matrix(fixture: &TestRealm, table: &str, callers: &[(&str, Caller)]) {
    let mut lines = table.lines().map(str::trim).filter(|line| !line.is_empty());
    let head: Vec<&str> = lines.next().unwrap().split_whitespace().collect();
    assert!(head.iter().copied().eq(callers.iter().map(|(name, _)| *name)), "{head:?}");
    let mut mismatches = Vec::new();
    let mut checked = 0;
    for (name, permission) in PERMISSIONS {
        let line = lines.next().unwrap();
        let expected_outcomes = line.strip_prefix(name).unwrap_or_else(|| panic!("{name} is not next: {line}"));
        for ((caller_name, caller), expected) in callers.iter().zip(expected_outcomes.split_whitespace()) {
            let actual = if check_permission(fixture, &vo(), caller, permission).is_ok() { "+" } else { "-" };
            if actual != expected {
                mismatches.push(format!("{name} for {caller_name}: {actual} in place of {expected}"));
            }
            checked += 1;
        }
    }
    assert!(mismatches.is_empty(), "\n{}", mismatches.join("\n"));
    assert_eq!(checked, PERMISSIONS.len() * callers.len());
}

#[test]
fn sessions_have_the_permissions_of_the_users_roles() {
    let fixture = setup();
    let users = ["administrator", "user-admin", "clients", "auditor", "reader", "manager", "user"];
    let callers = users.into_iter().zip([ADA, uid(5), uid(6), uid(7), ROBIN, ALICE, BEN]);
    assert_matrix(
        &fixture,
        SESSION_MATRIX,
        &callers.map(|(name, id)| (name, session_caller(&fixture, id))).collect::<Vec<_>>(),
    );
}

#[test]
fn a_user_token_is_limited_by_both_scopes_and_roles() {
    let fixture = setup();
    let callers = [
        ("administrator", 3, ALL_SCOPES),
        ("for-openid", 3, "openid"),
        ("user-admin", 5, ALL_SCOPES),
        ("clients", 6, ALL_SCOPES),
        ("auditor", 7, ALL_SCOPES),
        ("reader", 4, ALL_SCOPES),
        ("manager", 1, ALL_SCOPES),
        ("for-openid", 1, "openid"),
        ("user", 2, "openid iam:self.write"),
    ];
    assert_matrix(
        &fixture,
        USER_TOKEN_MATRIX,
        &callers.map(|(name, account, scopes)| (name, user_token_caller(&fixture, uid(account), scopes))),
    );
}

#[test]
fn clients_have_the_permissions_of_their_scopes() {
    let fixture = setup();
    let clients = [
        ("provisions", "scim:write"),
        ("reads", "scim:read"),
        ("maps", "voms:read"),
        ("administers", "iam:admin.write"),
        ("watches", "iam:admin.read"),
        ("clients", "iam:admin.clients"),
        ("nothing", "openid iam:self.write"),
    ];
    let mut callers = vec![("operator", Caller::operator("root", None, "r")), ("job", Caller::system())];
    callers.extend(clients.map(|(name, scopes)| (name, client_token_caller(&fixture, name, scopes))));
    callers.push(("secret", Caller::client(&id("administers"), None, "r")));
    callers.push(("anonymous", Caller::anonymous(None, "r")));
    assert_matrix(&fixture, SERVICE_MATRIX, &callers);
}

/// Labels and attributes appear in tokens, and services base decisions on them.
#[test]
fn labels_and_attributes_of_a_new_group_require_an_administrator() {
    let fixture = setup();
    let sync = client_token_caller(&fixture, "sync", "scim:write");
    let ops = client_token_caller(&fixture, "ops", "iam:admin.write");
    let label = Label { name: "wlcg.optional-group".into(), ..Label::default() };
    let attribute = Attribute { name: "rank".into(), value: "1".into(), ..Attribute::default() };
    let mut number = 10;
    for (labels, attributes, may) in
        [(vec![], vec![], true), (vec![label], vec![], false), (vec![], vec![attribute], false)]
    {
        for (caller, may) in [(&sync, may), (&ops, true)] {
            number += 1;
            let labels = labels.clone();
            let attributes = attributes.clone();
            let new =
                NewGroup { id: gid(number), name: format!("g{number}"), labels, attributes, ..NewGroup::default() };
            let created = fixture.store.run(|tx| crate::users::group::create(tx, &vo(), &new, caller));
            assert_eq!(created.is_ok(), may, "{new:?}");
        }
    }
}

#[test]
fn permissions_do_not_apply_in_another_realm() {
    let fixture = setup();
    let other = new_realm("other");
    fixture.transact(|tx| realm::create(tx, &other, crate::testing::key_pair(), &[8; 32], &root())).unwrap();
    for caller in [session_caller(&fixture, ADA), client_token_caller(&fixture, "ops", "iam:admin.write")] {
        assert_eq!(check_permission(&fixture, &vo(), &caller, Permission::Administer), Ok(()));
        let denied = Err(StoreError::Denied(PermissionDenial::MissingPermission("iam:admin.write")));
        assert_eq!(check_permission(&fixture, &other.id, &caller, Permission::Administer), denied);
    }
}

#[test]
fn an_invalidated_credential_grants_no_permission() {
    let fixture = setup();
    let ada = session_caller(&fixture, ADA);
    let ops = client_token_caller(&fixture, "ops", "iam:admin.write");
    fixture.add_user(9, "eve");
    fixture.transact(|tx| user::grant_authority(tx, &vo(), uid(9), Authority::Administrator, &root())).unwrap();
    fixture.transact(|tx| user::suspend(tx, &vo(), ADA, &root())).unwrap();
    fixture.disable_client("ops");
    for caller in [ada, ops] {
        assert_eq!(
            check_permission(&fixture, &vo(), &caller, Permission::ReadUser(ADA)),
            Err(StoreError::Denied(PermissionDenial::CredentialInvalid))
        );
    }
}

/// Two replicas may evaluate both transactions at the same time: the one applied second must then be evaluated again.
#[test]
fn losing_a_permission_conflicts_with_using_it() {
    let fixture = setup();
    fixture.add_user(9, "eve");
    fixture.transact(|tx| user::grant_authority(tx, &vo(), uid(9), Authority::Administrator, &root())).unwrap();
    let ada = session_caller(&fixture, ADA);
    let alice = session_caller(&fixture, ALICE);
    let ops = client_token_caller(&fixture, "ops", "scim:write");
    let suspend = |caller: Caller| move |tx: &mut Tx<'_>| user::suspend(tx, &vo(), BEN, &caller);
    let join = |tx: &mut Tx<'_>| {
        let provenance = user::Provenance::Administrator;
        crate::users::group::add_member(tx, &vo(), BEN, gid(2), None, provenance, &alice)
    };
    let revoke_authority = |tx: &mut Tx<'_>| user::revoke_authority(tx, &vo(), ADA, Authority::Administrator, &root());
    assert!(fixture.has_conflict(revoke_authority, suspend(ada)), "revoking the caller's authority conflicts");
    let disable = |tx: &mut Tx<'_>| client::set_active(tx, &vo(), &id("ops"), false, &root());
    assert!(fixture.has_conflict(disable, suspend(ops)), "a client");
    let revoke_manager = |tx: &mut Tx<'_>| crate::users::group::remove_manager(tx, &vo(), gid(1), ALICE, &root());
    assert!(fixture.has_conflict(revoke_manager, join), "a manager");
}
