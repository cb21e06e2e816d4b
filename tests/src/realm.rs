//! Test realms and their clients, created through the admin API.

use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use crate::admin_client::AdminClient;

/// The credentials of an OAuth client.
#[derive(Clone, Debug)]
pub struct Client {
    /// The client ID.
    pub id: String,
    /// The client secret.
    pub secret: String,
}

/// A realm in which tests create clients.
#[derive(Clone, Debug)]
pub struct Realm {
    /// The realm ID.
    pub id: String,
    /// The issuer URL.
    pub issuer: String,
}

impl Realm {
    /// Creates a realm that is served under these hosts. The first one is the issuer's host.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create(admin: &AdminClient, id: &str, hosts: &[String], settings: Value) -> Result<Self> {
        let issuer = format!("https://{}", hosts.first().context("a realm needs a host")?);
        let body = json!({"id": id, "issuer": issuer, "hosts": hosts, "settings": settings});
        admin.post("/v1/realms", &body).await?.expect_status(201)?;
        Ok(Self { id: id.to_owned(), issuer })
    }

    /// Returns the issuer's host.
    #[must_use]
    pub fn host(&self) -> &str {
        self.issuer.trim_start_matches("https://")
    }

    /// Returns the admin API path of a client, or of a resource below it.
    #[must_use]
    pub fn client_path(&self, id: &str) -> String {
        format!("/v1/realms/{}/clients/{id}", self.id)
    }

    /// Builds the request body for a client with the grant type, scopes and permissions that most tests need.
    #[must_use]
    pub fn client_body(id: &str) -> Value {
        json!({"client_id": id, "client": {
            "client_name": format!("client {id}"),
            "grant_types": ["client_credentials"],
            "scope": "storage.read:/ storage.modify:/data wlcg",
            "allow_introspection": true,
        }})
    }

    /// Creates a client with the default settings for tests.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_client(&self, admin: &AdminClient, id: &str) -> Result<Client> {
        self.create_client_from(admin, &Self::client_body(id)).await
    }

    /// Creates a client with the default settings for tests, which accepts state up to `max_staleness` old.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_client_with_staleness(
        &self,
        admin: &AdminClient,
        id: &str,
        max_staleness: Duration,
    ) -> Result<Client> {
        let mut body = Self::client_body(id);
        let fields = body.get_mut("client").and_then(Value::as_object_mut).context("no client fields")?;
        fields.insert("max_staleness_seconds".to_owned(), max_staleness.as_secs().into());
        self.create_client_from(admin, &body).await
    }

    /// Creates the client that `body` describes. The node generates an ID if the body has none. A public client has an
    /// empty secret.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_client_from(&self, admin: &AdminClient, body: &Value) -> Result<Client> {
        let path = format!("/v1/realms/{}/clients", self.id);
        let created = admin.post(&path, body).await?.expect_status(201)?.json()?;
        let string_at = |pointer: &str| Some(created.pointer(pointer)?.as_str()?.to_owned());
        let id = string_at("/client/client_id").context("no client_id")?;
        Ok(Client { id, secret: string_at("/client_secret").unwrap_or_default() })
    }
}
