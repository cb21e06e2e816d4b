//! Test fixture: three nodes behind one host name, a user, and helpers to register the applications that the user signs
//! in to.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{Client, Cluster, ClusterSetup, LoadBalancer, Realm, TestUser};

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) load_balancer: LoadBalancer,
    pub(crate) realm: Realm,
    pub(crate) user: TestUser,
    pub(crate) dir: TempDir,
}

impl Fixture {
    pub(crate) async fn new() -> Result<Self> {
        Self::with_config("").await
    }

    /// Starts the fixture with additional sections in each node's configuration.
    pub(crate) async fn with_config(sections: &str) -> Result<Self> {
        let cluster = Cluster::start_with_config(ClusterSetup::default(), sections).await?;
        let gate = cluster.start_load_balancer().await?;
        let realm = cluster.create_realm_behind(&gate, 0, json!({})).await?;
        let user = TestUser::create(&cluster.nodes[1].admin, &realm, "alice").await?;
        cluster.register_secret(&user.password);
        let dir = TempDir::with_prefix("woad-applications-")?;
        // Apache drops root privileges and reads its pages as another user.
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o755))?;
        fs::write(dir.path().join("authority.pem"), cluster.ca.pem())?;
        Ok(Self { cluster, load_balancer: gate, realm, user, dir })
    }

    /// Returns the path of the CA certificate that the third-party programs trust.
    pub(crate) fn ca_file(&self) -> PathBuf {
        self.dir.path().join("authority.pem")
    }

    /// Registers a confidential client.
    pub(crate) async fn register_client(&self, id: &str, redirect_uri: &str, post_logout_uri: &str) -> Result<Client> {
        let client = self.register_client_with("client_secret_basic", id, redirect_uri, post_logout_uri).await?;
        self.cluster.register_secret(&client.secret);
        Ok(client)
    }

    /// Registers a client with the given authentication method.
    pub(crate) async fn register_client_with(
        &self,
        method: &str,
        id: &str,
        redirect_uri: &str,
        post_logout_uri: &str,
    ) -> Result<Client> {
        let body = json!({"client_id": id, "client": {
            "client_name": "Data portal",
            "grant_types": ["authorization_code", "refresh_token"],
            "response_types": ["code"],
            "redirect_uris": [redirect_uri],
            "post_logout_redirect_uris": [post_logout_uri],
            "token_endpoint_auth_method": method,
            "scope": "openid profile email offline_access",
            "reuse_refresh_token": false,
        }});
        self.realm.create_client_from(&self.cluster.nodes[1].admin, &body).await
    }

    /// Updates these fields of a client.
    pub(crate) async fn update_client(&self, client: &Client, fields: &Value) -> Result<()> {
        let path = format!("/v1/realms/{}/clients/{}", self.realm.id, client.id);
        let admin = &self.cluster.nodes[1].admin;
        admin.send("PATCH", &path, "application/json", fields.to_string().into()).await?.expect_status(200).map(drop)
    }

    /// Returns the input that a script needs to sign the user in with this client.
    pub(crate) fn script_input(&self, client: &Client, redirect_uri: &str, post_logout_uri: &str) -> Value {
        json!({
            "authority": self.ca_file(),
            "issuer": self.realm.issuer,
            "client_id": client.id,
            "client_secret": client.secret,
            "redirect_uri": redirect_uri,
            "post_logout_redirect_uri": post_logout_uri,
            "scope": "openid profile email offline_access",
            "user": self.user.user_name,
            "password": self.user.password,
        })
    }

    /// Asserts that the claims describe the fixture's user.
    pub(crate) fn assert_user_claims(&self, claims: &Value) -> Result<()> {
        let sub = claims.get("sub").and_then(Value::as_str).context("no sub")?;
        ensure!(sub == self.user.id, "a different user: {claims}");
        ensure!(claims.get("preferred_username") == Some(&json!(self.user.user_name)), "wrong user name: {claims}");
        ensure!(claims.get("email") == Some(&json!("alice@example.org")), "wrong email address: {claims}");
        Ok(())
    }

    /// Finishes the test, asserting that every node handled part of it.
    pub(crate) async fn finish(self) -> Result<()> {
        let counts = self.load_balancer.connection_counts();
        ensure!(counts.iter().all(|count| *count > 0), "a node received no connections: {counts:?}");
        self.cluster.finish().await
    }
}
