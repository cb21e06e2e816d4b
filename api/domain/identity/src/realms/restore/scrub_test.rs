//! Tests that a scrubbed copy contains nothing that identifies a user.

use raft_store_core::layout::{self, Kind};
use raft_store_core::{Keyspace, Read as _, TableId};

use super::{
    Scrubbed, Stays, extract_omissions, fresh_secrets, give_password, note_scrub, password_steps, renew, scrub_steps,
    scrub_summary,
};
use crate::app_role::{Assignment, Assignments, Catalogue, Definition, RoleCatalogues, RoleName};
use crate::client::{Client, ClientPatch, Clients};
use crate::exchange::policy::{ExchangePolicies, ExchangePolicy, ExchangePolicyId};
use crate::group::{Group, Groups, Membership, Memberships};
use crate::ids::{GroupId, UserId, VoName};
use crate::keys::{self, SigningKeys};
use crate::opaque::TokenHash;
use crate::organisation::{Organisation, Organisations};
use crate::password::{self, HashParams};
use crate::policy::{PolicyId, ScopePolicies, ScopePolicy};
use crate::policy_set::{PolicyFile, PolicyFiles};
use crate::realm::{Realm, Realms};
use crate::realm_scope::{RealmScope, RealmScopeId, RealmScopes};
use crate::registration::{RegistrationRequest, RegistrationRequests};
use crate::role::Holder;
use crate::session::{Session, Sessions};
use crate::tables;
use crate::testing::{World, id, root, vo};
use crate::user::{
    Address, Attribute, Certificate, Email, Enterprise, Label, LinkedIdentity, Name, Phone, Photo, Role, SshKey,
    Status, User, Users,
};
use crate::voms::{self, NewKey, VoSettings};

/// A marker placed in every field that could reveal personal data.
const MARK: &str = "s3cret";
const PHYSICS: GroupId = GroupId([9; 16]);

fn mark() -> String {
    MARK.to_owned()
}

/// Builds a user with every field set. `user_name` and the fields that must be unique differ by `number`.
fn somebody(number: u8, user_name: &str) -> User {
    let unique = format!("{MARK}-{number}");
    let role = Role { value: mark(), kind: mark(), display: mark(), primary: true };
    User {
        user_name: user_name.to_owned(),
        status: Status::Active.stored(),
        name: Some(Name {
            given: mark(),
            family: mark(),
            middle: mark(),
            prefix: mark(),
            suffix: mark(),
            formatted: mark(),
        }),
        display_name: mark(),
        nick_name: mark(),
        profile_url: mark(),
        title: mark(),
        user_type: mark(),
        preferred_language: mark(),
        locale: mark(),
        timezone: mark(),
        emails: vec![Email { value: format!("{unique}@example.org"), display: mark(), ..Email::default() }],
        phones: vec![Phone { value: mark(), ..Phone::default() }],
        addresses: vec![Address { formatted: mark(), ..Address::default() }],
        photos: vec![Photo { value: mark(), ..Photo::default() }],
        external_id: mark(),
        attributes: vec![Attribute { name: mark(), value: mark(), ..Attribute::default() }],
        labels: vec![Label { name: mark(), value: mark(), ..Label::default() }],
        administrator: number == 1,
        certificates: vec![Certificate { subject: unique.clone(), issuer: mark(), ..Certificate::default() }],
        ssh_keys: vec![SshKey { value: unique.clone(), fingerprint: unique.clone(), ..SshKey::default() }],
        linked: vec![LinkedIdentity { issuer: mark(), subject: unique, ..LinkedIdentity::default() }],
        affiliation: mark(),
        website: mark(),
        gender: mark(),
        birthdate: mark(),
        enterprise: Some(Enterprise { employee_number: mark(), ..Enterprise::default() }),
        roles: vec![role.clone()],
        entitlements: vec![role],
        assurance: vec![mark()],
        ..User::default()
    }
}

fn user(number: u8) -> (crate::RealmId, UserId) {
    (vo(), UserId([number; 16]))
}

fn world() -> World {
    let world = World::new();
    world.client("robot", "openid", ClientPatch::default());
    let hash = password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [4; 16], "tea-pot at 5").unwrap();
    let (cms, settings) = (VoName::parse("cms").unwrap(), VoSettings::at("voms.example.org", 15000));
    world.decided(|tx| voms::create(tx, &vo(), &cms, &settings, &root())).unwrap();
    let key = NewKey::generate().unwrap();
    world.decided(|tx| voms::request(tx, &vo(), &cms, None, Some(&key), &root())).unwrap();
    world.commit(|tx| {
        // The second user has the name that scrubbing will give to the first.
        for (number, name) in [(1, "s3cret-anna"), (2, "Person-1"), (3, "s3cret-ben")] {
            tx.put::<Users>(user(number), somebody(number, name)).unwrap().unwrap();
            password::put(tx, &vo(), user(number).1, &hash, 0).unwrap();
        }
        let label = Label { prefix: String::new(), name: "wlcg.optional-group".to_owned(), value: mark() };
        let (description, external_id) = (mark(), mark());
        let physics =
            Group { name: "physics".into(), description, external_id, labels: vec![label], ..Group::default() };
        tx.put::<Groups>((vo(), PHYSICS), physics).unwrap().unwrap();
        let _ = tx.put::<Memberships>((vo(), user(1).1, PHYSICS), Membership::default()).unwrap();
        let client = Client {
            client_name: mark(),
            client_description: mark(),
            contacts: vec![mark()],
            jwk: mark(),
            redirect_uris: vec![format!("https://{MARK}.example.org/")],
            dynamically_registered: true,
            status_changed_by: mark(),
            scope: format!("openid storage.read:/home/{}", mark()),
            active: true,
            ..Client::default()
        };
        let _ = tx.put::<Clients>((vo(), id("own")), client).unwrap();
        let policy =
            ScopePolicy { description: mark(), all_scopes: true, rule: 1, matching: 1, ..ScopePolicy::default() };
        let personal = ScopePolicy {
            account: vec![1; 16],
            all_scopes: false,
            scopes: vec![format!("storage.read:/home/{}", mark())],
            attribute_name: "orcid".into(),
            attribute_value: mark(),
            ..policy.clone()
        };
        let _ = tx.put::<ScopePolicies>((vo(), PolicyId(77)), policy).unwrap();
        let _ = tx.put::<ScopePolicies>((vo(), PolicyId(78)), personal).unwrap();
        let rules = crate::rules::UsageRule { url: mark(), text: mark(), description: mark(), ..Default::default() };
        let _ = tx.put::<crate::rules::UsageRules>(vo(), rules).unwrap();
        let realm = tx.get::<Realms>(&vo()).unwrap().unwrap().row;
        let help = Realm { support_mail: mark(), support_url: mark(), ..realm };
        tx.put::<Realms>(vo(), help).unwrap().unwrap();
        let session = Session {
            user: user(1).1.0.to_vec(),
            address: mark(),
            idle_end_ms: u64::MAX,
            absolute_end_ms: u64::MAX,
            ..Session::default()
        };
        let _ = tx.put::<Sessions>((vo(), TokenHash::of(b"session")), session).unwrap();
        put_authorisation(tx);
    });
    world
}

fn put_authorisation(tx: &mut raft_store_core::Tx<'_>) {
    let editor = Definition { description: mark(), ..Definition::default() };
    let catalogue = Catalogue { roles: [("editor".to_owned(), editor)].into() };
    tx.put::<RoleCatalogues>((vo(), "robot".to_owned()), catalogue).unwrap().unwrap();
    let assignment = (vo(), Holder::Group(PHYSICS), RoleName::stored("robot", "editor"));
    tx.put::<Assignments>(assignment, Assignment::default()).unwrap().unwrap();
    let (domains, logo) = (vec![format!("{MARK}.example.org")], MARK.into());
    let organisation = Organisation { name: mark(), domains, manager: mark(), logo };
    tx.put::<Organisations>((vo(), PHYSICS), organisation).unwrap().unwrap();
    let scope = RealmScope { value: "wiki".into(), description: mark(), ..RealmScope::default() };
    tx.put::<RealmScopes>((vo(), RealmScopeId(99)), scope).unwrap().unwrap();
    let policy = ExchangePolicy { description: mark(), ..ExchangePolicy::default() };
    tx.put::<ExchangePolicies>((vo(), ExchangePolicyId(99)), policy).unwrap().unwrap();
    tx.put::<PolicyFiles>((vo(), id("robot"), "a.cedar".into(), 1), PolicyFile { text: mark() }).unwrap().unwrap();
    let email = "s3cret-1@example.org".to_owned();
    let request = RegistrationRequest { email, status: 1, ends_ms: u64::MAX, ..RegistrationRequest::default() };
    tx.put::<RegistrationRequests>((vo(), crate::RequestId([3; 16])), request).unwrap().unwrap();
}

#[test]
fn a_copy_has_every_table_that_its_summary_does_not_name_as_missing() {
    let world = world();
    let summary = world.store.look(scrub_summary).unwrap();
    scrubbed(&world);
    let (dump, mut stays) = (world.store.kv().dump(), Stays::default());
    let copied: Vec<_> = dump.iter().filter(|(space, key, _)| *space == Keyspace::State && stays.look(key)).collect();
    let has = |keys: &[&(Keyspace, Vec<u8>, Vec<u8>)], kind: Kind, id: u16| {
        keys.iter().any(|(_, key, _)| Kind::of(key) == Some(kind) && layout::id_of(key) == Some(id))
    };
    let all: Vec<_> = dump.iter().filter(|(space, ..)| *space == Keyspace::State).collect();
    for table in tables::LIFECYCLES.iter().filter(|table| has(&all, Kind::Row, table.id().0)) {
        let is_named = summary.omitted.iter().chain(&summary.renewed).any(|name| *name == table.name());
        assert_eq!(has(&copied, Kind::Row, table.id().0), !is_named, "{}", table.name());
        for index in table.indexes().iter().filter(|index| has(&all, Kind::Index, index.0)) {
            assert_eq!(has(&copied, Kind::Index, index.0), !is_named, "{index:?}");
        }
    }
    let newer = [
        tables::ROLE_CATALOGUES,
        tables::ROLE_ASSIGNMENTS,
        tables::ORGANISATIONS,
        tables::REALM_SCOPES,
        tables::EXCHANGE_POLICIES,
    ];
    assert!(newer.iter().all(|table| has(&copied, Kind::Row, table.0)));
    assert!(summary.omitted.contains(&"files of policy sets"), "{summary:?}");
}

#[test]
fn an_extract_names_the_records_that_it_leaves_out() {
    let omissions = &world().store.look(extract_omissions).unwrap()["vo"];
    for name in ["passwords", "assignments of roles"] {
        assert!(omissions.user.contains(&name) && omissions.group.contains(&name), "{omissions:?}");
    }
    assert!(omissions.group.contains(&"organisations") && !omissions.user.contains(&"organisations"));
    assert!(!omissions.group.contains(&"second factors"), "the realm has none");
}

/// Scrubs the fixture's state and returns the counts of rewritten records.
fn scrubbed(world: &World) -> Scrubbed {
    let last = super::testing::point(world);
    let scrub = |last: &raft_store_core::View<'_>| {
        let (steps, found) = world.store.look(|past| scrub_steps(past, last)).unwrap();
        for step in &steps {
            world.commit(|tx| step(tx).unwrap());
        }
        Ok(found)
    };
    last.store.look(scrub).unwrap()
}

#[test]
fn what_goes_along_tells_nothing_of_people() {
    let world = world();
    assert!(world.holds(MARK.as_bytes()));
    let address = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, b"s3cret-1@example.org");
    assert!(world.holds(address.as_ref()), "the key of a set is the hash of an address");
    let found = scrubbed(&world);
    assert_eq!(found, Scrubbed { people: 3, groups: 1, clients: 2 });

    let dump = world.store.kv().dump();
    let mut stays = Stays::default();
    let left: Vec<_> = dump.iter().filter(|(space, key, _)| *space == Keyspace::State && stays.look(key)).collect();
    let holds = |bytes: &[u8], wanted: &[u8]| bytes.windows(wanted.len()).any(|window| window == wanted);
    let rows = |table: TableId| {
        left.iter()
            .filter(|(_, key, _)| Kind::of(key) == Some(Kind::Row) && layout::id_of(key) == Some(table.0))
            .count()
    };
    assert_eq!((rows(tables::VOS), rows(tables::VO_SIGNERS)), (1, 0), "a VO goes along, but not what signs for it");
    for wanted in [MARK.as_bytes(), address.as_ref(), b"argon2"] {
        let telling = left.iter().find(|(_, key, value)| holds(key, wanted) || holds(value, wanted));
        assert!(telling.is_none(), "{telling:?}");
    }
    assert!(left.iter().any(|(_, _, value)| holds(value, b"physics")));
}

#[test]
fn numbers_and_groups_stay_and_logins_are_counted() {
    let world = world();
    scrubbed(&world);
    let (people, member, client, robot) = world
        .store
        .look(|view| {
            let people = [1, 2, 3].map(|number| view.get::<Users>(&user(number)).unwrap().unwrap().row);
            let member = view.get::<Memberships>(&(vo(), user(1).1, PHYSICS))?.is_some();
            let client = |name| view.get::<Clients>(&(vo(), id(name))).unwrap().unwrap().row;
            Ok((people, member, client("own"), client("robot")))
        })
        .unwrap();
    let logins = people.each_ref().map(|person| (person.user_name.as_str(), person.administrator));
    assert_eq!(logins, [("person-1", true), ("person-2", false), ("person-3", false)]);
    assert_eq!(people[0].emails[0].value, "person-1@example.invalid");
    assert!(member && client.active && client.redirect_uris.is_empty());
    assert_eq!(client.scope, "openid storage.read:/scrubbed");
    assert!(robot.secrets.is_empty() && robot.grant_types.len() == 1);
}

#[test]
fn a_copy_gets_keys_of_its_own_and_a_password_if_wanted() {
    let world = world();
    let found = scrubbed(&world);
    world.commit(|tx| {
        for key in keys::list(tx, &vo()).unwrap() {
            tx.delete::<SigningKeys>(&key.key).unwrap();
        }
    });
    let fresh = world.store.look(|view| fresh_secrets(view, &|bytes| bytes.fill(3))).unwrap().unwrap();
    world.commit(|tx| {
        for fresh in &fresh {
            renew(tx, fresh).unwrap();
        }
        note_scrub(tx, "backup-1", found).unwrap();
    });
    assert!(world.store.look(super::inventory).unwrap().faults.is_empty());

    let hash = password::hash(HashParams { memory_kib: 8, passes: 1, lanes: 1 }, [5; 16], "for tests alone").unwrap();
    let steps = world.store.look(password_steps).unwrap();
    for people in &steps {
        world.commit(|tx| give_password(tx, people, &hash).unwrap());
    }
    let (stored, _) = world.store.look(|view| password::stored(view, &vo(), user(3).1)).unwrap().unwrap();
    assert!(stored == hash);
}
