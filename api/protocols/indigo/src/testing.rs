//! A test fixture: a realm with an administrator, a reader, a group manager and an ordinary user, and helpers that send
//! requests through the router.

use std::ops::Deref;

use axum::Router;
use prometheus::Registry;
use serde_json::{Value, json};
use woad_http::{ErrorFormat, Metrics, Services, middleware};
use woad_identity::clients::client::{ClientPatch, NewClient};
use woad_identity::users::admin_role::{self, Role, RoleHolder};
use woad_identity::users::group::{self, NewGroup};
use woad_identity::users::user::{self, Authority, Provenance};
use woad_identity::{Caller, ClientId, GroupId, UserId};
use woad_test_realm::{TestRealm, TestResponse, call, cheap_password_hash, vo};

/// The test users, named after their roles.
pub(crate) const ADMIN: UserId = UserId([0x1a; 16]);
pub(crate) const READER: UserId = UserId([0x1b; 16]);
pub(crate) const MANAGER: UserId = UserId([0x1c; 16]);
pub(crate) const USER: UserId = UserId([0x1d; 16]);
/// The user whose account the tests read and change.
pub(crate) const MIRA: UserId = UserId([0x1e; 16]);
pub(crate) const AUDITOR: UserId = UserId([0x1f; 16]);
pub(crate) const USER_ADMIN: UserId = UserId([0x3a; 16]);
pub(crate) const CLIENT_ADMIN: UserId = UserId([0x3b; 16]);
const USERS: [(UserId, &str); 5] = [(ADMIN, "ada"), (READER, "robin"), (MANAGER, "max"), (USER, "pat"), (MIRA, "mira")];
/// Users with roles that INDIGO IAM does not have. [`Fixture::with_roles`] creates them.
const USERS_WITH_ROLES: [(UserId, &str, Role); 3] = [
    (AUDITOR, "audrey", Role::Auditor),
    (USER_ADMIN, "pia", Role::UserAdministrator),
    (CLIENT_ADMIN, "cleo", Role::ClientAdministrator),
];
/// The group `cms`, which [`MANAGER`] manages and [`MIRA`] is a member of.
pub(crate) const CMS: GroupId = GroupId([0x2a; 16]);
/// The subgroup `cms/prod`.
pub(crate) const PROD: GroupId = GroupId([0x2b; 16]);

/// The way in which a test request authenticates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TestCaller {
    Anonymous,
    /// A user's browser session.
    Session(UserId),
    /// A client's own token with these scopes.
    ClientToken(&'static str),
    /// A user's token with these scopes.
    UserToken(UserId, &'static str),
}

pub(crate) struct Fixture {
    realm: TestRealm,
    router: Router,
}

impl Deref for Fixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

pub(crate) fn lookup_user_name(id: UserId) -> &'static str {
    let with_roles = USERS_WITH_ROLES.iter().map(|(known, name, _)| (known, name));
    let mut known_users = USERS.iter().map(|(known, name)| (known, name)).chain(with_roles);
    known_users.find(|(known, _)| **known == id).map_or("", |(_, name)| name)
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let realm = TestRealm::new(woad_http::tables());
        realm.insert_robot_client();
        let scopes = "openid scim:read scim:write iam:admin.read iam:admin.write iam:self.write";
        realm.patch_client("robot", &ClientPatch { scope: Some(scopes.into()), ..ClientPatch::default() });
        let services = Services::new(realm.store(), Metrics::register(&Registry::new()).unwrap());
        let metrics = services.metrics.clone();
        let router = middleware::wrap(crate::routes().into_router(services), ErrorFormat::Iam, metrics);
        for (id, name) in USERS {
            realm.insert_user(id, name, "", Some(&cheap_password_hash()));
        }
        let system = Caller::system();
        for (id, authority) in [(ADMIN, Authority::Administrator), (READER, Authority::Reader)] {
            realm.run_operation(|tx| user::grant_authority(tx, &vo(), id, authority, &system));
        }
        for (id, name, parent) in [(CMS, "cms", None), (PROD, "prod", Some(CMS))] {
            let new = NewGroup { id, name: name.into(), parent, ..NewGroup::default() };
            realm.run_operation(|tx| group::create(tx, &vo(), &new, &system));
        }
        realm.run_operation(|tx| group::add_manager(tx, &vo(), CMS, MANAGER, &system));
        realm.run_operation(|tx| group::add_member(tx, &vo(), MIRA, CMS, None, Provenance::Administrator, &system));
        Self { realm, router }
    }

    /// Creates the fixture with the additional users [`AUDITOR`], [`USER_ADMIN`] and [`CLIENT_ADMIN`].
    pub(crate) fn with_roles() -> Self {
        let fixture = Self::new();
        for (id, name, role) in USERS_WITH_ROLES {
            fixture.insert_user(id, name, "", Some(&cheap_password_hash()));
            fixture
                .run_operation(|tx| admin_role::grant(tx, &vo(), role, RoleHolder::User(id), None, &Caller::system()));
        }
        fixture
    }

    /// Creates another client, whose details do not matter to the tests.
    pub(crate) fn create_other_client(&self, id: &str) {
        let fields = ClientPatch {
            client_name: Some("Another".into()),
            grant_types: Some(vec!["client_credentials".into()]),
            ..ClientPatch::default()
        };
        self.insert_client(
            "vo",
            &NewClient { id: ClientId::parse(id).unwrap(), fields, dynamically_registered: false },
        );
    }

    pub(crate) async fn send(
        &self,
        caller: TestCaller,
        method: &str,
        path: &str,
        headers: &[(&str, &str)],
        body: &str,
    ) -> TestResponse {
        let mut request_headers: Vec<(&str, String)> =
            headers.iter().map(|(name, value)| (*name, (*value).to_owned())).collect();
        match caller {
            TestCaller::Anonymous => {}
            TestCaller::Session(id) => {
                request_headers
                    .push(("cookie", format!("__Host-woad={}", self.sign_in_user(lookup_user_name(id)).reveal())));
                request_headers.push(("sec-fetch-site", "same-origin".into()));
            }
            TestCaller::ClientToken(scopes) => {
                request_headers
                    .push(("authorization", format!("Bearer {}", self.issue_robot_token(None, scopes, &[]))));
            }
            TestCaller::UserToken(id, scopes) => {
                request_headers
                    .push(("authorization", format!("Bearer {}", self.issue_robot_token(Some(id), scopes, &[]))));
            }
        }
        if !body.is_empty() && !headers.iter().any(|(name, _)| *name == "content-type") {
            request_headers.push(("content-type", "application/json".into()));
        }
        let request_headers: Vec<(&str, &str)> =
            request_headers.iter().map(|(name, value)| (*name, value.as_str())).collect();
        let response = call(&self.router, method, path, &request_headers, body).await;
        assert!(response.status != 500, "{method} {path}: {} {}", response.status, response.text);
        response
    }

    /// Sends a request as a client with the admin scopes.
    pub(crate) async fn call_as_admin(&self, method: &str, path: &str, body: &Value) -> TestResponse {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.send(TestCaller::ClientToken("iam:admin.read iam:admin.write"), method, path, &[], &body).await
    }

    pub(crate) async fn get(&self, path: &str) -> Value {
        let response = self.call_as_admin("GET", path, &Value::Null).await;
        assert_eq!(response.status, 200, "{path}: {}", response.text);
        response.json()
    }

    /// Sends a change, and returns the response's status and body.
    pub(crate) async fn send_change(&self, method: &str, path: &str, body: Value) -> (u16, Value) {
        let response = self.call_as_admin(method, path, &body).await;
        (response.status, serde_json::from_str(&response.text).unwrap_or(json!(response.text)))
    }
}
