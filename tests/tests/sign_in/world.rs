//! Test fixture: three nodes behind one host name, a user, and helpers to register the applications that the user signs
//! in to.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{Client, Cluster, Gate, Person, Realm, Setup};

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    pub(crate) gate: Gate,
    pub(crate) realm: Realm,
    pub(crate) person: Person,
    pub(crate) folder: TempDir,
}

impl World {
    pub(crate) async fn new() -> Result<Self> {
        Self::configured("").await
    }

    /// Starts the fixture with additional sections in each node's configuration.
    pub(crate) async fn configured(sections: &str) -> Result<Self> {
        let cluster = Cluster::configured(Setup::default(), sections).await?;
        let gate = cluster.gate().await?;
        let realm = cluster.realm_behind(&gate, 0, json!({})).await?;
        let person = Person::create(&cluster.nodes[1].admin, &realm, "alice").await?;
        cluster.secret(&person.password);
        let folder = TempDir::with_prefix("woad-applications-")?;
        // Apache drops root privileges and reads its pages as another user.
        fs::set_permissions(folder.path(), fs::Permissions::from_mode(0o755))?;
        fs::write(folder.path().join("authority.pem"), cluster.authority.pem())?;
        Ok(Self { cluster, gate, realm, person, folder })
    }

    /// Returns the path of the CA certificate that the third-party programs trust.
    pub(crate) fn authority(&self) -> PathBuf {
        self.folder.path().join("authority.pem")
    }

    /// Registers a confidential client.
    pub(crate) async fn application(&self, id: &str, redirect_uri: &str, goodbye: &str) -> Result<Client> {
        let client = self.application_by("client_secret_basic", id, redirect_uri, goodbye).await?;
        self.cluster.secret(&client.secret);
        Ok(client)
    }

    /// Registers a client with the given authentication method.
    pub(crate) async fn application_by(
        &self,
        method: &str,
        id: &str,
        redirect_uri: &str,
        goodbye: &str,
    ) -> Result<Client> {
        let body = json!({"client_id": id, "client": {
            "client_name": "Data portal",
            "grant_types": ["authorization_code", "refresh_token"],
            "response_types": ["code"],
            "redirect_uris": [redirect_uri],
            "post_logout_redirect_uris": [goodbye],
            "token_endpoint_auth_method": method,
            "scope": "openid profile email offline_access",
            "reuse_refresh_token": false,
        }});
        self.realm.client_of(&self.cluster.nodes[1].admin, &body).await
    }

    /// Updates these fields of a client.
    pub(crate) async fn change(&self, client: &Client, fields: &Value) -> Result<()> {
        let path = format!("/v1/realms/{}/clients/{}", self.realm.id, client.id);
        let admin = &self.cluster.nodes[1].admin;
        admin.send("PATCH", &path, "application/json", fields.to_string().into()).await?.expect(200).map(drop)
    }

    /// Returns the input that a script needs to sign the user in with this client.
    pub(crate) fn asked(&self, client: &Client, redirect_uri: &str, goodbye: &str) -> Value {
        json!({
            "authority": self.authority(),
            "issuer": self.realm.issuer,
            "client_id": client.id,
            "client_secret": client.secret,
            "redirect_uri": redirect_uri,
            "post_logout_redirect_uri": goodbye,
            "scope": "openid profile email offline_access",
            "user": self.person.user_name,
            "password": self.person.password,
        })
    }

    /// Asserts that the claims describe the fixture's user.
    pub(crate) fn is_the_person(&self, claims: &Value) -> Result<()> {
        let sub = claims.get("sub").and_then(Value::as_str).context("no sub")?;
        ensure!(sub == self.person.id, "another person: {claims}");
        ensure!(claims.get("preferred_username") == Some(&json!(self.person.user_name)), "another name: {claims}");
        ensure!(claims.get("email") == Some(&json!("alice@example.org")), "another address: {claims}");
        Ok(())
    }

    /// Finishes the test, asserting that every node handled part of it.
    pub(crate) async fn finish(self) -> Result<()> {
        let carried = self.gate.carried();
        ensure!(carried.iter().all(|count| *count > 0), "a node had no part: {carried:?}");
        self.cluster.finish().await
    }
}
