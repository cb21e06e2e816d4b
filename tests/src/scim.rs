//! A SCIM client that provisions test users and groups.

use anyhow::{Context as _, Result};
use http::Method;
use http::header::CONTENT_TYPE;
use serde_json::{Value, json};

use crate::admin_client::AdminClient;
use crate::endpoint::HttpsEndpoint;
use crate::realm::{Client, Realm};
use crate::response::HttpResponse;
use crate::user::{PASSWORD, TestUser};

const SCIM_MEDIA_TYPE: &str = "application/scim+json";
const USER_SCHEMA: &str = "urn:ietf:params:scim:schemas:core:2.0:User";
const GROUP_SCHEMA: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";
const PATCH_SCHEMA: &str = "urn:ietf:params:scim:api:messages:2.0:PatchOp";

/// A SCIM client for one node, with its access token.
#[derive(Clone, Debug)]
pub struct ScimClient {
    endpoint: HttpsEndpoint,
    token: String,
}

impl ScimClient {
    /// Registers an OAuth client with the SCIM read and write scopes.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn register_client(admin: &AdminClient, realm: &Realm) -> Result<Client> {
        let body = json!({"client_id": "provisioner", "client": {
            "client_name": "provisioner",
            "grant_types": ["client_credentials"],
            "scope": "scim:read scim:write",
        }});
        realm.create_client_from(admin, &body).await
    }

    /// Obtains an access token from the node and returns a SCIM client that uses it.
    ///
    /// # Errors
    /// When no token is issued.
    pub async fn connect(endpoint: &HttpsEndpoint, client: &Client) -> Result<Self> {
        let response = endpoint.request_token(client, "scim:read scim:write").await?.expect_status(200)?.json()?;
        let token = response.get("access_token").and_then(Value::as_str).context("no access_token")?;
        Ok(Self { endpoint: endpoint.clone(), token: token.to_owned() })
    }

    /// Returns a client with the same token for another node.
    #[must_use]
    pub fn with_endpoint(&self, node: &HttpsEndpoint) -> Self {
        Self { endpoint: node.clone(), token: self.token.clone() }
    }

    /// Returns the access token.
    #[must_use]
    pub fn token(&self) -> &str {
        &self.token
    }

    /// Sends a request. `path` is relative to `/scim/v2`.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn send(&self, method: Method, path: &str, body: Option<&Value>) -> Result<HttpResponse> {
        let mut request = self.endpoint.request(method, &format!("/scim/v2{path}")).bearer_auth(&self.token);
        if let Some(body) = body {
            request = request.header(CONTENT_TYPE, SCIM_MEDIA_TYPE).body(body.to_string());
        }
        self.endpoint.send(request).await
    }

    /// Builds the request body that creates a user.
    #[must_use]
    pub fn user_body(user_name: &str) -> Value {
        json!({
            "schemas": [USER_SCHEMA],
            "userName": user_name,
            "name": {"givenName": "Test", "familyName": user_name},
            "displayName": format!("Test {user_name}"),
            "emails": [{"value": format!("{user_name}@example.org"), "type": "work", "primary": true}],
            "active": true,
            "password": PASSWORD,
        })
    }

    /// Creates a user who can sign in with [`PASSWORD`].
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_user(&self, user_name: &str) -> Result<TestUser> {
        let created =
            self.send(Method::POST, "/Users", Some(&Self::user_body(user_name))).await?.expect_status(201)?.json()?;
        let id = created.get("id").and_then(Value::as_str).context("no id")?.to_owned();
        Ok(TestUser { id, user_name: user_name.to_owned(), password: PASSWORD.to_owned() })
    }

    /// Creates a group and returns its ID.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_group(&self, name: &str) -> Result<String> {
        let body = json!({"schemas": [GROUP_SCHEMA], "displayName": name});
        let created = self.send(Method::POST, "/Groups", Some(&body)).await?.expect_status(201)?.json()?;
        Ok(created.get("id").and_then(Value::as_str).context("no id")?.to_owned())
    }

    /// Applies one PATCH operation to a resource. `path` is relative to `/scim/v2`.
    ///
    /// # Errors
    /// When no response arrives, or the request is rejected.
    pub async fn patch(&self, path: &str, operation: Value) -> Result<HttpResponse> {
        let body = json!({"schemas": [PATCH_SCHEMA], "Operations": [operation]});
        let response = self.send(Method::PATCH, path, Some(&body)).await?;
        if response.status == 204 { Ok(response) } else { response.expect_status(200) }
    }

    /// Suspends or resumes a user.
    ///
    /// # Errors
    /// Same as [`Self::patch`].
    pub async fn set_active(&self, user: &TestUser, active: bool) -> Result<()> {
        let operation = json!({"op": "replace", "path": "active", "value": active});
        self.patch(&format!("/Users/{}", user.id), operation).await.map(drop)
    }

    /// Changes a user's password.
    ///
    /// # Errors
    /// Same as [`Self::patch`].
    pub async fn set_password(&self, user: &TestUser, password: &str) -> Result<()> {
        let operation = json!({"op": "replace", "path": "password", "value": password});
        self.patch(&format!("/Users/{}", user.id), operation).await.map(drop)
    }

    /// Adds a user to a group.
    ///
    /// # Errors
    /// Same as [`Self::patch`].
    pub async fn add_member(&self, group: &str, user: &TestUser) -> Result<()> {
        let operation = json!({"op": "add", "path": "members", "value": [{"value": user.id}]});
        self.patch(&format!("/Groups/{group}"), operation).await.map(drop)
    }

    /// Removes a user from a group.
    ///
    /// # Errors
    /// Same as [`Self::patch`].
    pub async fn remove_member(&self, group: &str, user: &TestUser) -> Result<()> {
        let operation = json!({"op": "remove", "path": format!("members[value eq \"{}\"]", user.id)});
        self.patch(&format!("/Groups/{group}"), operation).await.map(drop)
    }

    /// Deletes a user.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn delete_user(&self, user: &TestUser) -> Result<()> {
        self.send(Method::DELETE, &format!("/Users/{}", user.id), None).await?.expect_status(204).map(drop)
    }
}
