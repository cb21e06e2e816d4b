//! Test fixture: three nodes, a realm whose issuer is a follower's URL, and a SCIM client's token for it.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use serde_json::json;
use tempfile::TempDir;
use woad_tests::{Cluster, ExternalProgram, HOST, Realm, ScimClient};

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    /// The SCIM client, connected to the follower.
    pub(crate) scim: ScimClient,
    /// The follower's origin, `https://localhost:...`.
    pub(crate) origin: String,
    pub(crate) dir: TempDir,
}

impl Fixture {
    pub(crate) async fn new() -> Result<Self> {
        let cluster = Cluster::start_three_nodes().await?;
        let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
        let follower = cluster.node((leader + 1) % 3)?;
        let ports = cluster.nodes.iter().map(|node| node.https_address.port());
        let mut hosts = vec![format!("localhost:{}", follower.https_address.port())];
        hosts.extend(ports.map(|port| format!("{HOST}:{port}")));
        let origin = format!("https://{}", hosts.first().context("no host")?);
        let realm = Realm::create(&follower.admin, "main", &hosts, json!({})).await?;
        let client = ScimClient::register_client(&cluster.node(leader)?.admin, &realm).await?;
        cluster.register_secret(&client.secret);
        let scim = ScimClient::connect(&follower.https, &client).await?;
        cluster.register_secret(scim.token());
        let dir = TempDir::with_prefix("woad-provisioning-")?;
        std::fs::write(dir.path().join("authority.pem"), cluster.ca.pem())?;
        Ok(Self { cluster, scim, origin, dir })
    }

    /// Returns the path of the CA certificate that the third-party tools trust.
    pub(crate) fn ca_file(&self) -> PathBuf {
        self.dir.path().join("authority.pem")
    }

    /// Prepares a tool that is installed next to the given Python interpreter, configured to trust the CA.
    pub(crate) fn python_tool(&self, python: &Path, name: &str) -> ExternalProgram {
        ExternalProgram::new(&python.with_file_name(name))
            .env("SSL_CERT_FILE", self.ca_file())
            .env("REQUESTS_CA_BUNDLE", self.ca_file())
            .env("NO_COLOR", "1")
            .current_dir(self.dir.path())
    }
}
