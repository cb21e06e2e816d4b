//! Lists the work that is due in a chain's archive.

use raft_store_core::{AbortError, AuditChain, View};

use super::append::find_due_cutoff;
use super::lookup::find_part;
use super::record::{Archive, PartsByLocation, PendingErasures, event_key};
use super::update::find_expired_part;
use crate::cluster_settings;
use crate::events::audit::retention::retention_cutoff;

/// One unit of work in an archive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArchiveTask {
    /// Remove the oldest part, which is past the retention.
    RemoveExpired,
    /// Write the part that ends with this event again, because it has pending erasures or is at another location.
    Rewrite(u64),
    /// Write a new part.
    Append,
}

/// Lists the tasks that are due, the most urgent first. `cluster` is this cluster's ID. The list has at least `limit`
/// different tasks if there are that many.
///
/// # Errors
/// When storage fails.
pub fn list_tasks(
    view: &View<'_>,
    chain: &AuditChain,
    cluster: &str,
    limit: usize,
) -> Result<Vec<ArchiveTask>, AbortError> {
    let archive = Archive::load(view, chain)?;
    let append = find_due_cutoff(view, chain, archive)?.map(|_| ArchiveTask::Append);
    if archive.parts == 0 {
        return Ok(append.into_iter().collect());
    }
    let expired = find_expired_part(view, chain, retention_cutoff(view, chain)?)?.map(|_| ArchiveTask::RemoveExpired);
    let erased = list_with_pending_erasures(view, chain, limit)?.into_iter().map(ArchiveTask::Rewrite);
    let elsewhere = list_parts_elsewhere(view, chain, cluster, limit)?.into_iter().map(ArchiveTask::Rewrite);
    Ok(expired.into_iter().chain(erased).chain(append).chain(elsewhere).collect())
}

/// Returns the last event of at most `limit` parts that have pending erasures.
fn list_with_pending_erasures(view: &View<'_>, chain: &AuditChain, limit: usize) -> Result<Vec<u64>, AbortError> {
    let mut parts = Vec::new();
    let mut after = event_key(chain, 0);
    while parts.len() < limit {
        let Some(pending) = view.scan::<PendingErasures>(&after.0, Some(&after), 1)?.pop() else { break };
        let Some(part) = find_part(view, chain, pending.key.1)? else { break };
        after.1 = part.last_event;
        parts.push(part.last_event);
    }
    Ok(parts)
}

/// Returns the last event of at most `limit` parts that another cluster wrote, or that are at an earlier backup target.
/// Returns none if there is no backup target to copy them to.
pub(super) fn list_parts_elsewhere(
    view: &View<'_>,
    chain: &AuditChain,
    cluster: &str,
    limit: usize,
) -> Result<Vec<u64>, AbortError> {
    let Some(schedule) = cluster_settings::load_current(view)?.backup else { return Ok(Vec::new()) };
    let own = (chain.name().to_owned(), schedule.to, cluster.to_owned());
    // The index has the other locations before and after the cluster's own.
    let before = view.page_index::<PartsByLocation>(&own.0, None, limit)?;
    let before = before.into_iter().take_while(|part| part.row.target != own.1 || part.row.cluster != own.2);
    let after = view.page_index::<PartsByLocation>(&own.0, Some((&own, &event_key(chain, u64::MAX))), limit)?;
    let mut parts: Vec<u64> = before.chain(after).map(|part| part.row.last_event).collect();
    parts.sort_unstable();
    parts.dedup();
    parts.truncate(limit);
    Ok(parts)
}
