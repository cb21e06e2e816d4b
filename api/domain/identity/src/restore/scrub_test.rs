//! Tests that a scrubbed copy contains nothing that identifies a user.

use raft_store_core::layout::{self, KeyKind};
use raft_store_core::{Keyspace, TableId};

use super::{
    ScrubCounts, ScrubFilter, audit_scrub, extract_omissions, generate_realm_secrets, list_password_batches,
    scrub_steps, set_shared_password, store_realm_secrets, summarise_scrub,
};
use crate::authentication::password::{self, HashParams};
use crate::authentication::session::{Session, Sessions};
use crate::clients::cedar_policies::{PolicyFile, PolicyFiles};
use crate::clients::client::{Client, ClientPatch, Clients};
use crate::ids::{GroupId, UserId, VoName};
use crate::lifecycle::registration::{RegistrationRequest, RegistrationRequests};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::exchange::policy::{ExchangePolicies, ExchangePolicy, ExchangePolicyId};
use crate::protocols::voms::{self, NewSignerKey, VoSettings};
use crate::realms::realm::{Realm, Realms};
use crate::tables;
use crate::testing::{TestRealm, id, root, vo};
use crate::tokens::keys::{self, SigningKeys};
use crate::tokens::realm_scope::{RealmScope, RealmScopeId, RealmScopes};
use crate::tokens::scope_policy::{PolicyId, ScopePolicies, ScopePolicy};
use crate::users::admin_role::RoleHolder;
use crate::users::app_role::{
    RoleAssignment, RoleAssignments, RoleCatalogue, RoleCatalogues, RoleDefinition, RoleName,
};
use crate::users::group::{Group, Groups, Membership, Memberships};
use crate::users::organisation::{Organisation, Organisations};
use crate::users::user::{
    Attribute, Certificate, Email, EnterpriseAttributes, ExternalRole, Label, LinkedIdentity, NameParts, Phone, Photo,
    PostalAddress, SshKey, User, UserStatus, Users,
};

/// A marker placed in every field that could reveal personal data.
const SECRET_MARKER: &str = "s3cret";
const PHYSICS: GroupId = GroupId([9; 16]);

fn secret_marker() -> String {
    SECRET_MARKER.to_owned()
}

/// Builds a user with every field set. `user_name` and the fields that must be unique differ by `number`.
fn fully_populated_user(number: u8, user_name: &str) -> User {
    let unique = format!("{SECRET_MARKER}-{number}");
    let role = ExternalRole { value: secret_marker(), kind: secret_marker(), display: secret_marker(), primary: true };
    User {
        user_name: user_name.to_owned(),
        status: UserStatus::Active.to_stored(),
        name: Some(NameParts {
            given: secret_marker(),
            family: secret_marker(),
            middle: secret_marker(),
            prefix: secret_marker(),
            suffix: secret_marker(),
            formatted: secret_marker(),
        }),
        display_name: secret_marker(),
        nick_name: secret_marker(),
        profile_url: secret_marker(),
        title: secret_marker(),
        user_type: secret_marker(),
        preferred_language: secret_marker(),
        locale: secret_marker(),
        timezone: secret_marker(),
        emails: vec![Email { value: format!("{unique}@example.org"), display: secret_marker(), ..Email::default() }],
        phones: vec![Phone { value: secret_marker(), ..Phone::default() }],
        addresses: vec![PostalAddress { formatted: secret_marker(), ..PostalAddress::default() }],
        photos: vec![Photo { value: secret_marker(), ..Photo::default() }],
        external_id: secret_marker(),
        attributes: vec![Attribute { name: secret_marker(), value: secret_marker(), ..Attribute::default() }],
        labels: vec![Label { name: secret_marker(), value: secret_marker(), ..Label::default() }],
        administrator: number == 1,
        certificates: vec![Certificate { subject: unique.clone(), issuer: secret_marker(), ..Certificate::default() }],
        ssh_keys: vec![SshKey { value: unique.clone(), fingerprint: unique.clone(), ..SshKey::default() }],
        linked: vec![LinkedIdentity { issuer: secret_marker(), subject: unique, ..LinkedIdentity::default() }],
        affiliation: secret_marker(),
        website: secret_marker(),
        gender: secret_marker(),
        birthdate: secret_marker(),
        enterprise: Some(EnterpriseAttributes { employee_number: secret_marker(), ..EnterpriseAttributes::default() }),
        roles: vec![role.clone()],
        entitlements: vec![role],
        assurance: vec![secret_marker()],
        home_organization: secret_marker(),
        ..User::default()
    }
}

fn user_key(number: u8) -> (crate::RealmId, UserId) {
    (vo(), UserId([number; 16]))
}

fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let hash = password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [4; 16], "tea-pot at 5").unwrap();
    let cms = VoName::parse("cms").unwrap();
    let settings = VoSettings::new("voms.example.org", 15000);
    fixture.transact(|tx| voms::create(tx, &vo(), &cms, &settings, &root())).unwrap();
    let key = NewSignerKey::generate().unwrap();
    fixture.transact(|tx| voms::create_csr(tx, &vo(), &cms, None, Some(&key), &root())).unwrap();
    fixture.commit(|tx| {
        // The second user has the name that scrubbing will give to the first.
        for (number, name) in [(1, "s3cret-anna"), (2, "Person-1"), (3, "s3cret-ben")] {
            tx.put::<Users>(user_key(number), fully_populated_user(number, name)).unwrap().unwrap();
            password::put(tx, &vo(), user_key(number).1, &hash, 0).unwrap();
        }
        let label = Label { prefix: String::new(), name: "wlcg.optional-group".to_owned(), value: secret_marker() };
        let description = secret_marker();
        let external_id = secret_marker();
        let physics =
            Group { name: "physics".into(), description, external_id, labels: vec![label], ..Group::default() };
        tx.put::<Groups>((vo(), PHYSICS), physics).unwrap().unwrap();
        let _ = tx.put::<Memberships>((vo(), user_key(1).1, PHYSICS), Membership::default()).unwrap();
        let client = Client {
            client_name: secret_marker(),
            client_description: secret_marker(),
            contacts: vec![secret_marker()],
            jwk: secret_marker(),
            redirect_uris: vec![format!("https://{SECRET_MARKER}.example.org/")],
            dynamically_registered: true,
            status_changed_by: secret_marker(),
            scope: format!("openid storage.read:/home/{}", secret_marker()),
            active: true,
            ..Client::default()
        };
        let _ = tx.put::<Clients>((vo(), id("own")), client).unwrap();
        let policy = ScopePolicy {
            description: secret_marker(),
            all_scopes: true,
            rule: 1,
            matching: 1,
            ..ScopePolicy::default()
        };
        let personal = ScopePolicy {
            account: vec![1; 16],
            all_scopes: false,
            scopes: vec![format!("storage.read:/home/{}", secret_marker())],
            attribute_name: "orcid".into(),
            attribute_value: secret_marker(),
            ..policy.clone()
        };
        let _ = tx.put::<ScopePolicies>((vo(), PolicyId(77)), policy).unwrap();
        let _ = tx.put::<ScopePolicies>((vo(), PolicyId(78)), personal).unwrap();
        let rules = crate::lifecycle::aup::AupDocument {
            url: secret_marker(),
            text: secret_marker(),
            description: secret_marker(),
            ..Default::default()
        };
        let _ = tx.put::<crate::lifecycle::aup::AupDocuments>(vo(), rules).unwrap();
        let realm = tx.get::<Realms>(&vo()).unwrap().unwrap().row;
        let help = Realm { support_mail: secret_marker(), support_url: secret_marker(), ..realm };
        tx.put::<Realms>(vo(), help).unwrap().unwrap();
        let session = Session {
            user: user_key(1).1.0.to_vec(),
            ip: secret_marker(),
            idle_expires_ms: u64::MAX,
            absolute_expires_ms: u64::MAX,
            ..Session::default()
        };
        let _ = tx.put::<Sessions>((vo(), TokenHash::digest(b"session")), session).unwrap();
        put_authorization_records(tx);
    });
    fixture
}

fn put_authorization_records(tx: &mut raft_store_core::Tx<'_>) {
    let editor = RoleDefinition { description: secret_marker(), ..RoleDefinition::default() };
    let catalogue = RoleCatalogue { roles: [("editor".to_owned(), editor)].into() };
    tx.put::<RoleCatalogues>((vo(), "robot".to_owned()), catalogue).unwrap().unwrap();
    let assignment = (vo(), RoleHolder::Group(PHYSICS), RoleName::from_stored("robot", "editor"));
    tx.put::<RoleAssignments>(assignment, RoleAssignment::default()).unwrap().unwrap();
    let domains = vec![format!("{SECRET_MARKER}.example.org")];
    let logo = SECRET_MARKER.into();
    let organisation = Organisation { name: secret_marker(), domains, source: secret_marker(), logo };
    tx.put::<Organisations>((vo(), PHYSICS), organisation).unwrap().unwrap();
    let scope = RealmScope { value: "wiki".into(), description: secret_marker(), ..RealmScope::default() };
    tx.put::<RealmScopes>((vo(), RealmScopeId(99)), scope).unwrap().unwrap();
    let policy = ExchangePolicy { description: secret_marker(), ..ExchangePolicy::default() };
    tx.put::<ExchangePolicies>((vo(), ExchangePolicyId(99)), policy).unwrap().unwrap();
    tx.put::<PolicyFiles>((vo(), id("robot"), "a.cedar".into(), 1), PolicyFile { text: secret_marker() })
        .unwrap()
        .unwrap();
    let email = "s3cret-1@example.org".to_owned();
    let request = RegistrationRequest { email, status: 1, expires_ms: u64::MAX, ..RegistrationRequest::default() };
    tx.put::<RegistrationRequests>((vo(), crate::RequestId([3; 16])), request).unwrap().unwrap();
}

#[test]
fn copy_has_every_table_that_its_summary_does_not_list_as_missing() {
    let fixture = setup();
    let summary = fixture.store.with_view(summarise_scrub).unwrap();
    run_scrub(&fixture);
    let dump = fixture.store.kv().dump();
    let mut filter = ScrubFilter::default();
    let copied: Vec<_> =
        dump.iter().filter(|(space, key, _)| *space == Keyspace::State && filter.should_copy(key)).collect();
    let has_key = |keys: &[&(Keyspace, Vec<u8>, Vec<u8>)], kind: KeyKind, id: u16| {
        keys.iter().any(|(_, key, _)| KeyKind::from_key(key) == Some(kind) && layout::parse_id(key) == Some(id))
    };
    let state_entries: Vec<_> = dump.iter().filter(|(space, ..)| *space == Keyspace::State).collect();
    for table in tables::LIFECYCLES.iter().filter(|table| has_key(&state_entries, KeyKind::Row, table.id().0)) {
        let is_named = summary.omitted.iter().chain(&summary.renewed).any(|name| *name == table.name());
        assert_eq!(has_key(&copied, KeyKind::Row, table.id().0), !is_named, "{}", table.name());
        for index in table.indexes().iter().filter(|index| has_key(&state_entries, KeyKind::Index, index.0)) {
            assert_eq!(has_key(&copied, KeyKind::Index, index.0), !is_named, "{index:?}");
        }
    }
    let newer = [
        tables::ROLE_CATALOGUES,
        tables::ROLE_ASSIGNMENTS,
        tables::ORGANISATIONS,
        tables::REALM_SCOPES,
        tables::EXCHANGE_POLICIES,
    ];
    assert!(newer.iter().all(|table| has_key(&copied, KeyKind::Row, table.0)));
    assert!(summary.omitted.contains(&"files of policy sets"), "{summary:?}");
}

#[test]
fn extract_reports_the_tables_that_it_omits() {
    let omissions = &setup().store.with_view(extract_omissions).unwrap()["vo"];
    for name in ["passwords", "assignments of roles"] {
        assert!(omissions.user.contains(&name) && omissions.group.contains(&name), "{omissions:?}");
    }
    assert!(omissions.group.contains(&"organisations") && !omissions.user.contains(&"organisations"));
    assert!(!omissions.group.contains(&"second factors"), "the realm has no second factors");
}

/// Scrubs the fixture's state and returns the counts of rewritten records.
fn run_scrub(fixture: &TestRealm) -> ScrubCounts {
    let last = super::testing::fork_restore_point(fixture);
    let scrub = |last: &raft_store_core::View<'_>| {
        let (steps, counts) = fixture.store.with_view(|past| scrub_steps(past, last)).unwrap();
        for step in &steps {
            fixture.commit(|tx| step(tx).unwrap());
        }
        Ok(counts)
    };
    last.store.with_view(scrub).unwrap()
}

#[test]
fn copied_records_contain_no_personal_data() {
    let fixture = setup();
    assert!(fixture.state_contains(SECRET_MARKER.as_bytes()));
    let address = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, b"s3cret-1@example.org");
    assert!(fixture.state_contains(address.as_ref()), "the key of a set is the hash of an address");
    let counts = run_scrub(&fixture);
    assert_eq!(counts, ScrubCounts { users: 3, groups: 1, clients: 2 });

    let dump = fixture.store.kv().dump();
    let mut filter = ScrubFilter::default();
    let copied_records: Vec<_> =
        dump.iter().filter(|(space, key, _)| *space == Keyspace::State && filter.should_copy(key)).collect();
    let contains_bytes = |bytes: &[u8], needle: &[u8]| bytes.windows(needle.len()).any(|window| window == needle);
    let count_rows = |table: TableId| {
        copied_records
            .iter()
            .filter(|(_, key, _)| {
                KeyKind::from_key(key) == Some(KeyKind::Row) && layout::parse_id(key) == Some(table.0)
            })
            .count()
    };
    assert_eq!(
        (count_rows(tables::VOS), count_rows(tables::VO_SIGNERS)),
        (1, 0),
        "the VO is kept, but not its signers"
    );
    for needle in [SECRET_MARKER.as_bytes(), address.as_ref(), b"argon2"] {
        let leaking_record =
            copied_records.iter().find(|(_, key, value)| contains_bytes(key, needle) || contains_bytes(value, needle));
        assert!(leaking_record.is_none(), "{leaking_record:?}");
    }
    assert!(copied_records.iter().any(|(_, _, value)| contains_bytes(value, b"physics")));
}

#[test]
fn counts_and_groups_are_kept_and_user_names_are_numbered() {
    let fixture = setup();
    run_scrub(&fixture);
    let (users, member, client, robot) = fixture
        .store
        .with_view(|view| {
            let users = [1, 2, 3].map(|number| view.get::<Users>(&user_key(number)).unwrap().unwrap().row);
            let member = view.get::<Memberships>(&(vo(), user_key(1).1, PHYSICS))?.is_some();
            let get_client = |name| view.get::<Clients>(&(vo(), id(name))).unwrap().unwrap().row;
            Ok((users, member, get_client("own"), get_client("robot")))
        })
        .unwrap();
    let logins = users.each_ref().map(|user| (user.user_name.as_str(), user.administrator));
    assert_eq!(logins, [("person-1", true), ("person-2", false), ("person-3", false)]);
    assert_eq!(users[0].emails[0].value, "person-1@example.invalid");
    assert!(member && client.active && client.redirect_uris.is_empty());
    assert_eq!(client.scope, "openid storage.read:/scrubbed");
    assert!(robot.secrets.is_empty() && robot.grant_types.len() == 1);
}

#[test]
fn copy_gets_its_own_keys_and_an_optional_password() {
    let fixture = setup();
    let counts = run_scrub(&fixture);
    fixture.commit(|tx| {
        for key in keys::list(tx, &vo()).unwrap() {
            tx.delete::<SigningKeys>(&key.key).unwrap();
        }
    });
    let fresh = fixture.store.with_view(|view| generate_realm_secrets(view, &|bytes| bytes.fill(3))).unwrap().unwrap();
    fixture.commit(|tx| {
        for fresh in &fresh {
            store_realm_secrets(tx, fresh).unwrap();
        }
        audit_scrub(tx, "backup-1", counts).unwrap();
    });
    assert!(fixture.store.with_view(super::build_inventory).unwrap().inconsistencies.is_empty());

    let hash = password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [5; 16], "for tests alone").unwrap();
    let steps = fixture.store.with_view(list_password_batches).unwrap();
    for users in &steps {
        fixture.commit(|tx| set_shared_password(tx, users, &hash).unwrap());
    }
    let (stored, _) = fixture.store.with_view(|view| password::load_hash(view, &vo(), user_key(3).1)).unwrap().unwrap();
    assert_eq!(stored, hash);
}
