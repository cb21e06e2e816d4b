//! Test users, created through the admin API.

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use crate::admin_client::AdminClient;
use crate::realm::Realm;

/// The default password of test users.
pub const PASSWORD: &str = "gentle winter 47 harbour";

/// A user who can sign in.
#[derive(Clone, Debug)]
pub struct TestUser {
    /// The user ID, which is `sub` in tokens.
    pub id: String,
    /// The user name to enter on the login page.
    pub user_name: String,
    /// The password to enter on the login page.
    pub password: String,
}

impl TestUser {
    /// Creates a user who can sign in with [`PASSWORD`].
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create(admin: &AdminClient, realm: &Realm, user_name: &str) -> Result<Self> {
        let body = json!({
            "user_name": user_name,
            "name": {"given": "Test", "family": "User"},
            "emails": [{"value": format!("{user_name}@example.org"), "primary": true}],
            "active": true,
            "password": PASSWORD,
        });
        let created = admin.post(&format!("/v1/realms/{}/users", realm.id), &body).await?.expect_status(201)?.json()?;
        let id = created.get("id").and_then(Value::as_str).context("no id")?.to_owned();
        Ok(Self { id, user_name: user_name.to_owned(), password: PASSWORD.to_owned() })
    }
}
