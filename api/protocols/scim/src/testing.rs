//! Test fixture: a realm with a provisioning client and an administrator on an in-memory store, and helpers that send
//! requests through the router.

use std::ops::Deref;

use axum::Router;
use prometheus::Registry;
use serde_json::{Value, json};
use woad_http::{Metrics, Services};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::users::user::{self, Authority};
use woad_identity::{Caller, SourceId, UserId};
use woad_identity_sources::{SourceChange, scim_keys};
use woad_test_realm::{TestRealm, call};
pub(crate) use woad_test_realm::{TestResponse, vo};

pub(crate) const USER: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
pub(crate) const GROUP: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";
pub(crate) const INDIGO_USER: &str = "urn:indigo-dc:scim:schemas:IndigoUser";
pub(crate) const INDIGO_GROUP: &str = "urn:indigo-dc:scim:schemas:IndigoGroup";
pub(crate) const PATCH: &str = "urn:ietf:params:scim:api:messages:2.0:PatchOp";
pub(crate) const SEARCH: &str = "urn:ietf:params:scim:api:messages:2.0:SearchRequest";
/// The administrator's user ID.
pub(crate) const ADMIN: UserId = UserId([1; 16]);

pub(crate) struct Fixture {
    realm: TestRealm,
    router: Router,
    /// The provisioning client's access token, with both scopes.
    token: String,
    /// The base path that requests are sent to.
    base: String,
    registry: Registry,
}

impl Deref for Fixture {
    type Target = TestRealm;

    fn deref(&self) -> &TestRealm {
        &self.realm
    }
}

/// Accessors for the SCIM-defined parts of a response.
pub(crate) trait ScimResponse {
    /// Returns the `id` of a resource.
    fn id(&self) -> String;
    /// Returns the status and `scimType` of an error.
    fn error(&self) -> (u16, String);
}

impl ScimResponse for TestResponse {
    fn id(&self) -> String {
        self.json()["id"].as_str().unwrap_or_else(|| panic!("no id: {}", self.text)).to_owned()
    }

    fn error(&self) -> (u16, String) {
        let body = self.json();
        assert_eq!(body["status"], self.status.to_string(), "{}", self.text);
        assert_eq!(body["schemas"], json!(["urn:ietf:params:scim:api:messages:2.0:Error"]));
        assert_eq!(self.header("content-type"), "application/scim+json");
        (self.status, body["scimType"].as_str().unwrap_or_default().to_owned())
    }
}

impl Fixture {
    pub(crate) fn new() -> Self {
        let realm = TestRealm::new(woad_http::tables());
        realm.insert_robot_client();
        let token = realm.issue_robot_token(None, "scim:read scim:write", &[]);
        let registry = Registry::new();
        let services = Services::new(realm.store(), Metrics::register(&registry).unwrap());
        let fixture = Self { realm, router: crate::router(services), token, base: "/scim/v2".to_owned(), registry };
        fixture.insert_user(ADMIN, "admin");
        fixture
            .run_operation(|tx| user::grant_authority(tx, &vo(), ADMIN, Authority::Administrator, &Caller::system()));
        fixture
    }

    /// Creates an identity source with this ID and sends subsequent requests as that source, to its own endpoint.
    pub(crate) fn act_as_source(&mut self, id: &str) {
        let key = OpaqueToken::from_random(&[id.as_bytes()[0]; 32]);
        let id = SourceId::parse(id).unwrap();
        let change = SourceChange { preset: Some("scim".to_owned()), ..SourceChange::default() };
        self.run_operation(|tx| woad_identity_sources::save(tx, &vo(), &id, &change, &Caller::system()));
        self.run_operation(|tx| scim_keys::add(tx, &vo(), &id, &key, 0, &Caller::system()));
        self.token = key.reveal().to_owned();
        self.base = format!("/scim/v2/idm/{id}");
    }

    /// Returns the current token and base path.
    pub(crate) fn credentials(&self) -> (String, String) {
        (self.token.clone(), self.base.clone())
    }

    /// Sends subsequent requests with this token to this base path.
    pub(crate) fn send_as(&mut self, token: &str, base: &str) {
        self.token = token.to_owned();
        self.base = base.to_owned();
    }

    /// Reads from the metrics how many attributes were ignored for this resource type.
    pub(crate) fn ignored_count(&self, resource: &str) -> u64 {
        let text = prometheus::TextEncoder::new().encode_to_string(&self.registry.gather()).unwrap();
        let name = format!("woad_scim_ignored_attributes_total{{resource=\"{resource}\"}} ");
        text.lines().find_map(|line| line.strip_prefix(&name)).map_or(0, |count| count.parse().unwrap())
    }

    pub(crate) fn insert_user(&self, id: UserId, name: &str) {
        self.realm.insert_user(id, name, "", None);
    }

    /// Issues an access token to the client, for itself or on behalf of a user.
    pub(crate) fn issue_token(&self, subject: Option<UserId>, scopes: &str) -> String {
        self.realm.issue_robot_token(subject, scopes, &[])
    }

    pub(crate) async fn send(
        &self,
        method: &str,
        path: &str,
        token: Option<&str>,
        headers: &[(&str, &str)],
        body: &str,
    ) -> TestResponse {
        let bearer = token.map(|token| format!("Bearer {token}"));
        let mut all_headers = headers.to_vec();
        all_headers.extend(bearer.as_deref().map(|bearer| ("authorization", bearer)));
        if !body.is_empty() && !headers.iter().any(|(name, _)| *name == "content-type") {
            all_headers.push(("content-type", "application/scim+json"));
        }
        let response = call(&self.router, method, &format!("{}{path}", self.base), &all_headers, body).await;
        assert!(response.status < 500, "{method} {path}: {} {}", response.status, response.text);
        response
    }

    /// Sends a request as the provisioning client.
    pub(crate) async fn call(&self, method: &str, path: &str, body: &Value) -> TestResponse {
        self.call_with_headers(method, path, &[], body).await
    }

    /// Sends a request with extra headers as the provisioning client.
    pub(crate) async fn call_with_headers(
        &self,
        method: &str,
        path: &str,
        headers: &[(&str, &str)],
        body: &Value,
    ) -> TestResponse {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.send(method, path, Some(&self.token), headers, &body).await
    }

    pub(crate) async fn get(&self, path: &str) -> TestResponse {
        self.call("GET", path, &Value::Null).await
    }

    /// Lists the resources that match a filter.
    pub(crate) async fn find(&self, path: &str, filter: &str) -> TestResponse {
        let filter = percent_encoding::utf8_percent_encode(filter, percent_encoding::NON_ALPHANUMERIC);
        self.get(&format!("{path}?filter={filter}")).await
    }

    /// Sends a PATCH with a single operation.
    pub(crate) async fn patch(&self, path: &str, operation: Value) -> TestResponse {
        self.call("PATCH", path, &json!({ "schemas": [PATCH], "Operations": [operation] })).await
    }

    /// Creates a user with these attributes.
    pub(crate) async fn create_user(&self, name: &str, extra: Value) -> TestResponse {
        let mut body = json!({ "schemas": [USER], "userName": name });
        body.as_object_mut().unwrap().extend(extra.as_object().cloned().unwrap_or_default());
        self.call("POST", "/Users", &body).await
    }

    /// Creates a group with these attributes.
    pub(crate) async fn create_group(&self, name: &str, extra: Value) -> TestResponse {
        let mut body = json!({ "schemas": [GROUP], "displayName": name });
        body.as_object_mut().unwrap().extend(extra.as_object().cloned().unwrap_or_default());
        self.call("POST", "/Groups", &body).await
    }
}
