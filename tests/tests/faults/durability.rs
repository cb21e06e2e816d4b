//! Verifies that acknowledged writes are durable by reading them back.

use std::sync::Arc;

use anyhow::{Result, ensure};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use woad_tests::AcknowledgedWrites;

use crate::fixture::Fixture;

/// The number of concurrent requests while reading back. An operations listener accepts 64 connections.
const MAX_CONCURRENT_READS: usize = 16;

impl Fixture {
    /// Checks that every acknowledged write is visible on every node.
    pub(crate) async fn assert_writes_durable(&self, acknowledged: &AcknowledgedWrites) -> Result<()> {
        ensure!(
            !acknowledged.clients.is_empty() && !acknowledged.revoked_tokens.is_empty(),
            "no writes were acknowledged"
        );
        let permits = Arc::new(Semaphore::new(MAX_CONCURRENT_READS));
        let mut reads: JoinSet<Result<()>> = JoinSet::new();
        for node in &self.cluster.nodes {
            let node_number = node.index + 1;
            for id in &acknowledged.clients {
                let admin = node.admin.clone();
                let path = self.realm.client_path(id);
                let id = id.clone();
                let permits = Arc::clone(&permits);
                reads.spawn(async move {
                    let _permit = permits.acquire().await?;
                    let status = admin.get(&path).await?.status;
                    ensure!(
                        status == 200,
                        "node {node_number}: client {id} was acknowledged, but reading it returns {status}"
                    );
                    Ok(())
                });
            }
            for token in &acknowledged.revoked_tokens {
                let https = node.https.clone();
                let client = self.client.clone();
                let token = token.clone();
                let permits = Arc::clone(&permits);
                reads.spawn(async move {
                    let _permit = permits.acquire().await?;
                    let response = https.introspect(&client, &token).await?;
                    ensure!(
                        response.active() == Some(false),
                        "node {node_number}: a revoked token is not inactive: {}",
                        response.body
                    );
                    Ok(())
                });
            }
        }
        while let Some(read) = reads.join_next().await {
            read??;
        }
        let clients = acknowledged.clients.len();
        let revoked = acknowledged.revoked_tokens.len();
        println!("read back at {} nodes: {clients} clients, {revoked} revocations", self.cluster.nodes.len());
        Ok(())
    }
}
