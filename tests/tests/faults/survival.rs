//! Verifies that acknowledged writes are durable by reading them back.

use std::sync::Arc;

use anyhow::{Result, ensure};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use woad_tests::Acknowledged;

use crate::world::World;

/// The number of concurrent requests while reading back. An operations listener accepts 64 connections.
const AT_ONCE: usize = 16;

impl World {
    /// Checks that every acknowledged write is visible on every node.
    pub(crate) async fn all_there(&self, acknowledged: &Acknowledged) -> Result<()> {
        ensure!(!acknowledged.clients.is_empty() && !acknowledged.revoked.is_empty(), "nothing was promised");
        let turns = Arc::new(Semaphore::new(AT_ONCE));
        let mut reads: JoinSet<Result<()>> = JoinSet::new();
        for node in &self.cluster.nodes {
            let name = node.place + 1;
            for id in &acknowledged.clients {
                let (admin, id, path) = (node.admin.clone(), id.clone(), self.realm.client_path(id));
                let turns = Arc::clone(&turns);
                reads.spawn(async move {
                    let _turn = turns.acquire().await?;
                    let status = admin.get(&path).await?.status;
                    ensure!(status == 200, "node {name}: client {id} was acknowledged and reads {status}");
                    Ok(())
                });
            }
            for token in &acknowledged.revoked {
                let (https, client, token) = (node.https.clone(), self.client.clone(), token.clone());
                let turns = Arc::clone(&turns);
                reads.spawn(async move {
                    let _turn = turns.acquire().await?;
                    let answer = https.introspect(&client, &token).await?;
                    ensure!(answer.active() == Some(false), "node {name}: a revoked token: {}", answer.body);
                    Ok(())
                });
            }
        }
        while let Some(read) = reads.join_next().await {
            read??;
        }
        let (clients, revoked) = (acknowledged.clients.len(), acknowledged.revoked.len());
        println!("read back at {} nodes: {clients} clients, {revoked} revocations", self.cluster.nodes.len());
        Ok(())
    }
}
