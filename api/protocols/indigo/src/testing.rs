//! A test fixture: a realm with an administrator, a reader, a group manager and an ordinary user, and helpers that send
//! requests through the router.

use std::ops::Deref;

use axum::Router;
use prometheus::Registry;
use serde_json::{Value, json};
use woad_http::{Metrics, Services, Shape, edge};
use woad_identity::client::{ClientPatch, NewClient};
use woad_identity::group::{self, NewGroup};
use woad_identity::role::{self, Holder, Role};
use woad_identity::user::{self, Authority, Provenance};
use woad_identity::{Caller, ClientId, GroupId, UserId};
use woad_test_realm::{Answer, TestRealm, call, cheap_password, vo};

/// The test users, named after their roles.
pub(crate) const ADMIN: UserId = UserId([0x1a; 16]);
pub(crate) const READER: UserId = UserId([0x1b; 16]);
pub(crate) const MANAGER: UserId = UserId([0x1c; 16]);
pub(crate) const PERSON: UserId = UserId([0x1d; 16]);
/// The user whose account the tests read and change.
pub(crate) const MIRA: UserId = UserId([0x1e; 16]);
pub(crate) const AUDITOR: UserId = UserId([0x1f; 16]);
pub(crate) const PEOPLE_ADMIN: UserId = UserId([0x3a; 16]);
pub(crate) const CLIENT_ADMIN: UserId = UserId([0x3b; 16]);
const PEOPLE: [(UserId, &str); 5] =
    [(ADMIN, "ada"), (READER, "robin"), (MANAGER, "max"), (PERSON, "pat"), (MIRA, "mira")];
/// Users with roles that INDIGO IAM does not have. [`World::with_roles`] creates them.
const WITH_ROLES: [(UserId, &str, Role); 3] = [
    (AUDITOR, "audrey", Role::Auditor),
    (PEOPLE_ADMIN, "pia", Role::PeopleAdministrator),
    (CLIENT_ADMIN, "cleo", Role::ClientAdministrator),
];
/// The group `cms`, which [`MANAGER`] manages and [`MIRA`] is a member of, and its subgroup `cms/prod`.
pub(crate) const CMS: GroupId = GroupId([0x2a; 16]);
pub(crate) const PROD: GroupId = GroupId([0x2b; 16]);

/// The way in which a test request authenticates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum By {
    Nobody,
    /// A user's browser session.
    Session(UserId),
    /// A client's own token with these scopes.
    Client(&'static str),
    /// A user's token with these scopes.
    Person(UserId, &'static str),
}

pub(crate) struct World {
    realm: TestRealm,
    router: Router,
}

impl Deref for World {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

pub(crate) fn name_of(id: UserId) -> &'static str {
    let with_roles = WITH_ROLES.iter().map(|(known, name, _)| (known, name));
    let mut all = PEOPLE.iter().map(|(known, name)| (known, name)).chain(with_roles);
    all.find(|(known, _)| **known == id).map_or("", |(_, name)| name)
}

impl World {
    pub(crate) fn new() -> Self {
        let realm = TestRealm::new(woad_http::tables());
        realm.robot();
        let scopes = "openid scim:read scim:write iam:admin.read iam:admin.write iam:self.write";
        realm.patch_client("robot", &ClientPatch { scope: Some(scopes.into()), ..ClientPatch::default() });
        let services = Services::new(realm.store(), Metrics::register(&Registry::new()).unwrap());
        let metrics = services.metrics.clone();
        let router = edge::wrap(crate::routes().into_router(services), Shape::Iam, metrics);
        for (id, name) in PEOPLE {
            realm.person(id, name, "", Some(&cheap_password()));
        }
        let system = Caller::system();
        for (id, authority) in [(ADMIN, Authority::Administrator), (READER, Authority::Reader)] {
            realm.decided(|tx| user::set_authority(tx, &vo(), id, authority, true, &system));
        }
        for (id, name, parent) in [(CMS, "cms", None), (PROD, "prod", Some(CMS))] {
            let new = NewGroup { id, name: name.into(), parent, ..NewGroup::default() };
            realm.decided(|tx| group::create(tx, &vo(), &new, &system));
        }
        realm.decided(|tx| group::add_manager(tx, &vo(), CMS, MANAGER, &system));
        realm.decided(|tx| group::add_member(tx, &vo(), MIRA, CMS, None, Provenance::Administrator, &system));
        Self { realm, router }
    }

    /// Creates the fixture with the additional users [`AUDITOR`], [`PEOPLE_ADMIN`] and [`CLIENT_ADMIN`].
    pub(crate) fn with_roles() -> Self {
        let world = Self::new();
        for (id, name, role) in WITH_ROLES {
            world.person(id, name, "", Some(&cheap_password()));
            world.decided(|tx| role::grant(tx, &vo(), role, Holder::Person(id), None, &Caller::system()));
        }
        world
    }

    /// Creates another client, whose details do not matter to the tests.
    pub(crate) fn other_client(&self, id: &str) {
        let fields = ClientPatch {
            client_name: Some("Another".into()),
            grant_types: Some(vec!["client_credentials".into()]),
            ..ClientPatch::default()
        };
        self.client("vo", &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false });
    }

    pub(crate) async fn send(&self, by: By, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Answer {
        let mut all: Vec<(&str, String)> = headers.iter().map(|(name, value)| (*name, (*value).to_owned())).collect();
        match by {
            By::Nobody => {}
            By::Session(id) => {
                all.push(("cookie", format!("__Host-woad={}", self.session_of(name_of(id)).reveal())));
                all.push(("sec-fetch-site", "same-origin".into()));
            }
            By::Client(scopes) => all.push(("authorization", format!("Bearer {}", self.token(None, scopes, &[])))),
            By::Person(id, scopes) => {
                all.push(("authorization", format!("Bearer {}", self.token(Some(id), scopes, &[]))));
            }
        }
        if !body.is_empty() && !headers.iter().any(|(name, _)| *name == "content-type") {
            all.push(("content-type", "application/json".into()));
        }
        let all: Vec<(&str, &str)> = all.iter().map(|(name, value)| (*name, value.as_str())).collect();
        let answer = call(&self.router, method, path, &all, body).await;
        assert!(answer.status != 500, "{method} {path}: {} {}", answer.status, answer.text);
        answer
    }

    /// Sends a request as a client with the admin scopes.
    pub(crate) async fn call(&self, method: &str, path: &str, body: &Value) -> Answer {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.send(By::Client("iam:admin.read iam:admin.write"), method, path, &[], &body).await
    }

    pub(crate) async fn get(&self, path: &str) -> Value {
        let answer = self.call("GET", path, &Value::Null).await;
        assert_eq!(answer.status, 200, "{path}: {}", answer.text);
        answer.json()
    }

    /// Sends a change, and returns the response's status and body.
    pub(crate) async fn change(&self, method: &str, path: &str, body: Value) -> (u16, Value) {
        let answer = self.call(method, path, &body).await;
        (answer.status, serde_json::from_str(&answer.text).unwrap_or(json!(answer.text)))
    }
}
