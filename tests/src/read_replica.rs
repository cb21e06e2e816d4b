//! Read replicas in test clusters.

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use crate::cluster::Cluster;

impl Cluster {
    /// Starts a spare node as a read replica, with a join token from the first node, and waits until it is ready.
    ///
    /// # Errors
    /// When the node does not become ready.
    pub async fn join_as_read_replica(&mut self, index: usize) -> Result<()> {
        let created = self.node(0)?.admin.post("/v1/cluster/join-tokens", &json!({ "reader": true })).await?;
        let created = created.expect_status(201)?.json()?;
        let token = created.get("token").and_then(Value::as_str).context("no token")?;
        self.register_secret(token.split('.').nth(2).context("the join token has no secret")?);
        self.node_mut(index)?.start(Some(token))?;
        self.node_mut(index)?.wait_until_ready().await.map(drop)
    }
}
