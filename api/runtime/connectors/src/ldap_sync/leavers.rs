//! Suspends users who were removed from a directory or disabled there, once a search has completed successfully.

use raft_store_core::{Freshness, StoredRecord, Tx};
use woad_identity::RecordKey as _;
use woad_identity::realms::realm::Realms;
use woad_identity_sources::AccountChange;
use woad_identity_sources::sync_runs::{self, SyncPlan};

use super::writer::SyncWriter;
use crate::error::ConnectorError;

/// The number of accounts read at a time.
const PAGE_SIZE: usize = 500;
/// The number of users suspended in one transaction.
const BATCH_SIZE: usize = 16;

/// Counts the source's users who are not suspended. After a full search, also marks those that the search did not list
/// as leaving.
async fn collect_leavers(writer: &mut SyncWriter<'_>) -> Result<u64, ConnectorError> {
    let source = writer.source;
    let started_ms = writer.report.began_ms;
    let mut after = None;
    let mut total = 0;
    loop {
        let page =
            writer.context.view(Freshness::Linearizable, |view| source.list_users(view, after, PAGE_SIZE)).await?;
        let Some(last) = page.last() else { return Ok(total) };
        after = Some(last.id());
        for StoredRecord { key: (_, id), row, .. } in page {
            let Some(managed) = row.managed.filter(|managed| !managed.suspended) else { continue };
            total += 1;
            // A user may have signed in for the first time while the directory was being read.
            let is_newer = managed.authenticated_ms.max(managed.read_ms) > started_ms;
            if writer.report.full && !is_newer && !writer.listed_users.contains(&id) {
                writer.users_to_suspend.push(id);
            }
        }
    }
}

/// Suspends the leaving users, unless there are so many that approval is required first.
pub(super) async fn suspend(writer: &mut SyncWriter<'_>, plan: &SyncPlan) -> Result<(), ConnectorError> {
    if !writer.report.full && writer.users_to_suspend.is_empty() {
        return Ok(());
    }
    let total = collect_leavers(writer).await?;
    let leaving = std::mem::take(&mut writer.users_to_suspend);
    if !plan.can_suspend(leaving.len() as u64, total) {
        writer.report.pending_suspensions = leaving.len() as u64;
        return Ok(());
    }
    let context = writer.context;
    let source = writer.source;
    let read_ms = writer.report.began_ms;
    for batch in leaving.chunks(BATCH_SIZE) {
        let suspend_batch = |tx: &mut Tx<'_>, _: &StoredRecord<Realms>| {
            let mut notes = Vec::new();
            let mut suspended = 0;
            for id in batch {
                let outcome =
                    woad_identity_sources::suspend_user(tx, source, *id, read_ms, &mut notes, &context.caller)?;
                suspended += u64::from(outcome == AccountChange::Suspended);
            }
            Ok((notes, suspended))
        };
        let (notes, suspended) = context.transact(source, writer.mode(), suspend_batch).await?;
        writer.report.suspended += suspended;
        for note in &notes {
            sync_runs::add_note(&mut writer.report, note);
        }
    }
    Ok(())
}
