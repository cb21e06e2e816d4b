//! Maintains the archive of each audit chain: writes new parts, rewrites those with erased events, copies those that
//! are at another location, and removes those that are past the retention.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{AuditChain, StoreError};
use tokio::time::Instant;
use woad_identity::RealmId;
use woad_identity::events::audit::archive::{self, ArchiveTask};

use super::archive_access::ARCHIVE_RETRY_DELAY;
use super::{Job, JobContext, RealmJob};
use crate::audit_archive::ArchiveError;

const NAME: &str = "audit_archive";
const INTERVAL: Duration = Duration::from_secs(2);
/// The number of tasks that may fail before a round ends. A damaged part does not hold up the work on the others.
const MAX_SKIPPED_TASKS: usize = 8;

/// The job that maintains an archive: as a [`Job`] the cluster's, and as a [`RealmJob`] each realm's.
#[derive(Default)]
pub(super) struct AuditArchiveJob {
    /// The time before which nothing is tried after a failure.
    retry_at: Option<Instant>,
}

impl Job for AuditArchiveJob {
    const NAME: &'static str = NAME;
    const INTERVAL: Duration = INTERVAL;

    async fn run_round(&mut self, ctx: &JobContext) {
        if let Err(error) = self.maintain(ctx, &AuditChain::Cluster).await {
            tracing::warn!(%error, "failed to maintain the archive of the cluster's audit chain; will retry");
            ctx.record_failure();
        }
    }
}

impl RealmJob for AuditArchiveJob {
    const NAME: &'static str = NAME;
    const INTERVAL: Duration = INTERVAL;

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        self.maintain(ctx, &AuditChain::Realm(realm.to_string())).await
    }
}

impl AuditArchiveJob {
    async fn maintain(&mut self, ctx: &JobContext, chain: &AuditChain) -> Result<(), StoreError> {
        if self.retry_at.is_some_and(|retry_at| Instant::now() < retry_at) {
            return Ok(());
        }
        let mut skipped = Vec::new();
        let mut failure = None;
        while skipped.len() < MAX_SKIPPED_TASKS {
            if ctx.is_cancelled() {
                return Ok(());
            }
            let limit = skipped.len() + 1;
            let tasks = ctx.read(|view| archive::list_tasks(view, chain, &ctx.cluster_id, limit)).await?;
            let Some(task) = tasks.into_iter().find(|task| !skipped.contains(task)) else { break };
            match run_task(ctx, chain, task).await {
                Ok(true) => ctx.record_success(),
                Ok(false) => skipped.push(task),
                Err(ArchiveError::Store(error)) => return Err(error),
                Err(error) => {
                    tracing::warn!(%error, chain = chain.name(), "failed to maintain an audit archive; will retry");
                    ctx.record_failure();
                    skipped.push(task);
                    failure.get_or_insert_with(|| error.to_string());
                }
            }
        }
        self.retry_at = failure.is_some().then(|| Instant::now() + ARCHIVE_RETRY_DELAY);
        ctx.report_archive_failure(chain, failure.as_deref()).await
    }
}

/// Runs a task. Returns `false` if a concurrent change has made its result obsolete.
async fn run_task(ctx: &JobContext, chain: &AuditChain, task: ArchiveTask) -> Result<bool, ArchiveError> {
    let _slot = ctx.reserve_part_slot().await;
    let request = ctx.request();
    let response = match task {
        ArchiveTask::RemoveExpired => {
            ctx.store().transact(&request, |tx| archive::remove_expired_part(tx, chain)).await?
        }
        ArchiveTask::Rewrite(last_event) => {
            let Some(part) = ctx.read(|view| archive::open_part(view, chain, last_event)).await? else {
                return Ok(false);
            };
            let content = Arc::new(ctx.download_part(&part).await?);
            let uploaded = ctx.upload_part(chain, part.row.clone(), content).await?;
            ctx.store().transact(&request, |tx| archive::replace_part(tx, &part, &uploaded)).await?
        }
        ArchiveTask::Append => {
            let Some((row, content)) = ctx.scan_step(|view| archive::draft_next_part(view, chain)).await? else {
                return Ok(false);
            };
            let content = Arc::new(content);
            let uploaded = ctx.upload_part(chain, row, Arc::clone(&content)).await?;
            ctx.store().transact(&request, |tx| archive::add_part(tx, &uploaded, &content)).await?
        }
    };
    Ok(response.value)
}

#[cfg(test)]
#[path = "audit_archive_test.rs"]
mod tests;
