//! At the end of a scenario, every acknowledged write is visible at every node.

use std::sync::Arc;

use anyhow::{Result, ensure};
use http::Method;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use crate::invariant;
use crate::oracle::WriteOutcome;
use crate::traffic::{NodeEndpoints, Participants, WorkloadRecords};
use crate::verdict::Violation;

const MAX_CONCURRENT_REQUESTS: usize = 24;

/// The writes that every node must show.
#[derive(Debug, Default)]
pub(crate) struct AcknowledgedWrites {
    /// IDs of the users that were created.
    user_ids: Vec<String>,
    /// Tokens that must be inactive.
    revoked_tokens: Vec<String>,
}

impl AcknowledgedWrites {
    /// Collects the user creations and revocations that the nodes acknowledged.
    pub(crate) fn from_records(records: &mut WorkloadRecords) -> Self {
        let creations =
            records.creations_by_name.values().flatten().filter(|(_, outcome, _)| *outcome == WriteOutcome::Succeeded);
        let user_ids = creations.filter_map(|(_, _, id)| id.clone()).collect();
        let revoked_tokens = records
            .token_histories
            .iter()
            .filter(|history| history.first_revocation().is_some())
            .map(|history| history.token.clone())
            .collect();
        Self { user_ids, revoked_tokens }
    }
}

/// Reads every acknowledged write back at every node. Returns the number of reads that found a write missing.
pub(crate) async fn verify(
    participants: &Arc<Participants>,
    expected: &AcknowledgedWrites,
    violations: &mut Vec<Violation>,
) -> Result<usize> {
    let semaphore = Arc::new(Semaphore::new(MAX_CONCURRENT_REQUESTS));
    let mut reads: JoinSet<Result<Option<Violation>>> = JoinSet::new();
    for node in &participants.nodes {
        for id in &expected.user_ids {
            let node = node.clone();
            let id = id.clone();
            let semaphore = Arc::clone(&semaphore);
            reads.spawn(async move {
                let _permit = semaphore.acquire().await?;
                check_user_exists(&node, &id).await
            });
        }
        for token in &expected.revoked_tokens {
            let node = node.clone();
            let token = token.clone();
            let semaphore = Arc::clone(&semaphore);
            let client = participants.client.clone();
            reads.spawn(async move {
                let _permit = semaphore.acquire().await?;
                let response = node.https.introspect(&client, &token).await?.expect_status(200)?;
                let is_active = response.active() == Some(true);
                let violation_message = || format!("node {} reports a revoked token as active", node.index + 1);
                Ok(is_active.then(|| Violation::new(invariant::ACKNOWLEDGED_WRITE_DURABLE, violation_message())))
            });
        }
    }
    let mut lost = 0;
    while let Some(read) = reads.join_next().await {
        if let Some(violation) = read?? {
            lost += 1;
            violations.push(violation);
        }
    }
    Ok(lost)
}

async fn check_user_exists(node: &NodeEndpoints, id: &str) -> Result<Option<Violation>> {
    let status = node.scim.send(Method::GET, &format!("/Users/{id}"), None).await?.status;
    ensure!(status == 200 || status == 404, "node {}: reading a user returned status {status}", node.index + 1);
    let violation_message = || format!("node {} has lost a user whose creation was acknowledged", node.index + 1);
    Ok((status == 404).then(|| Violation::new(invariant::ACKNOWLEDGED_WRITE_DURABLE, violation_message())))
}
