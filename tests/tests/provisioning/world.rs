//! Test fixture: three nodes, a realm whose issuer is a follower's URL, and a SCIM client's token for it.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use serde_json::json;
use tempfile::TempDir;
use woad_tests::{Cluster, Foreign, HOST, Realm, Scim};

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    /// The SCIM client, connected to the follower.
    pub(crate) scim: Scim,
    /// The follower's origin, `https://localhost:...`.
    pub(crate) origin: String,
    pub(crate) folder: TempDir,
}

impl World {
    pub(crate) async fn new() -> Result<Self> {
        let cluster = Cluster::three().await?;
        let leader = cluster.leader(&[0, 1, 2]).await?;
        let follower = cluster.node((leader + 1) % 3)?;
        let ports = cluster.nodes.iter().map(|node| node.https_address.port());
        let mut hosts = vec![format!("localhost:{}", follower.https_address.port())];
        hosts.extend(ports.map(|port| format!("{HOST}:{port}")));
        let origin = format!("https://{}", hosts.first().context("no host")?);
        let realm = Realm::create(&follower.admin, "main", &hosts, json!({})).await?;
        let client = Scim::client(&cluster.node(leader)?.admin, &realm).await?;
        cluster.secret(&client.secret);
        let scim = Scim::connect(&follower.https, &client).await?;
        cluster.secret(scim.token());
        let folder = TempDir::with_prefix("woad-provisioning-")?;
        std::fs::write(folder.path().join("authority.pem"), cluster.authority.pem())?;
        Ok(Self { cluster, scim, origin, folder })
    }

    /// Returns the path of the CA certificate that the third-party tools trust.
    pub(crate) fn authority(&self) -> PathBuf {
        self.folder.path().join("authority.pem")
    }

    /// Prepares a tool that is installed next to the given Python interpreter, configured to trust the CA.
    pub(crate) fn program(&self, python: &Path, name: &str) -> Foreign {
        Foreign::new(&python.with_file_name(name))
            .env("SSL_CERT_FILE", self.authority())
            .env("REQUESTS_CA_BUNDLE", self.authority())
            .env("NO_COLOR", "1")
            .current_dir(self.folder.path())
    }
}
